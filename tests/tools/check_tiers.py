#!/usr/bin/env python3
"""Fails if a Rust test is in no tier or in several, or if no command runs a JavaScript test file."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path

# Profiles of .config/nextest.toml.
TIERS = ["quick", "integration", "slow", "upgrade", "large-files"]

# The only tests that may have #[ignore]: they measure.
MANUAL = re.compile(r" (api::large|link::tests::speed|oplog::tests::measure)::")

# The files that Vitest and the Makefile's `node --test` commands select.
SELECTED_SCRIPTS = re.compile(
    r"web-ui/(src|scripts)/.*\.test\.tsx?|tests/(sdk|assistants|assistants/models)/[^/]*\.test\.mjs"
)


def run(*command: str) -> str:
    result = subprocess.run(command, stdout=subprocess.PIPE, encoding="utf-8")
    if result.returncode != 0:
        sys.exit(f"failed: {' '.join(command)}")
    return result.stdout


def list_tests(*options: str) -> set[str]:
    command = ["cargo", "nextest", "list", "--locked", "--workspace", "--cargo-quiet", "--message-format=json"]
    return {
        f"{binary} {name}"
        for binary, suite in json.loads(run(*command, *options))["rust-suites"].items()
        for name, test in suite["testcases"].items()
        if test["filter-match"]["status"] == "matches"
    }


def check_rust_tests() -> list[str]:
    tiers = {tier: list_tests("--profile", tier) for tier in TIERS}
    ignored = list_tests("--run-ignored=only")
    tiers["manual"] = set(filter(MANUAL.search, ignored))
    print(", ".join(f"{tier}: {len(tests)}" for tier, tests in tiers.items()))
    errors = [f"the tier {tier} is empty" for tier in TIERS if not tiers[tier]]
    for test in sorted(list_tests() | ignored):
        found = [tier for tier, tests in tiers.items() if test in tests]
        if test in ignored and not found:
            errors.append(f"{test} has #[ignore], so no tier runs it")
        elif len(found) != 1:
            errors.append(f"{test} is in {' and '.join(found) or 'no tier'}: edit .config/nextest.toml")
    return errors


def check_scripts() -> list[str]:
    """A file with tests must be selected by its name, started by a Rust test, or imported by another script."""
    listed = run("git", "ls-files", "-z", "*.js", "*.mjs", "*.ts", "*.tsx", "tests/web/*.rs").split("\0")
    texts = {path: path.read_text(encoding="utf-8") for path in map(Path, listed) if path.is_file()}
    named = {
        (path.parent / name).resolve()
        for path, text in texts.items()
        for name in re.findall(r'"([\w./-]+\.mjs)"', text)
    }
    return [
        f"{path} has tests, but no command runs it"
        for path, text in texts.items()
        if re.search(r"\.(test|spec)\.", path.name) or re.search(r'\b(test|it|describe)\b.* from "node:test"', text)
        if not SELECTED_SCRIPTS.fullmatch(path.as_posix()) and path.resolve() not in named
    ]


if __name__ == "__main__":
    os.chdir(Path(__file__).resolve().parents[2])
    sys.exit("\n".join(check_scripts() + check_rust_tests()) or 0)
