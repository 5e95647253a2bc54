#!/usr/bin/env bash
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# After a build in the source directory, git shows no built file, and the checks of the tree read
# none.  Run it in the build tree.  It works in a copy of the sources.
#
#	test_in_tree.sh		puts a faulty script in the place of each file that make can create
#	test_in_tree.sh --build	builds as the README says, and runs the tests that read the tree
# shellcheck source=test/support/check.sh
. "$(dirname "$0")/../support/check.sh"
built Makefile
test_needs git
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
unset MAKEFLAGS MFLAGS MAKELEVEL TESTS srcdir "${!GIT_@}"
export LC_ALL=C
failure_shows=$work/said

quietly() { "$@" > "$work/said" 2>&1; }
is_silent() { quietly "$@" && [ ! -s "$work/said" ]; }
has_same_sources() { "$1/scripts/sources" | quietly diff "$work/sources" -; }	# TREE

# Prints the files that the Makefile can create, and one in each directory that tests fill.
products_list()
{
	# The variables in quotes are those of make.
	# shellcheck disable=SC2016
	make -s -o Makefile --eval 'names: ; @set -f; printf "%s\n" $(PROGRAMS) $(check_PROGRAMS) \
	    $(EXTRA_PROGRAMS) $(LTLIBRARIES) $(check_LTLIBRARIES) $(BUILT_SOURCES) $(CLEANFILES) \
	    $(DISTCLEANFILES) $(CONFIG_HEADER) $(TEST_LOGS) $(TEST_LOGS:.log=.trs)' names || return
	printf '%s\n' config.status libtool other-build/config.status other-build/config.h
	printf '%s/built.c\n' asan ci foreign installation.cache test/twin/results \
	    test/cluster/{released,unpacked,unpacked-system}
}

products_imitate()
{
	local file
	while read -r file; do
		[[ $file != */* ]] || [ -d "${file%/*}" ] || mkdir -p "${file%/*}" || return
		printf '#!/bin/sh\nint broken( \n' > "$file" || return
	done < "$work/products"
	xargs -d '\n' chmod +x < "$work/products"
}

imitation_check()
{
	ok "the products are imitated" products_imitate
	ok "they include a generated header" test -e config.h
	ok "they include the test programs" test -e test/sim/vs
	ok "none of them counts as a source" has_same_sources .
	rm -r other-build
	ok "scripts/tidy passes" quietly scripts/tidy
}

# The tests that are left out run the same programs in each kind of build.
build_check()
{
	local readers=(scripts/{tidy,cycles} test/unit/test_{configure,install,version}.sh
	    test/unit/{include/test_headers,test/test_long,man/test_man,docs/test_pages}.sh
	    test/unit/examples/savings/test_savings_readme.sh)
	local source

	export CONFIG_SHELL=/bin/sh	# libtool starts faster with a small shell.
	ok "autogen.sh succeeds" quietly ./autogen.sh || checks_end
	ok "configure succeeds" quietly ./configure --prefix=/usr --sysconfdir=/etc \
	    --localstatedir=/var CFLAGS=-O0 || checks_end
	ok "make succeeds" quietly make -j2 || checks_end
	ok "make check passes" quietly make check TESTS="${readers[*]}" check_PROGRAMS= \
	    check_LTLIBRARIES=
	ok "no built file counts as a source" has_same_sources .
	source=$(scripts/unconfigured asan/source)
	ok "a further build gets all sources" has_same_sources "$source"
	ok "it can be configured" quietly env -C asan "$source/configure" CFLAGS=-O0
	ok "it compiles its own objects" quietly make -C asan libbase.la
	ok "they are in its directory" test -e asan/.libs/libbase.a
}

"$top/scripts/sources" > "$work/sources" && products_list > "$work/products" || exit 99
if [ -e "$top/.git" ]; then
	ok ".gitignore hides no file of the repository" \
	    is_silent git -C "$top" ls-files --cached --ignored --exclude-from=.gitignore
fi
mkdir "$work/tree" && cd "$work/tree" || exit 99
tar -c -C "$top" -T "$work/sources" | tar -x && git init -q . 2> /dev/null || exit 99
if [ "${1-}" = --build ]; then build_check; else imitation_check; fi
git ls-files --others --exclude-from=.gitignore | sort > "$work/untracked"
ok "git shows the sources and nothing else; add new products to .gitignore" \
    quietly diff "$work/sources" "$work/untracked"
checks_end
