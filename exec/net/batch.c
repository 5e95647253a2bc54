/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The datagrams that wait to be sent.  Each destination has a queue, whose entries point to the
 * caller's data.  A flush makes messages of the entries and gives all of them to the kernel at
 * once.  It takes the destinations in turn, so that all get their news equally soon.  Several
 * frames of one size to one destination become one message, a train, which the kernel or the
 * network card splits (UDP GSO).  Only the last frame of a train may be shorter.
 *
 * Some filters drop a whole train.  Therefore a small frame, such as the token, does not join the
 * large ones before it, and a frame that is sent again goes alone.  The ring then notices and
 * repairs the loss as quickly as that of single datagrams.
 *
 *   B1  Datagrams to one destination leave in the order in which they were added.
 *   B2  When the kernel or the host's firewall refuses a train, its frames are sent again at once
 *       as single datagrams, and that destination gets no trains for NET_PLAIN_NS.  Errors of
 *       datagrams that were sent earlier do not count as a refusal, nor does it count when
 *       the single datagrams are too large as well.
 *   B3  A flush waits at most NET_SEND_WAIT_NS in total for a full kernel.  Datagrams that the
 *       kernel does not take then are dropped and counted.  After other errors a datagram is
 *       tried again, up to NET_SEND_TRIES_MAX times.  No flush waits once reading has been behind
 *       for BEHIND_NS, or the answers to old datagrams would make new ones wait for a slow line.
 *   B4  A datagram that is too large for the path is dropped and counted.  Only one of at most
 *       `fragment_bytes_max` is sent again in fragments, because the caller has no smaller ones.
 */
#include <corosync/util/clock.h>
#include "exec/net/net_internal.h"

#include <errno.h>
#include <netinet/udp.h>
#include <poll.h>
#include <string.h>

#define BATCH_END	((uint16_t) NET_BATCH_MAX)	/* marks the end of a queue */
#define TIMED_ENTRIES	16u
#define BEHIND_NS	100000000u
#define WAIT_STEP_NS	100000	/* the kernel does not tell when a device queue has room again */

void
batch_init(struct batch *batch)
{
	batch->entry_count = batch->active_count = 0;
	for (size_t i = 0; i < NET_SLOTS; i++)
		batch->queue[i] = (struct batch_queue) { .head = BATCH_END, .tail = BATCH_END };
}

void
batch_add(struct net *net, uint16_t slot, const uint8_t *data, size_t len)
{
	struct batch *batch = &net->batch;
	struct batch_queue *queue = &batch->queue[slot];
	uint16_t at;

	cs_assert(slot < NET_SLOTS);
	cs_assert(len > 0 && len <= net->frame_bytes_max);

	if (batch->entry_count == NET_BATCH_MAX)
		batch_flush(net);
	at = (uint16_t) batch->entry_count++;
	batch->entry[at] = (struct batch_entry) {
		.data = data, .len = (uint32_t) len, .next = BATCH_END, .alone = batch->alone,
		.use = batch->use,
	};
	if (queue->head == BATCH_END) {
		queue->head = at;
		batch->active[batch->active_count++] = slot;
	} else {
		batch->entry[queue->tail].next = at;
	}
	queue->tail = at;
}

/* The time until which that destination gets no trains; 0 when it may get them. */
static uint64_t *
plain_until_ns(struct net *net, uint16_t slot)
{
	return slot == NET_SLOT_GROUP ? &net->group_plain_until_ns
	    : &net->peers.slot[slot].plain_until_ns;
}

static bool
trains_allowed(struct net *net, uint16_t slot)
{
	uint64_t *until_ns = plain_until_ns(net, slot);

	if (*until_ns != 0 && clock_now_ns() >= *until_ns)
		*until_ns = 0;		/* the path may have changed since */
	return *until_ns == 0;
}

static struct net_address *
destination(struct net *net, uint16_t slot)
{
	return slot == NET_SLOT_GROUP ? &net->group : &net->peers.slot[slot].peer.address;
}

static const struct net_socket *
via_of(const struct net *net, uint16_t slot)
{
	return slot < NET_PEERS_MAX ? net->peers.slot[slot].via : nullptr;
}

static void
message_init(struct mmsghdr *message, struct net_address *to, struct iovec *iov, size_t iov_count)
{
	*message = (struct mmsghdr) {
		.msg_hdr = {
			.msg_name = &to->sa.any,
			.msg_namelen = to->len,
			.msg_iov = iov,
			.msg_iovlen = iov_count,
		},
	};
}

static void
message_set_segment(struct mmsghdr *message, struct batch_control *control, size_t segment_bytes)
{
	uint16_t value = (uint16_t) segment_bytes;
	struct cmsghdr *cmsg;

	memset(control, 0, sizeof *control);
	message->msg_hdr.msg_control = control->bytes;
	message->msg_hdr.msg_controllen = sizeof control->bytes;
	cmsg = CMSG_FIRSTHDR(&message->msg_hdr);
	cmsg->cmsg_level = IPPROTO_UDP;
	cmsg->cmsg_type = UDP_SEGMENT;
	cmsg->cmsg_len = CMSG_LEN(sizeof value);
	memcpy(CMSG_DATA(cmsg), &value, sizeof value);
}

/* Makes message number `index` from the slot's queue, with as many frames as fit into one message.
 * Its parts go into iov[], whose first `*iov_used` entries are taken. */
static void
train_build(struct net *net, uint16_t slot, size_t index, size_t *iov_used)
{
	struct batch *batch = &net->batch;
	struct batch_queue *queue = &batch->queue[slot];
	struct iovec *iov = &batch->iov[*iov_used];
	uint32_t segment_bytes = batch->entry[queue->head].len, last_bytes, bytes = 0;
	const enum frame_use use = batch->entry[queue->head].use;
	const uint32_t bytes_max = net->busy_looks > 0 ? NET_TRAIN_BUSY_BYTES : NET_TRAIN_BYTES_MAX;
	size_t parts = 0;
	uint16_t count = 0;
	uint16_t count_max = net->stats.gso && !batch->entry[queue->head].alone
	    && trains_allowed(net, slot) ? NET_TRAIN_SEGMENTS_MAX : 1;

	do {
		struct batch_entry *entry = &batch->entry[queue->head];

		last_bytes = entry->len;
		if (count > 0 && (last_bytes > segment_bytes || last_bytes < segment_bytes / 2
		    || bytes + last_bytes > bytes_max || entry->alone || entry->use != use))
			break;
		/* The kernel copies one long part faster than many, and only reads here. */
		if (count > 0
		    && entry->data == (uint8_t *) iov[parts - 1].iov_base + iov[parts - 1].iov_len)
			iov[parts - 1].iov_len += entry->len;
		else
			iov[parts++] = (struct iovec) { (void *) (uintptr_t) entry->data,
			    entry->len };
		count++;
		bytes += last_bytes;
		queue->head = entry->next;
	} while (count < count_max && last_bytes == segment_bytes && queue->head != BATCH_END);

	message_init(&batch->message[index], destination(net, slot), iov, parts);
	if (count > 1)
		message_set_segment(&batch->message[index], &batch->control[index], segment_bytes);
	batch->train[index] = (struct batch_train) {
		.slot = slot, .segment_count = count, .bytes = bytes,
		.segment_bytes = segment_bytes, .via = via_of(net, slot), .use = use,
	};
	*iov_used += count;
	cs_assert(*iov_used <= batch->entry_count);
}

/* Makes messages of all entries.  Returns their number. */
static size_t
batch_build(struct net *net)
{
	struct batch *batch = &net->batch;
	size_t count = 0, iov_used = 0;

	while (batch->active_count > 0) {
		size_t kept = 0;

		for (size_t i = 0; i < batch->active_count; i++) {
			uint16_t slot = batch->active[i];

			train_build(net, slot, count++, &iov_used);
			if (batch->queue[slot].head != BATCH_END)
				batch->active[kept++] = slot;
		}
		batch->active_count = kept;
	}
	cs_assert(iov_used == batch->entry_count);
	return count;
}

/* Waits a little for a full kernel.  Returns false when this flush has waited long enough. */
static bool
wait_for_room(struct net *net, const struct net_socket *via, bool socket_full)
{
	struct pollfd poll_fd = { .fd = net_fd(net, via), .events = POLLOUT };
	uint64_t now_ns = clock_now_ns(), wait_ns;
	struct timespec timeout = {};

	if (net->batch.patience == PATIENCE_NONE || net->batch.tests_size)
		return false;
	if (net->rx.behind_ns != 0 && net->received_ns > net->rx.behind_ns + BEHIND_NS)
		return false;
	if (net->batch.wait_until_ns == 0)
		net->batch.wait_until_ns = now_ns + NET_SEND_WAIT_NS;
	if (now_ns >= net->batch.wait_until_ns) {
		if (net->batch.patience == PATIENCE_ONCE)
			net->batch.patience = PATIENCE_NONE;
		return false;
	}
	wait_ns = net->batch.wait_until_ns - now_ns;
	if (!socket_full && wait_ns > WAIT_STEP_NS)
		wait_ns = WAIT_STEP_NS;
	timeout.tv_nsec = (long) wait_ns;
	(void) ppoll(&poll_fd, socket_full ? 1 : 0, &timeout, nullptr);
	/* An unread error would end every poll at once.  Reading it lets the next poll wait. */
	if ((poll_fd.revents & POLLERR) != 0)
		(void) evidence_read(net, via);
	return true;
}

/* Whether this error can be about the train rather than about its datagrams.  EPERM comes from the
 * host's firewall, which may have a rule about the length of packets. */
static bool
train_refused(int error)
{
	return error == EIO || error == EINVAL || error == EMSGSIZE || error == ENOPROTOOPT
	    || error == EOPNOTSUPP || error == EPERM;
}

/* NULL: the destination is no peer. */
static struct net_traffic *
counts_of(struct net *net, const struct batch_train *train)
{
	if (train->slot == NET_SLOT_NONE)
		return nullptr;
	return train->slot == NET_SLOT_GROUP ? &net->group_counts.of[train->use]
	    : &net->peers.slot[train->slot].counts.of[train->use];
}

static void
messages_count_sent(struct net *net, const struct batch_train *train, size_t count)
{
	net->stats.tx_errors_row = 0;
	for (size_t i = 0; i < count; i++) {
		struct net_traffic *counts = counts_of(net, &train[i]);

		net->stats.tx_datagrams += train[i].segment_count;
		net->stats.tx_bytes += train[i].bytes;
		net->stats.tx_gso_trains += train[i].segment_count > 1;
		if (counts == nullptr)
			continue;
		counts->tx_packets += train[i].segment_count;
		counts->tx_bytes += train[i].bytes;
	}
}

static void
message_count_lost(struct net *net, const struct batch_train *train, bool kernel_full)
{
	struct net_traffic *counts = counts_of(net, train);

	if (net->batch.tests_size)
		return;
	if (counts != nullptr)
		counts->tx_errors += train->segment_count;
	if (kernel_full) {
		net->stats.tx_dropped += train->segment_count;
		return;
	}
	net->stats.tx_errors += train->segment_count;
	net->stats.tx_errors_row += train->segment_count;
}

/* B4.  Returns whether it was sent. */
static bool
fragments_send(struct net *net, struct mmsghdr *message, const struct batch_train *train)
{
	bool sent;

	if (train->bytes > net->fragment_bytes_max || net->batch.tests_size)
		return false;
	socket_oversize_set(net, train->via, OVERSIZE_FRAGMENT);
	sent = sendmmsg(net_fd(net, train->via), message, 1, MSG_NOSIGNAL) == 1;
	socket_oversize_set(net, train->via, OVERSIZE_REFUSE);
	net->stats.tx_calls++;
	if (sent)
		messages_count_sent(net, train, 1);
	return sent;
}

/* Says whether the first message of a failed call is sent again or skipped. */
enum send_verdict { SEND_AGAIN, SEND_SKIP };

static enum send_verdict
send_failed(struct net *net, struct mmsghdr *message, const struct batch_train *train, int error,
    unsigned int *tries)
{
	if (error == EAGAIN || error == ENOBUFS) {
		if (wait_for_room(net, train->via, error == EAGAIN))
			return SEND_AGAIN;
		message_count_lost(net, train, /* kernel_full= */ true);
		return SEND_SKIP;
	}
	if (train->segment_count > 1 && train_refused(error)) {
		/* An ICMP message about another peer ("fragmentation needed") gives the same
		 * errors. */
		if (error != EPERM && ++*tries < NET_TRAIN_TRIES_MAX)
			(void) evidence_read(net, train->via);
		else
			*plain_until_ns(net, train->slot) = clock_now_ns() + NET_PLAIN_NS;
		return SEND_AGAIN;
	}
	/* The error may belong to an older datagram, since the kernel reports it to the next
	 * caller.  Reading the error queue clears it.  EPERM and EINVAL come from a firewall or the
	 * routes of this host, never from ICMP. */
	if (error != EPERM && error != EINVAL && ++*tries < NET_SEND_TRIES_MAX) {
		bool too_large = evidence_read(net, train->via);

		if (!too_large || error != EMSGSIZE)
			return SEND_AGAIN;
	}
	net->batch.too_large |= error == EMSGSIZE;
	if (error != EMSGSIZE || !fragments_send(net, message, train))
		message_count_lost(net, train, /* kernel_full= */ false);
	return SEND_SKIP;
}

/* Returns how many messages can go as they are, before the first train to a destination that gets
 * no trains any more, or the first message for another socket. */
static size_t
run_length(struct net *net, const struct batch_train *train, size_t count)
{
	size_t n = 0;

	while (n < count && train[n].via == train[0].via
	    && (train[n].segment_count == 1 || *plain_until_ns(net, train[n].slot) == 0))
		n++;
	return n;
}

/* Handles the messages before the first one that must be taken apart.  Returns their number. */
static size_t
messages_send(struct net *net, struct mmsghdr *message, const struct batch_train *train,
    size_t count)
{
	unsigned int tries = 0;
	size_t at = 0, run;

	while ((run = run_length(net, &train[at], count - at)) > 0) {
		int sent = sendmmsg(net_fd(net, train[at].via), &message[at], (unsigned int) run,
		    MSG_NOSIGNAL);

		net->stats.tx_calls++;
		if (sent > 0) {
			messages_count_sent(net, &train[at], (size_t) sent);
			/* An error of an earlier datagram may have ended this call early.  Its
			 * details are still in the error queue. */
			net->errors_waiting |= (size_t) sent < run;
			at += (size_t) sent;
			tries = 0;
		} else if (send_failed(net, &message[at], &train[at], errno, &tries) == SEND_SKIP) {
			at++;
			tries = 0;
		}
	}
	return at;
}

/* Sends the frames of a refused train one by one. */
static void
train_send_plain(struct net *net, const struct mmsghdr *message, const struct batch_train *train)
{
	struct batch *batch = &net->batch;
	const struct iovec *part = message->msg_hdr.msg_iov;
	struct iovec iov[NET_TRAIN_SEGMENTS_MAX];
	size_t count = train->segment_count, at = 0;

	cs_assert(count > 1 && count <= NET_TRAIN_SEGMENTS_MAX);

	for (size_t i = 0; i < count; i++) {
		if (at == part->iov_len) {
			part++;
			at = 0;
		}
		iov[i] = (struct iovec) { (uint8_t *) part->iov_base + at, part->iov_len - at };
		if (iov[i].iov_len > train->segment_bytes)
			iov[i].iov_len = train->segment_bytes;
		at += iov[i].iov_len;
		message_init(&batch->plain[i], destination(net, train->slot), &iov[i], 1);
		batch->plain_train[i] = (struct batch_train) {
			.slot = train->slot, .segment_count = 1, .bytes = (uint32_t) iov[i].iov_len,
			.via = train->via, .use = train->use,
		};
	}
	batch->too_large = false;
	(void) messages_send(net, batch->plain, batch->plain_train, count);
	if (batch->too_large)
		*plain_until_ns(net, train->slot) = 0;
}

void
batch_flush(struct net *net)
{
	struct batch *batch = &net->batch;
	const uint64_t began_ns = batch->entry_count >= TIMED_ENTRIES ? clock_now_ns() : 0;
	size_t count, at = 0, bytes = 0;

	if (batch->entry_count == 0)
		return;
	count = batch_build(net);
	for (size_t i = 0; i < count && !batch->tests_size; i++)
		bytes += batch->train[i].bytes;
	priority_choose(net, bytes);
	priority_overtake(net, /* begins= */ true);
	batch->wait_until_ns = 0;
	while (at < count) {
		at += messages_send(net, &batch->message[at], &batch->train[at], count - at);
		if (at < count) {
			train_send_plain(net, &batch->message[at], &batch->train[at]);
			at++;
		}
	}
	priority_overtake(net, /* begins= */ false);
	batch_init(batch);
	if (began_ns != 0)
		net->sending_ns += clock_now_ns() - began_ns;
}

void
batch_send_now(struct net *net, const struct net_address *to, const uint8_t *data, size_t len)
{
	batch_send_via(net, via_of(net, peers_find_address(&net->peers, to)), to, data, len);
}

void
batch_send_via(struct net *net, const struct net_socket *via, const struct net_address *to,
    const uint8_t *data, size_t len)
{
	struct net_address address = *to;
	struct iovec iov = { .iov_base = (void *) (uintptr_t) data, .iov_len = len };
	struct batch_train train = {
		.slot = peers_find_address(&net->peers, to), .segment_count = 1,
		.bytes = (uint32_t) len, .via = via, .use = FRAME_PING,
	};
	struct mmsghdr message;

	message_init(&message, &address, &iov, 1);
	priority_choose(net, 0);
	net->batch.wait_until_ns = 0;
	(void) messages_send(net, &message, &train, 1);
}
