/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "exec/config/sbd.h"

#define USUAL_S		5u

/* The last line counts.  Its value begins with a blank, and has no quotes. */
static void
value_find(const char *text, const char *name, char value[SBD_VALUE_BYTES])
{
	value[0] = '\0';
	for (const char *at = text; *at != '\0'; at += strcspn(at, "\r\n")) {
		at += strspn(at, " \t\r\n");
		at += strncmp(at, "export ", 7) == 0 ? 6 + strspn(at + 6, " ") : 0;
		if (strncmp(at, name, strlen(name)) != 0)
			continue;
		at += strlen(name);
		at += strspn(at, " \t\"'");
		(void) snprintf(value, SBD_VALUE_BYTES, " %.*s", (int) strcspn(at, "\"'#\r\n"), at);
	}
}

/* As in sbd, only the first letters of a unit count, and fractions are dropped.  0: no time. */
static uint64_t
seconds_read(const char *text, bool has_unit)
{
	static const struct { const char *name; uint32_t us; } units[] = { { "ms", 1000 },
	    { "us", 1 }, { "s", 1000000 }, { "m", 60000000 }, { "h", 3600000000u } };
	char *unit;
	const long long given = strtoll(text, &unit, 10);
	const uint64_t number = given > UINT32_MAX ? UINT32_MAX : (uint64_t) given;

	if (given < 0)
		return 0;
	unit += strspn(unit, ".0123456789");
	unit += strspn(unit, " \t");
	if (!has_unit || *unit == '\0')
		return number;
	for (size_t i = 0; i < sizeof units / sizeof *units; i++)
		if (strncasecmp(unit, units[i].name, strlen(units[i].name)) == 0)
			return number * units[i].us / 1000000;
	return 0;
}

uint32_t
sbd_watchdog_ms(const char *text)
{
	char device[SBD_VALUE_BYTES], options[SBD_VALUE_BYTES], timeout[SBD_VALUE_BYTES];
	const char *given = timeout;
	uint64_t seconds;

	value_find(text, "SBD_DEVICE=", device);
	value_find(text, "SBD_OPTS=", options);
	value_find(text, "SBD_WATCHDOG_TIMEOUT=", timeout);
	if (strlen(device) > 1 || strstr(options, " -d") != nullptr)
		return 0;
	for (const char *at = options; (at = strstr(at, " -1")) != nullptr;)
		given = at += 3;
	seconds = seconds_read(given, /* has_unit= */ given == timeout);
	return seconds > UINT32_MAX / 1000 ? UINT32_MAX
	    : 1000 * (uint32_t) (seconds == 0 ? USUAL_S : seconds);
}

void
sbd_watchdog_find(const char *text, char path[SBD_VALUE_BYTES])
{
	char device[SBD_VALUE_BYTES], options[SBD_VALUE_BYTES];
	const char *given = device;

	value_find(text, "SBD_WATCHDOG_DEV=", device);
	value_find(text, "SBD_OPTS=", options);
	for (const char *at = options; (at = strstr(at, " -w")) != nullptr;)
		given = at += 3;
	given += strspn(given, " \t");
	(void) snprintf(path, SBD_VALUE_BYTES, "%.*s", (int) strcspn(given, " \t"), given);
}

bool
sbd_disk_find(const char *text, char path[SBD_VALUE_BYTES])
{
	char device[SBD_VALUE_BYTES], options[SBD_VALUE_BYTES], follows[SBD_VALUE_BYTES];
	const char *at = device;

	value_find(text, "SBD_DEVICE=", device);
	value_find(text, "SBD_OPTS=", options);
	value_find(text, "SBD_PACEMAKER=", follows);
	if (strlen(device) <= 1 && strstr(options, " -d") != nullptr)
		at = strstr(options, " -d") + 3;
	at += strspn(at, " \t;");
	(void) snprintf(path, SBD_VALUE_BYTES, "%.*s", (int) strcspn(at, " \t;"), at);
	if (path[0] == '\0')
		return false;
	if (strlen(follows) <= 1 || strstr(options, " -P") != nullptr)
		return true;
	return strchr("yYtT1", follows[1]) != nullptr || strncasecmp(follows, " on", 3) == 0;
}

static uint64_t
seconds_at(const uint8_t *at)
{
	return (uint64_t) at[0] << 24 | (uint64_t) at[1] << 16 | (uint64_t) at[2] << 8 | at[3];
}

bool
sbd_margin_read(const uint8_t header[SBD_HEADER_BYTES], uint64_t *ret_ms)
{
	const uint64_t watchdog_s = seconds_at(header + 16), msgwait_s = seconds_at(header + 28);

	*ret_ms = msgwait_s > watchdog_s ? 1000 * (msgwait_s - watchdog_s) : 0;
	return memcmp(header, "SBD_SBD_", 8) == 0;
}
