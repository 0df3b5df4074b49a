# Part of install.sh: whether this machine has the tools, and can run the binary.
# shellcheck shell=sh

check_machine() {
  case $(uname -sm) in
  "Linux x86_64" | "Linux aarch64") machine=$(uname -m) ;;
  *) fail "Holdfast runs on x86-64 and aarch64 Linux; this machine is $(uname -sm)" "磐信只能在 x86-64 和 aarch64 Linux 上运行，本机是 $(uname -sm)" ;;
  esac
  # The ELF header: the magic number, and the architecture at byte 18. check_files reports a missing or damaged binary.
  case $(od -An -v -tx1 -N20 "$here/bin/holdfast" 2>/dev/null | tr -d ' \n') in
  7f454c46*3e00) built_for=x86_64 ;;
  7f454c46*b700) built_for=aarch64 ;;
  *) return 0 ;;
  esac
  [ "$built_for" = "$machine" ] ||
    fail "this archive is for $built_for, but this machine is $machine: use the archive whose name ends in linux-$machine.tar.gz" \
      "这个安装包适用于 $built_for，而本机是 $machine：请使用文件名以 linux-$machine.tar.gz 结尾的安装包"
}

check_tools() {
  for tool in awk:gawk sed:sed grep:grep find:findutils diff:diffutils cmp:diffutils; do
    has "${tool%:*}" || fail "${tool%:*} is missing: install the package ${tool#*:}" "缺少 ${tool%:*}：请安装软件包 ${tool#*:}"
  done
  [ -z "$user_mode" ] || return 0
  has_setpriv || has runuser ||
    fail "neither setpriv nor runuser can change the user: install the package util-linux" "setpriv 和 runuser 都不可用：请安装软件包 util-linux"
  has useradd || id "$server_user" >/dev/null 2>&1 ||
    fail "useradd is missing: install the package passwd or shadow-utils, or create the user $server_user yourself" \
      "缺少 useradd：请安装软件包 passwd 或 shadow-utils，或自行创建用户 $server_user"
}

existing_folder() { # the path, or the nearest folder above it that exists
  dir=$1
  while [ ! -d "$dir" ]; do dir=$(dirname "$dir"); done
  echo "$dir"
}

is_mounted_with() { # is_mounted_with OPTION PATH: sets mount_point
  mount_point=$(df -P "$(existing_folder "$2")" | awk 'NR == 2 { print $NF }')
  awk -v point="$mount_point" '$2 == point { options = $4 } END { print "," options "," }' /proc/mounts 2>/dev/null | grep -q ",$1,"
}

check_mounts() {
  ! is_mounted_with noexec "$lib" ||
    fail "$mount_point is mounted with noexec, so the server could not run from $lib. Mount a file system without that option there, or install the deb or rpm package" \
      "$mount_point 以 noexec 方式挂载，服务器无法从 $lib 运行。请在该位置挂载不带此选项的文件系统，或改用 deb 或 rpm 软件包"
  check_writable "$lib" "${link%/*}" "$base" "$data" "${keys%/*}" ${systemd:+"$units" "$extra"}
}

check_writable() { # check_writable FOLDER...
  for path in "$@"; do
    ! is_mounted_with ro "$path" ||
      fail "$mount_point is mounted read-only, so $path cannot be written: mount -o remount,rw $mount_point" \
        "$mount_point 以只读方式挂载，无法写入 $path：mount -o remount,rw $mount_point"
    path=$(existing_folder "$path")
    [ -w "$path" ] || fail "$path cannot be written: check its mount options, its permissions and lsattr -d $path" \
      "无法写入 $path：请检查它的挂载选项、权限和 lsattr -d $path"
  done
}

# The installer sets the permissions of its own folders, but not of those above them.
check_access() {
  [ -z "$user_mode" ] || return 0
  if id "$server_user" >/dev/null 2>&1; then
    choose_as_server
    as_probe=$as_server
  else # nobody stands in for it, in the group that it would join
    group_id=$(getent group "$server_user" | cut -d: -f3)
    as_probe="runuser -u nobody ${group_id:+-g $server_user} --"
    ! has_setpriv || as_probe="setpriv --reuid=65534 --regid=${group_id:-65534} --clear-groups --"
  fi
  $as_probe test -d / 2>/dev/null || return 0
  for path in "$lib" "$base" "$data"; do
    folder=$(dirname "$(realpath -m "$path")") closed=
    case $folder/ in "$base"/*) continue ;; esac
    folder=$(existing_folder "$folder")
    while [ "$folder" != / ] && ! $as_probe test -x "$folder"; do closed=$folder folder=$(dirname "$folder"); done
    [ -z "$closed" ] || fail "the user $server_user cannot enter $closed, and so cannot reach $path: chmod o+x $closed" \
      "用户 $server_user 无法进入 $closed，因此无法访问 $path：chmod o+x $closed"
  done
}

check_masks() {
  for name in holdfast.service holdfast-update.path holdfast-update.service; do
    ! is_masked "$units/$name" ||
      fail "$name is masked. Run: systemctl ${user_mode:+--user }unmask $name" "$name 已被屏蔽（masked）。请执行：systemctl ${user_mode:+--user }unmask $name"
  done
}

check_files() {
  for file in bin/holdfast $RELEASE_FILES; do require "$file"; done
  version=$(sed -n 's/^version=//p' "$here/VERSION")
  case $version in '' | *[!0-9A-Za-z.+-]* | .*) fail "$here/VERSION is damaged: copy the archive again" "$here/VERSION 已损坏：请重新复制安装包" ;; esac
  # This folder may be mounted with noexec: then a copy is asked, where the binary will be installed.
  runs=$(version_of "$here/bin/holdfast")
  if [ -z "$runs" ]; then
    probe=$(mktemp -d "$(existing_folder "$lib")/.holdfast.XXXXXX")
    said=$({ install -m 0755 "$here/bin/holdfast" "$probe/" && LC_ALL=C "$probe/holdfast" --version; } 2>&1) || true
    rm -rf "$probe"
    runs=$(printf '%s\n' "$said" | sed -n 's/^holdfast \([^ ]*\).*/\1/p')
    case $said in *"not permitted"* | *"Permission denied"*) refuse_blocked "${said##*: }" ;; esac
  fi
  [ "$runs" = "$version" ] || fail "bin/holdfast is damaged or belongs to another version: copy the archive again" \
    "bin/holdfast 已损坏，或者属于别的版本：请重新复制安装包"
}

refuse_blocked() { # refuse_blocked ERROR
  ! fapolicyd_runs ||
    fail "fapolicyd does not let the binary run ($1). Have root allow it: see \"fapolicyd\" in manual/SYSTEMS.md" \
      "fapolicyd 不允许运行本程序（$1）。请让 root 放行：见 manual/SYSTEMS.zh-CN.md 的 fapolicyd 一节"
  fail "this system does not let the binary run ($1). Allow $lib in its security software: see manual/SYSTEMS.md" \
    "本系统不允许运行本程序（$1）。请在安全软件中放行 $lib：见 manual/SYSTEMS.zh-CN.md"
}
