/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "tools/fplay/explain/explain.h"

bool
fplay_incident_selected(const struct story *story, const struct fplay_select *select,
    const struct incident *one)
{
	const struct nodes all = nodes_or(nodes_or(one->nodes, one->gone),
	    nodes_or(one->senders, one->receivers));
	bool about = !select->with_node;

	NODES_EACH(node, &all)
		about |= story->node[node].id == select->node;
	return about && (uint64_t) one->from <= select->until_ns
	    && (uint64_t) later(later(one->to, one->settled_at), one->back_at) >= select->since_ns;
}

bool
fplay_explain(const struct story *story, const struct fplay_select *select, bool json)
{
	static char buffer[8 * STORY_TEXT_BYTES];
	struct fplay_out out = { buffer, buffer + sizeof buffer };
	struct story_pauses pauses = { .count = 0 }, stalls = { .count = 0 };
	size_t count = 0;

	for (const struct incident *one = story->incidents; one != nullptr; one = one->next) {
		if (!fplay_incident_selected(story, select, one))
			continue;
		count++;
		if (json) {
			json_print(story_json(story, one), JSON_COMPACT);
			continue;
		}
		if (story_is_harmless(story, one)) {
			story_pauses_add(story, one, one->cause == CAUSE_PAUSE ? &pauses : &stalls);
			continue;
		}
		fplay_put_time(&out, (uint64_t) one->from);
		out.at -= 3;	/* milliseconds are exact enough */
		fplay_put_text(&out, "  ");
		story_title(story, one, &out);
		fplay_put_text(&out, "\n");
		story_text(story, one, &out);
		(void) printf("%.*s\n\n", (int) (out.at - buffer), buffer);
		out.at = buffer;
	}
	if (count == 0 && !json)
		(void) printf("The records show no incident.\n");
	story_pauses_text(story, &pauses, &out);
	story_pauses_text(story, &stalls, &out);
	story_remarks(story, &out);
	(void) fflush(stdout);	/* Both streams may go to one file. */
	(void) fprintf(json ? stderr : stdout, "%.*s", (int) (out.at - buffer), buffer);
	return fflush(stdout) == 0 && ferror(stdout) == 0;
}
