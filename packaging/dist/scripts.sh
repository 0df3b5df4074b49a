# What the scripts of .deb and .rpm have in common; build.sh of each writes this and installer/lib/system.sh into them. POSIX sh.
# shellcheck shell=sh

# Says a sentence in the language of whoever installs: say "English" "中文".
say() {
  case ${LC_ALL:-${LC_MESSAGES:-${LANG:-}}} in zh*) echo "$2" ;; *) echo "$1" ;; esac
}

fail() { say "$@" >&2; exit 1; }

# An installation from the tarball has the same name, user and data, and its service would win.
refuse_second_installation() {
  [ -e /etc/systemd/system/holdfast.service ] && [ -e /opt/holdfast/current ] || return 0
  say "Holdfast is already installed from the tarball, in /opt/holdfast. Remove that program first; the data stay and are used again:" \
    "本机已通过压缩包安装了磐信（位于 /opt/holdfast）。请先卸载该程序；数据会保留，之后继续使用：" >&2
  echo "  sh /opt/holdfast/current/install.sh --uninstall" >&2
  exit 1
}

OWN_UNIT=/etc/systemd/system/holdfast.service
DEFAULT_DATA=/var/lib/holdfast/data
DATA_NOTE=/etc/holdfast/data-directory # install.sh leaves it behind
DATA_DROP_IN=$OWN_UNIT.d/20-data-directory.conf

noted_data() { grep -s -m 1 '^/' "$DATA_NOTE" || true; }

# The administrator's command for the service, as FILE:ExecStart=COMMAND. Empty if the package's applies.
own_start_line() { grep -sH '^ *ExecStart *= *[^ ]' "$OWN_UNIT" "$OWN_UNIT".d/*.conf | tail -n 1; }

starts_other_binary() { # sets start_file
  start_file=$(own_start_line)
  case $start_file in '' | *[=\ \"@+!-]/usr/bin/holdfast[\ \"]* | *[=\ ]/bin/holdfast\ *) return 1 ;; esac
  start_file=${start_file%%:*}
}

# Before a first installation. The server of a manual one would keep running in place of the package's.
refuse_manual_installation() {
  if starts_other_binary; then
    say "$start_file starts another binary than /usr/bin/holdfast, so this package would not be used. Run \`systemctl disable holdfast; systemctl stop holdfast\`, move that file and the old binary away, and install again. The data stay." \
      "$start_file 启动的不是 /usr/bin/holdfast，这个软件包不会生效。请执行 \`systemctl disable holdfast; systemctl stop holdfast\`，移走该文件和旧程序，再重新安装。数据会保留。" >&2
    moved=$(moved_data)
    case ${moved%/} in '' | "$DEFAULT_DATA" | "$(noted_data)") exit 1 ;; esac
    fail "To keep using the data in $moved, first run: mkdir -p ${DATA_NOTE%/*} && echo '$moved' >$DATA_NOTE" \
      "如需继续使用 $moved 中的数据，请先执行：mkdir -p ${DATA_NOTE%/*} && echo '$moved' >$DATA_NOTE"
  fi
  ! is_running ||
    fail "A Holdfast service that is not from this package is running. Stop it first: systemctl stop holdfast" \
      "有一个不属于本软件包的磐信服务正在运行。请先停止它：systemctl stop holdfast"
}

# Files in /etc and /usr/local belong to the administrator, so a package only names those that take precedence over its own.
tell_overrides() {
  if is_masked "$OWN_UNIT"; then
    say "Warning: holdfast.service is masked, and cannot start. Run: systemctl unmask holdfast" \
      "警告：holdfast.service 已被屏蔽（masked），无法启动。请执行：systemctl unmask holdfast"
  elif [ -e "$OWN_UNIT" ] && [ ! -L "$OWN_UNIT" ]; then
    say "Warning: $OWN_UNIT overrides this package's unit, so changes to that unit do not apply. Move your own lines to a drop-in (systemctl edit holdfast), delete the file, and run: systemctl reenable holdfast && systemctl restart holdfast" \
      "警告：$OWN_UNIT 覆盖了本软件包的单元文件，后者的更新不会生效。请把您自己的设置移到 drop-in 文件（systemctl edit holdfast），删除该文件，然后执行：systemctl reenable holdfast && systemctl restart holdfast"
  fi
  ! starts_other_binary ||
    say "Warning: $start_file starts another binary than /usr/bin/holdfast, so the service may not run this version." \
      "警告：$start_file 启动的不是 /usr/bin/holdfast，服务运行的可能不是这个版本。"
  [ ! -e /usr/local/bin/holdfast ] || [ "$(readlink -f /usr/local/bin/holdfast)" = /usr/bin/holdfast ] ||
    say "Warning: the command holdfast runs /usr/local/bin/holdfast, which is not from this package. Remove that file." \
      "警告：holdfast 命令执行的是 /usr/local/bin/holdfast，它不属于本软件包。请删除该文件。"
}

make_user() {
  if command -v systemd-sysusers >/dev/null; then
    systemd-sysusers holdfast.conf
  elif ! getent passwd holdfast >/dev/null; then
    create_user holdfast /var/lib/holdfast
  fi
}

# After unpacking, and before the binary first runs as the service's user.
adapt_to_system() {
  # systemd before 235 does not create it.
  [ -e /var/lib/holdfast ] || install -d -m 0700 -o holdfast -g "$(id -g holdfast)" /var/lib/holdfast
  [ -d /run/systemd/system ] || return 0
  adapt_to_kernel
  tell_without_ambient
  # Where fapolicyd follows the package database, as on RHEL, it trusts the binary already.
  lacks_fapolicyd_rules /usr/bin/holdfast && ! runuser -u holdfast -- /usr/bin/holdfast --version >/dev/null 2>&1 || return 0
  check_fapolicyd /usr/bin/holdfast
  say "Allowing /usr/bin/holdfast in $FAPOLICYD_RULES, and restarting fapolicyd." "正在 $FAPOLICYD_RULES 中放行 /usr/bin/holdfast，并重启 fapolicyd。"
  add_fapolicyd_rules /usr/bin/holdfast
}

# Before the first start: uses the data directory of an earlier installation, and says so if there is no data.
adopt_data() {
  noted=$(noted_data)
  if [ -n "$noted" ] && [ -z "$(own_start_line)" ]; then
    [ -d "$noted" ] ||
      fail "$DATA_NOTE names the data directory $noted, which does not exist. Mount it, or delete that file for a new server, and install again." \
        "$DATA_NOTE 所指的数据目录 $noted 不存在。请挂载它；如需全新的服务器，请删除该文件。然后重新安装。"
    [ "$(readlink -f "$noted")" = "$(readlink -f "$DEFAULT_DATA")" ] || [ ! -e "$DEFAULT_DATA/node.toml" ] ||
      fail "$DEFAULT_DATA has data, but $DATA_NOTE names $noted. Delete that file to use the first, or move the first away to use the second, and install again." \
        "$DEFAULT_DATA 中有数据，但 $DATA_NOTE 指向 $noted。要使用前者，请删除该文件；要使用后者，请移走前者。然后重新安装。"
    mode=serve
    [ -e "$noted/node.toml" ] || [ ! -e "$noted/pair/pair.toml" ] || mode=witness
    mkdir -p "$OWN_UNIT.d"
    cat >"$DATA_DROP_IN" <<TEXT
# Written by the package from $DATA_NOTE, and removed with it.
[Unit]
RequiresMountsFor="$noted"
[Service]
ExecStart=
ExecStart=/usr/bin/holdfast $mode --data "$noted"
ReadWritePaths="$noted"
TEXT
    say "The service uses the data directory $noted, as $DATA_NOTE says." "按照 $DATA_NOTE，服务使用数据目录 $noted。"
  fi
  moved=$(moved_data)
  data=${moved:-$DEFAULT_DATA}
  [ -e "$data/node.toml" ] || [ -e "$data/pair/pair.toml" ] ||
    say "There is no data in $data, so this is a new, empty server. To use existing data, write its directory to $DATA_NOTE, remove the package and install it again." \
      "$data 中没有数据，因此这是一台全新的空服务器。如需使用已有数据，请把其目录写入 $DATA_NOTE，卸载软件包后重新安装。"
}

undo_adapting() {
  rm -f "$NO_AMBIENT" "$DATA_DROP_IN"
  rmdir "$OWN_UNIT.d" 2>/dev/null || true
  remove_fapolicyd_rules
}

# The packaged binary on the service's data. Scripts start in /, where it would prefer a directory named data.
holdfast() { (cd /usr/lib/holdfast && unset HOLDFAST_DATA && /usr/bin/holdfast "$@"); }

# Also between two attempts to start.
is_running() {
  [ -d /run/systemd/system ] && systemctl is-active holdfast.service | grep -qx -e active -e activating
}

# With the new binary, while the old server still runs: prepare_upgrade OLD-VERSION COMMAND-THAT-RESUMES
prepare_upgrade() {
  held=$(holdfast update hold --from "$1") || return 1
  if holdfast config check || ! is_running; then echo "$held"; return 0; fi
  say "The new version would not start with this configuration, so the old one keeps running. Correct it, then run: $2" \
    "新版本无法使用当前配置启动，因此旧版本仍在运行。请修改配置，然后执行：$2" >&2
  return 1
}

# The service's data directory, if an override names it.
moved_data() { own_start_line | sed -n 's/.*--data[= ]*\("\([^"]*\)"\|\([^ ]*\)\).*/\2\3/p'; }

# Before unpacking, because a reboot may start the new version before its other scripts have run: hold_early OLD-VERSION
hold_early() {
  moved=$(moved_data)
  data=${moved:-$DEFAULT_DATA}
  [ -e "$data/node.toml" ] && [ ! -e "$data/update-hold" ] || return 0
  runuser -u holdfast -- sh -c 'umask 077 && echo "$1" >"$2" && { sync "$2" 2>/dev/null || sync; }' - "$1" "$data/update-hold" || true
}

# Whether the package that replaces this one would not start. Those up to 0.2.0 do not check that themselves.
successor_refuses_configuration() {
  is_running && holdfast --version | grep -q ' 0\.[12]\.' || return 1
  moved=$(moved_data)
  config=${moved:-$DEFAULT_DATA}/holdfast.toml
  if [ ! -e "$config" ] || holdfast config show --config "$config" >/dev/null; then return 1; fi
  say "The older version would not start with this configuration, so the newer one keeps running. Correct it, then run: systemctl restart holdfast" \
    "旧版本无法使用当前配置启动，因此新版本仍在运行。请修改配置，然后执行：systemctl restart holdfast" >&2
}

# Keeps the other package's script from restarting the service, until this file is removed.
KEEP_RUNNING=/run/systemd/system/holdfast.service.d/keep-running.conf
keep_running() {
  mkdir -p "$(dirname $KEEP_RUNNING)"
  printf '[Unit]\nRefuseManualStop=yes\n' >$KEEP_RUNNING
}

# A large installation reads its data for minutes; one that exits again and again never becomes ready.
wait_until_ready() {
  exits=0 waited=0
  until holdfast status >/dev/null 2>&1; do
    [ "$(systemctl show -p SubState holdfast.service)" = SubState=running ] || exits=$((exits + 1))
    waited=$((waited + 1))
    if [ "$exits" -ge 8 ] || [ "$waited" -ge 900 ]; then
      journalctl -u holdfast -n 10 --no-pager -o cat >&2 || true
      say "Holdfast did not become ready. Correct the cause, or install the previous package." "磐信未能就绪。请排除故障，或安装之前的软件包。" >&2
      return 1
    fi
    [ $((waited % 30)) != 0 ] || say "Holdfast is still starting ..." "磐信仍在启动……"
    sleep 1
  done
}

say_first_step() {
  if systemctl is-active --quiet holdfast.service; then
    say "Holdfast is running. On a new server, run this as root to print the setup link:" "磐信已启动。如果是新服务器，请以 root 身份执行以下命令，打印设置链接："
    echo "  holdfast init --link"
  else
    say "Holdfast is installed but not running. To start it:" "磐信已安装，但没有运行。启动命令："
    echo "  systemctl enable holdfast && systemctl start holdfast"
  fi
}

say_what_stays() {
  [ -e /var/lib/holdfast ] || return 0
  say "The messages, files and settings stay in /var/lib/holdfast, and so does the user holdfast. To delete them for good:" \
    "消息、文件和设置仍保留在 /var/lib/holdfast，用户 holdfast 也会保留。如需彻底删除："
  echo "  rm -r /var/lib/holdfast && userdel holdfast"
  moved=$(moved_data)
  moved=${moved:-$(noted_data)}
  case $moved in '' | /var/lib/holdfast*) ;; *) say "The data directory $moved stays too." "数据目录 $moved 也会保留。" ;; esac
}
