/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Before a member agrees to a file that moves paths, the daemon probes them.  The time for that
 * begins when each member has its file, which it shows by PROBING or by its vote.  A reload that
 * moves nothing sends no further message.
 *
 * The time is counted in looks, so that a pause of this daemon is not taken for silence.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/escape.h>
#include "exec/base/assert.h"
#include "exec/engines/cfg/cfg_engine.h"

#define WARN_LOOKS	50u	/* until an additional path counts as down */
#define REFUSE_LOOKS	250u	/* the same for a needed one; it allows two lost ARP requests */
#define FAILURE_NS	(2 * SEC_NS)
#define WARNING		"Warning: "

static int
daemon_ask(const struct cfg *cfg, enum cs_paths_step step, uint64_t round,
    enum cs_paths_state *ret_state, char text[CFG_TEXT_MAX])
{
	const struct cs_paths request = { step, round, ret_state, text, CFG_TEXT_MAX };

	*ret_state = CS_PATHS_WORK;
	text[0] = '\0';
	return cfg->ops->command(cfg->host, CS_COMMAND_PATHS, &request, sizeof request);
}

static void
members_tell(struct cfg *cfg, enum cfg_message type, const char *text)
{
	uint8_t body[12];
	struct buf_writer out = buf_writer(body, sizeof body);

	buf_put_u32(&out, cfg->reload.round.asker);
	buf_put_u64(&out, cfg->reload.round.number);
	cfg_send(cfg, type, body, sizeof body, text);
}

/* A node on probation would miss the file, and the new votes may need it.  Its merge ends this
 * round, and the client asks again. */
static enum cfg_verdict
merge_await(struct cfg *cfg)
{
	const int r = cfg->ops->command(cfg->host, CS_COMMAND_END_PROBATION, nullptr, 0);

	cfg->paths.awaits_merge = r == -EINPROGRESS;
	return cfg->paths.awaits_merge ? CFG_WAIT : CFG_APPLY;
}

static enum cfg_verdict
agree(struct cfg *cfg)
{
	if (cfg->paths.own[0] != '\0')
		members_tell(cfg, CFG_MESSAGE_WARNINGS, cfg->paths.own);
	return merge_await(cfg);
}

/* --- the probes ------------------------------------------------------------------------------ */

void
cfg_paths_open(struct cfg *cfg)
{
	struct cfg_paths *paths = &cfg->paths;

	cs_assert(!paths->has_begun);
	memset(paths->is_probing, 0, sizeof paths->is_probing);
	paths->awaits_merge = false;
	paths->look_count = 0;
	paths->failed_ns = 0;
	paths->warnings[0] = '\0';
}

/* It is never 0, and tells the probes of this round from late ones of the last rounds. */
static uint64_t
round_id(const struct cfg *cfg)
{
	const struct cfg_round *round = &cfg->reload.round;

	return (uint64_t) round->asker << 32 | (cfg->ring_seq & 0xffff) << 16
	    | (round->number & 0xffff);
}

enum cfg_verdict
cfg_paths_begin(struct cfg *cfg, bool is_forced, char why[CFG_TEXT_MAX])
{
	struct cfg_paths *paths = &cfg->paths;
	const uint32_t outsider = cfg_outsider(cfg);
	const bool probes = !is_forced && outsider == 0;
	enum cs_paths_state state;
	const int r = daemon_ask(cfg, CS_PATHS_BEGIN, probes ? round_id(cfg) : 0, &state,
	    paths->own);
	struct text own = text_resume(paths->own, sizeof paths->own);

	cs_assert(cfg->reload.round.open);
	paths->has_begun = true;
	paths->list_hash = cfg->reload.list_hash;
	if (r < 0 && r != -EOPNOTSUPP) {
		(void) snprintf(why, CFG_TEXT_MAX, "the paths cannot be probed: %s", strerror(-r));
		return CFG_REFUSE;
	}
	if (state == CS_PATHS_WORK)
		return agree(cfg);
	if (probes) {
		members_tell(cfg, CFG_MESSAGE_PROBING, "");
		return CFG_WAIT;
	}
	if (is_forced)
		text_add(&own, "the new paths were not probed, because the reload was forced\n");
	else
		text_add(&own, "the new paths were not probed, because " CFG_NO_ENGINE "\n",
		    outsider);
	return agree(cfg);
}

static bool
all_have_files(const struct cfg *cfg)
{
	const struct cfg_round *round = &cfg->reload.round;

	for (size_t i = 0; i < round->member_count; i++) {
		const bool has_file = round->agreed[i] || cfg->paths.is_probing[i]
		    || round->member[i].node_id == round->asker;

		if (!has_file)
			return false;
	}
	return true;
}

enum cfg_verdict
cfg_paths_look(struct cfg *cfg, char why[CFG_TEXT_MAX])
{
	struct cfg_paths *paths = &cfg->paths;
	struct text own = text_resume(paths->own, sizeof paths->own);
	char silent[CFG_TEXT_MAX];
	enum cs_paths_state state;

	cs_assert(paths->has_begun && cfg->reload.round.open);
	if (paths->awaits_merge)
		return merge_await(cfg);
	(void) daemon_ask(cfg, CS_PATHS_LOOK, 0, &state, silent);
	if (state == CS_PATHS_WORK)
		return agree(cfg);
	if (state == CS_PATHS_UNDECIDED)
		return CFG_WAIT;
	paths->look_count += all_have_files(cfg);
	if (paths->look_count < (state == CS_PATHS_SUFFICE ? WARN_LOOKS : REFUSE_LOOKS))
		return CFG_WAIT;
	if (state == CS_PATHS_SUFFICE) {
		text_add(&own, "a new path does not work yet: %s\n", silent);
		return agree(cfg);
	}
	(void) snprintf(why, CFG_TEXT_MAX, "with the new file, %.600s. Check the addresses, the "
	    "host names, the network, its MTU and the firewalls. Restart no node with that file",
	    silent);
	return CFG_REFUSE;
}

void
cfg_paths_end(struct cfg *cfg, enum cs_paths_step step)
{
	char text[CFG_TEXT_MAX];
	enum cs_paths_state state;

	if (cfg->paths.has_begun)
		(void) daemon_ask(cfg, step, 0, &state, text);
	cfg->paths.has_begun = false;
}

void
cfg_paths_fail(struct cfg *cfg, const char *why)
{
	cfg->paths.failed_ns = cfg->ops->now_ns(cfg->host);
	(void) snprintf(cfg->paths.failure, sizeof cfg->paths.failure, "%s", why);
}

/* Tools may ask on all nodes at once.  These requests share the result of one round. */
const char *
cfg_paths_failure(const struct cfg *cfg)
{
	const struct cfg_paths *paths = &cfg->paths;
	const struct cfg_reload *reload = &cfg->reload;
	const bool is_recent = paths->failed_ns != 0
	    && cfg->ops->now_ns(cfg->host) < paths->failed_ns + FAILURE_NS;
	const bool is_same = !reload->is_forced && reload->list_hash == paths->list_hash;
	const bool has_waited = reload->caller != nullptr && reload->caller->was_deferred;

	return is_recent && is_same && has_waited ? paths->failure : nullptr;
}

/* --- messages of the others ------------------------------------------------------------------ */

/* Several members may have the same warning. */
static void
warnings_take(struct cfg_paths *paths, struct buf_reader *in)
{
	struct text all = text_resume(paths->warnings, sizeof paths->warnings);
	char line[CFG_TEXT_MAX];

	while (in->left > 0) {
		const uint8_t *end = memchr(in->at, '\n', in->left);
		const size_t len = end == nullptr ? in->left : (size_t) (end - in->at);

		(void) text_escape(TEXT_LINE, (const char *) in->at, len, line, sizeof line);
		(void) buf_get_bytes(in, len + (end != nullptr));
		if (all.len + sizeof WARNING + strlen(line) + 2 > all.size)
			return;
		if (strstr(all.str, line) == nullptr)
			text_add(&all, "%s" WARNING "%s.", all.len > 0 ? "\n" : "", line);
	}
}

void
cfg_paths_take(struct cfg *cfg, uint8_t type, uint32_t from, struct buf_reader *in)
{
	const struct cfg_round *round = &cfg->reload.round;
	const uint32_t asker = buf_get_u32(in);
	const uint64_t number = buf_get_u64(in);
	const bool is_of_round = round->open && asker == round->asker && number == round->number;

	if (!buf_reader_ok(in) || !is_of_round)
		return;
	if (type == CFG_MESSAGE_WARNINGS) {
		warnings_take(&cfg->paths, in);
		return;
	}
	for (size_t i = 0; i < round->member_count; i++)
		cfg->paths.is_probing[i] |= round->member[i].node_id == from;
}

void
cfg_paths_warn(const struct cfg *cfg)
{
	for (const char *line = cfg->paths.warnings; *line != '\0'; line += *line == '\n') {
		const size_t len = strcspn(line, "\n");

		cfg->ops->log(cfg->host, LOG_WARNING, "The reload was accepted, but %.*s",
		    (int) (len - strlen(WARNING)), line + strlen(WARNING));
		line += len;
	}
}
