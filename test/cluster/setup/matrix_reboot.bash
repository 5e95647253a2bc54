# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# For matrix.test: a mock of the reboot, and the scenes roll_NAME about rolling commands.
#
# The reboot.target of a machine only stops its services, and then creates a file.  The test cuts
# the power when it sees that file, and boots the machine again.
#
# The variables are shared with matrix.test, which calls these functions by computed names.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

booted='' broken=''

reboot_mock_make()
{
	printf '%s\n' "[Unit]" DefaultDependencies=no > "$work/units/shutdown.target"
	printf '%s\n' "[Unit]" DefaultDependencies=no AllowIsolate=yes \
	    {Requires,After}=halted.service > "$work/units/reboot.target"
	printf '%s\n' "[Unit]" DefaultDependencies=no {Requires,After}=shutdown.target "[Service]" \
	    "ExecStart=touch /var/halted" > "$work/units/halted.service"
}

has_halted() { [ -e "$work/n$1/disk/var/halted" ]; }

# The machine `broken` stays off.
halted_boot()
{
	local i
	for i in "${nodes[@]}"; do
		has_halted "$i" || continue
		! machine_on "$i" || machine_off "$i"
		until_true 30 process_gone "${boot[i]}"
		[ "$i" != "$broken" ] || continue
		rm "$work/n$i/disk/var/halted"
		booted+=" $i"
		machine_provide "$i"
	done
}

# Runs a command, and meanwhile boots the machines that it reboots.
with_boots()		# COMMAND...
{
	local job status=0 end=$((SECONDS + 1800))
	"$@" &
	job=$!
	while ! process_gone $job && ((SECONDS < end)); do
		halted_boot
		sleep 0.5
	done
	wait $job || status=$?
	if grep -q "reboots now" "$work/out"; then
		until_true 120 has_halted 1 && halted_boot
	fi
	return $status
}

scene_begin()		# SHAPE DISTURBANCE
{
	rm -f "$work"/n?/disk/var/halted
	cluster_provide "$@" || return
	is_spoilt=yes booted='' broken=''
}

reboots() { with_boots succeeds restart --reboot "$@"; }
halts() { with_boots refuses "$1" restart --reboot "${@:2}"; }
booted_are() { [ "$booted" = "${1:+ $1}" ] || ! note "These have booted:$booted"; }

has_recovered()
{
	is_unharmed "${nodes[@]}" && until_true 180 slowly instances_are ${#nodes[@]} &&
		comes on_nodes test -e /run/place -a ! -e /etc/corosync/pending-reboot
}

# Pacemaker is not enabled on these machines.
roll_interrupted()
{
	local step
	scene_begin pair managed || return
	for step in "stop Pacemaker" "wait until Pacemaker is idle on n1." "reboot the machine"; do
		interrupt TERM "$step" restart --reboot && until_true 180 slowly instances_are 2 ||
			return
	done
	for step in "stop Pacemaker" "wait until Pacemaker is idle on n1." "reboot the machine"; do
		interrupt KILL "$step" restart --reboot && booted_are "" || return
	done
	for step in "wait for a new boot id" "wait for the services" "wait for the members"; do
		with_boots interrupt KILL "$step" restart --reboot || return
	done
	interrupt KILL "stop Pacemaker on n1" restart --reboot && booted_are 2 &&
		reboots && booted_are "2 1" && has_recovered
}

roll_dead_node()
{
	scene_begin three none && broken=2 && halts "n2 has not returned" --wait 20 &&
		halts "n2 has not returned" --wait 3 && booted_are "" && are_members 1 3 &&
		broken='' && reboots && booted_are "2 3 1" && is_unharmed 1 2 3
}

roll_absent_node() { scene_begin three none && succeeds stop n3 && reboots && booted_are "3 2 1"; }

# A service makes the agent fail on n2 after each boot, as the lock of a database does.
roll_locked_agent()
{
	local units=$work/n2/disk/var/lib/units/system
	scene_begin three managed || return
	printf '%s\n' "[Service]" "ExecStart=touch /run/broken" > "$units/lock.service"
	ln -s ../lock.service "$units/multi-user.target.wants/"
	halts "failed on n2" n2 n3 && halts "failed on n2" n2 n3 && booted_are 2 &&
		in_machine 2 sh -c 'rm /run/broken; crm_resource --cleanup' > /dev/null &&
		reboots n2 n3 && booted_are "2 3" && has_recovered
}

roll_device_server()
{
	scene_begin device none && in_machine 2 systemctl start corosync-qnetd &&
		on_nodes systemctl stop corosync && files_edit all 's/host: 10.77.0.5/host: n2/' &&
		on_nodes systemctl start corosync && comes are_members 1 2 &&
		succeeds restart --dry-run n2 && halts "server of the quorum device" n2 &&
		succeeds restart --reboot --dry-run n1
}

replica_start()		# OPTION...
{
	rm -f "$work/n2/replica"
	in_machine 2 systemd-run --quiet --collect --unit replica \
	    -p "StandardOutput=file:$work/n2/replica" "$(program test/replica/worker)" \
	    -q -E -c 1 "$@" && comes replica_is_ready 2
}

# The program outlives the daemon, so only a reboot endangers its state.
roll_volatile_replica()
{
	local directory
	scene_begin three none || return
	for directory in "" /run/state; do
		replica_start ${directory:+-d "$directory"} && succeeds restart --dry-run n2 &&
			halts "--accept replica-state" n2 && in_machine 2 systemctl stop replica ||
			return
	done
	replica_start -d /var/state && succeeds restart --reboot --dry-run n2
}

roll_order()
{
	scene_begin three none && group_create && succeeds restart --dry-run &&
		diff <(sed -n 's/^Would restart .* on //p' "$work/out") <(printf 'n%s.\n' 1 3 2)
}

single_runs() { in_machine 2 test -e /run/only/state; }

# The resource can create its file only on n2, which Pacemaker does not know beforehand.
roll_outage()
{
	scene_begin pair managed && in_machine 2 mkdir /run/only &&
		in_machine 1 cibadmin --modify --scope configuration --xml-text "
		    <configuration><resources>
		    <primitive id='single' class='ocf' provider='pacemaker' type='Dummy'>
		    <instance_attributes id='s1'>
		    <nvpair id='s2' name='state' value='/run/only/state'/>
		    </instance_attributes></primitive></resources><constraints>
		    <rsc_location id='s3' rsc='single' node='n2' score='9'/>
		    </constraints></configuration>" && comes single_runs &&
		refuses "single ran on n2, and runs on no node" stop n2 &&
		until_true 180 single_runs && refuses "--accept last-instance" stop n2 &&
		succeeds stop --accept last-instance n2
}
