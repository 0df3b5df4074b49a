#!/bin/sh
# Packs a release as tarball.sh does, with its update keys, and signs it: packaging/signed-tarball.sh BINARY OUT.tar.gz
#
# KEY          private key of `holdfast update keygen` [default: that of release-key.sh]
# UPDATE_KEYS  public keys that may sign later updates, `name base64` a line [default: that of KEY, named "release"]
#              With UPDATE_KEYS and without KEY the tarball stays unsigned, to be signed on another machine.
set -eu

[ $# = 2 ] || { echo "usage: packaging/signed-tarball.sh BINARY OUT.tar.gz" >&2; exit 2; }
here=$(cd "$(dirname "$0")" && pwd) binary=$(realpath "$1") out=$2 key=${KEY:-} keys=${UPDATE_KEYS:-}
[ -n "$key$keys" ] || key=$("$here/release-key.sh" "$binary")
[ -z "$key" ] || [ -r "$key" ] || { echo "signed-tarball.sh: the key $key cannot be read" >&2; exit 1; }
if [ -z "$keys" ]; then
  keys=$(mktemp)
  trap 'rm -f "$keys"' EXIT
  # The file holds the private key and, behind it, the public one.
  printf 'release %s\n' "$(tail -c 32 "$key" | base64)" >"$keys"
fi
HOLDFAST_UPDATE_KEYS=$keys "$here/tarball.sh" "$binary" "$out"
if [ -n "$key" ]; then
  "$binary" update sign "$out" --key "$key"
else
  echo "$out is not signed yet. Sign it with: holdfast update sign FILE --key KEY"
fi
