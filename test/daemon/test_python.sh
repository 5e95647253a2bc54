#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The Python package with a daemon of one node: its tests, the program of the README, types, and an
# installation with pip.  Run it in the build tree.
[ -x corosync ] && [ -e .libs/libcpg.so.4 ] || {
	echo "SKIP: no programs here; run it in the build tree"
	exit 77
}
python=${PYTHON:-python3}
"$python" -c 'import ctypes, sys; sys.exit(sys.version_info < (3, 11))' 2> /dev/null || {
	echo "SKIP: no Python 3.11 or later with ctypes"
	exit 77
}
source=$(cd "${srcdir:-$(dirname "$0")/../..}" && pwd) || exit 99
dir=$(mktemp -d /tmp/test_python.XXXXXX) || exit 99
COROSYNC_INSTANCE=py$$
LD_LIBRARY_PATH=$(pwd)/.libs
PYTHONPATH=$source/python
PYTHONDONTWRITEBYTECODE=1
PYTHONUNBUFFERED=1
export COROSYNC_INSTANCE LD_LIBRARY_PATH PYTHONPATH PYTHONDONTWRITEBYTECODE PYTHONUNBUFFERED
port=$((20000 + ($$ + 13000) % 20000))
failed=0
processes=

clean_up()
{
	# shellcheck disable=SC2086
	[ -z "$processes" ] || kill -9 $processes 2> /dev/null
	rm -rf "$dir"
}
trap clean_up EXIT
trap 'exit 1' HUP INT TERM

fail()		# WHAT [FILE]
{
	failed=$((failed + 1))
	echo "FAIL: $1"
	[ -z "$2" ] || cat "$2"
}

until_true()	# COMMAND...: repeats it for at most a minute
{
	tries=0
	until "$@"; do
		tries=$((tries + 1))
		[ "$tries" -lt 120 ] || return 1
		sleep 0.5
	done
}

# text_wait FILE TEXT: waits until another process has written the text.
text_wait()
{
	until_true grep -q -s "$2" "$dir/$1" || fail "no \"$2\" in $1" "$dir/$1"
}

daemon_is_ready() { ./corosync-quorumtool -l 2> /dev/null | grep -q ' one (local)$'; }

cat > "$dir/conf" << END_OF_FILE
totem {
	version: 2
	cluster_name: $COROSYNC_INSTANCE
}
nodelist {
	node {
		ring0_addr: 127.0.0.1
		nodeid: 1
		name: one
		port: $port
	}
}
quorum {
	provider: corosync_votequorum
	expected_votes: 3
}
logging {
	to_stderr: yes
	to_syslog: no
}
END_OF_FILE
./corosync -f -p -c "$dir/conf" -i "$COROSYNC_INSTANCE" --run-dir "$dir/run" \
    --state-dir "$dir/state" -e "$(pwd)/.libs" > "$dir/daemon" 2>&1 &
daemon=$!
processes=$daemon
until_true daemon_is_ready || fail "no daemon" "$dir/daemon"

"$python" -X dev -m unittest discover -t "$source/python" -s "$source/python/tests" \
    > "$dir/out" 2>&1 || {
	fail "unittest" "$dir/out"
	tail -n 20 "$dir/daemon"
}
tail -n 3 "$dir/out"

# The program of the README runs as it stands there, and ends when the daemon does.
sed -n '/^```python$/,/^```$/p' "$source/README.md" | grep -v '^```' > "$dir/first.py"
"$python" "$dir/first.py" > "$dir/first" 2>&1 &
first=$!
processes="$processes $first"
text_wait first '^1 members, 0 left, 1 joined$'
text_wait first "^node 1 process $first: hello$"
kill -9 "$daemon"
text_wait first 'NoDaemonError: '

# The examples of the documents are valid programs, too.
awk -v out="$dir/example" '/^```python$/ { file = out (++count) ".py"; next } /^```$/ { file = "" }
    file != "" { print > file }' "$source/docs/python.md"
if "$python" -m mypy --version > /dev/null 2>&1; then
	(cd "$source/python" && "$python" -m mypy --strict --cache-dir "$dir/mypy" corosync tests \
	    build_wheel.py "$dir"/*.py) > "$dir/out" 2>&1 || fail "mypy" "$dir/out"
fi
archive=$dir/$("$python" -c 'import build_wheel, sys; print(build_wheel.build_sdist(sys.argv[1]))' \
    "$dir")
tar -xOf "$archive" --wildcards '*/PKG-INFO' | grep -q '^Name: corosync$' ||
	fail "the source archive has no PKG-INFO"
if "$python" -m pip --version > /dev/null 2>&1; then
	"$python" -m pip install --no-index --no-cache-dir --target "$dir/installed" "$archive" \
	    > "$dir/out" 2>&1 || fail "pip" "$dir/out"
	cmp "$source/LICENSE" "$dir"/installed/*.dist-info/LICENSE ||
		fail "the package has no licence"
	(cd / && PYTHONPATH=$dir/installed "$python" -c 'import corosync, importlib.metadata as m
assert corosync.__file__.startswith("'"$dir"'"), corosync.__file__
assert m.version("corosync")') || fail "the installed package"
fi
version=$(sed -n 's/^AC_INIT(\[corosync\], \[\(.*\)\])$/\1/p' "$source/configure.ac")
grep -q "^version = \"$version\"$" "$source/python/pyproject.toml" \
    || fail "pyproject.toml does not have the version $version"
[ "$failed" -eq 0 ]
