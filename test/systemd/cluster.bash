# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Pacemaker with nine resources on the machines n1 to n3 of containers.bash.  The agents note each
# action in $work/share/events.
# shellcheck shell=bash disable=SC2086,SC2119,SC2120,SC2154
# shellcheck source=test/systemd/containers.bash
. "$(dirname "${BASH_SOURCE[0]}")/containers.bash"

all()			# LINE...
{
	local i jobs=() status=0
	for i in 1 2 3; do
		on $i "$@" &
		jobs+=($!)
	done
	for i in "${jobs[@]}"; do wait "$i" || status=1; done
	return $status
}

at_rest()
{
	eventually on 1 'crm_mon --output-as=xml | grep -c "agent=.*active=.true" | grep -x 9' &&
		on 1 crm_resource --wait && : > "$work/share/events"
}

# Pacemaker would fence a node that starts late.
services_start()	# UNIT...
{
	all systemctl --quiet enable --now corosync &&
		eventually all "corosync-quorumtool -s | grep '^Nodes: *3'" &&
		all systemctl start "$@" pacemaker
}
services_stop() { all systemctl stop "$@" pacemaker && all systemctl stop corosync; }

# The line runs on each machine before its services start.
cluster_make()		# [LINE]
{
	local i
	cp "$here"/../systemd/switch{.xml,_agent} "$work/share/"
	head -c 256 /dev/urandom > "$work/share/authkey"
	{
		printf '%s\n' "totem {" "version: 2" "cluster_name: test" "secauth: on" "}" \
		    "quorum {" "provider: corosync_votequorum" "}" "nodelist {"
		printf 'node {\nname: n%s\nnodeid: %s\nring0_addr: 10.77.0.%s\n}\n' {1,2,3}{,,}
		echo "}"
	} > "$work/share/corosync.conf"
	for i in 1 2 3; do power_on $i || return; done
	all "install -m 600 /srv/authkey /srv/corosync.conf /etc/corosync/
		install -D /srv/switch_agent /usr/lib/ocf/resource.d/test/test
		install /srv/switch_agent /usr/sbin/fence_test
		${1-}
		systemctl --quiet enable pacemaker" && services_start &&
		eventually on 1 'crm_mon -1 | grep "Online: . n1 n2 n3"' &&
		on 1 cibadmin --modify --scope configuration --xml-file /srv/switch.xml && at_rest
}

said() { grep -q -F -e "$1" "$work/out"; }
succeeds() { on "$1" "${@:2}" &> "$work/out"; }
