/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Asks the votequorum engine for predictions in random histories, performs the steps, and compares.
 *
 *	usage: predict [FIRST-SEED COUNT]	A single seed is traced.
 */
#include <inttypes.h>
#include <stdlib.h>

#include <corosync/util/text.h>

#include "exec/base/assert.h"
#include "exec/base/votes_spec.h"
#include "exec/engines/votequorum/votequorum_predict.h"
#include "test/sim/quorum/predict.h"

#define EVENTS		16u
#define STEPS_MAX	4u
#define SAMPLE		500u
#define TRACE(...)	((void) (world.cluster.verbose && printf(__VA_ARGS__)))

struct step {
	enum vq_action action;
	uint32_t ids;
	struct vq_keys file;
};

/* What the asked daemon cannot know, and the manual page names as an assumption. */
enum hidden { HIDDEN_NOTHING, HIDDEN_DISK, HIDDEN_SETTING, HIDDEN_COUNT };

static const char *const verdicts[] = { "no", "yes", "device", "witness" };
static unsigned long seed, answers[4][2], crashes[2], asked[HIDDEN_COUNT], wrong[HIDDEN_COUNT];

/* --- random choices --- */

static uint32_t
below(uint32_t limit)
{
	return (uint32_t) prng_below(&world.prng, limit);
}

static uint32_t
one_of(uint32_t ids)
{
	for (uint32_t skip = below((uint32_t) __builtin_popcount(ids)); skip > 0; skip--)
		ids &= ids - 1;
	return (uint32_t) __builtin_ctz(ids);
}

static uint32_t
some_of(uint32_t ids)
{
	const uint32_t more = below(2) == 0 ? 0 : below(UINT32_MAX) & ids;

	return more | 1u << one_of(ids);
}

static struct vq_number
maybe(uint32_t one_in, uint32_t least, uint32_t choices)
{
	return below(one_in) == 0 ? (struct vq_number) { true, least + below(choices) }
	    : (struct vq_number) { false, 0 };
}

static void
nodes_draw(struct vq_keys *file, uint32_t ids)
{
	const bool has_votes = below(5) == 0;
	uint32_t list[IDS_MAX] = {};

	memset(file->node, 0, sizeof file->node);
	file->node_count = 0;
	EACH(id, ids) {
		if (has_votes)
			file->node[file->node_count].votes = maybe(2, 0, 4);
		file->node[file->node_count].node_id = id;
		list[file->node_count++] = id;
	}
	if (file->has_witness)
		(void) snprintf(file->witness_id, sizeof file->witness_id, "%016" PRIx64,
		    witness_id_make(prng_u64(&world.prng), list, file->node_count));
}

static struct vq_keys
file_draw(uint32_t ids)
{
	static const char *const ties[] = { "", "", "highest", "2 3" };
	const uint32_t kind = below(8), count = (uint32_t) __builtin_popcount(ids);
	struct vq_keys file = { .has_device = kind < 2, .has_witness = kind == 2 || kind == 3 };
	const uint32_t one_in = kind < 4 ? 20 : 3;

	file.number[VQ_KEY_EXPECTED] = maybe(6, 1, count + 2);
	file.number[VQ_KEY_TWO_NODE] = maybe(2, 1, 1);
	file.number[VQ_KEY_WAIT_FOR_ALL] = maybe(3, 0, 2);
	file.number[VQ_KEY_LAST_MAN] = maybe(one_in, 1, 1);
	file.number[VQ_KEY_TIE_BREAKER] = maybe(one_in, 1, 1);
	file.number[VQ_KEY_DOWNSCALE] = maybe(one_in, 1, 1);
	file.number[VQ_KEY_DEVICE_VOTES] = maybe(2, 1, 1);
	file.number[VQ_KEY_LAST_MAN_WINDOW] = (struct vq_number) { true, WINDOW_MS };
	file.number[VQ_KEY_DEVICE_TIMEOUT] = (struct vq_number) { true, 500 };
	(void) snprintf(file.tie_nodes, sizeof file.tie_nodes, "%s", ties[below(4)]);
	nodes_draw(&file, file.number[VQ_KEY_EXPECTED].is_set && below(4) == 0 ? 0 : ids);
	return file;
}

static struct vq_keys
file_edit(struct vq_keys file)
{
	const uint32_t kind = below(5), ids = file_nodes(&file) ^ 1u << one_of(world.ids);

	if (kind < 2)
		return file_draw(file_nodes(&file));
	if (kind < 4 && ids != 0)
		nodes_draw(&file, ids);
	return file;
}

/* --- steps --- */

static void
step_write(const struct step *step, bool has_file, struct text *text)
{
	static const char *const words[] = { "leave", "join", "load", "start" };
	char spec[VQ_SPEC_BYTES], before = '=';

	text_add(text, " %s", words[step->action]);
	EACH(id, step->ids) {
		text_add(text, "%c%u", before, id);
		before = ',';
	}
	vq_spec_write(&step->file, spec);
	if (has_file)
		text_add(text, "%c%s", step->ids != 0 ? ':' : '=', spec);
}

static struct step
step_draw(uint32_t asked_id, bool is_first, struct text *text)
{
	const uint32_t kind = below(20);
	struct step step = { .action = VQ_DO_JOIN, .file = world.newest };
	const bool has_own_file = is_first && kind >= 17;

	if (kind < 7) {
		step.action = VQ_DO_LEAVE;
		step.ids = some_of(world.ids);
	} else if (kind < 11) {
		step.action = VQ_DO_LOAD;
		step.file = world.newest = file_edit(world.newest);
	} else {
		if (kind == 11)
			step.file = file_edit(world.newest);
		if (has_own_file)
			step.file = world.file[asked_id];
		step.ids = below(3) == 0 ? file_nodes(&step.file) : some_of(file_nodes(&step.file));
	}
	step_write(&step, step.action != VQ_DO_LEAVE && !has_own_file, text);
	return step;
}

static void
step_perform(const struct step *step)
{
	if (step->action == VQ_DO_LEAVE)
		world_stop(step->ids, /* is_clean= */ true);
	else if (step->action == VQ_DO_LOAD)
		world_load(&step->file);
	else
		world_start(step->ids, &step->file);
	TRACE("  members %x\n", world_members() >> 1);
}

/* --- the assumptions --- */

static struct vq_stored
disk_of(uint32_t id)
{
	const struct kept_file *file = node_of(id)->file;
	struct vq_stored stored = { .has_settings = false };

	for (size_t i = 0; i < 2; i++)
		(void) vq_stored_decode(file[i].data, file[i].len, &stored);
	return stored;
}

static bool
has_hidden_disk(const struct vq *vq, uint32_t id)
{
	const struct vq_stored own = disk_of(vq->own_id), other = disk_of(id);
	const bool is_member = node_of(id)->up;
	const struct vq_node *known = vq_node_find(node_of(vq->own_id)->instance, id);
	const bool remembers = is_member ? engine_of(id)->remembers
	    : known != nullptr && known->has_stored;

	if (is_member && remembers && vq_is_storable(&vq->ring.record.current))
		return false;
	if (!remembers || !vq->remembers)
		return other.has_settings;
	return !other.has_settings || own.stale_file != other.stale_file
	    || own.record.current.epoch != other.record.current.epoch
	    || !vq_voters_equal(&own.record.current, &other.record.current);
}

static bool
has_hidden_setting(const struct vq *vq, uint32_t id)
{
	const struct vq_settings *own = &vq->settings, *other = &engine_of(id)->settings;

	return own->wait_for_all != other->wait_for_all || own->tie != other->tie
	    || own->least_votes != other->least_votes;
}

static enum hidden
hidden_find(uint32_t asked_id, uint32_t starting)
{
	const struct vq *vq = engine_of(asked_id);

	EACH(id, starting) {
		if (has_hidden_disk(vq, id))
			return HIDDEN_DISK;
	}
	EACH(id, world_members()) {
		if (has_hidden_setting(vq, id))
			return HIDDEN_SETTING;
	}
	return HIDDEN_NOTHING;
}

/* --- questions --- */

/* What the asked node reports to its programs, or the lowest member if it has left. */
static struct cs_quorum
quorum_seen(uint32_t asked_id)
{
	const uint32_t members = world_members();

	if (members == 0)
		return (struct cs_quorum) { .quorate = false };
	return node_of(node_of(asked_id)->up ? asked_id
	    : (uint32_t) __builtin_ctz(members))->quorum;
}

static bool
came_true(const struct vq_wire_prediction *answer, bool is_quorate)
{
	if (answer->verdict == VQ_VERDICT_WITNESS)
		return is_quorate ? world.half_won : world.half_lost;
	if (answer->verdict == VQ_VERDICT_DEVICE)
		return is_quorate == world.helps;
	return is_quorate == (answer->verdict == VQ_VERDICT_YES);
}

static void
judge(bool is_right, enum hidden hidden, const char *what)
{
	asked[hidden]++;
	wrong[hidden] += !is_right;
	if (!is_right)
		printf(hidden == HIDDEN_NOTHING ? "FAILED seed %lu: VIOLATED prediction: %s\n"
		    : "exempt seed %lu: %s\n", seed, what);
}

static void
answer_compare(const struct vq_wire_prediction *answer, uint32_t asked_id, enum hidden hidden)
{
	const struct cs_quorum seen = quorum_seen(asked_id);
	const bool has_numbers = world.helps && !world.half_lost && !world.votes_differed
	    && world_members() != 0;
	const bool numbers_differ = has_numbers
	    && (answer->votes != seen.total_votes || answer->needed != seen.quorum_votes);

	cs_assert(answer->reply.error == CS_OK);
	TRACE("  predicted %s, %u of %u; seen %d, %u of %u\n", verdicts[answer->verdict],
	    answer->votes, answer->needed, seen.quorate, seen.total_votes, seen.quorum_votes);
	answers[answer->verdict][seen.quorate]++;
	if (came_true(answer, seen.quorate))
		judge(!numbers_differ || hidden != HIDDEN_NOTHING, hidden, "the numbers");
	else
		judge(false, hidden, verdicts[answer->verdict]);
}

static void
question_send(uint32_t asked_id, const char *steps)
{
	world.half_won = world.half_lost = world.was_inquorate = world.votes_differed = false;
	world_request(asked_id, VQ_CALL_PREDICT, steps, strlen(steps) + 1);
	cs_assert(world.reply.reply.error == CS_OK);
}

static void
steps_ask(uint32_t asked_id)
{
	const size_t count = below(2) == 0 ? 1 : below(STEPS_MAX + 1);
	struct text text = TEXT_NEW(VQ_SPEC_BYTES);
	uint32_t starting = 0, members = world_members();
	struct step step[STEPS_MAX];
	enum hidden hidden;

	for (size_t i = 0; i < count; i++) {
		step[i] = step_draw(asked_id, i == 0, &text);
		if (step[i].action == VQ_DO_JOIN)
			starting |= step[i].ids & ~members;
		else
			members &= step[i].ids != 0 ? ~step[i].ids : file_nodes(&step[i].file);
	}
	TRACE("node %u is asked:%s\n", asked_id, text.str);
	hidden = hidden_find(asked_id, starting);
	question_send(asked_id, text.str);
	for (size_t i = 0; i < count; i++)
		step_perform(&step[i]);
	answer_compare(&world.reply, asked_id, hidden);
}

static void
start_ask(void)
{
	const uint32_t listed = file_nodes(&world.newest);
	const struct step step = { VQ_DO_START, below(3) == 0 ? some_of(listed) : listed,
	    world.newest };
	struct text text = TEXT_NEW(VQ_SPEC_BYTES);
	struct vq_wire_prediction answer;

	step_write(&step, /* has_file= */ true, &text);
	TRACE("no node is asked:%s\n", text.str);
	answer = vq_predict(nullptr, text.str);
	step_perform(&step);
	answer_compare(&answer, one_of(step.ids), HIDDEN_NOTHING);
}

static void
crash_ask(uint32_t asked_id)
{
	const uint32_t ids = some_of(world_members()), count = (uint32_t) __builtin_popcount(ids);
	const struct vq *vq = engine_of(asked_id);
	const bool lacks_witness = vq_witness_file(vq) != 0 && vq->claim.head.id == 0;
	const enum hidden hidden = lacks_witness ? HIDDEN_SETTING : hidden_find(asked_id, 0);
	const struct vq_wire_prediction *answer = &world.reply;
	bool is_vital = false, is_covered, survives;

	question_send(asked_id, "");
	is_covered = quorum_seen(asked_id).quorate
	    && (count == 1 || count <= answer->failures_borne);
	for (size_t i = 0; i < answer->vital_count; i++)
		is_vital |= ids == 1u << answer->vital[i];
	TRACE("node %u bears %u failures; %x crash\n", asked_id, answer->failures_borne, ids >> 1);
	world_stop(ids, /* is_clean= */ false);
	if (!is_covered)
		return;
	survives = quorum_seen(asked_id).quorate;
	crashes[survives]++;
	/* Quorum that was lost can return when the tie breaker has moved. */
	judge(is_vital ? world.was_inquorate || !survives : survives, hidden,
	    is_vital ? "vital" : "failures_borne");
}

/* --- histories --- */

static void
event_play(uint32_t id)
{
	const uint32_t kind = below(16), other = one_of(world.ids);

	if (kind == 0) {
		const struct vq_wire_node ask = { other, below(4) };

		TRACE("node %u: -v %u -n %u\n", id, ask.votes, other);
		world_request(id, VQ_CALL_VOTES, &ask, sizeof ask);
	} else if (kind <= 2) {
		const struct vq_wire_number ask = { .number = other + below(2) };

		TRACE("node %u: -e %u\n", id, ask.number);
		world_request(id, VQ_CALL_EXPECTED, &ask, sizeof ask);
	} else if (kind == 3) {
		world.helps = below(3) != 0;
		TRACE("time passes; device and witness work: %d\n", world.helps);
		world_settle();
		cluster_wait(&world.cluster, engine_of(id)->settings.last_man_standing
		    ? WINDOW_MS * MS_NS : 11 * SEC_NS);
		world_settle();
	} else if (kind <= 5) {
		crash_ask(id);
	} else {
		steps_ask(id);
	}
}

static void
history_play(bool verbose)
{
	static const uint32_t sizes[] = { 2, 2, 2, 3, 3, 3, 4, 4, 4, 5, 6, 10 };
	uint32_t listed;

	world_begin(seed, verbose);
	listed = (2u << sizes[below(sizeof sizes / sizeof sizes[0])]) - 2;
	world.ids = listed | listed << 1;
	world.helps = below(4) != 0;
	world.newest = file_draw(listed);
	start_ask();
	for (uint32_t i = 0; i < EVENTS; i++) {
		if (world_members() == 0) {
			TRACE("all nodes start\n");
			world_start(file_nodes(&world.newest), &world.newest);
		}
		event_play(one_of(world_members()));
	}
	world_end();
}

int
main(int argc, char **argv)
{
	static const char *const hiddens[] = { "all is known", "another disk", "other settings" };
	const unsigned long first = argc == 3 ? strtoul(argv[1], nullptr, 10) : 1;
	const unsigned long count = argc == 3 ? strtoul(argv[2], nullptr, 10) : SAMPLE;
	bool is_complete = true;

	(void) setvbuf(stdout, nullptr, _IOLBF, 0);
	for (seed = first; seed - first < count; seed++)
		history_play(count == 1);
	for (size_t i = 0; i < 4; i++) {
		printf("%s: %lu with quorum, %lu without\n", verdicts[i], answers[i][1],
		    answers[i][0]);
		is_complete &= answers[i][i != VQ_VERDICT_NO] > 0;
	}
	printf("crashes: %lu with quorum, %lu without\n", crashes[1], crashes[0]);
	for (size_t i = 0; i < HIDDEN_COUNT; i++)
		printf("%s: %lu answers, %lu wrong\n", hiddens[i], asked[i], wrong[i]);
	return wrong[HIDDEN_NOTHING] > 0 || (count >= SAMPLE && !is_complete);
}
