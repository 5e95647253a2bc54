/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The text is that of the 3.x generation to the byte, because many programs read it.  Only a
 * witness adds lines, before the members, because programs take all lines after those as members.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <corosync/util/json.h>
#include "tools/common/text.h"
#include "tools/quorumtool/quorumtool.h"

static const struct { uint32_t flag; const char *word; } flag_words[] = {
	{ VOTEQUORUM_INFO_TWONODE, "2Node" },
	{ VOTEQUORUM_INFO_QUORATE, "Quorate" },
	{ VOTEQUORUM_INFO_WAIT_FOR_ALL, "WaitForAll" },
	{ VOTEQUORUM_INFO_LAST_MAN_STANDING, "LastManStanding" },
	{ VOTEQUORUM_INFO_AUTO_TIE_BREAKER, "AutoTieBreaker" },
	{ VOTEQUORUM_INFO_ALLOW_DOWNSCALE, "AllowDownscale" },
	{ VOTEQUORUM_INFO_QDEVICE_REGISTERED, "Qdevice" },
};

static int
compare_names(const void *a, const void *b)
{
	return strcmp(((const struct member *) a)->name, ((const struct member *) b)->name);
}

static int
compare_ids(const void *a, const void *b)
{
	const struct member *first = a, *second = b;

	return (first->id > second->id) - (first->id < second->id);
}

static bool
has_device(uint32_t flags)
{
	return (flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) != 0;
}

/* --- text --- */

static void
heading(const char *words)
{
	(void) printf("%s\n", words);
	for (size_t i = 0; words[i] != '\0'; i++)
		(void) putchar('-');
	(void) putchar('\n');
}

static void
id_print(uint32_t id, bool hex)
{
	(void) printf(hex ? "0x%08" PRIx32 " " : "%10" PRIu32 " ", id);
}

/* Alive, votes, master wins; with N in front: not. */
static void
device_words(uint32_t flags, char words[16])
{
	if (has_device(flags))
		(void) snprintf(words, 16, "%s,%s,%s",
		    (flags & VOTEQUORUM_INFO_QDEVICE_ALIVE) != 0 ? "A" : "NA",
		    (flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0 ? "V" : "NV",
		    (flags & VOTEQUORUM_INFO_QDEVICE_MASTER_WINS) != 0 ? "MW" : "NMW");
	else
		(void) snprintf(words, 16, "NR");
}

/* What the devices of all members do together. */
static uint32_t
device_flags(const struct status *status)
{
	uint32_t flags = status->votes.flags;

	for (size_t i = 0; i < status->count; i++)
		flags |= status->member[i].flags;
	return flags;
}

/* Its name is known only on a node that has it. */
static void
device_print(const struct votequorum_info *info, bool votes, bool hex)
{
	id_print(VOTEQUORUM_QDEVICE_NODEID, hex);
	(void) printf("%10u %10s ", votes ? info->qdevice_votes : 0, "");
	text_show(info->qdevice_name[0] != '\0' ? info->qdevice_name : "Qdevice");
	if (!votes)
		(void) printf(" (votes %u)", info->qdevice_votes);
	(void) putchar('\n');
}

static void
members_print(const struct status *status, const struct look *look)
{
	const uint32_t flags = status->has_votes ? device_flags(status) : 0;
	const bool devices = status->has_votes && (look->devices || has_device(flags));
	char words[16];

	(void) putchar('\n');
	heading("Membership information");
	(void) printf("%10s %s%sName\n", "Nodeid", status->has_votes ? "     Votes " : "",
	    devices ? "   Qdevice " : "");
	for (size_t i = 0; i < status->count; i++) {
		const struct member *member = &status->member[i];

		id_print(member->id, look->hex);
		if (status->has_votes)
			(void) printf("%10" PRIu32 " ", member->votes);
		device_words(member->flags, words);
		if (devices)
			(void) printf("%10s ", words);
		text_show(member->name);
		text_show(member->further);
		if (member->extra_len > 0) {
			(void) fputs(" [", stdout);
			extra_print(member->extra, member->extra_len);
			(void) putchar(']');
		}
		(void) puts(member->id == status->own_id ? " (local)" : "");
	}
	if (has_device(flags))
		device_print(&status->votes, (flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0,
		    look->hex);
}

static void
votes_print(const struct votequorum_info *votes)
{
	(void) putchar('\n');
	heading("Votequorum information");
	(void) printf("Expected votes:   %u\n", votes->node_expected_votes);
	(void) printf("Highest expected: %u\n", votes->highest_expected);
	(void) printf("Total votes:      %u\n", votes->total_votes);
	(void) printf("Quorum:           %u %s\n", votes->quorum,
	    (votes->flags & VOTEQUORUM_INFO_QUORATE) != 0 ? " " : "Activity blocked");
	(void) printf("Flags:            ");
	for (size_t i = 0; i < sizeof flag_words / sizeof flag_words[0]; i++) {
		if ((votes->flags & flag_words[i].flag) != 0)
			(void) printf("%s ", flag_words[i].word);
	}
	(void) putchar('\n');
}

static void
text_print(const struct status *status, const struct look *look)
{
	const time_t now = time(nullptr);
	struct tm local;
	char date[64] = "";

	if (localtime_r(&now, &local) != nullptr)
		(void) strftime(date, sizeof date, "%a %b %e %H:%M:%S %Y", &local);
	heading("Quorum information");
	(void) printf("Date:             %s\n", date);
	(void) printf("Quorum provider:  %s\n", status->provider[0] != '\0' ? status->provider
	    : "Not configured");
	(void) printf("Nodes:            %zu\n", status->count);
	(void) printf(look->hex ? "Node ID:          0x%08" PRIx32 "\n"
	    : "Node ID:          %" PRIu32 "\n", status->own_id);
	(void) printf("Ring ID:          %" PRIx32 ".%" PRIx64 "\n", status->ring.nodeid,
	    status->ring.seq);
	(void) printf("Quorate:          %s\n", status->quorate ? "Yes" : "No");
	if (status->has_votes)
		votes_print(&status->votes);
	if (status->witness.exists) {
		(void) putchar('\n');
		heading("Witness information");
		witness_print(status, look->hex);
	}
	members_print(status, look);
}

/* --- JSON --- */

static json_object *
device_json(const struct member *member)
{
	const uint32_t flags = member->flags;
	char hex[2 * sizeof member->extra + 1];
	json_object *device = json_new_object();

	json_add_bool(device, "alive", (flags & VOTEQUORUM_INFO_QDEVICE_ALIVE) != 0);
	json_add_bool(device, "votes", (flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0);
	json_add_bool(device, "master_wins", (flags & VOTEQUORUM_INFO_QDEVICE_MASTER_WINS) != 0);
	for (size_t i = 0; i < member->extra_len; i++)
		(void) snprintf(hex + 2 * i, 3, "%02x", member->extra[i]);
	if (member->extra_len > 0)
		json_add_string(device, "extra_info", hex);
	return device;
}

static json_object *
member_json(const struct status *status, const struct member *member)
{
	json_object *object = json_new_object();

	json_add_uint(object, "nodeid", member->id);
	json_add_string(object, "name", member->name);
	json_add_bool(object, "local", member->id == status->own_id);
	if (status->has_votes)
		json_add_uint(object, "votes", member->votes);
	if (has_device(member->flags))
		json_add(object, "device", device_json(member));
	return object;
}

static void
votes_add(json_object *object, const struct votequorum_info *votes)
{
	json_object *flags, *device;

	json_add_uint(object, "expected_votes", votes->node_expected_votes);
	json_add_uint(object, "highest_expected", votes->highest_expected);
	json_add_uint(object, "total_votes", votes->total_votes);
	json_add_uint(object, "quorum", votes->quorum);
	flags = json_add_array(object, "flags");
	for (size_t i = 0; i < sizeof flag_words / sizeof flag_words[0]; i++) {
		if ((votes->flags & flag_words[i].flag) != 0)
			json_append(flags, json_new_string(flag_words[i].word));
	}
	if (!has_device(votes->flags))
		return;
	device = json_add_object(object, "device");
	json_add_string(device, "name", votes->qdevice_name);
	json_add_uint(device, "configured_votes", votes->qdevice_votes);
}

static json_object *
status_json(const struct status *status)
{
	json_object *object = json_new_object(), *ring, *members;

	json_add(object, "provider",
	    status->provider[0] != '\0' ? json_new_string(status->provider) : nullptr);
	json_add_uint(object, "nodeid", status->own_id);
	ring = json_add_object(object, "ring");
	json_add_uint(ring, "nodeid", status->ring.nodeid);
	json_add_uint(ring, "seq", status->ring.seq);
	json_add_bool(object, "quorate", status->quorate);
	if (status->has_votes)
		votes_add(object, &status->votes);
	witness_keys_json(object, &status->witness);
	members = json_add_array(object, "members");
	for (size_t i = 0; i < status->count; i++)
		json_append(members, member_json(status, &status->member[i]));
	return object;
}

void
status_print(struct status *status, const struct look *look, bool members_only)
{
	if (look->order == ORDER_NAME)
		qsort(status->member, status->count, sizeof status->member[0], compare_names);
	else if (look->order == ORDER_ID)
		qsort(status->member, status->count, sizeof status->member[0], compare_ids);
	if (look->json)
		json_print(status_json(status), JSON_INDENTED);
	else if (members_only)
		members_print(status, look);
	else
		text_print(status, look);
}
