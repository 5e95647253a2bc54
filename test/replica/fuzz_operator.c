/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A seeded fuzzer for all that corosync-replicatool and its end in the library read: questions,
 * reports and backups.  The argument is the number of seeds.
 */
#include "lib/replica/core/parts.h"
#include "lib/replica/core/operator.h"
#include "test/fuzz/input.h"
#include "tools/replicatool/replicatool.h"

#define DATA_BYTES	4u

static struct core core;
static struct answers answers = { .id = 1 };
static uint64_t now_ns, done_count[OPERATOR_WRITE + 2];

static uint64_t
below(uint64_t limit)
{
	return (uint64_t) random() % limit;
}

static uint64_t
number_pick(void)
{
	return below(8) > 0 ? below(DATA_BYTES) : (UINT64_MAX - below(4)) >> below(64);
}

/* The copy has the exact size, so that a sanitizer sees each read beyond it. */
static uint8_t *
copy_cut(const void *data, size_t *len)
{
	uint8_t *copy;

	*len = below(4) > 0 ? *len : (size_t) below(*len + 1);
	copy = malloc(*len + (*len == 0));
	FUZZ_REQUIRE(copy != nullptr);
	return memcpy(copy, data, *len);
}

static void *
small_alloc(size_t bytes)
{
	return bytes <= UINT16_MAX ? calloc(1, bytes + (bytes == 0)) : nullptr;
}

static void
small_free(void *data, __attribute__((unused)) size_t bytes)
{
	free(data);
}

/* The replica is alone, and some of its commands fail. */
static void
core_run(void)
{
	static uint8_t message[WIRE_BYTES_MAX];
	struct job job;
	size_t len;

	if (below(8) == 0)
		(void) core_submit(&core, "x", 1, NEVER, nullptr);
	for (uint64_t i = below(8); i > 0; i--) {
		(void) core_tick(&core, now_ns += MS_NS);
		if ((len = core_output(&core, message, now_ns)) > 0)
			core_deliver(&core, 1, 1, message, len, now_ns);
		if (!core_job(&core, &job, now_ns))
			continue;
		core_job_end(&core, &job, job.kind == JOB_APPLY && job.data != nullptr && below(2));
		if (job.kind == JOB_SNAPSHOT)
			core_snapshot_made(&core, small_alloc(DATA_BYTES), DATA_BYTES, now_ns);
	}
}

/* A replica that is late with its answer may still carry out the restore. */
static void
late_taker_try(const struct group *group, struct member *member)
{
	const struct member taker = *member;

	*member = (struct member) { .nodeid = taker.nodeid, .pid = taker.pid };
	FUZZ_REQUIRE(restore_outcome(group, &taker) == RESTORED_NOT_YET);
	*member = taker;
}

static void
orders_try(struct group *group, struct member *member)
{
	const bool chosen = below(2) == 0, force = below(2) == 0;

	member->says[below(REPORT_WORDS)] = number_pick();
	(void) backup_refusal(group, member, chosen, force);
	(void) restart_refusal(group, member, chosen, force);
	(void) restore_refusal(group, &(struct backup) { .name = "name" }, force);
	(void) restore_outcome(group, member);
	late_taker_try(group, member);
	if (failure_find(group) != nullptr
	    && skip_refusal(group, failure_find(group), false) == nullptr)
		FUZZ_REQUIRE(skip_refusal(group, failure_find(group), true) == nullptr);
}

static void
report_try(struct group *group)
{
	size_t len = answers.len;
	uint8_t *data = copy_cut(answers.data, &len);

	if (below(2) == 0)
		*(below(2) == 0 ? &answers.head.total : &answers.head.offset) = number_pick();
	group_report_add(group, (uint32_t) below(4), (uint32_t) below(4), &answers.head, data, len);
	FUZZ_REQUIRE(group->count <= 16 && group->voter_count <= REPLICA_COUNT_MAX);
	FUZZ_REQUIRE((group_best(group) != nullptr) == (group->count > 0));
	if (group->count > 0)
		orders_try(group, &group->member[below(group->count)]);
	free(data);
}

static void
question_try(struct group *group)
{
	const uint64_t type = below(OPERATOR_WRITE + 2);
	struct operator_head head[2] = { { .format = OPERATOR_FORMAT, .type = type,
	    .replica = below(8) > 0, .origin = core.origin, .position = number_pick(),
	    .serial = below(2), .offset = number_pick(), .total = number_pick(),
	    .error = number_pick() } };
	size_t len = sizeof *head + (size_t) below(DATA_BYTES);
	uint8_t *message;

	operator_words_copy(head, head, sizeof head);
	message = copy_cut(head, &len);
	order_note(&core, 1, 1, message, len);
	if (answer_make(&answers, &core, message, len, now_ns)) {
		done_count[type] += answers.head.error == CS_OK;
		FUZZ_REQUIRE(answers.upload.filled <= answers.upload.total);
		report_try(group);
	}
	free(message);
}

static void
backup_try(void)
{
	struct {
		struct backup head;
		uint64_t state, sum;
	} good = { { { .format = htole64(BACKUP_FORMAT), .bytes = htole64(8) }, "name" },
	    number_pick(), 0 };
	struct backup head;
	size_t len = sizeof good;
	uint8_t *file;

	good.sum = htole64(backup_sum(0, &good, sizeof good - sizeof good.sum));
	file = copy_cut(&good, &len);
	for (uint64_t i = below(3); i > 0 && len > 0; i--)
		file[below(len)] = (uint8_t) random();
	FUZZ_REQUIRE((backup_check(&head, file, len) == nullptr)
	    == (len == sizeof good && memcmp(file, &good, len) == 0));
	free(file);
}

int
main(int argc, char **argv)
{
	static struct group group;
	const unsigned long seed_count = argc > 1 ? strtoul(argv[1], nullptr, 10) : 500;

	FUZZ_REQUIRE(backup_sum(0, "123456789", 9) == UINT64_C(0x995dc9bbdf1939fa));
	for (unsigned int seed = 1; seed <= seed_count; seed++) {
		srandom(seed);
		group.count = 0;
		core_init(&core, &(struct core_settings) { .id = seed, .lease_ns = SEC_NS,
		    .piece_bytes = 32, .log_bytes_max = UINT16_MAX, .snapshot_alloc = small_alloc,
		    .snapshot_free = small_free });
		core_connected(&core, 1, 1, false);
		core_cluster(&core, true);
		core_members(&core, 1, now_ns);
		for (int i = 0; i < 100; i++) {
			core_run();
			question_try(&group);
			backup_try();
		}
		snapshot_drop(&core, &answers.upload);
		core_free(&core);
	}
	for (size_t type = OPERATOR_STATUS; type <= OPERATOR_WRITE; type++)
		FUZZ_REQUIRE(done_count[type] > 0);
	return 0;
}
