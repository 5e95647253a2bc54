# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Stands in for the connections of sbd and Pacemaker, which the daemon knows by their names.  The
# real sbd does not run.
#
# The variables are shared with lib.bash.
# shellcheck shell=bash disable=SC2034,SC2154
# shellcheck source=test/cluster/quorum/quorum.bash
. "$(dirname "${BASH_SOURCE[0]}")/../quorum/quorum.bash"

key() { on "$1" "$(program corosync-cmapctl)" "${@:3}" -g "$2" | sed 's/.* = //'; }
key_is() { [ "$(key "$1" "runtime.$2")" = "$3" ]; }

# Each daemon has an /etc/default of its own.
daemon_exec()
{
	mkdir -p "$work/n$1/default"
	# shellcheck disable=SC2016,SC2086  # The inner shell expands these.  Options are words.
	in_node_exec "$1" unshare --mount sh -c 'mount --bind "$0" /etc/default && exec "$@"' \
	    "$work/n$1/default" "$fault" run "$corosync" -f ${daemon_options-} \
	    -i "$(instance "$1")" --run-dir "$work/n$1/run" -c "$work/n$1/corosync.conf"
}

# Runs `quorumclient listen` under a name.  It writes to $work/nI/NAME.log, and its pid is in
# `imitation`.
imitation_start()	# I NAME
{
	[ -e "$work/$2" ] || cp "$(program test/cluster/quorumclient)" "$work/$2"
	: > "$work/n$1/$2.log"
	client_exec "$1" "$work/$2" listen >> "$work/n$1/$2.log" 2>&1 &
	imitation=$!
	pids+=("$imitation")
	disown "$imitation"
	until_true 5 test -s "$work/n$1/$2.log"
}

sbd_start()		# I SETTINGS MS
{
	echo "$2" > "$work/n$1/default/sbd"
	imitation_start "$1" sbd
	sbd=$imitation
	until_true 5 key_is "$1" patience.sbd_watchdog "$3" 2> /dev/null
}
sbd_stop() { kill "$sbd" && until_true 5 key_is "$1" patience.sbd_watchdog "" 2> /dev/null; }
