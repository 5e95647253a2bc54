/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The list of holders on disk says which nodes may have a lease from this one, and of what length.
 * A daemon that has lost the promises of the one before it assumes only these.  So no lease may be
 * longer than the stored list says.  While a daemon runs, the list allows a brief lease to any
 * node, and therefore a new member does not wait for our disk.  PROTOCOL.md section 11 has more.
 */
#include "exec/totem/internal.h"

#define BRIEF_NS	(750 * MS_NS)
#define SHRINK_NS	(500 * MS_NS)	/* between a write and one that only takes away */
#define RETRY_NS	(2 * SEC_NS)

static uint64_t
left_ns(const struct totem *t, uint32_t slot, uint64_t now_ns)
{
	return ns_later(t->promises->entry[slot].until_ns, now_ns) - now_ns;
}

/* A node that could join is listed ahead of its first lease.  The entry of a promise that only runs
 * out follows it by halves, so that a second reboot does not repeat the whole wait. */
static uint64_t
wanted_ns(const struct totem *t, uint32_t slot)
{
	const struct lease *lease = &t->peer[slot].lease;
	const uint64_t left = left_ns(t, slot, t->now_ns);
	uint64_t length = 0;

	if (slot == SELF)
		length = ns_sooner(BRIEF_NS, lease_length_ns(t, SELF));
	else if (peer_is_member(t, slot) || (!t->peer[slot].ended && peer_mutual(t, slot)
	    && t->peer[slot].row.received_ns > 1))	/* After a pause all count as heard. */
		length = ns_later(lease_length_ns(t, slot),
		    ns_later(lease->due_ns, lease->promised_ns));
	if (left <= lease_promise_ns(length))
		return length;
	return left <= lease_promise_ns(lease->listed_ns) && 2 * left > lease->listed_ns
	    ? lease->listed_ns : left;
}

static void
list_add(const struct totem *t, struct totem_holders *list, uint32_t slot, uint64_t length_ns)
{
	cs_assert(list->count < TOTEM_NODES_MAX);
	if (length_ns != 0)
		list->entry[list->count++] = (struct totem_holder) { .length_ns = length_ns,
		    .node_id = slot == SELF ? 0 : t->peer[slot].node_id };
}

static bool
write_is_due(const struct totem *t)
{
	const uint64_t age_ns = t->now_ns - t->holders.asked_ns;

	if (!t->config.stores_holders || t->holders.writing || t->state == TOTEM_IDLE)
		return false;
	if (t->holders.failed)
		return age_ns >= RETRY_NS;
	for (uint32_t slot = 0; slot < t->peer_count; slot++) {
		const uint64_t wanted = wanted_ns(t, slot), listed = t->peer[slot].lease.listed_ns;

		if (wanted > listed || (wanted < listed && age_ns >= SHRINK_NS))
			return true;
	}
	return false;
}

void
holders_look(struct totem *t)
{
	struct totem_output *output = write_is_due(t) ? send_output(t, TOTEM_HOLDERS) : &t->lost;

	if (output == &t->lost)
		return;
	output->holders = &t->holders.list;
	t->holders.writing = true;
	t->holders.asked_ns = t->now_ns;
	t->holders.list.count = 0;
	for (uint32_t slot = 0; slot < t->peer_count; slot++) {
		struct lease *lease = &t->peer[slot].lease;

		lease->listed_ns = wanted_ns(t, slot);
		lease->stored_ns = ns_sooner(lease->stored_ns, lease->listed_ns);
		cs_assert(left_ns(t, slot, t->now_ns) <= lease_promise_ns(lease->listed_ns));
		list_add(t, &t->holders.list, slot, lease->listed_ns);
	}
}

void
holders_on_stored(struct totem *t, bool stored)
{
	cs_assert(t->holders.writing);
	t->holders.writing = false;
	t->holders.answered = true;
	t->holders.failed = !stored;
	t->holders.stored |= stored;
	for (uint32_t slot = 0; stored && slot < t->peer_count; slot++)
		t->peer[slot].lease.stored_ns = t->peer[slot].lease.listed_ns;
	holders_look(t);
}

/* A broken disk must not take quorum away.  So it sets no limit if it has never stored a list,
 * because even a brief lease would be impossible. */
uint64_t
holders_cover_ns(const struct totem *t, uint32_t slot)
{
	const struct holders *holders = &t->holders;

	if (!t->config.stores_holders || (holders->failed && !holders->stored))
		return NEVER;
	return ns_later(t->peer[slot].lease.stored_ns, t->peer[SELF].lease.stored_ns);
}

/* Our own slot stands for the nodes that we do not know.  With a node list, we assume no brief
 * lease for them, because that would delay each start after a power failure. */
static bool
is_for(const struct totem *t, const struct totem_holder *holder, uint32_t slot)
{
	if (holder->node_id == 0)
		return slot != SELF || t->config.learn_peers || holder->length_ns > BRIEF_NS;
	return peer_slot(t, holder->node_id) == (slot == SELF ? NO_SLOT : slot);
}

static uint64_t
found_ns(const struct totem *t, const struct totem_holders *found, uint32_t slot)
{
	uint64_t length = 0;

	if (found == nullptr)
		return lease_longest_ns(t, slot);
	for (uint32_t i = 0; i < found->count; i++)
		if (is_for(t, &found->entry[i], slot))
			length = ns_later(length, found->entry[i].length_ns);
	return length;
}

void
holders_assume(struct totem *t)
{
	const struct totem_holders *found = t->config.holders;

	if (t->config.promises_since_ns == 0)
		return;
	for (uint32_t i = 0; found != nullptr && t->config.learn_peers && i < found->count; i++)
		if (found->entry[i].node_id != 0
		    && peer_slot(t, found->entry[i].node_id) == NO_SLOT)
			(void) peer_add(t, found->entry[i].node_id, false);
	for (uint32_t slot = t->config.learn_peers || found != nullptr ? SELF : 1;
	    slot < t->peer_count; slot++) {
		struct totem_promise *entry = &t->promises->entry[slot];
		const uint64_t until_ns = t->config.promises_since_ns
		    + lease_promise_ns(found_ns(t, found, slot));

		if (until_ns > t->now_ns)
			*entry = (struct totem_promise) { .node_id = t->peer[slot].node_id,
			    .until_ns = ns_later(until_ns, entry->until_ns) };
	}
}

void
totem_holders_left(const struct totem *t, uint64_t now_ns, struct totem_holders *ret_list)
{
	ret_list->count = 0;
	for (uint32_t slot = 0; slot < t->peer_count; slot++)
		list_add(t, ret_list, slot, left_ns(t, slot, now_ns));
}
