# Part of install.sh: --join, --witness and --restore. The new data is built in a directory of its own inside the data directory, so
# a failure changes nothing. It replaces only the data of a server that was never set up, which is moved aside and not deleted.
# shellcheck shell=sh

check_role() {
  [ "$role" != new ] || return 0
  if [ "$role" != restore ] && is_paired; then
    say "This machine belongs to a pair or cluster already: the invitation is not used. To join with empty data, run --uninstall --purge first." \
      "本机已经加入双机或集群：不再使用这个邀请码。如需清空数据后加入，请先执行 --uninstall --purge。"
    role=new
    return 0
  fi
  refuse_if_set_up
  if [ -z "$was_running" ] && [ -e "$data/run/lock" ] && has flock && ! flock -n -s "$data/run/lock" true; then
    fail "a server is running on $data: stop it first" "有服务器正在使用 $data：请先停止它"
  fi
  if [ "$role" = restore ]; then
    [ -e "$place" ] || fail "$place is not there: is the disk mounted?" "找不到 $place：磁盘挂载了吗？"
    [ -z "$key" ] || [ -r "$key" ] || fail "the key $key cannot be read" "无法读取私钥 $key"
    case $place in /*) ;; *) place=$PWD/$place ;; esac
  fi
}

refuse_if_set_up() {
  is_set_up || return 0
  [ "$role" != restore ] ||
    fail "$data holds a server that was set up. To restore over it, stop the service and run: holdfast restore --force" \
      "$data 里的服务器已经完成设置。如需覆盖恢复，请先停止服务，再执行：holdfast restore --force"
  fail "$data holds a server that was set up. If you no longer need its data, delete it with --uninstall --purge" \
    "$data 里的服务器已经完成设置。如果不再需要这些数据，可以用 --uninstall --purge 删除"
}

agreed='' unused=''
undo_staged() { rm -rf "$staged" "$staged.restoring"; }
take_role() {
  [ "$role" != new ] || return 0
  refuse_if_set_up # somebody may have opened the setup link since the checks
  [ -z "$yes" ] || agreed=--yes
  staged=$data/installing
  undo_staged
  undo="undo_staged $undo"
  make_private "$staged"
  case $role in
  join) join_as_standby ;;
  witness) join_as_witness ;;
  restore) restore_backup ;;
  esac
  place_staged
}

join_as_standby() {
  cp -p "$data/holdfast.toml" "$staged/"
  $as_server "$program" pair join --data "$staged" $agreed "$line" >/dev/null ||
    fail "this machine did not join the pair or cluster" "本机没有加入双机或集群"
  rm "$staged/holdfast.toml"
}

# The program joins and then runs as the witness; the service takes its place afterwards.
join_as_witness() {
  exec 3<&0
  $as_server "$program" witness --data "$staged" --join "$line" $agreed <&3 >/dev/null &
  witness=$!
  while kill -0 "$witness" 2>/dev/null && ! "$program" status --data "$staged" >/dev/null 2>&1; do sleep 0.5; done
  kill "$witness" 2>/dev/null || true
  wait "$witness" || true
  exec 3<&-
  is_paired "$staged" || fail "this machine did not join the pair" "本机没有加入双机"
}

restore_backup() {
  from=--from
  [ ! -f "$place" ] || from=--target-file
  if [ -n "$key" ]; then set -- --key "$key"; else set --; fi
  report=$("$program" restore "$from" "$place" --data "$staged" "$@") || fail "the backup was not restored" "备份没有恢复"
  printf '%s\n' "$report" | grep -v '^Start the server:'
  give -R "$server_user:" "$staged"
  # Settings made on this machine win over those in the backup.
  if [ -e "$staged/holdfast.toml" ] && grep -q '^ *[a-z]' "$data/holdfast.toml"; then
    mv "$staged/holdfast.toml" "$staged/holdfast.toml.from-backup"
    say "This machine keeps its settings. Those of the backup are in $data/holdfast.toml.from-backup." \
      "本机的配置保持不变。备份中的配置在 $data/holdfast.toml.from-backup。"
  fi
}

# What a server keeps in its data directory. Anything else, such as a hook or a key, stays where it is.
SERVER_ENTRIES='node.toml setup-link.txt log state snapshots blobs previews search figures backup scratch quarantine bootstrap pair
  restored tls logs run'

undo_placed() {
  [ -z "$systemd" ] || sc stop holdfast.service 2>/dev/null
  if [ -n "$cleared" ]; then for name in $SERVER_ENTRIES $placed; do rm -rf "${data:?}/$name"; done; fi
  move_entries "$unused" "$data" && rmdir "$unused"
}
place_staged() {
  unused=$data/unused-$(date +%s) placed=$(ls -A "$staged") cleared=''
  had_server=''
  ! has_data || had_server=1
  make_private "$unused"
  undo="undo_placed $undo"
  if [ -e "$data/tls/installed.pem" ] && [ -d "$staged/tls" ] && [ ! -e "$staged/tls/installed.pem" ]; then
    cp -p "$data/tls/installed.pem" "$staged/tls/"
  fi
  for name in $SERVER_ENTRIES $placed; do [ ! -e "$data/$name" ] || mv "$data/$name" "$unused/"; done
  cleared=1
  # The identity goes first and comes last: after a power cut in between, no server starts on half of the data.
  for name in $placed; do [ "$name" = node.toml ] || mv "$staged/$name" "$data/"; done
  flush "$data"
  [ ! -e "$staged/node.toml" ] || mv "$staged/node.toml" "$data/"
  rmdir "$staged"
  port=$(configured_port)
  port=${port:-8443}
}

tell_unused() {
  [ -n "$unused" ] || return 0
  [ -n "$had_server" ] || rm -f "$unused/holdfast.toml" # the defaults that this run wrote
  rmdir "$unused" 2>/dev/null ||
    say "The data of the server that was never set up is in $unused. You can delete it." "从未完成设置的服务器的数据已移到 $unused，可以删除。"
}

# The active node calls a new member within moments, unless a firewall is in the way.
tell_pair() {
  waited=0
  while [ "$waited" -lt 60 ]; do
    summary=$("$program" status --data "$data" 2>/dev/null | head -n 1)
    case $summary in '' | 'no node is active'* | 'this node is alone'* | 'Read only'*) ;; *) echo "$summary"; return 0 ;; esac
    waited=$((waited + 1))
    sleep 0.5
  done
  say "This machine is a member, but has not heard from the other nodes yet. Check that port 8444 is open in both directions, then run: holdfast status" \
    "本机已加入，但还没有联系上其他节点。请确认 8444 端口双向可达，然后执行：holdfast status"
}
