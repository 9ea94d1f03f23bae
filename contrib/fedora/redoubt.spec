# rpmbuild -ba redoubt.spec, with redoubt-VERSION.tar.xz of `make dist` in SOURCES. On RHEL 9 and its kin hiredis,
# libev and uthash come from EPEL, inih from CRB. --without check leaves the tests out.
# This recipe is untested on Fedora and RHEL.
%bcond_without check
# Only the kubectl plugin needs Python.
%global __requires_exclude_from ^%{_bindir}/kubectl-redoubt$

Name:           redoubt
Version:        2.1.0
Release:        1%{?dist}
Summary:        Terminal dashboard for Redis and Valkey high availability
License:        BSD-3-Clause
Source0:        %{name}-%{version}.tar.xz

BuildRequires:  gcc
BuildRequires:  libev-devel
BuildRequires:  make
BuildRequires:  pkgconfig(hiredis)
BuildRequires:  pkgconfig(inih)
BuildRequires:  pkgconfig(jansson)
BuildRequires:  pkgconfig(libmicrohttpd)
BuildRequires:  pkgconfig(libzstd)
BuildRequires:  pkgconfig(zlib)
BuildRequires:  pkgconfig(ncursesw)
BuildRequires:  pkgconfig(openssl)
BuildRequires:  uthash-devel
%if %{with check}
BuildRequires:  (valkey or redis)
BuildRequires:  openssl
BuildRequires:  pkgconfig(cmocka)
%endif
# --serve loads it with dlopen.
Requires:       libmicrohttpd
Suggests:       python3
Suggests:       (valkey or redis)

%description
redoubt watches Sentinel deployments, clusters and plain replication sets of
Redis and Valkey. It shows whether clients can write, what is down and whether a
failover would work, and it moves masters without losing a write.

%prep
%setup -q

%build
%configure
%make_build

%install
%make_install

%if %{with check}
%check
env -u REDISCLI_AUTH -u REDOUBT_SENTINEL_AUTH LC_ALL=C.UTF-8 make check
%endif

%files
%{_bindir}/kubectl-redoubt
%{_bindir}/redoubt
%{_datadir}/redoubt
%{_datadir}/bash-completion/completions/redoubt
%{_datadir}/fish/vendor_completions.d/redoubt.fish
%{_datadir}/zsh/site-functions/_redoubt
%{_mandir}/man1/redoubt.1*
%doc %{_docdir}/redoubt
%license %{_docdir}/redoubt/LICENSE
