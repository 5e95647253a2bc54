/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Resolves names in threads.  getaddrinfo() may take many seconds and cannot be interrupted.
 * Several threads run, so that one name without an answer does not delay others.
 */
#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include <corosync/util/text.h>
#include "exec/base/assert.h"
#include "exec/address/machine.h"
#include "exec/address/resolve.h"

#define QUESTIONS_MAX	(CONFIG_NODES_MAX + 1u)
#define THREADS_MAX	8u
#define HOSTS_FILE	"/etc/hosts"
#define HOSTS_BYTES_MAX	65536u		/* a line that begins later in the file is not found */

bool
resolve_allows(enum config_ip_version version, int family)
{
	return (family == AF_INET && version != CONFIG_IP_6)
	    || (family == AF_INET6 && version != CONFIG_IP_4);
}

bool
resolve_numeric(const char *text, enum config_ip_version version, struct net_address *ret_address)
{
	struct net_address a = {};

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
	struct text text;

	if (!word_next(&line, word, sizeof word) || !resolve_numeric(word, CONFIG_IP_64, &address)
	    || (loopback && !machine_is_loopback(&address)))
		return false;
	text = text_begin(ret_line, size);
	text_add(&text, "%s", word);
	while (word_next(&line, word, sizeof word)) {
		found = found || strcasecmp(word, name) == 0;
		text_add(&text, " %s", word);
	}
	return found;
}

unsigned int
resolve_hosts_line(const char *text, const char *name, bool loopback, char *ret_line, size_t size)
{
	unsigned int number = 1;

	for (const char *line = text; line != nullptr; number++) {
		if (hosts_line_matches(line, name, loopback, ret_line, size))
			return number;
		line = strchr(line, '\n');
		line = line != nullptr ? line + 1 : nullptr;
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
	ssize_t len = text != nullptr && fd >= 0 ? read(fd, text, HOSTS_BYTES_MAX - 1) : 0;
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

	answer->error = getaddrinfo(answer->name, nullptr, &hints, &list);
	if (answer->error != 0)
		return;
	for (const struct addrinfo *i = list; i != nullptr; i = i->ai_next) {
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

void
resolve_wait(const char *name, enum config_ip_version version, struct resolve_answer *ret_answer)
{
	*ret_answer = (struct resolve_answer) { .count = 0 };
	(void) snprintf(ret_answer->name, sizeof ret_answer->name, "%s", name);
	name_lookup(version, ret_answer);
}

static void
question_run(void *job)
{
	struct resolve_question *q = job;

	name_lookup(q->version, &q->answer);
}

int
resolve_ask(struct work_queue *queue, const char *name, enum config_ip_version version,
    void (*done)(void *owner, void *question), void *owner)
{
	struct resolve_question *q = calloc(1, sizeof *q);

	if (q == nullptr)
		return -ENOMEM;
	q->job = (struct work_job) { .run = question_run, .done = done, .release = free,
	    .owner = owner };
	q->version = version;
	(void) snprintf(q->answer.name, sizeof q->answer.name, "%s", name);
	queue->threads_max = THREADS_MAX;
	queue->jobs_max = QUESTIONS_MAX;
	return work_add(queue, &q->job);
}
