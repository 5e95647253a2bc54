# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Whole machines, for programs of the distribution that expect one: each node has its own /etc,
# /var, /run, /dev, processes and host name.  lib.bash makes the network between them.
#
# /usr and /etc are overlays.  The lowest layer is this machine, and above it are unpacked packages
# of the distribution.  With the flavour `ours`, the next layer holds our daemon, libraries and
# tools under the names of the distribution, as our packages install them.  So all programs run
# unmodified, with their default paths, and with the configuration file of the distribution.
#
# The processes of a machine have their own pid namespace.  The end of its first process is a power
# failure.  /var survives that, as a disk does.
. "$(dirname "${BASH_SOURCE[0]}")/lib.bash"

multiarch=$(uname -m)-linux-gnu
# The shell also waits for orphans, as every first process has to.  systemd.bash has another one.
machine_init=(sh -c 'while sleep 600; do :; done')

# machines_begin N: makes the network and the layers.  No machine runs yet.
machines_begin()
{
	local reason
	[ "$(id -u)" -eq 0 ] && [ -z "${IN_USER_NAMESPACE-}" ] ||
		skip_all "The programs of the distribution change their user, which needs root."
	distribution=$BUILD/test/cluster/unpacked
	reason=$("$here/distribution" "$distribution") ||
		skip_all "The packages of the distribution cannot be downloaded." "$reason"
	layers=$distribution/root
	unshare --mount mount -t overlay -o "lowerdir=$layers/usr:/usr" none /usr 2> /dev/null ||
		skip_all "Overlay file systems are not permitted."
	cluster_begin "$1"
	boot=()
	[ "$flavour" != ours ] || layer_ours
	layer_common
}

# All machines know each other's names.
layer_common()
{
	local i top=$work/common
	mkdir -p "$top/usr/bin" "$top/etc/pacemaker"
	{
		echo "127.0.0.1 localhost"
		for ((i = 1; i <= node_count; i++)); do
			echo "10.77.0.$i n$i"
		done
	} > "$top/etc/hosts"
	layers=$top:$layers
}

# Puts the programs of this build where our packages put them.
layer_ours()
{
	local conf file top=$work/ours
	mkdir -p "$top/usr/sbin" "$top/usr/lib/$multiarch" "$top/etc"
	for file in "${PLAIN_BUILD:-$BUILD}"/.libs/lib*.so.*; do
		ln -s "$file" "$top/usr/lib/$multiarch/"
	done
	for file in corosync corosync-cfgtool corosync-cmapctl corosync-cpgtool corosync-keygen \
	    corosync-quorumtool; do
		ln -s "$(program "$file")" "$top/usr/sbin/$file"
	done
	# The build has another prefix than our packages, but the same files.
	conf=$("$corosync" --help | sed -n 's|.*(\(/usr/.*\)/corosync.conf)|\1|p')
	[ -z "$conf" ] || {
		mkdir -p "$top${conf%/*}"
		ln -s /etc/corosync "$top$conf"
	}
	layers=$top:$distribution/root
}

# Prints the lowerdir option for a directory of the root.
layers_of()		# usr|etc
{
	local layer all=
	IFS=: read -ra layer <<< "$layers"
	for layer in "${layer[@]}"; do
		all=$all$layer/$1:
	done
	echo "$all/$1"
}

# machine_boot I: starts a machine without any programs.  boot[I] is the pid of its first process.
machine_boot()
{
	local i=$1 disk=$work/n$1/disk
	if [ ! -d "$disk" ]; then
		mkdir -p "$disk/corosync" "$disk/pacemaker" "$disk/var"
		cp -r "$distribution/root/var/." "$disk/var/"
		cp -r "$distribution/root/etc/corosync/." "$disk/corosync/"
		mkdir -p "$disk/var/log/crmsh" "$disk/var/lib/corosync" "$disk/var/tmp"
		ln -s /run "$disk/var/run"
		[ -f "$work/n$i/corosync.conf" ] || machine_configure "$i"
		cp "$work/n$i/corosync.conf" "$disk/corosync/"
	fi
	rm -f "$work/n$i/boot"
	in_node_exec "$i" unshare --mount --pid --uts --ipc --fork --kill-child \
	    --propagation private sh -c '
		read -r pid rest < /proc/self/stat
		hostname "$1"
		mount -t overlay -o "lowerdir=$2" none /usr &&
			mount -t overlay -o "lowerdir=$3" none /etc &&
			mount --bind "$4/corosync" /etc/corosync &&
			mount --bind "$4/pacemaker" /etc/pacemaker &&
			mount --bind "$4/var" /var &&
			mount -t tmpfs none /run &&
			mount -t proc none /proc || exit 1
		# What belongs to the machine that runs the test is out of reach, such as its
		# watchdog.
		mount --bind -o ro /proc/sys /proc/sys || exit 1
		[ ! -e /proc/sysrq-trigger ] ||
			mount --bind /dev/null /proc/sysrq-trigger || exit 1
		[ ! -d /sys/kernel/config ] || mount -t tmpfs none /sys/kernel/config || exit 1
		mkdir -p /run/lock /run/corosync /run/dev
		mount -t tmpfs none /run/dev || exit 1
		for device in null zero full random urandom tty; do
			touch /run/dev/$device
			mount --bind -o ro /dev/$device /run/dev/$device || exit 1
		done
		mkdir -m 1777 /run/dev/shm
		ln -s /proc/self/fd /run/dev/fd
		mount --rbind /run/dev /dev || exit 1
		echo "$pid" > "$5/boot.new" && mv "$5/boot.new" "$5/boot"
		shift 5
		exec "$@"' \
	    sh "n$i" "$(layers_of usr)" "$(layers_of etc)" "$disk" "$work/n$i" \
	    "${machine_init[@]}" > "$work/n$i/boot.log" 2>&1 &
	pids+=($!)
	disown $!
	until_true 40 test -s "$work/n$i/boot" ||
		bail "n$i does not boot: $(cat "$work/n$i/boot.log")"
	boot[i]=$(cat "$work/n$i/boot")
}

# machine_off I: a power failure.
machine_off() { kill -KILL "${boot[$1]}"; }

machine_on() { [ -n "${boot[$1]-}" ] && ! process_gone "${boot[$1]}"; }

# sbd gets no watchdog, and with exactly two -Z it only logs that it would reset its machine.
sbd_options="-w /dev/null -T -R -Z -Z"

# Switches the machine off in the place of sbd.
sbd_watch()		# I LOG
{
	tail --pid="${boot[$1]}" --lines=0 -F "$work/n$1/$2.log" 2> /dev/null |
		grep --line-buffered -E 'Would have fenced|Shutting down SBD instead' |
		{ ! read -r || machine_off "$1"; } &
	disown $!
}

# Without systemd, a small program receives the log of sbd.  sbd_environment can hold variables
# that differ from those of Pacemaker.
sbd_start()		# I
{
	local machine_environment="${machine_environment-} ${sbd_environment-}"
	if ! in_machine "$1" test -S /dev/log; then
		service_start "$1" syslog python3 -uc 'if True:
			import socket
			log = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
			log.bind("/dev/log")
			while line := log.recv(4096):
				print(line)'
		until_true 30 in_machine "$1" test -S /dev/log || bail "n$1 has no syslog."
		sbd_watch "$1" syslog
	fi
	# shellcheck disable=SC2086  # The options are words.
	service_start "$1" sbd sbd $sbd_options -p /run/sbd.pid watch
}

is_unpacked()		# PROGRAM
{
	[ -e "$distribution/root/usr/sbin/$1" ] || [ -e "$distribution/root/usr/bin/$1" ]
}

# Without the program, machine_has skips its cases and fails, and machine_needs skips the test.
machine_has() { is_unpacked "$1" || ! skip "the cases with $1" "The distribution has no $1."; }
machine_needs() { is_unpacked "$1" || skip_all "The distribution has no $1."; }

# The environment of a service, not that of the test.
machine_exec()		# I COMMAND...
{
	local i=$1
	shift
	exec nsenter --target "${boot[i]}" --net --mount --pid --uts --ipc \
	    env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/root TERM=dumb \
	    COROSYNC_ENGINE_DIR="${COROSYNC_ENGINE_DIR-}" \
	    ${machine_environment-} "$@"
}
in_machine() { (machine_exec "$@"); }

# The file that the distribution's administrators write, the same for both flavours.  The variable
# members can name the nodes of the cluster, and quorum_extra can hold more lines for the quorum.
machine_configure()	# I
{
	local i
	{
		echo "totem {"
		echo "	version: 2"
		echo "	cluster_name: machines"
		echo "	transport: knet"
		printf '%s' "${totem_extra-}"
		if [ -n "${CONF_DEFAULTS-}" ]; then
			printf '\t%s\n' "secauth: on" "key: $(base64 -w 0 "$work/default.key")"
		else
			conf_defaults= fallback_encryption_print
		fi
		echo "}"
		echo "nodelist {"
		for i in ${members:-$(seq "$node_count")}; do
			echo "	node {"
			echo "		ring0_addr: 10.77.0.$i"
			echo "		name: n$i"
			echo "		nodeid: $i"
			echo "	}"
		done
		echo "}"
		echo "quorum {"
		echo "	provider: corosync_votequorum"
		printf '%s' "${quorum_extra-}"
		echo "}"
		echo "logging {"
		echo "	to_stderr: yes"
		echo "	to_syslog: no"
		echo "	timestamp: hires"
		echo "}"
	} > "$work/n$1/corosync.conf"
}

# service_start I NAME COMMAND...: starts a program on a machine.  service[I.NAME] is its pid here.
declare -A service
service_start()
{
	local i=$1 name=$2
	shift 2
	# The `fault` program passes its own process to the service, and prints the time.
	machine_exec "$i" "$@" >> "$work/n$i/$name.log" 2>&1 &
	service[$i.$name]=$!
	pids+=($!)
	disown $!
}

# Prints the pid of a service as this test sees it.  nsenter forks to enter a pid namespace.
service_pid()		# I NAME
{
	cat "/proc/${service[$1.$2]}/task/${service[$1.$2]}/children" 2> /dev/null | cut -d ' ' -f 1
}

# This build may have another prefix than the distribution's packages.
corosync_options()
{
	[ "$flavour" != ours ] || echo "-c /etc/corosync/corosync.conf --run-dir /run/corosync" \
	    "--state-dir /var/lib/corosync"
}

# The options are words.  daemon_environment[I] can hold further variables for that daemon.
# shellcheck disable=SC2046
corosync_start()	# I
{
	local command=(corosync)
	local machine_environment="${machine_environment-} ${daemon_environment[$1]-}"
	[ "$flavour" != ours ] || [ -z "${DAEMON_NICE-}" ] ||
		command=(nice -n "$DAEMON_NICE" corosync -p)
	service_start "$1" daemon "${command[@]}" -f $(corosync_options)
}

daemon_pid()		# I
{
	[ -z "${service[$1.daemon]-}" ] || { service_pid "$1" daemon; return; }
	echo "${daemon[$1]-}"
}
