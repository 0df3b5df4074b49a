#!/bin/sh
# Builds the committed release program in a new folder, with crates in another place, and compares it with the one built here.
# usage: packaging/dist/twice.sh [--against BINARY] [FOLDER]
# Without BINARY, build.sh builds that one too. FOLDER keeps what was compiled, for the next time.
set -eu
tree=$(cd "$(dirname "$0")/../.." && pwd)
program=shipped/x86_64-unknown-linux-gnu/release/holdfast
if [ "${1:-}" = --against ]; then
  first=$(realpath -e "$2")
  shift 2
else
  "$tree/packaging/dist/build.sh"
  first=$(cd "$tree" && realpath -e "${CARGO_TARGET_DIR:-target}/$program")
fi
work=${1:-$(mktemp -d)}
[ -n "${1:-}" ] || trap 'rm -rf "$work"' EXIT
unset CARGO_TARGET_DIR
crates=${CARGO_HOME:-$HOME/.cargo}/registry
clone=$work/another/second
[ -d "$clone" ] || git clone --quiet "$tree" "$clone"
git -C "$clone" fetch --quiet "$tree" HEAD
git -C "$clone" reset --quiet --hard FETCH_HEAD
rm -rf "$clone/web-ui/dist"
cp -a "$tree/web-ui/dist" "$clone/web-ui/dist"
mkdir -p "$work/cargo-home/registry"
cp -R "$crates/index" "$crates/cache" "$work/cargo-home/registry/"
CARGO_HOME="$work/cargo-home" "$clone/packaging/dist/build.sh"
sha256sum "$first" "$clone/target/$program"
cmp "$first" "$clone/target/$program"
if strings "$first" | grep -F -e "$work" -e "$HOME/"; then echo "twice.sh: these are paths of this machine" >&2; exit 1; fi
echo "Both are equal, byte for byte."
