/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The rules of votequorum: a table of partitions for each setting, and a small model of a cluster
 * in which random nodes move, restart and miss messages.  It must never have two partitions with
 * quorum.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/prng.h"
#include "exec/engines/votequorum/votequorum_rules.h"
#include "test/support/libcheck.h"

/* One node's view: its file, and the ring that it is in. */
struct view {
	struct vq_settings settings;
	struct vq_ring ring;
	struct vq_voters next;
};

/* `nodes`: digits are node ids.  `text`: "KEY=DIGIT" for keys below "quorum.", "tie=TEXT". */
static void
file_read(struct view *v, const char *nodes, const char *text)
{
	struct vq_keys keys = { .has_device = strstr(text, "device") != nullptr };
	const char *tie = strstr(text, "tie=");
	char name[64];

	for (; *nodes != '\0'; nodes++)
		keys.node[keys.node_count++].node_id = (uint32_t) (*nodes - '0');
	for (size_t i = 0; i < VQ_KEY_COUNT; i++) {
		const int len = snprintf(name, sizeof name, "%s=",
		    strchr(vq_key_names[i], '.') + 1);
		const char *at = strstr(text, name);

		if (at != nullptr && (at == text || at[-1] == ' '))
			keys.number[i] = (struct vq_number) { true, (uint32_t) (at[len] - '0') };
	}
	if (tie != nullptr) {
		keys.number[VQ_KEY_TIE_BREAKER] = (struct vq_number) { true, 1 };
		(void) snprintf(keys.tie_nodes, sizeof keys.tie_nodes, "%s", tie + strlen("tie="));
	}
	ck_assert(vq_settings_make(&keys, &v->settings));
}

static struct view
view_new(const char *nodes, const char *text)
{
	struct view v = { .ring.count = 0 };

	file_read(&v, nodes, text);
	v.ring.record.current = v.settings.file;
	return v;
}

/* Digits are the members, which all have the node's file.  Before one of them stands
 *	.  it has not waited for all	?  it has lost its disk		!  it is bound by a lease
 *	d  its device votes		m  its device may decide alone	o  it is outdated
 *	x  it is no member: it died	l  it is no member: it left in good order */
static const struct vq_ring *
ring_of(struct view *v, const char *text)
{
	const uint32_t usual = VQ_INFO_WAITED | VQ_INFO_REMEMBERS;
	struct vq_ring *ring = &v->ring;
	uint32_t flags = usual;

	*ring = (struct vq_ring) { .record = ring->record, .least_votes = v->settings.least_votes,
	    .wait_for_all = v->settings.wait_for_all };
	vq_file_add(ring, &v->settings.file);
	for (; *text != '\0'; text++) {
		if (*text == 'x' || *text == 'l') {
			vq_voter_set(&ring->ended, (uint32_t) (text[1] - '0'), *text == 'l');
			text++;
		} else if (*text == 'o') {
			flags |= VQ_INFO_BOUND | VQ_INFO_OUTDATED;
		} else if (*text < '1' || *text > '9') {
			flags ^= *text == '.' ? VQ_INFO_WAITED : *text == '?' ? VQ_INFO_REMEMBERS
			    : *text == '!' ? VQ_INFO_BOUND : *text == 'd' ? VQ_INFO_DEVICE_VOTES
			    : VQ_INFO_MASTER_WINS;
		} else {
			ring->member[ring->count++] = (struct vq_member) { .votes = 1,
			    .flags = flags,
			    .node_id = (uint32_t) (*text - '0'), .file = v->settings.file.file };
			flags = usual;
		}
	}
	return ring;
}

static bool
quorate(struct view *v, const char *members)
{
	return vq_decide(ring_of(v, members)).lack == VQ_LACK_NOTHING;
}

static void
commit(struct vq_record *record)
{
	*record = (struct vq_record) { .current = record->next };
}

static int
expect(struct view *v, const char *members, uint32_t votes)
{
	return vq_propose_expected(&v->settings, ring_of(v, members), votes, &v->next);
}

static int
votes_set(struct view *v, const char *members, uint32_t node_id, uint32_t votes)
{
	return vq_propose_votes(&v->settings, ring_of(v, members), node_id, votes, &v->next);
}

static bool
proposes(struct view *v, const char *members, bool shrinks)
{
	return vq_propose(&v->settings, ring_of(v, members), shrinks, &v->next);
}

/* --- the table --- */

static const struct row {
	const char *name, *settings, *nodes, *members;
	bool quorate;
	uint32_t expected, total, quorum;
} rows[] = {
	{ "one node", "", "1", "1", true, 1, 1, 1 },
	{ "two of three", "", "123", "13", true, 3, 2, 2 },
	{ "one of three", "", "123", "2", false, 3, 1, 2 },
	{ "half of four", "", "1234", "12", false, 4, 2, 3 },
	{ "one of two", "", "12", "1", false, 2, 1, 2 },
	{ "the other one has left", "", "12", "1l2", false, 2, 1, 2 },
	{ "expected votes without a list", "expected_votes=5", "", "123", true, 5, 3, 3 },
	{ "too few of them", "expected_votes=5", "", "12", false, 5, 2, 3 },
	{ "a tie breaker without a list", "expected_votes=4 tie=", "", "12", false, 4, 2, 3 },
	{ "more than expected", "expected_votes=2", "", "1234", true, 4, 4, 3 },
	{ "two_node", "two_node=1", "12", "2", true, 2, 1, 1 },
	{ "two_node with three nodes", "two_node=1", "123", "2", false, 3, 1, 2 },
	{ "wait_for_all: not all", "wait_for_all=1", "123", ".1.2", false, 3, 2, 2 },
	{ "wait_for_all: all", "wait_for_all=1", "123", ".1.2.3", true, 3, 3, 2 },
	{ "wait_for_all: one has waited", "wait_for_all=1", "123", ".12", true, 3, 2, 2 },
	{ "wait_for_all and two_node", "two_node=1", "12", ".1", false, 2, 1, 1 },
	{ "tie: lowest", "tie=lowest", "1234", "13", true, 4, 2, 3 },
	{ "tie: the other half", "tie=lowest", "1234", "24", false, 4, 2, 3 },
	{ "tie: highest", "tie=highest", "1234", "24", true, 4, 2, 3 },
	{ "tie: list", "tie=9 3", "1234", "23", true, 4, 2, 3 },
	{ "tie: less than half", "tie=lowest", "12345", "12", false, 5, 2, 3 },
	{ "tie: a lost disk", "tie=lowest", "1234", "?12", false, 4, 2, 3 },
	{ "tie: a lost disk in a majority", "tie=lowest", "1234", "?123", true, 4, 3, 3 },
	{ "a lost disk", "", "123", "?12", true, 3, 2, 2 },
	{ "a lost disk, and voters shrink", "last_man_standing=1", "123", "?12", false, 3, 2, 2 },
	{ "a member is bound", "", "123", "!12", false, 3, 2, 2 },
	{ "it is not needed", "", "12345", "!1234", true, 5, 4, 3 },
	{ "the device of a bound member", "device.votes=1", "1234", "d!123", false, 5, 4, 3 },
	{ "the device of another one", "device.votes=1", "1234", "!1d23", true, 5, 4, 3 },
	{ "device that does not vote", "device.votes=1", "12", "1", false, 3, 1, 2 },
	{ "device that votes", "device.votes=1", "12", "d2", true, 3, 2, 2 },
	{ "device beside the nodes' votes", "device.votes=1 expected_votes=3", "123", "12", false,
	    4, 2, 3 },
	{ "device within the expected votes", "device.votes=1 expected_votes=4", "123", "123", true,
	    4, 3, 3 },
	{ "master_wins", "device.votes=1", "123", "dm2", true, 4, 2, 3 },
	{ "master_wins without a vote", "device.votes=1", "123", "m2", false, 4, 1, 3 },
	{ "master_wins without a section", "", "123", "dm2", false, 3, 1, 2 },
};

START_TEST(table)
{
	const struct row *row = &rows[_i];
	struct view v = view_new(row->nodes, row->settings);
	struct vq_result r = vq_decide(ring_of(&v, row->members));

	ck_assert_msg((r.lack == VQ_LACK_NOTHING) == row->quorate
	    && r.expected_votes == row->expected && r.total_votes == row->total
	    && r.quorum_votes == row->quorum, "%s: lack %d, expected %u, total %u, quorum %u",
	    row->name, r.lack, r.expected_votes, r.total_votes, r.quorum_votes);
}
END_TEST

/* The members have read a new file, and still have the voters of the old one. */
static const struct file_row {
	const char *name, *old_settings, *old_nodes, *settings, *nodes, *members;
	bool quorate;
} file_rows[] = {
	{ "two more", "", "123", "", "12345", "123", true },
	{ "the absent and the new ones", "", "123", "", "12345", "12", false },
	{ "half of the new list", "", "123", "", "1234", "12", false },
	{ "with its tie breaker", "tie=lowest", "123", "tie=lowest", "1234", "12", true },
	{ "without it", "tie=highest", "123", "tie=highest", "1234", "12", false },
	{ "new nodes beside a minority", "", "123", "", "1234567", "1456", false },
	{ "new nodes beside a majority", "", "123", "", "1234567", "1245", true },
	{ "new nodes beside a half", "", "12", "", "12345", "134", false },
	{ "two_node ends", "two_node=1", "12", "", "1", "1", true },
	{ "two to one", "", "12", "", "2", "2", true },
	{ "four to three", "", "1234", "", "234", "34", true },
	{ "five to two", "", "12345", "", "45", "45", true },
	{ "five to four", "", "12345", "", "2345", "45", false },
	{ "the device is removed", "device.votes=1", "123", "", "123", "23", true },
	{ "a device is added", "", "123", "device.votes=1", "123", "d3", false },
	{ "a tie breaker is added", "", "1234", "tie=lowest", "1234", "12", true },
	{ "the other half", "", "1234", "tie=lowest", "1234", "34", false },
};

START_TEST(file_table)
{
	const struct file_row *row = &file_rows[_i];
	struct view v = view_new(row->old_nodes, row->old_settings);

	file_read(&v, row->nodes, row->settings);
	ck_assert_msg(quorate(&v, row->members) == row->quorate, "%s", row->name);
	ck_assert_msg(proposes(&v, row->members, false) == row->quorate, "%s: change", row->name);
}
END_TEST

/* --- changes of the voters --- */

static void
change(struct view *v, const char *members, bool shrinks, uint32_t expected)
{
	ck_assert(proposes(v, members, shrinks));
	ck_assert(vq_next_set(&v->ring.record, &v->next));
	ck_assert(quorate(v, members));
	commit(&v->ring.record);
	ck_assert_uint_eq(v->ring.record.current.expected_votes, expected);
	ck_assert(!proposes(v, members, shrinks));
}

/* The example of votequorum(5): eight nodes, of which two are left; with a tie breaker one. */
START_TEST(last_man_standing)
{
	struct view v = view_new("12345678", "last_man_standing=1 expected_votes=8");

	change(&v, "45678", true, 5);
	change(&v, "678", true, 3);
	change(&v, "78", true, 2);
	ck_assert(!quorate(&v, "7"));
	/* The nodes that were left behind are more, and have no quorum. */
	ck_assert(!quorate(&v, "123456"));
	change(&v, "12378", false, 5);

	v = view_new("12", "last_man_standing=1 tie=lowest");
	change(&v, "1", true, 1);
	v = view_new("123", "last_man_standing=1 tie=lowest");
	change(&v, "23", true, 2);
	ck_assert_uint_eq(v.ring.record.current.tie_node, 2);
}
END_TEST

START_TEST(allow_downscale)
{
	struct view v = view_new("", "allow_downscale=1 expected_votes=3");

	change(&v, "12345", false, 5);
	ck_assert(!proposes(&v, "1234x5", false));
	change(&v, "1234l5", false, 4);
	change(&v, "123l4", false, 3);
	ck_assert(!proposes(&v, "12l3", false));
}
END_TEST

START_TEST(commands)
{
	struct view v = view_new("12345", "");

	ck_assert_int_eq(expect(&v, "123", 2), -EINVAL);
	ck_assert_int_eq(expect(&v, "123", 6), -EINVAL);
	ck_assert_int_eq(expect(&v, "123", 3), 0);
	ck_assert_uint_eq(v.next.count, 3);
	ck_assert_uint_eq(v.next.expected_votes, 3);
	ck_assert_int_eq(votes_set(&v, "123", 9, 1), -ENOENT);
	ck_assert_int_eq(votes_set(&v, "123", 5, 9), -EINVAL);
	ck_assert_int_eq(votes_set(&v, "123", 1, 3), 0);
	ck_assert_uint_eq(v.next.expected_votes, 7);
	ck_assert(vq_next_set(&v.ring.record, &v.next));
	ck_assert_int_eq(votes_set(&v, "123", 1, 1), -EAGAIN);
	/* Without any vote, each partition would have all of them. */
	v = view_new("1", "allow_downscale=1 tie=lowest");
	ck_assert_int_eq(votes_set(&v, "1", 1, 0), -EINVAL);
}
END_TEST

/* Four of seven nodes expect five votes from now on.  The other three still run, and they must not
 * take the fifth vote in two partitions at once. */
START_TEST(removed_voters)
{
	struct view v = view_new("1234567", "");

	ck_assert_int_eq(expect(&v, "1234", 5), 0);
	v.ring.record.current = v.next;
	ck_assert(!quorate(&v, "125"));
	ck_assert(quorate(&v, "123"));
	/* Of the two halves of the voters, only one can have a majority in the file. */
	ck_assert(quorate(&v, "3467"));
	ck_assert(!quorate(&v, "3567"));
	ck_assert(!quorate(&v, "34"));
}
END_TEST

/* Two changes of the same epoch were begun in the partitions of nodes 1 and 5.  The first one is
 * completed in a later ring.  Node 3 has confirmed it there, so it wins when 3 and 5 meet. */
START_TEST(repeated_change)
{
	struct view one = view_new("12345", "last_man_standing=1"), three = one, five = one;

	ck_assert(proposes(&one, "123", true));
	one.next.ring_seq = 5;
	ck_assert(vq_next_set(&one.ring.record, &one.next));
	ck_assert(proposes(&five, "345", true));
	five.next.ring_seq = 7;
	ck_assert(vq_next_set(&five.ring.record, &five.next));
	ck_assert(!vq_next_set(&one.ring.record, &five.next));

	ck_assert(vq_record_is_newer(&one.ring.record, true, &three.ring.record, true));
	three = one;
	one.next.ring_seq = 9;
	ck_assert(vq_next_set(&one.ring.record, &one.next));
	ck_assert(vq_next_set(&three.ring.record, &one.next));
	commit(&one.ring.record);
	ck_assert(quorate(&one, "12"));
	ck_assert(vq_record_is_newer(&three.ring.record, true, &five.ring.record, true));
	ck_assert(!quorate(&three, "345"));
	ck_assert(vq_record_is_newer(&one.ring.record, true, &three.ring.record, true));
}
END_TEST

/* Without a node list the expected votes may have been meant for the nodes alone.  That shows when
 * all of them are there. */
START_TEST(device_without_list)
{
	struct view v = view_new("", "device.votes=1 expected_votes=3");

	change(&v, "123", false, 4);
	ck_assert(!quorate(&v, "12"));
}
END_TEST

/* Changes need a majority of the nodes' own votes: a device does not remember them. */
START_TEST(device_changes_nothing)
{
	struct view v = view_new("12", "device.votes=1");

	ck_assert(quorate(&v, "d1"));
	ck_assert(!vq_may_change(&v.ring));
	ck_assert_int_eq(votes_set(&v, "d1", 1, 5), -EINVAL);
	ck_assert_int_eq(expect(&v, "d1", 2), -EINVAL);
}
END_TEST

START_TEST(device_votes_for_a_node_without_votes)
{
	struct view v = view_new("12", "device.votes=3");

	vq_voter_set(&v.ring.record.current, 2, 0);
	v.ring.record.current.expected_votes = 4;
	v.settings.file = v.ring.record.current;
	ck_assert(quorate(&v, "d2"));
	ck_assert(!vq_may_change(ring_of(&v, "1")));
	ck_assert(vq_may_change(ring_of(&v, "12")));
}
END_TEST

static void
force(struct view *v, const char *members, uint32_t votes)
{
	ck_assert_int_eq(expect(v, members, votes), 0);
	ck_assert(!vq_next_set(&v->ring.record, &v->next));
	ck_assert_uint_eq(v->next.epoch, vq_epoch_forced(v->ring.record.current.epoch));
	ck_assert_uint_ne(v->next.flags & VQ_FORCED, 0);
	v->ring.record.current = v->next;
	ck_assert(quorate(v, members));
}

/* Two of five nodes are left.  An administrator gives them quorum; the others adopt that later. */
START_TEST(forced)
{
	struct view v = view_new("12345", ""), other = v;

	ck_assert_int_eq(expect(&v, "12", 4), -EINVAL);
	force(&v, "12", 3);
	other.ring.record.current.epoch = 1000;
	ck_assert(vq_record_is_newer(&v.ring.record, false, &other.ring.record, true));
	/* With a majority of the file the force ends. */
	change(&v, "123", false, 5);
	ck_assert_uint_eq(v.ring.record.current.flags, 0);
}
END_TEST

/* With and without the votes of the device. */
START_TEST(outdated_member_is_forced)
{
	struct view v = view_new("12", "device.votes=1");

	ck_assert(quorate(&v, "d2") && !quorate(&v, "od2"));
	ck_assert_int_eq(expect(&v, "od2", (uint32_t) _i), 0);
	ck_assert_uint_eq(v.next.flags & VQ_FORCED, VQ_FORCED);
	v.ring.record.current = v.next;
	ck_assert(quorate(&v, "d2"));
}
END_TEST

START_TEST(outdated_member_costs_no_quorum)
{
	struct view v = view_new("123", "");

	ck_assert(quorate(&v, "12o3") && !quorate(&v, "1o3"));
	ck_assert_int_eq(votes_set(&v, "12o3", 3, 2), -EINVAL);
	force(&v, "1", 1);
	ck_assert(quorate(&v, "1o3"));
	ck_assert(!proposes(&v, "1o3", false));
	ck_assert(proposes(&v, "13", false));
}
END_TEST

START_TEST(quorum_is_not_forced_by_accident)
{
	struct view v = view_new("123", "tie=lowest");

	ck_assert(quorate(&v, "1?2"));
	ck_assert_int_eq(votes_set(&v, "1?2", 1, 3), -EINVAL);
	ck_assert_int_eq(expect(&v, "1?2", 2), -EINVAL);
	ck_assert_int_eq(votes_set(&v, "1!2", 1, 3), -EAGAIN);
	ck_assert_int_eq(expect(&v, "1!2", 2), -EAGAIN);
	ck_assert_int_eq(expect(&v, "!2", 1), 0);
	v = view_new("12", "two_node=1");
	force(&v, "1", 1);
}
END_TEST

/* Nodes 2 to 4 have agreed to the new file without node 1, and have then moved its tie breaker to
 * node 2, or reduced its voters.  Node 3 has lost its disk since, and meets node 1. */
START_TEST(forgotten_agreement)
{
	static const char *const settings[] = { "tie=lowest", "last_man_standing=1" };
	struct view v = view_new("123", "");

	file_read(&v, "1234", settings[_i]);
	ck_assert(quorate(&v, _i == 0 ? "13" : "13?4"));
	ck_assert_int_eq(vq_decide(ring_of(&v, _i == 0 ? "1?3" : "1?3?4")).lack, VQ_LACK_MEMORY);
	ck_assert(quorate(&v, "12?3?4"));
}
END_TEST

/* One of two nodes is left, and the device does not run.  It counts again when it returns. */
START_TEST(forced_without_device)
{
	struct view v = view_new("12", "device.votes=1");

	ck_assert_int_eq(expect(&v, "1", 2), -EINVAL);
	force(&v, "1", 1);
	ck_assert(!proposes(&v, "1", false));
	change(&v, "d1", false, 2);
	change(&v, "12", false, 3);
	ck_assert(!quorate(&v, "1"));
	/* All nodes are there.  The device's votes cannot be declared absent. */
	ck_assert_int_eq(expect(&v, "d12", 2), -EINVAL);
	ck_assert_int_eq(expect(&v, "12", 2), 0);
	ck_assert_uint_eq(v.next.expected_votes, 3);
}
END_TEST

/* The absent and the new nodes may have quorum by the longer list.  Only a command overrules
 * that. */
START_TEST(longer_node_list)
{
	struct view v = view_new("123", "");

	file_read(&v, "12345", "");
	ck_assert_int_eq(votes_set(&v, "12", 1, 2), 0);
	ck_assert_uint_ne(v.next.flags & VQ_FORCED, 0);
	force(&v, "12", 2);
}
END_TEST

/* A tie breaker that is in no partition ends the search; one that comes back decides again. */
START_TEST(tie_breaker_changes)
{
	struct view v = view_new("12345", "tie=1 3");

	change(&v, "345", false, 5);
	ck_assert_uint_eq(v.ring.record.current.tie_node, 3);
	change(&v, "245", false, 5);
	ck_assert_uint_eq(v.ring.record.current.tie_node, 0);
	change(&v, "12345", false, 5);
	ck_assert_uint_eq(v.ring.record.current.tie_node, 1);
}
END_TEST

/* --- the model --- */

#define MODEL_NODES	7u

struct model {
	struct prng prng;
	struct view view;
	struct vq_record record[MODEL_NODES];	/* on disk, so a restart does not lose it */
	bool waited[MODEL_NODES];
	unsigned int ring[MODEL_NODES];		/* which partition it is in */
	uint64_t ring_seq;
	unsigned int changes;			/* that were completed */
};

/* A change that may be cut off at any time: some members store it, and some see it end. */
static void
ring_change(struct model *m)
{
	const struct vq_ring *ring = &m->view.ring;
	bool cut = prng_below(&m->prng, 2) == 0, cut_late = prng_below(&m->prng, 2) == 0;
	struct vq_voters next;
	size_t stored = 0;

	if (!vq_propose(&m->view.settings, ring, prng_below(&m->prng, 2) == 0, &next))
		return;
	next.ring_seq = m->ring_seq;
	for (size_t i = 0; i < ring->count; i++) {
		if (cut && prng_below(&m->prng, 2) == 0)
			continue;
		ck_assert(vq_next_set(&m->record[ring->member[i].node_id - 1], &next));
		stored++;
	}
	for (size_t i = 0; i < ring->count && stored == ring->count; i++) {
		if (!cut_late || prng_below(&m->prng, 2) == 0)
			commit(&m->record[ring->member[i].node_id - 1]);
	}
	m->changes += stored == ring->count;
}

static bool
ring_settle(struct model *m, unsigned int ring)
{
	struct vq_record *best = &m->view.ring.record;
	char members[2 * MODEL_NODES + 1] = "", *at = members;
	bool has_quorum;

	for (unsigned int i = 0; i < MODEL_NODES; i++) {
		if (m->ring[i] != ring)
			continue;
		if (at == members || vq_record_is_newer(&m->record[i], true, best, true))
			*best = m->record[i];
		if (!m->waited[i])
			*at++ = '.';
		*at++ = (char) ('1' + i);
	}
	if (at == members)
		return false;
	has_quorum = quorate(&m->view, members);
	for (size_t i = 0; i < m->view.ring.count; i++) {
		m->record[m->view.ring.member[i].node_id - 1] = *best;
		m->waited[m->view.ring.member[i].node_id - 1] |= has_quorum;
	}
	ring_change(m);
	return has_quorum;
}

/* One or more nodes move to another ring.  Nodes that stay behind keep the result that they had. */
static void
model_step(struct model *m)
{
	unsigned int from = (unsigned int) prng_below(&m->prng, MODEL_NODES);
	unsigned int to = (unsigned int) prng_below(&m->prng, MODEL_NODES), count = 0;

	if (prng_below(&m->prng, 3) != 0)
		to = m->ring[to];		/* partitions meet */
	for (unsigned int i = 0; i < MODEL_NODES; i++) {
		if (m->ring[i] == m->ring[from] && prng_below(&m->prng, 4) != 0)
			m->ring[i] = to;
		if (prng_below(&m->prng, 20) == 0)
			m->waited[i] = false;		/* it restarts */
	}
	m->ring_seq++;
	for (unsigned int ring = 0; ring < MODEL_NODES; ring++)
		count += ring_settle(m, ring);
	ck_assert_uint_le(count, 1);
}

START_TEST(never_two_partitions_with_quorum)
{
	static const char *const ties[] = { "", "tie=lowest", "tie=highest" };
	struct model m = { .prng = { (uint64_t) _i + 1 } };
	const unsigned int count = 3 + (unsigned int) prng_below(&m.prng, MODEL_NODES - 2);
	const bool shrinks = prng_below(&m.prng, 4) != 0, waits = prng_below(&m.prng, 2) == 0;
	char nodes[] = "1234567", text[80];

	nodes[count] = '\0';
	(void) snprintf(text, sizeof text, "last_man_standing=%d wait_for_all=%d %s", shrinks,
	    waits, ties[prng_below(&m.prng, 3)]);
	m.view = view_new(nodes, text);
	for (unsigned int i = 0; i < MODEL_NODES; i++)
		m.record[i] = m.view.ring.record;
	ck_assert(ring_settle(&m, 0));
	for (unsigned int step = 0; step < 2000; step++)
		model_step(&m);
	ck_assert(m.changes > 0 || (!shrinks && count == MODEL_NODES
	    && m.view.settings.tie == VQ_TIE_NONE));
	/* When all meet again, they have quorum. */
	memset(m.ring, 0, sizeof m.ring);
	m.ring_seq++;
	ck_assert(ring_settle(&m, 0));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("votequorum_rules");
	TCase *tcase = tcase_create("rules");
	SRunner *runner;
	int failed;

	tcase_set_timeout(tcase, 60);
	tcase_add_loop_test(tcase, table, 0, (int) (sizeof rows / sizeof rows[0]));
	tcase_add_loop_test(tcase, file_table, 0, (int) (sizeof file_rows / sizeof file_rows[0]));
	tcase_add_test(tcase, last_man_standing);
	tcase_add_test(tcase, allow_downscale);
	tcase_add_test(tcase, commands);
	tcase_add_test(tcase, removed_voters);
	tcase_add_test(tcase, repeated_change);
	tcase_add_test(tcase, device_without_list);
	tcase_add_test(tcase, device_changes_nothing);
	tcase_add_test(tcase, device_votes_for_a_node_without_votes);
	tcase_add_test(tcase, forced);
	tcase_add_test(tcase, quorum_is_not_forced_by_accident);
	tcase_add_loop_test(tcase, forgotten_agreement, 0, 2);
	tcase_add_test(tcase, forced_without_device);
	tcase_add_test(tcase, longer_node_list);
	tcase_add_test(tcase, tie_breaker_changes);
	suite_add_tcase(suite, tcase);
	tcase = tcase_create("outdated");
	tcase_add_loop_test(tcase, outdated_member_is_forced, 1, 4);
	tcase_add_test(tcase, outdated_member_costs_no_quorum);
	suite_add_tcase(suite, tcase);
	tcase = tcase_create("model");
	tcase_set_timeout(tcase, 60);
	tcase_add_loop_test(tcase, never_two_partitions_with_quorum, 0, 200);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? 0 : 1;
}
