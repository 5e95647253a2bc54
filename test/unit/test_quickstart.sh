#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests "./quickstart shell".  The second terminal that it offers must work without any environment
# variables.  The tools must work there, and a node that was killed can be started again.  Programs
# run at the chosen node until they end, and build with our libraries.  Run it in the build tree.
top=$(cd "${srcdir:-$(dirname "$0")/../..}" && pwd) || exit 99
. "$top/test/support/check.sh"
built corosync-cpgtool
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM

# This text is typed into the second terminal.
cat > "$work/typed" << 'END'
cd "$work" || exit
wait_until() { local i; for ((i = 0; i < 400; i++)); do "$@" && return; sleep 0.05; done; false; }
members() { [ "$(corosync-cpgtool -d , | grep -c "^$tag,")" = "$1" ]; }
wait_until members 3 && echo "three members"
kill_node 3
wait_until members 2 && echo "two members"
start_node 3
wait_until members 3 && echo "three again"
on 3 corosync-cfgtool -s | grep "^Local node ID 3"
start_node 3
printf '#include <corosync/cpg.h>\nint main(void) { return cpg_finalize(0) == CS_OK; }\n' > "$tag.c"
cc -x c "$tag.c" -lcpg -o "./$tag.program" && "./$tag.program" && echo "compiled and run"
bank 3 deposit alice 5 > /dev/null && bank 1 balance alice
exit
END
cat > "$work/wanted" << 'END'
three members
two members
three again
Local node ID 3, transport knet
node 3 runs
compiled and run
alice 5.00
END

# The first shell reads this text from its input.  There BASH_ENV is the file for the second one.
cat > "$work/typed.first" << 'END'
cd "$files" || exit
env -i bash --rcfile "$BASH_ENV" -i < typed > seen 2> errors
exec > seen.first
on 2 bash -c 'corosync-cfgtool -s' | grep "^Local node"
echo corosync-cfgtool -s | on 3 bash | grep "^Local node"
sh -c 'on 2 corosync-cfgtool -s' | grep "^Local node"
on 4 true 2> /dev/null; echo "no such node: $?"
# No process between the shell and the program can end it, or take its signals and its terminal.
on 3 sh -c 'echo $$ > pid; exit 5' & wait $!; echo "status $?"
[ "$(cat pid)" = $! ] && echo "the job is the program"
echo "umask $(umask), locale ${LC_ALL-unset}, core $(ulimit -H -c)"
for name in $(cd "$top/lib" && ls -- */*.pc.in | sed 's|.*/||; s/.pc.in$//') corosync; do
	[ "$(pkg-config --variable=libdir "$name")" = "$build/.libs" ] &&
	    [ "$(pkg-config --variable=includedir "$name")" = "$top/include" ] ||
		echo "pkg-config finds another $name"
done
python3 -B -c 'from corosync.testing import Cluster; Cluster(1).close()' || echo "no test cluster"
! command -v cmake >&2 || { cmake -B made . && cmake --build made; } >&2 || echo "CMake fails"
END
cat > "$work/wanted.first" << END
Local node ID 2, transport knet
Local node ID 3, transport knet
Local node ID 2, transport knet
no such node: 2
status 5
the job is the program
umask $(umask), locale ${LC_ALL-unset}, core $(ulimit -H -c)
END
cat > "$work/CMakeLists.txt" << END
cmake_minimum_required(VERSION 3.25...4.4)
project(user C)
find_package(PkgConfig REQUIRED)
pkg_check_modules(CLUSTER REQUIRED IMPORTED_TARGET libcpg libcorosync_replica)
find_library(QUORUM quorum REQUIRED)
foreach(library IN LISTS CLUSTER_LINK_LIBRARIES QUORUM)
  if(NOT library MATCHES "/[.]libs/|/libqb[.]")
    message(FATAL_ERROR "\${library} is not that of the build")
  endif()
endforeach()
add_executable(user user.c)
target_link_libraries(user PkgConfig::CLUSTER)
add_custom_command(TARGET user POST_BUILD COMMAND user)
END
cat > "$work/user.c" << 'END'
#include <corosync/cpg.h>
#include <corosync/replica.h>
int main(void) { return cpg_finalize(0) == CS_OK || replica_finalize(0) == CS_OK; }
END
export files=$work
export QUICKSTART_BUILD=.
timeout 300 "$top/quickstart" shell < "$work/typed.first" > "$work/first" 2>&1 || {
	cat "$work/first"
	echo "not ok - quickstart shell failed"
	exit 1
}
grep -q "^The same in another terminal: bash --rcfile /" "$work/first" || {
	echo "not ok - quickstart does not offer the second terminal"
	exit 1
}
sed 's/  */ /g' "$work/seen" | diff "$work/wanted" - || {
	cat "$work/errors"
	echo "not ok - the second terminal printed other lines"
	exit 1
}
echo "ok - the second terminal works"
diff "$work/wanted.first" "$work/seen.first" || {
	cat "$work/first"
	echo "not ok - the first terminal printed other lines"
	exit 1
}
echo "ok - programs run at their node, and find the libraries of the build"
case_needs cmake "a CMake project" || :
