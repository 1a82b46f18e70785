# ./dev package --rpm builds this from a checkout. Leave a feature out with rpmbuild --without NAME.
%bcond_without corosync
%bcond_without ldap
%bcond_without mysql
%bcond_without pgsql
%bcond_without snmp
%bcond_without web

# For portable packages, packaging/build-packages defines `portable` as the directory of a finished build.
%global build_directory %{?portable}%{!?portable:build}
# Before rpm 4.18, the last script of a transaction cannot tell an installation from an upgrade.
%global first_install /run/systole-first-install
%{!?_unitdir:%global _unitdir /usr/lib/systemd/system}
%global steps %{_libexecdir}/systole/bin
# Pacemaker is erased after compat has been installed. That stops pacemaker.service, so the name becomes ours only in
# posttrans. It also takes away Pacemaker's environment file, which our units read.
%global old_environment %{_sysconfdir}/sysconfig/pacemaker
%global save_environment [ ! -e %{old_environment} ] || cp -p %{old_environment} %{old_environment}.systole
%global restore_environment [ ! -e %{old_environment}.systole ] || mv %{old_environment}.systole %{old_environment}
# pcs and booth require these names. pcs 0.11 asks for release 2 of Pacemaker, and pcs 0.12 for release 3.
%global pacemaker_2 pacemaker = 2.1.5, pacemaker-cli = 2.1.5, pcmk-cluster-manager = 2.1.5, pacemaker-ticket-support = 2.0
%global pacemaker_3 pacemaker = 3.0.0, pacemaker-cli = 3.0.0, pcmk-cluster-manager = 3.0.0

# A copy of the compiler's C++ library is only for our own programs, which then do not need the system's.
%global __provides_exclude ^libstdc[+][+]
%if %(realpath "$(g++ -print-file-name=libstdc++.so.6)" 2>/dev/null | grep -cvE '^(/usr)?/lib')
%global __requires_exclude ^libstdc[+][+]
%endif

Name:           systole
Version:        0.5.0
Release:        1%{?dist}
Summary:        High-availability cluster manager
License:        Apache-2.0
Source0:        %{name}-%{version}.tar.gz

BuildRequires:  gcc-c++ >= 16, cmake >= 4.4, make, systemd-rpm-macros, /usr/bin/protoc, boost-devel
BuildRequires:  cmake(CLI11), cmake(fmt), cmake(nlohmann_json), cmake(spdlog)
BuildRequires:  pkgconfig(bzip2), pkgconfig(libcares), pkgconfig(libcurl), pkgconfig(libedit), pkgconfig(libnl-genl-3.0)
BuildRequires:  pkgconfig(libpcre2-8), pkgconfig(libsystemd), pkgconfig(ncursesw), pkgconfig(openssl), pkgconfig(protobuf)
BuildRequires:  pkgconfig(protobuf-lite), pkgconfig(pugixml), pkgconfig(sqlite3), pkgconfig(zlib)
%{?with_corosync:BuildRequires: pkgconfig(libcpg)}
%{?with_ldap:BuildRequires: pkgconfig(ldap)}
%{?with_mysql:BuildRequires: pkgconfig(libmariadb)}
%{?with_pgsql:BuildRequires: pkgconfig(libpq)}
%{?with_snmp:BuildRequires: pkgconfig(netsnmp)}
%{?with_web:BuildRequires: /usr/bin/esbuild, pam-devel}
Requires(post,preun): systemd
# The programs load these libraries on demand, so rpmbuild does not find them.
%global bits %[%{__isa_bits} == 64 ? "()(64bit)" : ""]
Requires:       libcurl.so.4%{bits}
Recommends:     libmariadb.so.3%{bits}, libnetsnmp.so.40%{bits}, libpq.so.5%{bits}, (openldap or libldap-2_4-2)
Recommends:     (fence-agents-ipmilan or fence-agents), iputils, nftables, openssh-clients, resource-agents
# On SUSE, iconv needs it for files in UTF-16.
Recommends:     glibc-locale-base
Suggests:       curl, (net-snmp-utils or net-snmp)

%description
Systole keeps services running on a group of servers. It does the work of
Corosync, Pacemaker and crmsh, and reads their configuration. This package can
be installed beside them, and starts nothing by itself.

%package compat
Summary:        Pacemaker, Corosync and crmsh command names for Systole
Requires:       %{name} = %{version}-%{release}
Recommends:     logrotate, pacemaker-schemas
Conflicts:      corosync, crmsh, ldirectord, pacemaker, pacemaker-cli
Provides:       %{pacemaker_2}, %{pacemaker_3}, corosync = 3.1.7

%description compat
This package installs Systole's tools under the names that administrators and
scripts know: crm, crm_mon, cibadmin, corosync-quorumtool and the others.

%package pacemaker
Summary:        Pacemaker and crmsh command names for Systole, beside Corosync
Requires:       %{name} = %{version}-%{release}, corosync >= 3.1
Recommends:     pacemaker-schemas
Conflicts:      crmsh, ldirectord, pacemaker, pacemaker-cli, %{name}-compat
Provides:       %{pacemaker_2}, %{pacemaker_3}

%description pacemaker
This package is systole-compat without the names of Corosync's tools. It is for
nodes that keep Corosync, as shared file systems need.

%package remote
Summary:        Remote node for Systole clusters
Requires(post,preun): systemd
Conflicts:      %{name}
# Health checks load these libraries on demand.
Recommends:     libcurl.so.4%{bits}, libmariadb.so.3%{bits}, libpq.so.5%{bits}, (openldap or libldap-2_4-2)
Recommends:     resource-agents

%description remote
A remote or guest node runs a cluster's resources without being a member. This
package is the part of the package systole that such a node needs.

%package qnetd
Summary:        Quorum arbitrator for Systole clusters
Requires(post,preun): systemd

%description qnetd
The arbitrator runs on a host outside the clusters that it serves. When a
cluster splits, it gives its vote to one partition.

%prep
%setup -q

%build
%if %{undefined portable}
%set_build_flags
cmake -B build -DCMAKE_INSTALL_PREFIX=%{_prefix} -DCMAKE_INSTALL_LIBEXECDIR=%{_libexecdir} \
  -DCMAKE_INSTALL_SBINDIR=%{_sbindir} -DCMAKE_INSTALL_MANDIR=%{_mandir} -DCMAKE_INSTALL_DOCDIR=%{_docdir}/%{name} \
  -DSYSTOLE_UNIT_DIR=%{_unitdir} -DSYSTOLE_ENVIRONMENT_DIR=sysconfig -DSYSTOLE_GLUE_PLUGIN_DIR=%{_libdir}/stonith/plugins \
  -DSYSTOLE_WITH_COROSYNC=%{with corosync} -DSYSTOLE_WITH_LDAP=%{with ldap} -DSYSTOLE_WITH_MYSQL=%{with mysql} \
  -DSYSTOLE_WITH_PGSQL=%{with pgsql} -DSYSTOLE_WITH_SNMP=%{with snmp} -DSYSTOLE_WITH_WEB=%{with web}
cmake --build build %{?_smp_mflags}
%endif

%install
for component in systole compat qnetd remote; do
  DESTDIR=%{buildroot} cmake --install %{build_directory} --component $component
  # rpmbuild may compress the manual pages afterwards.
  sed -e 's/\.[578]$/&*/' -e '\|^%{_docdir}/|d' %{build_directory}/install_manifest_$component.txt >$component.files
  sed -i 's|/libstdc++.so.6$||' $component.files  # The package owns the copy's directory too.
done
cmake -DBUILD=%{build_directory} -DROOT=%{buildroot} -P packaging/man/set_directories.cmake
# These names belong to pacemaker-schemas, which must stay because sbd needs Pacemaker's libraries. Only crmsh reads them.
rm -f %{buildroot}%{_datadir}/pacemaker/pacemaker-*.rng
sed -i '\|/pacemaker-[^/]*\.rng$|d' compat.files
grep -v '/corosync[-.]' compat.files >pacemaker.files
install -D -m 644 -t %{buildroot}%{_sysconfdir}/sysconfig packaging/environment/*
install -D -m 644 -t %{buildroot}%{_datadir}/systole/pam packaging/pam/redhat packaging/pam/suse
install -D -m 644 -t %{buildroot}%{_sysconfdir}/sos/extras.d packaging/sos/systole
install -D -m 644 packaging/logrotate.conf %{buildroot}%{_sysconfdir}/logrotate.d/corosync
install -D -m 644 /dev/null %{buildroot}%{_sysconfdir}/pam.d/systole-web

# Nothing starts before it is configured, and an upgrade restarts neither the daemon nor the arbitrator.
%post
# One package serves Red Hat's and SUSE's systems, whose PAM stacks have different names.
if [ ! -e %{_sysconfdir}/pam.d/systole-web ]; then
  family=suse
  [ ! -e %{_sysconfdir}/pam.d/password-auth ] || family=redhat
  install -D -m 644 %{_datadir}/systole/pam/$family %{_sysconfdir}/pam.d/systole-web
fi
systemd-sysusers systole.conf
%{_datadir}/systole/selinux/module install || :
systemd-tmpfiles --create systole.conf
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  systemctl try-restart systole-web.service
  if systemctl --quiet is-active systole.service; then
    echo "systoled was not restarted. See %{_docdir}/%{name}/guide/upgrading.md."
  fi
fi

# An orderly stop: the node's resources move to other nodes, and it is not fenced.
%preun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
  systemctl disable --now systole-roll.service systole-web.service systole-remote.service systole.service || exit
fi
[ "$1" != 0 ] || %{_datadir}/systole/selinux/module remove || :
[ "$1" != 0 ] || %{steps}/systole-keep-files forget || :
[ "$1" != 0 ] || %{steps}/systole-unit-alias remove remote || :

# The files of these packages that the configuration uses outlast their removal. zypper erases a package before it installs the
# one that replaces it, so the scripts of compat would come too late.
%triggerun -- ldirectord, pacemaker, pacemaker-cli
%{steps}/systole-keep-files update || :

%triggerpostun -- ldirectord, pacemaker, pacemaker-cli
%{steps}/systole-keep-files update || :

%triggerun -- %{name} < 0.3.0
%{steps}/systole-keep-environment %{_sysconfdir}/sysconfig || :

%triggerun remote -- %{name}-remote < 0.3.0
%{steps}/systole-keep-environment %{_sysconfdir}/sysconfig || :

%pre compat
%{save_environment}
[ "$1" != 1 ] || touch %{first_install} || :

%posttrans compat
%{restore_environment}
systemd-tmpfiles --create systole-compat.conf || :
step=upgrade
! rm %{first_install} 2>/dev/null || step=add
%{steps}/systole-unit-alias $step || :

%preun compat
[ "$1" != 0 ] || %{steps}/systole-unit-alias remove || :

%pre pacemaker
%{save_environment}
[ "$1" != 1 ] || touch %{first_install} || :

%posttrans pacemaker
%{restore_environment}
systemd-tmpfiles --create systole-compat.conf || :
step=upgrade
! rm %{first_install} 2>/dev/null || step=add
%{steps}/systole-unit-alias $step || :

%preun pacemaker
[ "$1" != 0 ] || %{steps}/systole-unit-alias remove || :

%pre remote
%{save_environment}
[ "$1" != 1 ] || touch %{first_install} || :

%post remote
%{_datadir}/systole-remote/selinux/module install || :
[ ! -d /run/systemd/system ] || systemctl daemon-reload

%posttrans remote
%{restore_environment}
step=upgrade
! rm %{first_install} 2>/dev/null || step=add
%{steps}/systole-unit-alias $step remote || :

%preun remote
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
  systemctl disable --now systole-remote.service || exit
fi
[ "$1" != 0 ] || %{_datadir}/systole-remote/selinux/module remove || :
[ "$1" != 0 ] || %{steps}/systole-unit-alias remove remote || :

%post qnetd
systemd-sysusers systole-qnetd.conf
%{_datadir}/systole-qnetd/selinux/module install || :
[ ! -d /run/systemd/system ] || systemctl daemon-reload

%preun qnetd
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
  systemctl disable --now systole-qnetd.service || exit
fi
[ "$1" != 0 ] || %{_datadir}/systole-qnetd/selinux/module remove || :

%files -f systole.files
%license LICENSE NOTICE %{?portable:portable/*}
%doc %{_docdir}/%{name}
%dir %{_datadir}/systole
%dir %{_datadir}/systole/alerts
%dir %{_datadir}/systole/selinux
%dir %{_libexecdir}/systole
%dir %{_libexecdir}/systole/agents
%dir %{_libexecdir}/systole/agents/*
%dir %{_libexecdir}/systole/bin
%dir %{_libexecdir}/systole/bin/shims
%{_datadir}/systole/pam
%ghost %config(noreplace) %{_sysconfdir}/pam.d/systole-web
%config(noreplace) %{_sysconfdir}/sos/extras.d/systole
%config(noreplace) %{_sysconfdir}/sysconfig/systole
%config(noreplace) %{_sysconfdir}/sysconfig/systole-web

%files compat -f compat.files
%config(noreplace) %{_sysconfdir}/logrotate.d/corosync
%dir %{_datadir}/pacemaker
%dir %{_libexecdir}/pacemaker
%dir %{_prefix}/lib/ocf/resource.d/pacemaker

%if %{with corosync}
%files pacemaker -f pacemaker.files
%dir %{_datadir}/pacemaker
%dir %{_libexecdir}/pacemaker
%dir %{_prefix}/lib/ocf/resource.d/pacemaker
%endif

%files remote -f remote.files
%license LICENSE NOTICE %{?portable:portable/*}
%dir %{_datadir}/systole-remote
%dir %{_datadir}/systole-remote/selinux
%dir %{_libexecdir}/systole
%dir %{_libexecdir}/systole/agents
%dir %{_libexecdir}/systole/agents/*
%dir %{_libexecdir}/systole/bin
%dir %{_libexecdir}/systole/bin/shims
%{steps}/systole-unit-alias

%files qnetd -f qnetd.files
%license LICENSE NOTICE %{?portable:portable/*}
%dir %{_datadir}/systole-qnetd
%dir %{_datadir}/systole-qnetd/selinux
%dir %{_libexecdir}/systole
%dir %{_libexecdir}/systole/bin
%config(noreplace) %{_sysconfdir}/sysconfig/systole-qnetd
