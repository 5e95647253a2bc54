/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks the rules of exec/address/plan.h on random machines, hosts files and resolvers.
 *
 * Machine I has 10.N.0.(20 + I) in the networks 1 and 2, which connect all machines, and perhaps
 * fd0N::(20 + I), a floating address and a bridge for containers.  PLAN_SEEDS in the environment
 * sets the number of seeds.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/address/plan_file.h"
#include "exec/base/prng.h"
#include "test/support/libcheck.h"

#define NODES		4u
#define REQUIRE(c)	do { if (!(c)) ck_abort_msg("seed %u: %s", seed, #c); } while (0)

enum own_name { OWN_AS_OTHERS, OWN_LOOPBACK, OWN_BOTH, OWN_MYHOSTNAME, OWN_KINDS };

struct host {
	struct machine machine;
	bool has_v6, publishes_v6;
	bool has_old_hosts;	/* its hosts file lacks the IPv6 addresses of the others */
	unsigned int floating;	/* the last byte of that address, or 0 */
	enum { PUBLISH_PRIMARY, PUBLISH_BOTH, PUBLISH_FLOATING } publishes;
	enum own_name own_name;
	struct resolve_answer answers[NODES];
	struct plan plan;
};

static struct host hosts[NODES];
static struct config files[3];		/* by the number of their network */
static size_t count;
static struct prng prng;
static unsigned int seed;
static char why[LOCAL_WHY_MAX];

static unsigned int
draw(unsigned int limit)
{
	return (unsigned int) prng_below(&prng, limit);
}

static struct net_address
literal(const char *text)
{
	struct net_address address;

	REQUIRE(resolve_numeric(text, CONFIG_IP_64, &address));
	return address;
}

static struct net_address
address_in(bool v6, unsigned int network, size_t last)
{
	char text[64];

	(void) snprintf(text, sizeof text, v6 ? "fd0%u::%zu" : "10.%u.0.%zu", network, last);
	return literal(text);
}

/* --- the world ------------------------------------------------------------------------------- */

static void
ours_add(struct machine *machine, const char *interface, struct net_address address,
    unsigned int bits)
{
	struct machine_address *ours = &machine->address[machine->count++];

	*ours = (struct machine_address) { address, bits, .running = true,
	    .loopback = strcmp(interface, "lo") == 0 };
	(void) snprintf(ours->interface, sizeof ours->interface, "%s", interface);
}

static void
host_draw(struct host *host, unsigned int index, bool has_v6)
{
	struct machine *machine = &host->machine;

	host->has_v6 = has_v6 && draw(8) != 0;
	host->publishes_v6 = has_v6 && draw(4) != 0;
	host->has_old_hosts = draw(4) == 0;
	host->floating = draw(2) == 0 ? 0 : 10 + 20 * draw(2) + index;
	host->publishes = host->floating != 0 && draw(2) == 0 ? draw(3) : PUBLISH_PRIMARY;
	host->own_name = draw(OWN_KINDS);
	machine->count = 0;
	(void) snprintf(machine->host_name, sizeof machine->host_name, "host%u", index);
	ours_add(machine, "lo", literal("127.0.0.1"), 8);
	if (draw(2) == 0)
		ours_add(machine, "docker0", literal("10.0.0.1"), 16);
	for (unsigned int network = 1; network <= 2; network++) {
		const char *name = network == 1 ? "eth1" : "eth2";

		ours_add(machine, name, address_in(false, network, 20 + index), 24);
		if (host->floating != 0)
			ours_add(machine, name, address_in(false, network, host->floating), 24);
		if (host->has_v6 && host->floating != 0)
			ours_add(machine, name, address_in(true, network, host->floating), 64);
		if (host->has_v6)
			ours_add(machine, name, address_in(true, network, 20 + index), 64);
	}
	if (draw(2) == 0)
		ours_add(machine, "eth1", literal("fe80::5"), 64);
}

static void
file_draw(unsigned int network)
{
	struct config *file = &files[network];

	file->node_id = CONFIG_UNSET;
	file->links = 1;
	file->node_count = count;
	file->ip_version = network == 1 ? draw(3) : files[1].ip_version;
	file->inherited_port = draw(4) == 0 ? 6000 : 0;
	for (unsigned int i = 0; i < count; i++) {
		struct config_node *node = &file->nodes[i];

		*node = (struct config_node) { .node_id = i + 1, .port = 5405 };
		(void) snprintf(node->name, sizeof node->name, "host%u", i);
		(void) snprintf(node->address[0], sizeof node->address[0],
		    draw(6) == 0 ? "10.%u.0.%u" : "net%u-%u", network, 20 + i);
	}
}

/* False: all seeds have been used. */
static bool
world_next(void)
{
	const char *limit = getenv("PLAN_SEEDS");
	bool has_v6;

	prng.state = ++seed;
	count = 2 + draw(NODES - 1);
	has_v6 = draw(2) == 0;
	for (unsigned int i = 0; i < count; i++)
		host_draw(&hosts[i], i, has_v6);
	file_draw(1);
	file_draw(2);
	return seed <= (limit != nullptr ? strtoul(limit, nullptr, 10) : 2000);
}

/* The order of the addresses is random. */
static void
answer_add(struct resolve_answer *answer, struct net_address address)
{
	const size_t at = draw((unsigned int) answer->count + 1);

	answer->address[answer->count++] = answer->address[at];
	answer->address[at] = address;
}

static void
name_resolve(struct host *asker, unsigned int network, size_t index)
{
	const struct host *host = &hosts[index];
	const enum own_name kind = host == asker ? host->own_name : OWN_AS_OTHERS;
	struct resolve_answer *answer = &asker->answers[index];

	answer->count = resolve_numeric(files[network].nodes[index].address[0], CONFIG_IP_64,
	    &answer->address[0]);
	if (answer->count > 0)
		return;
	for (size_t i = 1; kind == OWN_MYHOSTNAME && i < host->machine.count; i++)
		answer_add(answer, host->machine.address[i].address);
	if (kind == OWN_LOOPBACK || kind == OWN_BOTH)
		answer_add(answer, literal("127.0.1.1"));
	if (kind == OWN_LOOPBACK || kind == OWN_MYHOSTNAME)
		return;
	if (host->publishes != PUBLISH_FLOATING)
		answer_add(answer, address_in(false, network, 20 + index));
	if (host->publishes != PUBLISH_PRIMARY)
		answer_add(answer, address_in(false, network, host->floating));
	if (host->publishes_v6 && !asker->has_old_hosts)
		answer_add(answer, address_in(true, network, 20 + index));
}

static struct plan_input
input_of(struct host *host, unsigned int network)
{
	for (size_t i = 0; i < count; i++)
		name_resolve(host, network, i);
	return (struct plan_input) { &files[network], &host->machine, { host->answers },
	    .answered = 1 };
}

static void
all_start(void)
{
	for (size_t i = 0; i < count; i++) {
		const struct plan_input input = input_of(&hosts[i], 1);

		REQUIRE(plan_make(&input, &hosts[i].plan, why) == 0);
		REQUIRE(hosts[i].plan.node_id == i + 1 && hosts[i].plan.link[0].count > 0);
	}
}

/* --- the rules ------------------------------------------------------------------------------- */

static const struct net_address *
chosen(const struct plan *plan)
{
	return &plan->link[0].local[0].address;
}

static bool
has_path(unsigned int network, size_t from, size_t to, struct net_path path)
{
	struct net_path paths[NET_PATHS_MAX];
	size_t left = plan_paths(&files[network], hosts[from].answers, &hosts[from].plan.link[0],
	    to, paths);

	while (left > 0 && !net_path_equal(&paths[left - 1], &path))
		left--;
	return left > 0;
}

/* Both know a path between two of their sockets in that network. */
static bool
meet(unsigned int network, size_t a, size_t b)
{
	const struct plan_link *one = &hosts[a].plan.link[0], *other = &hosts[b].plan.link[0];

	for (size_t i = 0; i < one->count * other->count; i++) {
		const struct net_address x = one->local[i / other->count].address;
		const struct net_address y = other->local[i % other->count].address;

		if (machine_same_network(&x, &y, 16)
		    && has_path(network, a, b, (struct net_path) { x, y })
		    && has_path(network, b, a, (struct net_path) { y, x }))
			return true;
	}
	return false;
}

static void
all_meet(unsigned int network)
{
	for (size_t a = 0; a < count; a++)
		for (size_t b = 0; b < a; b++)
			REQUIRE(meet(network, a, b));
}

START_TEST(nodes_that_could_meet_do)
{
	for (seed = 0; world_next();) {
		all_start();
		all_meet(1);
	}
}
END_TEST

/* The name of machine 0 also has the floating address of machine 1, whose host name is no help. */
START_TEST(floating_address_of_another_name)
{
	for (seed = 0; world_next();) {
		const bool is_drawn = hosts[1].floating != 0 && hosts[1].own_name == OWN_AS_OTHERS
		    && hosts[1].publishes == PUBLISH_PRIMARY
		    && files[1].nodes[0].address[0][0] == 'n';

		if (!is_drawn)
			continue;
		hosts[1].machine.host_name[0] = 'x';
		for (size_t i = 0; i < count; i++) {
			const struct plan_input input = input_of(&hosts[i], 1);

			if (i > 0)
				answer_add(hosts[i].answers,
				    address_in(false, 1, hosts[1].floating));
			REQUIRE(plan_make(&input, &hosts[i].plan, why) == 0);
			REQUIRE(hosts[i].plan.node_id == i + 1);
		}
		all_meet(1);
	}
}
END_TEST

/* A1 and A2, in any order of the answers */
START_TEST(own_address_is_steady)
{
	static struct plan again;

	for (seed = 0; world_next();) {
		struct host *host = &hosts[0];
		const struct plan_input input = input_of(host, 1);
		const struct net_address *own = chosen(&host->plan);
		const struct plan_link *link = &host->plan.link[0];
		struct net_address written;
		const bool is_literal = resolve_numeric(files[1].nodes[0].address[0], CONFIG_IP_64,
		    &written);

		REQUIRE(plan_make(&input, &again, why) == 0);
		all_start();
		REQUIRE(net_address_equal(own, chosen(&again)) && resolve_port(own) == 5405);
		for (size_t i = 0; is_literal && i < link->count; i++)
			REQUIRE(net_address_same_host(&link->local[i].address, &written));
		/* The guess for a loopback name stays that of 0.4.0, the lowest in IPv6. */
		for (int v6 = 0; v6 < (host->own_name == OWN_LOOPBACK ? 1 : 2); v6++) {
			const struct net_address floating = address_in(v6, 1, host->floating);

			REQUIRE(host->publishes == PUBLISH_FLOATING
			    || !net_address_same_host(own, &floating));
		}
	}
}
END_TEST

/* The path that 0.4.0 takes.  False: it has none. */
static bool
released_path(size_t from, size_t to, struct net_path *ret_path)
{
	const struct plan_input input = input_of(&hosts[from], 1);
	const uint16_t port = files[1].inherited_port != 0 ? files[1].inherited_port : 5405;
	struct local_found found;

	if (local_find(&files[1], input.machine, input.answers, 1, &found, why) < 0
	    || !local_peer(&files[1], input.answers[0], &found, to, &ret_path->remote))
		return false;
	ret_path->local = found.address;
	resolve_port_set(&ret_path->local, port);
	resolve_port_set(&ret_path->remote, port);
	return true;
}

/* A3 */
START_TEST(upgrade_keeps_working_paths)
{
	unsigned int fallback_count = 0;

	for (seed = 0; world_next();) {
		struct net_path there, back;

		all_start();
		if (!released_path(0, 1, &there) || !released_path(1, 0, &back)
		    || !net_address_equal(&there.local, &back.remote))
			continue;
		REQUIRE(has_path(1, 0, 1, there));
		fallback_count += !net_address_same_host(&there.local, chosen(&hosts[0].plan));
	}
	ck_assert_uint_gt(fallback_count, 0);
}
END_TEST

/* Makes the host's plan anew, and requires the same of `corosync -t` unless the node is alone. */
static void
replan(struct host *host, struct plan_input input, bool is_alone)
{
	static struct plan before, predicted;
	static struct plan_file stored;
	char text[4096];
	FILE *file = fmemopen(text, sizeof text, "w+");

	before = host->plan;
	input.used_config = &files[1];
	input.used = &before;
	input.is_alone = is_alone;
	REQUIRE(plan_make(&input, &host->plan, why) == 0);
	plan_file_print(file, &(struct plan_view) { &files[1], &before, { host->answers } });
	rewind(file);
	stored.config.node_count = stored.plan.link[0].count = 0;
	memset(stored.answers[0], 0, sizeof host->answers);
	REQUIRE(plan_file_read(file, &stored));
	(void) fclose(file);
	input.used_config = &stored.config;
	input.used = &stored.plan;
	REQUIRE(plan_make(&input, &predicted, why) == 0);
	REQUIRE(is_alone || net_address_equal(chosen(&predicted), chosen(&host->plan)));
}

/* A4 */
START_TEST(reload_chooses_as_a_start)
{
	static struct plan fresh;

	for (seed = 0; world_next();) {
		all_start();
		for (struct host *host = hosts; host < hosts + count; host++) {
			const struct net_address before = *chosen(&host->plan);
			struct plan_input input;

			host->own_name = draw(OWN_KINDS);
			host->has_old_hosts = draw(2) == 0;
			replan(host, input_of(host, 1), /* is_alone= */ draw(2) == 0);
			REQUIRE(net_address_equal(chosen(&host->plan), &before));
			input = input_of(host, 2);
			REQUIRE(plan_make(&input, &fresh, why) == 0);
			replan(host, input, /* is_alone= */ false);
			REQUIRE(net_address_equal(chosen(&host->plan), chosen(&fresh)));
		}
		all_meet(2);
	}
}
END_TEST

/* A5 */
START_TEST(late_names_revise_a_lone_node)
{
	unsigned int revised_count = 0;

	for (seed = 0; world_next();) {
		const bool is_alone = draw(2) == 0;
		struct net_address right, early;
		struct plan_input input;

		all_start();
		right = *chosen(&hosts[0].plan);
		input = input_of(&hosts[0], 1);
		for (size_t i = 1; i < count; i++)
			if (files[1].nodes[i].address[0][0] == 'n' && draw(4) != 0)
				hosts[0].answers[i].count = 0;
		if (plan_make(&input, &hosts[0].plan, why) == -EAGAIN)
			continue;
		early = *chosen(&hosts[0].plan);
		replan(&hosts[0], input_of(&hosts[0], 1), is_alone);
		REQUIRE(net_address_equal(chosen(&hosts[0].plan),
		    is_alone || early.len == 0 ? &right : &early));
		revised_count += is_alone && early.len != 0 && !net_address_equal(&early, &right);
		all_meet(1);
	}
	ck_assert_uint_gt(revised_count, 0);
}
END_TEST

/* A5 */
START_TEST(single_node_leaves_loopback)
{
	for (seed = 0; world_next();) {
		struct plan_input input;

		hosts[0].own_name = OWN_LOOPBACK;
		memcpy(files[2].nodes[0].address[0], "host0", sizeof "host0");
		files[1].nodes[0] = files[2].nodes[0];
		files[1].node_count = 1;
		input = input_of(&hosts[0], 1);
		REQUIRE(plan_make(&input, &hosts[0].plan, why) == 0);
		REQUIRE(machine_is_loopback(chosen(&hosts[0].plan)));
		replan(&hosts[0], input_of(&hosts[0], 2), /* is_alone= */ true);
		REQUIRE(!machine_is_loopback(chosen(&hosts[0].plan)));
		for (size_t i = 1; i < count; i++) {
			input = input_of(&hosts[i], 2);
			REQUIRE(plan_make(&input, &hosts[i].plan, why) == 0);
		}
		all_meet(2);
	}
}
END_TEST

/* A6.  The lowest IPv4 address of a name is its id, even if that one floats. */
START_TEST(derived_ids_stay)
{
	for (seed = 0; world_next();) {
		struct plan_input input;

		hosts[0].own_name = OWN_AS_OTHERS;
		for (size_t i = 0; i < count; i++) {
			files[1].nodes[i].node_id = CONFIG_UNSET;
			files[2].nodes[i] = files[1].nodes[i];
		}
		input = input_of(&hosts[0], 1);
		REQUIRE(plan_make(&input, &hosts[0].plan, why) == 0);
		for (size_t i = 0; i < count; i++) {
			const struct host *host = &hosts[i];
			const bool floats = files[1].nodes[i].address[0][0] == 'n'
			    && (host->publishes == PUBLISH_FLOATING
			    || (host->publishes == PUBLISH_BOTH && host->floating < 20));

			files[1].nodes[i].node_id = 0x0a010000 + (floats ? host->floating : 20 + i);
			REQUIRE(hosts[0].plan.ids[i] == files[1].nodes[i].node_id);
		}
		replan(&hosts[0], input_of(&hosts[0], 2), /* is_alone= */ false);
		for (size_t i = 0; i < count; i++)
			REQUIRE(hosts[0].plan.ids[i] == files[1].nodes[i].node_id);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("plan");
	TCase *tc = tcase_create("plan");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 600);
	tcase_add_test(tc, nodes_that_could_meet_do);
	tcase_add_test(tc, floating_address_of_another_name);
	tcase_add_test(tc, own_address_is_steady);
	tcase_add_test(tc, upgrade_keeps_working_paths);
	tcase_add_test(tc, reload_chooses_as_a_start);
	tcase_add_test(tc, late_names_revise_a_lone_node);
	tcase_add_test(tc, single_node_leaves_loopback);
	tcase_add_test(tc, derived_ids_stay);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
