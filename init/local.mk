# SPDX-License-Identifier: BSD-3-Clause
# The unit file; its directories are known only when make runs.
EXTRA_DIST += init/corosync.service.in
CLEANFILES += init/corosync.service
systemdsystemunit_DATA = init/corosync.service
dropindir = $(systemdsystemunitdir)/corosync.service.d
dist_dropin_DATA = init/zzz-restart.conf

# The daemon obeys StateDirectory=, which is always below /var/lib.  Its tools would not look there
# in a build with another localstatedir.
init/corosync.service: $(srcdir)/init/corosync.service.in Makefile
	$(AM_V_GEN)$(MKDIR_P) init && sed -e 's,@sbindir\@,$(sbindir),g' \
		-e "$$(test '$(localstatedir)' = /var || echo '/^StateDirectory/d')" \
		-e 's,@runstatedir\@,$(runstatedir),g' \
		-e 's,@sysconfdir\@,$(sysconfdir),g' $(srcdir)/init/corosync.service.in > $@

EXTRA_DIST += init/tmpfiles.conf.in
CLEANFILES += init/corosync.conf
tmpfilesdir = $(prefix)/lib/tmpfiles.d
tmpfiles_DATA = init/corosync.conf
init/corosync.conf: $(srcdir)/init/tmpfiles.conf.in Makefile
	$(AM_V_GEN)$(MKDIR_P) init && \
		sed 's,@runstatedir\@,$(runstatedir),' $(srcdir)/init/tmpfiles.conf.in > $@
