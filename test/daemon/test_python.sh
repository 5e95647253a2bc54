#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The Python package with a daemon of one node: its tests, the programs of the documents, and an
# installation with pip.  Run it in the build tree.  PYTHON names another interpreter.
. "$(dirname "$0")/../support/daemon.sh"
. "$top/test/support/gevent.sh"
python=${PYTHON:-python3}
"$python" -c 'import ctypes, sys; sys.exit(sys.version_info < (3, 9))' 2> /dev/null ||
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
	tail -n 3 "$dir/out"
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

# Runs the guide's command with the URL of a local repository.
git_install()
{
	command=$(sed -n "s|^    pip \(install .*git+\)URL|\1file://$dir/repository|p" \
	    "$top/docs/python.md")
	git init -q "$dir/repository" && cp -R "$top/python" "$dir/repository" &&
	    git -C "$dir/repository" add python &&
	    git -C "$dir/repository" -c user.name=test -c user.email=test@localhost \
	    -c commit.gpgsign=false commit -q -m python &&
	    PIP_NO_INDEX=1 PIP_NO_CACHE_DIR=1 PIP_TARGET=$dir/cloned PYTHONPATH='' \
	    sh -c "\"\$0\" -m pip $command --no-build-isolation" "$builder" &&
	    diff -r -x __pycache__ "$top/python/corosync" "$dir/cloned/corosync"
}

# setuptools writes into the source directory, so it gets a copy.
archive_make()
{
	cp -R "$top/python" "$dir/source" && (cd "$dir/source" && "$builder" -c \
	    'from setuptools import build_meta; build_meta.build_sdist("..")')
}

# Without a network, pip builds with the setuptools of its own interpreter.
can_build() { "$1" -c 'import setuptools, wheel, pip' 2> /dev/null; }
builder=$python
can_build "$builder" || builder=/usr/bin/python3
if can_build "$builder"; then
	archive_make > "$dir/out" 2>&1 || fail "the source archive" "$dir/out"
	PYTHONPATH='' "$builder" -m pip install --no-index --no-cache-dir --no-build-isolation \
	    --target "$dir/installed" "$dir"/corosync-*.tar.gz > "$dir/out" 2>&1 ||
		fail "pip" "$dir/out"
	cmp "$top/LICENSE" "$(find "$dir"/installed/*.dist-info -name LICENSE)" ||
		fail "the package has no licence"
	(cd / && PYTHONPATH=$dir/installed "$python" -c 'import corosync, importlib.metadata as m
assert corosync.__file__.startswith("'"$dir"'"), corosync.__file__
assert m.version("corosync")') || fail "the installed package"
	if case_needs git "the installation from a git URL"; then
		git_install > "$dir/out" 2>&1 || fail "pip with a git URL" "$dir/out"
	fi
else
	skip "the installation" "pip, setuptools or wheel is not installed."
fi
checks_end
