/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests which watchdog devices the daemon leaves to other programs.  The devices are FIFOs in a
 * directory that stands for the root.
 */
#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/config/watchdog.h"
#include "test/support/libcheck.h"

#define COUNT(array)	(sizeof (array) / sizeof *(array))
#define SYSTEM_CONF	"/etc/systemd/system.conf"
#define DROP_IN(top, name)	top "/systemd/system.conf.d/" name ".conf"
#define FEEDS		"[Manager]\nRuntimeWatchdogSec=20s\n"

enum { NONE = -1, NAMED = -2 };

static const struct { const char *path, *link; int number; } devices[] = {
	{ "/dev/watchdog", nullptr, 0 }, { "/dev/watchdog0", nullptr, 0 },
	{ "/dev/watchdog1", nullptr, 1 }, { "/dev/../dev//watchdog1", nullptr, 1 },
	{ "/dev/first", "watchdog", 0 }, { "/dev/second", "watchdog1", 1 },
	{ "/dev/chain", "first", 0 },
};

/* '@' in a text stands for the path of a device.  `taken` is NAMED if it takes that one. */
static const struct {
	int taken;
	struct { const char *path, *text; } file[3];
} settings[] = {
	{ NONE, {} },
	{ 0, { { "/etc/default/sbd", "" } } },
	{ 0, { { "/etc/sysconfig/sbd", "#SBD_WATCHDOG_DEV=@\nSBD_OPTS=-W\n" } } },
	{ NAMED, { { "/etc/default/sbd", "SBD_WATCHDOG_DEV=@\n" } } },
	{ NAMED, { { "/etc/sysconfig/sbd", "export SBD_WATCHDOG_DEV=\"@\" # ours\r\n" } } },
	{ NAMED, { { "/etc/default/sbd", "SBD_OPTS='-v -w @ -P'\nSBD_WATCHDOG_DEV=/none" } } },
	{ NONE, { { "/etc/default/sbd", "SBD_WATCHDOG_DEV=/none\n" } } },
	{ 0, { { "/usr/sbin/watchdog-mux", "" } } },
	{ NONE, { { SYSTEM_CONF, "[Manager]\n#RuntimeWatchdogSec=20\nWatchdogDevice=@\n" } } },
	{ 0, { { SYSTEM_CONF, FEEDS } } },
	{ 0, { { "/usr/lib/systemd/system.conf", " RuntimeWatchdogSec = default " } } },
	{ NONE, { { "/usr/lib/systemd/system.conf", FEEDS }, { SYSTEM_CONF, "" } } },
	{ NAMED, { { SYSTEM_CONF, FEEDS "WatchdogDevice = @ \n" } } },
	{ NAMED, { { DROP_IN("/usr/lib", "a"), FEEDS },
	    { DROP_IN("/run", "b"), "WatchdogDevice=@" } } },
	{ NONE, { { SYSTEM_CONF, FEEDS }, { DROP_IN("/etc", "a"), "RuntimeWatchdogSec=off" } } },
	{ NONE, { { DROP_IN("/usr/lib", "a"), FEEDS }, { DROP_IN("/etc", "a"), "" } } },
	{ 0, { { DROP_IN("/etc", "a"), "RuntimeWatchdogSec=0" },
	    { DROP_IN("/usr/lib", "b"), FEEDS } } },
	{ NAMED, { { "/proc/cmdline", "ro systemd.watchdog_sec=9 systemd.watchdog_device=@\n" } } },
	{ NONE, { { SYSTEM_CONF, FEEDS }, { "/proc/cmdline", "systemd.watchdog_sec=0\n" } } },
};

static char root[32];

/* Makes the directories of the path.  The next call overwrites the result. */
static const char *
path_make(const char *name)
{
	static char path[PATH_MAX];

	(void) snprintf(path, sizeof path, "%s%s", root, name);
	for (char *at = path + strlen(root); (at = strchr(at + 1, '/')) != nullptr; *at = '/') {
		*at = '\0';
		(void) mkdir(path, 0700);
	}
	return path;
}

static void
file_write(const char *name, const char *text, const char *device)
{
	FILE *file = fopen(path_make(name), "w");
	const int len = (int) strcspn(text, "@");

	ck_assert_ptr_nonnull(file);
	(void) fprintf(file, "%.*s", len, text);
	if (text[len] == '@')
		(void) fprintf(file, "%s%s%s", root, device, text + len + 1);
	ck_assert_int_eq(fclose(file), 0);
}

static void
root_make(void)
{
	(void) snprintf(root, sizeof root, "/tmp/test_watchdog.XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(root));
	for (size_t i = 0; i < COUNT(devices); i++) {
		if (devices[i].link != nullptr)
			ck_assert_int_eq(symlink(devices[i].link, path_make(devices[i].path)), 0);
		else
			(void) mkfifo(path_make(devices[i].path), 0600);
	}
}

static int
entry_remove(const char *path, const struct stat *, int, struct FTW *)
{
	return remove(path);
}

static void
root_remove(void)
{
	ck_assert_int_eq(nftw(root, entry_remove, 8, FTW_DEPTH | FTW_PHYS), 0);
}

static bool
is_refused(const char *device, bool on_proxmox)
{
	return watchdog_refusal(root, path_make(device), on_proxmox) != nullptr;
}

/* Each setting names each device in each way, and so does corosync.conf. */
START_TEST(only_the_device_of_another_program_is_refused)
{
	for (size_t theirs = 0; theirs < COUNT(devices); theirs++) {
		const int taken = settings[_i].taken == NAMED ? devices[theirs].number
		    : settings[_i].taken;

		for (size_t i = 0; settings[_i].file[i].path != nullptr; i++)
			file_write(settings[_i].file[i].path, settings[_i].file[i].text,
			    devices[theirs].path);
		for (size_t ours = 0; ours < COUNT(devices); ours++)
			ck_assert_msg(is_refused(devices[ours].path, false)
			    == (devices[ours].number == taken), "%s beside %s", devices[ours].path,
			    devices[theirs].path);
	}
}
END_TEST

START_TEST(proxmox_has_the_first_device)
{
	for (size_t i = 0; i < COUNT(devices); i++)
		ck_assert_int_eq(is_refused(devices[i].path, true), devices[i].number == 0);
}
END_TEST

START_TEST(only_devices_are_fed)
{
	file_write("/data", "text", "");
	ck_assert(is_refused("/data", false));
	ck_assert(is_refused("/dev", false));
	ck_assert(is_refused("/dev/watchdog2", false));
	ck_assert_ptr_nonnull(watchdog_refusal(root, "watchdog", false));
	ck_assert(!watchdog_is_wanted("") && !watchdog_is_wanted("off"));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("watchdog");
	TCase *tcase = tcase_create("watchdog");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_checked_fixture(tcase, root_make, root_remove);
	tcase_add_loop_test(tcase, only_the_device_of_another_program_is_refused, 0,
	    COUNT(settings));
	tcase_add_test(tcase, proxmox_has_the_first_device);
	tcase_add_test(tcase, only_devices_are_fed);
	tcase_set_timeout(tcase, 60);
	suite_add_tcase(suite, tcase);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}
