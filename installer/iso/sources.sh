#!/bin/sh
# Makes the disc with the sources of everything on the ISO that comes from Debian: whoever gets the one may ask for the other.
#
#   installer/iso/sources.sh OUT.iso
#
# Build the ISO first. HOLDFAST_ISO_CACHE as in build.sh; what was fetched stays beside it. SOURCE_DATE_EPOCH as in build.sh.
set -eu
[ $# = 1 ] || { echo "usage: installer/iso/sources.sh OUT.iso" >&2; exit 2; }
here=$(cd "$(dirname "$0")" && pwd) out=$(realpath -m "$1")
cache=$(realpath -m "${HOLDFAST_ISO_CACHE:-$here/../../target/appliance/debian}")
sources=$cache-sources
export LC_ALL=C TZ=UTC SOURCE_DATE_EPOCH="${SOURCE_DATE_EPOCH:-$(git -C "$here" log -1 --format=%ct)}"
[ -e "$cache/packages.tsv" ] || { echo "sources.sh: $cache has no list of packages: build the ISO first" >&2; exit 1; }

# Signed packages have sources of their own, which name the unsigned ones; those are in the list too.
cut -f3,4 "$cache/packages.tsv" | sort -u >"$cache/sources.tsv"
if ! cmp -s "$cache/sources.tsv" "$sources/complete"; then
  echo "Fetching the sources of $(wc -l <"$cache/sources.tsv") packages (about 1 GB, once) ..."
  mkdir -p "$sources/apt/lists/partial" "$sources/files"
  rm -f "$sources/complete"
  "$here/apt.sh" "$sources/apt" deb-src
  export APT_CONFIG="$sources/apt/conf"
  apt-get update -qq
  cd "$sources/files"
  tr '\t' = <"$cache/sources.tsv" | xargs -n 20 apt-get source -qq --download-only 2>"$sources/said" || {
    grep -o 'Failed to fetch [^ ]*' "$sources/said" | head -n 5 >&2
    echo "sources.sh: this mirror does not have all of them: name one that does with HOLDFAST_DEBIAN_MIRROR. What came is kept" >&2
    exit 1
  }
  rm -rf "$sources/apt"
  cp "$cache/sources.tsv" "$sources/complete"
fi
cp "$cache/packages.tsv" "$sources/files/packages.tsv"
find "$sources/files" -exec touch -hd "@$SOURCE_DATE_EPOCH" {} +
xorriso -report_about WARNING -as mkisofs -quiet -r -V HOLDFAST-SOURCES -iso-level 3 \
  --modification-date="$(date -ud "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S00)" -o "$out.new" "$sources/files"
mv "$out.new" "$out"
echo "$out: $(($(stat -c %s "$out") >> 20)) MiB"
