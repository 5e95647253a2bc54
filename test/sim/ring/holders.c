/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A host keeps all its promises in memory that a boot empties, and the list of
 * holders on its disk.
 */
#include "test/sim/ring/sim.h"

#define LINGER_NS	(300 * MS_NS)

void
kept_start(struct sim *sim, struct host *host, enum host_storage storage,
    struct totem_config *config)
{
	struct kept *kept = &host->kept;

	kept_linger_end(sim, host);
	/* A write that was interrupted may have reached the disk. */
	if (kept->writing && dice_ppm(&sim->prng, 500000))
		kept->stored = kept->next;
	kept->writing = false;
	kept->missing |= storage != HOST_INTACT;
	if (!host->up && host->generation > 0) {
		kept->promises = (struct totem_promises) {};
		config->promises_since_ns = host_clock(sim, host);
		if (kept->missing)
			kept->lost_ns = sim->now_ns;
	}
	config->promises = &kept->promises;
	config->holders = kept->missing ? nullptr : &kept->stored;
	config->stores_holders = true;
}

void
kept_store(struct sim *sim, struct host *host, const struct totem_holders *list)
{
	const uint64_t latency_ns = host->storage.latency_ns > 0 ? host->storage.latency_ns
	    : dice_scaled(&sim->prng, 50 * US_NS, 30 * MS_NS);

	host->kept.next = *list;
	host->kept.writing = true;
	if (totem_ring(host->totem).seq == 0 && host->storage.written_ns < sim->now_ns + latency_ns)
		host->storage.written_ns = sim->now_ns + latency_ns;
	host_later(sim, host, HAPPEN_HOLDERS, latency_ns, 0);
}

void
kept_stored(struct sim *sim, struct host *host)
{
	host->kept.stored = host->kept.next;
	host->kept.writing = host->kept.missing = false;
	totem_holders_stored(host->totem, host_clock(sim, host), true);
	host_follow_up(sim, host);
}

void
kept_linger(const struct sim *sim, struct host *host)
{
	host->kept.lingering = host->totem;
	host->kept.linger_ns = host_clock(sim, host) + LINGER_NS;
}

void
kept_datagram(const struct sim *sim, const struct host *host, const struct frame *frame)
{
	if (host->kept.lingering != nullptr && host_clock(sim, host) < host->kept.linger_ns)
		(void) totem_datagram(host->kept.lingering, host_clock(sim, host), frame->data,
		    frame->len, nullptr);
}

void
kept_linger_end(const struct sim *sim, struct host *host)
{
	struct kept *kept = &host->kept;
	const uint64_t now_ns = host_clock(sim, host);

	if (kept->lingering == nullptr)
		return;
	totem_holders_left(kept->lingering, now_ns < kept->linger_ns ? now_ns : kept->linger_ns,
	    &kept->stored);
	kept->writing = kept->missing = false;
	kept->lingering = totem_free(kept->lingering);
}
