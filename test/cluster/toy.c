/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * An engine that uses each part of the second edition of the engine interface.  It writes the
 * results into the store, where keys.test reads them.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/engine/engine.h>

#define TIMER_NS	UINT64_C(50000000)

static const char computed[] = "toy.computed.doubled";

struct toy {
	struct cs_host *host;
	const struct cs_host_ops *ops;
	uint32_t members[CS_ENGINE_MEMBERS_MAX];
	size_t member_count;
	bool sent;
	uint32_t expired, doubled;
	uint64_t track_id;
};

static void
note(const struct toy *toy, const char *key, uint32_t number)
{
	const struct cs_value value = { CS_VALUE_UINT32, &number, sizeof number };

	(void) toy->ops->store(toy->host)->set(toy->host, nullptr, key, &value);
}

static int
computed_get(void *instance, const char *key, struct cs_value *ret_value)
{
	struct toy *toy = instance;

	toy->doubled = 2 * toy->expired;
	*ret_value = (struct cs_value) { CS_VALUE_UINT32, &toy->doubled, sizeof toy->doubled };
	return strcmp(key, computed) == 0 ? 0 : -ENOENT;
}

static int
computed_next(void *instance, const char *after, const char **ret_key, struct cs_value *ret_value)
{
	*ret_key = computed;
	return strcmp(after, computed) < 0 ? computed_get(instance, computed, ret_value) : -ENOENT;
}

/* Reads all keys while the engine has no instance yet. */
static void
keys_read(const struct toy *toy)
{
	const struct cs_store_ops *store = toy->ops->store(toy->host);
	const char *key = "";
	struct cs_value value;

	while (store->next(toy->host, "", key, &key, &value) == 0)
		;
}

static int
toy_init(struct cs_host *host, void **ret_instance)
{
	static const struct cs_provider provider = {
		.size = sizeof provider, .get = computed_get, .next = computed_next,
	};
	struct toy *toy = calloc(1, sizeof *toy);

	if (toy == nullptr)
		return -ENOMEM;
	toy->host = host;
	toy->ops = cs_host_ops(host);
	toy->ops->timer(host, toy->ops->now_ns(host) + TIMER_NS);
	(void) toy->ops->store(host)->provide(host, "toy.computed.", &provider);
	keys_read(toy);
	note(toy, "toy.early", (uint32_t) -toy->ops->command(host, CS_COMMAND_LOAD, "other", 5));
	*ret_instance = toy;
	return toy->ops->store(host)->track(host, "ask.", CS_STORE_ALL_EVENTS | CS_STORE_PREFIX,
	    &toy->track_id);
}

static void
toy_exit(void *instance)
{
	free(instance);
}

static void
toy_expire(void *instance)
{
	struct toy *toy = instance;

	note(toy, "toy.expired", ++toy->expired);
	if (toy->expired < 3)
		toy->ops->timer(toy->host, toy->ops->now_ns(toy->host) + TIMER_NS);
}

/* An engine that knows fewer members of the struct gets only those. */
static void
link_note(const struct toy *toy)
{
	struct cs_link_info info = { .mtu = 7 };

	if (toy->ops->node_link(toy->host, 1, 0, &info, offsetof(struct cs_link_info, mtu)) == 0
	    && info.connected && info.mtu == 7)
		note(toy, "toy.linked", info.node_id);
}

static void
toy_changed(void *instance, const struct cs_store_change *change)
{
	const struct toy *toy = instance;
	char key[CS_STORE_KEY_MAX + 8];
	enum cs_command command = strcmp(change->key, "ask.load") == 0 ? CS_COMMAND_LOAD
	    : CS_COMMAND_UNLOAD;

	if (strcmp(change->key, "ask.load") == 0 || strcmp(change->key, "ask.unload") == 0) {
		note(toy, "toy.answer", (uint32_t) -toy->ops->command(toy->host, command,
		    change->new_value.data, change->new_value.len - 1));
		return;
	}
	link_note(toy);
	(void) snprintf(key, sizeof key, "toy.%s", change->key);
	note(toy, key, change->event);
}

static int
toy_conn_open(void *, struct cs_conn *)
{
	return 0;
}

static void
toy_conn_close(void *, struct cs_conn *)
{
}

static void
toy_request(void *instance, struct cs_conn *conn, const struct cs_request *request)
{
	const struct toy *toy = instance;

	toy->ops->reply(toy->host, conn, request->data, request->len);
}

static void
toy_deliver(void *instance, uint32_t node_id, uint64_t, const void *data, size_t len)
{
	char key[64];

	(void) snprintf(key, sizeof key, "toy.%.*s.%" PRIu32, (int) len, (const char *) data,
	    node_id);
	note(instance, key, 1);
}

static void
toy_confchg(void *instance, const struct cs_configuration *configuration)
{
	struct toy *toy = instance;

	toy->member_count = configuration->member_count;
	for (size_t i = 0; i < configuration->member_count; i++)
		toy->members[i] = configuration->members[i].node_id;
}

static int
say(struct toy *toy, const char *word)
{
	char text[16];
	const struct iovec iov = { .iov_base = text, .iov_len = strlen(word) };

	(void) snprintf(text, sizeof text, "%s", word);
	return toy->ops->multicast(toy->host, CS_AGREED, &iov, 1);
}

static void
toy_sync_init(void *instance, const struct cs_configuration *,
    const struct cs_configuration *)
{
	struct toy *toy = instance;

	toy->sent = false;
}

static int
toy_sync_process(void *instance)
{
	struct toy *toy = instance;

	if (!toy->sent && say(toy, "hello") < 0)
		return -EAGAIN;
	toy->sent = true;
	return 0;
}

/* From now on all members know the versions of each other's engines. */
static void
toy_sync_activate(void *instance)
{
	const struct toy *toy = instance;
	uint32_t peers = 0;

	for (size_t i = 0; i < toy->member_count; i++)
		peers += toy->ops->peer_version(toy->host, toy->members[i]) == 7;
	note(toy, "toy.peers", peers);
}

static int
toy_leave(void *instance)
{
	return say(instance, "bye") == 0 ? -EAGAIN : 0;
}

__attribute__((visibility("default"))) extern const struct cs_engine cs_engine_descriptor;
const struct cs_engine cs_engine_descriptor = {
	.abi = CS_ENGINE_ABI_3, .size = sizeof(struct cs_engine),
	.service_id = 0x180, .version = 7,
	.name = "toy", .description = "toy of a test", .subsystem = "TOY",
	.init = toy_init, .exit = toy_exit,
	.conn_open = toy_conn_open, .conn_close = toy_conn_close, .request = toy_request,
	.deliver = toy_deliver, .confchg = toy_confchg,
	.sync_init = toy_sync_init, .sync_process = toy_sync_process,
	.sync_activate = toy_sync_activate,
	.expire = toy_expire, .changed = toy_changed, .leave = toy_leave,
};
