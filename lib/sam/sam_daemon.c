/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The supervisor's connection to the sam engine.  Supervision does not depend on it, except that
 * the flag QUORUM needs to know about quorum.
 */
#include "config.h"
#include <string.h>

#include "lib/sam/sam_private.h"
#include "lib/sam/sam_supervisor.h"

#define RETRY_SOON_NS	UINT64_C(50000000)	/* a daemon that restarts is soon back */
#define SOON_NS		(3 * SEC_NS)		/* for so long after its end */
#define RETRY_NS	SEC_NS
/* The daemon logs when it refuses a user.  If it is not needed, the time between two attempts then
 * doubles up to this. */
#define REFUSED_MAX_NS	UINT64_C(3600000000000)

static void
outage_begin(struct sam_daemon *daemon)
{
	daemon->outage = daemon->outage_seen = true;
}

static void
lose(struct sam_daemon *daemon, cs_error_t error, uint64_t now_ns)
{
	daemon->client = client_close(daemon->client);
	if (error != CS_ERR_ACCESS)		/* A daemon that refuses the user is running. */
		outage_begin(daemon);
	if (daemon->welcome)
		daemon->lost_ns = now_ns;
	daemon->welcome = daemon->heard = false;
	daemon->asked_ns = daemon->unsent_ns = 0;
	daemon->ping = (struct sam_ping) { .timeout_ns = 0 };
	daemon->next_ns = now_ns + (now_ns - daemon->lost_ns < SOON_NS ? RETRY_SOON_NS : RETRY_NS);
	if (error != CS_ERR_ACCESS || daemon->needed) {
		daemon->refused_ns = 0;
		return;
	}
	daemon->refused_ns = daemon->refused_ns == 0 ? RETRY_NS : 2 * daemon->refused_ns;
	if (daemon->refused_ns > REFUSED_MAX_NS)
		daemon->refused_ns = REFUSED_MAX_NS;
	daemon->next_ns = now_ns + daemon->refused_ns;
}

static void
outage_update(struct sam_daemon *daemon)
{
	if (daemon->ping.hung)
		outage_begin(daemon);
	else if (sam_daemon_confirms_quorum(daemon))
		daemon->outage = false;
}

static void
shown_take(struct sam_daemon *daemon, const struct client_record *record, uint64_t now_ns)
{
	struct sam_wire_shown shown;

	memcpy(&shown, record->data, sizeof shown);
	daemon->asked_ns = shown.question == daemon->question ? 0 : now_ns;
}

static void
quorum_take(struct sam_daemon *daemon, const struct client_record *record)
{
	struct sam_wire_quorum quorum;

	memcpy(&quorum, record->data, sizeof quorum);
	if (daemon->quorate && quorum.quorate == 0)
		outage_begin(daemon);
	daemon->heard = true;
	daemon->quorate = quorum.quorate != 0;
	if (daemon->needed)
		daemon->ping.timeout_ns = quorum.timeout_ms * MS_NS;
}

static void
events_read(struct sam_daemon *daemon, uint64_t now_ns)
{
	struct client_record record;
	cs_error_t error;

	while ((error = client_next(daemon->client, 0, &record)) == CS_OK) {
		struct sam_wire_pong pong = { .confirmed = 0 };

		if (record.function == SAM_EVENT_SHOWN
		    && record.len >= sizeof(struct sam_wire_shown))
			shown_take(daemon, &record, now_ns);
		if (record.function == SAM_EVENT_QUORUM
		    && record.len >= sizeof(struct sam_wire_quorum))
			quorum_take(daemon, &record);
		if (record.function == SAM_EVENT_PONG && record.len >= sizeof pong)
			memcpy(&pong, record.data, sizeof pong);
		sam_ping_answered(&daemon->ping, pong.confirmed != 0);	/* Each event counts. */
		client_done(daemon->client);
	}
	if (error != CS_ERR_TRY_AGAIN)
		lose(daemon, error, now_ns);
}

/* True: the connection was accepted just now. */
static bool
connect_step(struct sam_daemon *daemon, uint64_t now_ns)
{
	cs_error_t error;

	if (daemon->client == nullptr) {
		if (now_ns < daemon->next_ns)
			return false;
		error = client_open_begin("sam", /* data_rings= */ false, &daemon->client);
		if (error != CS_OK) {
			lose(daemon, error, now_ns);
			return false;
		}
		daemon->asked_ns = now_ns;
	}
	error = client_open_end(daemon->client);
	if (error != CS_OK && error != CS_ERR_TIMEOUT)
		lose(daemon, error, now_ns);
	daemon->welcome = error == CS_OK;
	return daemon->welcome;
}

bool
sam_daemon_step(struct sam_daemon *daemon, uint64_t now_ns)
{
	const bool is_new = !daemon->welcome && !daemon->ended && connect_step(daemon, now_ns);

	if (daemon->welcome)
		events_read(daemon, now_ns);
	/* A ping that finds the ring full counts as unanswered. */
	if (sam_ping_step(&daemon->ping, now_ns))
		(void) client_send(daemon->client, SAM_RECORD_PING, nullptr, 0);
	outage_update(daemon);
	if (daemon->ended && !sam_daemon_is_awaited(daemon, now_ns)) {
		(void) client_close(daemon->client);
		*daemon = (struct sam_daemon) { .next_ns = SAM_NEVER, .ended = true };
	}
	return daemon->welcome
	    && (is_new || (daemon->unsent_ns != 0 && now_ns >= daemon->unsent_ns + RETRY_NS));
}

bool
sam_daemon_is_awaited(const struct sam_daemon *daemon, uint64_t now_ns)
{
	if (daemon->ended && !daemon->welcome)
		return false;
	if (daemon->client == nullptr)
		return daemon->next_ns == 0;
	return daemon->asked_ns != 0 && now_ns < daemon->asked_ns + SAM_SHOW_NS;
}

void
sam_daemon_hurry(struct sam_daemon *daemon)
{
	if (daemon->client == nullptr && daemon->refused_ns == 0 && !daemon->ended)
		daemon->next_ns = 0;
}

bool
sam_daemon_confirms_quorum(const struct sam_daemon *daemon)
{
	return daemon->heard && daemon->quorate && !daemon->ping.hung;
}

const char *
sam_daemon_outage_text(const struct sam_daemon *daemon)
{
	if (!daemon->welcome)
		return "the daemon has exited";
	return daemon->ping.hung ? "the daemon did not answer" : "quorum was lost";
}

void
sam_daemon_forget_outages(struct sam_daemon *daemon)
{
	daemon->outage_seen = daemon->outage;
}

bool
sam_daemon_has_answered(const struct sam_daemon *daemon)
{
	if (daemon->client == nullptr)
		return !daemon->outage;		/* It has refused the connection. */
	return daemon->asked_ns == 0;
}

uint64_t
sam_daemon_deadline(const struct sam_daemon *daemon)
{
	uint64_t deadline_ns = daemon->client == nullptr ? daemon->next_ns : SAM_NEVER;

	if (daemon->ended && daemon->client != nullptr)
		deadline_ns = daemon->asked_ns + SAM_SHOW_NS;
	if (daemon->unsent_ns != 0 && daemon->unsent_ns + RETRY_NS < deadline_ns)
		deadline_ns = daemon->unsent_ns + RETRY_NS;
	if (sam_ping_deadline(&daemon->ping) < deadline_ns)
		deadline_ns = sam_ping_deadline(&daemon->ping);
	return deadline_ns;
}

int
sam_daemon_fd(const struct sam_daemon *daemon)
{
	int fd = -1;

	if (daemon->client != nullptr)
		(void) client_fd(daemon->client, &fd);
	return fd;
}

/* False: the ring is full, because the daemon does not run. */
static bool
send_record(struct sam_daemon *daemon, uint32_t function, void *data, size_t len)
{
	const struct iovec iov = { .iov_base = data, .iov_len = len };

	return client_send(daemon->client, function, &iov, 1) != CS_ERR_TRY_AGAIN;
}

static uint32_t
question_next(struct sam_daemon *daemon, uint64_t now_ns)
{
	if (daemon->asked_ns == 0)
		daemon->asked_ns = now_ns;
	if (++daemon->question == 0)
		daemon->question++;
	return daemon->question;
}

void
sam_daemon_tell(struct sam_daemon *daemon, struct sam_wire_process *process, bool confirm,
    uint64_t now_ns)
{
	if (!daemon->welcome || daemon->ended)
		return;
	if (confirm || daemon->unsent_ns != 0)
		process->question = question_next(daemon, now_ns);
	/* Each record has the whole state, so only the last one needs a repetition. */
	daemon->unsent_ns = send_record(daemon, SAM_RECORD_PROCESS, process, sizeof *process) ? 0
	    : now_ns;
}

void
sam_daemon_end(struct sam_daemon *daemon, bool failed, uint64_t now_ns)
{
	struct sam_wire_end end = { .failed = failed };

	if (daemon->welcome && !daemon->ended) {
		end.question = question_next(daemon, now_ns);
		(void) send_record(daemon, SAM_RECORD_END, &end, sizeof end);
	}
	daemon->unsent_ns = 0;
	daemon->ended = true;
}
