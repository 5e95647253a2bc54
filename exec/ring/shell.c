/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#include <corosync/ipc/steady.h>

#include "exec/base/assert.h"
#include "exec/services/engines.h"
#include "exec/os/memory.h"
#include "exec/log/recorder.h"
#include "exec/ring/shell_internal.h"
#include "exec/state/promises.h"
#include "exec/state/storage.h"

#define RECEIVE_BUDGET		256u	/* datagrams between two settlements */
#define RECEIVE_ROUNDS_MAX	8	/* then clients get their turn */
#define DRAIN_FRAMES		128u	/* of data, whose messages are delivered together */
#define SINGLE_FRAMES		2u	/* with more, the network comes before our clients */
#define EXPIRE_ROUNDS_MAX	64
#define ALONE_LOOK_NS		UINT64_C(10000000000)
#define ARM_SLACK_NS		UINT64_C(8000000)
#define BUSY_NS			UINT64_C(50000000)	/* of a link, after it brought data */

static void
on_refused(void *argument, uint32_t node_id)
{
	const struct shell_socket *socket = argument;
	struct shell *shell = socket->shell;

	if (shell_follow_doubts(shell, node_id, socket->link))
		return;
	/* The core accepts no input while its outputs are being carried out, so keep it for
	 * later. */
	if (shell->refused_count < SHELL_REFUSED_MAX)
		shell->refused[shell->refused_count++] = (struct shell_refusal) { node_id,
		    socket->link };
}

static void
flush(struct shell *shell)
{
	if (shell->unflushed == 0)
		return;
	shell->unflushed = 0;
	links_flush(shell->links, on_refused, shell->socket_of);
}

static void
frame_send(struct shell *shell, const struct totem_output *output)
{
	const struct links_frame frame = {
		.data = output->data, .len = output->len,
		.to = output->to, .to_count = output->to_count,
		.links = output->links, .routes = output->routes,
		.control = output->urgent || output->tests_size, .as_data = output->as_data,
		.again = output->again, .tests_size = output->tests_size,
		.overtakes = output->overtakes,
	};

	links_frame_send(shell->links, &frame);
	shell->unflushed++;
	if (output->flush || (output->urgent && !links_are_mapped(shell->links)))
		flush(shell);
	if (shell->has_choices && frame.control)
		shell_follow_seek(shell, &frame);
}

/* This may take only a few nanoseconds, so the observer hears only of each frame. */
static void
delivery_count(struct shell *shell, const struct totem_output *output)
{
	struct observer_delivery *delivery = &shell->delivery;

	if (delivery->messages == 0)
		delivery->from = output->seq;
	if (delivery->messages == 0 || delivery->to != output->seq) {
		delivery->to = output->seq;
		observer_frame(shell->observer, output);
	}
	delivery->messages++;
	delivery->bytes += output->len;
}

static void
deliver(struct shell *shell, struct totem_output *output)
{
	struct latency *latency = &shell->latency;

	delivery_count(shell, output);
	if (output->origin == shell->config.totem.node_id && latency_is_due(latency, output->seq))
		latency_delivered(latency, output->seq, shell_now_ns());
	if (shell->engines != nullptr)
		engines_deliver(shell->engines, output);
}

static void
carry_out(struct shell *shell, struct totem_output *output)
{
	bool told;

	/* exec/net holds pointers into the core's frames, so send them before the core can change.
	 * A delivery leaves data in the store alone, and the sender of a single message can go on
	 * while the kernel sends it. */
	if (output->kind != TOTEM_SEND && (output->kind != TOTEM_DELIVER
	    || shell->unflushed > SINGLE_FRAMES || links_are_mapped(shell->links)))
		flush(shell);
	switch (output->kind) {
	case TOTEM_SEND:
		frame_send(shell, output);
		break;
	case TOTEM_SEND_SOURCE:
		if (shell->source.address != nullptr)
			net_reply(links_net(shell->links, shell->source.link),
			    shell->source.address, output->data, output->len);
		break;
	case TOTEM_RESERVE:
		storage_reserve(output->ring_seq);
		break;
	case TOTEM_HOLDERS:
		shell_storage_holders(shell, output->holders);
		break;
	case TOTEM_DELIVER:
		deliver(shell, output);
		break;
	case TOTEM_CONFIGURATION:
		if (output->config.kind == TOTEM_REGULAR) {
			latency_ring_changed(&shell->latency);
			shell->has_moved |= shell->has_choices;
			shell_words_leave(shell);
			shell_nodes_configuration(shell, &output->config);
		}
		told = observer_configuration(shell->observer, &output->config);
		if (shell->engines == nullptr)
			break;
		engines_quiet(shell->engines, !told);
		engines_configuration(shell->engines, &output->config);
		break;
	case TOTEM_NOTICE:
		if (output->notice == TOTEM_NOTICE_PAUSED && shell->engines != nullptr)
			engines_paused(shell->engines, output->value);
		observer_notice(shell->observer, output, &shell->source);
		break;
	}
}

void
shell_drain(struct shell *shell)
{
	struct totem_output output;
	struct shell_refusal refusal;

	cs_assert(!shell->draining);
	shell->draining = true;
	shell->undrained = 0;
	promises_save(shell->config.promises);
	if (shell->engines != nullptr)
		engines_batch(shell->engines, true);
	for (;;) {
		while (totem_output(shell->totem, &output))
			carry_out(shell, &output);
		if (shell->engines != nullptr)
			engines_batch(shell->engines, false);
		flush(shell);
		if (shell->refused_count == 0)
			break;
		refusal = shell->refused[--shell->refused_count];
		totem_refused(shell->totem, shell_now_ns(), refusal.node_id, refusal.link);
	}
	observer_drained(shell->observer, &shell->delivery);
	shell->delivery.messages = shell->delivery.bytes = 0;
	shell->draining = false;
}

/* Set the timer for the next deadline.  A timer that would fire a little too early stays as it is,
 * because setting it costs a system call for each token. */
static void
arm(struct shell *shell)
{
	uint64_t deadline_ns = totem_deadline(shell->totem);
	struct itimerspec when = { .it_value = { 0, 0 } };

	if (shell->engines != nullptr && engines_deadline(shell->engines) < deadline_ns)
		deadline_ns = engines_deadline(shell->engines);
	if (shell->links_due_ns < deadline_ns)
		deadline_ns = shell->links_due_ns;
	if (shell->probing.due_ns != 0 && shell->probing.due_ns < deadline_ns)
		deadline_ns = shell->probing.due_ns;
	if (deadline_ns >= shell->armed_ns && deadline_ns - shell->armed_ns < ARM_SLACK_NS)
		return;
	shell->armed_ns = deadline_ns;
	shell->timer_calls++;
	when.it_value = steady_wait(shell_now_ns(), deadline_ns);
	(void) timerfd_settime(shell->timer_fd, 0, &when, nullptr);
}

void
shell_links_soon(struct shell *shell)
{
	shell->links_due_ns = 0;
	if (!shell->draining)
		arm(shell);
}

/* Do everything that is due now. */
static void
run(struct shell *shell)
{
	uint64_t end_ns;

	shell_drain(shell);
	for (int i = 0; i < EXPIRE_ROUNDS_MAX; i++) {
		uint64_t now_ns = shell_now_ns();
		bool input = shell->engines != nullptr && engines_turn(shell->engines, now_ns);

		if (totem_deadline(shell->totem) <= now_ns) {
			if (input)
				shell_drain(shell);
			totem_expire(shell->totem, now_ns);
			input = true;
		}
		if (!input)
			break;
		shell_drain(shell);
	}
	end_ns = shell_now_ns();
	token_watch_look(&shell->watch, end_ns);
	if (end_ns >= shell->links_due_ns) {
		shell_links_apply(shell);
		shell_drain(shell);
	}
	if (shell->probing.due_ns != 0 && end_ns >= shell->probing.due_ns)
		shell_probes_send(shell);
	if (shell->has_moved) {
		shell->has_moved = false;
		shell->config.moved(shell->config.host);
	}
	if (shell->words_old || (shell->keys.own != nullptr
	    && shell->words_session != crypto_session_number(shell->keys.own)))
		shell_words_leave(shell);
	if (shell->sweeps)
		shell_nodes_sweep(shell);
	/* Heartbeats wake the daemon more often than this. */
	if (end_ns >= shell->look_ns) {
		shell->look_ns = end_ns + OBSERVER_LOOK_NS;
		recorder_clock(end_ns);
		observer_look(shell->observer, storage_error() == -EINPROGRESS);
		shell_nodes_settle(shell);
		if (shell->engines != nullptr && engines_trim_due(shell->engines))
			process_memory_trim();
	}
	arm(shell);
	observer_turn(shell->observer, end_ns, shell->armed_ns,
	    shell->engines == nullptr || engines_active(shell->engines));
}

static void
on_datagram(void *argument, const uint8_t *data, size_t len, const struct net_address *source)
{
	const struct shell_socket *socket = argument;
	struct shell *shell = socket->shell;
	const struct totem_stats *stats = totem_stats(shell->totem);
	const uint64_t data_before = stats->data_rx;
	const uint64_t now_ns = net_received_ns(links_net(shell->links, socket->link));
	const bool may_be_probe = len == SHELL_PROBE_BYTES || len == TOTEM_FRAME_BYTES_NARROW;
	uint32_t sender = 0;
	enum totem_drop drop;

	shell->source.address = source;
	shell->source.link = socket->link;
	if (may_be_probe && shell_probes_take(shell, data, len)) {
		shell->source.address = nullptr;
		return;
	}
	drop = totem_datagram(shell->totem, now_ns, data, len, &sender);
	/* A frame that totem drops as a copy shows a working path too. */
	if (stats->data_rx == data_before && sender != 0 && drop != TOTEM_DROP_UNKNOWN_NODE)
		shell_follow_heard(shell, sender, now_ns);
	if (stats->data_rx == data_before && drop == TOTEM_ACCEPTED)
		observer_heard(shell->observer, sender, now_ns);
	if (stats->data_rx == data_before || ++shell->undrained == DRAIN_FRAMES)
		shell_drain(shell);
	if (drop == TOTEM_DROP_VERSION && shell->config.stranger != nullptr
	    && totem_version_differs(data, len))
		shell->config.stranger(shell->config.host, data, len);
	observer_datagram(shell->observer, &shell->source, sender, drop, data, len);
	shell->source.address = nullptr;
}

/* Must the network be asked again before the daemon sleeps?  While it pauses for clients, the next
 * frames come soon anyway, so it does not ask for an event. */
static bool
must_look_again(const struct shell *shell, struct net *net, size_t got, bool last)
{
	if (last)
		return false;
	if (got > 0)
		return got >= RECEIVE_BUDGET || net_is_mapped(net);
	return !shell->streams && net_rest(net);
}

/* Reads these links, and the others that have brought data lately.  Data may wait there while the
 * token is here already, and totem would ask for it again. */
static size_t
links_receive(struct shell *shell, uint8_t ready)
{
	const struct totem_stats *stats = totem_stats(shell->totem);
	unsigned int left = ready | shell->busy_links;
	size_t got = 0;

	for (uint32_t link = 0; left != 0; link++, left >>= 1) {
		struct shell_socket *socket = &shell->socket[link];
		struct net *net = (left & 1) != 0 ? links_net(shell->links, link) : nullptr;
		uint64_t before = stats->data_rx;

		if (net != nullptr)
			got += net_receive(net, RECEIVE_BUDGET, on_datagram, on_refused, socket);
		if (stats->data_rx != before) {
			socket->busy_until_ns = shell->input_ns + BUSY_NS;
			shell->busy_links |= (uint8_t) (1u << link);
		} else if (shell->input_ns >= socket->busy_until_ns) {
			shell->busy_links &= (uint8_t) ~(1u << link);
		}
	}
	return got;
}

/* `net` is one of the links that are `ready`. */
static void
turn(struct shell *shell, struct net *net, uint8_t ready)
{
	shell->wakes++;
	shell_lines_look(shell);
	for (int i = 0; i < RECEIVE_ROUNDS_MAX; i++) {
		size_t got = links_receive(shell, ready);

		shell_drain(shell);
		if (shell->engines != nullptr)
			engines_look(shell->engines, shell_now_ns());
		shell_drain(shell);
		totem_settle(shell->totem, shell_now_ns());
		shell_drain(shell);
		if (net == nullptr
		    || !must_look_again(shell, net, got, i + 1 == RECEIVE_ROUNDS_MAX))
			break;
	}
	shell->streams = false;
	shell->received_ns = shell_now_ns();
	run(shell);
}

static int32_t
on_readable(int32_t fd, int32_t, void *argument)
{
	const struct shell_socket *socket = argument;
	struct net *net = links_net(socket->shell->links, socket->link);

	net_ready(net, fd);
	turn(socket->shell, net, (uint8_t) (1u << socket->link));
	shell_pause(socket->shell);
	return 0;
}

/* Reads the standby socket with this descriptor, or all if it is -1. */
static void
standby_receive(struct shell *shell, int fd)
{
	for (size_t i = 0; i < NET_STANDBY_MAX; i++) {
		const struct shell_standby *one = &shell->standby[i];
		const bool is_meant = fd < 0 || one->fd == fd;

		if ((shell->standby_polled >> i & 1) == 0 || !is_meant)
			continue;
		shell->source_standby = one;
		(void) links_standby_receive(shell->links, i, one->link, RECEIVE_BUDGET,
		    on_datagram, on_refused, &shell->socket[one->link]);
		shell->source_standby = nullptr;
	}
}

static int32_t
on_standby_readable(int32_t fd, int32_t, void *shell)
{
	standby_receive(shell, fd);
	turn(shell, nullptr, 0);
	return 0;
}

int
shell_poll_standby(struct shell *shell, int fd)
{
	return qb_loop_poll_add(shell->config.loop, QB_LOOP_HIGH, fd, POLLIN, shell,
	    on_standby_readable);
}

void
shell_turn_alone(struct shell *shell, int wait_ms)
{
	struct pollfd look[NET_LINKS_MAX * NET_FDS_MAX];
	struct net *lowest = nullptr;
	size_t count = 0;

	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		struct net *net = links_net(shell->links, link);
		int fds[NET_FDS_MAX];
		size_t fd_count = net == nullptr ? 0 : net_fds(net, fds);

		lowest = lowest != nullptr ? lowest : net;
		for (size_t i = 0; i < fd_count; i++) {
			look[count++] = (struct pollfd) { .fd = fds[i], .events = POLLIN };
			net_ready(net, fds[i]);
		}
	}
	(void) poll(look, count, wait_ms);
	standby_receive(shell, -1);
	turn(shell, lowest, UINT8_MAX);
}

static int32_t
on_timer(int32_t fd, int32_t, void *argument)
{
	struct shell *shell = argument;
	uint64_t count;

	shell->wakes++;
	shell->timer_calls++;
	if (read(fd, &count, sizeof count) < 0)
		return 0;
	shell->armed_ns = UINT64_MAX;
	run(shell);
	return 0;
}

void
shell_wake(struct shell *shell)
{
	if (!shell->draining)
		shell->input_waits = true;
}

/* The handlers of clients call this.  A job of libqb's main loop could not replace it, because the
 * loop may sleep up to 50 ms before it runs a job that a handler has added. */
void
shell_turned(struct shell *shell)
{
	if (!shell->input_waits)
		return;
	shell->input_waits = false;
	run(shell);
}

int
shell_poll(struct shell_socket *socket, int fd)
{
	return qb_loop_poll_add(socket->shell->config.loop, QB_LOOP_HIGH, fd, POLLIN, socket,
	    on_readable);
}

static int
descriptors_add(struct shell *shell)
{
	shell->timer_fd = timerfd_create(CLOCK_BOOTTIME, TFD_NONBLOCK | TFD_CLOEXEC);
	if (shell->timer_fd < 0)
		return -errno;
	return qb_loop_poll_add(shell->config.loop, QB_LOOP_HIGH, shell->timer_fd, POLLIN, shell,
	    on_timer);
}

int
shell_new(const struct shell_config *config, struct shell **ret_shell)
{
	struct shell *shell = calloc(1, sizeof *shell);
	int r;

	if (shell == nullptr)
		return -ENOMEM;
	shell->config = *config;
	shell->keys = shell_net_config(shell)->keys;
	shell->timer_fd = -1;
	shell->armed_ns = UINT64_MAX;
	shell->config.totem.comes_from = shell_follow_is_source;
	shell->config.totem.comes_from_host = shell;
	shell_storage_begin(shell);
	r = links_new(&shell->links);
	if (r == 0)
		r = shell_observer_begin(shell);
	if (r == 0)
		r = shell_nodes_set(shell, config->plan);
	if (r == 0)
		r = shell_links_open(shell);
	if (r == 0)
		r = totem_new(&shell->config.totem, &shell->totem);
	shell->watch = (struct token_watch) { .totem = shell->totem,
	    .late_ns = config->token_late_ns };
	if (r == 0)
		r = descriptors_add(shell);
	/* The caller's lists, which end with this call, have been copied. */
	shell->config.plan = nullptr;
	shell->config.totem.peers = nullptr;
	if (r < 0) {
		(void) shell_free(shell);
		return r;
	}
	observer_totem_set(shell->observer, shell->totem);
	*ret_shell = shell;
	return 0;
}

struct shell *
shell_free(struct shell *shell)
{
	if (shell == nullptr)
		return nullptr;
	if (shell->alone_timer != 0)
		(void) qb_loop_timer_del(shell->config.loop, shell->alone_timer);
	storage_end();
	if (shell->timer_fd >= 0) {
		(void) qb_loop_poll_del(shell->config.loop, shell->timer_fd);
		(void) close(shell->timer_fd);
	}
	shell->totem = totem_free(shell->totem);
	shell_links_close(shell);
	shell_nodes_end(shell);
	shell->observer = observer_free(shell->observer);
	free(shell);
	return nullptr;
}

void
shell_engines_set(struct shell *shell, struct engines *engines)
{
	shell->engines = engines;
}

static void
alone_look(void *argument)
{
	struct shell *shell = argument;

	shell->alone_timer = 0;
	observer_multicast_look(shell->observer);
}

void
shell_start(struct shell *shell)
{
	shell->look_ns = shell_now_ns() + OBSERVER_LOOK_NS;
	if (shell_net_config(shell)->kind == NET_UDP)
		(void) qb_loop_timer_add(shell->config.loop, QB_LOOP_LOW, ALONE_LOOK_NS, shell,
		    alone_look, &shell->alone_timer);
	totem_health_watch(shell->totem);
	totem_start(shell->totem, shell_now_ns());
	run(shell);
}

struct totem *
shell_totem(struct shell *shell)
{
	return shell->totem;
}

void
shell_timing_change(struct shell *shell, const struct totem_timing *timing,
    unsigned int token_warning_percent)
{
	shell->config.totem.timing = *timing;
	shell->watch.late_ns = timing->token_ns / 100 * token_warning_percent;
	(void) totem_reconfigure(shell->totem, shell_now_ns(), timing, nullptr, 0);
	observer_reloaded(shell->observer, timing->token_ns * 8 / 10);
}
