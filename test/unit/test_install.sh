#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Tests "make install".  It needs no root for a directory of the user, with DESTDIR it changes
# nothing outside, and it keeps an existing file for logrotate.  Run it in the build tree.
. "$(dirname "$0")/../support/check.sh"
built Makefile corosync-cpgtool
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
unset MAKEFLAGS MAKELEVEL MFLAGS DESTDIR

# The libraries must not be linked again, because other tests use them.
data_install()
{
	make -s -o install-libLTLIBRARIES install-data DESTDIR="$work/a" > "$work/out" 2>&1 &&
		return
	cat "$work/out"
	return 1
}
places=$(make -s -f Makefile -f - print << 'END'
print:
	@echo "$(logrotatedir)/corosync $(sbindir) $(libdir) $(bindir)"
END
)
# shellcheck disable=SC2086
set -- $places
file=$work/a$1 sbindir=$2 libdir=$3 bindir=$4
# It was made with the umask 077.  Other users must still be able to use the installed files.
check "make install fails" installation_copy "$work/a"
cp installation.cache/output "$work/out" || exit 99
check "not all users may enter the directories" test -z "$(find "$work/a"/* -type d ! -perm -055)"
check "not all users may read the files" test -z "$(find "$work/a" -type f ! -perm -044)"
check "the library is missing" test -e "$work/a$libdir/libcpg.so.4"
for i in cfg cmap confdb cpg quorum sam votequorum; do
	check "the file of lib$i for pkg-config is missing or wrong" \
	    grep -q -e "-l$i$" "$work/a$libdir/pkgconfig/lib$i.pc"
done
# Each library returns a cs_error_t, so its flags must also find cs_strerror().
cat > "$work/error.c" << 'END'
#include <corosync/corotypes.h>
int main(void) { return cs_strerror(CS_OK) == 0; }
END
links_with()		# FILE.pc
{
	flags=$(PKG_CONFIG_PATH=${1%/*} PKG_CONFIG_SYSROOT_DIR=$work/a \
	    ${PKG_CONFIG:-pkg-config} --cflags --libs "$(basename "$1" .pc)") || return
	# shellcheck disable=SC2086
	$compiler -o "$work/error" "$work/error.c" $flags -Wl,-rpath-link,"$work/a$libdir"
}
compiler=$(make -s -f Makefile -f - print << 'END'
print:
	@echo "$(CC) $(CFLAGS) $(LDFLAGS)"
END
)
if case_needs "${PKG_CONFIG:-pkg-config}" "programs link with the flags of pkg-config"; then
	for i in "$work/a$libdir"/pkgconfig/lib*.pc; do
		check "cs_strerror() does not link with ${i##*/}" links_with "$i"
	done
fi
check "the tools are missing" test -x "$work/a$sbindir/corosync-cfgtool"
for i in blackbox fplay setup; do
	check "users do not find corosync-$i" test -x "$work/a$bindir/corosync-$i"
done
check "the file for logrotate is missing or wrong" grep -q "$sbindir/corosync-cfgtool -L" "$file"
check "make install warns about the loader with DESTDIR" \
    sh -c "! grep -e WARNING -e NOTE '$work/out'"
echo "# of the administrator" > "$file"
check "make install-data fails the second time" data_install
check "an existing file for logrotate was replaced" grep -q "of the administrator" "$file"
check "no note says that the file for logrotate was kept" grep -q "^NOTE: kept $file" "$work/out"

# The end of an installation checks which library the loader chooses: ours, another one, or none.
mkdir "$work/bin" "$work/lib" "$work/other"
: > "$work/lib/libcpg.so.4"
: > "$work/other/libcpg.so.4"
printf '#!/bin/sh\nexit 0\n' > "$work/bin/ldconfig"
cat > "$work/bin/ldd" << 'END'
#!/bin/sh
[ -z "$LOADER_TAKES" ] || echo "	libcpg.so.4 => $LOADER_TAKES/libcpg.so.4 (0x00007f00)"
END
chmod +x "$work/bin/ldconfig" "$work/bin/ldd"
installed()		# WHAT THE LOADER TAKES
{
	LOADER_TAKES=$1 PATH=$work/bin:$PATH sh "${srcdir:-.}/scripts/installed.sh" "$work/lib" \
	    "$work/bin/corosync-cpgtool" libcpg.so.4 > "$work/out" 2>&1
}
installed "$work/lib"
check "there is a message although the loader chooses our library" test ! -s "$work/out"
installed "$work/other"
check "no warning says that the loader chooses another library" grep -q \
    "^WARNING: corosync-cpgtool loads $work/other/libcpg.so.4, not $work/lib/" "$work/out"
echo corosync_client_ipc > "$work/other/libcpg.so.4"
installed "$work/other"
check "no note says that the loader chooses an earlier installation" grep -q \
    "^NOTE: programs load an earlier installation: $work/other/libcpg.so.4\." "$work/out"
check "there is a second message about an earlier installation" test "$(wc -l < "$work/out")" = 1
installed ""
check "no note says that the loader finds no library" \
    grep -q "^NOTE: your own programs load no libcpg.so.4, not $work/lib/" "$work/out"

checks_end
