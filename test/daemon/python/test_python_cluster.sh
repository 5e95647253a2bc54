#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# The clusters of corosync.testing, and the tests of docs/testing-a-program.md.  Run it in the build
# tree.  PYTHON names another interpreter.
#
# With TESTING_INSTALLED=yes, the package comes from a wheel, and the daemon from an installation.
# Root then runs the tests as an ordinary user.
top=$(cd "$(dirname "$0")/../../.." && pwd) || exit 99
. "$top/test/support/check.sh"
built corosync
python=${PYTHON:-/usr/bin/python3}
test_needs "$python"
dir=$(mktemp -d /tmp/test_python_cluster.XXXXXX) || exit 99
trap 'rm -rf "$dir"' EXIT
trap 'exit 1' HUP INT TERM
failure_shows=$dir/out
as=
export LD_LIBRARY_PATH="$PWD/.libs" PYTHONPATH="$dir/package"
unset COROSYNC_ENGINE_DIR PYTHONDONTWRITEBYTECODE

# Prints a block of Python from a guide.
listing()		# PAGE NUMBER
{
	awk -v wanted="$2" '/^```$/ { on = 0 } on; /^```python$/ { on = ++count == wanted }' \
	    "$top/docs/$1"
}

# The engines are not where the daemon was configured to find them.
installation_use()
{
	installation_copy "$dir/root" && cp -R "$top/python" "$dir/source" &&
	    "$python" -m pip wheel --no-index --no-cache-dir --no-build-isolation -w "$dir" \
	    "$dir/source" &&
	    "$python" -m pip install --no-index --target "$dir/package" "$dir"/corosync-*.whl ||
		return
	LD_LIBRARY_PATH=$(dirname "$(find "$dir/root" -name libcorosync_replica.so.1)")
	export COROSYNC_ENGINE_DIR="$LD_LIBRARY_PATH/corosync/engines"
	PATH=/usr/bin:/bin
	[ "$(id -u)" -ne 0 ] || as="setpriv --reuid 65534 --regid 65534 --clear-groups"
}

# shellcheck disable=SC2086 # This is a list of words.
passes() { (cd "$dir/tests" && TMPDIR=$dir/tmp $as "$python" -X dev -m "$@") > "$dir/out" 2>&1; }

is_quiet() { ! grep -Eqv '^(\.+|-+|Ran .*|OK|)$' "$dir/out"; }

mkdir "$dir/tests" "$dir/tmp" "$dir/package"
if [ "${TESTING_INSTALLED-}" = yes ]; then
	"$python" -c 'import setuptools, wheel, pip' 2> /dev/null ||
		skip_all "pip, setuptools or wheel is not installed."
	installation_use > "$dir/out" 2>&1 || { fail "the installation"; checks_end; }
else
	cp -R "$top/python/corosync" "$dir/package"
fi
cp "$top/python/tests/testing/cluster.py" "$dir/tests"
listing replicated-program.md 1 > "$dir/tests/dictionary.py"
listing testing-a-program.md 1 > "$dir/tests/test_stock.py"
listing testing-a-program.md 2 > "$dir/tests/test_dictionary.py"
listing testing-a-program.md 3 > "$dir/tests/test_minority.py"
[ -z "$as" ] || chown -R 65534:65534 "$dir"

ok "the guide's tests pass with unittest" passes unittest test_stock test_dictionary
ok "and print no log" is_quiet
if "$python" -c 'import pytest' 2> /dev/null; then
	ok "the guide's fixture works with pytest" passes pytest -W error test_minority.py
else
	skip "the tests with pytest" "pytest is not installed."
fi
ok "the tests of clusters pass" passes unittest cluster
ok "no file is left" test -z "$(ls -A "$dir/tmp")"
checks_end
