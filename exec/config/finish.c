/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Values checked against each other, and the ring's timing made from them.
 */
#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include <corosync/util/units.h>

#include "exec/config/config.h"
#include "exec/config/schema.h"

#define TOKEN_MS_MIN	30u
#define RETRANSMIT_NS_MIN (30 * MS_NS)
#define SHOWN_MS_MAX	UINT32_MAX	/* runtime.config has the times in 32 bits */
#define PROBE_PART	20u	/* of a short silence, between two probes */
#define SIZE_NS_MAX	(20000 * MS_NS)	/* that the default token_coefficient adds to a silence */
#define ANSWER_NS	(300 * MS_NS)	/* for the way from corosync-qnetd to the daemon */
#define PROXMOX_MS_MAX	40000u	/* its locks last 120 s, its watchdog 60 s, and a round 10 s */
#define PROXMOX_WAIT_MS	50000u	/* that its watchdog allows, which was fed a round earlier */

static bool
is_given(const struct config *config, const char *key)
{
	return config_key_number(config_key_find("totem", key), config) != CONFIG_UNSET;
}

/* Copies the value of a key into its field of the timing.  Times are in nanoseconds there. */
static void
timing_take(struct config *config, const struct config_key *key)
{
	const uint64_t number = config_key_number(key, config);
	void *field = (char *) &config->timing + key->timing_offset;

	if (number == CONFIG_UNSET)
		return;
	if (key->timing_bytes == sizeof(uint32_t))
		*(uint32_t *) field = (uint32_t) number;
	else
		*(uint64_t *) field = number * (key->type == CONFIG_MS ? MS_NS : 1);
}

uint64_t
config_timing_number(const struct config *config, const struct config_key *key)
{
	const void *field = (const char *) &config->timing + key->timing_offset;

	return key->timing_bytes == sizeof(uint32_t) ? *(const uint32_t *) field
	    : *(const uint64_t *) field / (key->type == CONFIG_MS ? MS_NS : 1);
}

/* The line of a key of totem, or of another that can be the reason too; 0: neither is there. */
static unsigned int
line_of(const struct config *config, const char *key, const char *other)
{
	unsigned int line = config_key_line(config, "totem", key);

	return line != 0 ? line : config_key_line(config, "totem", other);
}

/* A node that is excluded by mistake may be switched off.  So `token` decides which pauses a node
 * survives, unless the file names another time. */
static bool
survives_token(const struct config *config)
{
	return config->silence_ms == CONFIG_UNSET;
}

/* The 3.x generation survives about 1.5 times the token time, because it also waits for
 * `consensus`.  A dead host stops all messages for so long, and in a large cluster that must end
 * before watchdogs reset the healthy nodes. */
static uint64_t
token_silence_ns(const struct config *config)
{
	const uint64_t scaled_ns = config->timing.token_ns * 3 / 2;
	const uint64_t most_ns = config->token_ms * MS_NS * 3 / 2 + SIZE_NS_MAX;

	return MIN(config->coefficient_written ? scaled_ns : MIN(scaled_ns, most_ns),
	    SHOWN_MS_MAX * MS_NS);
}

static void
silence_fit_device(struct config *config)
{
	struct totem_timing *t = &config->timing;
	const uint64_t most_ns = t->token_ns + t->consensus_ns;
	const uint64_t wait_ns = config->device_late_ns < most_ns ? config->device_late_ns
	    : most_ns;

	if (!survives_token(config) || wait_ns <= token_silence_ns(config))
		return;
	config->survived_ms = wait_ns / MS_NS;
	t->silence_ns = wait_ns + t->heartbeat_ns;
}

/* corosync-qnetd answers the survivor up to 1.2 times the device's timeout after a host has died.
 * The wait of sync_timeout begins with the new ring, and must not end before that answer where it
 * would not in the 3.x generation, whose ring comes after token plus consensus. */
void
config_timing_device(struct config *config, uint64_t timeout_ns, uint64_t sync_timeout_ns)
{
	const uint64_t answer_ns = timeout_ns * 12 / 10 + ANSWER_NS;

	config->device_late_ns = answer_ns > sync_timeout_ns ? answer_ns - sync_timeout_ns : 0;
	silence_fit_device(config);
}

static void
detector_set(struct config *config, struct totem_timing *t, const char *file,
    struct config_reports *reports)
{
	t->silence_ns = survives_token(config) ? token_silence_ns(config)
	    : config->silence_ms * MS_NS;
	config->survived_ms = t->silence_ns / MS_NS;
	if (!is_given(config, "heartbeat_interval"))
		t->heartbeat_ns = totem_heartbeat_default(t->silence_ns);
	if (!is_given(config, "probe_interval") && t->probe_ns > t->silence_ns / PROBE_PART)
		t->probe_ns = t->silence_ns / PROBE_PART;
	t->ignores_closed_port = true;
	if (t->heartbeat_ns * 2 > t->silence_ns)
		config_report(reports, CONFIG_ERROR, file,
		    line_of(config, "silence_timeout", "heartbeat_interval"),
		    "totem.silence_timeout: %" PRIu64 " ms is not allowed; allowed: at least twice "
		    "heartbeat_interval (%" PRIu64 " ms)", t->silence_ns / MS_NS,
		    t->heartbeat_ns / MS_NS);
	/* The silence counts from the last confirmation, which comes before the pause begins. */
	if (survives_token(config))
		t->silence_ns += t->heartbeat_ns;
	silence_fit_device(config);
}

uint64_t
config_long_silence_ms(const struct config *config)
{
	const struct totem_timing *t = &config->timing;
	const uint64_t unset_ns = MAX(token_silence_ns(config), config->device_late_ns);
	const uint64_t long_ms = MIN(unset_ns, t->token_ns + t->consensus_ns) / MS_NS;

	return MAX(config->on_proxmox ? MIN(long_ms, PROXMOX_MS_MAX) : long_ms,
	    config->survived_ms);
}

/* Clamps a count to the range in which the ring is tested.  Corosync 3 accepts values outside of
 * that range. */
static uint32_t
count_in_range(const char *name, uint64_t count)
{
	const struct config_key *key = config_key_find("totem", name);

	return (uint32_t) MIN(MAX(count, key->min), key->max);
}

uint32_t
config_window_in_use(const struct config *config)
{
	return config->window_count == CONFIG_UNSET ? 0
	    : count_in_range("window_size", config->window_count);
}

struct totem_timing
config_timing_in_use(const struct config *config, bool is_patient)
{
	struct totem_timing timing = config->timing;

	timing.fail_recv_rotations = count_in_range("fail_recv_const", timing.fail_recv_rotations);
	timing.idle_rotations = count_in_range("seqno_unchanged_const", timing.idle_rotations);
	timing.announced = is_patient;
	timing.long_silence_ns = config_long_silence_ms(config) * MS_NS + timing.heartbeat_ns;
	if (is_patient)
		timing.silence_ns = timing.long_silence_ns;
	return timing;
}

void
config_timing_text(const struct config *config, char text[CONFIG_TEXT_MAX])
{
	const struct totem_timing *t = &config->timing;
	const char *source = config->silence_ms != CONFIG_UNSET ? "totem.silence_timeout"
	    : config->survived_ms > token_silence_ns(config) / MS_NS
	    ? "raised to fit quorum.device.timeout"
	    : token_silence_ns(config) < t->token_ns * 3 / 2
	    ? "1.5 times totem.token, plus 20 s for a large cluster"
	    : "1.5 times totem.token with token_coefficient";
	const char *advice = config->silence_ms != CONFIG_UNSET ? ""
	    : " A shorter totem.silence_timeout speeds up failover, but Pacemaker fences a node "
	    "that pauses for longer.";

	(void) snprintf(text, CONFIG_TEXT_MAX, "The failure timeout is %" PRIu64 " ms (%s). An "
	    "unresponsive node is excluded after %" PRIu64 " ms.%s", config->survived_ms, source,
	    totem_verdict_ns(t) / MS_NS, advice);
}

static void
fencing_check(const struct config *config, const char *file, struct config_reports *reports)
{
	const uint64_t sum_ms = (config->timing.token_ns + config->timing.consensus_ns) / MS_NS;

	if (config->survived_ms > sum_ms && reports->error_count == 0)
		config_report(reports, CONFIG_WARNING, file, line_of(config, "silence_timeout",
		    "consensus"), "the failure timeout is %" PRIu64 " ms, but crmsh computes the "
		    "timeouts of sbd and fencing from token plus consensus (%" PRIu64 " ms); raise "
		    "totem.consensus, or set a shorter totem.silence_timeout", config->survived_ms,
		    sum_ms);
}

/* A look at /etc/pve itself would hang or fail with pmxcfs. */
bool
config_is_on_proxmox(void)
{
	DIR *directory = opendir("/etc");
	const struct dirent *entry = nullptr;

	if (directory == nullptr)
		return false;
	while ((entry = readdir(directory)) != nullptr && strcmp(entry->d_name, "pve") != 0)
		;
	(void) closedir(directory);
	return entry != nullptr;
}

void
config_check_proxmox(const struct config *config, const char *file, struct config_reports *reports)
{
	/* Bound 3 of the ring.  Bound 2 exceeds it only where both are below the limit. */
	const uint64_t worst_ms = config->survived_ms * 5 / 2 + 1000;

	if (!config->on_proxmox)
		return;
	if (config->survived_ms > PROXMOX_MS_MAX)
		config_report(reports, CONFIG_WARNING, file, line_of(config, "silence_timeout",
		    "token"), "the failure timeout is %" PRIu64 " ms, so with Proxmox HA a "
		    "partitioned node can still run its guests after its lock has expired; set "
		    "totem.silence_timeout to at most %u", config->survived_ms, PROXMOX_MS_MAX);
	if (worst_ms > PROXMOX_WAIT_MS)
		config_report(reports, CONFIG_NOTE, file,
		    line_of(config, "silence_timeout", "token"),
		    "a degraded node can block the others for %" PRIu64 " ms at worst, so the "
		    "watchdog of Proxmox HA may reset them; a totem.silence_timeout of at most "
		    "%u avoids that", worst_ms, (PROXMOX_WAIT_MS - 1000) * 2 / 5);
}

/* Nothing waits for it here.  Files are shared with daemons that do wait: what those would refuse
 * is refused, and what would serve them badly is told. */
static void
consensus_set(struct config *config, struct totem_timing *t, const char *file,
    struct config_reports *reports)
{
	const uint64_t least_ns = MIN(t->token_ns * 12 / 10, SHOWN_MS_MAX * MS_NS);

	if (!is_given(config, "consensus"))
		t->consensus_ns = least_ns;
	if (t->consensus_ns < t->join_ns && !is_given(config, "consensus")) {
		config_report(reports, CONFIG_ERROR, file, line_of(config, "join", "token"),
		    "totem.join: %" PRIu64 " ms is not allowed; allowed: at most 1.2 * token (%"
		    PRIu64 " ms)", t->join_ns / MS_NS, least_ns / MS_NS);
	} else if (t->consensus_ns < t->join_ns) {
		config_report(reports, CONFIG_ERROR, file, line_of(config, "consensus", "join"),
		    "totem.consensus: %" PRIu64 " ms is not allowed; allowed: at least join (%"
		    PRIu64 " ms)", t->consensus_ns / MS_NS, t->join_ns / MS_NS);
	} else if (t->consensus_ns < least_ns) {
		config_report(reports, CONFIG_NOTE, file, line_of(config, "consensus", "token"),
		    "totem.consensus has no effect here, because the failure timeout limits a "
		    "membership change; Corosync 3 needs at least 1.2 * token (%" PRIu64 " ms), "
		    "and it is %" PRIu64 " ms", least_ns / MS_NS, t->consensus_ns / MS_NS);
	}
}

/* Counts the nodes for token_coefficient as Corosync 3 does, so that they survive the same pauses.
 * A node without an address line does not count.  With udp and udpu, a node that has no other key
 * than ring0_addr counts twice. */
static uint64_t
token_nodes_count(const struct config *config)
{
	const bool is_udp = !config->is_knet && !config->verbs;
	uint64_t count = 0;

	for (const struct config_node *node = config->nodes;
	    node < config->nodes + config->node_count; node++) {
		const bool counts_twice = is_udp && !node->member && !node->has_other_keys;

		if (node->has_address_line)
			count += counts_twice ? 2 : 1;
	}
	return count;
}

/* As in Corosync 3, the limits apply to the sum with token_coefficient. */
static void
token_set(struct config *config, const char *file, struct config_reports *reports)
{
	const unsigned int line = config_key_line(config, "totem", "token");
	const uint64_t total_ms = config->token_ms
	    + config->token_coefficient_ms * (MAX(config->token_node_count, 2) - 2);

	config->timing.token_ns = MIN(MAX(total_ms, TOKEN_MS_MIN), SHOWN_MS_MAX) * MS_NS;
	/* Tools and people know this wording. */
	if (total_ms < TOKEN_MS_MIN)
		config_report(reports, CONFIG_ERROR, file, line, "totem.token: The token timeout "
		    "parameter (%" PRIu64 " ms) may not be less than (%u ms).", total_ms,
		    TOKEN_MS_MIN);
	else if (config->token_ms < TOKEN_MS_MIN)
		config_tolerate(reports, file, line, "totem.token: %" PRIu64 " ms is accepted only "
		    "because token_coefficient raises it to %" PRIu64 " ms; use at least %u ms",
		    config->token_ms, total_ms, TOKEN_MS_MIN);
}

/* Derives the retransmission time, and raises it to 30 ms if necessary.  If `token` or the
 * retransmit count is out of range, a shorter time is an error, as in Corosync 3.  Otherwise only a
 * token timeout of 30 ms is an error. */
static void
retransmit_derive(struct config *config, const char *file, struct config_reports *reports)
{
	struct totem_timing *t = &config->timing;
	const uint64_t derived_ns = t->token_ns * 10 / (config->retransmits_count * 10 + 2);
	const struct config_key *count = config_key_find("totem",
	    "token_retransmits_before_loss_const");
	const bool are_in_range = config->token_ms >= TOKEN_MS_MIN
	    && config->retransmits_count <= count->max;
	const bool is_refused = are_in_range ? t->token_ns <= RETRANSMIT_NS_MIN
	    : derived_ns < RETRANSMIT_NS_MIN;

	t->token_retransmit_ns = MAX(derived_ns, RETRANSMIT_NS_MIN);
	if (is_refused && reports->error_count == 0)
		config_report(reports, CONFIG_ERROR, file, line_of(config, count->key, "token"),
		    "Not appropriate token or token_retransmits_before_loss_const value set: "
		    "token_retransmit would be %" PRIu64 " ms; allowed: at least 30 ms, and less "
		    "than token (%" PRIu64 " ms)", derived_ns / MS_NS, t->token_ns / MS_NS);
}

/* The ring takes these times only as upper limits, so a long one does no harm. */
static void
below_token_check(const struct config *config, const char *key, uint64_t time_ns, const char *file,
    struct config_reports *reports)
{
	if (is_given(config, key) && time_ns >= config->timing.token_ns)
		config_tolerate(reports, file, line_of(config, key, "token"), "totem.%s: %" PRIu64
		    " ms is accepted only because Corosync 3 accepts it; use less than token (%"
		    PRIu64 " ms)", key, time_ns / MS_NS, config->timing.token_ns / MS_NS);
}

void
config_finish_timing(struct config *config, const char *file, struct config_reports *reports)
{
	struct totem_timing *t = &config->timing;

	*t = totem_timing_default(config->node_count);
	for (size_t i = 0; i < config_key_count; i++)
		if (config_keys[i].timing_bytes != 0)
			timing_take(config, &config_keys[i]);
	token_set(config, file, reports);
	if (!is_given(config, "token_retransmit"))
		retransmit_derive(config, file, reports);
	if (!is_given(config, "hold"))
		t->hold_ns = (t->token_retransmit_ns / MS_NS * 8 / 10 - 10) * MS_NS;
	below_token_check(config, "token_retransmit", t->token_retransmit_ns, file, reports);
	below_token_check(config, "hold", t->hold_ns, file, reports);
	consensus_set(config, t, file, reports);
	detector_set(config, t, file, reports);
}

void
config_finish(struct config *config, const char *file, struct config_reports *reports)
{
	/* If it is there, it was refused. */
	if (config->version == CONFIG_UNSET && config_key_line(config, "totem", "version") == 0)
		config_report(reports, CONFIG_ERROR, file, 0,
		    "totem.version is missing; allowed: version: 2 in section totem");
	config_finish_nodes(config, file, reports);
	config->token_node_count = token_nodes_count(config);
	config->coefficient_written = config_key_line(config, "totem", "token_coefficient") != 0;
	config_finish_timing(config, file, reports);
	fencing_check(config, file, reports);
	config_finish_sealing(config, file, reports);
	config_finish_logging(config, file, reports);
	config_finish_quorum(config, file, reports);
}
