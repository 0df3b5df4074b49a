#!/bin/sh
# Makes a stage of `make release-check`, unless it has passed for this commit with the same binary and settings.
# usage: packaging/once.sh RECORDS BINARY TARGET [SETTING]...
set -eu
records=$1 binary=$2 target=$3
shift 3
describe() { git rev-parse HEAD && git status --porcelain && sha256sum <"$binary" && printf '%s\n' "$@"; }

record=$records/$(git rev-parse HEAD)/$target
inputs=$(describe "$@")
if [ "$(cat "$record" 2>/dev/null)" = "$inputs" ]; then
  echo "$target has passed already. To run it again, delete $record"
  exit 0
fi
rm -f "$record"
make --no-print-directory "$target"
[ "$(describe "$@")" = "$inputs" ] || { echo "The checkout or the binary changed while $target ran, so its result does not count." >&2; exit 1; }
mkdir -p "${record%/*}"
printf '%s\n' "$inputs" >"$record"
