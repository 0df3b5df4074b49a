# Packs the folder that packaging/rpm/build.sh lays out; nothing is compiled here. @SCRIPTS@ is installer/lib/system.sh and packaging/dist/scripts.sh.
# Macros of systemd are written out, as the machine that packs need not have them.
Name: holdfast
Version: %{holdfast_version}
Release: 1
Summary: Private team chat that keeps running
License: Apache-2.0
BuildArch: x86_64
AutoReqProv: no
Requires(pre): shadow-utils
Provides: user(holdfast)
Provides: group(holdfast)

%description
Channels, direct messages, a web client and an admin console for a network that
needs no internet. One static program with its store inside; backups on a
schedule; two machines make a pair that takes over by itself.

%install
cp -a %{holdfast_root}/. %{buildroot}/

%files
%defattr(-,root,root,-)
/usr/bin/holdfast
/usr/lib/holdfast
/usr/lib/systemd/system/holdfast.service
/usr/lib/sysusers.d/holdfast.conf
%doc /usr/share/doc/holdfast
%license /usr/share/licenses/holdfast

%pre
@SCRIPTS@
check_versions
refuse_second_installation
if [ "$1" -gt 1 ]; then
  holdfast --version | cut -d' ' -f2 >/run/holdfast-package-before
  hold_early "$(cat /run/holdfast-package-before)"
else
  refuse_manual_installation
fi
getent passwd holdfast >/dev/null || create_user holdfast /var/lib/holdfast

%post
@SCRIPTS@
adapt_to_system
tell_overrides >&2
[ "$1" -gt 1 ] || adopt_data
if [ "$1" -gt 1 ] && ! prepare_upgrade "$(cat /run/holdfast-package-before)" "systemctl restart holdfast"; then
  # rpm goes on after a failure, and the old package restarts the service when it is removed.
  keep_running
  exit 1
fi
[ -d /run/systemd/system ] || exit 0
systemctl daemon-reload || :
if [ "$1" -eq 1 ]; then systemctl enable --quiet holdfast.service && systemctl start holdfast.service; say_first_step; fi

%preun
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then systemctl disable --quiet holdfast.service; systemctl stop holdfast.service || :; fi

%postun
@SCRIPTS@
if [ "$1" -eq 0 ]; then undo_adapting; fi
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || :
  if [ "$1" -ge 1 ] && ! successor_refuses_configuration; then systemctl try-restart holdfast.service || :; fi
fi
# Data are never touched here.
if [ "$1" -eq 0 ]; then say_what_stays; fi

%posttrans
@SCRIPTS@
rm -f /run/holdfast-package-before
if rm $KEEP_RUNNING 2>/dev/null; then systemctl daemon-reload; exit 1; fi
if is_running; then wait_until_ready; fi
