#!/usr/bin/env python3
"""Runs random administrative procedures under faults on real servers, and checks what users see."""

from __future__ import annotations

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

import catalogue
import power
import repository

SUITES = {
    "nodes": list(catalogue.PROCEDURES),
    "repository": list(repository.PROCEDURES),
    "power": list(power.PROCEDURES),
}
NAMESPACES = ["unshare", "--net", "--pid", "--mount-proc", "--kill-child"]
STEP_SECONDS_MAX = 300
TRACE_LINES = 30


def parse_seeds(text: str) -> list[int]:
    ranges = [part.split("-") for part in text.split(",")]
    return [seed for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)]


def parse_options() -> argparse.Namespace:
    epilog = " ".join(f"Procedures of {suite}: {', '.join(names)}." for suite, names in SUITES.items())
    parser = argparse.ArgumentParser(description=__doc__, epilog=epilog)
    parser.add_argument("binary", type=os.path.abspath)
    parser.add_argument("--suite", choices=SUITES, default="nodes", help="what is administered (default: nodes)")
    parser.add_argument("--old-binary", type=os.path.abspath, help="a release that makes a repository's first backups")
    parser.add_argument("--seeds", type=parse_seeds, default=[1], help="such as 7 or 1-50,60 (default: 1)")
    parser.add_argument("--steps", type=int, default=10, help="procedures per seed (default: 10)")
    parser.add_argument("--jobs", type=int, default=1, help="seeds that run at once (default: 1)")
    parser.add_argument("--only", default="*", help="draw only these, and what they need: 'pair-*,restore'")
    parser.add_argument("--without", default="", help="do not draw these")
    parser.add_argument("--logs", type=Path, default="target/procedures", help="for the logs of failed seeds")
    parser.add_argument("--keep", action="store_true", help="keep the logs of all seeds, and their data")
    options = parser.parse_args()

    def matching(patterns: str) -> list[str]:
        return [
            name for name in SUITES[options.suite] if any(fnmatch(name, pattern) for pattern in patterns.split(","))
        ]

    options.names = [name for name in matching(options.only) if name not in matching(options.without)]
    if not options.names or not options.seeds or options.steps < 1:
        parser.error("nothing to run")
    if options.old_binary and options.suite != "repository":
        parser.error("--old-binary needs --suite repository")
    return options


def describe_failure(options: argparse.Namespace, seed: int, logs: Path, failures: list[str]) -> str:
    """All steps and faults, and the last commands. The users' writes are only in the file."""
    lines = [line for line in (logs / "trace.log").read_text().splitlines() if line[13:14] != " "]
    steps = [line for line in lines[:-TRACE_LINES] if " PROCEDURE " in line or " FAULT " in line]
    command = f"{sys.argv[0]} {options.binary} --suite {options.suite} --seeds {seed} --steps {options.steps}"
    command += f" --only '{options.only}' --without '{options.without}'"
    command += f" --old-binary {options.old_binary}" if options.old_binary else ""
    parts = [f"seed {seed} FAILED", *steps, *lines[-TRACE_LINES:], *failures, f"logs: {logs}", f"repeat: {command}"]
    return "\n    ".join(parts)


def run_seed(options: argparse.Namespace, seed: int) -> Any:
    logs = options.logs / f"seed-{seed}"
    shutil.rmtree(logs, ignore_errors=True)
    with tempfile.TemporaryDirectory(prefix=f"procedures-{seed}-") as name:
        folder, script = Path(name), str(Path(__file__).with_name("scenario.py"))
        # Only the real root can mount a loop device.
        user = [] if options.suite == "power" else ["--map-root-user"]
        line = [*NAMESPACES, *user, sys.executable, script, options.binary, options.old_binary or "", options.suite]
        line += [name, str(seed), str(options.steps)]
        try:
            with (folder / "trace.log").open("w") as trace:
                limit = options.steps * STEP_SECONDS_MAX
                subprocess.run(line + options.names, input=b"", stdout=trace, stderr=trace, timeout=limit)
            result = json.loads((folder / "result.json").read_text())
        except (FileNotFoundError, subprocess.TimeoutExpired) as error:
            result = {"counts": {}, "failures": [f"the seed did not finish: {error}"]}
        if result["failures"] or options.keep:
            folders = [] if options.keep else [path.name for path in folder.iterdir() if path.is_dir()]
            shutil.copytree(folder, logs, ignore=shutil.ignore_patterns("run", *folders))
    failures = result["failures"]
    print(describe_failure(options, seed, logs, failures) if failures else f"seed {seed} passed", flush=True)
    return result


def main() -> int:
    options, started = parse_options(), time.monotonic()
    with ThreadPoolExecutor(options.jobs) as pool:
        results = dict(pool.map(lambda seed: (seed, run_seed(options, seed)), options.seeds))
    counts = Counter({f"procedure {name}": 0 for name in options.names})
    for result in results.values():
        counts.update(result["counts"])
    for name, count in sorted(counts.items()):
        print(f"{count:7} {name}")
    failed = {seed: result["failures"] for seed, result in results.items() if result["failures"]}
    for seed, failures in failed.items():
        for failure in failures:
            print(f"seed {seed}: {' '.join(failure.split())[:300]}")
    total = sum(count for name, count in counts.items() if name.startswith("procedure "))
    seconds, cpu_seconds = time.monotonic() - started, sum(os.times()[:4])
    print(f"{total} procedures, {len(failed)} of {len(results)} seeds failed; {seconds:.0f} s, CPU {cpu_seconds:.0f} s")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
