# Part of install.sh: replacing the systemd units, and keeping what the administrator has changed in them.
# shellcheck shell=sh

user_unit() {
  cat <<'TEXT'
[Unit]
Description=Holdfast team chat

[Service]
ExecStart=%h/.local/lib/holdfast/current/bin/holdfast serve --data %h/.local/share/holdfast/data
UMask=0077
TimeoutStopSec=30
Restart=on-failure
RestartSec=2

[Install]
WantedBy=default.target
TEXT
}

# --- The administrator's changes ------------------------------------------------------------------------------------------

unit_lines() { # unit_lines FILE: each setting on one line, as [Section]Name=value
  awk '
    { sub(/^[ \t]+/, ""); sub(/[ \t\r]+$/, "") }
    /^[#;]/ { next }
    { line = line $0 }
    sub(/\\$/, " ", line) { next }
    line ~ /^\[/ { section = line; line = "" }
    line != "" { sub(/[ \t]*=[ \t]*/, "=", line); print section line; line = "" }' "$1"
}

# The word of an ExecStart= value that is the Holdfast binary, without systemd's prefixes and quotes. A wrapper may come before it.
binary_in() ( # binary_in COMMAND
  set -f
  # shellcheck disable=SC2046  # split into words
  set -- $(printf '%s\n' "$1" | tr "\"'" '  ' | sed 's/^[-@+!: ]*//')
  previous=''
  for word; do
    shift
    case $previous:$word:${1:-} in
    --data:*) false ;;
    *:*/current/bin/holdfast:* | :holdfast:* | :*/holdfast:* | *[:/]holdfast:serve | *[:/]holdfast:witness) true ;;
    *:/*/holdfast:*) [ -f "$word" ] && [ -x "$word" ] ;;
    # Renamed. A script is not asked for its version, because it might start a server.
    :/*:* | *:/*:serve | *:/*:witness) head -c 4 "$word" 2>/dev/null | grep -q ELF && [ -n "$(version_of "$word")" ] ;;
    *) false ;;
    esac && { printf '%s\n' "$word"; break; }
    previous=$word
  done
  return 0
)
unit_command() { unit_lines "$unit" | sed -n 's/^\[Service\]ExecStart=//p' | tail -n 1; }

check_unit_command() {
  # The package of 0.3.0 does not remove what a later one wrote.
  leftover=$extra/20-data-directory.conf
  ! grep -qs '^ExecStart=/usr/bin/holdfast ' "$leftover" ||
    fail "$leftover is left from a package, and would start its binary. Delete it, and try again" "$leftover 是软件包遗留的文件，会启动软件包的程序。请删除它后重试"
  [ -f "$unit" ] && [ -n "$(unit_command)" ] && [ -z "$(binary_in "$(unit_command)")" ] || return 0
  fail "ExecStart= in $unit does not name the Holdfast binary, so it may not start the new version. Name the binary there. A start script of your own belongs in a drop-in (systemctl ${user_mode:+--user }edit holdfast), and must run $lib/current/bin/holdfast" \
    "$unit 的 ExecStart= 中没有磐信的程序，可能无法启动新版本。请在其中写明该程序。您自己的启动脚本请放到 drop-in 文件中（systemctl ${user_mode:+--user }edit holdfast），并让它运行 $lib/current/bin/holdfast"
}

# The unit need not stem from the installed version: the console leaves an edited one alone, and an upgrade may have been killed.
# So its origin is the most similar of all that were ever shipped. units/ has those of releases whose folder may be gone.
find_origin() {
  origin='' fewest=''
  for candidate in "$lib/$installed/holdfast.service" "$lib/.same/holdfast.service" "$lib"/*/holdfast.service "$here"/lib/units/*.service; do
    [ -f "$candidate" ] || continue
    # A shipped unit without its sandbox resembles the manual's, which never names this folder.
    if [ "${candidate##*/}" = manual.service ] && grep -qF "$lib/current/" "$unit"; then continue; fi
    if cmp -s "$candidate" "$unit"; then origin=$candidate; return 0; fi
    count=$({ unit_lines "$candidate" | sort -u; unit_lines "$unit" | sort -u; } | sort | uniq -u | wc -l)
    if [ -z "$fewest" ] || [ "$count" -lt "$fewest" ]; then origin=$candidate fewest=$count; fi
  done
}

# The added and changed lines, as a drop-in. A line that empties a list takes the following lines of that list along.
own_lines() {
  { unit_lines "$origin"; echo; unit_lines "$unit"; } | awk -v program="$lib/current/bin/holdfast" -v binary="$(binary_in "$(unit_command)")" '
    function with_program(text,  at, rest) {
      for (at = 2; binary != "" && at <= length(text); at++) {
        rest = substr(text, at + length(binary))
        if (substr(text, at, length(binary)) == binary && substr(text, at - 1, 1) ~ /[-=@+!: \t"\047]/ && rest ~ /^([ \t"\047]|$)/)
          return substr(text, 1, at - 1) program rest
      }
      return text
    }
    $0 == "" { edited = 1; next }
    !edited { known[$0] = 1; next }
    { name = $0; sub(/=.*/, "", name) }
    ($0 in known) && !(name in emptied) { next }
    $0 == name "=" { emptied[name] = 1 }
    { end = index($0, "]"); line = substr($0, end + 1) }
    substr($0, 1, end) != section { section = substr($0, 1, end); print section }
    line ~ /^ExecStart=./ { print "ExecStart="; line = with_program(line) }
    { print line }'
}

# The deleted lines that the new unit brings back. An own value replaces the unit's, except in a list.
returning_lines() { # returning_lines NEW-UNIT
  { unit_lines "$origin"; echo; unit_lines "$unit"; echo; unit_lines "$1"; } | awk '
    $0 == "" { part++; next }
    { name = $0; sub(/=.*/, "", name) }
    part == 0 { known[$0] = 1; next }
    part == 1 { present[$0] = 1; if (!($0 in known)) replaced[name] = 1; next }
    !($0 in known) || ($0 in present) { next }
    !(name in replaced) || name ~ /(After|Wants|WantedBy|Paths|Filter|Families|Capabilities|BoundingSet)$/ {
      print "  " substr($0, index($0, "]") + 1)
    }'
}

unit_copies=''
keep_unit_copy() { # keep_unit_copy NAME
  unit_copy=$extra/$1.replaced-$(date +%Y%m%d-%H%M%S)
  unit_copies="$unit_copies ${unit_copy##*/}"
  mkdir -p "$extra"
  cp -p "$units/$1" "$unit_copy"
  say "$units/$1 is replaced. A copy of yours: $unit_copy" "$units/$1 已被替换。原文件的副本：$unit_copy"
}

keep_own_settings() { # keep_own_settings NEW-UNIT
  if [ -n "$user_mode" ]; then origin=$1; else find_origin; fi
  ! cmp -s "$origin" "$unit" || return 0
  keep_unit_copy holdfast.service
  own=$(own_lines) returning=$(returning_lines "$1") kept=$extra/10-kept.conf
  if [ -n "$own" ]; then
    # A run that was killed may have added them already.
    if [ "$(tail -n "$(printf '%s\n' "$own" | wc -l)" "$kept" 2>/dev/null)" != "$own" ]; then
      printf '# Taken over from the service that was here before.\n%s\n' "$own" >>"$kept"
      flush "$kept"
    fi
    say "Your own settings of the service are kept, in $kept." "您对系统服务的自定义设置已保留在 $kept。"
  fi
  [ -z "$returning" ] || say "These lines were not in your unit, and apply again. To override them: systemctl ${user_mode:+--user }edit holdfast
$returning" "您的单元文件中没有下面这些行，它们现在重新生效。如需覆盖：systemctl ${user_mode:+--user }edit holdfast
$returning"
}

is_shipped() { # is_shipped NAME
  for candidate in "$lib"/*/"$1" "$lib/.same/$1"; do ! cmp -s "$candidate" "$units/$1" || return 0; done
  return 1
}

# --- Replacing them -------------------------------------------------------------------------------------------------------

# Paths below $units. Each has a copy PATH.before until the installation has succeeded, unless it did not exist.
saved_units=''
save_unit() {
  rm -f "$units/$1.before"
  [ ! -e "$units/$1" ] || cp -a "$units/$1" "$units/$1.before"
  saved_units="$saved_units $1"
}
forget_saved_units() { for name in $saved_units; do rm -f "$units/$name.before"; done; }

undo_units() {
  [ -n "$before" ] || disable_and_stop holdfast.service
  [ -n "$was_running" ] || sc stop holdfast.service
  if [ -z "$installed$user_mode" ]; then
    disable_and_stop holdfast-update.path
    rm -f "$NO_AMBIENT"
  fi
  for name in $saved_units; do
    rm -f "$units/$name.new"
    if [ -e "$units/$name.before" ]; then mv -f "$units/$name.before" "$units/$name"; else rm -f "$units/$name"; fi
  done
  for name in $unit_copies; do rm -f "$extra/$name"; done
  rmdir "$extra" 2>/dev/null
  sc daemon-reload
  sc reset-failed holdfast.service 2>/dev/null
}

# By renaming: a power cut leaves a whole unit, and nothing is written through a link.
replace_unit() { # replace_unit NAME
  save_unit "$1"
  new_unit=$units/$1.new
  rm -f "$new_unit"
  if [ -n "$user_mode" ]; then user_unit; else cat "$here/$1"; fi >"$new_unit"
  if cmp -s "$new_unit" "$units/$1"; then
    # A link to the current version follows by itself.
    if [ -L "$units/$1" ]; then rm "$new_unit"; return 0; fi
  elif [ -s "$units/$1" ]; then
    if [ "$1" = holdfast.service ]; then keep_own_settings "$new_unit"; else is_shipped "$1" || keep_unit_copy "$1"; fi
  fi
  flush "$new_unit"
  mv -f "$new_unit" "$units/$1"
}

write_units() {
  [ -n "$user_mode" ] || adapt_to_kernel
  if [ -z "$changed" ] && { [ -n "$user_mode" ] || cmp -s "$unit" "$here/holdfast.service"; }; then sc daemon-reload; return 0; fi
  changed=1
  undo="undo_units $undo"
  mkdir -p "$units"
  save_unit holdfast.service.d/10-kept.conf
  # The service comes last, because the next run takes it as the sign that all are written.
  [ -n "$user_mode" ] || { replace_unit holdfast-update.path; replace_unit holdfast-update.service; }
  replace_unit holdfast.service
  write_start_line
  if has restorecon; then restorecon -R "$units" >/dev/null 2>&1 || true; fi
  sc daemon-reload
}
