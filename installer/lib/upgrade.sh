# Part of install.sh: the signature of a release that replaces an installed one, the trusted keys, and the rollback.
# shellcheck shell=sh

# --- The signature --------------------------------------------------------------------------------------------------------

has_keys() { grep -qs '^ *[^ #]' "$1"; }
is_installed_copy() { [ "${here%/*}" = "$(cd "$lib" 2>/dev/null && pwd -P)" ]; }

# The signature covers the archive, so the archive is verified and this folder is compared with its contents. An installed
# install.sh that is given another release hands over to that release's own, after verifying it.
signed_by='' skips_signature=''
check_signature() { # check_signature ARGUMENTS-OF-INSTALL.SH...
  [ -n "$installed" ] || return 0
  if [ -z "$archive" ] && { is_installed_copy || diff -r "$here" "$lib/$installed" >/dev/null 2>&1; }; then return 0; fi
  skips_signature=$unsigned
  [ -z "$unsigned" ] || [ -n "$archive" ] || return 0
  [ -n "$unsigned" ] || has_keys "$keys" ||
    fail "no update key is installed ($keys), so this release cannot be verified. If you trust its source, add --allow-unsigned: its keys are then installed for later updates" \
      "本机没有安装升级密钥（$keys），无法验证这个版本。如果您信任它的来源，请加上 --allow-unsigned：它附带的密钥会用于验证以后的升级"
  find_archive
  for tool in tar gzip; do
    has "$tool" || fail "$tool is missing: install it, or update with \`holdfast update apply\`, which does not need it" \
      "缺少 $tool：请先安装它，或改用不需要它的 \`holdfast update apply\` 升级"
  done
  # Only root can change this copy, and programs may be run there.
  checking=$(mktemp -d "$lib/.checking.XXXXXX")
  trap 'rm -rf "$checking"' EXIT
  exit_on_signals
  cp "$archive" "$checking/archive"
  [ -n "$unsigned" ] || verify_archive
  mkdir "$checking/release"
  tar -xzf "$checking/archive" -C "$checking/release" --strip-components=1 --no-same-owner ||
    fail "$archive cannot be unpacked" "无法解压 $archive"
  rm "$checking/archive"
  if ! diff -r "$here" "$checking/release" >/dev/null 2>&1; then
    is_installed_copy || fail "$here differs from $archive: unpack the archive again, into an empty folder" \
      "$here 与 $archive 的内容不一致：请重新解压到空文件夹"
    sh "$checking/release/install.sh" "$@"
    exit
  fi
  rm -rf "$checking"
  trap - EXIT
}

find_archive() {
  if [ -z "$archive" ]; then
    archive=holdfast-$(sed -n 's/^version=//p' "$here/VERSION")-linux-$(uname -m).tar.gz
    [ ! -f "${here%/*}/$archive" ] || archive=${here%/*}/$archive
  fi
  [ -f "$archive" ] || fail "the signed archive $archive was not found: name it with --upgrade FILE, or add --allow-unsigned" \
    "找不到带签名的安装包 $archive：请用 --upgrade FILE 指定，或加上 --allow-unsigned"
}

verify_archive() {
  verifier=$lib/current/bin/holdfast
  if ! "$verifier" update verify --help >/dev/null 2>&1; then # release 0.1.0 has no such command
    verifier=$checking/holdfast
    install -m 0755 "$here/bin/holdfast" "$verifier"
  fi
  signed_by=$("$verifier" --json update verify --keys "$keys" "$checking/archive" 2>/dev/null | field signed_by)
  [ -z "$signed_by" ] || return 0
  "$verifier" update verify --keys "$keys" "$checking/archive" >&2 || true
  fail "$archive was refused; nothing was changed. To install a build of your own, add --allow-unsigned" \
    "$archive 未通过验证，没有做任何更改。如需安装您自己构建的版本，请加上 --allow-unsigned"
}

# --- The keys -------------------------------------------------------------------------------------------------------------

undo_keys() { if [ -e "$keys.before" ]; then mv "$keys.before" "$keys"; else rm -f "$keys"; rmdir "${keys%/*}" 2>/dev/null; fi; }
place_keys() {
  # Running the installed version's installer again keeps a list that the administrator has changed.
  if [ ! -e "$keys" ] || { has_keys "$here/update-keys" && { [ -n "$changed" ] || ! has_keys "$keys"; }; }; then
    undo="undo_keys $undo"
    mkdir -p "${keys%/*}"
    [ ! -e "$keys" ] || cp -p "$keys" "$keys.before"
    cp "$here/update-keys" "$keys.new"
    mv "$keys.new" "$keys"
  fi
  # The server verifies updates too.
  chmod 0644 "$keys"
  [ -n "$user_mode" ] || chmod 0755 "${keys%/*}"
}

# --- The configuration ----------------------------------------------------------------------------------------------------

check_config() {
  [ -n "$was_running" ] || return 0
  # Captured, so that a closed pipe is not taken for a faulty configuration.
  if said=$("$program" config check --data "$data" 2>&1); then [ -z "$said" ] || say "$said" "$said"; return 0; fi
  say "$said" "$said" >&2
  fail "version $version would not start with this configuration: correct it, and try again" "版本 $version 无法使用当前配置启动：请修改后重试"
}

# --- The rollback ---------------------------------------------------------------------------------------------------------

# Comes before the switch: after a power cut the new version may start at once, and must write nothing that the old one cannot read.
# A pair keeps its level in its settings, which only a running server can change.
held='' earlier_hold=''
undo_hold() {
  if [ -z "$earlier_hold" ]; then $as_server rm -f "$data/update-hold"
  else $as_server sh -c 'umask 077 && echo "$1" >"$2"' - "$earlier_hold" "$data/update-hold"; fi
}
hold_level() {
  [ -n "$before" ] && [ "$role" = new ] && has_data || return 0
  earlier_hold=$($as_server cat "$data/update-hold" 2>/dev/null) || earlier_hold=
  undo="undo_hold $undo"
  if "$program" --json update hold --data "$data" --from "$before" | grep -q '"level_held": [0-9]'; then held=1; fi
}

rollback=''
undo_rollback() {
  if [ -e "$lib/update.json.before" ]; then
    mv "$lib/update.json.before" "$lib/update.json"
    $as_server cp --remove-destination "$lib/update.json" "$base/update/state.json"
  else
    rm -f "$lib/update.json"
    $as_server rm -f "$base/update/state.json"
  fi
}
# For a second run, if this one is killed between the switch and the record.
undo_switch_note() { rm -f "$lib/.switching"; }
note_switch() {
  [ -n "$installed" ] && [ "$installed" != "$version" ] || return 0
  undo="undo_switch_note $undo"
  echo "$installed $version" >"$lib/.switching"
  flush "$lib/.switching"
}
unrecorded_version() {
  [ -n "$earlier_hold" ] && [ -e "$lib/.switching" ] || return 0 # without the hold, the update may have been accepted
  read -r from to <"$lib/.switching" || return 0
  [ "$to" != "$version" ] || [ ! -d "$lib/$from" ] || echo "$from"
}
# The record says that the update succeeded, so it comes after the switch. From then on it holds the level in place of hold_level.
record_rollback() {
  replaced=$installed
  [ "$installed" != "$version" ] || replaced=$(unrecorded_version)
  [ -n "$replaced" ] && [ -n "$systemd" ] && [ -z "$user_mode$was_witness" ] || return 0
  [ "$role" = new ] && has_data || return 0
  rm -f "$lib/update.json.before"
  [ ! -e "$lib/update.json" ] || cp -p "$lib/update.json" "$lib/update.json.before"
  undo="undo_rollback $undo"
  $as_server mkdir -p -m 0700 "$base/update"
  level=$("$lib/$replaced/bin/holdfast" update level 2>/dev/null) || level=
  "$program" update record --data "$data" --from "$replaced" ${level:+--level "$level"} >/dev/null || return 0
  rollback=1 held=
  if [ "$replaced" = "$installed" ]; then undo_hold; else $as_server rm -f "$data/update-hold"; fi
}

# A pair moves to the new level with its last node's upgrade, unless the active node holds it. One that has accepted no longer does.
old_level='' final=''
foresee_final() { # foresee_final NEW-BINARY: fails if the pair's settings cannot be read
  pair_level=$("$1" --json update level --data "$data" 2>/dev/null | sed -n 's/.*"pair_level": *\([0-9]*\).*/\1/p')
  [ -n "$pair_level" ] && [ -n "$old_level" ] || return 1
  final=''
  [ "$pair_level" -le "$old_level" ] || final=1
}
say_final() {
  say "This upgrade is final: the new version was already accepted on another node, so there is no rollback." \
    "本次升级不能撤销：新版本已在其他节点上确认，无法回退。"
}
say_maybe_final() {
  say "If the new version was already accepted on another node, this upgrade is final, and there is no rollback." \
    "如果新版本已在其他节点上确认，本次升级就不能撤销，无法回退。"
}
plan_final() {
  older "$before" "$version" || return 0
  old_level=$("${by_hand:-$lib/$installed/bin/holdfast}" update level 2>/dev/null) || old_level=
  if ! foresee_final "$here/bin/holdfast"; then say_maybe_final; elif [ -n "$final" ]; then say_final; fi
}

# Succeeds if a rollback can be offered.
tell_pair_rollback() {
  [ -n "$held$rollback" ] && is_paired || return 0
  is_known=1
  foresee_final "$program" || is_known=$pair_level
  if [ -n "$rollback" ] && "$program" --json update look --data "$data" 2>/dev/null | grep -q '"before": null'; then final=1; fi
  if [ -n "$final" ]; then say_final; return 1; fi
  if [ -z "$is_known" ]; then
    say_maybe_final
    say "Once the server runs, \`holdfast update look\` shows whether you can roll back." "服务器运行后，可用 \`holdfast update look\` 查看能否回退。"
    return 1
  fi
  say "Accept the new version only after all nodes are upgraded." "请在所有节点都升级之后，再确认新版本。"
}

tell_rollback() {
  if tell_pair_rollback; then offer_rollback; fi
  has_keys "$keys" || say "Warning: this release has no update key, so signed updates are refused. See manual/UPDATES.md." \
    "警告：这个版本没有附带升级密钥，带签名的升级会被拒绝。请参阅 manual/UPDATES.zh-CN.md。"
}

offer_rollback() {
  [ -z "$held" ] || say "You can go back to $before, and new features stay off, until you run \`holdfast update accept\`." \
    "在执行 \`holdfast update accept\` 之前，可以回退到 $before，新功能也暂不启用。"
  if [ -n "$rollback" ]; then
    say "Keep this version with \`holdfast update accept\`, or roll back to $replaced with \`holdfast update back\`." \
      "执行 \`holdfast update accept\` 保留此版本，或执行 \`holdfast update back\` 回退到 $replaced。"
  elif [ -n "$installed" ] && older "$installed" "$version"; then
    say "To roll back: sh $lib/$installed/install.sh ${user_mode:+--user }--allow-downgrade" \
      "如需回退：sh $lib/$installed/install.sh ${user_mode:+--user }--allow-downgrade"
    [ -n "$user_mode" ] || [ -z "$systemd" ] || ! older "$installed" 0.4.0 ||
      say "On RHEL 8 and older systems, that version's unit does not start. There, run: ln -sfn $installed $lib/current && systemctl restart holdfast" \
        "在 RHEL 8 及更旧的系统上，该版本的单元文件无法启动。请改为执行：ln -sfn $installed $lib/current && systemctl restart holdfast"
  fi
}
