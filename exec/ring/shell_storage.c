/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Waits for the disk that stores the ring numbers and the list of holders.
 */
#include <errno.h>
#include <syslog.h>

#include "exec/ring/promises.h"
#include "exec/ring/shell_internal.h"
#include "exec/ring/state.h"

static void
storage_say(struct shell *shell, int error)
{
	if (error != shell->storage_error && shell->config.storage != NULL)
		shell->config.storage(shell->config.host, error);
	shell->storage_error = error;
}

/* A disk that hangs returns no error.  Until it answers, this node cannot join a new ring. */
static void
storage_late(void *argument)
{
	struct shell *shell = argument;

	shell->storage_timer = 0;
	storage_say(shell, -EINPROGRESS);
}

void
shell_storage_wait(struct shell *shell, uint64_t ring_seq)
{
	shell->storage_wanted = ring_seq;
	if (shell->storage_timer == 0)
		(void) qb_loop_timer_add(shell->config.loop, QB_LOOP_LOW, SHELL_STORAGE_SLOW_NS,
		    shell, storage_late, &shell->storage_timer);
}

static void
storage_waited(struct shell *shell, uint64_t ring_seq)
{
	if (ring_seq < shell->storage_wanted || shell->storage_timer == 0)
		return;
	(void) qb_loop_timer_del(shell->config.loop, shell->storage_timer);
	shell->storage_timer = 0;
}

void
shell_storage_holders(struct shell *shell, const struct totem_holders *list)
{
	const struct holders_file file = { shell->config.promises->id, *list };

	state_holders_store(shell->config.state, &file);
}

static void
holders_done(struct shell *shell, int error)
{
	if (error != 0 && shell->holders_error == 0)
		shell->config.log(shell->config.host, "MAIN", LOG_WARNING, "The file ring-promises "
		    "in the state directory can be neither written nor removed.  If this node "
		    "restarts for the repair, remove the file before the daemon starts.");
	shell->holders_error = error;
	totem_holders_stored(shell->totem, shell_now_ns(), error == 0);
	shell_drain(shell);
}

void
shell_storage_done(struct shell *shell)
{
	uint64_t ring_seq;
	int error;

	while (state_done(shell->config.state, &ring_seq, &error)) {
		storage_waited(shell, ring_seq);
		storage_say(shell, error);
		/* A ring must be able to form even when the disk is full.  The log has the
		 * error. */
		totem_reserved(shell->totem, shell_now_ns(), ring_seq);
		shell_drain(shell);
	}
	if (state_holders_done(shell->config.state, &error))
		holders_done(shell, error);
}
