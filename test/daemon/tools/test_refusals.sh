#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Each tool and example tells a user without rights that this is the cause.  Run it in the build
# tree.
. "$(dirname "$0")/../../support/daemon.sh"
test_needs setpriv /usr/bin/python3 "${CC:-cc}"
user=65534
as="setpriv --reuid $user --regid $user --clear-groups"
$as true 2> /dev/null || skip_all "This user cannot become another one."

# The user may be unable to reach the build tree.
chmod 755 "$dir"
mkdir "$dir/bin"
cp -r "$top/python/corosync" "$dir/bin"
cp -P .libs/lib*.so* "$dir/bin"
for program in corosync-cfgtool corosync-cmapctl corosync-cpgtool corosync-fplay corosync-objctl \
    corosync-quorumtool corosync-top examples/chat/chat examples/savings/savings \
    examples/broker/broker; do
	real=$(dirname $program)/.libs/$(basename $program)
	[ -e "$real" ] || real=$program
	[ ! -e "$real" ] || cp "$real" "$dir/bin"
done
listing() { sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{/^\`\`\`\$/q;/^\`/!p}" "$top/docs/first-program.md"; }
listing c > "$dir/first.c"
listing python > "$dir/bin/first.py"
cat > "$dir/bin/one.py" << END
import asyncio, corosync.aio
async def main():
    async with corosync.aio.Replica("one", apply=len, snapshot=bytes, restore=len) as replica:
        await replica.submit(b"")
asyncio.run(main())
END
${CC:-cc} -I "$top/include" "$dir/first.c" -L .libs -Wl,-rpath-link,.libs -lcpg -o "$dir/bin/first"
chmod -R a+rX "$dir/bin"

# The program fails, and says that.
says()			# PATTERN PROGRAM ARGUMENT...
{
	pattern=$1
	shift
	# shellcheck disable=SC2086
	! PATH=$dir/bin:/usr/bin:/bin LD_LIBRARY_PATH=$dir/bin timeout 30 $as "$@" \
	    > "$dir/out" 2> "$dir/err" < /dev/null && grep -q -e "$pattern" "$dir/err"
}
lacks() { ! grep -q -e "$1" "$dir/err"; }

check "without a daemon: quorumtool" says CMAP corosync-quorumtool
check "it prints only what pcs knows" test "$(cat "$dir/err")" = "Cannot initialize CMAP service"
check "without a daemon: fplay" says "No daemon" corosync-fplay

daemon_start 'quorum {
	provider: corosync_votequorum
}'
for command in corosync-quorumtool corosync-cpgtool "corosync-cfgtool -s" corosync-cmapctl \
    "corosync-objctl -a" "corosync-top --once" chat first; do
	# shellcheck disable=SC2086
	check "$command" says uidgid $command
done
if grep -q libasan "/proc/$daemon/maps"; then
	skip "first.py" "Python cannot load libraries with a sanitizer."
else
	check "first.py" says "AccessError.*uidgid" python3 "$dir/bin/first.py"
	check "the first command of a replica" says "AccessError.*uidgid" python3 "$dir/bin/one.py"
fi
# The servers keep trying.
for command in "savings serve" "broker --port $port"; do
	if [ "${command%% *}" = broker ] && [ ! -e "$dir/bin/broker" ]; then
		skip broker "The broker was not built."
		continue
	fi
	# shellcheck disable=SC2086
	LD_LIBRARY_PATH=$dir/bin $as "$dir/bin/"$command > "$dir/err" 2>&1 < /dev/null &
	server=$!
	processes="$processes $server"
	check "$command" wait_for grep -q uidgid "$dir/err"
	kill "$server"
done
export COROSYNC_MAIN_CONFIG_FILE="$dir/conf"
sed -i "s|_dir: $dir/\(.*\)|_dir: $dir/secret/\1|" "$dir/conf"
chmod 644 "$dir/conf"
mkdir -m 700 "$dir/secret"
check "corosync-fplay with the directories of the file" says "run this as root" corosync-fplay
unset COROSYNC_MAIN_CONFIG_FILE

# The default directory of root, in a mount namespace of its own.
if unshare --mount true 2> /dev/null; then
	run=$(./corosync-fplay 2>&1 | sed -n 's|^corosync-fplay: \(/.*\)/flight[^/]*: .*|\1|p')
	check "corosync-fplay names the directory of root" test -n "$run"
	above=$run
	until [ -d "$above/" ]; do
		above=${above%/*}
	done
	printf 'mount -t tmpfs none "%s" && mkdir -p -m 700 "%s" && exec "$@"\n' "$above" "$run" \
	    > "$dir/hide"
	plain=$as
	as="unshare --mount sh $dir/hide $plain"
	for option in "" "--previous 1"; do
		# shellcheck disable=SC2086
		check "corosync-fplay $option" says "run this as root" corosync-fplay $option
		check "it does not say that no daemon has run" lacks "No daemon"
	done
	as=$plain
else
	skip "corosync-fplay" "Mount namespaces are not permitted."
fi

./corosync-cmapctl -s uidgid.uid.$user u8 1
for command in "corosync-quorumtool -e 1" "corosync-quorumtool -v 2" "corosync-cfgtool -R" \
    "corosync-cmapctl -s test.key u8 1" "corosync-cmapctl -d uidgid.uid.$user"; do
	# shellcheck disable=SC2086
	check "a user who may only read: $command" says "rights: change" $command
done

checks_end
