/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The terminal.  A thread asks the daemon, so keys and new sizes of the window work even while the
 * daemon hangs.
 */
#include "config.h"
#include <curses.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "tools/common/trouble.h"
#include "tools/top/top.h"

#define KEY_WAIT_MS	100
#define LATE_MS		3000	/* longer than the interval: say that the daemon does not answer */

static struct {
	pthread_mutex_t lock;
	struct view *now, *before;
	cs_error_t error;
	uint64_t asked_ns, answered_ns;
	bool fresh;
	unsigned int interval_ms;
} shared = { .lock = PTHREAD_MUTEX_INITIALIZER, .error = CS_OK };

/* Views before and after a restart of the daemon are not compared. */
static void
answer_take(struct view *view, cs_error_t error)
{
	(void) pthread_mutex_lock(&shared.lock);
	shared.before = view_free(shared.before);
	if (view != nullptr)
		shared.before = shared.now;
	else
		(void) view_free(shared.now);
	shared.now = view;
	shared.error = error;
	shared.answered_ns = clock_now_ns();
	shared.fresh = true;
	(void) pthread_mutex_unlock(&shared.lock);
}

static void *
reader(void *)
{
	struct source source = { .keys = 0 };
	unsigned int count = 0;

	for (;;) {
		struct view *view = nullptr;
		cs_error_t error = view_read(&source, &view);

		answer_take(view, error);
		/* The second view comes soon, because rates need two. */
		clock_sleep((count++ == 0 && shared.interval_ms > 300 ? 300 : shared.interval_ms)
		    * MS_NS);
	}
	return nullptr;
}

/* --- drawing --- */

static void
line_draw(void *host, enum style style, const char *text)
{
	static const attr_t look[] = {
		[STYLE_PLAIN] = A_NORMAL, [STYLE_TITLE] = A_BOLD, [STYLE_HEAD] = A_REVERSE,
		[STYLE_GOOD] = A_NORMAL, [STYLE_BAD] = A_BOLD,
	};
	int *at = host;
	attr_t attributes = look[style];

	if (*at >= LINES)
		return;
	if (has_colors() && style == STYLE_GOOD)
		attributes |= (attr_t) COLOR_PAIR(1);
	if (has_colors() && style == STYLE_BAD)
		attributes |= (attr_t) COLOR_PAIR(2);
	(void) attrset((int) attributes);
	if (style == STYLE_HEAD)
		(void) mvhline(*at, 0, ' ' | A_REVERSE, COLS);
	(void) mvaddstr(*at, 0, text);
	(void) attrset(A_NORMAL);
	(*at)++;
}

static void
corner_draw(void)
{
	char text[64];
	time_t now = time(nullptr);
	struct tm local;

	if (localtime_r(&now, &local) == nullptr || COLS < 60)
		return;
	(void) strftime(text, sizeof text, "  q: quit  %H:%M:%S", &local);
	(void) mvaddstr(0, COLS - (int) strlen(text), text);
}

static void
screen_draw(void)
{
	int at = 0;
	const struct page page = { .columns = COLS, .rows = LINES, .line = line_draw, .host = &at };
	char text[256];
	uint64_t silent_ms;

	(void) pthread_mutex_lock(&shared.lock);
	silent_ms = (clock_now_ns() - shared.answered_ns) / MS_NS;
	(void) erase();
	if (shared.now != nullptr)
		page_write(&page, shared.now, shared.before);
	else if (shared.error != CS_OK) {
		(void) snprintf(text, sizeof text, "Waiting for the daemon (%s): %s",
		    cs_strerror(shared.error), trouble_advice(shared.error));
		(void) mvaddstr(0, 0, text);
	} else
		(void) mvaddstr(0, 0, "Connecting to the daemon");
	if (shared.now != nullptr && silent_ms > shared.interval_ms + LATE_MS) {
		(void) snprintf(text, sizeof text, "The daemon has not answered for %u s: it is "
		    "stopped or the machine is overloaded", (unsigned int) (silent_ms / 1000));
		at = 0;
		(void) move(0, 0);
		(void) clrtoeol();
		line_draw(&at, STYLE_BAD, text);
	}
	if (shared.now != nullptr && silent_ms <= shared.interval_ms + LATE_MS)
		corner_draw();
	shared.fresh = false;
	(void) pthread_mutex_unlock(&shared.lock);
	(void) refresh();
}

static bool
is_due(uint64_t drawn_ns)
{
	bool fresh;

	(void) pthread_mutex_lock(&shared.lock);
	fresh = shared.fresh;
	(void) pthread_mutex_unlock(&shared.lock);
	return fresh || clock_now_ns() - drawn_ns >= SEC_NS;
}

static volatile sig_atomic_t ended;

static void
on_end(int)
{
	ended = 1;
}

static bool
terminal_open(void)
{
	if (isatty(STDIN_FILENO) == 0 || isatty(STDOUT_FILENO) == 0) {
		(void) fputs(PROGRAM ": the output is not a terminal: use --once, --json or "
		    "--metrics\n", stderr);
		return false;
	}
	if (newterm(nullptr, stdout, stdin) == nullptr) {
		(void) fputs(PROGRAM ": the terminal type is unknown: set TERM, or use --once\n",
		    stderr);
		return false;
	}
	(void) cbreak();
	(void) noecho();
	(void) curs_set(0);
	(void) keypad(stdscr, TRUE);
	if (has_colors()) {
		(void) start_color();
		(void) use_default_colors();
		(void) init_pair(1, COLOR_GREEN, -1);
		(void) init_pair(2, COLOR_RED, -1);
	}
	timeout(KEY_WAIT_MS);
	return true;
}

int
screen_run(unsigned int interval_ms)
{
	const struct sigaction action = { .sa_handler = on_end };
	pthread_t thread;
	uint64_t drawn_ns = 0;
	int key = ERR;

	if (!terminal_open())
		return EXIT_FAILURE;
	(void) sigaction(SIGTERM, &action, nullptr);
	(void) sigaction(SIGINT, &action, nullptr);
	(void) sigaction(SIGHUP, &action, nullptr);
	shared.interval_ms = interval_ms;
	shared.answered_ns = clock_now_ns();
	if (pthread_create(&thread, nullptr, reader, nullptr) != 0) {
		(void) endwin();
		(void) fputs(PROGRAM ": there is no memory for a thread\n", stderr);
		return EXIT_FAILURE;
	}
	while (ended == 0 && key != 'q' && key != 'Q') {
		if (key != ERR || is_due(drawn_ns)) {
			drawn_ns = clock_now_ns();
			screen_draw();
		}
		key = getch();
		if (key == ERR && isatty(STDIN_FILENO) == 0)
			break;		/* the terminal has gone */
	}
	(void) endwin();
	/* The other thread may wait for a daemon that hangs. */
	_exit(EXIT_SUCCESS);
}
