"""A virtual machine on this computer, driven through its serial lines. It reaches nothing but the test's own network."""

import codecs
import re
import socket
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

OVMF = Path("/usr/share/OVMF")


def processor() -> list[str]:
    """The machine's own virtualisation, where it has one; a start takes ten times as long without it."""
    flags = Path("/proc/cpuinfo").read_text().split()
    helped = Path("/dev/kvm").exists() and ("vmx" in flags or "svm" in flags)
    return ["-accel", "kvm" if helped else "tcg,thread=multi", "-cpu", "max", "-smp", "2"]


class Line:
    """One serial line: what came, and what is typed. It is read all the time: a machine that cannot write stands still."""

    def __init__(self, path: Path) -> None:
        self.path, self.text, self.ended = path, "", False
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.connect(str(path))
        self.news = threading.Condition()
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        """Takes what comes until the machine ends."""
        decode = codecs.getincrementaldecoder("utf-8")("replace").decode
        with Path(f"{self.path}.log").open("ab", buffering=0) as log:
            while data := self.received():
                log.write(data)
                with self.news:
                    self.text += decode(data)
                    self.news.notify_all()
        with self.news:
            self.ended = True
            self.news.notify_all()

    def received(self) -> bytes:
        """The next piece; none at the end."""
        try:
            return self.socket.recv(65536)
        except OSError:
            return b""

    def expect(self, pattern: str, seconds: float) -> re.Match[str]:
        """Waits until the pattern is in what came since the last match."""
        end = time.monotonic() + seconds
        with self.news:
            while not (found := re.search(pattern, self.text, re.S)):
                if self.ended:
                    raise ConnectionError(f"{self.path.name} ended; last: {self.text[-1500:]}")
                if not self.news.wait(max(0.0, end - time.monotonic())):
                    raise TimeoutError(f"no {pattern!r} on {self.path.name} after {seconds} s; last: {self.text[-1500:]}")
            self.text = self.text[found.end() :]
            return found

    def say(self, text: str) -> None:
        """Types a line."""
        self.press(f"{text}\r")

    def press(self, keys: str) -> None:
        """Types without Enter."""
        self.socket.sendall(keys.encode())

    def forget(self) -> None:
        """Drops what has come so far."""
        with self.news:
            self.text = ""


class Vm:
    """A machine with a disk, and perhaps the ISO in its drive. `firmware`: bios, efi or secure."""

    def __init__(self, folder: Path, name: str, firmware: str, network: str, *more: str, card_slot: int = 4) -> None:
        self.folder, self.name = folder, name
        base = folder / name
        args = ["qemu-system-x86_64", "-name", name, *processor(), "-m", "1536", "-display", "none"]
        args += ["-nodefaults", "-device", "VGA", "-device", "virtio-rng-pci"]
        for line, device in (("monitor", "-monitor"), ("console", "-serial"), ("login", "-serial")):
            Path(f"{base}.{line}").unlink(missing_ok=True)
            args += ["-chardev", f"socket,id={line},path={base}.{line},server=on,wait=off", device, f"chardev:{line}"]
        args += ["-machine", "q35,smm=on" if firmware == "secure" else "q35"]
        if firmware != "bios":
            args += self.uefi(firmware == "secure")
        args += ["-drive", f"if=none,id=disk,format=raw,file={base}.disk,cache=writeback"]
        args += ["-device", "virtio-blk-pci,drive=disk,bootindex=1"]
        args += ["-netdev", network, "-device", f"virtio-net-pci,netdev=net,addr={card_slot:x},mac=52:54:00:00:00:{sum(name.encode()) % 256:02x}"]
        self.errors = Path(f"{base}.err").open("wb")
        self.process = subprocess.Popen([*args, *more], stderr=self.errors)
        for _ in range(100):
            if Path(f"{base}.login").exists() or self.process.poll() is not None:
                break
            time.sleep(0.1)
        self.console, self.login = Line(Path(f"{base}.console")), Line(Path(f"{base}.login"))
        self.monitor = Line(Path(f"{base}.monitor"))

    def uefi(self, secure: bool) -> list[str]:
        """The firmware's code, and a copy of its variables that stays with the disk."""
        variables = self.folder / f"{self.name}.vars"
        if not variables.exists():
            variables.write_bytes((OVMF / ("OVMF_VARS_4M.ms.fd" if secure else "OVMF_VARS_4M.fd")).read_bytes())
        code = OVMF / ("OVMF_CODE_4M.secboot.fd" if secure else "OVMF_CODE_4M.fd")
        args = ["-drive", f"if=pflash,format=raw,unit=0,readonly=on,file={code}"]
        args += ["-drive", f"if=pflash,format=raw,unit=1,file={variables}"]
        return args + (["-global", "driver=cfi.pflash01,property=secure,value=on"] if secure else [])

    def close(self) -> None:
        """A power cut."""
        self.process.kill()
        self.process.wait()


def cd(iso: Path, is_first: bool = False) -> list[str]:
    """The ISO in the drive. Unless it is first in the boot order, it is started only while the disk is empty."""
    drive = f"ide-cd,drive=cd,bootindex={0 if is_first else 2}"
    return ["-drive", f"if=none,id=cd,format=raw,media=cdrom,readonly=on,file={iso}", "-device", drive]


def empty_disk(image: Path, size: int) -> Path:
    """A sparse file of so many bytes."""
    with image.open("wb") as disk:
        disk.truncate(size)
    return image


def usb(*images: Path) -> list[str]:
    """USB drives, plugged in in this order."""
    args = ["-device", "qemu-xhci"]
    for number, image in enumerate(images):
        args += ["-drive", f"if=none,id=usb{number},format=raw,file={image}", "-device", f"usb-storage,drive=usb{number}"]
    return args


@contextmanager
def chip(folder: Path) -> Iterator[list[str]]:
    """A TPM 2.0 for one machine, as the program swtpm makes it."""
    folder.mkdir()
    line = folder / "line"
    swtpm = subprocess.Popen(["swtpm", "socket", "--tpm2", "--tpmstate", f"dir={folder}", "--ctrl", f"type=unixio,path={line}"])
    try:
        while not line.exists():
            if swtpm.poll() is not None:
                raise RuntimeError("swtpm does not start")
            time.sleep(0.1)
        yield ["-chardev", f"socket,id=chip,path={line}", "-tpmdev", "emulator,id=tpm,chardev=chip", "-device", "tpm-tis,tpmdev=tpm"]
    finally:
        swtpm.kill()
        swtpm.wait()


def answers(folder: Path, name: str, **values: str) -> list[str]:
    """A small disk with an answers file, as people lay it ready for an installation without questions."""
    image, text = folder / f"{name}.answers", folder / f"{name}.txt"
    text.write_text("".join(f"{key}={value}\r\n" for key, value in values.items()))
    image.write_bytes(bytes(2 << 20))
    subprocess.run(["mkfs.vfat", "-n", "HF-ANSWERS", image], check=True, stdout=subprocess.DEVNULL)
    subprocess.run(["mcopy", "-i", image, text, "::answers"], check=True)
    return ["-drive", f"if=none,id=answers,format=raw,readonly=on,file={image}", "-device", "virtio-blk-pci,drive=answers"]
