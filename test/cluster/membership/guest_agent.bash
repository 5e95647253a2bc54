# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The distribution's qemu-ga for guest_agent.test, which runs again in a guest of QEMU for this.
# The hook is installed with the commands of docs/short-failover.md.  The agent freezes only a file
# system that the test has made, which holds the state directory of node 3.
#
# The variables are those of lib.bash and of the test.
# shellcheck shell=bash disable=SC2154
if [ -z "${AGENT_PACKAGE-}" ]; then
	. "$here/../guest/guest.bash"
	guest_prepare agent "crc32c_generic veth bridge nf_tables loop ext4" qemu-guest-agent
	guest_run 1024 1500 env AGENT_PACKAGE="$guest_cache/root" AGENT=real DAEMON_NICE=-10 \
	    HOLDER_SECONDS=1500 bash "$0"
	exit
fi
grep -q '^root / overlay .*lowerdir=/host,' /proc/mounts || bail "The agent runs only in a guest."

# The guest has no systemd, so agent_start takes the place of the restart.
hook_install()
{
	cp -r "$AGENT_PACKAGE/etc/qemu" /etc/ &&
		install -D -m 644 "$hook" /usr/share/corosync/qemu-fsfreeze-hook &&
		sed -n '/^## 1\./,/^## 2\./{ /systemctl/d; s/^    //p; }' \
		    "$here/../../docs/short-failover.md" | sh -e
}

agent_start()
{
	ok "the commands of the page install the hook" hook_install || finish
	mkfs.ext4 -q /run/disk 64M > /dev/null
	mkdir /run/state
	mount -o loop /run/disk /run/state || bail "No file system can be made."
	rmdir "$work/n3/state" && ln -s /run/state "$work/n3/state"
	PATH=$work/bin:$PATH client_exec 3 "$AGENT_PACKAGE/usr/sbin/qemu-ga" \
	    --method unix-listen --path "$work/agent" &
	pids+=($!)
	disown $!
	ok "the agent listens" until_true 30 test -S "$work/agent" || finish
}

# Succeeds if the agent has frozen or thawed one file system.
agent()			# freeze|thaw
{
	local request='{"execute": "guest-fsfreeze-thaw"}'
	[ "$1" = thaw ] || request='{"execute": "guest-fsfreeze-freeze-list",
	    "arguments": {"mountpoints": ["/run/state"]}}'
	timeout 300 python3 -IS -c 'import socket, sys
agent = socket.socket(socket.AF_UNIX)
agent.connect(sys.argv[1])
agent.sendall(sys.argv[2].encode())
print(agent.makefile().readline())' "$work/agent" "$request" | grep -q -x '{"return": 1}'
}
