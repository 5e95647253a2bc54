# SPDX-License-Identifier: BSD-3-Clause
# The client libraries.  Sonames and version nodes are those of the distributions' libraries.

# pkg-config files: the same names as the distributions'.  What programs ask these for is the level
# of the interface, not the version of our package.
API_VERSION = 3.2.0
PC_FILES = lib/corosync.pc
nodist_pkgconfig_DATA = $(PC_FILES)
EXTRA_DIST += $(PC_FILES:=.in)
CLEANFILES += $(PC_FILES)
$(PC_FILES): lib/%.pc: lib/%.pc.in Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) -e 's|@prefix[@]|$(prefix)|g' \
	    -e 's|@exec_prefix[@]|$(exec_prefix)|g' -e 's|@libdir[@]|$(libdir)|g' \
	    -e 's|@includedir[@]|$(includedir)|g' -e 's|@sysconfdir[@]|$(sysconfdir)|g' \
	    -e 's|@localstatedir[@]|$(localstatedir)|g' -e 's|@enginedir[@]|$(enginedir)|g' \
	    -e 's|@API_VERSION[@]|$(API_VERSION)|g' $< > $@

include lib/client/local.mk
include lib/common/local.mk
include lib/cfg/local.mk
include lib/cpg/local.mk
include lib/cmap/local.mk
include lib/confdb/local.mk
include lib/engine_client/local.mk
include lib/quorum/local.mk
include lib/votequorum/local.mk
include lib/sam/local.mk
include lib/replica/local.mk

# Packages are installed by others, who run ldconfig then.
EXTRA_DIST += scripts/installed.sh
install-exec-hook: libraries-installed
.PHONY: libraries-installed
libraries-installed:
	@test -n "$(DESTDIR)" || $(SHELL) $(srcdir)/scripts/installed.sh "$(libdir)" \
	    "$(sbindir)/corosync-cpgtool" libcpg.so.4 libcfg.so.7 libcmap.so.4 libquorum.so.5 \
	    libvotequorum.so.8
