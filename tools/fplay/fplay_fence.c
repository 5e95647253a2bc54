/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "config.h"
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <corosync/util/units.h>
#include "tools/fplay/fplay_fence.h"

#define FENCES_MAX	500u		/* of each node; Pacemaker keeps as many */
#define REQUESTS_MAX	300u		/* a reader takes 1000 lines */
#define PROGRAM		"/usr/sbin/stonith_admin"
#define ELEMENT		"<fence_event "
#define REQUEST		"<fence_request "

/* Returns the output of the program, or NULL.  It may wait for a daemon that hangs.  Older versions
 * of Pacemaker print local times. */
static FILE *
program_ask(const char *program, const char *first, const char *second, const char *third)
{
	const char *const argv[] = { "env", "TZ=UTC", "timeout", "--signal=KILL", "2", program,
	    first, second, third, nullptr };
	posix_spawn_file_actions_t actions;
	FILE *answer = tmpfile();
	pid_t pid;

	if (answer == nullptr || posix_spawn_file_actions_init(&actions) != 0)
		return answer;
	(void) posix_spawn_file_actions_adddup2(&actions, fileno(answer), STDOUT_FILENO);
	(void) posix_spawn_file_actions_adddup2(&actions, fileno(answer), STDERR_FILENO);
	if (posix_spawnp(&pid, "env", &actions, nullptr, (char *const *) (uintptr_t) argv,
	    environ) == 0)
		(void) waitpid(pid, nullptr, 0);
	(void) posix_spawn_file_actions_destroy(&actions);
	rewind(answer);
	return answer;
}

/* The history has only the end of a fence.  The fencer logs its request, in the journal of the node
 * that has given the order.  A duplicate only waits for an earlier request. */
static void
requests_write(FILE *to)
{
	FILE *answer = program_ask("journalctl", "--identifier=pacemaker-fenced", "--reverse",
	    "--output=short-iso-precise");
	char line[1024], action[16], target[72];

	if (answer == nullptr)
		return;
	for (unsigned int count = 0; count < REQUESTS_MAX && fgets(line, sizeof line, answer);) {
		const char *at = strstr(line, "Requesting peer fencing (");

		if (at == nullptr || strstr(at, "(duplicate)") != nullptr
		    || sscanf(at, "%*[^(](%15[a-z]) targeting %71s", action, target) != 2)
			continue;
		(void) fprintf(to, REQUEST "action=\"%s\" target=\"%s\" time=\"%.10s %.15s\"/>\n",
		    action, target, line, line + strlen("2026-12-30T"));
		count++;
	}
	(void) fclose(answer);
}

void
fplay_fences_write(FILE *to)
{
	FILE *answer = program_ask(access(PROGRAM, X_OK) == 0 ? PROGRAM : "stonith_admin",
	    "--history=*", "--verbose", "--output-as=xml");
	unsigned int count = 0;
	char line[1024];

	if (answer == nullptr)
		return;
	while (fgets(line, sizeof line, answer) != nullptr)
		if (strstr(line, ELEMENT) != nullptr && count++ < FENCES_MAX)
			(void) fprintf(to, "%.*s\n", (int) strcspn(line, "\n"), line);
	(void) fclose(answer);
	if (count > 0)
		requests_write(to);
}

/* The text is empty if the line has no such attribute. */
static char *
attribute(const char *line, const char *name, char *text, size_t size)
{
	char start[32];
	const int len = snprintf(start, sizeof start, " %s=\"", name);
	const char *at = strstr(line, start);

	at = at == nullptr ? "" : at + len;
	(void) snprintf(text, size, "%.*s", (int) strcspn(at, "\""), at);
	return text;
}

/* Reads "2026-12-30 01:02:03.456789 +01:00", whose last two parts may be missing.  0: no time. */
static uint64_t
time_read(const char *text)
{
	struct tm tm = { .tm_isdst = 0 }, zone = { .tm_isdst = 0 };
	char *rest = strptime(text, "%Y-%m-%d %H:%M:%S", &tm);
	uint64_t ns = 0;

	if (rest == nullptr || tm.tm_year < 71 || tm.tm_year > 200)
		return 0;
	for (uint64_t unit = *rest == '.' ? SEC_NS / 10 : 0; unit > 0 && *++rest >= '0'
	    && *rest <= '9'; unit /= 10)
		ns += unit * (uint64_t) (*rest - '0');
	(void) strptime(rest + strspn(rest, "0123456789"), " %z", &zone);
	return (uint64_t) (timegm(&tm) - zone.tm_gmtoff) * SEC_NS + ns;
}

void
fplay_fence_take(struct fplay_merge *merge, const char *line, size_t source)
{
	struct fplay_fence f = { .source = source }, *more;
	char text[64], *pid;

	f.is_request = strstr(line, REQUEST) != nullptr;
	if (!f.is_request && strstr(line, ELEMENT) == nullptr)
		return;
	f.wall_ns = time_read(attribute(line, f.is_request ? "time" : "completed", text,
	    sizeof text));
	f.blur_ns = strchr(text, '.') == nullptr ? (int64_t) SEC_NS : 0;
	f.failed = strcmp(attribute(line, "status", text, sizeof text), "success") != 0;
	(void) attribute(line, "target", f.target, sizeof f.target);
	(void) attribute(line, "delegate", f.delegate, sizeof f.delegate);
	(void) attribute(line, "origin", f.origin, sizeof f.origin);
	pid = strrchr(attribute(line, "client", f.client, sizeof f.client), '.');
	if (pid != nullptr)
		*pid = '\0';
	/* The action "on" lets a node reach its disks again. */
	if (f.wall_ns == 0 || f.target[0] == '\0'
	    || strcmp(attribute(line, "action", f.action, sizeof f.action), "on") == 0
	    || source >= merge->count)
		return;
	more = reallocarray(merge->fence, merge->fence_count + 1, sizeof f);
	if (more == nullptr)
		return;
	merge->fence = more;
	more[merge->fence_count++] = f;
}

void
fplay_fences_add(struct fplay_merge *merge)
{
	FILE *answer = tmpfile();
	char line[1024];

	if (answer == nullptr)
		return;
	fplay_fences_write(answer);
	rewind(answer);
	while (fgets(line, sizeof line, answer) != nullptr)
		fplay_fence_take(merge, line, 0);
	(void) fclose(answer);
}
