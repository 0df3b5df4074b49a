#!/bin/sh
# Builds the appliance's ISO. README.md beside this file explains it.
#
#   installer/iso/build.sh BINARY_OR_TARBALL OUT.iso
#
# HOLDFAST_ISO_CACHE    what was fetched from Debian [default: target/appliance/debian]
# HOLDFAST_ISO_LEVEL    how hard to compress, 1 to 19 [default: 12]; 1 for quick tries
# KEY, UPDATE_KEYS      sign the tarball made of a binary: see packaging/signed-tarball.sh
# SOURCE_DATE_EPOCH     the time of all files, Unix time [default: the time of the latest commit]
set -eu

fail() { echo "build.sh: $*" >&2; exit 1; }
[ $# = 2 ] || { echo "usage: installer/iso/build.sh BINARY_OR_TARBALL OUT.iso" >&2; exit 2; }
[ -f "$1" ] || fail "there is no $1"
[ "$(id -u)" = 0 ] || fail "run it as root: the root's files belong to several users"
here=$(cd "$(dirname "$0")" && pwd) given=$(realpath "$1") out=$(realpath -m "$2")
source=$(cd "$here/../.." && pwd)
cache=$(realpath -m "${HOLDFAST_ISO_CACHE:-$source/target/appliance/debian}")
files=$cache/files level=${HOLDFAST_ISO_LEVEL:-12}
export LC_ALL=C TZ=UTC SOURCE_DATE_EPOCH="${SOURCE_DATE_EPOCH:-$(git -C "$source" log -1 --format=%ct)}"
umask 022

install_tools() {
  missing=
  for tool in xorriso mcopy:mtools mkfs.vfat:dosfstools grub-mkimage:grub-common busybox:busybox-static depmod:kmod cpio zstd \
    mksquashfs:squashfs-tools mmdebstrap python3; do
    command -v "${tool%:*}" >/dev/null || missing="$missing ${tool#*:}"
  done
  [ -e /usr/lib/grub/i386-pc/boot_hybrid.img ] || missing="$missing grub-pc-bin"
  ! ldd "$(command -v busybox)" >/dev/null 2>&1 || missing="$missing busybox-static"
  [ -n "$missing" ] || return 0
  echo "missing:$missing: trying apt-get"
  # shellcheck disable=SC2086  # a list of names
  { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $missing >/dev/null; } ||
    fail "install them: apt-get install$missing"
}

# The program, unpacked as the tarball has it, and the tarball itself on the medium, which thus serves other machines, too.
unpack_release() {
  mkdir "$work/release"
  tarball=$given
  if ! gzip -t "$given" 2>/dev/null; then
    tarball=$work/tarball
    "$source/packaging/signed-tarball.sh" "$given" "$tarball"
  fi
  tar -xzf "$tarball" -C "$work/release" --no-same-owner
  release=$(echo "$work"/release/holdfast-*)
  [ -x "$release/bin/holdfast" ] || fail "$given is neither the program nor its tarball"
  version=$(sed -n 's/^version=//p' "$release/VERSION")
  [ -n "$version" ] || fail "$given names no version"
  install -m 0644 "$tarball" "$iso/holdfast-$version-linux-x86_64.tar.gz"
}

# Debian with systemd, our steps and units, the program, the drivers.
fill_root() {
  tar -xpf "$cache/root.tar" -C "$root" --numeric-owner --exclude='./dev/*'
  cp -R "$here/overlay/." "$root/"
  systemd=$source/installer/systemd
  for unit in "$systemd"/*.service "$systemd"/*.path; do cp "$unit" "$root/etc/systemd/system/"; done
  mkdir -p "$root/opt/holdfast" "$root/usr/local/bin" "$root/etc/holdfast" "$root/data" "$root/var/lib/holdfast" \
    "$root/var/log/journal" "$root/usr/share/keymaps" "$root/usr/share/holdfast"
  cp -R "$release" "$root/opt/holdfast/$version"
  ln -s "$version" "$root/opt/holdfast/current"
  ln -s /opt/holdfast/current/bin/holdfast "$root/usr/local/bin/holdfast"
  cp -R "$files/usr/share/keymaps/i386" "$files/usr/share/keymaps/include" "$root/usr/share/keymaps/"
  gzip -n -9 <"$files/usr/share/unifont/unifont.hex" >"$root/usr/share/holdfast/console-font.hex.gz"
  install -m 0755 "$source/installer/hooks/virtual-ip" "$root/usr/lib/holdfast/"
  # Only the mount helpers: their packages would bring Python and RPC services.
  install -m 0755 "$files/usr/sbin/mount.nfs" "$files/usr/sbin/mount.cifs" "$root/usr/sbin/"
  for package in nfs-common cifs-utils; do install -D -m 0644 -t "$root/usr/share/doc/$package" "$files/usr/share/doc/$package/copyright"; done
  for helper in mount.nfs mount.cifs; do chroot "$root" "$helper" -V >/dev/null || fail "$helper does not run in the root"; done
  python3 "$here/pick_modules.py" "$files" "$root"
  kernel=$(ls "$root/usr/lib/modules")
  chroot "$root" depmod "$kernel"
  chroot "$root" systemd-sysusers 2>/dev/null
}

# It warns at every call that /proc is not there.
in_root() { chroot "$root" systemctl -q "$@" 2>"$work/said" || { cat "$work/said" >&2; exit 1; }; }

set_up_root() {
  ln -sf /run/systemd/resolve/resolv.conf "$root/etc/resolv.conf"
  printf 'NAME="Holdfast"\nPRETTY_NAME="Holdfast %s"\nID=holdfast\nID_LIKE=debian\nVERSION_ID=%s\n' "$version" "$version" \
    >"$root/usr/lib/os-release"
  : >"$root/etc/machine-id"
  rm -f "$root/etc/localtime"
  echo holdfast >"$root/etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 holdfast\n::1 localhost ip6-localhost\n' >"$root/etc/hosts"
  in_root enable holdfast holdfast-update.path holdfast-keep-slot holdfast-keyboard holdfast-storage holdfast-unattended \
    holdfast-screen@tty1 holdfast-screen@ttyS0 systemd-networkd systemd-resolved systemd-timesyncd
  in_root mask systemd-firstboot.service apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer \
    e2scrub_reap.service systemd-ask-password-console.path systemd-ask-password-wall.path
  # Signing in is for machines whose answers file gave root a password: on the second screen and the second serial line.
  wants=$root/etc/systemd/system/getty.target.wants
  ln -s /usr/lib/systemd/system/getty@.service "$wants/getty@tty2.service"
  ln -s /usr/lib/systemd/system/serial-getty@.service "$wants/serial-getty@ttyS1.service"
  rm -f "$wants/getty@tty1.service"
  grep -q '^root:[*!]' "$root/etc/shadow" || fail "root has a password in the root that was made"
  rm -rf "$root"/var/cache/* "$root"/var/lib/apt/lists/* "$root"/var/log/*.log "$root/var/log/apt" "$root"/tmp/* \
    "$root/var/lib/systemd/random-seed"
  env -u SOURCE_DATE_EPOCH mksquashfs "$root" "$iso/boot/root.squashfs" -noappend -no-xattrs -all-time "$SOURCE_DATE_EPOCH" \
    -mkfs-time "$SOURCE_DATE_EPOCH" -comp zstd -Xcompression-level "$level" -quiet -no-progress
}

pack() { # pack FOLDER: the same bytes whenever it is done
  (cd "$1" && find . -exec touch -hd "@$SOURCE_DATE_EPOCH" {} + && find . | sort | cpio -o -H newc --reproducible --owner 0:0 --quiet)
}

# The kernel, and the small first root that finds the other one; in front of it the processors' microcode.
make_boot() {
  boot=$work/boot microcode=$work/microcode/kernel/x86/microcode
  mkdir -p "$boot/bin" "$boot/usr/lib" "$boot/usr/share" "$microcode"
  cp "$files/boot/vmlinuz-$kernel" "$iso/boot/vmlinuz"
  ln -s usr/lib "$boot/lib"
  cp "$(command -v busybox)" "$boot/bin/busybox"
  install -m 0755 "$here/boot/init" "$boot/init"
  python3 "$here/pick_modules.py" "$files" "$boot" boot
  depmod -b "$boot" "$kernel"
  cat "$files"/usr/lib/firmware/intel-ucode/??-??-?? >"$microcode/GenuineIntel.bin"
  cat "$files"/usr/lib/firmware/amd-ucode/microcode_amd*.bin >"$microcode/AuthenticAMD.bin"
  pack "$work/microcode" >"$iso/boot/initrd"
  pack "$boot" | zstd -q -T0 -"$level" >>"$iso/boot/initrd"
  (cd "$iso/boot" && sha256sum vmlinuz initrd root.squashfs >SHA256SUMS)
}

# What starts a disk by BIOS and UEFI: made here and copied by the installer, so no GRUB tool is needed there. Debian's signed shim
# and GRUB look for their configuration in fixed places: .disk/info on a medium, EFI/debian on a disk.
make_starters() {
  parts="part_gpt ext2 fat search search_label search_fs_uuid probe normal configfile linux loadenv test echo serial terminal minicmd
    reboot halt sleep all_video biosdisk"
  # shellcheck disable=SC2086  # a list of names
  grub-mkimage -O i386-pc -o "$work/core.img" -p '(,gpt3)/grub' $parts
  # shellcheck disable=SC2086
  grub-mkimage -O i386-pc-eltorito -o "$iso/boot/grub/eltorito.img" -p /boot/grub $parts iso9660
  python3 "$here/grub_disk.py" "$work/core.img" "$iso/appliance"
  cp "$here/boot/grub-disk.cfg" "$iso/appliance/grub.cfg"
  cp "$here/boot/grub-iso.cfg" "$iso/boot/grub/grub.cfg"
  echo "Holdfast $version" >"$iso/.disk/info"
  signed=$files/usr/lib efi=$iso/appliance/efi fat=$work/fat/EFI/BOOT
  mkdir -p "$fat"
  cp "$signed/shim/shimx64.efi.signed" "$efi/BOOTX64.EFI"
  cp "$signed/shim/mmx64.efi.signed" "$efi/mmx64.efi"
  cp "$signed/grub/x86_64-efi-signed/grubx64.efi.signed" "$efi/grubx64.efi"
  cp "$efi/BOOTX64.EFI" "$efi/mmx64.efi" "$fat/"
  cp "$signed/grub/x86_64-efi-signed/gcdx64.efi.signed" "$fat/grubx64.efi"
}

make_medium() {
  cp "$cache/packages.tsv" "$iso/appliance/packages.tsv"
  cp -R "$release/manual" "$iso/"
  for page in "$source"/docs/APPLIANCE*.md; do sed -E 's|\]\(([A-Z][A-Za-z.-]*\.md)|](manual/\1|g' "$page" >"$iso/${page##*/}"; done
  chmod -R u=rwX,go=rX "$iso"
  find "$work/fat" "$iso" -exec touch -hd "@$SOURCE_DATE_EPOCH" {} +
  truncate -s 8M "$work/efi.img"
  mkfs.vfat --invariant -i 48464653 -n HF-EFI "$work/efi.img" >/dev/null
  # One copy of a whole tree: single copies put the time of day into the folders.
  mcopy -s -m -i "$work/efi.img" "$work/fat/EFI" ::
  xorriso -report_about WARNING -as mkisofs -quiet -r -V HOLDFAST \
    --modification-date="$(date -ud "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S00)" -o "$out.new" \
    --grub2-mbr /usr/lib/grub/i386-pc/boot_hybrid.img -partition_offset 16 \
    -b boot/grub/eltorito.img -no-emul-boot -boot-load-size 4 -boot-info-table --grub2-boot-info \
    -append_partition 2 0xef "$work/efi.img" -eltorito-alt-boot -e --interval:appended_partition_2:all:: -no-emul-boot "$iso"
  mv "$out.new" "$out"
  mib() { echo $(($(stat -c %s "$1") >> 20)); }
  echo "$out: $(mib "$out") MiB (system $(mib "$iso/boot/root.squashfs"), first root $(mib "$iso/boot/initrd"))"
}

main() {
  install_tools
  "$here/debian.sh" "$cache"
  work=$(mktemp -d "${TMPDIR:-/var/tmp}/holdfast-iso.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  root=$work/root iso=$work/iso
  mkdir -p "$root" "$iso/boot/grub" "$iso/appliance/efi" "$iso/.disk"
  unpack_release
  fill_root
  set_up_root
  make_boot
  make_starters
  make_medium
}

main
exit
