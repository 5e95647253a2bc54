# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The clusters and disturbances of matrix.test.  A shape is `pair` (with two_node), `device` (a pair
# with a quorum device) or `three`.  Each has two links.  Commands run on n1, a disturbance of one
# node hits n2, n4 is a new machine, and n5 has corosync-qnetd.
#
# The variables are shared with the other libraries, and functions are called by computed names.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317 source=test/cluster/pacemaker/pacemaker.bash
. "$(dirname "${BASH_SOURCE[0]}")/../pacemaker/pacemaker.bash"
# shellcheck source=test/cluster/setup/setup.bash
. "$here/setup/setup.bash"

shape='' disturbances='' is_spoilt=yes nodes=()

# --- machines ---

matrix_begin()
{
	pacemaker_begin 5
	systemd_begin
	var_link
	ln -sf "$(program corosync-witness)" "$(program corosync-replicatool)" "$system/usr/sbin/"
	printf '%s\n' SBD_{WATCHDOG_{DEV=/dev/null,TIMEOUT=15},MOVE_TO_ROOT_CGROUP=no} \
	    SBD_{PACEMAKER,SYNC_RESOURCE_STARTUP}=yes "SBD_OPTS=$sbd_options" \
	    > "$system/etc/default/sbd"
	mkdir "$work/storage" "$work/mirror"
	ln -s "$work/storage" "$work/mirror" "$system/usr/share/"
	install "$here/setup/matrix_drbd" "$agents/usr/lib/ocf/resource.d/test/mirror"
	install "$here/setup/matrix_drbd" "$agents/usr/sbin/drbdsetup"
	printf '%s\n' "ControlMaster auto" "ControlPath /run/ssh-%h" "ControlPersist 600" \
	    >> "$system/etc/ssh/ssh_config"
	head -c 256 /dev/urandom > "$work/authkey"
	echo "COROSYNC_QNETD_OPTIONS=-s off" > "$system/etc/default/corosync-qnetd"
	# This empty package is enough for the checks of `upgrade`.
	install -d -m 755 "$work/package/DEBIAN" "$system/usr/share/packages"
	package_describe 2 > "$work/package/DEBIAN/control"
	dpkg-deb --build "$work/package" "$system/usr/share/packages" > /dev/null
}

package_describe()	# VERSION
{
	printf '%s\n' "Package: corosync" "Version: 3.99+$1" "Architecture: all" \
	    "Maintainer: none" "Description: none"
}

machine_provide()	# I
{
	local var=$work/n$1/disk/var
	! machine_on "$1" || return 0
	cp "$top/debian/corosync.conf" "$work/n$1/"
	printf "address replace 10.%s.0.$1/24 dev eth0\n" 78 79 81 82 | in_node "$1" ip -batch -
	systemd_boot "$1"
	hosts_write "$1" 77 78
	in_machine "$1" mount --bind "$work/n$1/hosts" /etc/hosts
	mkdir -p "$var"/{lib/{dpkg,apt/lists/partial},cache/apt/archives/partial,log/apt}
	{ package_describe 1; echo "Status: install ok installed"; } > "$var/lib/dpkg/status"
	rm -rf "$work/n$1"/disk/corosync/*/
	in_machine "$1" systemctl start ssh
}

# Boots the machines outside the cluster that a command names.
machines_provide()	# ARGUMENT...
{
	local word
	for word; do
		[[ $word != n[45] ]] || machine_provide "${word#n}"
	done
}

hosts_write()		# I NETWORK-0 NETWORK-1
{
	local i
	for i in 1 2 3; do
		printf '%s\n' "10.$2.0.$i first$i" "10.$3.0.$i second$i"
	done | cat "$work/common/etc/hosts" - > "$work/n$1/hosts"
}

machine_clear()		# I
{
	machine_on "$1" || return 0
	in_machine "$1" sh -c 'systemctl stop corosync-qdevice corosync
		systemctl reset-failed
		systemctl start ssh
		rm -rf /etc/corosync/* /var/lib/corosync/* /run/corosync/*'
	rm -f "$work/n$1/disk/$wanted"/*
	in_node "$1" nft flush ruleset
	hosts_write "$1" 77 78
}

# The machines lose their power together, so that none is fenced later.
pacemakers_end()
{
	local i
	[ -e "$work/n1/disk/var/lib/pacemaker/cib/cib.xml" ] || return 0
	for i in "${!boot[@]}"; do
		! machine_on "$i" || machine_off "$i"
	done
	for i in "${!boot[@]}"; do
		until_true 30 process_gone "${boot[i]}"
	done
	boot=()
	rm -rf "$work"/n?/{disk,daemon.log}
}

on_nodes()		# COMMAND...
{
	local i
	for i in "${nodes[@]}"; do
		in_machine "$i" "$@" || return
	done
}

udp_drop()		# I CONDITION
{
	in_node "$1" nft -f - <<< "table inet faults { chain receive {
		type filter hook input priority 0; iif eth0 meta l4proto udp $2 drop; }; }"
}

# --- observations ---

votes_show() { in_machine "$1" corosync-quorumtool -s 2>&1; }
votes_match() { [[ $(votes_show "$1") =~ $2 ]]; }
is_quorate() { votes_match "$1" 'Quorate: +Yes'; }
is_inquorate() { votes_match "$1" 'Quorate: +No'; }
is_alone() { votes_match "$1" 'Nodes: +1'; }
has_dead_link() { in_machine "$1" corosync-cfgtool -s | grep -q disconnected; }
has_all_links() { ! has_dead_link "$1"; }
slowly() { "$@" || ! sleep 0.5; }

instances_are()		# COUNT
{
	[ "$(awk '{ runs[$2] = $3 == "start" } END { for (i in runs) n += runs[i]; print n + 0 }' \
	    "$work/events")" = "$1" ]
}

are_members()		# I...
{
	local i
	for i; do
		votes_match "$i" "Nodes: +$#.*Quorate: +Yes" || return 1
		! grep -q "model: net" "$(file "$i")" ||
			votes_match "$i" " A,V,[^ ]* [^ ]* .local" || return 1
	done
}

# Prints all that a refusal or a dry run must leave as it is.
state_print()
{
	local i
	files
	ls "$work/storage"
	cat "$work/events" "$work/mirror"/*.role 2> /dev/null
	for i in "${nodes[@]}"; do
		stat -c '%n %y' "/proc/${boot[i]}/root/run/corosync"/corosync.{pid,conf.used}
	done 2> /dev/null
}

# --- clusters ---

is_disturbed_by() { [[ +$disturbances+ == *+$1+* ]]; }

conf_print()
{
	local i first=10.77.0. second=10.78.0.
	! is_disturbed_by names || first=first second=second
	printf '%s\n' "totem {" "version: 2" "cluster_name: matrix" "config_version: 2" \
	    "crypto_cipher: aes256" "crypto_hash: sha256"
	printf 'interface {\nlinknumber: %s\nmcastport: %s\n}\n' 0 5405 1 5406
	printf '%s\n' "}" "logging {" "to_syslog: yes" "}" "nodelist {"
	for i in "${nodes[@]}"; do
		printf '%s\n' "node {" "name: n$i" "nodeid: $i" "ring0_addr: $first$i" \
		    "ring1_addr: $second$i" "}"
	done
	printf '%s\n' "}" "quorum {" "provider: corosync_votequorum"
	[ "$shape" != pair ] || echo "two_node: 1"
	! is_disturbed_by blocked || echo "wait_for_all: 0"
	[ "$shape" != device ] || printf '%s\n' "device {" "model: net" "votes: 1" "net {" \
	    "algorithm: ffsplit" "host: 10.77.0.5" "tls: off" "}" "}"
	echo "}"
}

files_write()
{
	local i
	for i in "${nodes[@]}"; do
		conf_print > "$(file "$i")"
		[ -e "$(file "$i" authkey)" ] ||
			install -m 400 "$work/authkey" "$(file "$i" authkey)"
	done
}

cluster_start()
{
	local i units=(corosync)
	nodes=(1 2)
	[ "$shape" != three ] || nodes+=(3)
	pacemakers_end
	for i in "${nodes[@]}"; do
		machine_provide "$i"
	done
	for i in 1 2 3 4; do
		machine_clear "$i"
	done
	rm -f "$work"/{storage,mirror}/*
	: > "$work/events"
	files_write
	if [ "$shape" = device ]; then
		machine_provide 5
		in_machine 5 systemctl start corosync-qnetd || return
		units+=(corosync-qdevice)
	fi
	on_nodes systemctl --quiet --no-reload enable "${units[@]}" &&
		on_nodes systemctl start corosync && until_true 60 are_members "${nodes[@]}" &&
		until_true 30 has_all_links 1
}

# Keeps the running daemons if only their files were disturbed.
cluster_provide()	# SHAPE DISTURBANCE[+DISTURBANCE]
{
	local each only_files='^(none|reverted|[a-z]+@[a-z0-9]+)$' from_start='names|blocked'
	[ "$is_spoilt$shape $disturbances" != "$1 $2" ] || return 0
	[[ $shape == "$1" && $disturbances =~ $only_files && ! $2 =~ $from_start ]] || is_spoilt=yes
	shape=$1 disturbances=$2
	if [ -n "$is_spoilt" ]; then cluster_start || return; else files_write; fi
	is_spoilt=yes
	for each in ${2//+/ }; do
		"disturb_${each%@*}" "${each#*@}" || return
	done
	is_spoilt=
}

# --- disturbances ---

files_edit()		# I|all SCRIPT
{
	local i
	for i in "${nodes[@]}"; do
		[[ $1 != @(all|"$i") ]] || sed -i "$2" "$(file "$i")"
	done
}

networks_close()
{
	local i
	for i in "${nodes[@]}"; do
		udp_drop "$i" "ip saddr { 10.81.0.0/24, 10.82.0.0/24 }" || return
	done
}

disturb_none() { :; }

# These edits are not loaded.  The new ports are open, and the new networks are closed.
disturb_votes() { files_edit "$1" 's/^quorum {/&\nexpected_votes: 4/'; }
disturb_port() { files_edit "$1" 's/port: 5405/port: 5600/; s/port: 5406/port: 5601/'; }
disturb_address() { networks_close && files_edit "$1" '/_addr/ { s/\.77/.81/; s/\.78/.82/; }'; }

# Prints the file from before the last node or the device was added.
older_conf_print()	# PRESENT-SHAPE
{
	local shape=pair nodes=(1 2)
	[ "$1" != pair ] || shape=single nodes=(1)
	conf_print | sed 's/config_version: 2/config_version: 1/'
}

disturb_reverted()
{
	local i
	for i in "${nodes[@]}"; do
		older_conf_print "$shape" > "$(file "$i")"
	done
}

# The firewall of n2 passes only link 1, or nothing.
disturb_closed() { udp_drop 2 "udp dport != 5406" && until_true 30 slowly has_dead_link 1; }
disturb_blocked() { udp_drop 2 ""; }

disturb_names() { networks_close && hosts_write 2 81 82; }
disturb_absent() { disturb_stopped && in_machine 2 systemctl stop ssh; }

# corosync-qdevice exits if a node has no vote, so that cluster expects one more vote instead.
disturb_revoted()
{
	local change=(-v 0 -n 2)
	[ "$shape" != device ] || change=(-e 4)
	in_machine 1 corosync-quorumtool "${change[@]}" && until_true 30 are_members "${nodes[@]}"
}

disturb_stopped()
{
	in_machine 2 systemctl stop corosync && until_true 60 are_members 1 "${nodes[@]:2}"
}

# The daemon of n2 has started with other ports, and its file is right again.
disturb_outside()
{
	disturb_stopped || return
	disturb_port 2
	in_machine 2 systemctl start corosync && until_true 60 is_alone 2 || return
	conf_print > "$(file 2)"
	until_true 60 are_members 1 "${nodes[@]:2}"
}

# Pacemaker runs a cloned resource.
disturb_managed()
{
	local i
	for i in "${nodes[@]}"; do
		cib | sed 's,<primitive id="place",<clone id="places">&,; s,"1s","60s",
		    s,</resources>,</clone>&,' > "$work/n$i/disk/var/lib/pacemaker/cib/cib.xml"
	done
	on_nodes chown -R hacluster:haclient /var/lib/pacemaker &&
		on_nodes systemctl --no-block start pacemaker &&
		until_true 120 slowly instances_are ${#nodes[@]}
}

# Only n2 is in maintenance.
disturb_maintained()
{
	disturb_managed && in_machine 1 crm_attribute --node n2 --name maintenance --update true
}

# The whole cluster is in maintenance.
disturb_maintenance()
{
	disturb_managed && in_machine 1 crm_attribute --name maintenance-mode --update true
}

# The instance on n2 has also outlived its Pacemaker.
disturb_unmanaged()
{
	disturb_maintenance && in_machine 2 systemctl stop pacemaker &&
		until_true 60 slowly status_has 1 current_dc present=true
}

disturb_standby()
{
	disturb_managed && in_machine 1 crm_attribute --node n2 --name standby --update true &&
		until_true 60 slowly instances_are $((${#nodes[@]} - 1))
}

disturb_preferred() { succeeds witness /usr/share/storage/witness --preferred n2; }

# The daemons have loaded the name n8 for n2, and Pacemaker still has the old one.
disturb_renamed()
{
	disturb_managed && files_edit all 's/name: n2/name: n8/' &&
		in_machine 1 corosync-cfgtool -R > /dev/null
}

mirror_runs() { [ "$(sort "$work/mirror"/*.role 2> /dev/null | xargs)" = "Primary Secondary" ]; }
has_promoted_incomplete() { [ -e "$work/mirror/harm" ]; }
is_resyncing() { in_machine 1 drbdsetup events2 | grep -q Inconsistent; }

# n1 and n2 have a resource of the mock matrix_drbd.
disturb_mirrored()
{
	disturb_managed &&
		on_nodes sh -c 'mount -t tmpfs none /sys/module && mkdir /sys/module/drbd' &&
		in_machine 1 cibadmin --modify --scope configuration --xml-text "
		    <configuration><resources><clone id='mirrors'><meta_attributes id='m'>
		    <nvpair id='m1' name='promotable' value='true'/>
		    <nvpair id='m2' name='clone-max' value='2'/></meta_attributes>
		    <primitive id='mirror' class='ocf' provider='test' type='mirror'>
		    <instance_attributes id='m3'><nvpair id='m4' name='drbd_resource' value='r0'/>
		    </instance_attributes><operations><op id='m5' name='monitor' interval='5s'/>
		    </operations></primitive></clone></resources><constraints>
		    <rsc_location id='m6' rsc='mirrors' node='n3' score='-INFINITY'/>
		    </constraints></configuration>" &&
		until_true 60 slowly mirror_runs
}

# The disk of n2 makes no progress until its resource starts again.
disturb_resyncing()
{
	echo $((EPOCHSECONDS + 86400)) > "$work/mirror/n2.due"
	disturb_mirrored
}

group_runs() { status_has 1 resource id=second role=Started; }

# A group of two more resources runs on n2.
group_create()
{
	local agent='class="ocf" provider="pacemaker" type="Dummy"'
	disturb_managed && in_machine 1 cibadmin --modify --scope configuration --xml-text "
	    <configuration><resources><group id='both'>
	    <primitive id='first' $agent/><primitive id='second' $agent/></group></resources>
	    <constraints><rsc_location id='home' rsc='both' node='n2' score='9'/></constraints>
	    </configuration>" && until_true 60 slowly group_runs
}

# The other nodes cannot take that group.
disturb_cornered()
{
	group_create || return
	in_machine 1 crm_attribute --node n1 --name maintenance --update true || return
	((${#nodes[@]} > 2)) || return 0
	in_machine 1 crm_attribute --node n3 --name standby --update true &&
		until_true 60 slowly instances_are 2
}

# Its first resource cannot stop, because the second one is unmanaged.
disturb_chained()
{
	group_create && in_machine 1 crm_resource --resource second --meta \
	    --set-parameter is-managed --parameter-value false > /dev/null
}

# The cloned resource runs with diskless sbd.
disturb_guarded()
{
	local fencing=sbd sbd_wait_seconds=33
	on_nodes systemctl stop corosync && on_nodes systemctl --quiet enable sbd && disturb_managed
}

# No instance of that resource can start again.
disturb_failing() { disturb_managed && on_nodes touch /run/broken; }
