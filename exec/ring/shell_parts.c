/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Connects the shell to its observer and to the writer of its state files.
 */
#include <inttypes.h>
#include <syslog.h>

#include "exec/ring/shell_internal.h"
#include "exec/services/engines.h"
#include "exec/state/promises.h"
#include "exec/state/storage.h"

static struct observer_link
link_describe(const void *driver, uint32_t link)
{
	const struct shell *shell = driver;
	const struct shell_link *config = &shell->config.link[link];
	const bool is_open = links_net(shell->links, link) != nullptr;

	return (struct observer_link) { .net = &config->net, .mtu = config->mtu,
	    .overhead_bytes = is_open ? shell_link_overhead_bytes(shell, link) : 0,
	    .priority = config->priority };
}

static void
on_trace(void *argument, const struct totem_trace *trace)
{
	struct shell *shell = argument;

	shell->input_ns = trace->now_ns;
	if (trace->kind == TOTEM_TRACE_ORIGINATE)
		latency_numbered(&shell->latency, trace->a, (uint32_t) trace->b);
	observer_trace(shell->observer, trace);
}

int
shell_observer_begin(struct shell *shell)
{
	const struct shell_config *config = &shell->config;

	shell->config.totem.trace = on_trace;
	shell->config.totem.trace_host = shell;
	return observer_new(&(struct observer_config) { .ring = &config->totem,
	    .link_mode = &config->link_mode, .watch = &shell->watch, .links = shell->links,
	    .silences = config->silences, .late_warning_ns = config->late_warning_ns,
	    .link = link_describe, .driver = shell,
	    .log = config->log, .name = config->name, .host = config->host }, &shell->observer);
}

const struct observer *
shell_observer(const struct shell *shell)
{
	return shell->observer;
}

const struct token_watch *
shell_tokens(const struct shell *shell)
{
	return &shell->watch;
}

struct latency *
shell_latency(struct shell *shell)
{
	return &shell->latency;
}

/* System calls, which are the largest cost of a daemon.  The main loop does not count how often it
 * waits, so each call of a handler counts as one.  At full load the sum differs from the kernel's
 * count by less than a tenth. */
static void
calls_dump(const struct shell *shell)
{
	const struct net_stats *net = links_stats(shell->links);
	uint64_t clients = 0, wakes = 0, network = net->tx_calls + net->rx_calls;

	if (shell->engines != nullptr)
		engines_calls(shell->engines, &clients, &wakes);
	wakes += shell->wakes;
	observer_log(shell->observer, "MAIN", LOG_NOTICE, "system calls %" PRIu64 ": network %"
	    PRIu64 ", timer %" PRIu64 ", clients %" PRIu64 ", waiting %" PRIu64,
	    network + shell->timer_calls + clients + wakes, network, shell->timer_calls, clients,
	    wakes);
}

void
shell_dump(struct shell *shell)
{
	observer_dump(shell->observer, shell->keys.own != nullptr);
	calls_dump(shell);
	if (shell->engines != nullptr)
		engines_dump(shell->engines);
}

/* --- state files --- */

static void
on_reserved(void *argument, uint64_t ring_seq)
{
	struct shell *shell = argument;

	totem_reserved(shell->totem, shell_now_ns(), ring_seq);
	shell_wake(shell);
	shell_turned(shell);
}

static void
on_holders_stored(void *argument, bool is_stored)
{
	struct shell *shell = argument;

	totem_holders_stored(shell->totem, shell_now_ns(), is_stored);
	shell_wake(shell);
	shell_turned(shell);
}

static void
on_storage_error(void *argument, int error)
{
	const struct shell *shell = argument;

	shell->config.storage(shell->config.host, error);
}

void
shell_storage_begin(struct shell *shell)
{
	storage_begin(&(struct storage_user) { .loop = shell->config.loop,
	    .timing = &shell->config.totem.timing, .reserved = on_reserved,
	    .holders_stored = on_holders_stored, .error_changed = on_storage_error,
	    .context = shell });
}

void
shell_storage_holders(struct shell *shell, const struct totem_holders *list)
{
	storage_holders(&(struct holders_file) { shell->config.promises->id, *list });
}
