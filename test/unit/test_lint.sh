#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests scripts/lint in a small tree: each linter finds a fault in a new file, exempt
# files are left out, and a missing linter or the finding of another version is a skip.
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
. "$top/test/support/check.sh"
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
failed=0

mkdir "$work/tree" && cd "$work/tree" || exit 99
mkdir -p exec lib tools examples test include scripts python/corosync python/tests
mkdir -p tools/setup/corosync_setup
for file in .eslintrc.json .flake8 .shellcheckrc scripts/lint.accepted scripts/lint.h \
    scripts/lint.accepted-newer python/pyproject.toml; do
	cp "$top/$file" "$file" || exit 99
done
touch python/corosync/__init__.py python/build_wheel.py tools/setup/corosync_setup/__init__.py
echo 'int good;' > exec/good.c
echo '# No file is exempt.' > scripts/lint.exempt

lints()			# TEXT LINTER STATUS PATTERN
{
	PATH=${only:-$PATH} "$top/scripts/lint" . "$2" > "$work/out" 2>&1
	if [ $? -eq "$3" ] && grep -q -e "$4" "$work/out"; then
		echo "ok - $2: $1"
	elif [ -z "${only-}" ] && reason=$(grep -o '# SKIP .*another version.*' "$work/out"); then
		echo "ok - $2: $1 $reason"
	else
		echo "not ok - $2: $1"
		sed 's/^/#  /' "$work/out"
		failed=1
	fi
}

# The faulty text is on standard input.
finds()			# LINTER FILE RULE
{
	case_needs "$1" "a fault in $2" || return
	cat > "$2"
	lints "a fault in $2" "$1" 1 "${2##*/}:[0-9].*$3"
	case $1 in
	cppcheck | mypy) rm "$2" ;;
	*) echo "$2" >> scripts/lint.exempt ;;
	esac
	lints "nothing else is found" "$1" 0 "^ok 1 - $1\$"
}

finds cppcheck test/new.c arrayIndexOutOfBounds << 'END'
int f(void) { int a[2] = { 0 }; return a[2]; }
END
finds shellcheck test/new.test SC2086 << 'END'
#!/usr/bin/env bash
rm $1
END
finds shellcheck tools/new.sh SC2154 << 'END'
# shellcheck shell=sh
echo "$misspelt"
END
finds flake8 python/tests/new.py F821 << 'END'
print(misspelt)
END
finds eslint tools/new.js no-undef << 'END'
console.log(misspelt);
END
finds mypy python/corosync/new.py no-untyped-def << 'END'
def f(x): return x
END

if case_needs git "changed files" && case_needs cppcheck "changed files"; then
	echo 'int f(void) { int a[2] = { 0 }; return a[2]; }' > test/old.c
	git init -q . 2> /dev/null && git add . && LINT_SINCE=$(git write-tree) || exit 99
	export LINT_SINCE
	lints "an unchanged file is left out" cppcheck 0 '^ok 1 - cppcheck$'
	cp test/old.c test/new.c
	lints "a new one is read" cppcheck 1 'new.c:1'
	echo >> test/old.c
	lints "so is a changed one" cppcheck 1 'old.c:1'
	unset LINT_SINCE
fi

mkdir "$work/other"
cat > "$work/other/cppcheck" << 'END'
#!/bin/sh
if [ "$1" = --version ]; then echo "Cppcheck $VERSION"; else echo "exec/good.c:1: newRule"; fi
END
chmod +x "$work/other/cppcheck"
only=$work/other:$PATH
export VERSION=2.10
lints "a finding of the version that decides is a failure" cppcheck 1 '^not ok 1 '
VERSION=2.100.1
lints "a finding of another version is a skip" cppcheck 0 '^ok 1 - cppcheck # SKIP '
lints "it is printed all the same" cppcheck 0 '^# .*newRule'

mkdir "$work/empty"
only=$work/empty
lints "a missing linter is a skip" eslint 77 '^1\.\.0 # SKIP '
echo test/gone.sh >> scripts/lint.exempt
lints "an exempt file must exist" eslint 1 'test/gone.sh does not exist'
exit "$failed"
