#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests that the unit file starts a failed daemon again, and that systemd accepts the file without
# messages.  Run it in the build tree.
. "$(dirname "$0")/../../support/check.sh"
built init/corosync.service corosync-cfgtool
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM

# These programs stand for those of systemd.  JOB is the job that the service has, and for which
# Pacemaker waits.  SBD is not empty while sbd runs.
cat > "$work/systemctl" << 'END'
#!/bin/sh
case $1 in
is-active) [ -n "$SBD" ] ;;
show) printf '%s\n' 'pacemaker.service "a\\x2db.service"' ;;
list-jobs) [ -z "$JOB" ] || [ "$5" != 'a\x2db.service' ] || printf '%s\n' \
    "7 corosync.service  $JOB running" "8 pacemaker.service $JOB waiting" ;;
*) echo "systemctl $*" ;;
esac
END
printf '#!/bin/sh\necho "systemd-run $*"\n' > "$work/systemd-run"
printf '#!/bin/sh\n' > "$work/sleep"
chmod +x "$work/systemctl" "$work/systemd-run" "$work/sleep"

# Runs what the unit file runs when the daemon has ended.
after_end()		# JOB RESULT STATUS
{
	JOB=$1 SERVICE_RESULT=$2 EXIT_STATUS=$3 PATH=$work:$PATH sh -c "$command"
}
command=$("$(dirname "$0")/../../support/unit_command.sh" init/corosync.service)
start="systemctl --no-block --job-mode=fail start corosync.service"
[ "$(after_end "" signal KILL)" = "$start" ] || {
	echo "a daemon that crashed is not started again"
	exit 1
}
case $(after_end start exit-code 20) in
systemd-run*After=corosync.service*"$start pacemaker.service") ;;
*)
	echo "a daemon that failed during its start is not started again with Pacemaker"
	exit 1
	;;
esac
[ "$(after_end stop signal KILL)" = "$start" ] || {
	echo "a daemon that crashed while it is stopped gets no job that systemd can refuse"
	exit 1
}
[ -z "$(after_end "" success 0)$(after_end start exit-code 8)" ] || {
	echo "a daemon is started again that was stopped, or has a wrong configuration"
	exit 1
}

if SBD=runs after_end "" signal KILL | grep "^system"; then
	echo "a daemon is started again while sbd runs"
	exit 1
fi
for key in Wants After; do
	grep -q "^$key=network-online.target" init/corosync.service || {
		echo "Pacemaker can start before the network is ready"
		exit 1
	}
done

if grep -E '^(After|Requires|Wants)=.*(iscsi|multipath)' init/corosync.service; then
	echo "a dead target delays the start of the daemon"
	exit 1
fi

case_needs systemd-analyze "systemd accepts the file" || exit 0

# The daemon and its manual pages need not be installed.
sed "/^Exec/s,/[^ ]*/corosync,$PWD/corosync," init/corosync.service \
    > "$work/corosync.service"
systemd-analyze verify --man=no "$work/corosync.service" > "$work/said" 2>&1
status=$?
# systemd-analyze may also print messages about other units on this machine.
grep -F corosync.service "$work/said" && exit 1
[ "$status" -eq 0 ] || {
	grep -q -i -E "bus|permission|read-only" "$work/said" || exit 1
	head -n 1 "$work/said"
	skip "systemd accepts the file" "systemd-analyze does not work here."
	exit 0
}
# Check that systemd-analyze detects errors.
echo "Frobnicate=yes" >> "$work/corosync.service"
systemd-analyze verify --man=no "$work/corosync.service" 2>&1 | grep -q Frobnicate
