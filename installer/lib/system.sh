# What old and hardened systems need. Part of install.sh and of the packages' scripts, which both define say and fail.
# shellcheck shell=sh

PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin # Debian's plain `su` leaves them out

older() { [ "$1" != "$2" ] && [ "$(printf '%s\n%s\n' "$1" "$2" | sort -V | head -n 1)" = "$1" ]; }

check_versions() {
  kernel_version=$(uname -r)
  ! older "$kernel_version" 3.10 ||
    fail "Holdfast needs Linux 3.10 or later, and this is $kernel_version: update the system, or use the appliance" \
      "磐信需要 Linux 3.10 或更高版本，本机是 $kernel_version：请升级系统，或使用一体机镜像"
  [ -d /run/systemd/system ] || return 0
  systemd_version=$(systemctl --version 2>/dev/null | sed -n '1s/^systemd \([0-9]*\).*/\1/p')
  [ "${systemd_version:-219}" -ge 219 ] ||
    fail "Holdfast needs systemd 219 or later, and this is $systemd_version: update the system (RHEL and CentOS have it from 7.2)" \
      "磐信需要 systemd 219 或更高版本，本机是 $systemd_version：请升级系统（RHEL 和 CentOS 从 7.2 起满足要求）"
}

is_masked() { [ "$(readlink -f "$1")" = /dev/null ]; } # is_masked UNIT-FILE

create_user() { # create_user NAME HOME: in the group of that name, which may exist already
  user_group=--user-group
  ! getent group "$1" >/dev/null || user_group=--gid=$1
  useradd --system "$user_group" --home-dir "$2" --shell /usr/sbin/nologin "$1"
}

# --- Ambient capabilities: for ports below 1024 and the virtual IP address --------------------------------------------------

# Asked, and not derived from versions: RHEL 7 has them in its Linux 3.10 and systemd 219.
kernel_has_ambient() { [ ! -e /proc/self/status ] || grep -q '^CapAmb:' /proc/self/status; }
has_ambient() { kernel_has_ambient && systemctl show -p AmbientCapabilities systemd-journald.service 2>/dev/null | grep -q =; }

# A systemd that knows them does not start the service on a kernel that does not.
NO_AMBIENT=/etc/systemd/system/holdfast.service.d/05-no-ambient.conf
adapt_to_kernel() {
  if kernel_has_ambient; then rm -f "$NO_AMBIENT"; return 0; fi
  mkdir -p "${NO_AMBIENT%/*}"
  printf '# Written by the installer, because this kernel has no ambient capabilities.\n[Service]\nAmbientCapabilities=\n' >"$NO_AMBIENT"
}

tell_without_ambient() {
  has_ambient ||
    say "This system has no ambient capabilities, so ports below 1024 and the virtual IP address are not available. They need systemd 229 and Linux 4.3, or RHEL 7.4." \
      "本系统不支持 ambient capabilities，因此不能使用 1024 以下的端口和虚拟 IP 地址。这些功能需要 systemd 229 和 Linux 4.3，或 RHEL 7.4。"
}

# --- fapolicyd --------------------------------------------------------------------------------------------------------------

# Rules and not its trust database, which would have to learn each update's binary. They come before the first that denies (30).
FAPOLICYD_RULES=/etc/fapolicyd/rules.d/25-holdfast.rules
# Versions before 1.1 have only this file. It belongs to the administrator, and excludes rules.d.
FAPOLICYD_SINGLE_FILE=/etc/fapolicyd/fapolicyd.rules

fapolicyd_runs() { [ -d /run/systemd/system ] && systemctl is-active --quiet fapolicyd.service; }

# The second rule is for uploaded files and their backups: fapolicyd lets nobody read a script that it does not trust.
fapolicyd_rules() { # fapolicyd_rules FOLDER/|BINARY
  case $1 in
  */) printf 'allow perm=any all : dir=%s\nallow perm=open dir=%s : all\n' "$1" "$1" ;;
  *) printf 'allow perm=any all : path=%s\nallow perm=open exe=%s : all\n' "$1" "$1" ;;
  esac
}

lacks_fapolicyd_rules() { # lacks_fapolicyd_rules FOLDER/|BINARY
  fapolicyd_runs && ! grep -qsxF "$(fapolicyd_rules "$1" | head -n 1)" "$FAPOLICYD_SINGLE_FILE" "${FAPOLICYD_RULES%/*}"/*.rules
}

check_fapolicyd() { # check_fapolicyd FOLDER/|BINARY
  lacks_fapolicyd_rules "$1" && [ -e "$FAPOLICYD_SINGLE_FILE" ] || return 0
  fail "fapolicyd would block Holdfast. Add these lines to $FAPOLICYD_SINGLE_FILE, above the first that denies, and run: systemctl restart fapolicyd
$(fapolicyd_rules "$1")" "fapolicyd 会阻止磐信运行。请把下面两行加到 $FAPOLICYD_SINGLE_FILE 中第一条 deny 规则之前，然后执行：systemctl restart fapolicyd
$(fapolicyd_rules "$1")"
}

# Older versions read rules only when they start.
reload_fapolicyd() {
  fagenrules >/dev/null && { ! fapolicyd_runs || systemctl restart fapolicyd.service; }
}

add_fapolicyd_rules() { # add_fapolicyd_rules FOLDER/|BINARY
  { echo '# Written by the installer of Holdfast, and removed with it.' && fapolicyd_rules "$1"; } >"$FAPOLICYD_RULES"
  chmod 0644 "$FAPOLICYD_RULES"
  reload_fapolicyd
}

remove_fapolicyd_rules() {
  [ -e "$FAPOLICYD_RULES" ] || return 0
  rm "$FAPOLICYD_RULES"
  reload_fapolicyd || true
}
