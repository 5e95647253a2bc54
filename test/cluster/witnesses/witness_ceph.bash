# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# CephFS for witness_storage.test, from the packages of the distribution.  A monitor, an OSD in
# memory and a metadata server run in the switch.  Each node has its own ceph-fuse.
#
# The variables are those of lib.bash and witness_storage.test.
# shellcheck shell=bash disable=SC2034,SC2154
ceph_root=$BUILD/test/cluster/unpacked-ceph/root
ceph_libraries=$ceph_root/usr/lib/$(uname -m)-linux-gnu
reason=$("$here/distribution" "${ceph_root%/*}" ceph-mon ceph-osd ceph-mds ceph-fuse) ||
	skip_all "The packages of the distribution cannot be downloaded." "$reason"
servers=()
# A new open() of the file blocks until Ceph has evicted a dead client.
patience=150

ceph_exec()		# COMMAND...
{
	export LD_LIBRARY_PATH=$ceph_libraries:$ceph_libraries/ceph CEPH_CONF=$work/ceph/conf
	export PYTHONPATH=$ceph_root/usr/lib/python3/dist-packages PATH=$ceph_root/usr/bin:/usr/bin
	"$@" >> "$work/ceph/log" 2>&1
}
ceph_run() { (ceph_exec in_switch_exec timeout 120 "$@"); }

ceph_start()		# COMMAND...
{
	ceph_exec "$@" &
	pids+=($!)
	disown $!
}

ceph_configure()	# FSID
{
	cat > "$work/ceph/conf" <<- END
		[global]
		fsid = $1
		mon host = v2:10.77.0.254:3300
		auth cluster required = none
		auth service required = none
		auth client required = none
		run dir = $work/ceph
		crash dir = $work/ceph
		log file = $work/ceph/\$name.log
		mon cluster log file = $work/ceph/cluster.log
		mon data = $work/ceph/mon
		mon data avail crit = 0
		mds data = $work/ceph
		osd data = $work/ceph/osd
		osd objectstore = memstore
		osd pool default size = 1
		osd class dir = $ceph_libraries/rados-classes
		plugin dir = $ceph_libraries/ceph
		erasure code dir = $ceph_libraries/ceph/erasure-code
	END
}

ceph_server_start()	# KIND ID [OPTION...]
{
	ceph_start in_switch_exec "ceph-$1" -f -i "$2" "${@:3}"
	servers+=($!)
}

ceph_begin()
{
	local fsid
	read -r fsid < /proc/sys/kernel/random/uuid
	mkdir -p "$work/ceph/osd" && ceph_configure "$fsid" && in_switch ip link set lo up &&
		in_switch ip address add 10.77.0.254/24 dev br0 &&
		ceph_run monmaptool --create --fsid "$fsid" --addv a '[v2:10.77.0.254:3300]' \
		    "$work/ceph/map" &&
		ceph_run ceph-mon --mkfs -i a --monmap "$work/ceph/map" || return
	ceph_server_start mon a
	printf '%s\n' "osd create" "osd pool create "{meta,data}" 1" "fs new test meta data" |
		ceph_run ceph && ceph_run ceph-osd --mkfs -i 0 || return
	ceph_server_start osd 0 --public-addr 10.77.0.254
	ceph_server_start mds a --public-addr 10.77.0.254
	until_true 60 grep -q -s 'up:active' "$work/ceph/cluster.log"
}

ceph_client_start()	# I
{
	ceph_start at_exec "$1" ceph-fuse -f "$work/shared"
	mounter[$1]=$!
}

ceph_mount() { ceph_client_start "$1" && until_true "$patience" is_mounted "$1"; }
ceph_unmount() { at "$1" umount -i --lazy --no-canonicalize "$work/shared"; }
ceph_hang() { hung=${mounter[$1]} && kill -STOP "$hung"; }
ceph_repair() { ceph_unmount "$1" && ceph_mount "$1"; }
ceph_thaw() { kill -CONT "$hung"; }
ceph_withhold() { kill -STOP "${servers[@]}" && ceph_client_start "$1"; }
ceph_offer() { kill -CONT "${servers[@]}"; }
