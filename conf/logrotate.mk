# SPDX-License-Identifier: BSD-3-Clause
# Rotation of the log files.  A file that is there already stays: it is the administrator's, or the
# one of the distribution's package, which does the same.
EXTRA_DIST += conf/corosync.logrotate.in
CLEANFILES += conf/corosync.logrotate
logrotatedir = $(sysconfdir)/logrotate.d
logrotate_file = $(DESTDIR)$(logrotatedir)/corosync

conf/corosync.logrotate: $(srcdir)/conf/corosync.logrotate.in Makefile
	$(AM_V_GEN)$(MKDIR_P) conf && sed -e 's,@sbindir\@,$(sbindir),g' \
		-e 's,@runstatedir\@,$(runstatedir),g' \
		-e 's,@localstatedir\@,$(localstatedir),g' \
		$(srcdir)/conf/corosync.logrotate.in > $@

install-data-local: logrotate-install
uninstall-local: logrotate-uninstall
.PHONY: logrotate-install logrotate-uninstall
logrotate-install: conf/corosync.logrotate
	@$(MKDIR_P) "$(DESTDIR)$(logrotatedir)" "$(DESTDIR)$(localstatedir)/log/corosync" \
		"$(DESTDIR)$(localstatedir)/log/cluster"
	@if test ! -e "$(logrotate_file)"; then \
		echo " $(INSTALL_DATA) conf/corosync.logrotate '$(logrotate_file)'"; \
		$(INSTALL_DATA) conf/corosync.logrotate "$(logrotate_file)"; \
	elif ! cmp -s conf/corosync.logrotate "$(logrotate_file)"; then \
		echo "NOTE: kept $(logrotate_file), which rotates the logs already"; \
	fi
	@test -n "$(DESTDIR)" || test "$(logrotatedir)" = /etc/logrotate.d || \
		echo "NOTE: logrotate reads /etc/logrotate.d only: link $(logrotate_file) there"
logrotate-uninstall:
	@! cmp -s conf/corosync.logrotate "$(logrotate_file)" || rm -f "$(logrotate_file)"
