# SPDX-License-Identifier: BSD-3-Clause
# The package names are those of Fedora, so these packages replace its own.  The version begins with
# 3.99 for the same reason.  "make rpm" builds them, or "rpmbuild -ta corosync-*.tar.gz" does.
# The administrator's files are ghosts: they belong to the package without being in it, so rpm keeps
# them when it replaces the distribution's package.
%global executive 0.7.0
%{!?_unitdir:%global _unitdir /usr/lib/systemd/system}
# Fedora's macros set CC and the compiler's options, so configure cannot choose Clang by itself.
%if 0%(gcc -dumpversion 2> /dev/null | cut -d . -f 1) < 16
%global toolchain clang
%endif

Name:           corosync
Version:        3.99+%{executive}
Release:        1%{?dist}
Summary:        Daemon and tools of the cluster executive
License:        BSD-3-Clause
Source0:        corosync-%{executive}.tar.gz

BuildRequires:  (gcc >= 16 or clang >= 22)
BuildRequires:  make
BuildRequires:  pkgconfig(check) >= 0.15
BuildRequires:  pkgconfig(json-c) >= 0.16
BuildRequires:  pkgconfig(libqb) >= 2.0
BuildRequires:  pkgconfig(ncursesw)
BuildRequires:  pkgconfig(nss) >= 3.67
BuildRequires:  pkgconfig(libibverbs)
BuildRequires:  pkgconfig(librdmacm)
BuildRequires:  python3 >= 3.11
BuildRequires:  systemd-rpm-macros
Requires:       corosynclib%{?_isa} = %{version}-%{release}
Requires:       python3 >= 3.11
Requires(pre):  findutils gawk
Recommends:     openssh-clients
%{?systemd_requires}

%description
The cluster executive gives all messages and all membership changes of a
cluster the same order on all nodes.  It replaces the Corosync Cluster
Engine under Pacemaker and other programs that use the libraries of its
version 3.  The daemons of the two cannot form one cluster.

This package has no corosync-notifyd, so its SNMP traps and D-Bus signals
end.  corosync-top offers metrics for monitoring.

%package -n corosynclib
Summary:        Libraries of the cluster executive
Requires(pre):  findutils gawk
Conflicts:      corosync < 3.99
# SUSE uses the names corosync-libs and corosync-devel.
Provides:       corosync-libs = %{version}-%{release}
Provides:       corosync-libs%{?_isa} = %{version}-%{release}
Obsoletes:      corosync-libs < 3.99

%description -n corosynclib
Programs use these libraries for process groups, quorum, the configuration
and supervision.

%package -n corosynclib-devel
Summary:        Headers and manual pages for the libraries of the cluster executive
Requires:       corosynclib%{?_isa} = %{version}-%{release}
Requires:       pkgconfig(libqb)
Provides:       corosync-devel = %{version}-%{release}
Obsoletes:      corosync-devel < 3.99

%description -n corosynclib-devel
This package contains what is needed to build programs that use the
libraries of the cluster executive.

%package vqsim
Summary:        Quorum simulator of the cluster executive

%description vqsim
The program simulates several nodes with their votes.  It shows which part
of a cluster has quorum when nodes fail or the network splits.

%package iba
Summary:        InfiniBand and RoCE for the cluster executive
Requires:       corosync%{?_isa} = %{version}-%{release}
Requires:       librdmacm%{?_isa}

%description iba
The daemon needs this module for the transport iba, which sends the frames
of the ring over InfiniBand or RoCE.

%prep
%setup -q -n corosync-%{executive}

%build
# Debian's libtool does not know that the loader searches /usr/lib64, and would add a RUNPATH.
export LT_SYS_LIBRARY_PATH=%{_libdir}:
%configure --localstatedir=%{_var} --runstatedir=/run --docdir=%{_docdir}/corosync \
    --with-systemdsystemunitdir=%{_unitdir}
%make_build
packaging/preinst > scriptlet

%install
%make_install
find %{buildroot} -name '*.la' -delete
cd %{buildroot}
mkdir -p .%{_sysconfdir}/corosync/uidgid.d .%{_sysconfdir}/sysconfig .%{_var}/lib/corosync \
    .%{_var}/log/cluster .%{_var}/log/corosync
touch .%{_sysconfdir}/corosync/corosync.conf .%{_sysconfdir}/sysconfig/corosync

%pre -f scriptlet

%pre -n corosynclib -f scriptlet

%pre -n corosynclib-devel -f scriptlet

%pre iba -f scriptlet

%pre vqsim -f scriptlet

%post
%{?systemd_post:%{systemd_post corosync.service}}
# The scriptlets of the replaced package run after this one.  SUSE's delete this file.
options=/etc/sysconfig/corosync
[ ! -f $options ] || cp -p $options $options.rpm-before || :

%posttrans
options=/etc/sysconfig/corosync
[ ! -f $options.rpm-before ] || [ -e $options ] || mv $options.rpm-before $options || :
rm -f $options.rpm-before
# No scriptlet restarts the daemon.  The check warns if the administrator's restart would fail.
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :
%{_datadir}/corosync/restart-check && %{_datadir}/corosync/stale-programs || :

%preun
%{?systemd_preun:%{systemd_preun corosync.service}}

%postun
%{?systemd_postun:%{systemd_postun corosync.service}}

%files
%license LICENSE
%doc %{_docdir}/corosync
%dir %{_sysconfdir}/corosync
%dir %{_sysconfdir}/corosync/uidgid.d
%ghost %config(noreplace) %{_sysconfdir}/corosync/corosync.conf
%ghost %config(noreplace) %{_sysconfdir}/sysconfig/corosync
%config(noreplace) %{_sysconfdir}/corosync/corosync.conf.example*
%config(noreplace) %{_sysconfdir}/logrotate.d/corosync
%{_unitdir}/corosync.service
%{_unitdir}/corosync.service.d
%{_prefix}/lib/tmpfiles.d/corosync.conf
%{_sbindir}/corosync
%{_sbindir}/corosync-*
%{_bindir}/corosync-blackbox
%{_bindir}/corosync-fplay
%{_bindir}/corosync-setup
%dir %{_libdir}/corosync
%dir %{_libdir}/corosync/engines
%{_libdir}/corosync/engines/[!l]*.so
%{_libexecdir}/corosync
%{_datadir}/bash-completion
%{_datadir}/corosync
%{_mandir}/man5/*
%{_mandir}/man7/*
%{_mandir}/man8/corosync.8*
%{_mandir}/man8/corosync-[!v]*.8*
%dir %{_var}/lib/corosync
%dir %{_var}/log/cluster
%dir %{_var}/log/corosync

%files -n corosynclib
%license LICENSE
%{_libdir}/*.so.*

%files -n corosynclib-devel
%{_includedir}/corosync
%{_libdir}/*.so
%{_libdir}/pkgconfig/*.pc
%{_mandir}/man3/*

%files iba
%license LICENSE
%{_libdir}/corosync/engines/libcorosync_verbs.so

%files vqsim
%license LICENSE
%{_bindir}/corosync-vqsim
%{_mandir}/man8/corosync-vqsim.8*

%changelog
* Fri Jan 08 2027 The cluster executive authors <maintainers@cluster-executive.invalid> - 3.99+0.7.0-1
- Packages of version 0.7.0

* Fri Jan 08 2027 The cluster executive authors <maintainers@cluster-executive.invalid> - 3.99+0.6.0-1
- Packages of version 0.6.0

* Mon Jan 04 2027 The cluster executive authors <maintainers@cluster-executive.invalid> - 3.99+0.5.0-1
- Packages of version 0.5.0

* Fri Jan 01 2027 The cluster executive authors <maintainers@cluster-executive.invalid> - 3.99+0.4.0-1
- Packages of version 0.4.0

* Tue Dec 29 2026 The cluster executive authors <maintainers@cluster-executive.invalid> - 3.99+0.3.0-1
- Packages of version 0.3.0

* Fri Dec 25 2026 The cluster executive authors <maintainers@cluster-executive.invalid> - 3.99+0.2.0-1
- Packages of version 0.2.0

* Wed Dec 23 2026 The cluster executive authors <maintainers@cluster-executive.invalid> - 3.99+0.1.0-1
- Packages of version 0.1.0
