/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Which peers can be reached over the port.  Questions begin when there are frames to send, and the
 * ring sends at least a heartbeat.  A timer runs only while an answer is missing.
 */
#include <corosync/util/clock.h>
#include "exec/net/iba.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/timerfd.h>

#define LOOK_NS		(5 * MS_NS)
#define TIMER_NS	(20 * MS_NS)	/* An active ring looks more often. */
#define ASK_AGAIN_NS	(5 * MS_NS)	/* and twice as long each time */
#define ASK_TRIES	4u
#define GROUP_AGAIN_NS	(5 * MS_NS)	/* one greeting of the group asks all its members */
#define WAIT_NS		(100 * MS_NS)	/* after a question without an answer */
#define WAIT_NS_MAX	(30000 * MS_NS)
#define CHECK_NS	(200 * MS_NS)	/* a path in use, and more with many peers */
#define CHECK_PEER_NS	(1 * MS_NS)
#define DOUBT_PAUSE_NS	(100 * MS_NS)	/* a lossy network repeats frames all the time */

/* Lets the main loop call iba_paths_look() soon, or no more. */
static void
timer_set(struct iba *iba, bool wanted, uint64_t now_ns)
{
	struct itimerspec when = { .it_value = { 0, 0 } };

	if (wanted ? iba->timer_ns > now_ns : iba->timer_ns == 0)
		return;
	iba->timer_ns = wanted ? now_ns + TIMER_NS : 0;
	if (wanted)
		when.it_value.tv_nsec = (long) TIMER_NS;
	(void) timerfd_settime(iba->timer_fd, 0, &when, nullptr);
}

/* --- greetings --- */

static struct iba_greeting
greeting_make(const struct iba *iba, const struct iba_peer *peer, uint32_t question)
{
	return (struct iba_greeting) {
		.session = iba_port_works(iba) ? iba->session : 0, .question = question,
		.place = iba->info.place, .frame_bytes_max = iba->info.frame_bytes_max,
		.to = peer->session,
		.heard_direct = peer->heard_direct, .heard_group = peer->heard_group,
	};
}

/* Frames that wait for the peer leave first: with encryption, a node that does not know us yet
 * keeps only the first one. */
static void
greet_by_udp(struct net *net, uint16_t slot, uint32_t question)
{
	const struct net_address *to = &net->peers.slot[slot].peer.address;
	struct iba_greeting greeting = greeting_make(net->iba, &net->iba->peer[slot], question);
	uint8_t data[IBA_GREETING_BYTES];
	const uint8_t *frame;
	size_t len = sizeof data;

	if (to->len == 0)
		return;
	batch_flush(net);
	iba_greeting_encode(&greeting, data);
	frame = seal_frame(net, data, &len);
	if (frame != nullptr)
		batch_send_now(net, to, frame, len);
}

/* The largest frame that travels over the port to this peer, or to the group. */
static size_t
largest_frame(const struct net *net, uint16_t slot, enum iba_way way)
{
	const struct iba *iba = net->iba;
	uint32_t most = way == IBA_WAY_GROUP ? iba->group_bytes_max
	    : iba->peer[slot].frame_bytes_max;

	most = MIN(most, iba->info.frame_bytes_max);
	most = MIN(most, net->frame_bytes_max);
	most = MIN(most, IBA_FRAME_BYTES_MAX);
	/* Each port takes a greeting, but a peer may have reported a smaller size. */
	return MAX(most, IBA_GREETING_BYTES + NET_SEAL_BYTES);
}

/* This greeting is as long as the largest frame, because it asks whether such frames arrive. */
static void
greet_by_port(struct net *net, uint16_t slot, uint32_t question, enum iba_way way)
{
	struct iba *iba = net->iba;
	struct iba_greeting greeting = greeting_make(iba, &iba->peer[slot], question);
	uint8_t data[IBA_FRAME_BYTES_MAX] = {};
	const uint8_t *frame;
	size_t len = largest_frame(net, slot, way);

	if (net->seal.keys.own != nullptr)
		len -= NET_SEAL_BYTES;
	greeting.way = way;
	iba_greeting_encode(&greeting, data);
	frame = seal_frame(net, data, &len);
	if (frame == nullptr)
		return;
	iba->module->send(iba->port, way == IBA_WAY_GROUP ? &iba->group : &iba->peer[slot].route, 1,
	    frame, len);
	iba->module->flush(iba->port);
}

/* --- questions --- */

static void
route_order(struct net *net, uint16_t slot)
{
	const struct iba_peer *peer = &net->iba->peer[slot];
	const struct iba_keeper_order order = {
		.request = KEEPER_MAKE_ROUTE, .slot = slot, .session = peer->session,
		.place = peer->place,
	};

	if (iba_port_works(net->iba) && peer->session != 0)
		(void) iba_keeper_tell(net->iba->keeper, &order);
}

/* Whether the peer has heard this question or a later one. */
static bool
covers(uint32_t heard, uint32_t question)
{
	return heard != 0 && (int32_t) (heard - question) >= 0;
}

static bool
hears_direct(const struct iba_peer *peer)
{
	return peer->route != nullptr && peer->question != 0
	    && covers(peer->told_direct, peer->question);
}

static bool
hears_group(const struct iba *iba, const struct iba_peer *peer)
{
	return iba->group != nullptr && peer->question != 0
	    && covers(peer->told_group, peer->question);
}

static void
use_begin(struct iba_use *use, bool exists, uint64_t now_ns)
{
	use->asked = exists && (use->works || now_ns >= use->again_ns);
}

/* A way that does not work is tried less and less often. */
static void
use_end(struct iba_use *use, bool heard, uint64_t now_ns)
{
	use->works = heard;
	if (heard) {
		use->wait_ns = WAIT_NS;
	} else if (use->asked) {
		use->again_ns = now_ns + use->wait_ns;
		if (use->wait_ns < WAIT_NS_MAX)
			use->wait_ns *= 2;
	}
}

/* A way that works is checked all the time, even if the other one does not work. */
static uint64_t
check_due_ns(const struct net *net, uint64_t now_ns)
{
	return now_ns + CHECK_NS + net->peers.used_count * CHECK_PEER_NS;
}

static void
question_end(struct net *net, uint16_t slot, uint64_t now_ns)
{
	struct iba *iba = net->iba;
	struct iba_peer *peer = &iba->peer[slot];

	use_end(&peer->direct, hears_direct(peer), now_ns);
	use_end(&peer->group, hears_group(iba, peer), now_ns);
	peer->waits = false;
	peer->doubt_from_ns = now_ns + DOUBT_PAUSE_NS;
	if (peer->direct.works || peer->group.works)
		peer->ask_from_ns = check_due_ns(net, now_ns);
	else if (iba->group != nullptr && peer->group.again_ns < peer->direct.again_ns)
		peer->ask_from_ns = peer->group.again_ns;
	else
		peer->ask_from_ns = peer->direct.again_ns;
	/* A route keeps the hardware address of the next hop, which may have changed. */
	if (peer->direct.asked && !peer->direct.works && (peer->route == nullptr || peer->heard))
		route_order(net, slot);
}

static bool
is_answered(const struct iba *iba, const struct iba_peer *peer)
{
	return (!peer->direct.asked || hears_direct(peer))
	    && (!peer->group.asked || hears_group(iba, peer));
}

/* Greets the group at most every GROUP_AGAIN_NS.  A question in between has the same number. */
static void
group_ask(struct net *net, uint16_t slot, uint64_t now_ns)
{
	struct iba *iba = net->iba;

	if (iba->group == nullptr || now_ns < iba->group_asked_ns + GROUP_AGAIN_NS)
		return;
	iba->group_asked_ns = now_ns;
	greet_by_port(net, slot, iba->questions, IBA_WAY_GROUP);
}

static void
question_begin(struct iba *iba, struct iba_peer *peer, uint64_t now_ns)
{
	if (iba->questions == 0 || now_ns >= iba->group_asked_ns + GROUP_AGAIN_NS)
		if (++iba->questions == 0)
			iba->questions = 1;
	use_begin(&peer->direct, /* exists= */ true, now_ns);
	use_begin(&peer->group, iba->group != nullptr, now_ns);
	peer->question = iba->questions;
	peer->waits = true;
	peer->heard = false;
	peer->tries = 0;
	peer->asked_ns = 0;
}

/* The peer must know our port before it can answer what comes from there. */
static void
ask(struct net *net, uint16_t slot, uint64_t now_ns)
{
	struct iba_peer *peer = &net->iba->peer[slot];

	if (!peer->waits)
		question_begin(net->iba, peer, now_ns);
	if (peer->tries > 0 && now_ns < peer->asked_ns + (ASK_AGAIN_NS << (peer->tries - 1)))
		return;
	if (peer->tries == ASK_TRIES) {
		question_end(net, slot, now_ns);
		return;
	}
	peer->asked_ns = now_ns;
	timer_set(net->iba, /* wanted= */ true, now_ns);
	/* Many answers are only late, so a path in use is asked twice before UDP is needed. */
	if (peer->tries++ > 1 || !(peer->direct.works || peer->group.works))
		greet_by_udp(net, slot, peer->question);
	if (peer->route != nullptr && peer->direct.asked)
		greet_by_port(net, slot, peer->question, IBA_WAY_DIRECT);
	if (peer->group.asked)
		group_ask(net, slot, now_ns);
}

void
iba_path_ask(struct net *net, uint16_t slot)
{
	struct iba_peer *peer = &net->iba->peer[slot];
	uint64_t now_ns;

	if (!iba_port_works(net->iba)) {
		if (!peer->told_absent)
			greet_by_udp(net, slot, 0);
		peer->told_absent = true;
		return;
	}
	now_ns = clock_now_ns();
	if (peer->waits || now_ns >= peer->ask_from_ns)
		ask(net, slot, now_ns);
}

/* A token is also repeated when the next node is only slow, so the path stays in use until the
 * answer is missing. */
void
iba_path_doubt(struct net *net, uint16_t slot)
{
	const struct iba_peer *peer = &net->iba->peer[slot];
	uint64_t now_ns = clock_now_ns();

	if (iba_port_works(net->iba) && (peer->waits || now_ns >= peer->doubt_from_ns)
	    && (peer->direct.works || peer->group.works))
		ask(net, slot, now_ns);
}

/* The group takes only frames that fit into the ports of all who can be reached.  When it takes
 * larger ones than before, nobody has confirmed that these arrive. */
static void
group_measure(struct iba *iba)
{
	uint32_t most = iba->info.frame_bytes_max;

	for (uint16_t i = 0; i < NET_PEERS_MAX; i++)
		if (iba->peer[i].direct.works && iba->peer[i].frame_bytes_max < most)
			most = iba->peer[i].frame_bytes_max;
	for (uint16_t i = 0; most > iba->group_bytes_max && i < NET_PEERS_MAX; i++) {
		struct iba_peer *peer = &iba->peer[i];

		peer->group = (struct iba_use) { .wait_ns = WAIT_NS };
		peer->waits = false;
		peer->question = 0;
		peer->ask_from_ns = 0;
	}
	if (most > iba->group_bytes_max)
		iba->group_asked_ns = 0;	/* The next question has a new number. */
	iba->group_bytes_max = most;
}

static void
nodes_count(struct net *net)
{
	uint64_t direct = 0, group = 0;

	for (uint16_t i = 0; i < NET_PEERS_MAX; i++) {
		direct += net->iba->peer[i].direct.works;
		group += net->iba->peer[i].group.works;
	}
	net->stats.iba_nodes = direct;
	net->stats.iba_group_nodes = group;
}

static bool
someone_waits(const struct iba *iba)
{
	for (uint16_t i = 0; i < NET_PEERS_MAX; i++)
		if (iba->peer[i].waits)
			return true;
	return false;
}

void
iba_paths_look(struct net *net)
{
	struct iba *iba = net->iba;
	uint64_t now_ns = clock_now_ns();
	bool fired = iba->timer_ns != 0 && now_ns >= iba->timer_ns;

	if (!iba_port_works(iba)) {
		timer_set(iba, /* wanted= */ false, now_ns);
		return;
	}
	if (now_ns < iba->look_ns && !fired)
		return;
	iba->look_ns = now_ns + LOOK_NS;
	group_measure(iba);
	for (uint16_t i = 0; i < NET_PEERS_MAX; i++) {
		const struct iba_peer *peer = &iba->peer[i];

		if (peer->waits || ((peer->direct.works || peer->group.works)
		    && now_ns >= peer->ask_from_ns))
			ask(net, i, now_ns);
	}
	timer_set(iba, someone_waits(iba), now_ns);
	nodes_count(net);
}

static void
answer_take(struct net *net, uint16_t slot, const struct iba_greeting *greeting)
{
	struct iba *iba = net->iba;
	struct iba_peer *peer = &iba->peer[slot];
	uint64_t now_ns;

	if (!iba_port_works(iba) || greeting->to != iba->session)
		return;
	peer->heard = true;
	peer->told_direct = greeting->heard_direct;
	peer->told_group = greeting->heard_group;
	peer->direct.works |= hears_direct(peer);
	peer->group.works |= hears_group(iba, peer);
	now_ns = clock_now_ns();
	/* The answer may be late, when the next question has been put off. */
	if ((peer->direct.works || peer->group.works)
	    && peer->ask_from_ns > check_due_ns(net, now_ns))
		peer->ask_from_ns = check_due_ns(net, now_ns);
	if (!peer->waits || !is_answered(iba, peer))
		return;
	question_end(net, slot, now_ns);
	if (!someone_waits(iba))
		timer_set(iba, /* wanted= */ false, now_ns);
}

/* --- the peer's port --- */

static void
uses_reset(struct iba_peer *peer)
{
	peer->direct = peer->group = (struct iba_use) { .wait_ns = WAIT_NS };
	peer->waits = false;
	peer->ask_from_ns = 0;
}

void
iba_path_forget(struct net *net, uint16_t slot)
{
	struct iba *iba = net->iba;
	struct iba_peer *peer;

	if (iba == nullptr)
		return;			/* the first peers are set before the transport opens */
	peer = &iba->peer[slot];
	if (peer->route != nullptr)
		iba->module->route_free(iba->port, peer->route);
	*peer = (struct iba_peer) { .session = 0 };
	uses_reset(peer);
}

static void
no_route_tell(struct net *net, uint16_t slot, const char *why)
{
	char text[VERBS_WHY_MAX + 32];

	(void) snprintf(text, sizeof text, "node %" PRIu32 ": %s",
	    net->peers.slot[slot].peer.node_id, why);
	net->notice(net->notice_host, NET_PORT_NO_ROUTE, text, 0);
}

void
iba_route_take(struct net *net, const struct iba_keeper_report *report)
{
	struct iba *iba = net->iba;
	struct iba_peer *peer = &iba->peer[report->slot];
	struct verbs_route *old = peer->route;

	if (iba->port == nullptr)
		return;
	if (peer->session != report->session) {
		if (report->route != nullptr)
			iba->module->route_free(iba->port, report->route);
		return;
	}
	if (report->route == nullptr && !peer->told_no_route)
		no_route_tell(net, report->slot, report->why);
	peer->told_no_route = report->route == nullptr;
	if (report->route == nullptr)
		return;
	peer->route = report->route;
	/* The next question keeps its time, because the fabric may drop all frames. */
	if (old != nullptr) {
		iba->module->route_free(iba->port, old);
		return;
	}
	/* The question so far went by UDP only, or also to the group. */
	peer->direct.again_ns = peer->group.again_ns = 0;
	peer->waits = false;
	peer->ask_from_ns = 0;
	iba_path_ask(net, report->slot);
}

/* An answer over the port can get lost.  Then the question comes again, also by UDP. */
static void
answer(struct net *net, uint16_t slot, enum iba_way way)
{
	const struct iba *iba = net->iba;

	if (way != IBA_WAY_UDP && iba_port_works(iba) && iba->peer[slot].direct.works)
		greet_by_port(net, slot, 0, IBA_WAY_DIRECT);
	else
		greet_by_udp(net, slot, 0);
}

void
iba_greeting_take(struct net *net, uint16_t slot, const struct iba_greeting *greeting)
{
	struct iba_peer *peer = &net->iba->peer[slot];

	if (greeting->session != peer->session) {
		/* Only what came by UDP can introduce a port: the others are known by it. */
		if (greeting->way != IBA_WAY_UDP)
			return;
		iba_path_forget(net, slot);
		peer->session = greeting->session;
		peer->place = greeting->place;
		peer->frame_bytes_max = greeting->frame_bytes_max;
		route_order(net, slot);
	}
	if (greeting->question != 0) {
		if (greeting->way == IBA_WAY_DIRECT)
			peer->heard_direct = greeting->question;
		else if (greeting->way == IBA_WAY_GROUP)
			peer->heard_group = greeting->question;
		answer(net, slot, greeting->way);
	}
	answer_take(net, slot, greeting);
}

/* --- our port --- */

void
iba_port_begin(struct net *net, const struct iba_keeper_report *report)
{
	struct iba *iba = net->iba;

	cs_assert(iba->port == nullptr);
	iba->port = report->port;
	iba->session = report->session;
	iba->module->info(iba->port, &iba->info);
	iba->group_bytes_max = iba->info.frame_bytes_max;
	iba->calls_before = iba->dropped_before = 0;
	iba->failed = false;
	for (uint16_t i = 0; i < NET_PEERS_MAX; i++) {
		struct iba_peer *peer = &iba->peer[i];

		uses_reset(peer);
		peer->question = peer->told_direct = peer->told_group = 0;
		peer->doubt_from_ns = 0;
		peer->told_absent = false;
		if (net->peers.slot[i].used)
			route_order(net, i);
	}
}

/* The others would send to a port that does not answer any more. */
void
iba_port_end(struct net *net)
{
	struct iba *iba = net->iba;
	struct verbs_port *port = iba->port;

	if (port == nullptr)
		return;
	for (uint16_t i = 0; i < NET_PEERS_MAX; i++) {
		struct iba_peer *peer = &iba->peer[i];

		if (peer->route != nullptr)
			iba->module->route_free(port, peer->route);
		peer->route = nullptr;
		uses_reset(peer);
		peer->question = 0;
	}
	if (iba->group != nullptr)
		iba->module->route_free(port, iba->group);
	iba->group = nullptr;
	iba->port = nullptr;
	nodes_count(net);
	for (uint16_t i = 0; i < NET_PEERS_MAX; i++)
		if (iba->peer[i].session != 0 && !net->peers.slot[i].ignored)
			iba_path_ask(net, i);
}
