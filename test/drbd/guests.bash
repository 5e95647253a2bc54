# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs the machines of systemd.bash in QEMU guests, whose kernels have DRBD.  Each guest has the
# disk $work/nI/lower, and all can write to $work/share.  `in_machine` works as with containers,
# but passes no standard input.
#
# The variables are shared with machines.bash and lib.bash.
# shellcheck shell=bash disable=SC2034,SC2154
drbd_here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=test/cluster/pacemaker/pacemaker.bash
. "$drbd_here/../cluster/pacemaker/pacemaker.bash"
# shellcheck source=test/cluster/setup/setup.bash
. "$here/setup/setup.bash"
# shellcheck source=test/guest/guest.bash
. "$here/../guest/guest.bash"

GUEST_PROCESSORS=1
step_seconds=${GUEST_SECONDS:-900}
guest=()

guests_begin()		# N
{
	local reason utils=$BUILD/test/cluster/unpacked-drbd
	guest_prepare drbd "virtio_net virtio_blk crc32c_generic drbd"
	pacemaker_begin "$1"
	systemd_begin
	var_link
	reason=$("$here/distribution" "$utils" drbd-utils) ||
		skip_all "The packages of the distribution cannot be downloaded." "$reason"
	layers+=:$utils/root
	# A new login can take longer in a guest than corosync-setup waits for it.
	printf '%s\n' "ControlMaster auto" "ControlPath /run/ssh-%h" "ControlPersist yes" \
	    >> "$system/etc/ssh/ssh_config"
	mkdir "$work/share"
	ln -s share/out "$work/out"
	in_switch ip link set lo up
}

# The guests share a multicast group on the loopback interface of the switch.
guest_boot()		# I
{
	local i=$1 files=$work/n$1
	mkfifo "$files"/commands.{in,out}
	truncate -s 40M "$files/lower"
	guest_define "$files" 768 "$drbd_here/node" "$i" "$work" "$(layers_of usr)" \
	    "$(layers_of etc)" "$distribution/root/var" "${machine_init[@]}"
	# With this processor, the kernel clears and copies pages in words instead of bytes.
	in_switch_exec "${guest_qemu[@]}" -cpu qemu64,+rdrand -serial "pipe:$files/commands" \
	    -netdev socket,id=net,mcast=239.77.0.1:7700,localaddr=127.0.0.1 \
	    -device "virtio-net-pci,netdev=net,romfile=,mac=52:54:00:00:00:0$i" \
	    -fsdev "local,id=share,path=$work/share,security_model=none" \
	    -device virtio-9p-pci,fsdev=share,mount_tag=share \
	    -drive "if=virtio,format=raw,cache=unsafe,file=$files/lower" < /dev/null &
	guest[i]=$!
	pids+=($!)
	disown $!
}

# Frequent questions would take processor time from the guests.
eventually()		# COMMAND...
{
	local end=$((SECONDS + step_seconds))
	until "$@"; do
		[ $SECONDS -lt $end ] || return 1
		sleep 0.5
	done
}

guest_listens() { grep -q '^listening' "$work/n$1/result"; }

guest_await()		# I
{
	eventually guest_listens "$1" && eventually systemd_is_ready "$1" ||
		! tail -n 20 "$work/n$1"/{console,result} | sed 's/^/# /'
}

has_answered() { [ -s "$2.status" ] || process_gone "${guest[$1]}"; }		# I JOB

in_machine()		# I COMMAND...
{
	local job
	job=$(mktemp "$work/share/job.XXXXXXXX")
	printf '%q ' "${@:2}" > "$job"
	echo "$job" 1<> "$work/n$1/commands.in"
	eventually has_answered "$1" "$job" && [ -s "$job.status" ] || return 99
	cat "$job.out"
	cat "$job.err" >&2
	return "$(cat "$job.status")"
}

# The test can read the output while the command runs, and can interrupt the command.
# shellcheck disable=SC2016  # The shell in the guest expands these.
setup()
{
	in_machine 1 sh -c 'echo $$ > /run/setup.pid; exec corosync-setup "$@" > "$0" 2>&1' \
	    "$work/share/out" "$@"
}
setup_interrupt() { in_machine 1 xargs -a /run/setup.pid kill; }
