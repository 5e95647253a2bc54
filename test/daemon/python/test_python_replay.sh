#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# check_replay() of corosync.testing.  PYTHON names another interpreter.
top=$(cd "$(dirname "$0")/../../.." && pwd) || exit 99
. "$top/test/support/check.sh"
python=${PYTHON:-/usr/bin/python3}
test_needs "$python"
dir=$(mktemp -d) || exit 99
trap 'rm -rf "$dir"' EXIT
trap 'exit 1' HUP INT TERM

# Its many processes start faster with compiled files, which must not get into the source tree.
cp -R "$top/python/corosync" "$top/python/tests/testing/replay.py" "$dir" && cd "$dir" || exit 99
unset PYTHONDONTWRITEBYTECODE
PYTHONPATH=$dir "$python" -X dev -m unittest replay
