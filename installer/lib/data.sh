# Part of install.sh: finding, checking, copying and removing the data directory. It may be anywhere, and may be a mount point.
# shellcheck shell=sh

# --- Where it is ----------------------------------------------------------------------------------------------------------

unit_setting() { # unit_setting NAME: its values in the unit and the drop-ins, in systemd's order
  for file in "$unit" "$extra"/*.conf; do
    [ ! -f "$file" ] || sed -e ':a' -e '/\\$/{N;s/\\\n/ /;ba' -e '}' "$file" | sed -n "s/^ *$1 *= *\(..*\)/\1/p"
  done
}

# The unit decides. Without one (no systemd, or after --uninstall) the note of an earlier --data does.
find_data() {
  start_line=$(unit_setting ExecStart | tail -n 1)
  found=$(printf '%s\n' "$start_line" | sed -n "s/.*--data[= ] *\(\"\([^\"]*\)\"\|'\([^']*\)'\|\([^ ]*\)\).*/\2\3\4/p")
  [ -n "$found" ] || found=$(unit_setting Environment | sed -n 's/.*HOLDFAST_DATA=\([^ "]*\).*/\1/p' | tail -n 1)
  [ -n "$found" ] || found=$(cat "$note" 2>/dev/null) || found=
  case $found in /?*) data=${found%/} ;; esac
  known_data=$data
  [ -z "$wanted_data" ] || data=$(realpath -ms "$wanted_data")
}

is_paired() { [ -e "${1:-$data}/pair/pair.toml" ]; }
is_clustered() { [ -e "$data/pair/vote" ]; }
# shellcheck disable=SC2120  # install.sh passes a directory
has_data() { [ -e "${1:-$data}/node.toml" ] || is_paired "$@"; }
# The setup link exists from the first start until the first owner does.
is_set_up() {
  is_paired "$@" || { [ ! -e "${1:-$data}/setup-link.txt" ] && [ -n "$(ls -A "${1:-$data}/log" 2>/dev/null)" ]; }
}

aside() { # aside NAME: a place for a copy, on the data's own disk
  if mountpoint -q "$data" 2>/dev/null; then echo "$data/$1"; else echo "$data.$1"; fi
}

# --- Checks ---------------------------------------------------------------------------------------------------------------

check_wanted_data() {
  [ "$data" != "$known_data" ] || return 0
  case $data in *[[:space:]\"\'\\%\$\;\|\&\`]*)
    fail "--data $data: choose a path without spaces, quotes or any of \\ % \$ ; | &" "--data $data：路径中不能有空格、引号或 \\ % \$ ; | &" ;;
  esac
  top=${data#/}
  case $user_mode:${top%%/*}:$data/ in :home:* | :root:* | :tmp:* | :var:/var/tmp/* | *:"$lib"/*)
    fail "the service cannot keep data in $data: choose another directory, such as /srv/holdfast" \
      "系统服务不能把数据放在 $data：请换一个目录，例如 /srv/holdfast" ;;
  esac
  ! has_data || return 0
  ! is_set_up "$known_data" ||
    fail "this server's data is in $known_data. To move it, stop the service, move that directory to $data, and run this command again" \
      "本服务器的数据在 $known_data。如需迁移，请先停止服务，把该目录移到 $data，再重新执行本命令"
  [ ! -e "$data" ] || { [ -d "$data" ] && [ -z "$(find "$data/" -mindepth 1 -maxdepth 1 ! -name 'lost+found' ! -name holdfast.toml)" ]; } ||
    fail "$data is neither empty nor a Holdfast data directory: choose a directory below it, such as ${data%/}/holdfast" \
      "$data 既不是空目录，也不是磐信的数据目录：请使用它下面的目录，例如 ${data%/}/holdfast"
}

# A copy of the data is the way back for one server; in a pair the other one has them, and a node must not forget its votes.
copies_data() { [ -n "$copy" ] && [ -n "$before" ] && [ "$before" != "$version" ] && has_data && ! is_paired; }
is_not_copied() { # what the server makes again by itself is not copied, and uploaded files are linked
  case ${1##*/} in blobs | previews | search | state | state.damaged-* | logs | run) return 0 ;; *) is_set_aside "$1" ;; esac
}
is_set_aside() {
  case ${1##*/} in before-restore-* | before-upgrade | failed-upgrade | unused-* | lost+found) return 0 ;; *) return 1 ;; esac
}
check_copy() {
  copies_data || return 0
  need=0 data_copy=$(aside before-upgrade)
  for entry in "$data"/*; do is_not_copied "$entry" || need=$((need + $(du -sm "$entry" | cut -f1))); done
  free=$(free_mib "$data")
  [ "$free" -gt $((need + 512)) ] ||
    fail "a copy of the data needs $((need + 512)) MiB, there are $free: make room, or add --without-copy" \
      "复制数据需要 $((need + 512)) MiB 空间，现在只有 $free MiB：请先腾出空间，或加上 --without-copy"
}

# --- Changes --------------------------------------------------------------------------------------------------------------

give() { [ -n "$user_mode" ] || chown -h "$@"; }
make_private() { mkdir -p "$1" && chmod 0700 "$1" && give "$server_user:" "$1"; }

undo_base() { rm -rf "$base"; }
undo_data() { rm -rf "$data"; }
make_data() {
  [ -d "$base" ] || undo="undo_base $undo"
  [ -d "$data" ] || undo="undo_data $undo"
  # Perhaps copied here by root, from a trial or another machine.
  if [ -d "$data" ] && [ "$(stat -c %U "$data")" != "$server_user" ]; then give -R "$server_user:" "$data"; fi
  make_private "$base"
  [ -L "$data" ] || make_private "$data"
  $as_server test -w "$data" ||
    fail "the user $server_user cannot write to $data: make the directories above it accessible (chmod o+x)" \
      "用户 $server_user 无法写入 $data：请允许进入它的上级目录（chmod o+x）"
}

note_data() {
  if [ "$data" = "$base/data" ]; then rm -f "$note"; else mkdir -p "${note%/*}" && echo "$data" >"$note"; fi
}

undo_settings() { rm -f "$data/holdfast.toml"; }
write_settings() {
  if [ "$role" = witness ] || [ -n "$was_witness" ] || [ -e "$data/holdfast.toml" ]; then return 0; fi
  undo="undo_settings $undo"
  change=
  [ "$port" = 8443 ] || change="s/^#listen = \"0.0.0.0:8443\"/listen = \"0.0.0.0:$port\"/"
  "$program" config example | sed "$change" >"$data/holdfast.toml"
  chmod 0600 "$data/holdfast.toml"
  give "$server_user:" "$data/holdfast.toml"
}
configured_port() { sed -n 's/^listen *= *".*:\([0-9]*\)".*/\1/p' "$data/holdfast.toml" 2>/dev/null | head -n 1; }

# Uploaded files never change, so hard links are enough, and are made while a server runs. Uploads in progress may vanish meanwhile,
# and files on another disk cannot be linked: the originals stay in place whatever happens.
link_files() { [ ! -d "$1/blobs" ] || cp -aln "$1/blobs" "$2/" 2>/dev/null || true; } # link_files FROM TO

begin_copy() {
  copies_data || return 0
  say "Linking the uploaded files ..." "正在为上传的文件创建硬链接……"
  rm -rf "$data_copy"
  make_private "$data_copy"
  echo "This copy was interrupted. Do not restore it." >"$data_copy/INCOMPLETE"
  link_files "$data" "$data_copy"
  flush "$data_copy" # now, so that the links are not written while the server is stopped
}

copy_data() {
  copies_data || return 0
  say "Copying the data ($need MiB) ..." "正在复制数据（$need MiB）……"
  for entry in "$data"/*; do is_not_copied "$entry" || cp -a "$entry" "$data_copy/"; done
  flush "$data_copy"
  rm "$data_copy/INCOMPLETE"
  copied=1
}

move_entries() { # move_entries FROM TO [EXCEPT]: one by one, because a mount point cannot be renamed
  for entry in "$1"/*; do
    [ ! -e "$entry" ] || [ "${entry##*/}" = "${3:-}" ] || is_set_aside "$entry" || mv -T "$entry" "$2/${entry##*/}" || return 1
  done
}

put_copy_back() {
  failed=$(aside failed-upgrade)
  rm -rf "$failed"
  link_files "$data_copy" "$data"
  make_private "$failed" && move_entries "$data" "$failed" blobs && move_entries "$data_copy" "$data" blobs &&
    move_entries "$data_copy" "$failed" && rmdir "$data_copy"
}

# A mount point is emptied and stays.
purge_data() {
  if has_data || [ -e "$data/holdfast.toml" ] || [ "$data" = "$base/data" ]; then
    [ ! -d "$data" ] || find "$data/" -mindepth 1 -maxdepth 1 ! -name lost+found -exec rm -rf {} +
    rm -rf "$data.before-upgrade" "$data.failed-upgrade" "$data".before-restore-*
    rmdir "$data" 2>/dev/null || true
  fi
  [ ! -d "$base" ] || find "$base" -mindepth 1 -maxdepth 1 ! -path "$data" ! -name lost+found -exec rm -rf {} +
  [ ! -L "$data" ] || rm "$data"
  rmdir "$base" 2>/dev/null || true
  rm -f "$note"
}
