#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The Python package with a daemon of one node: its tests, the programs of the documents, and an
# installation with pip.  Run it in the build tree.  PYTHON names another interpreter.
. "$(dirname "$0")/../../support/daemon.sh"
. "$top/test/support/gevent.sh"
python=${PYTHON:-python3}
"$python" -c 'import ctypes, sys; sys.exit(sys.version_info < (3, 11))' 2> /dev/null ||
	skip_all "No recent Python with ctypes is installed."
LD_LIBRARY_PATH=$(pwd)/.libs
PYTHONPATH=$top/python
PYTHONDONTWRITEBYTECODE=1
PYTHONUNBUFFERED=1
export LD_LIBRARY_PATH PYTHONPATH PYTHONDONTWRITEBYTECODE PYTHONUNBUFFERED
node_name=one
daemon_start 'quorum {
	provider: corosync_votequorum
	expected_votes: 3
}'

DAEMON_PID=$daemon "$python" -X dev -m unittest discover -t "$top/python" -s "$top/python/tests" \
    > "$dir/out" 2>&1 || {
	fail "unittest" "$dir/out"
	tail -n 20 "$dir/log"
}
tail -n 3 "$dir/out"
if gevent_find "the classes under gevent"; then
	"$gevent_python" -m gevent.monkey "$top/python/tests/under_gevent.py" > "$dir/out" 2>&1 ||
		fail "gevent" "$dir/out"
	"$gevent_python" -m gevent.monkey --module unittest -k '*_deposits' \
	    tests.test_pinned >> "$dir/out" 2>&1 || fail "pinned views under gevent" "$dir/out"
	tail -n 3 "$dir/out"
fi

# Runs the manual's command of pip that matches, without a network.
manual_pip()		# PATTERN
{
	command=$(sed -n "/$1/s|^    pip ||p" "$top/docs/python.md" |
	    sed "s|git+URL|git+file://$dir/source|")
	[ -n "$command" ] && (cd "$dir/source" && PIP_NO_INDEX=1 PIP_NO_CACHE_DIR=1 PYTHONPATH='' \
	    sh -c "\"\$0\" -m pip $command --no-build-isolation" "$builder")
}

archive_install()
{
	(cd "$dir/source/python" && "$builder" -c \
	    'from setuptools import build_meta; build_meta.build_sdist("..")') &&
	    PYTHONPATH='' "$builder" -m pip install --no-index --no-cache-dir --no-build-isolation \
	    "$dir"/source/corosync-*.tar.gz
}
wheel_install() { manual_pip 'pip wheel' && manual_pip 'install.*whl'; }
git_install()
{
	git init -q "$dir/source" && git -C "$dir/source" add python &&
	    git -C "$dir/source" -c user.name=test -c user.email=test@localhost \
	    -c commit.gpgsign=false commit -q -m python && manual_pip git+URL
}

# The installed package has all files, and runs a replica outside of the source tree.
installs()		# archive, wheel or git
(
	export PIP_TARGET="$dir/$1"
	rm -rf "$dir/source"
	mkdir "$dir/source" && cp -R "$top/python" "$dir/source" && "${1}_install" &&
	    diff -r -x __pycache__ "$top/python/corosync" "$PIP_TARGET/corosync" &&
	    cmp "$top/LICENSE" "$(find "$PIP_TARGET"/*.dist-info -name LICENSE)" &&
	    cd / && PYTHONPATH=$PIP_TARGET "$python" -c '
import importlib.metadata, os, corosync, corosync.aio
assert corosync.__file__.startswith(os.environ["PIP_TARGET"]), corosync.__file__
assert importlib.metadata.version("corosync") == corosync.__version__
with corosync.Replica(os.path.basename(os.environ["PIP_TARGET"]), apply=len, snapshot=bytes,
                      restore=len, replicas=1) as replica:
    assert replica.submit(b"abc", 120) == 3'
)

# Without a network, pip builds with the setuptools of its own interpreter.
can_build() { "$1" -c 'import setuptools, wheel, pip' 2> /dev/null; }
builder=$python
can_build "$builder" || builder=/usr/bin/python3
if can_build "$builder"; then
	for way in archive wheel git; do
		[ $way != git ] || case_needs git "the installation from a git URL" || continue
		installs $way > "$dir/out" 2>&1 || fail "the installation from: $way" "$dir/out"
	done
else
	skip "the installation" "pip, setuptools or wheel is not installed."
fi

# The program of docs/first-program.md runs as it stands there, and ends when the daemon does.
sed -n '/^```python$/,/^```$/p' "$top/docs/first-program.md" | grep -v '^```' > "$dir/first.py"
"$python" "$dir/first.py" > "$dir/first" 2>&1 &
first=$!
processes="$processes $first"
text_wait first '^1 members, 0 left, 1 joined$'
text_wait first "^node 1 process $first: hello$"
kill -9 "$daemon"
text_wait first 'NoDaemonError: '

# The examples of the documents are valid programs, too.
awk -v out="$dir/example" '/^```python$/ { file = out (++count) ".py"; next } /^```$/ { file = "" }
    file != "" { print > file }' "$top/docs/python.md" "$top/docs/replicated-program.md"
if case_needs mypy "the types in the examples"; then
	(cd "$top/python" && mypy --cache-dir "$dir/mypy" "$dir"/*.py) > "$dir/out" 2>&1 ||
		fail "mypy" "$dir/out"
fi
checks_end
