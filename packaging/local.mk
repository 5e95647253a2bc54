# SPDX-License-Identifier: BSD-3-Clause
# "make deb" makes Debian packages in deb/ of the build directory, which apt can use as a repository.
EXTRA_DIST += debian/changelog debian/control debian/copyright debian/rules debian/source/format \
	debian/corosync.conf debian/corosync.dirs debian/corosync.init debian/corosync.install \
	debian/corosync.postinst debian/corosync.postrm debian/corosync.preinst.tail \
	debian/corosync.prerm \
	debian/corosync-doc.examples debian/corosync-doc.install debian/corosync-vqsim.install
deb_libraries = libcfg7 libcmap4 libconfdb4 libcorosync-client1 libcorosync-common4 libcpg4 \
	libcorosync-replica1 libquorum5 libsam4 libvotequorum8
EXTRA_DIST += $(deb_libraries:%=debian/%.install)
EXTRA_DIST += debian/corosync-iba.install debian/python3-corosync.install
EXTRA_DIST += debian/libcfg-dev.install debian/libcmap-dev.install debian/libconfdb-dev.install \
	debian/libcorosync-client-dev.install debian/libcorosync-common-dev.install \
	debian/libcpg-dev.install debian/libquorum-dev.install debian/libsam-dev.install \
	debian/libcorosync-replica-dev.install debian/libvotequorum-dev.install

dist_pkgdata_SCRIPTS = packaging/restart-check packaging/stale-programs

# For a build of your own that others upgrade to, say, DEB_VERSION=3.99+0.6.0-1+mine1.
DEB_VERSION =
# The secret key of gpg that signs the repository.
DEB_KEY =
# "make qualify" sets these to build in another release of Debian.
deb_dir = deb
deb_prefix =
EXTRA_DIST += packaging/preinst packaging/repository packaging/version-check
.PHONY: deb packages-version
packages-version:
	@grep -q '^cluster-executive (3\.99+$(VERSION)-' $(srcdir)/debian/changelog && \
	    grep -q '^%global executive $(VERSION)$$' $(srcdir)/packaging/corosync.spec || \
	    { echo "debian/changelog or packaging/corosync.spec has another version"; exit 1; }
deb: packages-version
	test -z "$(DEB_KEY)" || gpg --list-secret-keys -- "$(DEB_KEY)" > /dev/null
	rm -rf $(deb_dir) && mkdir $(deb_dir)
	$(MAKE) distdir distdir=$(deb_dir)/source
	test -z "$(DEB_VERSION)" || \
	    sed -i '1s/(.*)/($(DEB_VERSION))/' $(deb_dir)/source/debian/changelog
	cd $(deb_dir)/source && env -u MAKEFLAGS -u MFLAGS -u MAKELEVEL CC="$(CC)" $(deb_prefix) \
	    dpkg-buildpackage -b -us -uc -j"$$(nproc)" >../build.log 2>&1 || \
	    { tail -n 30 ../build.log; exit 1; }
	rm -rf $(deb_dir)/source
	$(srcdir)/packaging/repository $(deb_dir) "$(DEB_KEY)"
	PYTHONPATH=$(srcdir)/tools/setup python3 -B -m corosync_setup.carrier \
	    $(deb_dir)/corosync-setup $(VERSION)
	@echo "The packages are in $(abs_builddir)/$(deb_dir)"

# "make rpm" leaves packages with the names of Fedora's in rpm/RPMS.  On another distribution the
# packages that the build needs have other names: RPMBUILD_FLAGS=--nodeps.
EXTRA_DIST += packaging/corosync.spec
RPMBUILD_FLAGS =
.PHONY: rpm
rpm: packages-version dist
	rm -rf rpm
	env -u MAKEFLAGS -u MFLAGS -u MAKELEVEL CC="$(CC)" rpmbuild -ta $(RPMBUILD_FLAGS) \
	    --define "_topdir $(abs_builddir)/rpm" $(distdir).tar.gz >rpm.log 2>&1 || \
	    { tail -n 30 rpm.log; exit 1; }
	@echo "The packages are in $(abs_builddir)/rpm/RPMS"

clean-local: packages-clean
.PHONY: packages-clean
packages-clean:
	rm -rf deb deb.* deb-released* rpm rpm.log qualify qualify.*

TESTS += test/unit/docs/test_from_distribution.sh
EXTRA_DIST += test/unit/docs/test_from_distribution.sh

TESTS += test/unit/packaging/test_package_scripts.py
EXTRA_DIST += test/unit/packaging/test_package_scripts.py

TESTS += test/unit/test/test_long.sh
EXTRA_DIST += test/unit/test/test_long.sh test/long.skips

# These tests take minutes, and download a minimal Debian once.
EXTRA_DIST += test/package/install.test test/package/packages.test test/package/tree.bash \
	test/systemd/demo test/systemd/scenario test/systemd/scenario.service \
	test/systemd/systemd.test test/cluster/compatibility/conversion.test test/package/release \
	test/package/upgrade.test test/package/rpm.test test/package/in-suite \
	test/package/refused.test test/package/sam.test
.PHONY: check-archive
check-archive: dist
	$(srcdir)/test/package/install.test $(distdir).tar.gz $(srcdir)

TESTS += test/unit/tools/setup/test_switch.py test/unit/tools/setup/test_probe.py
EXTRA_DIST += test/unit/tools/setup/test_switch.py test/systemd/containers.bash \
	test/systemd/switch.test test/systemd/cluster.bash test/systemd/switch.xml \
	test/systemd/switch_agent test/systemd/switch_system.test \
	test/systemd/reboot.test test/systemd/reboot.xml test/systemd/reboot_client.py \
	test/unit/tools/setup/test_probe.py
