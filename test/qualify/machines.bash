# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The machines of life.test.  They are the containers of test/systemd with installed packages, on
# the network of test/cluster/lib.bash.  n1 to n5 may be nodes, and n6 has corosync-qnetd.
#
# A node keeps the state of its daemon and of its replica on a small disk of its own.  The witness
# lies on one that all share.  Each end of a machine is a line "TIME NAME off WHY" in $work/events.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

machine_exec() { on "$1" "exec $(printf '%q ' "${@:2}")"; }

# --- installation ---------------------------------------------------------------------------------

unit_print()		# COMMAND
{
	printf '%s\n' "[Unit]" StartLimitIntervalSec=0 "[Service]" Nice=-10 "ExecStart=$1" \
	    "${@:2}" "[Install]" WantedBy=corosync.service
}

# Prints the path of a layer in which these packages are installed.  All lives share it.
packages_layer()	# DIRECTORY-OF-PACKAGES
(
	sum=$(cat "$1/Packages" "$tree_cache/base.stamp" | md5sum)
	layer=$BUILD/qualify.layers/${sum:0:8}
	mkdir -p "$layer"
	exec 8> "$layer/lock"
	flock 8
	echo "$layer/upper"
	[ ! -e "$layer/made" ] || exit 0
	rm -rf "$layer/upper"
	tree_open "$layer" && mount --bind "$1" "$layer/root/srv" || exit 1
	tree_chroot "$layer/root" bash -ec '
		echo "deb [trusted=yes] file:/srv ./" > /etc/apt/sources.list
		install -m 755 <(printf "#!/bin/sh\nexit 101\n") /usr/sbin/policy-rc.d
		apt-get update
		apt-get -y --no-install-recommends install corosync libcorosync-replica1 libsam4
		rm /usr/sbin/policy-rc.d
		: > /etc/apt/sources.list' &> "$layer/log" || exit 1
	tree_close "$layer"
	umount "$layer/root" && touch "$layer/made"
)

# This layer has the agents, the clients and the settings of sbd.
test_layer_make()	# DIRECTORY
{
	local units=$1/etc/systemd/system load="-w 2 -p 400000 -t 3000 -b 4000"
	mkdir -p "$units" "$1"/usr/{sbin,lib/ocf/resource.d/test} "$1/etc/default"
	work=/srv fault=/srv/fault resource_agent > "$1/usr/lib/ocf/resource.d/test/place"
	work=/srv fence_agent > "$1/usr/sbin/fence_switch"
	chmod +x "$1/usr/lib/ocf/resource.d/test/place" "$1/usr/sbin/fence_switch"
	cp "$fault" "$(program test/cluster/chaos/witness)" "$(program test/replica/worker)" \
	    "$here/../qualify/by-hand" "$work/share/"
	cat > "$work/share/client" <<- 'END'
		exec /srv/witness "$(date +%s)00000" 25 > "/srv/seen/$(date +%s%N)-$(uname -n)"
	END
	unit_print "sh /srv/client" Restart=always > "$units/client.service"
	# Only SAM starts a replica again.
	unit_print "/srv/worker -S -d /var/lib/worker $load -h /srv/history" \
	    StandardOutput=append:/srv/%H.progress > "$units/worker.service"
	# With exactly two -Z, sbd only says that it would reset the machine.
	printf '%s\n' "SBD_WATCHDOG_TIMEOUT=$sbd_seconds" SBD_WATCHDOG_DEV=/dev/null \
	    SBD_PACEMAKER=yes SBD_STARTMODE=always SBD_DELAY_START=no \
	    SBD_SYNC_RESOURCE_STARTUP=yes SBD_MOVE_TO_ROOT_CGROUP=no \
	    "SBD_OPTS=\"$sbd_options\"" > "$1/etc/default/sbd"
	[ "$fencing" != disk ] || sbd_disk_configure "$1"
}

sbd_on_disk="env LD_PRELOAD=/usr/lib/file_disk.so sbd $sbd_options -d /srv/disk"

# The disk is a file, and a flush would wait for the disks of other tests.  With two_node, the agent
# has the delay that docs/fencing.md asks for.
sbd_disk_configure()	# LAYER
{
	cp "$BUILD/test/cluster/.libs/file_disk.so" "$1/usr/lib/"
	printf '%s\n' SBD_DEVICE=/srv/disk LD_PRELOAD=/usr/lib/file_disk.so \
	    SBD_TIMEOUT_ACTION=noflush,reboot >> "$1/etc/default/sbd"
	sed -i '/^off|reboot)$/r /dev/stdin' "$1/usr/sbin/fence_switch" <<- END
		grep -q "two_node: 1" /etc/corosync/corosync.conf &&
			[ \$port \< \$(uname -n) ] && sleep 10
		exec $sbd_on_disk message \$port off
	END
}

sbd_disk_make()
{
	truncate -s 4M "$work/share/disk"
	on 1 "$sbd_on_disk -1 $sbd_seconds -4 $msgwait_seconds create" &> "$work/out" || show
}

volume_make()		# DIRECTORY
{
	mkdir -p "$1"
	truncate -s 192m "$1.image"
	mkfs.ext4 -q -m 0 "$1.image"
	mount -o loop "$1.image" "$1" || skip_all "Loop devices are not permitted."
	volumes+=("$1")
}

# The paths below `disk` are those that the checks of commands.bash know.
disks_make()		# I LAYER
{
	local top=$work/n$1
	volume_make "$top/volume"
	mkdir -p "$top"/{upper,work,root,disk/var/lib} "$top"/volume/{corosync,worker}
	cp -a "$tree_cache/base/etc/corosync" "$top/disk/"
	cp -a "$2/etc/corosync/." "$top/disk/corosync/"
	ln -s "$top/volume/corosync" "$top/upper/var/lib/pacemaker" "$top/disk/var/lib/"
	printf '%s %s\n' "$top/disk/corosync" /etc/corosync "$work/storage" /mnt/storage \
	    "$top/volume/corosync" /var/lib/corosync "$top/volume/worker" /var/lib/worker \
	    > "$top/mounts"
	touch "$top/daemon.log"
}

machines_make()		# DIRECTORY-OF-PACKAGES
{
	local i installed
	cluster_begin 6
	volumes=() cgroup=$work/cgroup/qualify.${work##*.}
	trap machines_end EXIT
	mkdir -p "$work"/{share/seen,cgroup}
	{ unshare --cgroup mount -t cgroup2 none "$work/cgroup" && mkdir "$cgroup"; } ||
		skip_all "Control groups for systemd are not permitted."
	installed=$(packages_layer "$1") || bail "The packages cannot be installed: $installed"
	test_layer_make "$work/layer"
	layers=$work/layer:$installed:$tree_cache/base
	networks_make 2
	trains_split
	volume_make "$work/storage"
	for i in 1 2 3 4 5 6; do
		disks_make "$i" "$installed"
		# As on link 0, ARP must not prolong an outage.
		in_node "$i" sh -c 'echo 100 > /proc/sys/net/ipv4/neigh/eth1/retrans_time_ms'
	done
	touch "$work/share/events"
	ln -s share/events "$work/events"
	mkfifo "$work/share/switch"
	orders_obey &
	pids+=($!)
	disown $!
}

machines_end()
{
	local status=$? i
	[ "$status" = 0 ] || KEEP=1
	[ -z "${checker_PID-}" ] || kill "$checker_PID"
	for i in "${volumes[@]}"; do
		fsfreeze -u "$i" 2> /dev/null
	done
	for i in 1 2 3 4 5 6; do
		machine_off "$i" end
	done
	for i in "${volumes[@]}"; do
		rm -f "$i/filler"
		cp -a "$i" "$i.last"
		umount -l "$i"
		rm "$i.image"
	done
	rmdir "$cgroup"
	umount "$work/cgroup"
	(exit "$status")
	cluster_end
}

# --- power ----------------------------------------------------------------------------------------

# Nothing passes, and the machine's kernel does not close its connections either.
traffic_stop()		# I TABLE
{
	in_node "$1" nft "add table inet $2
	    add chain inet $2 receive { type filter hook input priority 0; }
	    add chain inet $2 send { type filter hook postrouting priority 0; }
	    add rule inet $2 receive iifname != lo counter drop"
	[ "$2" != power ] || in_node "$1" nft "add rule inet $2 send oifname != lo drop"
}

machine_on() { [ -e "$work/n$1/pid" ]; }

# systemd stops all processes for a moment before it ends.  nsenter then stops too, and its child
# can keep the machine from ending.
has_halted() { [ ! -e "/proc/$(cat "$work/n$1/pid" 2> /dev/null || echo none)/ns/mnt" ]; }

# A command of the test may enter the frozen group after it was killed.
cgroup_remove()		# I
{
	echo 1 > "$cgroup/n$1/cgroup.kill"
	find "$cgroup/n$1" -depth -type d -delete
}

# The shell waits for the end of the machine, whatever ends it.
machine_run()		# I
{
	local top=$work/n$1
	(
		echo 0 > "$cgroup/n$1/cgroup.procs"
		in_node_exec "$1" unshare --mount --uts --ipc --cgroup --pid --fork bash -ec \
		    "$(declare -f eventually container_furnish container_init)
		    container_init \"\$@\"" bash "$1" "$top" "$layers" "${confined[@]}"
	) &> "$top/boot.log" < /dev/null
	traffic_stop "$1" power
	eventually cgroup_remove "$1"
	echo "$(now) n$1 off $(head -n 1 "$top/why" || echo itself)" >> "$work/events"
	rm -f "$top/pid" "$top/why"
}

# Copies the journal, and does what sbd would have done.
journal_follow()	# I
{
	on "$1" journalctl --boot --follow --lines=all --output=short-monotonic --no-hostname |
		tee -a "$work/n$1/daemon.log" |
		grep --line-buffered -E 'sbd\[.*(Would have fenced|Shutting down SBD instead)' |
		{ ! read -r || machine_off "$1" sbd; }
}

machine_boot()		# I...
{
	local i
	for i; do
		mkdir "$cgroup/n$i"
		in_node "$i" nft "add table inet power; delete table inet power"
		machine_run "$i" 2> /dev/null &
		disown $!
	done
	for i; do
		await "n$i boots" or_wait is_booted "$i"
		journal_follow "$i" &> /dev/null &
		disown $!
	done
}

is_booted() { machine_on "$1" && on "$1" systemctl --quiet is-active ssh; } 2> /dev/null

machine_freeze() { echo 1 > "$cgroup/n$1/cgroup.freeze"; }

# The processes stop before the network does, or they would record a partition.  Those that wait for
# a frozen disk cannot end.
machine_off()		# I WHY
{
	machine_on "$1" || return 0
	echo "$2" >> "$work/n$1/why"
	machine_freeze "$1"
	traffic_stop "$1" power
	echo 1 > "$cgroup/n$1/cgroup.kill"
	fsfreeze -u "$work/n$1/volume"
	try_for 120 eval "! machine_on $1"
} 2> /dev/null

# The power switch takes one order after the other, and none from a machine that is off.
orders_obey()
{
	local name answer sender
	exec 7<> "$work/share/switch"
	while read -r name answer sender <&7; do
		machine_on "${sender#n}" || continue
		echo "$(now) $name by $sender" >> "$work/orders"
		sleep "$switch_seconds"
		machine_off "${name#n}" switch
		echo off | timeout 5 tee "$work/share/${answer##*/}" > /dev/null
		rm -f "$work/share/${answer##*/}"
	done
}

# Prints the processes with that name as this test sees them, the oldest first.
processes_of()		# I NAME
{
	pgrep --exact --ns "$(cat "$work/n$1/pid")" --nslist pid "$2"
} 2> /dev/null
