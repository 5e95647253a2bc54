#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Keys, messages and options that scripts for the 3.x generation rely on, and files as templates and
# other systems write them.  Run it in the build tree.
. "$(dirname "$0")/../../../support/daemon.sh"
PATH=$(pwd):$PATH

run()			# STATUS PROGRAM ARGUMENT...
{
	wanted=$1
	shift
	timeout 30 "$@" > "$dir/out" 2> "$dir/err" < /dev/null
	[ $? = "$wanted" ]
}
is() { run 0 corosync-cmapctl -g "$1" && [ "$(cat "$dir/out")" = "$1 $2" ]; }
fails()			# BEGINNING PROGRAM ARGUMENT...
{
	beginning=$1
	shift
	run 1 "$@" && grep -q -e "^$beginning" "$dir/err"
}

daemon_start 'quorum {
	provider: corosync_votequorum
}'
check "the node has quorum" wait_for corosync-quorumtool -s

# --- keys
for pair in downcheck=1000 heartbeat_failures_allowed=0 max_network_delay=50 max_messages=17 \
    miss_count_const=5 send_join=0 cancel_token_hold_on_retransmit=0 knet_mtu=0 \
    knet_pmtud_interval=30; do
	check "the default $pair" is "runtime.config.totem.${pair%=*}" "(u32) = ${pair#*=}"
done
check "no tie breaker" is runtime.votequorum.atb_type "(u32) = 0"
for kind in data ping pong pmtu total; do
	for name in rx_X_packets rx_X_bytes tx_X_packets tx_X_bytes tx_X_errors; do
		key=stats.knet.node1.link0.${name%X*}$kind${name#*X}
		check "$key" run 0 corosync-cmapctl -m stats -g "$key"
	done
done

# --- the calls of Proxmox
check "quorumtool -l" run 0 corosync-quorumtool -l
check "quorumtool -siH" run 0 corosync-quorumtool -siH
check "quorumtool -siH: the member" grep -q '^0x00000001  *1 127.0.0.1 (local)$' "$dir/out"
check "quorumtool -e" run 0 corosync-quorumtool -e 1
check "cfgtool -k" fails 'Could not kill node (error = CS_ERR_NOT_EXIST)' corosync-cfgtool -k 9
cp "$dir/conf" "$dir/first"
echo 'totem {
	cancel_token_hold_on_retransmit: yes
	knet_mtu: 1400
	send_join: 80
}' >> "$dir/conf"
check "cfgtool -R" run 0 corosync-cfgtool -R
for pair in cancel_token_hold_on_retransmit=1 knet_mtu=1400 send_join=80; do
	check "the file's $pair" is "runtime.config.totem.${pair%=*}" "(u32) = ${pair#*=}"
done
echo '}' >> "$dir/conf"
check "cfgtool -R with a wrong file exits with CS_ERR_INVALID_PARAM" run 7 corosync-cfgtool -R
check "cfgtool -R with a wrong file" \
    grep -q '^Could not reload configuration, nothing was changed' "$dir/err"

# --- templates
sed -e 's/nodeid: 1/nodeid:/' -e 's/version: 2/&\n\tnodeid: /' "$dir/first" > "$dir/template"
check "empty ids" run 0 corosync --print -c "$dir/template"
check "empty ids: the id is made from the address" \
    [ "$(grep nodeid.'(' "$dir/out")" = "nodelist.node.0.nodeid (u32) = 2130706433" ]

# --- line ends
number=0
for end in '\r\n' '\n'; do
	number=$((number + 1))
	printf '%b' "# \0377\0\rc.a u8 9${end}c.a u8 $number$end${end}c.b str x $number$end" \
	    > "$dir/load"
	check "cmapctl -p with $end" run 0 corosync-cmapctl -p "$dir/load"
	check "cmapctl -p with $end: first key" is c.a "(u8) = $number"
	check "cmapctl -p with $end: second key" is c.b "(str) = x $number"
	printf '%b' "# keys${end}o.a=$number$end${end}o.b = x $number" > "$dir/load"
	check "objctl -p with $end" run 0 corosync-objctl -p "$dir/load"
	check "objctl -p with $end: first key" is o.a "(str) = $number"
	check "objctl -p with $end: second key" is o.b "(str) = x $number"
done
printf '\377\376#\0\n\0c\0' > "$dir/wide"
printf '#\0\n\0c\0' > "$dir/wide-no-mark"
printf '# keys\rc.a u8 1\r' > "$dir/returns"
printf 'c.a str x\rc.b str y\n' > "$dir/return"
head -c 70000 /dev/zero | tr '\0' x > "$dir/long"
for tool in corosync-cmapctl corosync-objctl; do
	check "$tool -p with UTF-16" fails "Couldn't read .*UTF-16" $tool -p "$dir/wide"
	check "$tool -p without a byte order mark" fails ".*UTF-16" $tool -p "$dir/wide-no-mark"
	check "$tool -p with CR after a comment" fails ".*CR only" $tool -p "$dir/returns"
	check "$tool -p with CR after a value" fails ".*CR only" $tool -p "$dir/return"
	check "$tool -p with an endless line" fails "Couldn't read .*too long" $tool -p "$dir/long"
	check "$tool -p with a directory" fails "Couldn't read " $tool -p "$dir"
done
checks_end
