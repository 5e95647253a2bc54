/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the analysis of corosync-fplay --explain with any events of up to three daemons.  This
 * file replaces the reader of records, which test/unit/tools/fplay/test_fplay_file.c gives damaged
 * files.
 */
#include "test/fuzz/input.h"
#include "tools/fplay/fplay_find.h"
#include "tools/fplay/explain/story.h"

#define FILES		3u
#define EVENTS_MAX	15u	/* of one file */
#define COUNT(array)	(sizeof (array) / sizeof (array)[0])

struct fplay_file {
	struct cs_record_head head;
	struct input events;
	uint32_t what;
	uint64_t last_ns;
};

static const struct cs_record_site sites[] = {
#define SITE(event) { .name = event, .subsystem = "IPC", .text = "{a:u} {b:t}" }
	SITE("token"), SITE("log"), SITE("sync_completed"), SITE("state"), SITE("suspected"),
	SITE("condemned"), SITE("configuration"), SITE("silent"), SITE("paused"), SITE("quorum"),
	SITE("node_name"), SITE("paths"), SITE("path_down"), SITE("path_up"), SITE("path_answers"),
	SITE("path_lossy"), SITE("path_sound"), SITE("path_mtu"), SITE("path_blocked"),
	SITE("unheard"), SITE("heard"), SITE("losing"), SITE("losing_ended"), SITE("stranger"),
	SITE("slowed"), SITE("bypassed"), SITE("sick"), SITE("sick_ended"), SITE("bridged"),
	SITE("direct"), SITE("apart"), SITE("quiet"), SITE("last_heard"), SITE("heard_again"),
	SITE("pause_cause"), SITE("watchdog"), SITE("result"), SITE("crash"), SITE("saved"),
	SITE("excluded"), SITE("refused"), SITE("removed"), SITE("uptime"), SITE("stalled"),
};
#define LINE(text) "IPC\0\0\0" text
static const char texts[][72] = { "1 2 3", "1 2", "1", "2", "2 3", "3", "0 4294967296 7",
	"a\n\"\xff", "watchdog", LINE("Node was shut down by \n. It is leaving"),
	LINE("cpg: client pid 7: 9 KiB are queued for it, disconnecting it"),
	LINE("Process pause detected for 99999999999 ms"), LINE("This node is within the primary"),
	LINE("Node 2 encrypts its frames with another key") };

#pragma GCC diagnostic ignored "-Wunused-parameter"

const struct cs_record_head *fplay_file_head(const struct fplay_file *file) { return &file->head; }
const char *fplay_file_path(const struct fplay_file *file) { return "file"; }
enum fplay_origin fplay_file_origin(const struct fplay_file *file) { return file->what / 16 % 3; }
uint64_t fplay_file_offset_ns(const struct fplay_file *file) { return file->head.wall_offset_ns; }
uint64_t fplay_file_last_ns(const struct fplay_file *file) { return file->last_ns; }
bool fplay_file_is_partial(const struct fplay_file *file) { return file->head.pid % 2 != 0; }
bool fplay_is_alive(const struct fplay_file *file) { return false; }
bool fplay_is_written(const struct fplay_file *file) { return false; }

/* Nodes of 0.1.0 lack the last kind of event. */
const struct cs_record_site *
fplay_file_site(const struct fplay_file *file, size_t number)
{
	return number == 1 ? &sites[COUNT(sites) - 1 - file->what / 128] : nullptr;
}

const char *
fplay_file_name(const struct fplay_file *file, const char *names, size_t names_len, uint64_t value,
    size_t *ret_len)
{
	static const char *const all[] = { "regular", "OPERATIONAL", "start", "frame size", "left",
		"by command", "failed to receive", "port closed", "restarted" };

	*ret_len = strlen(all[value % COUNT(all)]);
	return all[value % COUNT(all)];
}

bool
fplay_file_doing(const struct fplay_file *file, size_t ring, struct fplay_event *ret_event)
{
	*ret_event = (struct fplay_event) { .file = file, .site = sites, .text = "" };
	return ring == 0;
}

/* One byte gives a small number, a time of up to 6 s, or a number near a power of two. */
static uint64_t
number_get(struct input *in)
{
	const uint64_t what = input_number(in, 1);

	return what < 64 ? what : what < 192 ? (what - 64) * 50000000
	    : (UINT64_C(2) << (what - 192)) - 1;
}

int
fplay_file_scan(struct fplay_file *file, void (*take)(void *, const struct fplay_event *),
    void *argument)
{
	struct fplay_event event = { .file = file, .thread = "main",
	    .monotonic_ns = file->head.start_monotonic_ns };
	struct input in = file->events;

	while (in.left > 0) {
		const uint32_t what = input_number(&in, 1), more = input_number(&in, 1);

		event.site = &sites[what % COUNT(sites)];
		event.node = more % 4;
		event.text = texts[more / 4 % COUNT(texts)];
		event.text_len = sizeof texts[0] - 1;
		event.monotonic_ns += number_get(&in);
		for (size_t i = 0; i < 3; i++)
			event.value[i] = number_get(&in);
		file->last_ns = event.monotonic_ns + file->head.wall_offset_ns;
		take(argument, &event);
	}
	return 0;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	static char text[4 * STORY_TEXT_BYTES];
	static struct story story;
	struct fplay_file files[FILES];
	struct fplay_source sources[FILES];
	struct fplay_fence fence = { .target = "1 2", .action = "\n", .failed = len % 7 == 0 };
	struct fplay_merge merge = { sources, 0, &fence, len % 2 };
	struct input in = { data, len };
	struct story_pauses pauses = { .count = 0 };

	do {
		struct fplay_file *file = sources[merge.count].file = &files[merge.count];
		const uint32_t what = input_number(&in, 1), who = input_number(&in, 1);
		const size_t bytes = what % (EVENTS_MAX + 1) * 6;

		*file = (struct fplay_file) { .what = what, .head.node_id = who % 4,
			.head.end = who / 4 % 4, .head.end_value = who / 16 % 2,
			.head.pid = who / 32 };
		file->head.start_monotonic_ns = number_get(&in);
		file->head.wall_offset_ns = number_get(&in);
		file->head.start_wall_ns = file->head.start_monotonic_ns
		    + file->head.wall_offset_ns;
		fence.wall_ns = file->head.start_wall_ns % INT64_MAX / 2;
		file->events = (struct input) { in.at, bytes < in.left ? bytes : in.left };
		in = (struct input) { in.at + file->events.left, in.left - file->events.left };
	} while (++merge.count < FILES && in.left > 0);
	memset(&story, 0, sizeof story);
	FUZZ_REQUIRE(story_make(&story, &merge) == 0);
	for (const struct incident *one = story.incidents; one != nullptr; one = one->next) {
		json_object *object = story_json(&story, one);

		FUZZ_REQUIRE(json_object_object_get(object, "title") != nullptr);
		(void) json_object_put(object);
		if (story_is_harmless(&story, one))
			story_pauses_add(&story, one, &pauses);
	}
	story_pauses_text(&story, &pauses, &(struct fplay_out) { text, text + sizeof text });
	story_remarks(&story, &(struct fplay_out) { text, text + sizeof text });
	story_done(&story);
	return 0;
}
