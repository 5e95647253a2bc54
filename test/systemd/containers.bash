# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Boots the Debian of tree.bash as the machines n1 to n4, with systemd, sshd, sudo and dpkg.  root
# and admin log in everywhere.  All see $work/share as /srv.  Call tree_enter first.
# shellcheck shell=bash
# shellcheck source=test/package/tree.bash
. "$(dirname "${BASH_SOURCE[0]}")/../package/tree.bash"
tree_cache+=/switch
tree_packages+=" corosync-qnetd openssh-server python3 sudo nftables sbd"
confined=(setpriv --bounding-set "-sys_module,-sys_time,-sys_rawio,-mknod,-syslog,-audit_control"
	env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root container=test)

eventually()		# COMMAND...
{
	local end=$((SECONDS + 180))
	until "$@" &> /dev/null; do
		[ $SECONDS -lt $end ] || return 1
		sleep 0.5
	done
}

containers_begin()
{
	work=$(mktemp -d "$tree_cache/test.XXXXXX")
	cgroup=$work/cgroup/${work##*/}
	mkdir "$work/share" "$work/cgroup"
	trap containers_end EXIT
	{ unshare --cgroup mount -t cgroup2 none "$work/cgroup" && mkdir "$cgroup"; } ||
		skip_all "Control groups for systemd are not permitted."
	ip link add hub up type bridge
}

containers_end()
{
	local i
	for i in 1 2 3 4; do
		[ ! -s "$work/n$i/pid" ] || power_off $i
	done
	rmdir "$cgroup"
	umount "$work/cgroup" && rm -rf --one-file-system "$work"
}

# Runs in the new machine, before its first systemd.
container_furnish()	# I
{
	local i key=/etc/ssh/ssh_host_ed25519_key
	echo "n$1" > /etc/hostname
	printf '%032d\n' "$1" > /etc/machine-id
	for i in 1 2 3 4 5 6; do echo "10.77.0.$i n$i"; done > /etc/hosts
	: > /etc/resolv.conf
	echo "* $(cat $key.pub)" > /etc/ssh/ssh_known_hosts
	install -D -m 600 $key /etc/skel/.ssh/id_ed25519
	cp $key.pub /etc/skel/.ssh/authorized_keys
	cp -r /etc/skel/.ssh /root/
	useradd -m -p '*' admin
	echo "admin ALL=(ALL) NOPASSWD: ALL" > /etc/sudoers.d/admin
	rm -f /etc/systemd/system/*/{corosync*,pacemaker*,sbd*,*.timer,e2scrub*}
	systemctl mask systemd-{sysctl,modules-load,binfmt,pstore,random-seed}.service \
	    {console-getty,getty@,modprobe@}.service sys-kernel-{config,debug,tracing}.mount \
	    proc-sys-fs-binfmt_misc.automount systemd-journald-audit.socket dev-hugepages.mount
}

# The first process of a machine.  The devices and kernel settings of this machine are out of reach.
# The lines of DIRECTORY/mounts name further directories, and where the machine sees them.
container_init()	# I DIRECTORY BASE COMMAND-PREFIX...
{
	local file pid source
	read -r pid _ < /proc/self/stat
	mount -t overlay -o "lowerdir=$3,upperdir=$2/upper,workdir=$2/work" none "$2/root"
	cd "$2/root" || exit
	mount -t proc none proc
	mount --bind -o ro proc/sys proc/sys
	cat /proc/sys/kernel/random/uuid > ../boot_id
	mount --bind ../boot_id proc/sys/kernel/random/boot_id
	[ ! -e proc/sysrq-trigger ] || mount --bind /dev/null proc/sysrq-trigger
	mount -t sysfs -o ro none sys
	mount -t cgroup2 none sys/fs/cgroup
	mount -t tmpfs -o mode=755 none dev
	for file in null zero random urandom tty; do
		touch dev/$file
		mount --bind -o ro /dev/$file dev/$file
	done
	mount --bind ../../share srv
	[ ! -e ../mounts ] || while read -r source file; do
		mount --bind -o X-mount.mkdir "$source" ".$file"
	done < ../mounts
	[ -e etc/skel/.ssh ] || "${@:4}" chroot . bash -c "$(declare -f container_furnish)
		container_furnish $1"
	echo "$pid" > ../pid
	eventually ip link set eth0 up
	ip address replace "10.77.0.$1/24" dev eth0
	pivot_root . media
	umount -l media
	exec "${@:4}" /lib/systemd/systemd
}

power_on()		# I
{
	local top=$work/n$1
	mkdir -p "$top"/{upper,work,root} "$cgroup/n$1"
	(
		echo 0 > "$cgroup/n$1/cgroup.procs"
		unshare --mount --net --uts --ipc --cgroup --pid --fork bash -ec \
		    "$(declare -f eventually container_furnish container_init)
		    container_init \"\$@\"" \
		    bash "$1" "$top" "$tree_cache/base" "${confined[@]}" &> "$top/log" < /dev/null &
	)
	eventually test -s "$top/pid" &&
		ip link add "n$1" master hub up type veth peer eth0 address "2:0:0:0:0:$1" \
		    netns "$(cat "$top/pid")" &&
		eventually on "$1" systemctl is-active ssh || ! cat "$top/log"
}

power_off()		# I
{
	ip link delete "n$1"
	kill -KILL "$(cat "$work/n$1/pid")"
	rm "$work/n$1/pid"
	eventually find "$cgroup/n$1" -depth -type d -delete
}

on()			# I LINE...
(
	echo 0 > "$cgroup/n$1/init.scope/cgroup.procs" &&
		exec nsenter --target "$(cat "$work/n$1/pid")" --mount --net --uts --ipc --cgroup \
		    --pid "${confined[@]}" bash -ec "${*:2}"
)
