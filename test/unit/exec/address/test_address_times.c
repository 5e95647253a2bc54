/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A node is in the ring 1 s after its address has come.  test/sim/scripted/scenario_quick.c allows
 * the ring half of that time, and the other half is for noticing the address.  The sources are
 * included, and their waits take virtual time.
 */
#include "config.h"
#include <poll.h>

#include <corosync/util/clock.h>
#include "exec/address/start.h"
#include "test/support/libcheck.h"

#define ADDRESS		"192.0.2.1"	/* Nothing is sent to it. */
#define LIMIT_NS	(500 * MS_NS)

static uint64_t virtual_ns, comes_ns, noticed_ns, timer_ns;
static int main_fd, kernel_fd;

static int virtual_poll(struct pollfd *fds, nfds_t count, int timeout_ms);
static int virtual_machine(struct machine *machine);
#define poll(fds, count, ms)	virtual_poll(fds, count, ms)
#define machine_read(machine)	virtual_machine(machine)
#define clock_now_ns()		virtual_ns
#define qb_loop_timer_add(loop, priority, ns, data, fire, handle) \
	(timer_ns = virtual_ns + (ns), 0)
#define qb_loop_timer_del(loop, handle)	0
#undef fail			/* libcheck and start.c both have this name. */
#include "exec/address/address_watch.c"
#include "exec/address/start.c"

void
log_write(unsigned int subsys, int priority, const char *function, const char *file, int line,
    const char *format, ...)
{
	(void) subsys, (void) priority, (void) function, (void) file, (void) line, (void) format;
}

static int
virtual_machine(struct machine *machine)
{
	machine->address[0] = (struct machine_address) { .prefix_bits = 24, .running = true,
	    .interface = "lo" };
	ck_assert(resolve_numeric(ADDRESS, CONFIG_IP_64, &machine->address[0].address));
	machine->count = virtual_ns >= comes_ns;
	return 0;
}

static void
kernel_tell(void)
{
	const struct {
		struct nlmsghdr head;
		struct ifaddrmsg body;
		struct rtattr attribute;
		in_addr_t address;
	} message = { { .nlmsg_len = sizeof message, .nlmsg_type = RTM_NEWADDR },
	    { .ifa_family = AF_INET }, { RTA_LENGTH(4), IFA_LOCAL }, inet_addr(ADDRESS) };

	ck_assert_int_eq(write(kernel_fd, &message, sizeof message), sizeof message);
}

/* Plays the kernel and the main thread, which ends the watch when the limit has passed. */
static int
virtual_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
	struct news news;
	int ready;

	while (recv(main_fd, &news, sizeof news, MSG_DONTWAIT) > 0)
		if (news.kind == NEWS_INTERFACE && noticed_ns == 0)
			noticed_ns = virtual_ns;
	while ((ready = (poll)(fds, count, 0)) == 0 && timeout_ms-- != 0) {
		virtual_ns += MS_NS;
		if (virtual_ns == comes_ns)
			kernel_tell();
		if (virtual_ns > comes_ns + LIMIT_NS)
			(void) shutdown(main_fd, SHUT_WR);
	}
	return ready;
}

static void
absence_begin(int round)
{
	virtual_ns = noticed_ns = 0;
	comes_ns = 37 * MS_NS << round;
}

START_TEST(address_returns)
{
	struct follower *follower = calloc(1, sizeof *follower);
	int threads[2], kernel[2];

	absence_begin(_i);
	ck_assert_ptr_nonnull(follower);
	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, threads), 0);
	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, kernel), 0);
	main_fd = threads[0];
	kernel_fd = kernel[0];
	follower->fd = threads[1];
	follower->netlink_fd = kernel[1];
	follower->count = 1;
	ck_assert(resolve_numeric(ADDRESS, CONFIG_IP_64, &follower->address[0].local));
	(void) follower_thread(follower);
	ck_assert_uint_le(noticed_ns - comes_ns, LIMIT_NS);
	(void) close(main_fd);
	(void) close(kernel_fd);
}
END_TEST

static int
on_begin(void *host, uint32_t node_id)
{
	(void) host, (void) node_id;
	noticed_ns = virtual_ns;
	return 0;
}

static void
on_waiting(void *host, const char *why)
{
	(void) host, (void) why;
}

START_TEST(address_comes_after_the_start)
{
	static const struct start_handlers handlers = { .begin = on_begin, .waiting = on_waiting };
	static struct config config = { .node_id = CONFIG_UNSET, .links = 1, .node_count = 2,
	    .nodes = { { .node_id = 1, .address = { ADDRESS } },
	    { .node_id = 2, .address = { "192.0.2.2" } } } };
	struct start *start = nullptr;

	absence_begin(_i);
	ck_assert_int_eq(start_new(nullptr, &config, "/dev/null", &handlers, nullptr, &start), 0);
	while (noticed_ns == 0 && timer_ns > virtual_ns && virtual_ns <= comes_ns + LIMIT_NS) {
		virtual_ns = timer_ns;
		tick(start);
	}
	ck_assert_uint_le(noticed_ns - comes_ns, LIMIT_NS);
	(void) start_free(start);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("address times");
	TCase *tc = tcase_create("address times");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 120);
	tcase_add_loop_test(tc, address_returns, 0, 10);
	tcase_add_loop_test(tc, address_comes_after_the_start, 0, 12);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
