"""The trace, the counts and the failures of one seed."""

from __future__ import annotations

import time
import traceback
from collections import Counter
from typing import Callable, TypeVar

T = TypeVar("T")

PATIENCE_SECONDS = 90
POLL_SECONDS = 0.4

counts: Counter[str] = Counter()
failures: list[str] = []


class Failure(Exception):
    """The product broke a promise, and the seed cannot continue."""


class NotYet(Exception):
    """A request or command failed, or a condition does not hold. It may succeed later."""


def trace(text: str) -> None:
    """Prints a line with the time in UTC, as in the servers' logs."""
    now = time.time()
    print(f"{time.strftime('%H:%M:%S', time.gmtime(now))}.{int(now % 1 * 1000):03} {text}\n", end="", flush=True)


def count(kind: str, name: str, detail: object = "") -> None:
    counts[f"{kind} {name}"] += 1
    trace(f"{kind.upper()} {name} {detail}")


def fail(text: str) -> None:
    """Fails the seed, but lets it continue."""
    failures.append(text)
    trace(f"FAILURE {text}")


def fail_with_traceback(what: str, error: Exception) -> None:
    """The error and its place come first, because the summary shows only the start of a failure."""
    frame = traceback.extract_tb(error.__traceback__)[-1]
    fail(f"{what}: {error!r} at {frame.filename}:{frame.lineno}\n{traceback.format_exc()}")


def require(condition: object, reason: str) -> None:
    if not condition:
        raise NotYet(reason)


def until(what: str, attempt: Callable[[], T], seconds: float = PATIENCE_SECONDS) -> T:
    """Repeats `attempt` while it raises NotYet, less and less often."""
    deadline, pause = time.monotonic() + seconds, POLL_SECONDS / 2
    while True:
        try:
            return attempt()
        except NotYet as reason:
            if time.monotonic() > deadline:
                raise Failure(f"timed out waiting until {what}: {reason}") from None
        time.sleep(pause)
        pause = min(pause * 1.2, POLL_SECONDS * 5)
