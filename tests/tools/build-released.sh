#!/usr/bin/env bash
# Builds the debug binary of a released commit for the upgrade tests, and keeps only that binary.
# usage: tests/tools/build-released.sh COMMIT BINARY
set -euo pipefail
cd "$(dirname "$0")/../.."
git cat-file -e "$1^{commit}" 2>/dev/null || {
  echo "This clone lacks the commit $1: run git fetch --unshallow, or set HOLDFAST_OLD_BINARY to that release's binary." >&2
  exit 1
}
tree=$(realpath -m "$2.source")
rm -rf "$tree" && mkdir -p "$tree/web-ui/dist"
git archive "$1" | tar -x -C "$tree"
# The upgrade tests load no page, so the web client is not built.
cp "$tree/web-ui/index.html" "$tree/web-ui/dist/"
# Or Cargo would take a release without a workspace for a member of this one.
grep -q '^\[workspace' "$tree/Cargo.toml" || echo '[workspace]' >>"$tree/Cargo.toml"
# The current profile optimises fewer crates than those of earlier releases.
sed -n '/^\[profile\.dev\]/,/^\[profile\.release\]/{/^\[profile\.release\]/!p}' Cargo.toml >"$tree/profile.toml"
sed -i '/^\[profile\./,${/^\[workspace\]/!d}' "$tree/Cargo.toml"
CARGO_INCREMENTAL=0 cargo build --locked --bin holdfast --manifest-path "$tree/Cargo.toml" --config "$tree/profile.toml" --target-dir "$tree/target"
mv "$tree/target/x86_64-unknown-linux-gnu/debug/holdfast" "$2"
rm -rf "$tree"
