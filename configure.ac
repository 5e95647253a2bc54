AC_PREREQ([2.71])
AC_INIT([corosync], [0.7.0])
AC_CONFIG_SRCDIR([exec/totem/totem.h])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_MACRO_DIR([m4])
AC_CONFIG_HEADERS([config.h])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects -Wall -Wno-portability -Wno-override tar-pax])
AM_SILENT_RULES([yes])

# A cross build has its own names for the compiler, which Autoconf knows.
AS_IF([test -z "$CC$host_alias"], [CC=`$SHELL "$srcdir/scripts/compiler"`])
AC_PROG_CC
AC_MSG_CHECKING([whether $CC is GCC 16, Clang 22 or later])
AS_IF([$SHELL "$srcdir/scripts/compiler" "$CC" >/dev/null],
  [AC_MSG_RESULT([yes])],
  [AC_MSG_RESULT([no])
   AC_MSG_ERROR([$CC is not GCC 16, Clang 22 or a later version: install clang-22, or name such a compiler with CC=COMMAND])])
AC_USE_SYSTEM_EXTENSIONS

dnl CS_OPTIONS(VARIABLE, OPTIONS) appends those of the options that the compiler has for its target.
AC_DEFUN([CS_OPTIONS], [
  cs_cflags=$CFLAGS
  for cs_option in $2; do
    AC_MSG_CHECKING([whether $CC has $cs_option])
    CFLAGS="$cs_cflags -Werror $cs_option"
    AC_COMPILE_IFELSE([AC_LANG_SOURCE([[int variable;]])],
      [AC_MSG_RESULT([yes]); $1="$$1 $cs_option"], [AC_MSG_RESULT([no])])
  done
  CFLAGS=$cs_cflags])

# Without the last option, GCC leaves padding and the rest of a union uninitialised.  Clang always
# zeroes them.
C_STANDARD="-std=gnu23 -fstrict-flex-arrays=3"
CS_OPTIONS([C_STANDARD], [-fzero-init-padding-bits=all])
AC_SUBST([C_STANDARD])

# The checked functions of the C library need optimisation, and hide accesses from AddressSanitizer.
# Another level in CFLAGS stays, because the compiler would warn about a second definition.
AC_MSG_CHECKING([whether _FORTIFY_SOURCE=3 suits CFLAGS])
HARDEN_CFLAGS="-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3"
cs_cflags=$CFLAGS cs_cppflags=$CPPFLAGS
CFLAGS="$CPPFLAGS $HARDEN_CFLAGS $CFLAGS" CPPFLAGS=
AC_COMPILE_IFELSE([AC_LANG_SOURCE([[
#if _FORTIFY_SOURCE != 3 || !defined __OPTIMIZE__ || defined __SANITIZE_ADDRESS__
#error
#endif
int variable;]])], [AC_MSG_RESULT([yes])], [AC_MSG_RESULT([no]); HARDEN_CFLAGS=])
CFLAGS=$cs_cflags CPPFLAGS=$cs_cppflags
HARDEN_CFLAGS="$HARDEN_CFLAGS -fstack-protector-strong"
CS_OPTIONS([HARDEN_CFLAGS], [-fstack-clash-protection -fcf-protection -mbranch-protection=standard])
AC_SUBST([HARDEN_CFLAGS])
LDFLAGS="-Wl,-z,relro -Wl,-z,now $LDFLAGS"

# libtool leaves these two options out for libraries.
AC_MSG_CHECKING([whether $CC makes position-independent programs by default])
AC_COMPILE_IFELSE([AC_LANG_SOURCE([[int variable = __PIE__;]])], [AC_MSG_RESULT([yes])],
  [AC_MSG_RESULT([no]); HARDEN_CFLAGS="$HARDEN_CFLAGS -fPIE"; LDFLAGS="-pie $LDFLAGS"])

# valgrind 3.19 cannot read the DWARF 5 of Clang.
CS_OPTIONS([DEBUG_CFLAGS], [-fdebug-default-version=4])
AC_SUBST([DEBUG_CFLAGS])

# For the tests that have the sanitizers in every build.
SANITIZE_CFLAGS="-U_FORTIFY_SOURCE -fno-omit-frame-pointer -fsanitize=address,undefined"
CS_OPTIONS([SANITIZE_CFLAGS], [-fsanitize=bounds-strict -fno-var-tracking])
AC_SUBST([SANITIZE_CFLAGS], ["$SANITIZE_CFLAGS -fno-sanitize-recover=all"])

AM_PROG_AR
AM_PROG_CC_C_O

# Some linkers write RPATH by default, which overrides LD_LIBRARY_PATH.  libtool then links each
# program of the build directory again when it first runs, and gives it another name.
LDFLAGS="-Wl,--enable-new-dtags $LDFLAGS"
LT_INIT([disable-static])
PKG_PROG_PKG_CONFIG
PKG_INSTALLDIR

# With 32 bits, stat() and readdir() fail on large inode numbers, and the log file ends at 2 GiB.
# The option is not in config.h, which few files include.  time_t must stay that of libqb.
AC_CHECK_SIZEOF([off_t])
AS_IF([test "$ac_cv_sizeof_off_t" -lt 8], [AC_SUBST([LARGE_FILES], [-D_FILE_OFFSET_BITS=64])])

dnl CS_LIBRARY(NAME, MODULE, FOUND, MISSING).  NAME_CFLAGS and NAME_LIBS replace the answers of
dnl pkg-config.  One of them is enough when pkg-config does not know the library.
AC_DEFUN([CS_LIBRARY], [PKG_CHECK_MODULES([$1], [$2], [$3], [
  AS_IF([test -n "$$1_CFLAGS$$1_LIBS"], [AC_MSG_NOTICE([using $1_CFLAGS and $1_LIBS as given])
    $3], [$4])])])

CS_LIBRARY([QB], [libqb >= 2.0], [], [AC_MSG_ERROR([libqb 2.0 was not found: install libqb-dev])])
CS_LIBRARY([JSON], [json-c >= 0.16], [], [AC_MSG_ERROR([json-c was not found: install libjson-c-dev])])
CS_LIBRARY([NSS], [nss >= 3.67], [], [AC_MSG_ERROR([NSS was not found: install libnss3-dev])])
CS_LIBRARY([NCURSES], [ncursesw], [], [AC_MSG_ERROR([ncurses was not found: install libncurses-dev])])
CS_LIBRARY([CHECK], [check >= 0.15], [], [AC_MSG_ERROR([Check was not found: install check])])

AC_MSG_CHECKING([for Python 3.11 or later])
AS_IF([python3 -c 'import sys; sys.exit(sys.version_info < (3, 11))' 2>&AS_MESSAGE_LOG_FD],
  [AC_MSG_RESULT([yes])],
  [AC_MSG_RESULT([no])
   AC_MSG_ERROR([python3 is missing or older than Python 3.11: install python3])])

# librdmacm is loaded at run time, and only its header is needed.
have_verbs=no
CS_LIBRARY([RDMACM], [librdmacm >= 1.3], [CS_LIBRARY([VERBS], [libibverbs], [have_verbs=yes])])
VERBS_CFLAGS="$VERBS_CFLAGS $RDMACM_CFLAGS"
AS_IF([test "x$have_verbs" = xno], [
  AC_MSG_WARN([libibverbs and librdmacm were not found: transport iba will not work; install libibverbs-dev and librdmacm-dev])])
AM_CONDITIONAL([HAVE_VERBS], [test "x$have_verbs" = xyes])

CS_LIBRARY([PROTON], [libqpid-proton >= 0.37], [have_proton=yes], [have_proton=no
  AC_MSG_NOTICE([Qpid Proton was not found: examples/broker will not be built])])
AM_CONDITIONAL([HAVE_PROTON], [test "x$have_proton" = xyes])

CS_LIBRARY([SQLITE], [sqlite3 >= 3.37], [have_sqlite=yes], [have_sqlite=no
  AC_MSG_NOTICE([SQLite was not found: examples/ledger will not be built])])
AM_CONDITIONAL([HAVE_SQLITE], [test "x$have_sqlite" = xyes])

AC_ARG_WITH([systemdsystemunitdir],
  AS_HELP_STRING([--with-systemdsystemunitdir=DIR], [where the unit file goes]),
  [], [with_systemdsystemunitdir='${prefix}/lib/systemd/system'])
AC_SUBST([systemdsystemunitdir], [$with_systemdsystemunitdir])

AC_ARG_ENABLE([werror], AS_HELP_STRING([--enable-werror], [warnings are errors]), [], [enable_werror=no])
AC_ARG_VAR([WARN_CFLAGS], [warning options of the C compiler, overriding those of the project])
AS_IF([test -z "${WARN_CFLAGS+set}"], [
  WARN_CFLAGS="-Wall -Wextra -Wconversion -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith -Wcast-qual -Wwrite-strings -Wundef -Wswitch-enum -Wvla -Wformat=2 -Wno-format-nonliteral"
  CS_OPTIONS([WARN_CFLAGS], [-Wflex-array-member-not-at-end -Wduplicated-cond -Wlogical-op])
  # Unlike GCC, Clang also warns about a short list within a designated initializer.
  AC_COMPILE_IFELSE([AC_LANG_SOURCE([[int variable = __clang__;]])],
    [WARN_CFLAGS="$WARN_CFLAGS -Wno-missing-field-initializers"])])
AS_IF([test "x$enable_werror" = xyes], [WARN_CFLAGS="$WARN_CFLAGS -Werror"])

# The distribution's libraries have the names of ours.  Below /usr the loader takes those beside the
# C library first, on Debian in /usr/lib/TRIPLET.  So ours go there unless --libdir says otherwise.
AC_MSG_CHECKING([for the directory of the libraries])
AS_IF([test "x$prefix" = x/usr && test "x$libdir" = 'x${exec_prefix}/lib'], [
  cs_libc=`$CC $CFLAGS -print-file-name=libc.so.6 2>/dev/null`
  cs_libc=`cd "\`dirname "$cs_libc"\`" && pwd -P | sed 's,^/usr/,/,'`
  AS_CASE([$cs_libc],
    [/lib/*/*], [],
    [/lib/*|/lib64|/lib32|/libx32], [libdir='${exec_prefix}'$cs_libc])
])
AC_MSG_RESULT([$libdir])

AC_SUBST([enginedir], ['${libdir}/corosync/engines'])
AC_SUBST([programdir], ['${libexecdir}/corosync'])
AC_CONFIG_FILES([Makefile])
AC_OUTPUT

# The directories are in programs and libraries, but make does not know that.  So what was built for
# others is removed: "make install" would install programs that look there.
cs_directories="$prefix $exec_prefix $sbindir $libdir $libexecdir $sysconfdir $localstatedir $runstatedir"
AS_IF([test -e directories && test "x`cat directories`" != "x$cs_directories"], [
  AC_MSG_NOTICE([other directories than before: removing what was built])
  ${MAKE-make} clean >/dev/null || AC_MSG_ERROR([make clean failed])
])
echo "$cs_directories" >directories
