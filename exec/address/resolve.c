/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Resolves names in threads.  getaddrinfo() may take many seconds and cannot be interrupted, and
 * the daemon must be able to end meanwhile.  Therefore the threads are detached, and share a block
 * with a reference count.  Several threads run, so that one name without an answer does not delay
 * others.
 */
#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "exec/base/assert.h"
#include "exec/address/machine.h"
#include "exec/address/resolve.h"
#include "exec/os/thread.h"

#define QUESTIONS_MAX	(CONFIG_NODES_MAX + 1u)
#define THREADS_MAX	8u
#define HOSTS_FILE	"/etc/hosts"
#define HOSTS_BYTES_MAX	65536u		/* a line that begins later in the file is not found */

struct question {
	enum { SLOT_FREE, SLOT_ASKED, SLOT_RUNNING, SLOT_ANSWERED } state;
	enum config_ip_version version;
	struct resolve_answer answer;
};

struct resolver {
	pthread_mutex_t lock;	/* protects the members below */
	pthread_cond_t wake;
	unsigned int users;	/* the owner and the threads */
	unsigned int thread_count, idle_count;
	bool closing;
	int event_fd;
	struct question slot[QUESTIONS_MAX];
};

bool
resolve_allows(enum config_ip_version version, int family)
{
	switch (version) {
	case CONFIG_IP_4:
		return family == AF_INET;
	case CONFIG_IP_6:
		return family == AF_INET6;
	case CONFIG_IP_46:
	case CONFIG_IP_64:
		return family == AF_INET || family == AF_INET6;
	}
	return false;
}

bool
resolve_numeric(const char *text, enum config_ip_version version, struct net_address *ret_address)
{
	struct net_address a = { 0 };

	if (inet_pton(AF_INET, text, &a.sa.v4.sin_addr) == 1) {
		a.sa.v4.sin_family = AF_INET;
		a.len = sizeof a.sa.v4;
	} else if (inet_pton(AF_INET6, text, &a.sa.v6.sin6_addr) == 1) {
		a.sa.v6.sin6_family = AF_INET6;
		a.len = sizeof a.sa.v6;
	} else {
		return false;
	}
	if (!resolve_allows(version, a.sa.any.sa_family))
		return false;
	*ret_address = a;
	return true;
}

void
resolve_port_set(struct net_address *address, uint16_t port)
{
	cs_assert(address->len > 0);
	if (address->sa.any.sa_family == AF_INET)
		address->sa.v4.sin_port = htons(port);
	else
		address->sa.v6.sin6_port = htons(port);
}

uint16_t
resolve_port(const struct net_address *address)
{
	return ntohs(address->sa.any.sa_family == AF_INET ? address->sa.v4.sin_port
	    : address->sa.v6.sin6_port);
}

/* Copies the first word of `*line`, and moves `*line` behind it. */
static bool
word_next(const char **line, char *ret_word, size_t size)
{
	const char *begin = *line + strspn(*line, " \t\r");
	size_t len = strcspn(begin, " \t\r\n#");

	*line = begin + len;
	(void) snprintf(ret_word, size, "%.*s", (int) len, begin);
	for (char *c = ret_word; *c != '\0'; c++) {
		if (iscntrl((unsigned char) *c))
			*c = '?';
	}
	return len > 0;
}

/* Whether this line gives `name` an address, which must be a loopback address if `loopback` is set.
 * `ret_line` gets the words of the line. */
static bool
hosts_line_matches(const char *line, const char *name, bool loopback, char *ret_line, size_t size)
{
	char word[CONFIG_TEXT_MAX];
	struct net_address address;
	bool found = false;
	size_t len;

	if (!word_next(&line, word, sizeof word) || !resolve_numeric(word, CONFIG_IP_64, &address)
	    || (loopback && !machine_is_loopback(&address)))
		return false;
	(void) snprintf(ret_line, size, "%s", word);
	while (word_next(&line, word, sizeof word)) {
		found = found || strcasecmp(word, name) == 0;
		len = strlen(ret_line);
		(void) snprintf(ret_line + len, size - len, " %s", word);
	}
	return found;
}

unsigned int
resolve_hosts_line(const char *text, const char *name, bool loopback, char *ret_line, size_t size)
{
	unsigned int number = 1;

	for (const char *line = text; line != NULL; number++) {
		if (hosts_line_matches(line, name, loopback, ret_line, size))
			return number;
		line = strchr(line, '\n');
		line = line != NULL ? line + 1 : NULL;
	}
	ret_line[0] = '\0';
	return 0;
}

/* Finds the line of /etc/hosts for the log.  Without the file the log has no such line. */
static void
hosts_line_find(struct resolve_answer *answer, bool loopback)
{
	char line[RESOLVE_LINE_MAX - 32], *text = malloc(HOSTS_BYTES_MAX);
	int fd = open(HOSTS_FILE, O_RDONLY | O_CLOEXEC);
	ssize_t len = text != NULL && fd >= 0 ? read(fd, text, HOSTS_BYTES_MAX - 1) : 0;
	unsigned int number = 0;

	if (len > 0) {
		text[len] = '\0';
		number = resolve_hosts_line(text, answer->name, loopback, line, sizeof line);
	}
	if (number > 0)
		(void) snprintf(answer->hosts_line, sizeof answer->hosts_line, HOSTS_FILE ":%u: %s",
		    number, line);
	if (fd >= 0)
		(void) close(fd);
	free(text);
}

static bool
answer_has(const struct resolve_answer *answer, const struct addrinfo *info)
{
	for (size_t i = 0; i < answer->count; i++) {
		if (answer->address[i].len == info->ai_addrlen
		    && memcmp(&answer->address[i].sa, info->ai_addr, info->ai_addrlen) == 0)
			return true;
	}
	return false;
}

/* Stores all addresses of the families that `version` allows. */
static void
name_lookup(enum config_ip_version version, struct resolve_answer *answer)
{
	const struct addrinfo hints = { .ai_family = AF_UNSPEC, .ai_socktype = SOCK_DGRAM };
	struct addrinfo *list;
	bool loopback = false;

	answer->error = getaddrinfo(answer->name, NULL, &hints, &list);
	if (answer->error != 0)
		return;
	for (const struct addrinfo *i = list; i != NULL; i = i->ai_next) {
		struct net_address *to = &answer->address[answer->count];

		if (answer->count == RESOLVE_ADDRESSES_MAX || i->ai_addrlen > sizeof to->sa
		    || !resolve_allows(version, i->ai_family) || answer_has(answer, i))
			continue;
		to->len = i->ai_addrlen;
		memcpy(&to->sa, i->ai_addr, i->ai_addrlen);
		loopback = loopback || machine_is_loopback(to);
		answer->count++;
	}
	freeaddrinfo(list);
	if (answer->count == 0)
		answer->error = EAI_NONAME;
	hosts_line_find(answer, loopback);
}

static void
scope_find(struct net_address *address)
{
	struct machine *machine = malloc(sizeof *machine);

	if (machine != NULL && machine_read(machine) == 0 && machine_has(machine, address) != NULL)
		*address = machine_has(machine, address)->address;
	free(machine);
}

void
resolve_wait(const char *name, enum config_ip_version version, struct resolve_answer *ret_answer)
{
	*ret_answer = (struct resolve_answer) { .count = 0 };
	(void) snprintf(ret_answer->name, sizeof ret_answer->name, "%s", name);
	name_lookup(version, ret_answer);
	for (size_t i = 0; i < ret_answer->count; i++)
		if (machine_needs_scope(&ret_answer->address[i]))
			scope_find(&ret_answer->address[i]);
}

/* The caller holds the lock, and this function releases it. */
static void
resolver_leave(struct resolver *r)
{
	bool last = --r->users == 0;

	(void) pthread_mutex_unlock(&r->lock);
	if (!last)
		return;
	(void) pthread_mutex_destroy(&r->lock);
	(void) pthread_cond_destroy(&r->wake);
	(void) close(r->event_fd);
	free(r);
}

static struct question *
slot_find(struct resolver *r, int state)
{
	for (size_t i = 0; i < QUESTIONS_MAX; i++) {
		if ((int) r->slot[i].state == state)
			return &r->slot[i];
	}
	return NULL;
}

static unsigned int
asked_count(const struct resolver *r)
{
	unsigned int count = 0;

	for (size_t i = 0; i < QUESTIONS_MAX; i++)
		count += r->slot[i].state == SLOT_ASKED;
	return count;
}

static void *
resolver_thread(void *argument)
{
	struct resolver *r = argument;
	static const uint64_t one = 1;

	(void) pthread_mutex_lock(&r->lock);
	while (!r->closing) {
		struct question *q = slot_find(r, SLOT_ASKED);
		struct resolve_answer answer;

		if (q == NULL) {
			r->idle_count++;
			(void) pthread_cond_wait(&r->wake, &r->lock);
			r->idle_count--;
			continue;
		}
		q->state = SLOT_RUNNING;
		answer = q->answer;
		(void) pthread_mutex_unlock(&r->lock);
		name_lookup(q->version, &answer);
		(void) pthread_mutex_lock(&r->lock);
		q->answer = answer;
		q->state = SLOT_ANSWERED;
		(void) !write(r->event_fd, &one, sizeof one);
	}
	resolver_leave(r);
	return NULL;
}

/* The caller holds the lock, or is the only user. */
static int
resolver_thread_add(struct resolver *r)
{
	pthread_t thread;
	int result = thread_start(&thread, resolver_thread, r);

	if (result < 0)
		return result;
	(void) pthread_detach(thread);
	r->thread_count++;
	r->users++;
	return 0;
}

int
resolver_new(struct resolver **ret_resolver)
{
	struct resolver *r = calloc(1, sizeof *r);
	int result;

	if (r == NULL)
		return -ENOMEM;
	r->event_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (r->event_fd < 0) {
		result = -errno;
		free(r);
		return result;
	}
	thread_lock_init(&r->lock);
	(void) pthread_cond_init(&r->wake, NULL);
	r->users = 1;
	(void) pthread_mutex_lock(&r->lock);
	result = resolver_thread_add(r);
	if (result < 0) {
		resolver_leave(r);
		return result;
	}
	(void) pthread_mutex_unlock(&r->lock);
	*ret_resolver = r;
	return 0;
}

struct resolver *
resolver_free(struct resolver *r)
{
	if (r == NULL)
		return NULL;
	(void) pthread_mutex_lock(&r->lock);
	r->closing = true;
	(void) pthread_cond_broadcast(&r->wake);
	resolver_leave(r);
	return NULL;
}

int
resolver_fd(const struct resolver *r)
{
	return r->event_fd;
}

int
resolver_ask(struct resolver *r, const char *name, enum config_ip_version version, uint32_t tag)
{
	struct question *q;

	(void) pthread_mutex_lock(&r->lock);
	q = slot_find(r, SLOT_FREE);
	if (q != NULL) {
		*q = (struct question) { .state = SLOT_ASKED, .version = version };
		q->answer.tag = tag;
		(void) snprintf(q->answer.name, sizeof q->answer.name, "%s", name);
		/* If no thread can be added, the question waits until another thread is free. */
		if (asked_count(r) > r->idle_count && r->thread_count < THREADS_MAX)
			(void) resolver_thread_add(r);
		(void) pthread_cond_signal(&r->wake);
	}
	(void) pthread_mutex_unlock(&r->lock);
	return q != NULL ? 0 : -EBUSY;
}

bool
resolver_answer(struct resolver *r, struct resolve_answer *ret_answer)
{
	struct question *q;
	uint64_t count;

	(void) pthread_mutex_lock(&r->lock);
	q = slot_find(r, SLOT_ANSWERED);
	if (q != NULL) {
		*ret_answer = q->answer;
		q->state = SLOT_FREE;
	} else {
		(void) !read(r->event_fd, &count, sizeof count);
	}
	(void) pthread_mutex_unlock(&r->lock);
	return q != NULL;
}
