/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Clients take turns to fill the ring's queue, which holds only what the next visit of the token
 * can take.  The rest of a busy client's messages stays in its own memory, where it delays no other
 * client.  This is start-time fair queueing (Goyal, Vin, Cheng, SIGCOMM 1996): each client has an
 * account of the bytes that it has sent, and may send while that is below the end of the turn.  A
 * client that sends little therefore comes before all busy ones.
 */
#ifndef SERVICES_TURNS_H
#define SERVICES_TURNS_H
#include <stddef.h>
#include <stdint.h>

struct turns {
	uint64_t from, until;	/* the present turn */
	uint32_t waiting;	/* clients that were refused in it, */
	uint64_t least;		/* and the lowest of their accounts */
};

/* A pause earns no credit beyond the present turn. */
static inline bool
turns_admit(struct turns *turns, uint64_t *account)
{
	if (*account <= turns->from) {
		*account = turns->from;
		return true;
	}
	if (*account < turns->until)
		return true;
	if (turns->waiting++ == 0 || *account < turns->least)
		turns->least = *account;
	return false;
}

/* Shares the room among the clients that wait.  Returns whether a new turn has begun. */
static inline bool
turns_next(struct turns *turns, size_t room)
{
	if (turns->waiting == 0 || room == 0)
		return false;
	*turns = (struct turns) { .from = turns->least,
	    .until = turns->least + room / turns->waiting };
	return true;
}
#endif
