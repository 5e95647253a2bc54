/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The quorum engine: it tells the clients of libquorum what the quorum provider, another engine,
 * has decided.  Their calls are in <corosync/ipc/quorum_wire.h>.  It sends nothing to other nodes,
 * so it also answers while the ring changes.
 *
 * Clients get events only from the hook quorum().  The daemon calls it after each synchronisation,
 * when the process groups have their new view and before messages of the new ring are sent.  That
 * gives the order of events that quorum_overview(3) promises.  When quorum ends in between, the
 * event belongs to the last ring that clients know.
 *
 * While the provider is in doubt, neither answer would be right, so questions wait for the result.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <syslog.h>

#include <corosync/corotypes.h>
#include <corosync/engine/engine.h>
#include <corosync/ipc/quorum_wire.h>
#include <corosync/ipc/ring.h>
#include <corosync/quorum.h>

#define NODES_MAX	128u	/* members of a ring */
#define LOOK_NS		UINT64_C(10000000)	/* between two looks while clients wait */

struct nodes {
	uint32_t id[NODES_MAX];		/* ascending */
	size_t count;
};

struct client {
	LIST_ENTRY(client) link;
	struct cs_conn *conn;
	bool changes;			/* it wants to know them, not only the present state */
	bool has_asked;			/* for the state */
	bool awaits_reply, awaits_event;	/* with the present state */
	bool starts;			/* its call that starts the tracking has no reply yet */
};

struct quorum {
	struct cs_host *host;
	const struct cs_host_ops *ops;
	struct cs_ring_id next_ring;	/* of the last configuration */
	struct nodes next;
	struct nodes stayed;		/* members that were in each configuration since `ring` */
	struct cs_ring_id ring;		/* the last ring that was activated, as clients know it */
	struct nodes members;
	bool quorate;
	LIST_HEAD(, client) clients;
};

/* --- events --- */

static struct iovec
part_nodes(const struct nodes *nodes)
{
	return ipc_iov(nodes->id, nodes->count * sizeof nodes->id[0]);
}

/* `joined` and `left` are relative to the last ring that clients know. */
static void
event_nodes(struct quorum *quorum, const struct client *client, const struct nodes *joined,
    const struct nodes *left)
{
	const struct quorum_wire_nodes head = {
		.ring_seq = quorum->ring.seq,
		.ring_rep = quorum->ring.rep,
		.member_count = (uint32_t) quorum->members.count,
		.joined_count = (uint32_t) joined->count,
		.left_count = (uint32_t) left->count,
	};
	const struct iovec iov[4] = {
		ipc_iov(&head, sizeof head), part_nodes(&quorum->members),
		part_nodes(joined), part_nodes(left),
	};

	(void) quorum->ops->event(quorum->host, client->conn, QUORUM_EVENT_NODES, iov, 4);
}

static void
event_quorum(struct quorum *quorum, const struct client *client, bool quorate)
{
	const struct quorum_wire_quorum head = {
		.ring_seq = quorum->ring.seq,
		.ring_rep = quorum->ring.rep,
		.quorate = quorate,
		.member_count = (uint32_t) quorum->members.count,
	};
	const struct iovec iov[2] = { ipc_iov(&head, sizeof head), part_nodes(&quorum->members) };

	(void) quorum->ops->event(quorum->host, client->conn, QUORUM_EVENT_QUORUM, iov, 2);
}

/* --- the present state --- */

static bool
is_sure(const struct quorum *quorum)
{
	return quorum->quorate && quorum->ops->quorum(quorum->host)->quorate;
}

static void
reply_state(const struct quorum *quorum, struct client *client, bool quorate)
{
	const struct quorum_wire_state state = {
		.error = CS_OK,
		.type = quorum->ops->quorum(quorum->host)->provider != nullptr ? QUORUM_SET
		    : QUORUM_FREE,
		.quorate = quorate,
	};

	client->awaits_reply = false;
	quorum->ops->reply(quorum->host, client->conn, &state, sizeof state);
}

static void
reply(const struct quorum *quorum, struct cs_conn *conn, cs_error_t error)
{
	const struct quorum_wire_reply answer = { .error = (uint32_t) error };

	quorum->ops->reply(quorum->host, conn, &answer, sizeof answer);
}

/* An active ring may deliver messages during a doubt, so a program must not go on before its first
 * event.  A ring that changes delivers none, and there a doubt can be long. */
static void
start_end(const struct quorum *quorum, struct client *client)
{
	const bool must_wait = client->awaits_event && quorum->ops->is_active(quorum->host);

	if (!client->starts || must_wait)
		return;
	client->starts = false;
	reply(quorum, client->conn, CS_OK);
}

/* A doubt that ends well during a synchronisation calls no hook, so a timer looks for that. */
static void
client_serve(struct quorum *quorum, struct client *client)
{
	if (!client->awaits_reply && !client->awaits_event)
		return;
	if (quorum->quorate && !is_sure(quorum)) {
		quorum->ops->timer(quorum->host, quorum->ops->now_ns(quorum->host) + LOOK_NS);
		start_end(quorum, client);
		return;
	}
	if (client->awaits_event)
		event_quorum(quorum, client, quorum->quorate);
	client->awaits_event = false;
	start_end(quorum, client);
	if (client->awaits_reply)
		reply_state(quorum, client, quorum->quorate);
}

static void
quorum_expire(void *instance)
{
	struct quorum *quorum = instance;
	struct client *client;

	LIST_FOREACH(client, &quorum->clients, link)
		client_serve(quorum, client);
}

/* --- the ring --- */

/* The nodes of `all` that `some` does not have. */
static struct nodes
nodes_without(const struct nodes *all, const struct nodes *some)
{
	struct nodes result = { .count = 0 };
	size_t at = 0;

	for (size_t i = 0; i < all->count; i++) {
		while (at < some->count && some->id[at] < all->id[i])
			at++;
		if (at == some->count || some->id[at] != all->id[i])
			result.id[result.count++] = all->id[i];
	}
	return result;
}

/* Clients have never seen rings whose synchronisation was aborted.  The difference covers these,
 * too.  A node that left and came back is in both lists. */
static void
ring_activate(struct quorum *quorum)
{
	const struct nodes joined = nodes_without(&quorum->next, &quorum->stayed);
	const struct nodes left = nodes_without(&quorum->members, &quorum->stayed);
	const struct client *client;

	quorum->members = quorum->stayed = quorum->next;
	quorum->ring = quorum->next_ring;
	LIST_FOREACH(client, &quorum->clients, link)
		if (client->changes)
			event_nodes(quorum, client, &joined, &left);
}

/* Returns false if nothing has changed that clients care about. */
static bool
result_take(struct quorum *quorum, const struct cs_quorum *result)
{
	const bool quorate = result->quorate && quorum->members.count > 0;

	if (quorate == quorum->quorate)
		return false;
	/* Alerts for Corosync 3 match this line.  The quorum provider logs the votes. */
	quorum->ops->log(quorum->host, LOG_NOTICE, "This node is within the %s.", quorate
	    ? "primary component and will provide service"
	    : "non-primary component and will NOT provide any services");
	quorum->quorate = quorate;
	return true;
}

static void
quorum_quorum(void *instance, const struct cs_quorum *result)
{
	struct quorum *quorum = instance;
	const bool new_ring = quorum->ops->is_active(quorum->host)
	    && (quorum->ring.seq != quorum->next_ring.seq
	    || quorum->ring.rep != quorum->next_ring.rep
	    || quorum->ring.nonce != quorum->next_ring.nonce);
	struct client *client;
	bool changed;

	if (new_ring)
		ring_activate(quorum);
	changed = result_take(quorum, result) || new_ring;
	LIST_FOREACH(client, &quorum->clients, link) {
		if (client->changes && changed && !client->awaits_event)
			event_quorum(quorum, client, quorum->quorate);
		client_serve(quorum, client);
		/* The doubt outlasts the change, and messages of the new ring follow now.  Only
		 * "no quorum" is safe to say, and the result comes as a further event. */
		if (client->changes && new_ring && client->awaits_event)
			event_quorum(quorum, client, false);
	}
}

static void
quorum_confchg(void *instance, const struct cs_configuration *configuration)
{
	struct quorum *quorum = instance;
	struct nodes members = { .count = 0 }, gone;

	for (size_t i = 0; i < configuration->member_count && i < NODES_MAX; i++)
		members.id[members.count++] = configuration->members[i].node_id;
	gone = nodes_without(&quorum->stayed, &members);
	quorum->stayed = nodes_without(&quorum->stayed, &gone);
	if (configuration->kind != CS_CONFIG_REGULAR)
		return;
	quorum->next_ring = configuration->ring;
	quorum->next = members;
	/* Otherwise the hook quorum() follows.  An engine that was loaded at run time gets the
	 * present ring, whose synchronisation is over. */
	if (quorum->ops->is_active(quorum->host))
		quorum_quorum(quorum, quorum->ops->quorum(quorum->host));
}

static void
quorum_deliver(void *instance, uint32_t node_id, uint64_t, const void *, size_t len)
{
	const struct quorum *quorum = instance;

	quorum->ops->log(quorum->host, LOG_DEBUG, "Ignored a message of %zu bytes from node %"
	    PRIu32 ", which runs a later version.", len, node_id);
}

/* --- calls --- */

static void
call_state(struct quorum *quorum, struct client *client, const struct cs_request *request)
{
	client->awaits_reply = client->has_asked || request->len > 0;
	client->has_asked = true;
	if (client->awaits_reply)
		client_serve(quorum, client);
	else
		reply_state(quorum, client, is_sure(quorum));
}

/* The present state, in which nobody joins or leaves.  It also comes with CS_TRACK_CHANGES alone:
 * programs of the 3.x generation wait for it. */
static void
event_present(struct quorum *quorum, struct client *client)
{
	const struct nodes nobody = { .count = 0 };

	event_nodes(quorum, client, &nobody, &nobody);
	client->awaits_event = true;
	client_serve(quorum, client);
}

static void
call_track(struct quorum *quorum, struct cs_conn *conn, const struct cs_request *request)
{
	const uint32_t changes = CS_TRACK_CHANGES | CS_TRACK_CHANGES_ONLY;
	struct quorum_wire_track ask;
	struct client *client = quorum->ops->conn_private(conn);

	if (request->len != sizeof ask) {
		reply(quorum, conn, CS_ERR_INVALID_PARAM);
		return;
	}
	memcpy(&ask, request->data, sizeof ask);
	client->starts = !client->changes && (ask.flags & CS_TRACK_CHANGES) != 0;
	if (!client->starts)
		reply(quorum, conn, client->changes ? CS_ERR_EXIST : CS_OK);
	client->changes |= (ask.flags & changes) != 0;
	if ((ask.flags & (CS_TRACK_CURRENT | CS_TRACK_CHANGES)) != 0)
		event_present(quorum, client);
}

static void
quorum_request(void *instance, struct cs_conn *conn, const struct cs_request *request)
{
	struct quorum *quorum = instance;
	struct client *client = quorum->ops->conn_private(conn);

	if (request->function == QUORUM_CALL_STATE)
		call_state(quorum, client, request);
	else if (request->function == QUORUM_CALL_TRACK)
		call_track(quorum, conn, request);
	else if (request->function == QUORUM_CALL_UNTRACK) {
		/* Programs of the 3.x generation also stop what they have not started. */
		client->changes = client->awaits_event = false;
		reply(quorum, conn, CS_OK);
	} else
		reply(quorum, conn, CS_ERR_NOT_SUPPORTED);
}

static int
quorum_conn_open(void *instance, struct cs_conn *conn)
{
	struct quorum *quorum = instance;
	struct client *client = calloc(1, sizeof *client);

	if (client == nullptr)
		return -ENOMEM;
	client->conn = conn;
	LIST_INSERT_HEAD(&quorum->clients, client, link);
	quorum->ops->conn_private_set(conn, client);
	return 0;
}

static void
quorum_conn_close(void *instance, struct cs_conn *conn)
{
	const struct quorum *quorum = instance;
	struct client *client = quorum->ops->conn_private(conn);

	LIST_REMOVE(client, link);
	free(client);
}

/* --- beginning and end --- */

static int
quorum_init(struct cs_host *host, void **ret_instance)
{
	struct quorum *quorum = calloc(1, sizeof *quorum);

	if (quorum == nullptr)
		return -ENOMEM;
	quorum->host = host;
	quorum->ops = cs_host_ops(host);
	LIST_INIT(&quorum->clients);
	*ret_instance = quorum;
	return 0;
}

static void
quorum_dump(void *instance)
{
	const struct quorum *quorum = instance;

	quorum->ops->log(quorum->host, LOG_INFO, "ring %" PRIu32 ".%" PRIx64 " with %zu members %s",
	    quorum->ring.rep, quorum->ring.seq, quorum->members.count,
	    quorum->quorate ? "has quorum" : "has no quorum");
}

__attribute__((visibility("default"))) extern const struct cs_engine cs_engine_descriptor;
const struct cs_engine cs_engine_descriptor = {
	.abi = CS_ENGINE_ABI_2,
	.size = sizeof(struct cs_engine),
	.flags = CS_ENGINE_ALWAYS | CS_ENGINE_LOCAL,
	.service_id = 3,
	.version = 1,
	.name = "quorum",
	.description = "corosync cluster quorum service v0.1",
	.subsystem = "QUORUM",
	.init = quorum_init,
	.exit = free,
	.conn_open = quorum_conn_open,
	.conn_close = quorum_conn_close,
	.request = quorum_request,
	.deliver = quorum_deliver,
	.confchg = quorum_confchg,
	.dump = quorum_dump,
	.expire = quorum_expire,
	.quorum = quorum_quorum,
};
