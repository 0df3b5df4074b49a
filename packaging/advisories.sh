#!/bin/sh
# Checks the Rust dependencies against a local copy of the RustSec advisory database: packaging/advisories.sh [FOLDER]
# Exceptions are in advisories.txt, each with its reason.
set -eu
fail() { echo "Advisories: $*" >&2; exit 1; }
here=$(cd "$(dirname "$0")" && pwd) database=${1:-}
set --
while read -r id reason; do
  case $id in '' | '#'*) continue ;; esac
  [ -n "$reason" ] || fail "the exception $id has no reason"
  [ -z "$database" ] || echo "Exception $id: $reason"
  set -- "$@" --ignore "$id"
done <"$here/advisories.txt"
if [ -z "$database" ]; then
  echo "Advisories: not checked. Name a copy of the RustSec advisory database with ADVISORY_DB=FOLDER."
  exit 0
fi
newest=$(find "$database/crates" -name 'RUSTSEC-*.md' -printf '%f\n' 2>/dev/null | sort | tail -n 1)
[ -n "$newest" ] || fail "$database is not a copy of the RustSec advisory database"
cargo-audit audit --file "$here/../Cargo.lock" --db "$database" --no-fetch --stale --deny warnings "$@"
echo "Advisories: none open for the Rust dependencies, up to ${newest%.md}. npm and Debian packages: not checked."
