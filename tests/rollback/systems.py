"""The systems of `run.py --systems`: real Debian releases, a hardened one, and imitations of older ones."""

from __future__ import annotations

from dataclasses import dataclass

FORMATS = ("archive", "deb", "rpm")

# It watches only the container's own root mount. A mark on a whole file system would reach the host.
FAPOLICYD = r"""
cd /etc/fapolicyd
sed -i -e 's/^watch_fs.*/watch_fs = overlay/' -e 's/^trust .*/trust = file/' fapolicyd.conf
sed -i 's/^\(.id\) = .*/\1 = root/' fapolicyd.conf  # its own user needs capabilities that a container may lack
grep -qx 'allow_filesystem_mark = 0' fapolicyd.conf
for rule in 10 20 21 30 40 41 42 70 72 90 95; do cp /usr/share/fapolicyd/sample-rules/$rule-* rules.d/; done
find /usr /etc -xdev -type f ! -name '* *' -printf "%p %s $(printf %064d 0)\n" >trust.d/system
touch configured
systemctl start fapolicyd
cp /usr/bin/true /opt/untrusted
"""
NOEXEC = "for folder in /tmp /var/tmp /home /root; do mount -t tmpfs -o noexec tmpfs $folder; done\n"
EXISTING_GROUP = "groupadd --system holdfast\n"

# systemd loads what an older one would make of each unit: `daemon-reload` passes them through /etc/older.sed.
OLDER_SYSTEMD = r"""
cat >/usr/local/bin/systemctl <<'END'
#!/bin/sh
case " $* " in
*" daemon-reload "*)
  mkdir -p /etc/systemd/system.control
  rm -f /etc/systemd/system.control/holdfast.service
  for unit in /usr/lib/systemd/system/holdfast.service /etc/systemd/system/holdfast.service; do
    [ ! -e $unit ] || sed -E -f /etc/older.sed $unit >/etc/systemd/system.control/holdfast.service
  done ;;
esac
. /etc/older.sh
exec /bin/systemctl.real "$@"
END
chmod +x /usr/local/bin/systemctl
cp /bin/systemctl /bin/systemctl.real
mv /usr/local/bin/systemctl /bin/systemctl
"""
# What the unit has and src/core/load-fragment-gperf.gperf.m4 of each version lacks.
AFTER_239 = "ProtectClock|ProtectHostname|ProtectKernelLogs|ProtectProc|RestrictSUIDSGID"
AFTER_219 = (
    f"{AFTER_239}|AmbientCapabilities|KeyringMode|LockPersonality|MemoryDenyWriteExecute|PrivateMounts"
    "|ProtectControlGroups|ProtectKernelModules|ProtectKernelTunables|ReadWritePaths|RemoveIPC|RestrictNamespaces"
    "|RestrictRealtime|StateDirectory|StateDirectoryMode"
)
# Today's RestrictNamespaces= answers clone3 with ENOSYS, which would hide the error of the unit's filter.
SYSTEMD_239 = f"""
: >/etc/older.sh
cat >/etc/older.sed <<'END'
/^({AFTER_239}|RestrictNamespaces)=/d
/^SystemCallErrorNumber=/i SystemCallFilter=~clone3 close_range openat2 faccessat2 pidfd_open pidfd_send_signal
END
"""
SYSTEMD_219 = f"""
cat >/etc/older.sh <<'END'
case " $* " in
*" --version "*) echo 'systemd 219'; exit ;;
*" --now "* | *" --value "*) echo 'systemctl: unrecognized option' >&2; exit 1 ;;
*" AmbientCapabilities "*) exit ;;
esac
END
cat >/etc/older.sed <<'END'
/^({AFTER_219})=/d
/^ProtectSystem=strict/d
/^SystemCallFilter=~@/d
s/^SystemCallFilter=@.*/SystemCallFilter=execve/
END
"""
# util-linux 2.23 and coreutils 8.22.
TOOLS_OF_CENTOS_7 = r"""
cat >/usr/local/bin/setpriv <<'END'
#!/bin/sh
for word; do case $word in --re[ug]id=*[!0-9]*) echo 'setpriv: failed to parse reuid' >&2; exit 1 ;; esac; done
exec /usr/bin/setpriv "$@"
END
cat >/usr/local/bin/sync <<'END'
#!/bin/sh
case ${1:-} in -*) echo 'sync: invalid option' >&2; exit 1 ;; esac
END
chmod +x /usr/local/bin/*
ln -sf bash /bin/sh
"""


@dataclass(frozen=True)
class System:
    root: str
    formats: tuple[str, ...] = FORMATS
    # A script for the fresh machine. Released installers fail after it, so the old binary comes with the current one.
    preparation: str = ""
    # A script that succeeds once the preparation has its effect.
    proof: str = "true"
    # Lines of `systemctl show holdfast`.
    properties: tuple[str, ...] = ("ProtectSystem=strict",)


SYSTEMS = {
    "debian-11": System("bullseye"),
    "debian-12": System("bookworm"),
    "debian-13": System("trixie"),
    "hardened": System(
        "bookworm",
        preparation=EXISTING_GROUP + NOEXEC + FAPOLICYD,
        proof="setpriv --reuid=65534 env /opt/untrusted 2>&1 | grep 'not permitted'",
    ),
    "imitated-centos-7": System(
        "bullseye",
        ("archive", "rpm"),
        SYSTEMD_219 + OLDER_SYSTEMD + TOOLS_OF_CENTOS_7,
        properties=("ProtectSystem=full", "MemoryDenyWriteExecute=no"),
    ),
    "imitated-rhel-8": System(
        "bookworm",
        ("archive", "rpm"),
        SYSTEMD_239 + OLDER_SYSTEMD,
        properties=("ProtectSystem=strict", "RestrictNamespaces=no"),
    ),
}
