#!/usr/bin/env python3
"""Makes GRUB's first sectors for the disks that the appliance is installed on: their BIOS boot partition always begins at 1 MiB.

usage: grub_disk.py CORE.IMG FOLDER     writes FOLDER/boot.img and FOLDER/core.img

This is what grub-install patches on a disk: where the first sector finds the second, and the second the rest."""

import struct
import sys
from pathlib import Path

SECTOR = 512
BEGIN = 2048
BOOT_IMG = Path("/usr/lib/grub/i386-pc/boot.img")

core = bytearray(Path(sys.argv[1]).read_bytes())
core += bytes(-len(core) % SECTOR)
struct.pack_into("<Q", core, SECTOR - 12, BEGIN + 1)
boot = bytearray(BOOT_IMG.read_bytes())
struct.pack_into("<Q", boot, 0x5C, BEGIN)
boot[0x66:0x68] = b"\x90\x90"  # always the disk that the BIOS names
folder = Path(sys.argv[2])
(folder / "core.img").write_bytes(core)
(folder / "boot.img").write_bytes(boot)
