/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Messages between a process and its supervisor.
 */
#include "config.h"
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/ipc/futex.h>
#include <corosync/ipc/memory.h>
#include "lib/client/descriptors.h"
#include "lib/sam/sam_private.h"

#define ANSWER_LOOK_NS	100000000	/* between two signals to the supervisor */

static int
end_init(struct sam_channel *end, int fd)
{
	struct stat st;

	if (fstat(fd, &st) < 0)
		return -errno;
	*end = (struct sam_channel) { .fd = fd, .dev = st.st_dev, .ino = st.st_ino };
	return 0;
}

int
sam_channel_pair(struct sam_channel *ret_supervisor, struct sam_channel *ret_process)
{
	int fds[2], r;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds) < 0
	    || !descriptors_lift(fds))
		return -errno;
	r = end_init(ret_supervisor, fds[0]);
	if (r == 0)
		r = end_init(ret_process, fds[1]);
	if (r < 0) {
		(void) close(fds[0]);
		(void) close(fds[1]);
	}
	return r;
}

/* A program may close all descriptors that it does not know, and then open others. */
static bool
end_is_ours(const struct sam_channel *end)
{
	struct stat st;

	return fstat(end->fd, &st) == 0 && st.st_dev == end->dev && st.st_ino == end->ino;
}

int
sam_message_send(const struct sam_channel *channel, const struct sam_message *message, int fd,
    bool wait)
{
	struct sam_message copy = *message;

	if (!end_is_ours(channel))
		return -EBADF;
	return ipc_memory_send(channel->fd, &copy, sizeof copy, fd, wait ? 0 : MSG_DONTWAIT);
}

static int
descriptor_of(struct msghdr *head)
{
	const struct cmsghdr *cmsg = CMSG_FIRSTHDR(head);
	int fd = -1;

	if (cmsg != nullptr && cmsg->cmsg_level == SOL_SOCKET && cmsg->cmsg_type == SCM_RIGHTS
	    && cmsg->cmsg_len == CMSG_LEN(sizeof fd))
		memcpy(&fd, CMSG_DATA(cmsg), sizeof fd);
	return descriptor_lift(fd);
}

int
sam_message_receive(const struct sam_channel *channel, struct sam_message *ret_message,
    int *ret_fd, bool wait)
{
	union ipc_memory_control control;
	struct iovec iov = { .iov_base = ret_message, .iov_len = sizeof *ret_message };
	struct msghdr head = {
		.msg_iov = &iov, .msg_iovlen = 1,
		.msg_control = control.bytes, .msg_controllen = sizeof control.bytes,
	};
	ssize_t n;

	memset(&control, 0, sizeof control);
	memset(ret_message, 0, sizeof *ret_message);
	do {
		n = recvmsg(channel->fd, &head, MSG_CMSG_CLOEXEC | (wait ? 0 : MSG_DONTWAIT));
	} while (n < 0 && errno == EINTR);
	if (n < 0)
		return errno == EAGAIN ? -EAGAIN : 0;
	*ret_fd = descriptor_of(&head);
	return n > 0;
}

void
sam_word_wait(uint32_t *word, uint32_t value, long ns)
{
	const struct futex_time limit = { .ns = ns };

	(void) syscall(SYS_futex, word, FUTEX_WAIT, value, &limit, nullptr, 0);
}

void
sam_word_wake(uint32_t *word)
{
	(void) syscall(SYS_futex, word, FUTEX_WAKE, INT_MAX, nullptr, nullptr, 0);
}

/* --- questions --- */

bool
sam_page_ask(const struct sam_page *page, struct sam_message *ret_message)
{
	const uint32_t what = __atomic_load_n(&page->ask, __ATOMIC_ACQUIRE);

	*ret_message = (struct sam_message) { .value = page->value, .what = what };
	return what != 0;
}

void
sam_page_answer(struct sam_page *page, cs_error_t error)
{
	page->answer = error;
	__atomic_store_n(&page->ask, 0, __ATOMIC_RELEASE);
	sam_word_wake(&page->ask);
}

/* SIGCONT wakes the supervisor, even if the process has another user now. */
static cs_error_t
ask_in_page(const struct sam *sam, enum sam_ask what, uint64_t value)
{
	struct sam_page *page = sam->page;

	page->value = value;
	__atomic_store_n(&page->ask, what, __ATOMIC_RELEASE);
	while (__atomic_load_n(&page->ask, __ATOMIC_ACQUIRE) != 0) {
		if (getppid() != sam->supervisor || kill(sam->supervisor, SIGCONT) < 0) {
			__atomic_store_n(&page->ask, 0, __ATOMIC_RELEASE);
			return CS_ERR_LIBRARY;
		}
		sam_word_wait(&page->ask, what, ANSWER_LOOK_NS);
	}
	return (cs_error_t) page->answer;
}

cs_error_t
sam_ask(const struct sam *sam, enum sam_ask what, uint64_t value, int fd)
{
	const struct sam_message ask = { .value = value, .what = what };
	struct sam_message answer;
	int unused;
	int r = sam_message_send(&sam->channel, &ask, fd, /* wait= */ true);

	if (r == -EBADF && fd < 0)
		return ask_in_page(sam, what, value);
	if (r < 0 || sam_message_receive(&sam->channel, &answer, &unused, /* wait= */ true) <= 0)
		return CS_ERR_LIBRARY;
	return (cs_error_t) answer.what;
}
