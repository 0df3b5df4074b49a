#!/bin/sh
# Fetches what the ISO takes from Debian 13 and keeps it, so that the next build needs no network and gives the same bytes.
#
#   debian.sh CACHE     makes CACHE/root.tar, CACHE/files/ (kernel, signed boot files, firmware, keyboards, mount helpers), CACHE/packages.tsv
#
# HOLDFAST_DEBIAN_MIRROR   as in apt.sh
# Delete CACHE to take newer packages. A change to this file or to packages.txt also fetches them again.
set -eu
export LC_ALL=C

cache=$(realpath -m "$1") here=$(cd "$(dirname "$0")" && pwd)
wanted=$(cat "$0" "$here/packages.txt" | sha256sum)
[ "$(cat "$cache/complete" 2>/dev/null)" != "$wanted" ] || exit 0
rm -rf "$cache"
mkdir -p "$cache/debs" "$cache/files"
"$here/apt.sh" "$cache/apt" deb

echo "Fetching the kernel, the signed boot files, the firmware and a font (about 180 MB, once) ..."
export APT_CONFIG="$cache/apt/conf"
apt-get update -qq
kernel=$(apt-cache depends linux-image-amd64 | sed -n 's/.*Depends: \(linux-image-.*\)/\1/p' | head -n 1)
firmware="firmware-bnx2 firmware-bnx2x firmware-cavium firmware-intel-misc firmware-misc-nonfree firmware-myricom
  firmware-netronome firmware-netxen firmware-qlogic firmware-realtek intel-microcode amd64-microcode"
# shellcheck disable=SC2086  # a list of names
(cd "$cache/debs" && apt-get download -qq "$kernel" shim-signed shim-helpers-amd64-signed grub-efi-amd64-signed console-data unifont \
  nfs-common cifs-utils $firmware)
for deb in "$cache"/debs/*.deb; do dpkg-deb -x "$deb" "$cache/files"; done
for deb in "$cache"/debs/*.deb; do
  dpkg-deb -W --showformat='${Package}\t${Version}\t${source:Package}\t${source:Version}\n' "$deb"
done >"$cache/packages.tsv"
# Debian 13 keeps modules below /usr/lib; depmod of older systems looks only below /lib.
[ -e "$cache/files/lib" ] || ln -s usr/lib "$cache/files/lib"
depmod -b "$cache/files" "$(ls "$cache/files/lib/modules")"
unset APT_CONFIG

echo "Making the root (about 60 MB, once) ..."
include=$(grep -v '^#' "$here/packages.txt" | paste -sd,)
mmdebstrap --quiet --variant=apt --include="$include" \
  --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
  trixie "$cache/root.tar" - <"$cache/apt/sources.list"
tar -xOf "$cache/root.tar" ./var/lib/dpkg/status >"$cache/apt/root-status"
awk -v RS= -v OFS='\t' '{ p = v = s = ""; n = split($0, line, "\n")
  for (i = 1; i <= n; i++) { if (line[i] ~ /^Package: /) p = substr(line[i], 10); if (line[i] ~ /^Version: /) v = substr(line[i], 10)
    if (line[i] ~ /^Source: /) s = substr(line[i], 9) }
  sv = v; if (match(s, / \(.*\)/)) { sv = substr(s, RSTART + 2, RLENGTH - 3); s = substr(s, 1, RSTART - 1) }
  print p, v, (s == "" ? p : s), sv }' "$cache/apt/root-status" >>"$cache/packages.tsv"
sort -u -o "$cache/packages.tsv" "$cache/packages.tsv"
rm -rf "$cache/apt" "$cache/debs"
echo "$wanted" >"$cache/complete"
