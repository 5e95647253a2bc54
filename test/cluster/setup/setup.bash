# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# What the tests of corosync-setup share.  They call machines_begin, systemd_begin and machine_make.
# shellcheck shell=bash
# shellcheck source=test/cluster/machines.bash
declare -F machines_begin > /dev/null || . "$(dirname "${BASH_SOURCE[0]}")/../machines.bash"
# shellcheck source=test/cluster/systemd.bash
. "$here/systemd.bash"
top=$(cd "$here/../.." && pwd)
# Without a delay, status warns that a pair can fence itself both ways.
# shellcheck disable=SC2034 # pacemaker.bash reads it.
fence_delay_max=2

[ -x /usr/bin/python3 ] || skip_all "The program python3 is missing."

# The tools find the daemon's files, although the build has another prefix than our packages.
var_link()
{
	mkdir -p "$system/usr/local"
	[ -e "$system/usr/local/var" ] || ln -s /var "$system/usr/local/var"
}

machine_make()		# I
{
	cp "$top/debian/corosync.conf" "$work/n$1/"
	in_node "$1" ip address add "10.78.0.$1/24" dev eth0
	systemd_boot "$1"
	rm -rf "$work/n$1"/disk/corosync/*/
	in_machine "$1" systemctl start ssh corosync
}

wanted=var/lib/units/system/multi-user.target.wants
setup() { in_machine "${at:-1}" corosync-setup "$@" > "$work/out" 2>&1; }
show() { sed 's/^/# /' "$work/out"; return 1; }
succeeds() { setup "$@" || show; }
succeeds_on() { as_admin "$1" corosync-setup "${@:2}" > "$work/out" 2>&1 || show; }
said() { grep -q -F -e "$1" "$work/out" || show; }
refuses() { { ! setup "${@:2}" || show; } && said "$1"; }
file() { echo "$work/n$1/disk/corosync/${2:-corosync.conf}"; }
files() (cd "$work" || exit; md5sum n?/disk/corosync/* 2> /dev/null; echo n?/disk/"$wanted"/*)
remember() { before=$(files); }
unchanged() { diff <(echo "$before") <(files); }
key_sum() { md5sum < "$(file "$1" authkey)"; }

# Whether exactly these nodes are members with quorum, are enabled, and have the same files.
cluster_is()		# I...
{
	local i
	for i; do
		in_machine "$i" corosync-quorumtool -s > "$work/status" &&
			grep -q "^Nodes: *$#\$" "$work/status" &&
			grep -q "^Expected votes: *$#\$" "$work/status" &&
			cmp "$(file "$1")" "$(file "$i")" &&
			[ "$(key_sum "$1")" = "$(key_sum "$i")" ] &&
			[ "$(stat -c %a "$(file "$i" authkey)")" = 400 ] &&
			[ -L "$work/n$i/disk/$wanted/corosync.service" ] || return 1
	done
}

# The command gets the signal at the moment when it announces the step.  With HOLD it waits there.
# With PAUSE it gets no signal, and continues when /run/resume exists.
interrupt()		# SIGNAL STEP ARGUMENT...
{
	in_machine "${at:-1}" python3 -IB - "$@" > "$work/out" 2>&1 <<- 'END'
		import builtins, os, runpy, signal, sys, time
		name, step, *arguments = sys.argv[1:]
		def print(text: str, **options: object) -> None:
		    real_print(text, **options)
		    if not text.startswith(f"Step: {step}"):
		        return
		    for _ in range(6000 * (name in ("HOLD", "PAUSE"))):
		        if name == "PAUSE" and os.path.exists("/run/resume"):
		            return
		        time.sleep(0.1)
		    signal.raise_signal(signal.Signals["SIG" + name])
		real_print, builtins.print = builtins.print, print
		sys.argv[1:] = arguments
		runpy.run_path("/usr/sbin/corosync-setup")
	END
	said "Step: $2"
} 2> /dev/null

steps()			# USUAL OTHER...
{
	if [ "${SETUP_STEPS-}" = all ]; then printf '%s\n' "$@"; else echo "$1"; fi
}

taken_back() { interrupt TERM "$@" && said "was interrupted" && unchanged; }
completed() { interrupt KILL "$@" && succeeds "${@:2}"; }

wipe()			# I...
{
	local i
	for i; do
		in_machine "$i" sh -c 'systemctl --quiet disable --now corosync
			rm -f /etc/corosync/* /var/lib/corosync/*'
		cp "$top/debian/corosync.conf" "$(file "$i")"
		in_machine "$i" systemctl start corosync
	done
}

is_retired()		# I
{
	[ "$(ls "$work/n$1/disk/corosync")" = corosync.conf.old ] &&
		[ "$(in_machine "$1" systemctl is-active corosync)" = inactive ] &&
		[ "$(in_machine "$1" systemctl is-enabled corosync)" = disabled ]
}

port_close()		# I FROM PORT
{
	in_node "$1" nft -f - <<< "table inet faults { chain receive {
		type filter hook input priority 0; ip saddr $2 udp dport $3 drop; }; }"
}
