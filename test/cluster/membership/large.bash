# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Many daemons with encryption, two links and votequorum.  A script sources lib.bash and links.bash
# before this file.
#
# shellcheck shell=bash disable=SC2034,SC2154

# All namespaces share the kernel's limit of learned neighbours, which is 1,024 by default.
# Permanent entries do not count.
neighbours_fix()
{
	local i n
	for i in "${!ns[@]}"; do
		for n in 0 1; do
			printf 'neigh replace 10.77.%d.%d dev eth%d lladdr 2:77:0:0:%x:%x\n' \
			    $n "$i" $n $n "$i"
		done
	done > "$work/neighbours"
	for i in "${!ns[@]}"; do
		printf 'link set eth%d address 2:77:0:0:%x:%x\n' 0 0 "$i" 1 1 "$i" |
			cat - "$work/neighbours" | in_node "$i" ip -batch - || bail "no neighbours"
	done
}

large_begin()		# COUNT [LINE...]: the lines go into the section totem
{
	local i
	cluster_begin "$1"
	networks_make 2
	neighbours_fix
	in_switch sysctl -q -e -w net.bridge.bridge-nf-call-iptables=0 2> /dev/null
	link_prefix=(10.77.0. 10.77.1.)
	key_make
	totem_lines "${sealed[@]}" "${@:2}"
	conf_extra=${conf_extra-$'quorum {\n\tprovider: corosync_votequorum\n}'}
	for i in "${!ns[@]}"; do
		conf_write "$i"
	done
}

# Whether the logs of COUNT nodes end with a ring of that size.
ring_has()		# COUNT
{
	awk -v size="Members[$1]:" -v count="$1" '
		/ Members\[/ { fits[FILENAME] = index($0, size) > 0 }
		END { for (file in fits) n += fits[file]; exit n < count }' "$work"/n*/daemon.log
}

# Each daemon is held until all have started.  With their real-time priority, the first ones would
# otherwise leave no processor to the others.
large_start()
{
	local i
	for i in "${!ns[@]}"; do
		daemon_start "$i"
		until_true 60 log_has "$i" "availability manager" || return
		kill -STOP "${daemon[i]}"
	done
	kill -CONT "${daemon[@]}"
	until_true 300 ring_has "$node_count"
}

ticks() { cat "${stats[@]}" 2> /dev/null | awk '{ n += $14 + $15 } END { print n }'; }

# Whether the daemons use less than 80 % of the processors.
is_calm()
{
	local before stats=("${daemon[@]/#//proc/}")
	stats=("${stats[@]/%//stat}")
	before=$(ticks)
	sleep 1
	load=$((($(ticks) - before) / $(nproc)))
	[ $load -lt 80 ]
}
