"""State that belongs to one process. A forked child never uses its parent's sockets, threads or locks."""

from __future__ import annotations

import os
import threading
import weakref
from typing import Any, Callable, Generic, Protocol, TypeVar

from .errors import ApiError

_fork_depth = 0


def current_process() -> tuple[int, int]:
    """The id detects a fork that runs no hooks, and the depth an ancestor's id that is used again."""
    return os.getpid(), _fork_depth


class Closeable(Protocol):
    def close(self) -> None: ...


T = TypeVar("T", bound=Closeable)
_instances: set[weakref.ref[PerProcess[Any]]] = set()


class PerProcess(Generic[T]):
    """Creates its value again in each process. `create` is given the previous value, which it may only read."""

    def __init__(self, create: Callable[[T | None], T]) -> None:
        self._create = create
        self._latest = create(None)
        # Inherited values stay referenced, so that no finalizer touches their sockets.
        self._values = {current_process(): self._latest}
        self._locks: dict[tuple[int, int], threading.RLock] = {}
        self._used = self._closed = False
        _instances.add(weakref.ref(self, _instances.discard))

    def get(self) -> T:
        process = current_process()
        with self._lock():
            self._used = True
            if process not in self._values:
                if self._closed:
                    raise ApiError("closed")
                self._values[process] = self._latest = self._create(self._latest)
            return self._values[process]

    def peek(self) -> T | None:
        """The value, if this process has one. It does not count as a use."""
        return self._values.get(current_process())

    def close(self) -> None:
        with self._lock():
            self._used = self._closed = True
            value = self.peek()
        if value:
            value.close()

    def release_if_unused(self) -> None:
        """Leaves the storage to the first process that makes a call."""
        with self._lock():
            if not self._used and (value := self._values.pop(current_process(), None)):
                value.close()

    def _lock(self) -> threading.RLock:
        return self._locks.setdefault(current_process(), threading.RLock())


def _prepare_fork() -> None:
    for reference in _instances.copy():
        if instance := reference():
            instance.release_if_unused()


def _count_fork() -> None:
    global _fork_depth
    _fork_depth += 1


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_prepare_fork, after_in_child=_count_fork)
