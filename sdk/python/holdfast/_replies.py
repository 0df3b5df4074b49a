"""Client ids that are the same when a handler runs again. See "Replies" in DESIGN.md."""

from __future__ import annotations

import hashlib
import threading
import uuid
from collections import Counter
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Iterator

DELIVERIES_MAX = 1_000


def derive_id(scope: str, origin: str, key: str = "") -> str:
    return str(uuid.UUID(bytes=hashlib.sha256(f"{scope}:{origin}:{key}".encode()).digest()[:16], version=4))


class Delivery:
    """A message or press that was given to the handlers."""

    def __init__(self, origin: str, is_press: bool) -> None:
        self.origin, self.is_press, self.ended = origin, is_press, False
        self._counts: Counter[str] = Counter()
        self._lock = threading.Lock()

    def next_id(self, scope: str) -> str:
        with self._lock:
            self._counts[scope] += 1
            number = self._counts[scope]
        return derive_id(scope if number == 1 else f"{scope}#{number}", self.origin)


class Replies:
    def __init__(self) -> None:
        self._recent: dict[str, Delivery] = {}
        self._context: ContextVar[Delivery | None] = ContextVar("holdfast-delivery", default=None)

    @contextmanager
    def deliver(self, origin: str, is_press: bool = False) -> Iterator[None]:
        # A thread reply and its copy in the channel have one origin.
        delivery = self._recent.setdefault(origin, Delivery(origin, is_press))
        if len(self._recent) > DELIVERIES_MAX:
            del self._recent[next(iter(self._recent))]
        delivery.ended = False
        token = self._context.set(delivery)
        try:
            yield
        finally:
            delivery.ended = True
            self._context.reset(token)

    def reply_id(self, scope: str, origin: str, key: str) -> str | None:
        """None if this client cannot know how many replies the message has had."""
        current = self._current()
        if key:
            return derive_id(scope, origin, f"{current.origin}:{key}" if current and current.is_press else key)
        if current and current.is_press:
            return current.next_id(f"{scope}:{origin}")
        delivery = self._recent.get(origin)
        return delivery.next_id(scope) if delivery else None

    def direct_id(self, user_id: str) -> str | None:
        current = self._current()
        return current.next_id(f"direct:{user_id}") if current else None

    def _current(self) -> Delivery | None:
        delivery = self._context.get()
        return delivery if delivery and not delivery.ended else None
