# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Pacemaker of the distribution on whole machines, with one resource "place" and one fencing device
# "switch".  Both agents are written here.
#
# With fencing=sbd there is no such device, and machines switch themselves off.  sbd has
# sbd_seconds for that, and Pacemaker waits for sbd_wait_seconds.  With fencing=none nothing does.
#
# The resource agent writes a line for each start and stop to $work/events: the time, the node, and
# what happened.  The fencing device asks the test to switch a machine off, and answers when all
# processes of that machine have ended.
. "$(dirname "${BASH_SOURCE[0]}")/../machines.bash"

pacemaker_begin()
{
	machines_begin "$1"
	agents=$work/agents
	mkdir -p "$agents/usr/sbin" "$agents/usr/lib/ocf/resource.d/test" "$agents/etc"
	resource_agent > "$agents/usr/lib/ocf/resource.d/test/place"
	fence_agent > "$agents/usr/sbin/fence_switch"
	chmod +x "$agents/usr/sbin/fence_switch" "$agents/usr/lib/ocf/resource.d/test/place"
	layers=$agents:$layers
	[ "${fencing-}" != sbd ] || machine_environment="SBD_WATCHDOG_TIMEOUT=${sbd_seconds:-2}
	    SBD_WATCHDOG_DEV=/dev/null SBD_PACEMAKER=yes SBD_STARTMODE=always SBD_DELAY_START=no"
	: > "$work/events"
	echo 0 > "$work/switch_delay"
	mkfifo "$work/switch"
	switch_run &
	pids+=($!)
	disown $!
}

# --- agents --------------------------------------------------------------------------------------

resource_agent()
{
	cat << END
#!/bin/sh
# Runs wherever /run/place exists.  Its stop hangs while /run/stuck exists.
# Its start fails while /run/broken exists.
event() { echo "\$($fault now) \$(uname -n) \$1" >> $work/events; }
case \$1 in
start)
	[ ! -e /run/broken ] || exit 1
	[ -e /run/place ] || { touch /run/place && event start; } ;;
stop)
	while [ -e /run/stuck ]; do sleep 1; done
	[ ! -e /run/place ] || { rm /run/place && event stop; } ;;
monitor)
	[ -e /run/place ] || exit 7 ;;
meta-data)
	cat << XML
<?xml version="1.0"?>
<resource-agent name="place" version="1">
<version>1</version><longdesc lang="en">A place.</longdesc><shortdesc lang="en">A place</shortdesc>
<parameters/>
<actions>
<action name="start" timeout="20"/><action name="stop" timeout="20"/>
<action name="monitor" timeout="20" interval="10"/><action name="meta-data" timeout="5"/>
</actions>
</resource-agent>
XML
	;;
*)
	exit 3 ;;
esac
END
}

fence_agent()
{
	cat << END
#!/bin/sh
while read -r line; do
	case \$line in
	action=*) action=\${line#*=} ;;
	port=*|plug=*) port=\${line#*=} ;;
	esac
done
case \${action:-\$1} in
off|reboot)
	pipe=\$(mktemp -u $work/answer.\$port.XXXXXXXX)
	mkfifo \$pipe
	echo "\$port \$pipe \$(uname -n)" > $work/switch
	read -r answer < \$pipe
	[ "\$answer" = off ] ;;
on|monitor|status|list) ;;
metadata)
	cat << XML
<?xml version="1.0"?>
<resource-agent name="fence_switch" shortdesc="A power switch">
<longdesc>A power switch</longdesc>
<parameters>
<parameter name="port"><content type="string"/><shortdesc lang="en">A machine</shortdesc>
</parameter>
</parameters>
<actions><action name="on"/><action name="off"/><action name="reboot"/><action name="status"/>
<action name="monitor"/><action name="metadata"/><action name="list"/></actions>
</resource-agent>
XML
	;;
*)
	exit 1 ;;
esac
END
}

# Switches machines off for the fencing device.
switch_run()
{
	local name answer pid
	exec 7<> "$work/switch"
	while read -r name answer _ <&7; do
		sleep "$(cat "$work/switch_delay")"
		pid=$(cat "$work/$name/boot")
		kill -KILL "$pid" 2> /dev/null
		until_true 10 process_gone "$pid"
		echo "$("$fault" now) $name off" >> "$work/events"
		echo off > "$answer"
	done
}

# --- the cluster ---------------------------------------------------------------------------------

# The configuration that a cluster starts with.  An administrator would write it with cibadmin.
# The attribute manager may connect seconds after the controller, which exits if it is elected
# before that.  So dc-deadtime must not be shorter.
cib()
{
	local fencing_option=stonith-action fencing_value=off device=
	local enabled=true
	case ${fencing-} in
	sbd) fencing_option=stonith-watchdog-timeout fencing_value=${sbd_wait_seconds:-5}s ;;
	none) enabled=false ;;
	*) device=$(cib_switch) ;;
	esac
	cat << END
<cib crm_feature_set="3.6.0" validate-with="pacemaker-3.4" admin_epoch="0" epoch="1"
    num_updates="0">
<configuration>
<crm_config><cluster_property_set id="options">
<nvpair id="o1" name="stonith-enabled" value="$enabled"/>
<nvpair id="o2" name="$fencing_option" value="$fencing_value"/>
<nvpair id="o3" name="no-quorum-policy" value="stop"/>
<nvpair id="o4" name="dc-deadtime" value="5s"/>
</cluster_property_set></crm_config>
<nodes/>
<resources>
$device
<primitive id="place" class="ocf" provider="test" type="place">
<operations><op id="place-m" name="monitor" interval="1s" timeout="10s"/></operations>
<meta_attributes id="place-t">
<nvpair id="place-t1" name="migration-threshold" value="1"/>
<nvpair id="place-t2" name="resource-stickiness" value="100"/>
</meta_attributes>
</primitive>
</resources>
<constraints/>
</configuration>
<status/>
</cib>
END
}

# fence_delay_max can hold a pcmk_delay_max.
cib_switch()
{
	local delay="<nvpair id='switch-a3' name='pcmk_delay_max' value='${fence_delay_max-}'/>"
	cat << END
<primitive id="switch" class="stonith" type="fence_switch">
<instance_attributes id="switch-a">
<nvpair id="switch-a1" name="pcmk_host_list" value="n1 n2 n3 n4 n5"/>
<nvpair id="switch-a2" name="pcmk_host_check" value="static-list"/>
${fence_delay_max:+$delay}
</instance_attributes>
</primitive>
END
}

# Gives a new cluster its configuration.
cib_install()		# I
{
	local file=$work/n$1/disk/var/lib/pacemaker/cib/cib.xml
	[ ! -s "$file" ] || return 0
	cib > "$file"
	in_machine "$1" chown -R hacluster:haclient /var/lib/pacemaker
}

# node_start I: boots a machine if it is off, and starts its services.
node_start()
{
	local i=$1
	machine_on "$i" || machine_boot "$i"
	cib_install "$i"
	corosync_start "$i"
	[ "${fencing-}" != sbd ] || sbd_start "$i"
	service_start "$i" pacemaker pacemakerd
}

# Prints the elements of Pacemaker's status that have all these attributes, and fails if there are
# none.  The text for people changes with the version, and the XML does not.
status_find()		# NODE ELEMENT NAME=VALUE...
{
	local pair found
	found=$(in_machine "$1" crm_mon --inactive --output-as=xml 2> /dev/null |
		grep -o "<$2 [^>]*>")
	for pair in "${@:3}"; do
		found=$(grep -F " ${pair%%=*}=\"${pair#*=}\"" <<< "$found") || return 1
	done
	echo "$found"
}
status_has() { status_find "$@" > /dev/null; }

online_are()		# NODE "n1 n2 n3": all these, and no others, are online as NODE sees it
{
	[ "$(status_find "$1" node online=true pending=false unclean=false standby=false |
		sed 's/.* name="\([^"]*\)".*/\1/' | sort | paste -s -d ' ')" = "$2" ]
}

quorum_is()		# NODE with|WITHOUT
{
	status_has "$1" current_dc "with_quorum=$([ "$2" = with ] && echo true || echo false)"
}

# Prints the node on which the resource runs, by what its agent did.
place_now()
{
	awk '$3 == "start" { at = $2 } $3 != "start" && $2 == at { at = "" } END { print at }' \
	    "$work/events"
}
place_is() { [[ " $* " == *" $(place_now) "* ]]; }
place_runs() { [ -n "$(place_now)" ]; }

# Whether the resource never ran on two nodes at once.
place_was_single()
{
	awk '$3 == "start" { if (at != "" && at != $2) { print "# " $0; bad = 1 } at = $2 }
	    $3 != "start" && $2 == at { at = "" }
	    END { exit bad }' "$work/events"
}

# Prints the ms from T0 until the resource started on another node than NODE.
moved_ms()		# T0 NODE
{
	awk -v t0="$1" -v old="$2" '$1 + 0 >= t0 + 0 && $3 == "start" && $2 != old {
		printf "%.0f\n", $1 - t0; exit }' "$work/events"
}
moved() { [ -n "$(moved_ms "$@")" ]; }

pacemaker_logs()
{
	local i
	for ((i = 1; i <= node_count; i++)); do
		in_machine "$i" crm_mon -1rf 2>&1 | sed "s/^/# n$i: /"
		grep -E '(error|crit|warning|notice): ' \
		    "$work/n$i/disk/var/log/pacemaker/pacemaker.log" | tail -n 25 |
			cut -c 1-200 | sed "s/^/# n$i: /"
	done
	sed 's/^/# event /' "$work/events"
}
