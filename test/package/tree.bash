# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Minimal Debian systems for the tests of the packages, sourced by bash as root.  The base has the
# distribution's own cluster packages.  It is made once and cached outside the source tree.  Each
# test works on an overlay of it, in mount, network and process namespaces of its own, so nothing
# that runs there reaches this machine or its network.  TREE_SUITE names another release of Debian
# than that of this machine.
tree_cache=${CLUSTER_TREES:-/var/cache/cluster-executive}${TREE_SUITE:+/$TREE_SUITE}
tree_packages="corosync pacemaker pacemaker-cli-utils corosync-qdevice systemd-sysv dbus iproute2
	libjson-c5 logrotate openssh-client procps"

. "$(dirname "${BASH_SOURCE[0]}")/../support/check.sh"

# Prints the mirror that apt on this machine uses for its release.
tree_mirror()
{
	LC_ALL=C apt-cache policy base-files |
		awk -v suite="$VERSION_CODENAME/main" '$3 == suite { print $2; exit }'
}

tree_chroot()			# DIRECTORY COMMAND...
{
	local directory=$1
	shift
	env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root \
	    LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
	    chroot "$directory" "$@" < /dev/null
}

# No service starts while the base is made.
tree_make()			# DIRECTORY MIRROR
{
	debootstrap --variant=minbase "${TREE_SUITE:-$VERSION_CODENAME}" "$1" "$2" || return 1
	apt-config dump | grep -E '^Acquire::(Check|https?::|Index)' \
	    > "$1/etc/apt/apt.conf.d/90host"
	cp -L /etc/resolv.conf "$1/etc/resolv.conf"
	if [ -n "${tree_needs_security-}" ]; then
		echo "deb ${2%/}-security ${TREE_SUITE:-$VERSION_CODENAME}-security main" \
		    >> "$1/etc/apt/sources.list"
		tree_chroot "$1" apt-get update || return 1
	fi
	printf '#!/bin/sh\nexit 101\n' > "$1/usr/sbin/policy-rc.d"
	chmod +x "$1/usr/sbin/policy-rc.d"
	# shellcheck disable=SC2086
	tree_chroot "$1" apt-get -y --no-install-recommends install $tree_packages || return 1
	rm "$1/usr/sbin/policy-rc.d"
}

# Prints nothing when all is well; ends the test if the base cannot be made.
tree_base()
{
	local mirror base=$tree_cache/base wanted
	. /etc/os-release
	wanted="${TREE_SUITE:-$VERSION_CODENAME} $(echo $tree_packages)"
	[ "$(cat "$base.stamp" 2> /dev/null)" != "$wanted" ] || return 0
	command -v debootstrap > /dev/null || skip_all "debootstrap is not installed"
	mirror=$(tree_mirror)
	[ -n "$mirror" ] || skip_all "apt knows no mirror with packages of this release"
	rm -rf --one-file-system "$base" "$base.stamp"
	tree_make "$base" "$mirror" > "$base.log" 2>&1 ||
		skip_all "a minimal Debian could not be made, see $base.log"
	echo "$wanted" > "$base.stamp"
}

# Calls the script again in namespaces of its own, where it may mount and start what it likes.
tree_enter()			# SCRIPT ARGUMENT...
{
	[ -z "${TREE_INSIDE-}" ] || return 0
	[ "$(id -u)" -eq 0 ] || skip_all "needs root"
	mkdir -p "$tree_cache"
	{ flock 8; tree_base; } 8> "$tree_cache/lock"
	TREE_INSIDE=1 exec unshare --mount --net --uts --ipc --pid --fork --kill-child \
	    --mount-proc bash "$@"
}

# Mounts an overlay of the base at $1/root; what is written there is in $1.
tree_open()			# DIRECTORY
{
	mkdir -p "$1/upper" "$1/work" "$1/root"
	mount -t overlay overlay "$1/root" \
	    -o "lowerdir=$tree_cache/base,upperdir=$1/upper,workdir=$1/work" || return 1
	mount -t proc proc "$1/root/proc"
	mount --rbind /dev "$1/root/dev"
	mount -t tmpfs tmpfs "$1/root/run"
	mount -t tmpfs tmpfs "$1/root/dev/shm"
}

# Unmounts all but the overlay itself.
tree_close()			# DIRECTORY
{
	umount -l "$1/root/proc" "$1/root/dev/shm" "$1/root/dev" "$1/root/run"
	! mountpoint -q "$1/root/srv" || umount -l "$1/root/srv"
}

tree_remove()			# DIRECTORY
{
	umount -l "$1/root" 2> /dev/null
	rm -rf --one-file-system "$1"
}
