#!/bin/sh
# Builds the committed release program in two new folders, the second with crates in another place, and compares the bytes.
# usage: packaging/dist/twice.sh [FOLDER]   FOLDER keeps what was compiled, for the next time
set -eu
tree=$(cd "$(dirname "$0")/../.." && pwd)
work=${1:-$(mktemp -d)}
[ -n "${1:-}" ] || trap 'rm -rf "$work"' EXIT
unset CARGO_TARGET_DIR
crates=${CARGO_HOME:-$HOME/.cargo}/registry
for place in first another/second; do
  [ -d "$work/$place" ] || git clone --quiet "$tree" "$work/$place"
  git -C "$work/$place" fetch --quiet "$tree" HEAD
  git -C "$work/$place" reset --quiet --hard FETCH_HEAD
  rm -rf "$work/$place/web-ui/dist"
  cp -a "$tree/web-ui/dist" "$work/$place/web-ui/dist"
done
"$work/first/packaging/dist/build.sh"
mkdir -p "$work/cargo-home/registry"
cp -R "$crates/index" "$crates/cache" "$work/cargo-home/registry/"
CARGO_HOME="$work/cargo-home" "$work/another/second/packaging/dist/build.sh"
program=target/shipped/x86_64-unknown-linux-gnu/release/holdfast
sha256sum "$work/first/$program" "$work/another/second/$program"
cmp "$work/first/$program" "$work/another/second/$program"
if strings "$work/first/$program" | grep -F -e "$work" -e "$HOME/"; then echo "twice.sh: these are paths of this machine" >&2; exit 1; fi
echo "Both are equal, byte for byte."
