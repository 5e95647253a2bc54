/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <string.h>

#include "exec/store/store.h"
#include "test/support/cmap_daemon.h"
#include "test/support/libcheck.h"
#include "test/support/mock_daemon.h"

static struct kv *store;
static struct kv_owner statistics_owner;
static uint64_t calls;
static pid_t daemon_pid;

static int
statistic_get(void *, const char *key, struct cs_value *ret_value)
{
	if (strcmp(key, "stats.test.fixed") == 0) {
		*ret_value = (struct cs_value) { CS_VALUE_STRING, "fixed", sizeof "fixed" };
		return 0;
	}
	if (strcmp(key, "stats.test.calls") != 0)
		return -ENOENT;
	calls++;
	*ret_value = (struct cs_value) { CS_VALUE_UINT64, &calls, sizeof calls };
	return 0;
}

static int
statistic_next(void *instance, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	static const char *const keys[] = { "stats.test.calls", "stats.test.fixed" };

	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		if (strcmp(keys[i], after) > 0) {
			*ret_key = keys[i];
			return statistic_get(instance, keys[i], ret_value);
		}
	return -ENOENT;
}

static const struct cs_provider statistics = {
	.size = sizeof statistics, .get = statistic_get, .next = statistic_next,
};

static void
store_fill(void)
{
	static uint8_t large[LARGE_BYTES];
	const struct cs_value value = { CS_VALUE_BINARY, large, sizeof large };

	for (size_t i = 0; i < sizeof large; i += 7)
		large[i] = 7;
	ck_assert_int_eq(kv_set(store, KV_DAEMON, "engine.large", &value), 0);
	ck_assert_int_eq(kv_set_u32(store, "totem.version", 2), 0);
	ck_assert_int_eq(kv_set_text(store, "totem.cluster_name", "test"), 0);
	ck_assert_int_eq(kv_set_text(store, "totem.interface.0.bindnetaddr", "10.0.0.1"), 0);
	ck_assert_int_eq(kv_set_text(store, "totem.interface.1.bindnetaddr", "10.1.0.1"), 0);
	ck_assert_int_eq(kv_set_u32(store, "runtime.config.totem.token", 1000), 0);
	ck_assert_int_eq(kv_protect(store, "totem."), 0);
	ck_assert_int_eq(kv_protect(store, "runtime.config."), 0);
	ck_assert_int_eq(kv_provide(store, &statistics_owner, "stats.test.", &statistics), 0);
}

static void
store_report(void *)
{
	while (kv_report(store))
		;
}

static void
host_prepare(struct cs_host *host)
{
	mock_store_attach(host, store);
}

void
cmap_daemon_start(size_t client_bytes_max)
{
	static const struct mock_daemon daemon = {
		.service = "cmap", .backlog_bytes_max = 1024 * 1024, .grace_ns = 1000000000,
		.prepare = host_prepare, .turned = store_report, .answering = store_report,
	};

	store = kv_new(client_bytes_max);
	ck_assert_ptr_nonnull(store);
	store_fill();
	daemon_pid = mock_daemon_start(&daemon);
	store = kv_free(store);		/* the daemon has its own copy */
}

void
cmap_daemon_stop(void)
{
	mock_daemon_stop(daemon_pid);
}
