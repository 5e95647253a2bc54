/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Writes a bad day as text, and reads it.  Each line has a key and a value, and a missing key means
 * zero.  Times are in milliseconds, and nodes count from 1.  Each line `sick` begins the keys of
 * another sick node.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "test/sim/degraded/bounds_partial.h"

#define TIME_MAX_NS	(3600 * SEC_NS)

enum unit { UNIT_NUMBER, UNIT_TIME, UNIT_NODE, UNIT_WORD, UNIT_KINDS };

struct field {
	const char *key;
	size_t offset, size;
	enum unit unit;
	const char *const *words;	/* for each value, and then NULL */
};

#define FIELD(key, member, unit, words) \
	{ key, offsetof(struct bad_day, member), sizeof ((struct bad_day *) nullptr)->member, \
	  unit, words }
#define NUMBER(key, member)		FIELD(key, member, UNIT_NUMBER, nullptr)
#define TIME(key, member)		FIELD(key, member, UNIT_TIME, nullptr)
#define NODE(key, member)		FIELD(key, member, UNIT_NODE, nullptr)
#define WORD(key, member, words)	FIELD(key, member, UNIT_WORD, words)

static const char *const flags[] = { "no", "yes", nullptr };
static const char *const outages[] = { "none", "deaf", "mute", "cut", "pause", "disk", nullptr };
static const char *const scopes[] = { "member", "multicast", "all-multicast", nullptr };
static const char *const changes[] = { "none", "stop", "kill", "power", "start", "reload",
    nullptr };
static const char *const quorums[] = {
	"majority", "two-node", "tie-breaker", "device", "lost-device", nullptr
};
static const char *const states[TOTEM_STATE_COUNT + 1] = {
	[TOTEM_IDLE] = "none", [TOTEM_GATHER] = "GATHER", [TOTEM_COMMIT] = "COMMIT",
	[TOTEM_RECOVERY] = "RECOVERY", [TOTEM_OPERATIONAL] = "OPERATIONAL",
};

const char *const bad_kind_names[WIRE_TYPE_END] = {
	[WIRE_DATA] = "DATA", [WIRE_TOKEN] = "TOKEN", [WIRE_JOIN] = "JOIN",
	[WIRE_BEACON] = "BEACON", [WIRE_HEARTBEAT] = "HEARTBEAT", [WIRE_PROBE] = "PROBE",
	[WIRE_PROBE_ACK] = "PROBE_ACK", [WIRE_LEAVE] = "LEAVE", [WIRE_HOLD_CANCEL] = "HOLD_CANCEL",
	[WIRE_COMMIT_ASK] = "COMMIT_ASK", [WIRE_COMMIT_ACK] = "COMMIT_ACK",
	[WIRE_COMMIT_INFO] = "COMMIT_INFO", [WIRE_INFO_ACK] = "INFO_ACK", [WIRE_NOTICE] = "NOTICE",
	[WIRE_REPORT] = "REPORT", [WIRE_BUNDLE] = "BUNDLE",
};

static const struct field fields[] = {
	NUMBER("seed", seed), NUMBER("nodes", nodes), NUMBER("links", links),
	WORD("bypass", bypass, flags), TIME("silence", silence_ns), TIME("span", span_ns),
	WORD("no-provider", has_no_provider, flags),
	TIME("delay", delay_ns), NUMBER("loss-ppm", loss_ppm), TIME("gap", gap_ns),
	WORD("quorum", quorum, quorums), NODE("tie-breaker", breaker),
	NODE("heavy-node", heavy), NUMBER("extra-votes", extra_votes),
	NODE("bulk-node", bulk), NUMBER("bulk-bytes", bulk_bytes),
	WORD("change", change, changes), NODE("change-node", other),
	NUMBER("heard-only-by", listener_id),
	TIME("change-at", change_at_ns), TIME("down-for", down_ns), WORD("ambush", ambush, states),
	WORD("partial", is_partial, flags), NUMBER("nodes-off", off_count),
	NUMBER("message-bytes", message_bytes), NUMBER("restart-node", restart_id),
	TIME("restart-at", restart_at_ns), TIME("restart-down-for", restart_down_ns),
};

/* These are the fields of the first sick node. */
static const struct field sick_fields[] = {
	NODE("sick", sick[0].node), TIME("sick-at", sick[0].at_ns),
	WORD("quiet", sick[0].is_quiet, flags), TIME("frame-cost", sick[0].cost_ns),
	NUMBER("in-loss-ppm", sick[0].in.loss_ppm), TIME("in-delay", sick[0].in.delay_ns),
	NUMBER("in-bytes-per-ms", sick[0].in.bytes_per_ms), TIME("in-queue", sick[0].in.queue_ns),
	TIME("in-shared-queue", sick[0].in.shared_ns),
	NUMBER("out-loss-ppm", sick[0].out.loss_ppm), TIME("out-delay", sick[0].out.delay_ns),
	NUMBER("out-bytes-per-ms", sick[0].out.bytes_per_ms),
	TIME("out-queue", sick[0].out.queue_ns), TIME("out-shared-queue", sick[0].out.shared_ns),
	WORD("outage", sick[0].outage, outages), NUMBER("outages", sick[0].outages),
	TIME("outage-at", sick[0].outage_at_ns), TIME("outage-for", sick[0].outage_ns),
	TIME("outage-between", sick[0].between_ns), TIME("second-outage-for", sick[0].second_ns),
	WORD("filter", sick[0].filter.scope, scopes),
	FIELD("filter-kinds", sick[0].filter.kinds, UNIT_KINDS, nullptr),
	NUMBER("filter-bytes-min", sick[0].filter.bytes_min),
	NUMBER("filter-bytes-max", sick[0].filter.bytes_max), TIME("write-for", sick[0].write_ns),
};
#define END(array)	((array) + sizeof (array) / sizeof (array)[0])

static struct field
field_of_sick(const struct field *first, uint32_t index)
{
	struct field field = *first;

	field.offset += index * sizeof (struct sickness);
	return field;
}

union value {
	bool flag;
	uint32_t small;
	uint64_t large;
};

static uint64_t
field_get(const struct field *field, const struct bad_day *day)
{
	union value value = { .large = 0 };

	memcpy(&value, (const char *) day + field->offset, field->size);
	if (field->size == sizeof value.flag)
		return value.flag;
	return field->size == sizeof value.small ? value.small : value.large;
}

/* Returns false if the number does not fit. */
static bool
field_set(const struct field *field, struct bad_day *day, uint64_t number)
{
	union value value = { .large = number };

	if (field->size == sizeof value.flag)
		value.flag = number != 0;
	else if (field->size == sizeof value.small)
		value.small = (uint32_t) number;
	memcpy((char *) day + field->offset, &value, field->size);
	return field_get(field, day) == number;
}

static void
time_write(uint64_t ns, FILE *out)
{
	(void) fprintf(out, "%" PRIu64, ns / MS_NS);
	if (ns % MS_NS != 0)
		(void) fprintf(out, ".%06" PRIu64, ns % MS_NS);
}

static void
kinds_write(uint64_t kinds, FILE *out)
{
	for (; kinds != 0; kinds &= kinds - 1)
		(void) fprintf(out, "%s%s", bad_kind_names[__builtin_ctzll(kinds)],
		    (kinds & (kinds - 1)) != 0 ? "," : "");
}

/* The first node has the index 0, and is named all the same where it has a part. */
static bool
is_needed(const struct field *field, const struct bad_day *day)
{
	if (field->offset == offsetof(struct bad_day, bulk))
		return day->bulk_bytes != 0;
	if (field->offset == offsetof(struct bad_day, other))
		return day->change != CHANGE_NONE;
	if (field->offset == offsetof(struct bad_day, breaker))
		return day->quorum == BAD_TIE_BREAKER;
	if (field->offset == offsetof(struct bad_day, heavy))
		return day->extra_votes != 0;
	return field->unit == UNIT_NODE || field_get(field, day) != 0;
}

static void
field_write(struct field field, const struct bad_day *day, const char *end, FILE *out)
{
	const uint64_t value = field_get(&field, day);

	if (!is_needed(&field, day))
		return;
	(void) fprintf(out, "%s ", field.key);
	if (field.unit == UNIT_WORD)
		(void) fputs(field.words[value], out);
	else if (field.unit == UNIT_TIME)
		time_write(value, out);
	else if (field.unit == UNIT_KINDS)
		kinds_write(value, out);
	else
		(void) fprintf(out, "%" PRIu64, value + (field.unit == UNIT_NODE));
	(void) fputs(end, out);
}

void
bad_day_write(const struct bad_day *day, const char *end, FILE *out)
{
	for (const struct field *field = fields; field < END(fields); field++)
		field_write(*field, day, end, out);
	for (uint32_t i = 0; i < day->sick_count; i++)
		for (const struct field *field = sick_fields; field < END(sick_fields); field++)
			field_write(field_of_sick(field, i), day, end, out);
}

static bool
kinds_read(const char *text, uint64_t *ret_kinds)
{
	*ret_kinds = 0;
	do {
		const size_t len = strcspn(text, ",");
		uint32_t type = WIRE_DATA;

		while (type < WIRE_TYPE_END && (strlen(bad_kind_names[type]) != len
		    || strncmp(bad_kind_names[type], text, len) != 0))
			type++;
		if (type == WIRE_TYPE_END)
			return false;
		*ret_kinds |= KIND(type);
		text += len;
	} while (*text++ == ',');
	return true;
}

static bool
value_read(const struct field *field, const char *text, uint64_t *ret_value)
{
	char *end;

	if (field->unit == UNIT_TIME)
		return util_milliseconds(text, ret_value) && *ret_value <= TIME_MAX_NS;
	if (field->unit == UNIT_KINDS)
		return kinds_read(text, ret_value);
	if (field->unit == UNIT_WORD) {
		for (*ret_value = 0; field->words[*ret_value] != nullptr; ++*ret_value)
			if (strcmp(field->words[*ret_value], text) == 0)
				return true;
		return false;
	}
	*ret_value = strtoull(text, &end, 10) - (field->unit == UNIT_NODE);
	return *text >= '0' && *text <= '9' && *end == '\0';
}

static bool
field_read(struct field field, const char *text, struct bad_day *day)
{
	uint64_t value;

	return value_read(&field, text, &value) && field_set(&field, day, value);
}

static bool
line_read(char *line, struct bad_day *day)
{
	char *text = strchr(line, ' ');

	if (*line == '#' || *line == '\0')
		return true;
	if (text == nullptr)
		return false;
	*text++ = '\0';
	if (strcmp(line, "reaches") == 0 && day->case_count < BAD_CASES_MAX) {
		(void) snprintf(day->reaches[day->case_count++], BAD_LINE_BYTES, "%s", text);
		return *text != '\0';
	}
	for (const struct field *field = fields; field < END(fields); field++)
		if (strcmp(field->key, line) == 0)
			return field_read(*field, text, day);
	day->sick_count += strcmp(line, "sick") == 0;
	if (day->sick_count == 0 || day->sick_count > BAD_SICK_MAX)
		return false;
	for (const struct field *field = sick_fields; field < END(sick_fields); field++)
		if (strcmp(field->key, line) == 0)
			return field_read(field_of_sick(field, day->sick_count - 1), text, day);
	return false;
}

static bool
cable_is_sound(const struct cable *cable)
{
	return cable->loss_ppm + cable->delay_ns + cable->bytes_per_ms + cable->shared_ns == 0;
}

/* The checkers of partial days know no other faults. */
static bool
sickness_fits_partial(const struct bad_day *day, const struct sickness *sick)
{
	if (!cable_is_sound(&sick->in) || !cable_is_sound(&sick->out) || sick->cost_ns != 0)
		return false;
	if (sick->filter.scope == SCOPE_NETWORK && day->sick_count > 1)
		return false;
	if (sick->outage == OUTAGE_DISK && day->restart_id == sick->node + 1)
		return false;
	return sick->outage != OUTAGE_PAUSE && sick->outages <= 2 && !sick->is_quiet;
}

static bool
sickness_is_partial(const struct sickness *sick)
{
	const struct filter *filter = &sick->filter;

	return sick->outage == OUTAGE_DISK || filter->scope != SCOPE_MEMBER
	    || (filter->kinds | filter->bytes_min | filter->bytes_max) != 0;
}

static bool
sickness_is_possible(const struct bad_day *day, const struct sickness *sick)
{
	if (sick->node >= day->nodes - day->off_count || bad_day_sickness(day, sick->node) != sick)
		return false;
	if (day->is_partial ? !sickness_fits_partial(day, sick) : sickness_is_partial(sick))
		return false;
	if (sick->in.loss_ppm > MILLION || sick->out.loss_ppm > MILLION)
		return false;
	return sick->outages == 0 || (sick->outage != OUTAGE_NONE && sick->outage_ns != 0);
}

static bool
change_is_possible(const struct bad_day *day)
{
	if (day->change == CHANGE_NONE)
		return day->ambush == TOTEM_IDLE && day->down_ns == 0 && day->listener_id == 0;
	if (day->other >= day->nodes - day->off_count
	    || bad_day_sickness(day, day->other) != nullptr)
		return false;
	if (day->listener_id > day->nodes || day->listener_id == day->other + 1)
		return false;
	if (day->ambush != TOTEM_IDLE && day->sick_count == 0)
		return false;
	if (day->down_ns != 0 && day->change > CHANGE_POWER)
		return false;
	return day->is_partial || day->nodes > day->sick_count + 1;
}

static bool
nodes_are_possible(const struct bad_day *day)
{
	if (!day->is_partial)
		return day->off_count == 0 && day->restart_id == 0;
	if (day->off_count > day->nodes - 2 || day->restart_id > day->nodes - day->off_count)
		return false;
	if (day->change != CHANGE_NONE && day->restart_id == day->other + 1)
		return false;
	return day->loss_ppm == 0 && day->listener_id == 0;
}

static bool
size_is_possible(uint32_t bytes)
{
	return bytes == 0 || (bytes >= 64 && bytes <= MILLION);
}

bool
bad_day_is_possible(const struct bad_day *day)
{
	if (day->nodes < 2 || day->nodes > BAD_NODES_MAX || 2 * day->sick_count > day->nodes)
		return false;
	if (day->links < 1 || day->links > SIM_LINKS_MAX || day->loss_ppm > MILLION / 2)
		return false;
	if (day->bulk >= day->nodes || day->breaker >= day->nodes || day->heavy >= day->nodes)
		return false;
	if (day->extra_votes != 0 && day->extra_votes + UINT64_C(3) > day->nodes)
		return false;
	if (day->quorum == BAD_TWO_NODE && day->nodes != 2)
		return false;
	if (!size_is_possible(day->bulk_bytes) || !size_is_possible(day->message_bytes))
		return false;
	if (!nodes_are_possible(day))
		return false;
	for (uint32_t i = 0; i < day->sick_count; i++)
		if (!sickness_is_possible(day, &day->sick[i]))
			return false;
	return change_is_possible(day) && day->silence_ns >= SEC_NS && day->span_ns > 0;
}

bool
bad_script_read(const char *path, struct bad_day *ret_day)
{
	FILE *in = fopen(path, "r");
	char line[BAD_LINE_BYTES];
	unsigned int number = 0;
	bool is_valid = true;

	if (in == nullptr) {
		perror(path);
		return false;
	}
	*ret_day = (struct bad_day) { .case_count = 0 };
	for (; is_valid && fgets(line, sizeof line, in) != nullptr; number++) {
		line[strcspn(line, "\r\n")] = '\0';
		is_valid = line_read(line, ret_day);
	}
	(void) fclose(in);
	if (!is_valid) {
		(void) fprintf(stderr, "%s:%u: This line is not valid.\n", path, number);
		return false;
	}
	if (!bad_day_is_possible(ret_day)) {
		(void) fprintf(stderr, "%s: No cluster can have this day.\n", path);
		return false;
	}
	return true;
}
