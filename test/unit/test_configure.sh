#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# configure finds a compiler that is new enough, refuses older ones, and hardens as far as CFLAGS
# allows.  It obeys NAME_CFLAGS and NAME_LIBS when pkg-config knows no library, also one of the two.
top=$(cd "$(dirname "$0")/../.." && pwd) || exit 99
. "$top/test/support/check.sh"
built Makefile
cc=$(sed -n 's/^CC = //p' Makefile)
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM

# configure refuses a source tree in which it has run, so it gets another one.
mkdir "$work/source" && cd "$work" || exit 99
ln -s "$top/configure" "$top/build-aux" "$top/exec" "$top/scripts" source || exit 99
failure_shows=said

configure()		# VARIABLE=VALUE...
{
	env -i PATH="$work/bin:$PATH" PKG_CONFIG_LIBDIR="$work" CONFIG_SHELL=/bin/sh \
	    source/configure --no-create --disable-dependency-tracking NSS_CFLAGS=-Inss \
	    NSS_LIBS=-Lnss QB_LIBS=-Lqb CHECK_CFLAGS=-Icheck CHECK_LIBS=-Lcheck \
	    RDMACM_CFLAGS=-Irdmacm VERBS_CFLAGS=-Iverbs VERBS_LIBS=-Lverbs \
	    NCURSES_LIBS=-Lncurses JSON_LIBS=-Ljson WARN_CFLAGS=-Wall "$@" > said 2>&1
}

refuses() { ! configure "$2" && grep -q "error: .*$1" said; }		# TEXT VARIABLE=VALUE
has() { grep -q -e "$1" config.log; }
is_fortified() { has '^HARDEN_CFLAGS=.*-D_FORTIFY_SOURCE=3'; }
is_not_fortified() { configure CFLAGS="$1" && ! is_fortified; }		# CFLAGS

# Makes a command that is the compiler of the build, but tells scripts/compiler another version.
imitate()		# COMMAND OPTIONS
{
	cat > "bin/$1" << END && chmod +x "bin/$1"
#!/bin/sh
[ "\$*" != "-E -x c -" ] || set -- -undef $2 "\$@"
PATH='$PATH' exec $cc "\$@"
END
}

mkdir bin
imitate gcc -D__GNUC__=15
imitate cc -D__GNUC__=15
imitate gcc-16 -D__GNUC__=15
imitate clang-21 '-D__GNUC__=4 -D__clang__ -D__clang_major__=21'
imitate clang-22 '-D__GNUC__=4 -D__clang__ -D__clang_major__=22'
ok "GCC 15 is refused" refuses 'gcc is not GCC 16, Clang 22' CC=gcc
ok "Clang 21 is refused" refuses 'clang-21 is not GCC 16, Clang 22' CC=clang-21
ok "configure passes beside an older default compiler" configure
ok "it has found clang-22" has "^CC='clang-22'"
ok "the default has _FORTIFY_SOURCE=3" is_fortified
while read -r result; do
	ok "$result" grep -qx -- "$result" config.log
done << 'END'
NSS_CFLAGS='-Inss'
NSS_LIBS='-Lnss'
QB_LIBS='-Lqb'
CHECK_CFLAGS='-Icheck'
CHECK_LIBS='-Lcheck'
HAVE_VERBS_TRUE=''
VERBS_CFLAGS='-Iverbs -Irdmacm'
VERBS_LIBS='-Lverbs'
NCURSES_LIBS='-Lncurses'
JSON_LIBS='-Ljson'
WARN_CFLAGS='-Wall'
END

imitate gcc-16 -D__GNUC__=16
ok "configure passes with the level of dpkg-buildflags" configure CPPFLAGS=-D_FORTIFY_SOURCE=2
ok "that level is raised" is_fortified
ok "gcc-16 is preferred" has "^CC='gcc-16'"
ok "a build without optimisation is not fortified" is_not_fortified -O0
checks_end
