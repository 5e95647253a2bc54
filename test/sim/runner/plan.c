/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps plans in memory, and reads and writes them as text.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "test/sim/ring/sim.h"

#define LINE_BYTES	512u
#define WORDS_MAX	20u
#define TOKEN_MS_MIN	1000u
#define TOKEN_MS_MAX	60000u
#define SLEW_PPM_MAX	500

static const struct {
	const char *name;
	size_t at;
	uint64_t low, high;
} keys[] = {
#define KEY(field, low, high) { #field, offsetof(struct plan_world, field), low, high }
	KEY(seed, 0, UINT64_MAX),
	KEY(draw, 0, UINT64_MAX),
	KEY(loss, 0, MILLION),
	KEY(duplicate, 0, MILLION),
	KEY(reorder, 0, MILLION),
	KEY(corrupt, 0, MILLION),
	KEY(delay_ns, 0, SEC_NS),
	KEY(jitter_ns, 0, SEC_NS),
	KEY(bytes_per_us, 1, 1000000),
	KEY(port_bytes, 0, UINT32_MAX),
	KEY(fifo, 0, 1),
	KEY(seq_first, 1, UINT32_MAX),
	KEY(window_frames, 0, 100000),
	KEY(learn_peers, 0, 1),
	KEY(icmp_filtered, 0, 1),
	KEY(last_words, 0, 1),
	KEY(no_bridges, 0, 1),
	KEY(safe_ppm, 0, MILLION),
	KEY(message_bytes_max, 1, TOTEM_MESSAGE_BYTES_MAX),
	KEY(after_each, 0, 10000),
	KEY(after_extra, 0, 10000),
	KEY(trial, 0, TRIAL_COUNT - 1),
	KEY(groups, 1, 4),
	KEY(processes, 1, 3),
	KEY(bank, 0, 1),
	KEY(ring_bytes, 131072, 4u << 20),
	KEY(backlog_bytes, 65536, 1u << 30),
	KEY(grace_ns, MS_NS, 1000 * SEC_NS),
	KEY(parts, 0, 1),
	KEY(files, 0, 1),
	KEY(config_version, 0, 1),
	KEY(loses_disks, 0, 1),
	KEY(token_ms, 0, TOKEN_MS_MAX),
	KEY(two_node, 0, 1),
	KEY(wait_for_all, 0, 1),
	KEY(device_ms, 0, 100000),
	KEY(heuristics_ms, 0, 100000),
#undef KEY
};

#define KEY_COUNT	(sizeof keys / sizeof *keys)

/* The rows have the order of enum plan_setup. */
static const struct {
	const char *name, *variable, *value;
} setups[] = {
#define SETUP(variable, value) { variable "=" value, variable, value }
	SETUP("SIM_QUORUM", "yes"),
	SETUP("SIM_QUORUM", "only"),
	SETUP("SIM_QUORUM", "progress"),
	SETUP("SIM_WITNESS", "yes"),
	SETUP("SIM_BYPASS", "yes"),
	SETUP("SIM_BYPASS", "no"),
	SETUP("SIM_SBD", "yes"),
#undef SETUP
};

#define SETUP_COUNT	(sizeof setups / sizeof *setups)

static uint64_t
setup_of_environment(void)
{
	uint64_t setup = 0;

	for (size_t i = 0; i < SETUP_COUNT; i++) {
		const char *value = getenv(setups[i].variable);

		if (value != nullptr && strcmp(value, setups[i].value) == 0)
			setup |= 1u << i;
	}
	return setup;
}

void
plan_to_environment(const struct plan *plan)
{
	if (plan_is_of_quorum(plan))
		(void) unsetenv("SIM_WITNESS");
	for (size_t i = 0; i < SETUP_COUNT; i++)
		if ((plan->world.setup >> i & 1) != 0)
			(void) setenv(setups[i].variable, setups[i].value, 1);
}

static uint64_t *
world_field(struct plan_world *world, size_t at)
{
	return (uint64_t *) (void *) ((char *) world + at);
}

static struct plan_host
host_usual(uint32_t index)
{
	return (struct plan_host) {
		.node_id = index + 1, .frame_bytes = 1400, .queue_bytes = 8u << 20,
		.cost_ns = 2 * US_NS,
	};
}

void
plan_init(struct plan *plan, uint32_t nodes)
{
	memset(plan, 0, sizeof *plan);
	plan->world = (struct plan_world) {
		.nodes = nodes, .seed = 1, .delay_ns = 100 * US_NS, .jitter_ns = 20 * US_NS,
		.bytes_per_us = 1000, .fifo = 1, .seq_first = 1, .safe_ppm = 300000,
		.message_bytes_max = 200000, .groups = 1, .processes = 1, .ring_bytes = 4u << 20,
		.backlog_bytes = 8u << 20, .grace_ns = SEC_NS,
	};
	plan->host = util_alloc((nodes + 2) * sizeof *plan->host);
	for (uint32_t i = 0; i < nodes + 2; i++)
		plan->host[i] = host_usual(i);
}

void
plan_done(struct plan *plan)
{
	free(plan->host);
	free(plan->act);
	memset(plan, 0, sizeof *plan);
}

void
plan_copy(struct plan *to, const struct plan *from)
{
	plan_init(to, (uint32_t) from->world.nodes);
	to->world = from->world;
	memcpy(to->reaches, from->reaches, sizeof to->reaches);
	to->reaches_count = from->reaches_count;
	memcpy(to->host, from->host, (from->world.nodes + 2) * sizeof *to->host);
	for (size_t i = 0; i < from->count; i++)
		plan_add(to, &from->act[i]);
}

void
plan_add(struct plan *plan, const struct act *act)
{
	if (plan->count == plan->room)
		plan->act = util_grow(plan->act, &plan->room, sizeof *plan->act);
	plan->act[plan->count++] = *act;
}

uint64_t
plan_end_ns(const struct plan *plan)
{
	for (size_t i = 0; i < plan->count; i++)
		if (plan->act[i].kind == ACT_HEAL)
			return plan->act[i].at_ns;
	return (plan->count > 0 ? plan->act[plan->count - 1].at_ns : 0) + 5 * SEC_NS;
}

static void
host_write(const struct plan_host *h, uint32_t index, FILE *out)
{
	const struct plan_host usual = host_usual(index);

	if (memcmp(h, &usual, sizeof *h) == 0)
		return;
	(void) fprintf(out, "host %" PRIu32, index + 1);
	if (memcmp(h, &usual, offsetof(struct plan_host, votes)) != 0)
		(void) fprintf(out, " id %" PRIu64 " frame %" PRIu64 " buffer %" PRIu64 " cost_ns %"
		    PRIu64 " clock_ns %" PRIu64 " wall_ns %" PRId64, h->node_id, h->frame_bytes,
		    h->queue_bytes, h->cost_ns, h->clock_ns, (int64_t) h->wall_ns);
	if (h->votes != 0)
		(void) fprintf(out, " votes %" PRIu64, h->votes);
	(void) fputs(h->unlisted != 0 ? " unlisted 1\n" : "\n", out);
}

void
plan_write(const struct plan *plan, FILE *out)
{
	struct plan usual;
	struct plan_world world = plan->world;

	plan_init(&usual, (uint32_t) plan->world.nodes);
	(void) fprintf(out, "nodes %" PRIu64 "\n", world.nodes);
	for (size_t i = 0; i < SETUP_COUNT; i++)
		if ((world.setup >> i & 1) != 0)
			(void) fprintf(out, "mode %s\n", setups[i].name);
	for (uint32_t i = 0; i < MODE_COUNT; i++)
		if ((world.modes >> i & 1) != 0)
			(void) fprintf(out, "mode %s\n", mode_name(i));
	for (size_t i = 0; i < plan->reaches_count; i++)
		(void) fprintf(out, "reaches %s\n", plan->reaches[i]);
	for (size_t i = 0; i < KEY_COUNT; i++) {
		uint64_t value = *world_field(&world, keys[i].at);

		if (value != *world_field(&usual.world, keys[i].at))
			(void) fprintf(out, "%s %" PRIu64 "\n", keys[i].name, value);
	}
	for (uint32_t i = 0; i < world.nodes + 2; i++)
		host_write(&plan->host[i], i, out);
	for (size_t i = 0; i < plan->count; i++) {
		const struct act *act = &plan->act[i];

		(void) fprintf(out, "%" PRIu64 ".%06" PRIu64 " ", act->at_ns / MS_NS,
		    act->at_ns % MS_NS);
		if (act->when_state != 0)
			(void) fprintf(out, "when %" PRIu32 " %s %" PRIu64 ".%06" PRIu64 " ",
			    act->when_host + 1, totem_state_name(act->when_state),
			    act->when_delay_ns / MS_NS, act->when_delay_ns % MS_NS);
		act_write(act, out);
		(void) fputc('\n', out);
	}
	plan_done(&usual);
}

/* --- reading: these functions return NULL, or a text that says what is wrong --- */

static const char *
read_number(const char *word, uint64_t low, uint64_t high, uint64_t *ret_value)
{
	static char text[80];
	char *end;

	errno = 0;
	*ret_value = strtoull(word, &end, 0);
	if (*end == '\0' && *word != '-' && errno == 0 && *ret_value >= low && *ret_value <= high)
		return nullptr;
	(void) snprintf(text, sizeof text, "a number from %" PRIu64 " to %" PRIu64 " is needed",
	    low, high);
	return text;
}

static const char *
read_mode(struct plan *plan, const char *name)
{
	if (plan->count > 0)
		return "the modes must come before the acts";
	for (size_t i = 0; i < SETUP_COUNT; i++) {
		if (strcmp(name, setups[i].name) != 0)
			continue;
		for (size_t k = 0; k < SETUP_COUNT; k++)
			if ((plan->world.setup >> k & 1) != 0
			    && strcmp(setups[k].variable, setups[i].variable) == 0)
				return "this variable already has a value";
		plan->world.setup |= 1u << i;
		return nullptr;
	}
	for (uint32_t i = 0; i < MODE_COUNT; i++) {
		if (strcmp(name, mode_name(i)) != 0 || (MODES_OWN_RUN >> i & 1) != 0)
			continue;
		plan->world.modes |= 1u << i;
		return nullptr;
	}
	return "no scenario can have this mode";
}

static const char *
read_key(struct plan *plan, const char *name, const char *value)
{
	if (strcmp(name, "mode") == 0)
		return read_mode(plan, value);
	for (size_t i = 0; i < KEY_COUNT; i++)
		if (strcmp(name, keys[i].name) == 0)
			return read_number(value, keys[i].low, keys[i].high,
			    world_field(&plan->world, keys[i].at));
	return "there is no such setting";
}

static const char *
read_host_key(struct plan_host *host, const char *name, const char *value)
{
	char *end;

	if (strcmp(name, "id") == 0)
		return read_number(value, 1, UINT32_MAX, &host->node_id);
	if (strcmp(name, "frame") == 0)
		return read_number(value, TOTEM_FRAME_BYTES_MIN, TOTEM_FRAME_BYTES_MAX,
		    &host->frame_bytes);
	if (strcmp(name, "buffer") == 0)
		return read_number(value, 0, UINT64_MAX, &host->queue_bytes);
	if (strcmp(name, "cost_ns") == 0)
		return read_number(value, 0, UINT64_MAX, &host->cost_ns);
	if (strcmp(name, "clock_ns") == 0)
		return read_number(value, 0, UINT64_MAX, &host->clock_ns);
	if (strcmp(name, "votes") == 0)
		return read_number(value, 1, 100, &host->votes);
	if (strcmp(name, "unlisted") == 0)
		return read_number(value, 0, 1, &host->unlisted);
	if (strcmp(name, "wall_ns") != 0)
		return "a host has no such setting";
	host->wall_ns = (uint64_t) strtoll(value, &end, 10);
	return *end == '\0' ? nullptr : "wall_ns needs a number";
}

/* host NUMBER [NAME VALUE]... */
static const char *
read_host(struct plan *plan, char **words, size_t count)
{
	uint64_t number;
	const char *problem;

	if (count % 2 != 0)
		return "a value is missing";
	problem = read_number(words[1], 1, plan->world.nodes + 2, &number);
	for (size_t i = 2; i < count && problem == nullptr; i += 2)
		problem = read_host_key(&plan->host[number - 1], words[i], words[i + 1]);
	return problem;
}

static bool
is_token_time(uint64_t token_ms)
{
	return token_ms == 0 || (token_ms >= TOKEN_MS_MIN && token_ms <= TOKEN_MS_MAX);
}

static const char *
act_problem(const struct plan *plan, const struct act *act)
{
	const bool is_of_app = act_is_of_app(act), is_order = act->kind >= ACT_DAY_SLEW;
	const int64_t ppm = act->kind == ACT_DAY_SLEW ? (int64_t) act->value : 0;

	if (act_host_count(act) > plan->world.nodes + (is_of_app ? 0 : 2))
		return "there is no such host";
	if (is_of_app && !plan_is_of_quorum(plan))
		return "this act needs the line \"mode SIM_QUORUM=only\"";
	if (is_order && act->when_state != 0)
		return "this act cannot wait for a state";
	if (act->kind == ACT_DAY_EDIT && !is_token_time(act->value))
		return "the token time must be 0, or from 1000 to 60000";
	if (act->kind == ACT_DAY_VOTES && (act->value == 0 || act->value > 100))
		return "a node has 1 to 100 votes";
	if (act->kind == ACT_FILE_WRITE && act->hosts == 0)
		return "a file must list a host";
	if (ppm < -SLEW_PPM_MAX || ppm > SLEW_PPM_MAX)
		return "a clock is slewed by at most 500 ppm";
	return nullptr;
}

/* TIME [when HOST STATE DELAY] ACT... */
static const char *
read_act(struct plan *plan, char **words, size_t count)
{
	struct act act = {};
	size_t at = 1;

	if (!util_milliseconds(words[0], &act.at_ns))
		return "the time must be a number of milliseconds";
	if (plan->count > 0 && act.at_ns < plan->act[plan->count - 1].at_ns)
		return "the time is before that of the last act";
	if (count > 4 && strcmp(words[1], "when") == 0) {
		act.when_host = (uint32_t) strtoul(words[2], nullptr, 10) - 1;
		for (uint32_t s = 0; s < TOTEM_STATE_COUNT; s++)
			if (strcmp(words[3], totem_state_name(s)) == 0)
				act.when_state = s;
		if (act.when_host >= plan->world.nodes || act.when_state == 0
		    || !util_milliseconds(words[4], &act.when_delay_ns))
			return "\"when\" needs a host, a state and a delay";
		at = 5;
	}
	if (!act_read(&act, words + at, count - at, (plan->world.setup & SETUP_PROGRESS) != 0))
		return "this kind of run has no such act, or its arguments are wrong";
	plan_add(plan, &act);
	return act_problem(plan, &act);
}

static const char *
read_reaches(struct plan *plan, const char *text)
{
	size_t len;

	text += strspn(text, " \t");
	for (len = strlen(text); len > 0 && strchr(" \t", text[len - 1]) != nullptr;)
		len--;
	if (len == 0 || len >= PLAN_TEXT_BYTES)
		return "\"reaches\" needs a text of 1 to 127 bytes";
	if (plan->reaches_count == PLAN_REACHES_MAX)
		return "at most 8 lines may begin with \"reaches\"";
	memcpy(plan->reaches[plan->reaches_count++], text, len);
	return nullptr;
}

static const char *
read_nodes(struct plan *plan, char **words, size_t count)
{
	uint64_t nodes;
	const char *problem;

	if (count != 2 || strcmp(words[0], "nodes") != 0)
		return "the first line must be \"nodes N\"";
	problem = read_number(words[1], 1, TOTEM_NODES_MAX, &nodes);
	if (problem == nullptr)
		plan_init(plan, (uint32_t) nodes);
	return problem;
}

static const char *
read_line(struct plan *plan, char *line)
{
	char *words[WORDS_MAX], *state = nullptr;
	size_t count = 0;

	line[strcspn(line, "#\n")] = '\0';
	if (plan->host != nullptr && strncmp(line, "reaches ", strlen("reaches ")) == 0)
		return read_reaches(plan, line + strlen("reaches "));
	for (char *word = strtok_r(line, " \t", &state); word != nullptr;
	    word = strtok_r(nullptr, " \t", &state)) {
		if (count == WORDS_MAX)
			return "the line has too many words";
		words[count++] = word;
	}
	if (count == 0)
		return nullptr;
	if (plan->host == nullptr)
		return read_nodes(plan, words, count);
	if (strcmp(words[0], "host") == 0)
		return read_host(plan, words, count);
	if (*words[0] >= '0' && *words[0] <= '9')
		return read_act(plan, words, count);
	return count == 2 ? read_key(plan, words[0], words[1]) : "a setting needs one value";
}

static size_t
count_of_kind(const struct plan *plan, enum act_kind kind)
{
	size_t count = 0;

	for (size_t i = 0; i < plan->count; i++)
		count += plan->act[i].kind == kind;
	return count;
}

/* One node at a time may be deleted, and only that node may be added. */
static const char *
list_problem(const struct plan *plan)
{
	uint32_t deleted = NONE;

	for (const struct act *act = plan->act; act < plan->act + plan->count; act++) {
		if (act->kind == ACT_DAY_DELETE && (deleted != NONE || plan->world.nodes < 3))
			return "only one node can be deleted, and two must remain";
		if (act->kind == ACT_DAY_ADD && deleted != act->host)
			return "only a deleted node can be added";
		if (act->kind == ACT_DAY_DELETE || act->kind == ACT_DAY_ADD)
			deleted = act->kind == ACT_DAY_DELETE ? act->host : NONE;
	}
	return nullptr;
}

const char *
plan_problem(const struct plan *plan)
{
	const struct plan_world *w = &plan->world;
	const size_t writes = count_of_kind(plan, ACT_FILE_WRITE);
	const bool has_witness = (w->setup & SETUP_WITNESS) != 0;
	const bool has_tie = (w->modes & MODE_TIE) != 0;

	if (plan_is_of_quorum(plan) && (w->nodes < 2 || w->nodes >= ACT_HOSTS_MAX))
		return "a run about quorum needs 2 to 31 nodes";
	if (has_witness && (w->nodes % 2 != 0 || !plan_is_of_quorum(plan)))
		return "a witness needs SIM_QUORUM=only or progress, and an even number of nodes";
	if (w->two_node != 0 && (w->nodes != 2 || has_witness || has_tie || w->device_ms != 0))
		return "two_node needs two nodes, and no device, witness or tie breaker";
	if (w->device_ms != 0 && (has_witness || has_tie))
		return "a device excludes a witness and a tie breaker";
	if (!is_token_time(w->token_ms))
		return "token_ms must be 0, or from 1000 to 60000";
	if (writes > 0 && w->files == 0)
		return "write-file needs the line \"files 1\"";
	if (writes + count_of_kind(plan, ACT_DAY_EDIT) > PLAN_EDITS_MAX)
		return "at most 31 files can be written";
	return list_problem(plan);
}

int
plan_read(struct plan *plan, FILE *in, const char *name)
{
	char line[LINE_BYTES], copy[LINE_BYTES];
	const char *problem;
	unsigned number = 0;

	memset(plan, 0, sizeof *plan);
	while (fgets(line, sizeof line, in) != nullptr) {
		number++;
		line[strcspn(line, "\r\n")] = '\0';
		memcpy(copy, line, sizeof copy);
		problem = strlen(copy) == sizeof copy - 1 ? "the line is too long"
		    : read_line(plan, line);
		if (problem == nullptr)
			continue;
		(void) fprintf(stderr, "%s:%u: %s: %s\n", name, number, problem, copy);
		plan_done(plan);
		return -EINVAL;
	}
	problem = plan->host == nullptr ? "the line \"nodes N\" is missing" : plan_problem(plan);
	if (problem == nullptr)
		return 0;
	(void) fprintf(stderr, "%s: %s\n", name, problem);
	plan_done(plan);
	return -EINVAL;
}

void
plan_of_seed(struct plan *plan, const struct sim *sim)
{
	struct plan_world *w = &plan->world;

	plan_init(plan, sim->node_count);
	w->seed = sim->options.seed;
	w->modes = sim->modes;
	w->setup = setup_of_environment();
	if (sim->options.app == nullptr)
		w->setup &= SETUP_BYPASS | SETUP_NO_BYPASS;
	if (!plan_is_of_quorum(plan))
		w->setup &= ~(uint64_t) SETUP_WITNESS;
	w->loss = sim->usual.loss;
	w->duplicate = sim->usual.duplicate;
	w->reorder = sim->usual.reorder;
	w->corrupt = sim->usual.corrupt;
	w->delay_ns = sim->usual.delay_ns;
	w->jitter_ns = sim->usual.jitter_ns;
	w->bytes_per_us = sim->usual.bytes_per_us;
	w->port_bytes = sim->usual.port_bytes;
	w->fifo = sim->usual.fifo;
	w->seq_first = sim->seq_first;
	w->window_frames = sim->window_frames_max;
	w->learn_peers = sim->learn_peers;
	w->icmp_filtered = sim->icmp_filtered;
	w->last_words = sim->last_words;
	w->no_bridges = sim->no_bridges;
	w->safe_ppm = sim->safe_ppm;
	w->message_bytes_max = sim->message_bytes_max;
	w->trial = sim->trial;
	for (uint32_t i = 0; i < sim->host_count; i++)
		plan->host[i] = (struct plan_host) {
			.node_id = i < sim->node_count ? sim->node_ids[i] : i + 1,
			.frame_bytes = sim->host[i].frame_bytes,
			.queue_bytes = sim->host[i].queue_bytes_max,
			.cost_ns = sim->host[i].cost_ns,
			.clock_ns = sim->host[i].clock_offset_ns,
			.wall_ns = (uint64_t) sim->host[i].wall_offset_ns,
		};
}

void
plan_to_world(const struct plan *plan, struct sim *sim)
{
	const struct plan_world *w = &plan->world;

	sim->usual = sim->network = (struct network) {
		.loss = w->loss, .duplicate = w->duplicate, .reorder = w->reorder,
		.corrupt = w->corrupt, .delay_ns = w->delay_ns, .jitter_ns = w->jitter_ns,
		.bytes_per_us = w->bytes_per_us, .port_bytes = w->port_bytes, .fifo = w->fifo != 0,
	};
	sim->seq_first = (uint32_t) w->seq_first;
	sim->window_frames_max = (uint32_t) w->window_frames;
	sim->learn_peers = w->learn_peers != 0;
	sim->icmp_filtered = w->icmp_filtered != 0;
	sim->last_words = w->last_words != 0;
	sim->no_bridges = w->no_bridges != 0;
	sim->safe_ppm = w->safe_ppm;
	sim->message_bytes_max = (uint32_t) w->message_bytes_max;
	sim->trial = (enum sim_trial) w->trial;
	for (uint32_t i = 0; i < sim->host_count; i++) {
		const struct plan_host *h = &plan->host[i];

		if (i < sim->node_count)
			sim->node_ids[i] = (uint32_t) h->node_id;
		sim->host[i].frame_bytes = (uint32_t) h->frame_bytes;
		sim->host[i].queue_bytes_max = h->queue_bytes;
		sim->host[i].cost_ns = h->cost_ns;
		sim->host[i].clock_offset_ns = h->clock_ns;
		sim->host[i].wall_offset_ns = (int64_t) h->wall_ns;
	}
}
