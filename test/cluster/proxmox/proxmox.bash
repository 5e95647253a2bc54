# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Makes lib.bash start daemons that take their machine for a Proxmox host.  An imitation of pmxcfs
# joins at once, unless the variable without_pmxcfs is set.
# shellcheck shell=bash disable=SC2154,SC2317

# It ends with the daemon, or by pmxcfs_stop.
pmxcfs_imitate()	# I DAEMON_PID
{
	local log=$work/n$1/pmxcfs.log
	while kill -0 "$2"; do
		client_exec "$1" "$cpgload" --group pve_dcdb_v1 --nul --listen --events > "$log" &
		echo $! > "$work/n$1/pmxcfs.pid"
		wait $!
		! grep -q ready "$log" || return 0
		sleep 0.05
	done
}

pmxcfs_start() { (pmxcfs_imitate "$1" "${2:-${daemon[$1]}}" > /dev/null 2>&1 &); }
pmxcfs_stop() { kill -KILL "$(cat "$work/n$1/pmxcfs.pid")"; }

# The daemon recognises Proxmox by /etc/pve.
daemon_exec()		# I
{
	local pid=$BASHPID
	[ -n "${without_pmxcfs-}" ] || pmxcfs_start "$1" "$pid"
	# shellcheck disable=SC2016,SC2086  # The inner shell expands these.  Options are words.
	in_node_exec "$1" unshare --mount sh -c \
	    'mount -t tmpfs none /etc && mkdir /etc/pve && exec "$@"' sh "$corosync" -f \
	    ${daemon_options-} -i "$(instance "$1")" --run-dir "$work/n$1/run" \
	    -c "$work/n$1/corosync.conf"
}
