/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The timeouts and intervals of the ring, and their defaults.  Other folders include totem.h.
 */
#ifndef TOTEM_TIMING_H
#define TOTEM_TIMING_H
#include <stddef.h>
#include <stdint.h>

/* Times are nanoseconds.  Zero means the default of totem_timing_default(). */
struct totem_timing {
	uint64_t token_ns;	/* last resort: the ring breaks after so long without a token */
	/* longest time until a token that was passed on is sent again */
	uint64_t token_retransmit_ns;
	uint64_t hold_ns;		/* how long the token of an idle ring rests */
	uint64_t join_ns;		/* GATHER: time between two JOINs */
	uint64_t consensus_ns;		/* the setting `consensus`; the ring does not use it */
	uint64_t merge_ns;		/* time between two searches for nodes outside our ring */
	uint64_t heartbeat_ns;		/* each member is confirmed at least so often */
	uint64_t silence_ns;		/* a member that was silent for so long is suspected */
	uint64_t long_silence_ns;	/* the extended timeout; 0: it is `silence_ns` */
	uint64_t probe_ns;		/* time between two probes of a suspect */
	uint32_t probe_count;		/* after so many unanswered probes a suspect is excluded */
	/* rotations without a change before the token rests; at least 2 */
	uint32_t idle_rotations;
	/* rotations without progress of a member before it is excluded */
	uint32_t fail_recv_rotations;
	bool ignores_closed_port;	/* a closed port excludes nobody before the timeout */
	bool announced;			/* silences are expected now, and count in no statistics */
};

/* Returns the default timing for a node list of that size.  The token timeout is 3000 ms, and 650
 * ms more for each node above two. */
struct totem_timing totem_timing_default(size_t node_count);
/* Returns the default time between heartbeats when members are suspected after `silence_ns`.
 * Several heartbeats fit into that time, since some may be lost or late. */
uint64_t totem_heartbeat_default(uint64_t silence_ns);
/* Returns the time from the last confirmation of a member until it is excluded. */
uint64_t totem_verdict_ns(const struct totem_timing *timing);
#endif
