# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Power failures for the nodes of lib.bash.  A file keeps the content of its last sync, and the
# state directory the names of its last sync (synced_disk.c).  With `icmp_filter yes` the other
# nodes notice only silence.
#
# The variables are those of lib.bash.
# shellcheck shell=bash disable=SC2154

state_of() { echo "$work/n$1/state-$(instance "$1")"; }

power_on()		# I
{
	mkdir -p "$work/n$1/synced"
	ASAN_OPTIONS=${ASAN_OPTIONS-}:verify_asan_link_order=0 SYNCED_DISK=$work/n$1/synced \
	    LD_PRELOAD=$(program test/cluster/synced_disk.so) daemon_start "$1"
}

# Does what the systemd unit does when the daemon has died.
record_store()		# I RESULT
{
	ASAN_OPTIONS=${ASAN_OPTIONS-}:verify_asan_link_order=0 SYNCED_DISK=$work/n$1/synced \
	    LD_PRELOAD=$(program test/cluster/synced_disk.so) "$corosync" --ended "$2" \
	    -i "$(instance "$1")" --run-dir "$work/n$1/run" -c "$work/n$1/corosync.conf"
}

# Prints the records that the node finds on its own, as for corosync-fplay --cluster.
records_export()	# I
{
	sed "s,state_dir: .*,&\nrun_dir: $work/n$1/run," "$work/n$1/corosync.conf" > "$work/view"
	ln -s -f -n run "$work/n$1/run-$(instance "$1")"
	COROSYNC_MAIN_CONFIG_FILE=$work/view in_node "$1" "$(program corosync-fplay)" \
	    -i "$(instance "$1")" --export
}

# Prints the lines "INODE NAME" of the state directory.
synced_names() { cat "$work/n$1/synced/$(stat -c %i "$(state_of "$1")")"; } 2> /dev/null

# Prints what a power failure would leave of the history of the present run.
synced_text()		# I
{
	local inode
	inode=$(synced_names "$1" | sed -n 's/ flight.0.record$//p')
	set -- "$(program corosync-fplay)" "$work/n$1/synced/$inode" "${daemon[$1]}"
	"$1" --json "$2" 2> /dev/null | grep -q "\"pid\":$3,\"start" && "$1" "$2" 2> /dev/null
}
synced_has() { synced_text "$1" | grep -q -E -e "$2"; }

# The daemon may have ended before.
power_off()		# I
{
	local pid=${daemon[$1]} disk=$work/n$1/synced state inode name
	state=$(state_of "$1")
	if is_ours "$pid"; then
		kill -STOP "$pid"
		# shellcheck disable=SC2046  # These are several words.
		kill -KILL $(cat "/proc/$pid/task/$pid/children") "$pid"
		until_true 5 process_gone "$pid"
	fi
	find "$work/n$1/run" -type l -exec readlink {} + | grep ^/dev/shm/ | xargs -r rm -f
	find "$work/n$1/run" "$state" -mindepth 1 -delete
	mkdir "$disk.new"
	synced_names "$1" | while read -r inode name; do
		cat "$disk/$inode" > "$state/$name" 2> /dev/null
		inode=$(stat -c %i "$state/$name")
		cp "$state/$name" "$disk.new/$inode"
		ln "$state/$name" "$disk.new/held.$inode"
		echo "$inode $name"
	done > "$disk.new/$(stat -c %i "$state")"
	rm -r "$disk"
	mv "$disk.new" "$disk"
}
