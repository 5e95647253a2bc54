/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Leases, and the list of their holders.  This is a part of internal.h.
 */
#ifndef TOTEM_LEASE_H
#define TOTEM_LEASE_H
#include "exec/totem/totem.h"
#include "exec/totem/wire/wire.h"

struct lease {
	uint64_t wish_ns;	/* the length that its own timing needs; 0: it does not say */
	bool patient;		/* its silences are announced */
	/* from that node */
	uint64_t until_ns;
	uint64_t earlier_ns;	/* the same, by its earlier daemons */
	uint64_t renewed_ns;	/* when we asked for its last renewal */
	uint64_t revived_ns;	/* when it last began after an end */
	uint64_t asked_ns;	/* the length for which our probes ask, */
	uint64_t since_ns;	/* since this time */
	uint64_t granted_ns;	/* the length by which the token renews it; 0: not known yet */
	uint8_t releases;	/* probes that will still tell it that we have given it back */
	bool denied;		/* we are no member of its ring */
	/* to that node */
	uint64_t promised_ns;	/* the length */
	uint64_t given_ns;	/* the end of the promises that this daemon has given */
	uint64_t later_ns;	/* our promise to a later incarnation than the known one ends */
	uint64_t promised_to;	/* the highest incarnation that has had a grant */
	uint64_t request_ns;	/* the time in the probe that named it */
	uint64_t due_ns;	/* the length that it gets when the disk has it */
	/* Its length in the list of holders.  Our own slot stands for all nodes. */
	uint64_t listed_ns;	/* in the latest list */
	uint64_t stored_ns;	/* at least this in any list that the disk may have */
};

struct holders {
	struct totem_holders list;	/* the latest */
	uint64_t asked_ns;		/* when the host got it */
	bool writing, failed;
	bool answered, stored;		/* at least once */
};

/* lease.c */
void lease_begin(struct totem *t, uint32_t slot);	/* the node is a new member */
/* Whether the member has yet to grant the length that we need. */
bool lease_is_new(const struct totem *t, uint32_t slot);
bool lease_is_ending(const struct totem *t, uint32_t slot);
uint64_t lease_ask(struct totem *t, uint32_t slot);	/* returns the length for a probe */
/* Returns the length for the answer, which is at most `most_ns`. */
uint64_t lease_grant(struct totem *t, uint32_t slot, const struct wire_probe *probe,
    uint64_t most_ns);
void lease_tell(const struct totem *t, uint32_t slot, struct wire_probe *probe);
void lease_on_grant(struct totem *t, uint32_t slot, const struct wire_probe *answer);
void lease_on_release(struct totem *t, uint32_t slot, const struct wire_probe *probe,
    bool is_answer);
void lease_on_token(struct totem *t, uint32_t slot, uint64_t passed_ns);
void lease_holder_end(struct totem *t, uint32_t slot, uint64_t incarnation);
/* Gives up a lease from a node outside the ring.  Returns whether a probe must tell it so. */
bool lease_release(struct totem *t, uint32_t slot);
void promises_inherit(struct totem *t);
void lease_on_wish(struct totem *t, uint32_t slot, const struct wire_probe *probe);
void leases_shortest_find(struct totem *t);
uint64_t lease_length_ns(const struct totem *t, uint32_t slot);
uint64_t lease_promise_ns(uint64_t length);	/* how long a lease of that length binds */
/* When a lease that is shorter than we wish needs a probe; or NEVER. */
uint64_t lease_short_due_ns(const struct totem *t, uint32_t slot, uint64_t ask_ns);
/* For how long that member may be silent before it is suspected. */
uint64_t lease_longest_ns(const struct totem *t, uint32_t slot);	/* with patience */
uint64_t lease_silence_ns(const struct totem *t, uint32_t slot);

/* holders.c */
void holders_look(struct totem *t);	/* stores a new list if one is due */
void holders_on_stored(struct totem *t, bool stored);
/* The longest lease that the disk allows for that node. */
uint64_t holders_cover_ns(const struct totem *t, uint32_t slot);
void holders_assume(struct totem *t);	/* enters the promises that may have been lost */
#endif
