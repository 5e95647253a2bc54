/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The promises that a replica has made to leaders.  All members of a round inherit them from each
 * other.  A promise ends early only if it names its holder, and that one releases it in a round.
 */
#include "lib/replica/core/parts.h"

#define NOBODY	0

static uint64_t
time_left_ns(uint64_t end_ns, uint64_t now_ns)
{
	return most(end_ns, now_ns) - now_ns;
}

uint64_t
promises_end_ns(const struct lease *lease)
{
	return most(lease->former_ns, lease->unnamed_ns);
}

struct promises
promises_left(const struct lease *lease, uint64_t now_ns)
{
	return (struct promises) { lease->holder, time_left_ns(lease->holder_ns, now_ns),
	    time_left_ns(promises_end_ns(lease), now_ns) };
}

struct wire_former
promises_former(const struct lease *lease, uint64_t now_ns)
{
	if (lease->former_ns <= now_ns)
		return (struct wire_former) { NOBODY };
	return (struct wire_former) { lease->former, lease->former_ns - now_ns,
	    time_left_ns(lease->unnamed_ns, now_ns) };
}

/* Among the promises to earlier holders, the longest one keeps its name. */
static void
promise_add(struct lease *lease, uint64_t holder, uint64_t end_ns)
{
	if (holder == NOBODY) {
		lease->unnamed_ns = most(lease->unnamed_ns, end_ns);
	} else if (holder == lease->holder) {
		lease->holder_ns = most(lease->holder_ns, end_ns);
	} else if (holder == lease->former) {
		lease->former_ns = most(lease->former_ns, end_ns);
	} else {
		lease->unnamed_ns = most(lease->unnamed_ns, least(lease->former_ns, end_ns));
		lease->former = end_ns > lease->former_ns ? holder : lease->former;
		lease->former_ns = most(lease->former_ns, end_ns);
	}
	assert(end_ns <= most(lease->holder_ns, promises_end_ns(lease)));
}

/* Resumes the promises that the directory has stored.  A running replica that has switched to
 * another directory may know a holder already, and then keeps that one. */
void
promises_resume(struct core *core, uint64_t now_ns)
{
	const struct promises *owed = &core->disk.bounds;
	struct lease *lease = &core->lease;

	if (!core->disk.owes)
		return;
	core->disk.owes = false;
	if (lease->holder == NOBODY)
		lease->holder = owed->holder;
	promise_add(lease, owed->holder, now_ns + owed->holder_ns);
	promise_add(lease, NOBODY, now_ns + owed->others_ns);
}

/* This replica cannot release a promise to its last process, so it removes the name. */
static void
promise_inherit(struct core *core, uint64_t holder, uint64_t end_ns)
{
	const struct hello *hello = round_hello(&core->round, holder);
	const bool is_released = hello != nullptr && hello_has(hello, HELLO_RELEASES);
	const bool is_for_last_process = holder == core->settings.id && core->disk.may_have_led;

	if (!is_released)
		promise_add(&core->lease, is_for_last_process ? NOBODY : holder, end_ns);
}

/* Returns whether the round may ignore the promises in this answer.  It may if the elected log has
 * a later term, because the owner of that log has inherited every promise that a lease rested on.
 * The exception is a replica that releases a promise which that owner has made to it.  It may have
 * crashed as the leader, and then only its own unnamed promises still protect its old lease. */
static bool
promises_are_outdated(const struct verdict *verdict, const struct hello *hello, bool may_release)
{
	const struct hello *source = verdict->source;
	const bool is_regular = !verdict->founds && !verdict->contested
	    && source == verdict->elected;
	const bool is_behind = hello->says.origin == source->says.origin
	    && hello->says.log_term < source->says.log_term;
	const bool is_named = hello->id == source->says.holder || hello->id == source->former.id;

	return is_regular && is_behind && !(is_named && may_release);
}

static void
answer_inherit(struct core *core, const struct hello *hello, uint64_t now_ns)
{
	const struct wire_former *former = &hello->former;

	promise_inherit(core, hello->says.holder, now_ns + hello->says.holder_ns);
	if (former->id == NOBODY) {
		promise_add(&core->lease, NOBODY, now_ns + hello->says.others_ns);
		return;
	}
	promise_inherit(core, former->id, now_ns + former->left_ns);
	promise_add(&core->lease, NOBODY, now_ns + former->unnamed_ns);
}

void
promises_inherit(struct core *core, const struct verdict *verdict, const struct hello *own,
    uint64_t last_holder, uint64_t now_ns)
{
	struct lease *lease = &core->lease;
	const struct lease last = *lease;

	lease->holder_ns = lease->former_ns = lease->unnamed_ns = 0;
	lease->former = NOBODY;
	if (!promises_are_outdated(verdict, own, !core->disk.may_have_led)) {
		promise_inherit(core, last_holder, last.holder_ns);
		promise_inherit(core, last.former, last.former_ns);
		promise_add(lease, NOBODY, last.unnamed_ns);
	}
	for (uint32_t i = 0; i < core->round.hello_count; i++) {
		const struct hello *hello = core->round.hello[i];

		if (!promises_are_outdated(verdict, hello, hello_has(hello, HELLO_RELEASES)))
			answer_inherit(core, hello, now_ns);
	}
	core->disk.may_have_led = false;
	assert(lease->former != lease->holder || lease->former_ns == 0);
}
