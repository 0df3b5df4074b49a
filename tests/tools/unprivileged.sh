#!/usr/bin/env bash
# Runs a command in the checkout as the user `nobody`, who owns the checkout until the command ends.
# The checkout and the toolchain may be in directories that only root can enter, and Cargo compiles everything again if their paths
# change. So a private mount namespace replaces those directories with empty ones that contain just these paths.
# usage: tests/tools/unprivileged.sh COMMAND...
set -euo pipefail
cd -P "$(dirname "$0")/../.."
[ "$(id -u)" = 0 ] || exec "$@"
[ "$1" = --unshared ] || exec unshare --mount tests/tools/unprivileged.sh --unshared "$@"
shift

export CARGO_HOME=${CARGO_HOME:-$HOME/.cargo} RUSTUP_HOME=${RUSTUP_HOME:-$HOME/.rustup}
target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
mkdir -p "$target"
as_nobody=(setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups --no-new-privs)

# The root file systems of the installer tests keep their owners, and so do Git's objects, which other clones may share.
change_owner() {
  find "$PWD" "$target" \( -path "$target/install-roots" -o -path "$PWD/.git/objects" \) -prune -o -user "$1" \
    -exec chown --no-dereference "$2" {} +
}

# After a run that was killed, only the objects still have the real owner.
owner=$(stat -c %u .git/objects 2>/dev/null || stat -c %u .)
home=$(mktemp -d /tmp/holdfast-home.XXXXXX)
trap 'change_owner nobody "$owner"; rm -rf "$home"' EXIT
chown nobody "$home"
change_owner "$owner" nobody
change_owner root nobody

# Open all paths first: a mount may hide several of them.
declare -A descriptors
for path in "$PWD" "$target" "$CARGO_HOME" "$RUSTUP_HOME" "$(dirname "$(command -v node)")/.."; do
  [ -d "$path" ] || continue
  exec {descriptor}<"$path"
  descriptors[$(realpath "$path")]=$descriptor
done
for path in "${!descriptors[@]}"; do
  "${as_nobody[@]}" test ! "$path" -ef "/proc/self/fd/${descriptors[$path]}" || continue
  closed=$path
  until "${as_nobody[@]}" test -x "$(dirname "$closed")"; do closed=$(dirname "$closed"); done
  [ ! -d "$closed" ] || mount -t tmpfs -o mode=755 tmpfs "$closed"
  (umask 022 && mkdir -p "$path")
  mount --no-canonicalize --bind "/proc/self/fd/${descriptors[$path]}" "$path"
done
for descriptor in "${descriptors[@]}"; do exec {descriptor}<&-; done

cd "$PWD"
"${as_nobody[@]}" env -u TMPDIR -u XDG_RUNTIME_DIR HOME="$home" USER=nobody LOGNAME=nobody "$@"
