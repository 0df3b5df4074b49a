#!/usr/bin/env bash
# Installs what is missing of the named groups of packages.txt. Debian packages need root.
# usage: tests/tools/install.sh GROUP...
set -euf -o pipefail
cd "$(dirname "$0")/../.."
table=tests/tools/packages.txt
target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
PATH=$PATH:/usr/sbin

fail() {
  echo "$*" >&2
  exit 1
}

# Prints the method and arguments of each row of these groups.
list_rows() {
  local wanted group method arguments
  for wanted; do
    grep -q "^$wanted " $table || fail "$table has no group $wanted"
    while read -r group method arguments; do
      [ "$group" = "$wanted" ] || continue
      if [ "$method" = groups ]; then list_rows $arguments; else echo "$method $arguments"; fi
    done <$table
  done
}

# Prints those of PACKAGE[:PROBE]... that are not installed.
list_missing() {
  local entry
  for entry; do
    [[ $entry == *:* ]] && { command -v "${entry#*:}" >/dev/null || [[ $entry == *:/* && -e ${entry#*:} ]]; } && continue
    [ "$(dpkg-query -W -f '${db:Status-Status}' "${entry%:*}" 2>/dev/null)" = installed ] || echo "${entry%:*}"
  done
}

update_apt() {
  [ -n "${apt_updated:-}" ] || apt-get update -qq
  apt_updated=yes
}

# usage: install_debs APT-OPTION PACKAGE[:PROBE]...
install_debs() {
  local missing
  missing=$(list_missing "${@:2}" | sort -u | xargs)
  [ -n "$missing" ] || return 0
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    echo "Installing $missing"
    [[ " $missing " != *" postfix "* ]] || echo 'postfix postfix/main_mailer_type select No configuration' | debconf-set-selections
    update_apt
    # RUNLEVEL keeps packages from starting their services.
    DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get install -y -qq "$1" $missing && return
  fi
  echo "Packages are missing. On Debian, run as root: apt-get install $missing" >&2
  return 1
}

install_service() {
  local service=${1#*:} status=0
  [ -n "$(list_missing "$1")" ] || return 0
  [ ! -d /run/systemd/system ] || systemctl --quiet mask --runtime "$service"
  install_debs --no-install-recommends "$1" || status=$?
  [ ! -d /run/systemd/system ] || systemctl --quiet unmask --runtime "$service"
  [ $status = 0 ] || exit $status
  ! command -v systemctl >/dev/null || systemctl --quiet disable "$service"
  [ ! -e "/etc/init.d/$service" ] || update-rc.d "$service" disable
}

install_unpack() {
  rm -rf "$1.new" && mkdir "$1.new"
  (cd "$1.new" && { apt-get download -qq "$2" || { update_apt && apt-get download -qq "$2"; }; })
  dpkg-deb --extract "$(find "$1.new" -name '*.deb')" "$1.new"
  mv "$1.new/$3" "$1"
  rm -r "$1.new"
}

install_pip() {
  python3 -c 'import ensurepip, venv' 2>/dev/null || install_debs --no-install-recommends python3-venv
  "$1/bin/pip" --version >/dev/null 2>&1 || python3 -m venv --clear "$1"
  "$1/bin/pip" install --quiet --disable-pip-version-check --no-compile "${@:2}"
}

install_npm() {
  npm install --prefix "$1" --ignore-scripts --no-audit --no-fund --loglevel=error "${@:2}"
}

install_conda() {
  command -v micromamba >/dev/null || fail "micromamba is missing: install it, then try again"
  micromamba create -y -q -p "$1" -c conda-forge "${@:2}"
}

install_debian() {
  rm -rf --one-file-system "$1" "$1.new"
  mmdebstrap --quiet --variant=minbase --include="$3" "$2" "$1.new"
  mv "$1.new" "$1"
}

install_model() {
  local bin=$target/models/python/bin
  "$bin/hf" download "$2" config.json tokenizer.json tokenizer_config.json model.safetensors --local-dir "${1%.gguf}"
  "$bin/python" tests/assistants/models/to_gguf.py "${1%.gguf}" "$1"
}

# Installs a row into the target directory, unless the same row with the same input files was the last to be installed there.
install_row() {
  local stamps=$target/installed/$2 checksum argument
  # Rows with the same destination differ in their first argument.
  local stamp=$stamps/${3//[^a-z]/}
  checksum=$(for argument in "$target" "$@"; do if [ -f "$argument" ]; then cat "$argument"; else echo "$argument"; fi; done | cksum)
  [ -e "$target/$2" ] || rm -rf "$stamps"
  [ "$(cat "$stamp" 2>/dev/null)" != "$checksum" ] || return 0
  echo "Installing $2"
  rm -f "$stamp"
  mkdir -p "$stamps" "$(dirname "$target/$2")"
  "install_$1" "$target/$2" "${@:3}"
  echo "$checksum" >"$stamp"
}

[ $# != 0 ] || fail "usage: $0 GROUP..."
rows=$(list_rows "$@")
# One installation at a time, also under `make -j`.
exec 9<$table
flock 9
{
  # Without root, one message names all missing packages.
  all=$(sed -nE 's/^(apt|apt-full|service) //p' <<<"$rows")
  [ "$(id -u)" = 0 ] || install_debs --no-install-recommends $all
  recommending=$(sed -n 's/^apt-full //p' <<<"$rows")
  plain=$(sed -n 's/^apt //p' <<<"$rows")
  install_debs --install-recommends $recommending
  install_debs --no-install-recommends $plain
  while read -r -u 3 method arguments; do
    case $method in
      apt | apt-full) ;;
      service) for entry in $arguments; do install_service "$entry"; done ;;
      *) install_row "$method" $arguments ;;
    esac
  done 3<<<"$rows"
} 9<&-
