#!/usr/bin/env python3
"""Installs released versions under systemd, uses them, upgrades, rolls back, upgrades again and accepts."""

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

# Each shape, and the first release that supports it.
SHAPES = {"single": (0, 1), "deb": (0, 1), "pair": (0, 1), "cluster": (0, 2), "sites": (0, 2)}
NAMESPACES = ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--mount-proc", "--kill-child"]
ROOTS = Path(os.environ.get("HOLDFAST_INSTALL_ROOTS", releases.SOURCE / "target/install-roots")).resolve()


def parse_release(text: str) -> tuple[str, str]:
    commit, binary = text.split("=", 1)
    return commit, os.path.abspath(binary)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", metavar="NEW-BINARY", type=os.path.abspath)
    parser.add_argument("old", metavar="COMMIT=OLD-BINARY", type=parse_release, nargs="+")
    parser.add_argument("--only", choices=SHAPES, action="append", help="run only this shape; may be repeated")
    parser.add_argument("--seed", type=int, default=1, help="chooses the operations and their order (default: 1)")
    parser.add_argument("--logs", type=Path, default="target/rollback", help="for the traces and journals")
    options = parser.parse_args()
    if os.geteuid() or not shutil.which("systemd-nspawn") or not (ROOTS / "bookworm").is_dir():
        parser.error(f"this needs root, systemd-nspawn and {ROOTS}/bookworm: run make install-roots")
    options.version = releases.read_version(options.binary)
    versions = [releases.read_version(binary) for _, binary in options.old]
    if options.version in versions:
        parser.error(f"the new binary has the version of a release, {options.version}")
    options.runs = [
        (shape, version)
        for version in versions
        for shape in options.only or SHAPES
        if tuple(map(int, version.split(".")[:2])) >= SHAPES[shape]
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
    with tempfile.TemporaryDirectory(prefix="rollback-") as shared, (logs / "trace.log").open("w") as trace:
        arguments = [shape, options.seed, old, options.version, ROOTS / "bookworm", stick, shared, logs]
        command = [*NAMESPACES, sys.executable, str(Path(__file__).with_name("phases.py")), *map(str, arguments)]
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


def main() -> int:
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="rollback-stick-") as name:
        stick = Path(name)
        stick.chmod(0o755)
        releases.create_key(options.binary, stick)
        for commit, binary in [(None, options.binary), *options.old]:
            releases.pack(binary, commit, stick)
        results = {(shape, old): run_shape(options, stick, shape, old) for shape, old in options.runs}
    for (shape, old), passed in results.items():
        failure = f"FAILED with --only {shape} --seed {options.seed}; logs: {options.logs}/{shape}-{old}"
        print(f"{shape} from {old}: {'passed' if passed else failure}")
    return 0 if all(results.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
