/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Rounds.  After each change of the members, one of them opens a round with a new term, and each
 * answers with what it has.  A replica promises each term once, and takes no commands of an earlier
 * one afterwards.  A round without a majority stays open.
 */
#include <stdlib.h>

#include "lib/replica/core/parts.h"
#include "lib/replica/core/suspect.h"

#define ROUND_PATIENCE_NS	(20 * MS_NS)	/* for members that are paused, or strangers */
#define SLOW_FACTOR		4		/* by which a late answer lengthens that */
#define SLOW_PATIENCE_NS_MAX	SEC_NS
#define SLOW_MEMORY_NS		SEC_NS		/* for rounds that open so soon afterwards */
#define QUEUE_DELAYS		4		/* that an answer may spend behind transfers */
#define RIVAL_PATIENCE_NS	SEC_NS		/* a late answer may change the majority */
#define BACKUP_PATIENCE_NS	(5 * SEC_NS)	/* a backup needs all answers */
#define BACKUP_LIFE_NS		(3 * BACKUP_PATIENCE_NS)
#define OLDER_PAUSE_NS		(2 * SEC_NS)

const struct hello *
round_hello(const struct round *round, uint64_t id)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (round->hello[i]->id == id)
			return round->hello[i];
	return nullptr;
}

uint32_t
round_count(const struct round *round, uint64_t flags)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < round->hello_count; i++)
		count += hello_has(round->hello[i], flags);
	return count;
}

uint32_t
round_size(const struct round *round)
{
	uint64_t size = 1;

	for (uint32_t i = 0; i < round->hello_count; i++)
		size = most(size, round->hello[i]->says.count);
	return (uint32_t) size;
}

static void
round_end(struct round *round)
{
	while (round->hello_count > 0)
		free(round->hello[--round->hello_count]);
	while (round->preface_count > 0)
		free(round->preface[--round->preface_count]);
	round->open = round->refused = round->hello_due = round->is_close_due = false;
	round->close_ns = NEVER;
}

static void
round_leave(struct core *core, uint64_t now_ns)
{
	view_end(core, now_ns);
	round_end(&core->round);
	core->round.term = core->round.opener = core->round.again_ns = 0;
}

void
round_forget(struct core *core, uint64_t now_ns)
{
	round_leave(core, now_ns);
	core->round.prompt_count = 0;
	core->round.pause_ns = 0;
}

static void
round_open(struct core *core, const struct wire_head *head, uint64_t now_ns)
{
	struct round *round = &core->round;

	round_leave(core, now_ns);
	round->term = head->term;
	round->opener = head->sender;
	round->open = true;
	round->open_ns = now_ns;
	if (round->late_ns == 0 || now_ns >= round->late_ns + SLOW_MEMORY_NS)
		round->patience_ns = ROUND_PATIENCE_NS;
	if (now_ns < round->transfer_ns)
		round->patience_ns = most(round->patience_ns, QUEUE_DELAYS * pace_delay_ns(core));
	if (core->backup_ns == NEVER)
		snapshot_drop(core, &core->backup);
	/* A command has come since the operator has seen an empty log. */
	if (core->backup_spares && core->log.end > 0)
		snapshot_drop(core, &core->backup);
	round->joined = round->hello_due = round->preface_due = head->term > core->promised;
	core->round_due = !round->joined;
	core->promised = most(core->promised, head->term);
	durable_promise(core);
}

/* The answer that a preface has begun, or a new one. */
static struct hello *
hello_get(struct round *round, uint64_t id)
{
	for (uint32_t i = 0; i < round->preface_count; i++) {
		struct hello *hello = round->preface[i];

		if (hello->id == id) {
			round->preface[i] = round->preface[--round->preface_count];
			return hello;
		}
	}
	return calloc(1, sizeof(struct hello));
}

/* A state on disk may return, even after this replica has restarted without it. */
static void
state_notice(struct core *core, const struct hello *hello)
{
	const bool has_state = hello->says.origin != 0 && !hello->electorate.founding;
	const bool is_stored = has_state && hello->electorate.durable_from != 0;
	const bool is_news = core->origin == 0 && !core->knows_stored;

	if (has_state)
		node_history_witness(core, hello->says.origin);
	if (is_stored && is_news) {
		core->knows_stored = true;
		core->disk.serial++;
	}
}

static bool
answer_take(struct core *core, const struct wire_head *head, uint32_t nodeid, struct reader body)
{
	struct round *round = &core->round;
	struct hello *hello = hello_get(round, head->sender);

	if (hello == nullptr) {
		core_stop(core, "There is no memory for the answer of another replica.");
		return true;
	}
	hello->id = head->sender;
	hello->nodeid = nodeid;
	if (round->hello_count + round->preface_count == REPLICA_COUNT_MAX
	    || !(head->type == WIRE_HELLO ? hello_read(hello, body)
	    : preface_note_read(hello, body))) {
		free(hello);
		return false;
	}
	if (head->type == WIRE_HELLO)
		round->hello[round->hello_count++] = hello;
	else
		round->preface[round->preface_count++] = hello;
	state_notice(core, hello);
	return true;
}

/* A replica before 0.5.0 ends rounds by other rules, and members with 0.6.0 follow it.  So this
 * replica cannot know their verdict.  It sends nothing and begins no view, which the others bear
 * like a frozen member.  The pause ends with a change of the members.  It also expires, because a
 * message can arrive after its sender has left. */
static void
round_pause(struct core *core, uint32_t nodeid, uint64_t now_ns)
{
	view_end(core, now_ns);
	core->round.pause_ns = now_ns + OLDER_PAUSE_NS;
	status_explain(core, &(struct verdict) { .lacks = LACKS_UPGRADE, .older_nodeid = nodeid });
}

/* The others may have ended the open round meanwhile, so only a new one can lead to a view. */
static void
round_resume(struct core *core)
{
	round_end(&core->round);
	core->round.pause_ns = 0;
	core->round_due = true;
}

static void
round_conclude(struct core *core, uint64_t now_ns)
{
	struct round *round = &core->round;
	struct verdict verdict;

	if (round->pause_ns != 0 || !election_decide(core, &verdict))
		return;
	suspect_decide(core, &verdict, now_ns);
	view_begin(core, &verdict, now_ns);
	round->patient &= round_count(round, HELLO_RIVAL) == 0;
	round->prompt_count = round->hello_count < core->member_count ? round->hello_count : 0;
	for (uint32_t i = 0; i < round->prompt_count; i++)
		round->prompt[i] = round->hello[i]->id;
	round_end(round);
}

/* A member that speaks after the round has ended without it was only slow.  It may have lost its
 * vote, and then asks for another round, for which others are too slow.  So that one waits longer.
 * Its answer may even come after the next round has opened.  A frozen member says nothing, and
 * lengthens no wait. */
void
round_late_notice(struct core *core, const struct wire_head *head, uint64_t now_ns)
{
	struct round *round = &core->round;
	const bool is_current = head->term == round->term && head->opener == round->opener;
	const bool is_late = is_current ? !round->open : head->term < round->term;

	if (round->prompt_count == 0 || !is_late)
		return;
	assert(round->patience_ns >= ROUND_PATIENCE_NS);
	/* The sender of a ROUND is a process, and no id. */
	if (head->type == WIRE_ROUND)
		return;
	for (uint32_t i = 0; i < round->prompt_count; i++)
		if (round->prompt[i] == head->sender)
			return;
	round->prompt_count = 0;
	round->late_ns = now_ns;
	round->patience_ns = least(SLOW_FACTOR * round->patience_ns, SLOW_PATIENCE_NS_MAX);
}

static uint64_t
round_name(const struct round *round)
{
	return (round->opener + (round->term << 1)) | 1;
}

/* Replicas before 0.5.0 end a round with WIRE_CLOSE, or with one of these two forms of a ROUND. */
static bool
is_older_close(const struct round *round, const struct wire_head *head)
{
	return head->ack == 0 ? head->echo == round_name(round)
	    : head->ack == round->term && head->echo == round->opener;
}

/* After the answer of an older replica, members with 0.6.0 send its form of the CLOSE too.  Their
 * nodes must not be blamed. */
static void
older_close_notice(struct core *core, uint32_t nodeid, uint64_t now_ns)
{
	if (core->round.pause_ns == 0)
		round_pause(core, nodeid, now_ns);
}

/* A CLOSE has the form of the next ROUND.  A silent member that is too old takes it for that, and
 * its answer reveals it. */
static void
opening_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid, uint64_t now_ns)
{
	const struct round *round = &core->round;
	const bool is_close = head->opener == WIRE_CLOSE_NODES;

	if (head->ack == 0 && head->echo == 0 && !is_close) {
		if (head->term > round->term)
			round_open(core, head, now_ns);
		return;
	}
	core->proposed = most(core->proposed, head->term);
	if (!round->open)
		return;
	if (is_close && head->sender == round_name(round))
		round_conclude(core, now_ns);
	else if (is_older_close(round, head))
		older_close_notice(core, nodeid, now_ns);
}

/* An answer tells something also when it is late. */
static void
member_notice(struct core *core, uint32_t nodeid, struct reader body, uint64_t now_ns)
{
	struct wire_hello says;

	if (!wire_get(&body, &says, sizeof says))
		return;
	core->round.patient |= (says.flags & HELLO_RIVAL) != 0;
	if ((says.flags & HELLO_PROTOCOL) != HELLO_PROTOCOL)
		round_pause(core, nodeid, now_ns);
}

/* Until the others have the state of a backup, a round without its replica would undo a restore. */
static bool
restore_is_open(const struct core *core)
{
	return round_count(&core->round, HELLO_REPLACES) > 0
	    || (core->view.electorate.founding && core->view.lineage.restored != 0);
}

/* The leader's answer may queue behind the transfers of other groups.  A view without it would have
 * no leader until its lease ends.  A new replica knows of that lease only from the answers. */
static uint64_t
leader_awaited_ns(const struct core *core)
{
	const struct round *round = &core->round;
	uint64_t until_ns = round_hello(round, core->lease.holder) == nullptr
	    ? round->leader_ns : 0;

	if (round->hello_count >= core->member_count)
		return until_ns;
	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct wire_hello *says = &round->hello[i]->says;

		if (round_hello(round, says->holder) == nullptr)
			until_ns = most(until_ns, round->open_ns
			    + least(says->holder_ns, QUEUE_DELAYS * pace_delay_ns(core)));
	}
	return until_ns;
}

/* False: the message is not valid. */
bool
round_deliver(struct core *core, const struct wire_head *head, uint32_t nodeid,
    struct reader body, uint64_t now_ns)
{
	struct round *round = &core->round;

	if (head->type == WIRE_ROUND) {
		const uint64_t leader_ns = lease_answer_deadline_ns(core, nodeid, now_ns);
		const uint64_t last_term = round->term;

		if (body.left > 0 || head->term > INT64_MAX)
			return false;
		opening_deliver(core, head, nodeid, now_ns);
		if (round->term != last_term)
			round->leader_ns = leader_ns;
		return true;
	}
	if (head->type == WIRE_HELLO)
		member_notice(core, nodeid, body, now_ns);
	if (!round->open || head->term != round->term || head->opener != round->opener)
		return true;
	if (head->type == WIRE_CLOSE) {
		older_close_notice(core, nodeid, now_ns);
		return true;
	}
	if (!answer_take(core, head, nodeid, body))
		return false;
	if (head->type == WIRE_ACK)
		return true;
	if (round->hello_count >= core->member_count)
		round->close_ns = least(round->close_ns, now_ns + ROUND_PATIENCE_NS);
	else if (restore_is_open(core))
		round->close_ns = now_ns + BACKUP_PATIENCE_NS;
	else
		round->close_ns = now_ns + round->patience_ns;
	round->close_ns = most(round->close_ns, leader_awaited_ns(core));
	if (round->hello_count >= core->member_count)
		round_conclude(core, now_ns);
	return true;
}

/* The open round may still choose an expired backup, so only the next one drops it. */
static uint64_t
backup_tick(struct core *core, uint64_t now_ns)
{
	if (core->backup.data == nullptr)
		return NEVER;
	if (core->backup_ns == 0)
		core->backup_ns = now_ns + BACKUP_LIFE_NS;
	if (now_ns >= core->backup_ns)
		core_replace_withdraw(core);
	return core->backup_ns;
}

/* A restart declares that the absent replicas have ended.  One that returns disproves that, and
 * others may work with it.  A survivor that goes may have the state that the operator wants. */
static void
restart_review(struct core *core)
{
	const struct round *round = &core->round;
	uint64_t survivors = 0;

	for (uint32_t i = 0; i < round->hello_count; i++)
		if (round->hello[i]->says.origin != 0)
			survivors += round->hello[i]->id;
	if (!restart_is_suspended(core))
		core->survivors = survivors;
	else if (round->refused && survivors == core->survivors)
		core_restart(core);
	else if (round->refused)
		core_restart_withdraw(core);
}

/* The wait for further answers is over. */
static void
round_review(struct core *core, uint64_t now_ns)
{
	struct round *round = &core->round;
	const bool complete = round->hello_count >= core->member_count;
	struct verdict verdict;
	const bool decided = election_decide(core, &verdict);

	round->close_ns = round->open_ns + RIVAL_PATIENCE_NS;
	if ((verdict.contested || round->patient) && !complete && now_ns < round->close_ns)
		return;
	round->close_ns = NEVER;
	round->is_close_due = decided;
	round->refused = !decided && complete;
	if (!decided) {
		status_explain(core, &verdict);
		rivals_vouch(core);
	}
	restart_review(core);
	if (round->refused && round_count(round, HELLO_REPLACES) > 0)
		snapshot_drop(core, &core->backup);
}

uint64_t
round_tick(struct core *core, uint64_t now_ns)
{
	struct round *round = &core->round;

	if (now_ns < round->pause_ns)
		return least(round->pause_ns, backup_tick(core, now_ns));
	if (round->pause_ns != 0)
		round_resume(core);
	if (now_ns >= round->close_ns)
		round_review(core, now_ns);
	/* A rival that cannot answer yet would only hold the others up. */
	if (round->again_ns != 0 && now_ns >= round->again_ns
	    && durable_has(core, core->disk.hello_serial)) {
		round->again_ns = 0;
		core->round_due = true;
	}
	if (round->again_ns != 0)
		return most(round->again_ns, now_ns + ROUND_PATIENCE_NS);
	return least(round->close_ns, backup_tick(core, now_ns));
}

/* A replica on disk forgets what it has proposed, so the opener is the process. */
static uint8_t *
opening_write(struct core *core, struct wire_head *head, uint8_t *at)
{
	core->proposed = most(core->proposed, core->promised) + 1;
	head->type = WIRE_ROUND;
	head->sender = core->run_id;
	head->term = core->proposed;
	return at;
}

static uint8_t *
close_write(struct core *core, struct wire_head *head, uint8_t *at)
{
	core->round.is_close_due = false;
	at = opening_write(core, head, at);
	head->opener = WIRE_CLOSE_NODES;
	head->sender = round_name(&core->round);
	return at;
}

uint8_t *
round_output(struct core *core, struct wire_head *head, uint8_t *at, uint64_t now_ns)
{
	struct round *round = &core->round;

	if (round->pause_ns != 0)
		return nullptr;
	if (core->round_due) {
		core->round_due = false;
		return opening_write(core, head, at);
	}
	if (round->hello_due && durable_has(core, core->disk.hello_serial)) {
		assert(core->promised == round->term && !core->view.active);
		round->hello_due = round->preface_due;
		round->preface_due = false;
		head->type = round->hello_due ? WIRE_ACK : WIRE_HELLO;
		return round->hello_due ? preface_note_write(core, at, now_ns)
		    : hello_write(core, at, now_ns);
	}
	return round->is_close_due ? close_write(core, head, at) : nullptr;
}
