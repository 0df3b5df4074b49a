#!/usr/bin/env python3
"""Copies the wanted kernel modules, all that they need, and their firmware to a new root.

usage: pick_modules.py FILES ROOT [boot]

FILES is the tree of Debian's packages, ROOT the new root; with `boot` only what modules.txt marks so is taken."""

import lzma
import re
import shutil
import sys
from pathlib import Path

HERE = Path(__file__).parent


def name_of(path: str) -> str:
    """A module's name, as the kernel writes it."""
    return path.rsplit("/", 1)[-1].split(".ko")[0].replace("-", "_")


def wanted(boot: bool) -> tuple[tuple[str, ...], set[str]]:
    """The folders and the names of modules.txt."""
    lines = [line.strip() for line in (HERE / "modules.txt").read_text().splitlines()]
    lines = [line for line in lines if line and not line.startswith("#")]
    if boot:
        lines = [line for line in lines if line.startswith("boot:")]
    lines = [line.removeprefix("boot:").strip() for line in lines]
    folders = tuple(f"kernel/{line}" for line in lines if line.endswith("/"))
    return folders, {line.replace("-", "_") for line in lines if not line.endswith("/")}


def soft_needs(source: Path) -> dict[str, list[str]]:
    """What a module asks for only while it runs, which modules.dep does not have: ext4 cannot mount without crc32c."""
    aliases: dict[str, list[str]] = {}
    for line in (source / "modules.alias").read_text().splitlines():
        if line.startswith("alias "):
            _, alias, module = line.split(None, 2)
            aliases.setdefault(alias.replace("-", "_"), []).append(module.strip())
    needs: dict[str, list[str]] = {}
    for line in (source / "modules.softdep").read_text().splitlines():
        words = line.replace("-", "_").split()
        if words[:1] == ["softdep"]:
            names = [word for word in words[2:] if not word.endswith(":")]
            needs[words[1]] = [module for name in names for module in (name, *aliases.get(name, []))]
    return needs


def closure(source: Path, boot: bool) -> list[str]:
    """The paths of all modules that are wanted or needed."""
    folders, names = wanted(boot)
    needs = {}
    for line in (source / "modules.dep").read_text().splitlines():
        path, _, rest = line.partition(":")
        needs[path] = rest.split()
    by_name = {name_of(path): path for path in reversed(list(needs))}
    builtin = {name_of(line) for line in (source / "modules.builtin").read_text().split()}
    for name in names - by_name.keys() - builtin:
        sys.exit(f"modules.txt: there is no module {name}")
    soft = soft_needs(source)
    todo = [path for path in needs if path.startswith(folders) or name_of(path) in names]
    have: set[str] = set()
    while todo:
        path = todo.pop()
        if path not in have:
            have.add(path)
            todo += needs[path]
            todo += [by_name[name] for name in soft.get(name_of(path), []) if name in by_name]
    return sorted(have)


def copy_firmware(files: Path, root: Path, names: set[str]) -> int:
    """Copies the firmware that modules name; links become files. Returns the bytes."""
    size = 0
    folder = next(path for path in (files / "usr/lib/firmware", files / "lib/firmware") if path.is_dir())
    for name in sorted(names):
        # Drivers may name a family of files.
        for path in sorted(folder.glob(name)) if "*" in name else [folder / name]:
            if path.is_file():
                target = root / "usr/lib/firmware" / path.relative_to(folder)
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(path, target)
                size += target.stat().st_size
    return size


def main() -> None:
    files, root, boot = Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3:] == ["boot"]
    source = next((files / "lib/modules").iterdir())
    target = root / "usr/lib/modules" / source.name
    size, firmware = 0, set()
    paths = closure(source, boot)
    for path in paths:
        data = (source / path).read_bytes()
        if path.endswith(".xz"):  # plain files: the image is compressed as a whole, and better
            data, path = lzma.decompress(data), path.removesuffix(".xz")
        firmware |= {found.decode() for found in re.findall(rb"\0firmware=([^\0]+)", data)}
        size += len(data)
        (target / path).parent.mkdir(parents=True, exist_ok=True)
        (target / path).write_bytes(data)
    for extra in ("modules.builtin", "modules.builtin.modinfo", "modules.order"):
        shutil.copyfile(source / extra, target / extra)
    more = copy_firmware(files, root, firmware)
    print(f"{len(paths)} modules, {size >> 20} MiB; firmware {more >> 20} MiB")


main()
