#!/bin/sh
# Packs BINARY for RHEL and its likes, openEuler and Kylin, the same bytes for the same input: packaging/rpm/build.sh BINARY OUT.rpm.
# HOLDFAST_LICENCES and SOURCE_DATE_EPOCH as in tarball.sh. Needs rpmbuild (Debian: apt-get install rpm).
# RPM_KEY names a key in the GnuPG keyring that signs the package; the signature has its own time, so the bytes then differ.
set -eu
here=$(cd "$(dirname "$0")" && pwd) binary=$1 out=$2
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$here" log -1 --format=%ct)}
export SOURCE_DATE_EPOCH LC_ALL=C TZ=UTC
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$here/../dist/root.sh" "$binary" "$work/laid"
install -D -m 0644 "$here/../../LICENSE" "$work/laid/usr/share/licenses/holdfast/LICENSE"
# Two per cent signs, or rpm takes what begins with one for a macro.
sed 's/%/%%/g' "$here/../../installer/lib/system.sh" "$here/../dist/scripts.sh" >"$work/scripts"
sed -e "/^@SCRIPTS@\$/{r $work/scripts" -e 'd}' "$here/holdfast.spec" >"$work/holdfast.spec"
rpmbuild -bb --quiet --target x86_64-linux \
  --define "_topdir $work/rpm" --define "_rpmdir $work" --define '_rpmfilename holdfast.rpm' \
  --define "holdfast_version $("$binary" --version | cut -d' ' -f2)" --define "holdfast_root $work/laid" \
  --define '_buildhost localhost' --define 'use_source_date_epoch_as_buildtime 1' --define 'clamp_mtime_to_source_date_epoch 1' \
  --define '_build_id_links none' --define '__os_install_post %{nil}' --define 'debug_package %{nil}' \
  --define "_binary_payload w${HOLDFAST_PACK_LEVEL:-6}.xzdio" "$work/holdfast.spec" >/dev/null
# --rpmv3 also signs the payload, which rpm before 4.14 needs.
[ -z "${RPM_KEY:-}" ] || rpmsign --addsign --rpmv3 --define "__gpg $(command -v gpg)" --define "_gpg_name $RPM_KEY" \
  --define '_gpg_digest_algo sha256' "$work/holdfast.rpm" >/dev/null
mv "$work/holdfast.rpm" "$out"
