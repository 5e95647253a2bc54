/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Follows this node's addresses when they move to other interfaces.  Two system calls can block
 * while another process changes interfaces: the one that reads the addresses, and the one that
 * joins a multicast group.  So a thread makes both.  It exchanges messages with the main thread:
 *
 *   thread -> main    the interface that has the address of a link now, its MTU, or all addresses
 *   main -> thread    the group to join there (struct net_join)
 *
 * The thread ends when the main thread closes its socket.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/address/address_watch.h"
#include "exec/log/log.h"
#include "exec/os/thread.h"

#define READ_BYTES	16384u
#define SETTLE_MS	100	/* one change makes several messages; then the log gets one line */
#define REJOIN_NS	SEC_NS	/* by then each member has the last vote of a reload */

struct address_watch {
	struct address_watch_config config;
	int fd;
	bool has_no_carrier[NET_LINKS_MAX];
	struct machine *machine;	/* only if the host wants it */
};

/* A message of the thread.  NEWS_MACHINE is followed by `value` of struct machine_address. */
struct news {
	enum { NEWS_INTERFACE, NEWS_MTU, NEWS_REACH, NEWS_MACHINE } kind;
	uint32_t link, value;
};

enum reach { REACHED, NO_LINK, NO_ADDRESS };

/* The address of one link. */
struct followed {
	uint32_t link;
	char over[24];			/* for the log: " over link 1", or nothing */
	struct net_address local;
	uint32_t mtu;			/* that the main thread was told */
	unsigned int interface;		/* the one in use */
	char name[IF_NAMESIZE];		/* its name */
	enum reach reach;
	bool disturbed;			/* the group must be joined again */
	unsigned int joined;		/* the interface of the group at the beginning, or 0 */
	uint64_t rejoin_ns;		/* the group follows a new address then; 0: never */
	bool said;			/* the log has the present state */
	enum reach said_reach;
	unsigned int said_interface;
	uint64_t change_ns;		/* when the present state began */
};

/* The state of the thread. */
struct follower {
	int fd, netlink_fd;
	struct machine machine;
	bool tells_machine;
	bool unread;			/* the addresses must be read again */
	struct followed address[NET_LINKS_MAX];
	size_t count;
};

/* --- the log --------------------------------------------------------------------------------- */

static void
join_failed(int error)
{
	log_line(LOG_SUBSYS_NET, LOG_ERR, "The multicast group cannot be joined on the new "
	    "interface: %s.  This node may receive nothing from the others until the daemon is "
	    "restarted.", strerror(error));
}

static void
reach_say(struct followed *f)
{
	char text[INET6_ADDRSTRLEN];

	f->said = true;
	if (f->reach == f->said_reach && f->interface == f->said_interface)
		return;
	f->said_reach = f->reach;
	f->said_interface = f->interface;
	(void) net_address_text(&f->local, text, sizeof text);
	switch (f->reach) {
	case REACHED:
		log_line(LOG_SUBSYS_NET, LOG_NOTICE, "The address %s of this node can be used on "
		    "interface %s now.", text, f->name);
		break;
	case NO_LINK:
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "Interface %s with the address %s of this "
		    "node has no link.  The other nodes cannot reach it%s until the link is "
		    "back.", f->name, text, f->over);
		break;
	case NO_ADDRESS:
		log_line(LOG_SUBSYS_NET, LOG_WARNING, "No interface that is up has the address "
		    "%s of this node any more.  The other nodes cannot reach it%s until one has.  "
		    "If this node has a new address, restart the daemon.", text, f->over);
		break;
	}
}

/* --- where the address is -------------------------------------------------------------------- */

/* Whether the address can be used.  The kernel does not allow that for a new IPv6 address while it
 * checks that no other machine has it. */
static bool
is_usable(const struct net_address *local)
{
	struct net_address any_port = *local;
	bool usable;
	int fd;

	if (local->sa.any.sa_family != AF_INET6)
		return true;
	fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	any_port.sa.v6.sin6_port = 0;
	usable = fd < 0 || bind(fd, &any_port.sa.any, any_port.len) == 0;
	if (fd >= 0)
		(void) close(fd);
	return usable;
}

/* While an address moves, two interfaces have it.  One with a link is better than one without, and
 * the one in use better than another. */
static const struct machine_address *
holder_find(const struct machine *machine, const struct followed *f, unsigned int *ret_interface)
{
	const struct machine_address *best = nullptr;
	int best_rank = -1;

	for (size_t i = 0; i < machine->count; i++) {
		const struct machine_address *ours = &machine->address[i];
		unsigned int interface;
		int rank;

		if (!machine_address_covers(ours, &f->local))
			continue;
		interface = if_nametoindex(ours->interface);
		rank = 2 * ours->running + (interface == f->interface);
		if (interface == 0 || rank <= best_rank)
			continue;
		best = ours;
		best_rank = rank;
		*ret_interface = interface;
	}
	return best;
}

static void
news_send(const struct follower *follower, struct news news)
{
	const struct machine_address *address = follower->machine.address;
	struct iovec parts[] = {
		{ &news, sizeof news },
		{ (void *) (uintptr_t) address,
		    news.kind == NEWS_MACHINE ? news.value * sizeof *address : 0 },
	};

	(void) sendmsg(follower->fd, &(struct msghdr) { .msg_iov = parts, .msg_iovlen = 2 },
	    MSG_NOSIGNAL);
}

static void
mtu_look(const struct follower *follower, struct followed *f)
{
	struct ifreq request = {};

	memcpy(request.ifr_name, f->name, sizeof f->name);
	if (ioctl(follower->fd, SIOCGIFMTU, &request) < 0 || (uint32_t) request.ifr_mtu == f->mtu)
		return;
	f->mtu = (uint32_t) request.ifr_mtu;
	news_send(follower, (struct news) { NEWS_MTU, f->link, f->mtu });
}

static void
address_look(const struct follower *follower, struct followed *f)
{
	enum reach before = f->reach;
	unsigned int interface = 0;
	const struct machine_address *holder = holder_find(&follower->machine, f, &interface);

	if (holder == nullptr || !is_usable(&f->local))
		f->reach = NO_ADDRESS;
	else
		f->reach = holder->running ? REACHED : NO_LINK;
	if (f->reach != before)
		news_send(follower, (struct news) { NEWS_REACH, f->link, f->reach });
	if (f->reach != before || (f->reach != NO_ADDRESS && interface != f->interface)) {
		f->change_ns = clock_now_ns();
		f->said = false;
		f->disturbed = true;
	}
	if (f->reach == NO_ADDRESS)
		return;
	f->interface = interface;
	memcpy(f->name, holder->interface, sizeof f->name);
	mtu_look(follower, f);
	if (f->reach != REACHED || !f->disturbed)
		return;
	f->disturbed = false;
	news_send(follower, (struct news) { NEWS_INTERFACE, f->link, interface });
}

static void
look(struct follower *follower)
{
	follower->unread = machine_read(&follower->machine) < 0;
	if (follower->unread)
		return;
	for (size_t i = 0; i < follower->count; i++)
		address_look(follower, &follower->address[i]);
	if (follower->tells_machine)
		news_send(follower, (struct news) { NEWS_MACHINE, 0,
		    (uint32_t) follower->machine.count });
}

/* The network layer has joined the groups on the right interfaces, unless a reload has moved a
 * link.  A member that lacks the last vote of that reload still needs the group where it was. */
static void
look_first(struct follower *follower)
{
	(void) machine_read(&follower->machine);
	for (size_t i = 0; i < follower->count; i++) {
		struct followed *f = &follower->address[i];

		(void) holder_find(&follower->machine, f, &f->interface);
		f->said_interface = f->interface;
		f->said = true;
		if (f->joined != 0 && f->joined != f->interface)
			f->rejoin_ns = clock_now_ns() + REJOIN_NS;
	}
	look(follower);
}

/* --- what the kernel tells ------------------------------------------------------------------- */

static bool
is_local(const struct followed *f, struct nlmsghdr *header)
{
	struct ifaddrmsg *message = NLMSG_DATA(header);
	bool v4 = f->local.sa.any.sa_family == AF_INET;
	const void *ours = v4 ? (const void *) &f->local.sa.v4.sin_addr : &f->local.sa.v6.sin6_addr;
	size_t size = v4 ? sizeof f->local.sa.v4.sin_addr : sizeof f->local.sa.v6.sin6_addr;
	int64_t len = (int64_t) IFA_PAYLOAD(header);	/* negative after an unpadded end */
	bool found = false;

	if (message->ifa_family != f->local.sa.any.sa_family)
		return false;
	/* If there is IFA_LOCAL, then IFA_ADDRESS is the address of the other end. */
	for (struct rtattr *a = IFA_RTA(message); RTA_OK(a, len); a = RTA_NEXT(a, len)) {
		if (RTA_PAYLOAD(a) != size)
			continue;
		if (a->rta_type == IFA_LOCAL)
			return memcmp(RTA_DATA(a), ours, size) == 0;
		if (a->rta_type == IFA_ADDRESS)
			found = memcmp(RTA_DATA(a), ours, size) == 0;
	}
	return found;
}

/* This function and the next one return whether the address may have moved. */
static bool
address_take(struct followed *f, struct nlmsghdr *header)
{
	const struct ifaddrmsg *message = NLMSG_DATA(header);

	if (header->nlmsg_len < NLMSG_LENGTH(sizeof *message) || !is_local(f, header))
		return false;
	if (header->nlmsg_type == RTM_DELADDR)
		f->disturbed = true;
	else if ((message->ifa_flags & IFA_F_DADFAILED) != 0)
		log_line(LOG_SUBSYS_NET, LOG_ERR, "Another machine on the network has the address "
		    "of this node.  Give each machine its own address.");
	return true;
}

static bool
link_take(struct followed *f, struct nlmsghdr *header)
{
	const struct ifinfomsg *message = NLMSG_DATA(header);

	if (header->nlmsg_len < NLMSG_LENGTH(sizeof *message))
		return false;
	/* Another interface may have the address too, and be usable now. */
	if ((unsigned int) message->ifi_index != f->interface)
		return f->reach != REACHED;
	if (header->nlmsg_type == RTM_DELLINK || (message->ifi_flags & IFF_RUNNING) == 0)
		f->disturbed = true;
	return true;
}

static bool
message_take(struct follower *follower, struct nlmsghdr *h)
{
	bool ours = follower->tells_machine;

	for (size_t i = 0; i < follower->count; i++) {
		if (h->nlmsg_type == RTM_NEWADDR || h->nlmsg_type == RTM_DELADDR)
			ours |= address_take(&follower->address[i], h);
		else if (h->nlmsg_type == RTM_NEWLINK || h->nlmsg_type == RTM_DELLINK)
			ours |= link_take(&follower->address[i], h);
	}
	return ours;
}

/* Reads all waiting messages of the kernel.  Returns whether the addresses must be read again. */
static bool
messages_take(struct follower *f)
{
	alignas(struct nlmsghdr) char buffer[READ_BYTES];
	bool ours = false;

	for (;;) {
		ssize_t got = recv(f->netlink_fd, buffer, sizeof buffer, MSG_DONTWAIT);
		int64_t left = got;	/* negative after an unpadded end */

		if (got < 0 && errno == ENOBUFS) {
			/* Messages were lost, and nobody knows which. */
			for (size_t i = 0; i < f->count; i++)
				f->address[i].disturbed = true;
			ours = true;
			continue;
		}
		if (got <= 0)
			return ours;
		for (struct nlmsghdr *h = (void *) buffer; NLMSG_OK(h, left);
		    h = NLMSG_NEXT(h, left))
			ours |= message_take(f, h);
	}
}

/* --- the thread ------------------------------------------------------------------------------ */

/* False: the main thread has closed its socket. */
static bool
join_take(const struct follower *f)
{
	struct net_join join;
	int r;

	if (recv(f->fd, &join, sizeof join, 0) != sizeof join)
		return false;
	r = net_join(&join);
	if (r < 0)
		join_failed(-r);
	return true;
}

/* Logs the states that have lasted.  Returns whether the log has all of them. */
static bool
settled_say(struct follower *follower)
{
	bool said = true;

	for (size_t i = 0; i < follower->count; i++) {
		struct followed *f = &follower->address[i];

		if (!f->said && clock_now_ns() - f->change_ns >= SETTLE_MS * MS_NS)
			reach_say(f);
		said = said && f->said;
	}
	return said;
}

/* Returns whether no group waits any more. */
static bool
groups_rejoin(struct follower *follower)
{
	bool is_done = true;

	for (size_t i = 0; i < follower->count; i++) {
		struct followed *f = &follower->address[i];

		if (f->rejoin_ns != 0 && clock_now_ns() >= f->rejoin_ns) {
			f->rejoin_ns = 0;
			f->disturbed = true;
			address_look(follower, f);
		}
		is_done &= f->rejoin_ns == 0;
	}
	return is_done;
}

static void *
follower_thread(void *argument)
{
	struct follower *f = argument;
	bool open = true;

	look_first(f);
	while (open) {
		struct pollfd fds[] = {
			{ .fd = f->fd, .events = POLLIN },
			{ .fd = f->netlink_fd, .events = POLLIN },
		};
		const bool has_groups = groups_rejoin(f);

		(void) poll(fds, 2, settled_say(f) && has_groups && !f->unread ? -1 : SETTLE_MS);
		if (fds[0].revents != 0)
			open = join_take(f);
		if ((fds[1].revents != 0 && messages_take(f)) || f->unread)
			look(f);
	}
	(void) close(f->fd);
	(void) close(f->netlink_fd);
	free(f);
	return nullptr;
}

/* The thread owns what it gets. */
static int
follower_start(const struct address_watch_config *config, int fd)
{
	const struct sockaddr_nl address = { .nl_family = AF_NETLINK,
	    .nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR };
	struct follower *f = calloc(1, sizeof *f);
	pthread_t thread;
	int r;

	if (f == nullptr)
		return -ENOMEM;
	f->fd = fd;
	f->tells_machine = config->machine != nullptr;
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		struct followed *one = &f->address[f->count];

		if (config->local[link].len == 0)
			continue;
		*one = (struct followed) { .link = link, .local = config->local[link] };
		if (links_net(config->links, link) != nullptr)
			one->joined = net_interface(links_net(config->links, link));
		if (config->names_links)
			(void) snprintf(one->over, sizeof one->over, " over link %u", link);
		f->count++;
	}
	f->netlink_fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
	if (f->netlink_fd < 0
	    || bind(f->netlink_fd, (const struct sockaddr *) &address, sizeof address) < 0)
		r = -errno;
	else
		r = thread_start(&thread, follower_thread, f);
	if (r == 0) {
		(void) pthread_detach(thread);
		return 0;
	}
	if (f->netlink_fd >= 0)
		(void) close(f->netlink_fd);
	free(f);
	return r;
}

/* --- the main thread ------------------------------------------------------------------------- */

static void
interface_take(const struct address_watch *w, const struct news *news)
{
	struct net *net = links_net(w->config.links, news->link);
	struct net_join join;
	int r;

	if (net == nullptr)
		return;
	r = net_interface_set(net, news->value, &join);
	if (r == 0 && send(w->fd, &join, sizeof join, MSG_DONTWAIT | MSG_NOSIGNAL) < 0) {
		r = -errno;
		(void) close(join.fd);
	}
	if (r < 0 && r != -EOPNOTSUPP)
		join_failed(-r);
}

static int32_t
on_news(int32_t fd, int32_t, void *data)
{
	struct address_watch *w = data;
	struct news news;
	struct iovec parts[] = { { &news, sizeof news }, { nullptr, 0 } };
	struct msghdr message = { .msg_iov = parts, .msg_iovlen = 2 };

	if (w->machine != nullptr)
		parts[1] = (struct iovec) { w->machine->address, sizeof w->machine->address };
	if (recvmsg(fd, &message, MSG_DONTWAIT) < (ssize_t) sizeof news)
		return 0;
	if (news.kind == NEWS_INTERFACE) {
		interface_take(w, &news);
	} else if (news.kind == NEWS_MTU) {
		w->config.mtu(w->config.host, news.link, news.value);
	} else if (news.kind == NEWS_REACH) {
		w->has_no_carrier[news.link] = news.value != REACHED;
	} else if (w->machine != nullptr) {
		w->machine->count = news.value;
		w->config.machine(w->config.host, w->machine);
	}
	return 0;
}

int
address_watch_new(const struct address_watch_config *config, struct address_watch **ret_watch)
{
	struct address_watch *w = calloc(1, sizeof *w);
	int r, fds[2];

	if (w == nullptr)
		return -ENOMEM;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds) < 0) {
		r = -errno;
		free(w);
		return r;
	}
	*w = (struct address_watch) { .config = *config, .fd = fds[0] };
	r = qb_loop_poll_add(config->loop, QB_LOOP_MED, w->fd, POLLIN, w, on_news);
	if (r == 0 && config->machine != nullptr) {
		w->machine = calloc(1, sizeof *w->machine);
		r = w->machine == nullptr ? -ENOMEM : 0;
	}
	if (r == 0)
		r = follower_start(config, fds[1]);
	if (r < 0) {
		(void) close(fds[1]);
		(void) address_watch_free(w);
		return r;
	}
	*ret_watch = w;
	return 0;
}

struct address_watch *
address_watch_free(struct address_watch *w)
{
	if (w == nullptr)
		return nullptr;
	(void) qb_loop_poll_del(w->config.loop, w->fd);
	(void) close(w->fd);
	free(w->machine);
	free(w);
	return nullptr;
}

bool
address_watch_has_carrier(const struct address_watch *w)
{
	for (size_t link = 0; link < NET_LINKS_MAX; link++) {
		if (w->config.local[link].len != 0 && !w->has_no_carrier[link])
			return true;
	}
	return false;
}
