"""A real ext4 file system on a loop device, which can lose its power or fail writes. Needs root."""

from __future__ import annotations

import fcntl
import os
import re
import struct
import subprocess
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from report import Failure
from storage import mount, mount_memory

BLOCK_BYTES = 4096
POOL_SIZE = "1g"
# The file system's own blocks come first, so that the faults can spare them: it would turn read-only at once.
MKFS = ["mkfs.ext4", "-q", "-b", str(BLOCK_BYTES), "-N", "8192", "-J", "size=4", "-e", "remount-ro"]
MKFS += ["-E", "packed_meta_blocks=1,lazy_itable_init=0"]
EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, 2
LOOP_SET_STATUS64, LOOP_GET_STATUS64, LOOP_INFO_BYTES, SIZE_LIMIT_OFFSET = 0x4C04, 0x4C05, 232, 32


@contextmanager
def opened(path: Path) -> Iterator[int]:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


class Drive:
    """Its image lies in a pool of its own, like a thin-provisioned disk. The loop device ends with the mount."""

    def __init__(self, folder: Path, mebibytes: int) -> None:
        self.pool, self.image, self.path = folder / "pool", folder / "pool/image", folder / "mount"
        mount_memory(self.pool, POOL_SIZE)
        self.path.mkdir()
        self.image.touch()
        os.truncate(self.image, mebibytes << 20)
        subprocess.run([*MKFS, self.image], check=True)
        layout = subprocess.run(["dumpe2fs", self.image], check=True, capture_output=True, text=True).stdout
        self.metadata_bytes = int(re.findall(r"^  Free blocks: (\d+)", layout, re.MULTILINE)[0]) * BLOCK_BYTES
        with self.image.open("r+b") as image:
            os.posix_fallocate(image.fileno(), 0, self.metadata_bytes)
        self.device = self.attach()

    def attach(self) -> Path:
        """Mounts it, and returns its loop device."""
        mount("-o", "loop", self.image, self.path)
        number = self.path.stat().st_dev
        return Path("/dev", Path(f"/sys/dev/block/{os.major(number)}:{os.minor(number)}").resolve().name)

    def cut_power(self) -> None:
        """Nothing more reaches the device: neither the page cache nor the open journal transaction."""
        with opened(self.path) as root:
            fcntl.ioctl(root, EXT4_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))

    def mount_again(self) -> None:
        """Empties the page cache, and checks the file system as a boot does. No file may be open."""
        subprocess.run(["umount", "--no-mtab", self.path], check=True)
        check = subprocess.run(["e2fsck", "-p", self.image], capture_output=True, text=True)
        if check.returncode > 1:
            raise Failure(f"the file system needs a manual repair: {check.stdout}{check.stderr}")
        self.device = self.attach()

    def takes_writes(self) -> bool:
        try:
            with (self.path / "probe").open("ab", buffering=0) as probe:
                probe.write(bytes(BLOCK_BYTES))
                os.fsync(probe.fileno())
        except OSError:
            return False
        return True

    @contextmanager
    def pool_full(self) -> Iterator[None]:
        """Writes to blocks that were never used fail, although the file system has room."""
        usage = os.statvfs(self.pool)
        used = (usage.f_blocks - usage.f_bfree) * usage.f_frsize
        # It cannot shrink below what has been written meanwhile.
        mount("--options-mode=ignore", "-o", f"remount,size={used + (16 << 20)}", self.pool)
        subprocess.run(["dd", "if=/dev/zero", f"of={self.pool}/others", "bs=1M"], capture_output=True)
        yield
        mount("--options-mode=ignore", "-o", f"remount,size={POOL_SIZE}", self.pool)
        (self.pool / "others").unlink()

    @contextmanager
    def io_errors(self) -> Iterator[None]:
        """Every read and write of a file's blocks fails."""
        self.limit_device(self.metadata_bytes)
        yield
        self.limit_device(0)

    def limit_device(self, size_bytes: int) -> None:
        with opened(self.device) as device:
            info = bytearray(LOOP_INFO_BYTES)
            fcntl.ioctl(device, LOOP_GET_STATUS64, info)
            struct.pack_into("Q", info, SIZE_LIMIT_OFFSET, size_bytes)
            fcntl.ioctl(device, LOOP_SET_STATUS64, info)

    def check_faults(self) -> None:
        """Proves that this kernel drops an unsynced write, and fails a sync under both faults."""
        for fault in (self.pool_full, self.io_errors):
            with fault():
                if self.takes_writes():
                    raise Failure(f"{fault.__name__} does not fail a sync")
        (self.path / "unsynced").write_text("lost")
        self.cut_power()
        self.mount_again()
        if any(path.read_text() == "lost" for path in self.path.glob("unsynced")):
            raise Failure("a power cut does not drop an unsynced write")
