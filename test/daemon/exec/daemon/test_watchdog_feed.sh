#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests resources.watchdog_device with a FIFO in place of the device.  Run it in the build tree.
. "$(dirname "$0")/../../../support/daemon.sh"
built corosync-cfgtool
# shellcheck disable=SC3045  # The usual shells have this option.
ulimit -c 0

resources() { printf 'resources {\n\twatchdog_device: %s\n\twatchdog_timeout: 1\n}\n' "$1"; }
bytes() { wc -c < "$dir/fed"; }
has_bytes() { [ "$(bytes)" -ge "$1" ]; }
is_fed() { wait_for has_bytes $(($(bytes) + 2)); }
is_disarmed() { [ "$(tail -c 1 "$dir/fed" | tr -d '\0')" = V ]; }
lacks() { ! grep -q -a "$2" "$dir/$1"; }
logs() { wait_for grep -q "$1" "$dir/log"; }
stops() { kill "$daemon" && wait "$daemon"; }
tested() { ./corosync -t -c "$dir/conf" -i "$COROSYNC_INSTANCE" > "$dir/out" 2>&1; }

# The flag O_CLOEXEC is 02000000.
is_closed_on_exec()
{
	fd=$(find "/proc/$daemon/fd" -lname "$dir/device" -printf %f)
	[ $(($(awk '$1 == "flags:" { print $2 }' "/proc/$daemon/fdinfo/$fd") & 02000000)) != 0 ]
}

# The run directory stays.
daemon_restart()
{
	rm "$dir/log"
	./corosync -f -p -c "$dir/conf" -i "$COROSYNC_INSTANCE" -e "$PWD/.libs" \
	    > "$dir/daemon" 2>&1 &
	daemon=$!
	processes="$processes $daemon"
}

mkfifo "$dir/device" "$dir/unread"
: > "$dir/fed"
cat <> "$dir/device" >> "$dir/fed" &
processes=$!

daemon_start "$(resources off)"
check "'off' means no device" lacks log "[Tt]he watchdog"
stops

daemon_start "$(resources "$dir/unread")"
check "a device that cannot be opened fails no start" logs "does not feed the watchdog"
check "nor the stop" stops

echo data > "$dir/file"
daemon_start "$(resources "$dir/file")"
check "a regular file is refused" logs "it is not a character device"
check "corosync -t accepts the configuration" tested
check "and warns" grep -q "^warning: .*resources.watchdog_device .* is not used" "$dir/out"
stops
check "the file is unchanged" test "$(cat "$dir/file")" = data

sed -i "s|$dir/file|$dir/device|" "$dir/conf"
check "corosync -t accepts a device" tested
check "without a warning" lacks out watchdog_device
check "and writes nothing to it" test "$(bytes)" = 0

daemon_start "$(resources "$dir/device")"
check "the daemon feeds the device" is_fed
check "its children do not inherit it" is_closed_on_exec
sed -i 's/watchdog_timeout: 1/watchdog_timeout: 2/' "$dir/conf"
check "a reload succeeds" ./corosync-cfgtool -R
check "it changes the timeout" logs "has not fed it for 2 s"
sed -i 's/watchdog_timeout: 2/watchdog_timeout: 1/' "$dir/conf"
check "the daemon stops" stops
check "that disarms the device" wait_for is_disarmed

: > "$dir/fed"
daemon_restart
check "the next daemon feeds it" is_fed
check "at once" lacks log "about to reset"
kill -ABRT "$daemon"
wait "$daemon" 2> /dev/null
daemon_restart
check "after a crash, the next daemon expects the reset" logs "about to reset this machine"
check "it feeds the device when there was none" is_fed
check "the crash has not disarmed the device" lacks fed V
stops
checks_end
