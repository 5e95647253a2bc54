# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# NFS for the tests of the witness, which run again in a guest of QEMU for this.  The server is in
# the switch.  Each node mounts over its own cable, and has its own caches.
#
# The variables are those of lib.bash and the tests.
# shellcheck shell=bash disable=SC2034,SC2154
if [ -z "${NFS_PROGRAMS-}" ]; then
	. "$here/../guest/guest.bash"
	guest_prepare nfs \
	    "crc32c_generic veth bridge nf_tables nft_reject_inet nfsd nfsv4 autofs4 loop ext4" \
	    nfs-kernel-server libevent-core-2.1-7 libsqlite3-0 libtirpc3 libwrap0
	guest_run 1024 1500 env NFS_PROGRAMS="$guest_cache/root" WITNESS_PAIR=nfs WITNESS_FOUR= \
	    STORAGE=nfs DAEMON_NICE=-10 HOLDER_SECONDS=1500 bash "$0"
	exit
fi

# Programs that ask all the time would take both emulated processors from the child.
hasten() { :; }

nfs_program()		# NAME ARGUMENT...
{
	LD_LIBRARY_PATH=$NFS_PROGRAMS/lib/x86_64-linux-gnu:$NFS_PROGRAMS/usr/lib/x86_64-linux-gnu \
	    in_switch "$NFS_PROGRAMS/usr/sbin/$1" "${@:2}"
}

nfs_serve()
{
	mounts=("$work"/{n1/shared,n2/shared,export})
	mkdir -p /var/lib/nfs/v4recovery && touch /var/lib/nfs/{etab,rmtab} &&
		mount -t tmpfs none "$work/export" &&
		in_switch ip link set lo up &&
		in_switch ip address add 10.77.0.254/24 dev br0 &&
		in_switch mount -t nfsd none /proc/fs/nfsd &&
		nfs_program exportfs -i -o rw,sync,no_root_squash,no_subtree_check,fsid=0 \
		    "10.77.0.0/24:$work/export" &&
		nfs_program rpc.mountd -N 2 -N 3 &&
		nfs_program rpc.nfsd -N 3 --grace-time 10 4
}

nfs_attach()		# I
{
	[ "$1" != 1 ] || nfs_serve || return
	# The server tells its clients apart by their host names.
	# shellcheck disable=SC2016  # The inner shell expands these.
	mkdir "$work/n$1/shared" && in_node "$1" unshare --uts sh -c 'hostname "$0" && exec "$@"' \
	    "n$1" mount -i -t nfs4 -o "vers=4.2,addr=10.77.0.254,clientaddr=10.77.0.$1" \
	    10.77.0.254:/ "$work/n$1/shared"
}

# --- for witness_storage.test: each node has a systemd, with the automount of the manual ---------

export SYSTEMD_IGNORE_CHROOT=1
nfs_systemctl() { at "$1" env XDG_RUNTIME_DIR="$work/n$1/xdg" systemctl --user "${@:2}"; }
nfs_is_managed() { nfs_systemctl "$1" show -P Version > /dev/null 2>&1; }

# The root of the guest is in tmpfs, which has no O_DIRECT.
nfs_local_mount()
{
	truncate -s 16M "$work/disk" && mkfs.ext4 -q "$work/disk" &&
		mount -o loop "$work/disk" "$work/local"
}

# The kernel needs addr=, which mount.nfs would add.
nfs_units_write()	# I SERVER VERSION
{
	local units=$work/n$1/units options
	options=$(sed -n 's/^    server:.* nfs4 \([^ ]*\).*/\1/p' "$here/../../docs/witness.md")
	[ -n "$options" ] || bail "The manual has no line for /etc/fstab."
	echo "$2:/ $work/shared nfs4 $options,vers=$3,addr=$2,clientaddr=10.77.0.$1" > "$work/fstab"
	rm -f "$units"/*mount
	SYSTEMD_FSTAB=$work/fstab /lib/systemd/system-generators/systemd-fstab-generator \
	    "$units" "$units" "$units"
}

nfs_begin()
{
	local i automount
	automount=$(systemd-escape --path --suffix=automount "$work/shared")
	nfs_serve && in_switch ip address add 10.77.0.253/24 dev br0 || return
	mkdir -p /run/systemd/system && mount -t cgroup2 none /sys/fs/cgroup || return
	for i in 1 2; do
		mkdir "$work/n$i"/{units,xdg} "/sys/fs/cgroup/n$i"
		at "$i" mount -t cgroup2 none /sys/fs/cgroup
		nfs_units_write "$i" 10.77.0.254 4.2
		echo "[Unit]" > "$work/n$i/units/default.target"
		# The automount ignores the process group of its manager.
		(echo 0 > "/sys/fs/cgroup/n$i/cgroup.procs" &&
			at_exec "$i" setsid env XDG_RUNTIME_DIR="$work/n$i/xdg" \
			    SYSTEMD_UNIT_PATH="$work/n$i/units" SYSTEMD_GENERATOR_PATH=/none \
			    SYSTEMD_ENVIRONMENT_GENERATOR_PATH=/none /lib/systemd/systemd --user) &
		disown $!
		until_true 60 nfs_is_managed "$i" && nfs_systemctl "$i" start "$automount" || return
	done
}

nfs_mount() { :; }
nfs_unmount() { at "$1" umount -i --lazy --no-canonicalize "$work/shared"; }

# The old address stays dead.  A mount with the same version would share the old connection.
nfs_hang() { in_node "$1" ip route add blackhole 10.77.0.254; }
nfs_repair()
{
	nfs_units_write "$1" 10.77.0.253 4.1 && nfs_systemctl "$1" daemon-reload && nfs_unmount "$1"
}
nfs_thaw() { in_node "$1" ip route del blackhole 10.77.0.254; }

nfs_withhold()
{
	in_switch nft 'table inet late { chain receive { type filter hook input priority 0;
		tcp dport 2049 tcp flags syn reject with tcp reset; }; }' || return
	# No client remembers a connection to this address.
	in_switch ip address add 10.77.0.252/24 dev br0
	nfs_units_write "$1" 10.77.0.252 4.0 && nfs_systemctl "$1" daemon-reload
}
nfs_offer() { in_switch nft delete table inet late; }
