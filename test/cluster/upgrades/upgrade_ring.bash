# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The cases of the upgrade test for links, keys, reloads and failure detection.
#
# ok() calls functions, which shellcheck does not see.  The variables are those of upgrade.bash.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

# --- links and keys -------------------------------------------------------------------------------

# Node 1 is released, and the others are new.  All have the same file.
links_start()
{
	local load=(--members 3 "${link_load[@]}")
	cluster_new 3
	node_start 1 old new
	node_start 2 new new
	node_start 3 new new
	ok "old and new daemons form one ring" until_true 20 all_members_are 3 || finish
	load_since=$(now)
}

# The released node fills its frames up to the size on which the ring has agreed.
case_narrow()
{
	local i totem_extra=$quorum_silence
	note "a path that becomes narrow"
	links_start
	for i in 1 2 3; do
		link_rule "$i" 0 "meta length > 1400 drop"
	done
	ok_soon "a new node finds the limit" path_has 2 1 0 mtu '1(3[6-9].|400)'
	rings_allowed=yes load_check "a narrow path"
	node_stop KILL 1 2 3
	links_heal
}

key_renew() { rm -f "$work/key" && run 1 "$1" corosync-keygen -k "$work/key"; }	# VERSION

keys_changed()		# COUNT
{
	[ "$(cat "$work"/n[123]/daemon.log | grep -c 'new key now')" = $((3 * $1)) ]
}

case_links()
{
	local link_prefix=(10.77.0. 10.77.1.) totem_extra=$quorum_silence
	note "two links, and changes of the key"
	totem_extra+=$'\tcrypto_cipher: aes256\n\tcrypto_hash: sha256\n\tkeyfile: '$work/key$'\n'
	key_renew old
	networks_make 2
	links_start
	ok_soon "all are connected over both links" links_are_connected 0 1
	key_renew new
	ok_said "the old node reloads a key" run 1 new corosync-cfgtool -R
	ok_soon "all use it" keys_changed 1
	link_cut 1 0 both
	ok_soon "link 1 takes over to the old node" path_has 2 1 1 in_use 1
	ok_soon "and from it" path_has 1 2 1 in_use 1
	key_renew old
	ok_said "a new node reloads a key" run 2 old corosync-cfgtool -R
	ok_soon "all use that one" keys_changed 2
	load_check "links and keys"
	node_stop KILL 1 2 3
	links_heal
}

# --- reloads --------------------------------------------------------------------------------------

reload_run() { run "$1" "${client_version[$1]}" corosync-cfgtool -R; }
reload_is_refused() { ! reload_run "$1" && said "nothing was changed.*$2"; }	# I PATTERN
reload_has_no_warning() { reload_run "$1" && ! said Warning; }

# The program of the other version reads what the running daemon has stored for `corosync -t`.
test_says()		# PATTERN I
{
	says "$1" "$2" "${client_version[$2]}" corosync -t --json -i "$(instance "$2")" \
	    --run-dir "$work/n$2/run" -c "$work/n$2/corosync.conf"
}

case_probes()
{
	local i link_prefix=(10.77.0.)
	note "the probes of a reload"
	networks_make 2
	cluster_new 3
	nodes_start old new new
	link_prefix=(10.77.1.)
	confs_write
	for i in 1 2; do
		link_rule "$i" 1 "ip saddr 10.77.1.$((3 - i)) drop"
		ok_said "node $i gets no probes of the other version, so the move is refused" \
		    reload_is_refused "$i" "node $((3 - i)) .* does not reach node $i "
		links_heal
	done
	ok_said "both versions answer the probes on an open network" reload_has_no_warning 1
	for i in 1 2; do
		ok_soon "node $i has moved" \
		    says '10[.]77[.]1[.]' "$i" new corosync-cmapctl -g "runtime.members.$i.ip"
		ok_soon "the ${client_version[i]} corosync -t reads its addresses in use" \
		    test_says "\"reload\": [^]]*\"local\": [[{ ]*\"address\": \"10.77.1.$i\"" "$i"
	done
	ok "nobody was excluded" nobody_left
	node_stop KILL 1 2 3
}

only_key_changed() { [ "$(log_count "$1" 'Only the new key')" = "$2" ]; }	# I COUNT

# Node 3 restarts with a new key, while the files of the others cannot be reloaded.
case_key_only()
{
	local i version step=0 totem_extra=$quorum_silence
	note "a reload of only the key"
	totem_extra+=$'\tcrypto_cipher: aes256\n\tcrypto_hash: sha256\n\tkeyfile: '$work/key$'\n'
	key_renew old
	cluster_new 3
	nodes_start old new old
	totem_extra=$totem_extra$'\ttoken: 7000\n' conf_write 1
	for version in new old; do
		key_renew "$version"
		for i in 1 2; do
			ok_said "the ${client_version[i]} corosync -t sees the new key" \
			    test_says '"changes": [^}]*key' "$i"
		done
		node_stop KILL 3
		watched_start 3 "$version"
		ok_in_time "the $version node 3 rejoins" told_last 1 3 1 2 3
		step=$((step + 1))
		ok_soon "the old node has loaded only the key" only_key_changed 1 "$step"
		ok_soon "so has the new node" only_key_changed 2 "$step"
	done
	node_stop KILL 1 2 3
}

# --- the bypass and large rings -------------------------------------------------------------------

# Node 3 has the other version.  Nobody may see a change or miss a message during the command.
undisturbed()		# VERSION COMMAND [LINE_OF_TOTEM]
{
	local totem_extra=$long_silence${3:+$3$'\n'}
	local load=(--members 3 --sizes 64-8192 "${bypass_load[@]}")
	cluster_new 3
	nodes_start "$1" "$1" "$(other "$1")"
	ok_soon "their clients meet" all_members_are 3
	load_since=$(now)
	"$2"
	load_check "two $1 nodes"
	node_stop KILL 1 2 3
}

ring_says() { says "$2" "$1" new corosync-cmapctl -m stats stats.srp.; }	# I PATTERN
is_bypassed() { flows && until_true 5 ring_says 1 "bypass_node .* = $1\$"; }

bypass_check()
{
	ok "a member is bypassed by two of the other version" while_frozen 3 is_bypassed 3
	ok "another one by an old and a new member" while_frozen 2 is_bypassed 2
}

# Only node 3 knows that its old programs have not allowed the bypass.
stall_check()
{
	ok "a new node with old programs is not bypassed" while_frozen 3 stalls
	ok "nor is an old one" while_frozen 2 stalls
}

case_bypass()
{
	local allowed="bypass_allowed_groups: cpgload,quorum"
	note "the bypass"
	undisturbed old bypass_check "$allowed"
	undisturbed new bypass_check "$allowed"
	undisturbed old stall_check
}

bridge_is() { path_has 1 "$1" 0 bridge "$2" && path_has "$1" 1 0 bridge "$2"; }	# END BRIDGE

bridge_check()
{
	local end
	for end in 2 3; do
		one_way 1 "$end"
		one_way "$end" 1
		ok_soon "the third node connects nodes 1 and $end" bridge_is "$end" $((5 - end))
		ok "SAFE messages pass" own_message_returns "$end"
		heal
		ok_soon "the direct path is used again" bridge_is "$end" 0
	done
}

case_bridge()
{
	note "bridges"
	undisturbed old bridge_check
	undisturbed new bridge_check
}

# The versions alternate, so that each has the lowest id once while the ring is large.
case_large()
{
	local i totem_extra=$long_silence load=(--rate 2) versions=(new old)
	note "a large ring"
	for i in {5..18}; do
		node_new "$i"
	done
	cluster_new 18
	for i in {1..18}; do
		node_start "$i" "${versions[i % 2]}" new
	done
	ok_soon "18 nodes form a ring" all_members_are 18
	node_stop KILL 1
	ok_soon "they go on after a crash" all_members_are 17 {2..18}
	node_stop TERM 2
	ok_soon "and after a stop" all_members_are 16 {3..18}
	ok_soon "both versions count the votes" votes_are Yes 16 18 3 4
	node_stop KILL {3..18}
}

# --- patience -------------------------------------------------------------------------------------

patience_ask() { run "$1" "${client_version[$1]}" corosync-cfgtool --patience "$2"; }	# I SECONDS
is_granted() { patience_ask "$@" && said '^[EP].*: .* 12975 ms,* until'; }

all_say_of_patience()	# PATTERN
{
	local i
	for i in 1 2 3; do
		says " = $1\$" "$i" new corosync-cmapctl -g runtime.patience.until || return
	done
}

pause_ends() { freeze "$1" && sleep 2 && thaw "$1" && own_message_returns "$1"; }
nobody_left() { ! grep -E ' nodes .* -[0-9]' "$work"/n[123]/events; }

# Node 3 has the other version.  The pauses are twice as long as the usual silence.
patience_check()	# VERSION
{
	local i totem_extra=$'\ttoken: 8000\n\tsilence_timeout: 1000\n'
	cluster_new 3
	nodes_start "$1" "$1" "$(other "$1")"
	ok_soon "the $1 node 1 gets patience" is_granted 1 600
	ok_soon "all nodes know its end" all_say_of_patience '[1-9][0-9]*'
	for i in 3 2; do
		ok "node $i pauses, and then sends again" pause_ends "$i"
	done
	ok "nobody was excluded" nobody_left
	ok_soon "node 3 ends patience" patience_ask 3 0
	ok_soon "it has ended on all nodes" all_say_of_patience 0
	node_stop KILL 1 2 3
}

case_patience()
{
	note "patience"
	patience_check old
	patience_check new
}

# --- the longest silences -------------------------------------------------------------------------

silence_is_kept()	# VERSION
{
	run 1 "$1" corosync-cmapctl -m stats stats.silences. && grep -q -x -F "$entry" "$work/said"
}

# Sets `entry` to the line in the statistics of node 1.
released_silence_store()
{
	local totem_extra=$long_silence
	cluster_new 2
	nodes_start old old
	ok "node 2 pauses, and then sends again" pause_ends 2
	ok_soon "an old node records a pause of another one" \
	    says 'survived node=2 length=[0-9]{4}' 1 old corosync-cmapctl -m stats stats.silences.
	entry=$(grep -E 'survived node=2 length=[0-9]{4}' "$work/said" | head -n 1)
}

case_silences()
{
	local entry version
	note "the record of the longest silences"
	released_silence_store
	for version in new old; do
		node_stop TERM 1
		node_start 1 "$version" "$version"
		ok_soon "its $version successor has that entry" silence_is_kept "$version"
	done
	node_stop KILL 1 2
}
