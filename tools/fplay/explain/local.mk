# SPDX-License-Identifier: BSD-3-Clause
# corosync-fplay --explain.  The timeline and some tests use the incidents without printing them.
story_sources =
story_sources += tools/fplay/explain/cause.c
story_sources += tools/fplay/explain/clock.c
story_sources += tools/fplay/explain/effects.c
story_sources += tools/fplay/explain/ends.c
story_sources += tools/fplay/explain/evidence.c
story_sources += tools/fplay/explain/fence_words.c
story_sources += tools/fplay/explain/halt.c
story_sources += tools/fplay/explain/internal.h
story_sources += tools/fplay/explain/judge.c
story_sources += tools/fplay/explain/lasting.c
story_sources += tools/fplay/explain/old.c
story_sources += tools/fplay/explain/read.c
story_sources += tools/fplay/explain/reader.h
story_sources += tools/fplay/explain/rules.c
story_sources += tools/fplay/explain/runs.c
story_sources += tools/fplay/explain/say.c
story_sources += tools/fplay/explain/sick.c
story_sources += tools/fplay/explain/story.h
story_sources += tools/fplay/explain/summary.c
story_sources += tools/fplay/explain/witness.c
story_sources += tools/fplay/explain/words.c
story_sources += tools/fplay/explain/words.h
corosync_fplay_SOURCES += $(story_sources) tools/fplay/explain/explain.c tools/fplay/explain/explain.h
