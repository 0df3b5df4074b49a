# What the scripts of .deb and .rpm have in common; build.sh of each writes this into them. POSIX sh.
# shellcheck shell=sh

# Says a sentence in the language of whoever installs: say "English" "中文".
say() {
  case ${LC_ALL:-${LC_MESSAGES:-${LANG:-}}} in zh*) echo "$2" ;; *) echo "$1" ;; esac
}

# An installation from the tarball has the same name, user and data, and its service would win.
refuse_second_installation() {
  [ -e /etc/systemd/system/holdfast.service ] && [ -e /opt/holdfast/current ] || return 0
  say "Holdfast is already installed from the tarball, in /opt/holdfast. Remove that program first; the data stay and are used again:" \
    "本机已通过压缩包安装了磐信（位于 /opt/holdfast）。请先卸载该程序；数据会保留，之后继续使用：" >&2
  echo "  sh /opt/holdfast/current/install.sh --uninstall" >&2
  exit 1
}

make_user() {
  if command -v systemd-sysusers >/dev/null; then
    systemd-sysusers holdfast.conf
  elif ! getent passwd holdfast >/dev/null; then
    useradd --system --user-group --home-dir /var/lib/holdfast --shell /usr/sbin/nologin holdfast
  fi
}

say_first_step() {
  if systemctl is-active --quiet holdfast.service; then
    say "Holdfast is running. On a new server, run this as root to print the setup link:" "磐信已启动。如果是新服务器，请以 root 身份执行以下命令，打印设置链接："
    echo "  holdfast init --link"
  else
    say "Holdfast is installed but not running. To start it:" "磐信已安装，但没有运行。启动命令："
    echo "  systemctl enable --now holdfast"
  fi
}

say_what_stays() {
  [ -e /var/lib/holdfast ] || return 0
  say "The messages, files and settings stay in /var/lib/holdfast, and so does the user holdfast. To delete them for good:" \
    "消息、文件和设置仍保留在 /var/lib/holdfast，用户 holdfast 也会保留。如需彻底删除："
  echo "  rm -r /var/lib/holdfast && userdel holdfast"
  moved=$(cat /etc/systemd/system/holdfast.service.d/*.conf 2>/dev/null | sed -n 's/^ExecStart=.*--data[= ]*\([^ ]*\).*/\1/p' | tail -n 1)
  case $moved in '' | /var/lib/holdfast*) ;; *) say "The data directory $moved stays too." "数据目录 $moved 也会保留。" ;; esac
}
