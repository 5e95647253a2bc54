/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "exec/base/assert.h"
#include "exec/services/engines.h"
#include "exec/lastword/last_words.h"
#include "exec/os/memory.h"
#include "exec/log/recorder.h"
#include "exec/ring/shell_internal.h"
#include "exec/ring/state.h"

#define RECEIVE_BUDGET		256u	/* datagrams between two settlements */
#define RECEIVE_ROUNDS_MAX	8	/* then clients get their turn */
#define EXPIRE_ROUNDS_MAX	64
#define ALONE_LOOK_NS		UINT64_C(10000000000)
#define ARM_SLACK_NS		UINT64_C(8000000)
#define EMPTY_TURNS_MAX		4u
#define STREAM_PAUSE_NS		UINT64_C(100000)	/* of receiving, while clients stream */

static void
on_refused(void *argument, uint32_t node_id)
{
	struct shell *shell = argument;

	if (shell_now_ns() < shell->moving_until_ns)
		return;
	/* The core accepts no input while its outputs are being carried out, so keep it for
	 * later. */
	if (shell->refused_count < SHELL_REFUSED_MAX)
		shell->refused[shell->refused_count++] = node_id;
}

static void
flush(struct shell *shell)
{
	if (!shell->send_pending)
		return;
	shell->send_pending = false;
	net_flush(shell->net, on_refused, shell);
}

/* Prepare the frame that another process sends to the members when this daemon dies. */
static void
words_leave(struct shell *shell)
{
	uint8_t frame[TOTEM_LAST_WORDS_BYTES], sealed[TOTEM_LAST_WORDS_BYTES + NET_SEAL_BYTES];
	struct net_address to[NET_PEERS_MAX];
	const struct totem_member *members;
	size_t len, count = 0, member_count;

	if (shell->config.words == NULL || shell->words_silent)
		return;
	len = totem_last_words(shell->totem, frame);
	members = totem_members(shell->totem, &member_count);
	for (size_t i = 0; i < member_count && count < NET_PEERS_MAX; i++)
		if (!net_ignores(shell->net, members[i].node_id))
			count += net_peer_address(shell->net, members[i].node_id, &to[count]);
	if (len > 0)
		len = net_seal_words(shell->net, frame, len, sealed);
	cs_assert(len <= LAST_WORDS_BYTES_MAX);
	last_words_leave(shell->config.words, sealed, len, &shell->config.net.local, to,
	    len > 0 ? count : 0);
	shell->words_session = net_session(shell->net);
	shell->words_old = false;
}

static void
paused(struct shell *shell, uint64_t late_ns)
{
	shell_lists_paused(shell);
	if (shell->engines != NULL)
		engines_paused(shell->engines, late_ns);
}

static void
deliver(struct shell *shell, const struct totem_output *output)
{
	struct latency *latency = &shell->tally.latency;

	shell_record_deliver(&shell->tally, output);
	if (output->origin == shell->config.totem.node_id && latency_is_due(latency, output->seq))
		latency_delivered(latency, output->seq, shell_now_ns());
	if (shell->engines != NULL)
		engines_deliver(shell->engines, output);
}

static void
carry_out(struct shell *shell, const struct totem_output *output)
{
	bool told;

	/* exec/net holds pointers into the core's frames, so send them before the core can
	 * change. */
	if (output->kind != TOTEM_SEND)
		flush(shell);
	switch (output->kind) {
	case TOTEM_SEND:
		if (output->as_data)
			net_send_as_data(shell->net, output->to, output->to_count, output->data,
			    output->len);
		else if (output->again)
			net_send_again(shell->net, output->to, output->to_count, output->data,
			    output->len);
		else
			net_send(shell->net, output->to, output->to_count, output->data,
			    output->len);
		shell->send_pending = true;
		if (output->urgent && !net_is_mapped(shell->net))
			flush(shell);
		break;
	case TOTEM_SEND_SOURCE:
		if (shell->source != NULL)
			net_reply(shell->net, shell->source, output->data, output->len);
		break;
	case TOTEM_RESERVE:
		state_reserve(shell->config.state, output->ring_seq);
		shell_storage_wait(shell, output->ring_seq);
		break;
	case TOTEM_DELIVER:
		deliver(shell, output);
		break;
	case TOTEM_CONFIGURATION:
		shell_record_configuration(&output->config);
		if (output->config.kind == TOTEM_REGULAR) {
			latency_ring_changed(&shell->tally.latency);
			words_leave(shell);
		}
		shell_lists_configuration(shell, &output->config);
		told = shell_log_configuration(shell, &output->config);
		if (shell->engines == NULL)
			break;
		engines_quiet(shell->engines, !told);
		engines_configuration(shell->engines, &output->config);
		break;
	case TOTEM_NOTICE:
		if (output->notice == TOTEM_NOTICE_PAUSED)
			paused(shell, output->value);
		shell_log_notice(shell, output);
		break;
	}
}

void
shell_drain(struct shell *shell)
{
	struct totem_output output;

	cs_assert(!shell->draining);
	shell->draining = true;
	for (;;) {
		while (totem_output(shell->totem, &output))
			carry_out(shell, &output);
		flush(shell);
		if (shell->refused_count == 0)
			break;
		totem_refused(shell->totem, shell_now_ns(), shell->refused[--shell->refused_count],
		    0);
	}
	shell_record_flush(&shell->tally);
	shell->draining = false;
}

/* Set the timer for the next deadline.  A timer that would fire a little too early stays as it is,
 * because setting it costs a system call for each token. */
static void
arm(struct shell *shell)
{
	uint64_t deadline_ns = totem_deadline(shell->totem);
	struct itimerspec when = { .it_value = { 0, 0 } };

	if (shell->engines != NULL && engines_deadline(shell->engines) < deadline_ns)
		deadline_ns = engines_deadline(shell->engines);
	if (deadline_ns >= shell->armed_ns && deadline_ns - shell->armed_ns < ARM_SLACK_NS)
		return;
	shell->armed_ns = deadline_ns;
	shell->timer_calls++;
	when.it_value.tv_sec = (time_t) (deadline_ns / UINT64_C(1000000000));
	when.it_value.tv_nsec = (long) (deadline_ns % UINT64_C(1000000000));
	if (deadline_ns == 0)
		when.it_value.tv_nsec = 1;
	(void) timerfd_settime(shell->timer_fd, TFD_TIMER_ABSTIME, &when, NULL);
}

/* Do everything that is due now. */
static void
run(struct shell *shell)
{
	uint64_t end_ns;

	shell_drain(shell);
	for (int i = 0; i < EXPIRE_ROUNDS_MAX; i++) {
		uint64_t now_ns = shell_now_ns();
		bool input = shell->engines != NULL && engines_turn(shell->engines, now_ns);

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
	if (shell->words_old || shell->words_session != net_session(shell->net))
		words_leave(shell);
	if (shell->sweeps)
		shell_nodes_sweep(shell);
	if (shell->moves)
		shell_move(shell);
	/* Heartbeats wake the daemon more often than this. */
	if (end_ns >= shell->look_ns) {
		shell->look_ns = end_ns + SHELL_LOOK_NS;
		recorder_clock(end_ns);
		shell_lists_turn(shell);
		if (shell->engines != NULL && engines_trim_due(shell->engines))
			process_memory_trim();
	}
	arm(shell);
}

/* With multicast, the addresses of peers are learned.  With unicast, only the address of a node
 * whose name does not resolve to a usable one, for example because of a wrong line in
 * /etc/hosts. */
static void
address_learn(struct shell *shell, uint32_t sender, const struct net_address *source)
{
	struct net_peer peer = { sender, *source };
	struct net_address known;

	if (shell->config.net.kind == NET_UDP || !net_peer_address(shell->net, sender, &known))
		(void) shell_peer_set(shell, &peer);
}

static void
on_datagram(void *argument, const uint8_t *data, size_t len, const struct net_address *source)
{
	struct shell *shell = argument;
	uint32_t sender = 0;
	enum totem_drop drop;

	shell->source = source;
	drop = totem_datagram(shell->totem, shell_now_ns(), data, len, &sender);
	if (drop == TOTEM_ACCEPTED && sender != 0)
		address_learn(shell, sender, source);
	shell_drain(shell);
	shell_log_heard(shell, drop);
	shell_lists_look(shell, drop, sender);
	shell->source = NULL;
}

/* Streaming clients wait for no message.  If the daemon pauses for a moment, they can write more
 * messages, so each frame is full, and datagrams that come meanwhile cost a single wake-up. */
static void
stream_pause(struct shell *shell)
{
	uint64_t due_ns = shell->received_ns + STREAM_PAUSE_NS;
	struct timespec until = { .tv_sec = (time_t) (due_ns / UINT64_C(1000000000)),
	    .tv_nsec = (long) (due_ns % UINT64_C(1000000000)) };

	if (!shell->streams || shell_now_ns() >= due_ns)
		return;
	shell->timer_calls++;
	(void) clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, NULL);
}

/* Must the network be asked again before the daemon sleeps?  While clients stream, the next frames
 * come soon anyway, so the first turns without frames do not ask for an event. */
static bool
must_look_again(struct shell *shell, size_t got, bool last)
{
	if (last)
		return false;
	if (got > 0) {
		shell->empty_turns = 0;
		return got >= RECEIVE_BUDGET || net_is_mapped(shell->net);
	}
	if (shell->streams && ++shell->empty_turns < EMPTY_TURNS_MAX)
		return false;
	return net_rest(shell->net);
}

static int32_t
on_readable(int32_t fd, int32_t revents, void *argument)
{
	struct shell *shell = argument;

	(void) revents;
	shell->wakes++;
	net_ready(shell->net, fd);
	stream_pause(shell);
	for (int i = 0; i < RECEIVE_ROUNDS_MAX; i++) {
		size_t got = net_receive(shell->net, RECEIVE_BUDGET, on_datagram, on_refused,
		    shell);

		shell_drain(shell);
		if (shell->engines != NULL)
			shell->streams = engines_look(shell->engines, shell_now_ns());
		shell_drain(shell);
		totem_settle(shell->totem, shell_now_ns());
		shell_drain(shell);
		if (!must_look_again(shell, got, i + 1 == RECEIVE_ROUNDS_MAX))
			break;
	}
	shell->received_ns = shell_now_ns();
	run(shell);
	return 0;
}

void
shell_turn_alone(struct shell *shell, int wait_ms)
{
	int fds[NET_FDS_MAX];
	struct pollfd look[NET_FDS_MAX];
	size_t count = net_fds(shell->net, fds);

	for (size_t i = 0; i < count; i++)
		look[i] = (struct pollfd) { .fd = fds[i], .events = POLLIN };
	(void) poll(look, count, wait_ms);
	for (size_t i = 0; i < count; i++)
		net_ready(shell->net, fds[i]);
	(void) on_readable(fds[0], POLLIN, shell);
}

static int32_t
on_timer(int32_t fd, int32_t revents, void *argument)
{
	struct shell *shell = argument;
	uint64_t count;

	(void) revents;
	shell->wakes++;
	shell->timer_calls++;
	if (read(fd, &count, sizeof count) < 0)
		return 0;
	shell->armed_ns = UINT64_MAX;
	run(shell);
	return 0;
}

static int32_t
on_state(int32_t fd, int32_t revents, void *argument)
{
	struct shell *shell = argument;

	(void) fd;
	(void) revents;
	shell_storage_done(shell);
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

static int
poll_add(struct shell *shell, int fd, qb_loop_poll_dispatch_fn dispatch)
{
	return qb_loop_poll_add(shell->config.loop, QB_LOOP_HIGH, fd, POLLIN, shell, dispatch);
}

int
shell_poll(struct shell *shell, int fd)
{
	return poll_add(shell, fd, on_readable);
}

static int
descriptors_add(struct shell *shell)
{
	int fds[NET_FDS_MAX], r;
	size_t count = net_fds(shell->net, fds);

	shell->timer_fd = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
	if (shell->timer_fd < 0)
		return -errno;
	r = poll_add(shell, shell->timer_fd, on_timer);
	if (r == 0)
		r = poll_add(shell, state_fd(shell->config.state), on_state);
	for (size_t i = 0; r == 0 && i < count; i++)
		r = shell_poll(shell, fds[i]);
	return r;
}

int
shell_new(const struct shell_config *config, struct shell **ret_shell)
{
	struct shell *shell = calloc(1, sizeof *shell);
	int r;

	if (shell == NULL)
		return -ENOMEM;
	shell->config = *config;
	shell_lists_init(shell, &config->totem);
	shell->timer_fd = -1;
	shell->armed_ns = UINT64_MAX;
	shell->config.net.strange = shell_sealing_strange;
	shell->config.net.strange_host = shell;
	shell->config.net.notice = shell_port_notice;
	shell->config.net.notice_host = shell;
	shell->config.totem.trace = shell_record_trace;
	shell->config.totem.trace_host = &shell->tally;
	r = net_new(&shell->config.net, &shell->net);
	if (r == 0)
		r = totem_new(&shell->config.totem, &shell->totem);
	shell->watch = (struct token_watch) { .totem = shell->totem,
	    .late_ns = config->token_late_ns };
	if (r == 0)
		r = descriptors_add(shell);
	/* Both functions have copied the caller's lists, which end with this call. */
	shell->config.net.peers = NULL;
	shell->config.totem.peers = NULL;
	if (r < 0) {
		(void) shell_free(shell);
		return r;
	}
	*ret_shell = shell;
	return 0;
}

struct shell *
shell_free(struct shell *shell)
{
	int fds[NET_FDS_MAX];
	size_t count;

	if (shell == NULL)
		return NULL;
	if (shell->alone_timer != 0)
		(void) qb_loop_timer_del(shell->config.loop, shell->alone_timer);
	if (shell->storage_timer != 0)
		(void) qb_loop_timer_del(shell->config.loop, shell->storage_timer);
	count = shell->net == NULL ? 0 : net_fds(shell->net, fds);
	for (size_t i = 0; i < count; i++)
		(void) qb_loop_poll_del(shell->config.loop, fds[i]);
	if (shell->timer_fd >= 0) {
		(void) qb_loop_poll_del(shell->config.loop, shell->timer_fd);
		(void) qb_loop_poll_del(shell->config.loop, state_fd(shell->config.state));
		(void) close(shell->timer_fd);
	}
	shell->totem = totem_free(shell->totem);
	shell->net = net_free(shell->net);
	free(shell);
	return NULL;
}

void
shell_engines_set(struct shell *shell, struct engines *engines)
{
	shell->engines = engines;
}

/* This is not an error, because this node may be the first.  But no other line would mention it. */
static void
alone_look(void *argument)
{
	struct shell *shell = argument;
	size_t count;

	shell->alone_timer = 0;
	(void) totem_members(shell->totem, &count);
	if (count <= 1 && net_stats(shell->net)->rx_group == 0)
		shell->config.log(shell->config.host, "TOTEM", LOG_NOTICE, "No other node has been "
		    "heard by multicast since the start. If other nodes run, the network does not "
		    "forward multicast (IGMP snooping without a querier, a firewall, another "
		    "mcastaddr). With transport: udpu no multicast is needed.");
}

void
shell_start(struct shell *shell)
{
	shell->look_ns = shell_now_ns() + SHELL_LOOK_NS;
	if (shell->config.net.kind == NET_UDP)
		(void) qb_loop_timer_add(shell->config.loop, QB_LOOP_LOW, ALONE_LOOK_NS, shell,
		    alone_look, &shell->alone_timer);
	totem_start(shell->totem, shell_now_ns());
	run(shell);
}

struct totem *
shell_totem(struct shell *shell)
{
	return shell->totem;
}

struct net *
shell_net(struct shell *shell)
{
	return shell->net;
}

void
shell_timing_change(struct shell *shell, const struct totem_timing *timing,
    unsigned int token_warning_percent)
{
	shell->config.late_warning_ns = timing->token_ns * 8 / 10;
	shell->watch.late_ns = timing->token_ns / 100 * token_warning_percent;
	(void) totem_reconfigure(shell->totem, shell_now_ns(), timing, NULL, 0);
}
