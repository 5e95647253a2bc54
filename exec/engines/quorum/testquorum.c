/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A quorum provider for tests of programs: this node has quorum while the key quorum.quorate is 1.
 * Each node has a key of its own, so nothing prevents two partitions with quorum.
 *
 *	quorum {
 *		provider: testquorum
 *		quorate: 1
 *	}
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <corosync/engine/engine.h>

#define PROVIDER	"testquorum"
#define KEY		"quorum.quorate"

struct testquorum {
	struct cs_host *host;
	const struct cs_host_ops *ops;
	struct cs_ring_id ring;
};

/* Files have text, and clients set numbers: all but "0" and zero means yes. */
static bool
value_is_true(const struct cs_value *value)
{
	const uint8_t *bytes = value->data;
	uint8_t any = 0;

	if (value->type == CS_VALUE_STRING)
		return value->len > 1 && strcmp(value->data, "0") != 0
		    && strcmp(value->data, "no") != 0;
	for (size_t i = 0; i < value->len; i++)
		any |= bytes[i];
	return any != 0;
}

static void
result_set(struct testquorum *test, const struct cs_value *value)
{
	const struct cs_quorum quorum = {
		.size = sizeof quorum, .provider = PROVIDER, .ring = test->ring,
		.quorate = value_is_true(value),
	};

	test->ops->quorum_set(test->host, &quorum);
}

static void
key_read(struct testquorum *test)
{
	struct cs_value value;

	if (test->ops->store(test->host)->get(test->host, KEY, &value) < 0)
		value = (struct cs_value) { .type = CS_VALUE_NONE };
	result_set(test, &value);
}

static int
test_init(struct cs_host *host, void **ret_instance)
{
	const struct cs_host_ops *ops = cs_host_ops(host);
	const struct cs_store_ops *store = ops->store(host);
	struct testquorum *test;
	struct cs_value value;
	uint64_t track_id;
	int r;

	if (store->get(host, "quorum.provider", &value) < 0 || value.type != CS_VALUE_STRING
	    || strcmp(value.data, PROVIDER) != 0)
		return -ENOTSUP;
	test = calloc(1, sizeof *test);
	if (test == nullptr)
		return -ENOMEM;
	test->host = host;
	test->ops = ops;
	r = store->track(host, KEY, CS_STORE_ALL_EVENTS, &track_id);
	if (r < 0) {
		free(test);
		return r;
	}
	key_read(test);
	*ret_instance = test;
	return 0;
}

static void
test_changed(void *instance, const struct cs_store_change *change)
{
	struct testquorum *test = instance;

	result_set(test, &change->new_value);
	test->ops->log(test->host, LOG_NOTICE, "The key %s has changed: this node %s.", KEY,
	    value_is_true(&change->new_value) ? "has quorum" : "has no quorum");
}

static void
test_confchg(void *instance, const struct cs_configuration *configuration)
{
	struct testquorum *test = instance;

	if (configuration->kind != CS_CONFIG_REGULAR)
		return;
	test->ring = configuration->ring;
	key_read(test);
}

/* --- it has neither messages nor clients --- */

static void
test_deliver(void *, uint32_t, uint64_t, const void *, size_t)
{
}

static int
test_conn_open(void *, struct cs_conn *)
{
	return -EACCES;
}

static void
test_conn_close(void *, struct cs_conn *)
{
}

static void
test_request(void *, struct cs_conn *, const struct cs_request *)
{
}

__attribute__((visibility("default"))) extern const struct cs_engine cs_engine_descriptor;
const struct cs_engine cs_engine_descriptor = {
	.abi = CS_ENGINE_ABI_2,
	.size = sizeof(struct cs_engine),
	.flags = CS_ENGINE_ALWAYS | CS_ENGINE_LOCAL,
	.service_id = 0x110,
	.version = 1,
	.name = "testquorum",
	.description = "quorum provider for tests",
	.subsystem = "TEST",
	.init = test_init,
	.exit = free,
	.conn_open = test_conn_open,
	.conn_close = test_conn_close,
	.request = test_request,
	.deliver = test_deliver,
	.confchg = test_confchg,
	.changed = test_changed,
};
