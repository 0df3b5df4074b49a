#!/bin/sh
# Prints the path of the default release signing key, and creates the key if it is missing: packaging/release-key.sh BINARY
#
# HOLDFAST_KEY_DIR   where the key is [default: holdfast in XDG_CONFIG_HOME or ~/.config, which must be outside the checkout]
set -eu

fail() { echo "release-key.sh: $*" >&2; exit 1; }
[ $# = 1 ] || { echo "usage: packaging/release-key.sh BINARY" >&2; exit 2; }
dir=${HOLDFAST_KEY_DIR:-}
if [ -z "$dir" ]; then
  [ -n "${XDG_CONFIG_HOME:-}${HOME:-}" ] || fail "HOME is not set: name a key with KEY=FILE"
  dir=$(realpath -m "${XDG_CONFIG_HOME:-$HOME/.config}/holdfast")
  case $dir in "$(cd "$(dirname "$0")/.." && pwd -P)"/*) fail "$dir is inside the checkout: name a key with KEY=FILE" ;; esac
fi
key=$dir/release.key

if [ ! -e "$key" ]; then
  (umask 077 && mkdir -p "$dir")
  "$1" update keygen --name release --out "$key" >/dev/null
  echo "Created a release signing key." >&2
fi
cat >&2 <<TEXT
The release signing key is $key
  Servers installed from this build accept only updates signed with it. Keep an offline copy, and never commit it or put it on
  a server. To build on another machine, copy it to the same place there, or pass KEY=FILE.
TEXT
echo "$key"
