# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The functions of the cluster tests for the guest, whose nodes share one network namespace.
. "$(dirname "${BASH_SOURCE[0]}")/../cluster/lib.bash"
. "$(dirname "${BASH_SOURCE[0]}")/devices.bash"

mtu=${mtu:-4200}	# the ports then take frames of 4096 bytes
transport=iba
totem_extra='	token: 5000
'

in_node() { shift; "$@"; }
in_node_exec() { shift; exec "$@"; }
address() { if [ "${family-4}" = 6 ]; then echo "fd78::$1"; else echo "10.78.0.$1"; fi; }

cluster_begin()			# N
{
	local i
	node_count=$1
	programs_find
	work=$(mktemp -d) || exit 1
	trap cluster_end EXIT
	trap 'exit 99' HUP INT TERM
	devices_make "$node_count" "$mtu"
	daemon=() client=()
	for ((i = 1; i <= node_count; i++)); do
		mkdir -p "$work/n$i/run" "$work/n$i/state"
	done
}

# All addresses of the node list belong to this machine, so each daemon is told which node it is.
daemon_exec()			# I
{
	exec "$fault" run "$corosync" -f -i "$(instance "$1")" --nodeid "$1" \
	    --run-dir "$work/n$1/run" -c "$work/n$1/corosync.conf"
}

# Frames that a device has sent, of all kinds.
sent() { cat "/sys/class/infiniband/rxe$1/ports/1/hw_counters/sent_pkts"; }

port_open() { log_has "$1" 'The InfiniBand port is open'; }

# Starting a program takes long in the guest, so conditions are checked less often than elsewhere.
# A busy host can stop the guest for many seconds.
until_true()			# SECONDS COMMAND...
{
	local end=$((SECONDS + $1 + 60))
	shift
	while ! "$@"; do
		[ $SECONDS -lt $end ] || return 1
		sleep 0.3
	done
}
