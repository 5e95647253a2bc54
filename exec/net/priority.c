/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The priority of our datagrams in the queue of this machine's interface.  They go first, so that a
 * backup on the same line does not delay the ring.  But the queue serves other programs only when
 * we have nothing in it, and our bulk data can fill any line.
 *
 *   P1  When our data has waited behind our own data for a period, the socket yields: it gets the
 *       ordinary priority.  The bytes of that period show what the line carries.
 *   P2  It goes first again after an equally long period in which it sent less than half as much.
 *       Either the bulk data has ended, or other programs have had their turn.
 *   P3  Signs of life always go first.  Otherwise the others would take a node that yields for
 *       sick, and bypass it whenever it sends.
 *
 * Other frames have the same priority, because a token that overtakes data causes repetitions.  For
 * the same reason, the priority does not change while bulk data has a line for itself.
 */
#include <corosync/util/clock.h>
#include "exec/net/net_internal.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

#define PERIOD_MIN_NS	UINT64_C(20000000)
#define PERIOD_MAX_NS	UINT64_C(100000000)
#define BULK_BYTES	49152u	/* that must have waited in a period; 4 Mbit/s in the longest */
#define SMALL_BYTES	1024u	/* a smaller flush is no bulk data */
#define LARGE_BYTES	32768u	/* most of a larger flush waits behind its own beginning */
#define WAITING_BYTES	2048	/* as the kernel counts them: one full frame */

static bool
must_wait(const struct net *net, size_t bytes)
{
	int queued = 0;

	return bytes >= LARGE_BYTES || (bytes >= SMALL_BYTES
	    && ioctl(net->fd[0], SIOCOUTQ, &queued) == 0 && queued >= WAITING_BYTES);
}

static void
period_begin(struct net *net, uint64_t now_ns, bool yields)
{
	struct priority *p = &net->priority;

	if (yields != p->yields)
		(void) socket_option(net->fd[0], SOL_SOCKET, SO_PRIORITY,
		    yields ? 0 : NET_PRIORITY);
	p->yields = yields;
	p->since_ns = now_ns;
	p->since_bytes = net->stats.tx_bytes;
	p->waited_bytes = 0;
}

void
priority_overtake(struct net *net, bool begins)
{
	struct priority *p = &net->priority;

	if (p->overtakes && p->yields)
		(void) socket_option(net->fd[0], SOL_SOCKET, SO_PRIORITY,
		    begins ? NET_PRIORITY : 0);
	p->overtakes &= begins;
}

void
priority_choose(struct net *net, size_t bytes)
{
	struct priority *p = &net->priority;
	const uint64_t sent_bytes = net->stats.tx_bytes - p->since_bytes;
	uint64_t now_ns, span_ns;

	if (!p->yields && !must_wait(net, bytes))
		return;
	now_ns = clock_now_ns();
	span_ns = now_ns - p->since_ns;
	if (p->yields) {
		cs_assert(p->period_ns >= PERIOD_MIN_NS && p->period_ns <= PERIOD_MAX_NS);
		if (span_ns >= p->period_ns)
			period_begin(net, now_ns, span_ns < 2 * p->period_ns
			    && 2 * sent_bytes * p->period_ns > p->line_bytes * span_ns);
	} else if (span_ns > PERIOD_MAX_NS) {
		period_begin(net, now_ns, /* yields= */ false);
	} else if (span_ns >= PERIOD_MIN_NS && p->waited_bytes >= BULK_BYTES) {
		p->period_ns = span_ns;
		p->line_bytes = sent_bytes;
		period_begin(net, now_ns, /* yields= */ true);
	}
	p->waited_bytes += bytes;
}
