#!/bin/sh
# Packs BINARY for Debian, Ubuntu and Kylin, the same bytes for the same input: packaging/deb/build.sh BINARY OUT.deb.
# HOLDFAST_LICENCES and SOURCE_DATE_EPOCH as in tarball.sh.
set -eu
here=$(cd "$(dirname "$0")" && pwd) binary=$1 out=$2
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$here" log -1 --format=%ct)}
export SOURCE_DATE_EPOCH LC_ALL=C TZ=UTC
version=$("$binary" --version | cut -d' ' -f2)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
doc=$root/usr/share/doc/holdfast
umask 022
"$here/../dist/root.sh" "$binary" "$root"
install -m 0644 "$here/copyright" "$doc/copyright"
install -D -m 0644 "$here/lintian-overrides" "$root/usr/share/lintian/overrides/holdfast"
gzip -n -9 >"$doc/changelog.gz" <<TEXT
holdfast ($version) stable; urgency=medium

  * Holdfast $version.

 -- Holdfast developers <holdfast@localhost.invalid>  $(date -R -d "@$SOURCE_DATE_EPOCH")
TEXT
size=$(du -sk --apparent-size "$root" | cut -f1)
mkdir "$root/DEBIAN"
sed -e "s/@VERSION@/$version/" -e "s/@SIZE@/$size/" "$here/control" >"$root/DEBIAN/control"
for script in preinst postinst prerm postrm; do
  { printf '#!/bin/sh\nset -e\n'; cat "$here/../../installer/lib/system.sh" "$here/../dist/scripts.sh" "$here/$script"; } >"$root/DEBIAN/$script"
  chmod 0755 "$root/DEBIAN/$script"
done
(cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum) >"$root/DEBIAN/md5sums"
# One thread: how many there are decides where the blocks end. xz, as every dpkg reads it.
dpkg-deb --root-owner-group -Zxz "-z${HOLDFAST_PACK_LEVEL:-6}" --threads-max=1 --build "$root" "$out" >/dev/null
