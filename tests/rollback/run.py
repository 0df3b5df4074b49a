#!/usr/bin/env python3
"""Installs released versions under systemd, uses them, upgrades, rolls back, upgrades again and accepts.

It varies the shape of the installation or, with --systems, the system and the format of a pair.
"""

from __future__ import annotations

import argparse
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import cgroups
import releases
from systems import SYSTEMS

# Each shape, and the first release that supports it.
SHAPES = {"single": (0, 1), "deb": (0, 1), "pair": (0, 1), "cluster": (0, 2), "sites": (0, 2), "mishaps": (0, 3)}
INSTALLATIONS = [f"{name}.{kind}" for name, system in SYSTEMS.items() for kind in system.formats]
NAMESPACES = ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--mount-proc", "--kill-child"]
ROOTS = Path(os.environ.get("HOLDFAST_INSTALL_ROOTS", releases.SOURCE / "target/install-roots")).resolve()


def parse_release(text: str) -> tuple[str, str]:
    commit, binary = text.split("=", 1)
    return commit, os.path.abspath(binary)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", metavar="NEW-BINARY", type=os.path.abspath)
    parser.add_argument("old", metavar="COMMIT=OLD-BINARY", type=parse_release, nargs="+")
    parser.add_argument("--systems", metavar="ROOTS", type=Path, help="the folder that `make system-roots` fills")
    only = "run only this shape, or with --systems this SYSTEM.FORMAT; may be repeated"
    parser.add_argument("--only", choices=[*SHAPES, *INSTALLATIONS], metavar="NAME", action="append", help=only)
    parser.add_argument("--seed", type=int, default=1, help="chooses the operations and their order (default: 1)")
    parser.add_argument("--logs", type=Path, default="target/rollback", help="for the traces and journals")
    options = parser.parse_args()
    options.roots, target = (options.systems.resolve(), "system-roots") if options.systems else (ROOTS, "install-roots")
    if os.geteuid() or not shutil.which("systemd-nspawn") or not (options.roots / "bookworm").is_dir():
        parser.error(f"this needs root, systemd-nspawn and {options.roots}/bookworm: run make {target}")
    names = INSTALLATIONS if options.systems else list(SHAPES)
    if not set(options.only or []) <= set(names):
        parser.error(f"--only takes one of {', '.join(names)}")
    options.version = releases.read_version(options.binary)
    versions = [releases.read_version(binary) for _, binary in options.old]
    if options.version in versions:
        parser.error(f"the new binary has the version of a release, {options.version}")
    options.runs = [
        (shape, version)
        for version in versions
        for shape in options.only or names
        if tuple(map(int, version.split(".")[:2])) >= SHAPES.get(shape, (0, 3))
    ]
    if not options.runs:
        parser.error("none of these releases supports that shape")
    return options


def run_shape(options: argparse.Namespace, stick: Path, shape: str, old: str) -> bool:
    """The namespaces have no route to the outside, and every process in them ends with the script."""
    print(f"=== {shape} from {old}, seed {options.seed}", flush=True)
    logs = options.logs.resolve() / f"{shape}-{old}"
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    environment = {**os.environ, "PYTHONPATH": str(releases.SOURCE / "tests/procedures")}
    script, root = "mishaps.py" if shape == "mishaps" else "phases.py", "bookworm"
    if options.systems:
        script, root = "installation.py", SYSTEMS[shape.split(".")[0]].root
    with tempfile.TemporaryDirectory(prefix="rollback-") as shared, (logs / "trace.log").open("w") as trace:
        arguments = [shape, options.seed, old, options.version, options.roots / root, stick, shared, logs]
        command = [*NAMESPACES, sys.executable, str(Path(__file__).with_name(script)), *map(str, arguments)]
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=trace, stderr=sys.stdout, env=environment)
        try:
            return process.wait() == 0
        finally:
            if process.poll() is None:
                # Killing its child makes `unshare` wait until the control groups are empty.
                for child in Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split():
                    os.kill(int(child), signal.SIGKILL)
                process.wait()
            cgroups.remove(Path(shared).name)


def pack_for_systems(options: argparse.Namespace, stick: Path) -> None:
    runs = [name.split(".") for name, _ in options.runs]
    packages = {kind for _, kind in runs} - {"archive"}
    with releases.rpm_key(stick) as signing:
        releases.pack(options.binary, None, stick, packages, **signing)
        for commit, binary in options.old:
            for repacked in {bool(SYSTEMS[system].preparation) for system, _ in runs}:
                folder = releases.REPACKED if repacked else ""
                releases.pack(binary, None if repacked else commit, stick, packages, folder)
                if "rpm" in packages:
                    releases.sign_as_in_manual(
                        stick / folder / f"holdfast-{releases.read_version(binary)}.rpm", signing
                    )


def main() -> int:
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="rollback-stick-") as name:
        stick = Path(name)
        stick.chmod(0o755)
        releases.create_key(options.binary, stick)
        if options.systems:
            pack_for_systems(options, stick)
        else:
            for commit, binary in [(None, options.binary), *options.old]:
                releases.pack(binary, commit, stick)
        results = {(shape, old): run_shape(options, stick, shape, old) for shape, old in options.runs}
    for (shape, old), passed in results.items():
        failure = f"FAILED with --only {shape} --seed {options.seed}; logs: {options.logs}/{shape}-{old}"
        print(f"{shape} from {old}: {'passed' if passed else failure}")
    return 0 if all(results.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
