"""What the application has been given, in bounded space. See "Events" in DESIGN.md."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field

from .records import Json, Message, encode, origin_of

MARKS_MAX = 2_000
RECENT_MAX = 1_000
RECENT_CATCH_UP_MAX = 5_000


def key_of(message: Message) -> str:
    return f"{message['channel_id']}:{origin_of(message)}"


def fingerprint_of(event: Json) -> str | None:
    """None for a new message, which is recognised by its seq."""
    return None if event["event"] == "message.created" else hashlib.sha256(encode(event).encode()).hexdigest()[:16]


@dataclass
class Cursor:
    site: int | None = None
    pos: str | None = None
    # The history that `pos` belongs to. Without a `pos`, it has been replaced.
    history: str | None = None
    # Fingerprints of the handled events that have `pos`. A resume repeats those of an unfinished change.
    seen: list[str] = field(default_factory=list)
    # The seq and the time of the latest message of each channel and thread, least recently used first.
    marks: dict[str, tuple[int, int]] = field(default_factory=dict)
    # Without a mark, messages after this time are new. None before the first start.
    floor_ms: int | None = None
    # The latest messages and their times, which replace the marks at another site or in another history.
    recent: dict[str, int] = field(default_factory=dict)
    recent_floor_ms: int = 0

    def move_to(self, pos: str) -> None:
        if pos != self.pos:
            self.pos, self.seen = pos, []

    def leave_site(self) -> None:
        self.history = None
        self.drop_numbers()

    def resync_reason(self) -> str:
        if self.pos is not None:
            return "expired"
        return "site_changed" if self.history is None else "history_replaced"

    def drop_numbers(self) -> None:
        """Forgets the position and every seq."""
        self.pos = None
        self.marks.clear()
        if self.floor_ms is not None:
            self.floor_ms = self.recent_floor_ms

    def has(self, message: Message) -> bool:
        return self._is_marked(message) or key_of(message) in self.recent

    def note(self, message: Message, live: bool) -> None:
        """Nothing is evicted during a catch-up, which still needs the old entries."""
        if self._is_marked(message):
            return
        ms = message["created_ms"]
        _, marked_ms = self.marks.pop(message["channel_id"], (0, 0))
        self.marks[message["channel_id"]] = (message["seq"], max(ms, marked_ms))
        if len(self.recent) < RECENT_CATCH_UP_MAX:
            self.recent[key_of(message)] = ms
        else:
            self.recent_floor_ms = max(self.recent_floor_ms, ms)
        while live and len(self.marks) > MARKS_MAX:
            self.floor_ms = max(self.floor_ms or 0, self.marks.pop(next(iter(self.marks)))[1])
        while live and len(self.recent) > RECENT_MAX:
            self.recent_floor_ms = max(self.recent_floor_ms, self.recent.pop(next(iter(self.recent))))

    def _is_marked(self, message: Message) -> bool:
        """The time matters after a restore, which uses a seq again."""
        seq, ms = self.marks.get(message["channel_id"], (0, 0))
        return message["seq"] <= seq and message["created_ms"] <= ms
