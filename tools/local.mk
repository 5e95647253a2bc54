# SPDX-License-Identifier: BSD-3-Clause
# Command line programs, on the public libraries only.
include tools/common/local.mk
include tools/cfgtool/local.mk
include tools/cpgtool/local.mk
include tools/cmapctl/local.mk
include tools/objctl/local.mk
include tools/quorumtool/local.mk
include tools/keygen/local.mk
include tools/fplay/local.mk
include tools/top/local.mk
include tools/setup/local.mk
include tools/replicatool/local.mk
include tools/witness/local.mk
tools/%.o: AM_CPPFLAGS += $(JSON_CFLAGS)

# Users other than root run these, and their PATH may lack sbin.  On some systems the two
# directories are the same.
user_tools = corosync-blackbox corosync-fplay corosync-setup
install-exec-hook: user-tools-link
uninstall-local: user-tools-unlink
.PHONY: user-tools-link user-tools-unlink
user-tools-link:
	$(MKDIR_P) "$(DESTDIR)$(bindir)"
	test "$(DESTDIR)$(bindir)" -ef "$(DESTDIR)$(sbindir)" || for tool in $(user_tools); do \
		ln -sfr "$(DESTDIR)$(sbindir)/$$tool" "$(DESTDIR)$(bindir)/" || exit 1; \
	done
user-tools-unlink:
	for tool in $(user_tools); do rm -f "$(DESTDIR)$(bindir)/$$tool"; done
