#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests scripts/lint in a small tree: each linter finds a fault in a new file, exempt
# files are left out, and a missing linter or the finding of another version is a skip.
top=$(cd "$(dirname "$0")/../../.." && pwd) || exit 99
. "$top/test/support/check.sh"
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
failed=0

built config.status
build=$PWD
mkdir "$work/tree" && cd "$work/tree" || exit 99
mkdir -p exec lib tools examples test include scripts python/corosync python/tests
mkdir -p tools/setup/corosync_setup
for file in .clang-tidy .eslintrc.json .flake8 .shellcheckrc scripts/lint.accepted \
    python/pyproject.toml; do
	cp "$top/$file" "$file" || exit 99
done
touch python/corosync/__init__.py tools/setup/corosync_setup/__init__.py
echo 'const int good = 1;' > exec/good.c
echo '# No file is exempt.' > scripts/lint.exempt

lint()			# LINTER
(
	cd "$build" && PATH=${only:-$PATH} "$top/scripts/lint" "$work/tree" "$1" > "$work/out" 2>&1
)

lints()			# TEXT LINTER STATUS PATTERN
{
	lint "$2"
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
	clang-tidy-22 | mypy) rm "$2" ;;
	*) echo "$2" >> scripts/lint.exempt ;;
	esac
	lints "nothing else is found" "$1" 0 "^ok 1 - $1\$"
}

# Each line that must have a finding ends with the name of the check, and no other line has one.
planted_check()
{
	cp -R "$top/test/unit/scripts/planted/." . || exit 99
	find . -name '*.planted' | while read -r file; do
		mv "$file" "${file%.planted}"
	done || exit 99
	grep -r -n -o '/[*] finds: [^ ]*' exec lib tools test | sed 's,/[*] finds: , ,' |
	    sort > "$work/planted"
	lints "planted bugs are a failure" clang-tidy-22 1 '^not ok 1 '
	sed -n 's/^\([^ :]*:[0-9]*:\)[0-9]*: [a-z ]*: .*\[\(.*\)\]$/\1 \2/p' "$work/out" |
	    sed 's/ clang-[a-z]*-/ /' | sort -u > "$work/found"
	if diff "$work/planted" "$work/found"; then
		echo "ok - clang-tidy-22: it finds the $(wc -l < "$work/planted") bugs, and no more"
	else
		echo "not ok - clang-tidy-22: the findings (>) are not the planted bugs (<)"
		failed=1
	fi
	find exec lib tools test -name 'planted*' -exec rm {} +
}

if case_needs clang-tidy-22 "planted bugs"; then
	planted_check
fi
# The analyzer follows only the first rounds of a loop, and takes two members of a struct for
# overlapping buffers.  These bugs are therefore left to GCC, whose warnings fail the build in CI.
if [ "$(sed -n 's/^CC = //p' "$build/Makefile")" = gcc ]; then
	MAKEFLAGS='' make -s -C "$build" -o Makefile lint-options > "$work/options" || exit 99
	gcc @"$work/options" -O2 -x c -S -o /dev/null - > "$work/out" 2>&1 <<- 'END'
		#include <string.h>
		int a[1000];
		void loop() { for (int i = 0; i <= 1000; i++) a[i] = i; }
		void overlap() { memcpy(a, a + 2, 40); }
	END
	ok "gcc: a long loop passes the end of an array" \
	    grep -q aggressive-loop-optimizations "$work/out" || failed=1
	ok "gcc: the buffers of memcpy() overlap" grep -q 'restrict]' "$work/out" || failed=1
fi
finds clang-tidy-22 test/new.cc core.NullDereference << 'END'
int f() { int *p = nullptr; return *p; }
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

commit() { git add . && git -c user.name=test -c user.email=test@localhost commit -q -m "$1"; }

if case_needs git "changed files" && case_needs clang-tidy-22 "changed files"; then
	echo 'int main() { int a[2] = {}; return a[2]; }' > test/old.c
	echo '/* empty */' > test/old.h
	git init -q . 2> /dev/null && commit "first" && LINT_SINCE=$(git rev-parse HEAD) || exit 99
	export LINT_SINCE
	lints "an unchanged file is left out" clang-tidy-22 0 '^ok 1 - clang-tidy-22$'
	echo >> test/old.c
	commit "treewide: reformat"
	lints "so is one with a mechanical change" clang-tidy-22 0 '^ok 1 - clang-tidy-22$'
	cp test/old.c test/new.c
	lints "a new one is read" clang-tidy-22 1 'new.c:1'
	echo >> test/old.c
	lints "so is a changed one" clang-tidy-22 1 'old.c:1'
	commit "test: change"
	lints "also after its commit" clang-tidy-22 1 'old.c:1'
	git mv test/old.c test/moved.c && commit "treewide: move"
	lints "and after a move" clang-tidy-22 1 'moved.c:1'
	git mv test/moved.c test/old.c && commit "treewide: move back"
	LINT_SINCE=$(git rev-parse HEAD~2)
	lints "a file that has only moved is left out" clang-tidy-22 0 '^ok 1 - clang-tidy-22$'
	cp test/new.c test/old.h
	lints "a header that no changed file includes is read" clang-tidy-22 1 'old.h:1'
	unset LINT_SINCE
fi

mkdir "$work/other"
printf '#!/bin/sh\n' > tools/other.sh
cat > "$work/other/shellcheck" << 'END'
#!/bin/sh
if [ "$1" = --version ]; then echo "version: $VERSION"; else echo "tools/other.sh:1: newRule"; fi
END
cat > "$work/other/clang-tidy-22" << 'END'
#!/bin/sh
[ "$1" = --version ] && echo "LLVM version 22.1.0"
END
chmod +x "$work/other"/*
only=$work/other:$PATH
export VERSION=0.9.0
lints "a finding of the version that decides is a failure" shellcheck 1 '^not ok 1 '
VERSION=0.90.1
lints "a finding of another version is a skip" shellcheck 0 '^ok 1 - shellcheck # SKIP '
lints "it is printed all the same" shellcheck 0 '^# .*newRule'
lints "a run that fails without a finding is a failure" clang-tidy-22 1 'clang-tidy has failed'

mkdir "$work/empty"
only=$work/empty
lints "a missing linter is a skip" eslint 77 '^1\.\.0 # SKIP '
echo test/gone.sh >> scripts/lint.exempt
lints "an exempt file must exist" eslint 1 'test/gone.sh does not exist'
exit "$failed"
