/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The checkers of a run: one for each property V1 to V14 of extended virtual synchrony.  A checker
 * sees every event before it is added to the history, and fails the run if the event must not
 * happen.  Some check again when the run is over and no more events can come.
 *
 * Processes *move together* from C to C' if they were in C and installed C' next.  A process that
 * should have moved with others and never installed C' counts as failed at that moment.
 */
#ifndef SIM_CHECK_H
#define SIM_CHECK_H
#include "test/sim/checks/history.h"

enum property {
	V1_INTEGRITY = 1,
	V2_SAME_CONFIGURATION,
	V3_MEMBERSHIP,
	V4_IDS,
	V5_ALTERNATION,
	V6_TRANSITIONAL,
	V7_NO_LONE_INSTALL,
	V8_SELF_DELIVERY,
	V9_ATOMICITY,
	V10_CAUSAL,
	V11_TOTAL,
	V12_SAFE,
	V13_FIFO,
	V14_LIVENESS,
	PROPERTY_END
};

struct check {
	struct history *history;
	uint32_t only;			/* the only property to check, as for mutants; 0: all */
	enum property failed;		/* the violated property; 0: none */
	uint64_t failed_at_ns;
	char what[512];			/* describes the first violation */
	void *v13;			/* data of check_v13_fifo.c */
};

struct checker {
	enum property property;
	const char *name;
	/* Either may be NULL.  `final` is called when the run is over and the cluster has come to
	 * rest. */
	void (*event)(struct check *check, const struct event *event);
	void (*final)(struct check *check);
};

const struct checker *checker_of(enum property property);
void check_event(struct check *check, const struct event *event);
void check_final(struct check *check);
void check_fail(struct check *check, enum property property, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Return a text for a process ("3/17"), a message ("3/17#5 (SAFE, 120 bytes)") or a ring
 * ("1.8.ab").  The text is valid until the eighth next call. */
const char *check_proc(const struct history *h, uint32_t proc);
const char *check_message(const struct history *h, uint32_t message);
const char *check_ring_id(const struct totem_ring_id *id);
const char *check_ring(const struct history *h, uint32_t ring);

extern const struct checker check_v01_integrity, check_v02_same_configuration,
    check_v03_membership, check_v04_ids, check_v05_alternation, check_v06_transitional,
    check_v07_no_lone_install, check_v08_self_delivery, check_v09_atomicity, check_v10_causal,
    check_v11_total, check_v12_safe, check_v13_fifo, check_v14_liveness;

void check_v13_done(struct check *check);	/* frees the data of V13 */

/* Returns NULL if all live processes are in one ring, or a text that says what is missing.  With
 * `apart` it is enough that each process is in a consistent ring.  The run decides when V14 is
 * checked. */
const char *check_v14_unsettled(const struct history *h, bool apart);
/* The same for messages: all that totem accepted from live processes are ordered, and all members
 * of the ring have delivered them. */
const char *check_v14_undelivered(const struct history *h);
#endif
