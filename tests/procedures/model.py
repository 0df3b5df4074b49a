"""What users may see: for each item, the values that were written to it. Knows nothing of logs or replication."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple


class Key(NamedTuple):
    kind: str  # channel, message, reaction, member, user or session
    name: str
    channel: str = ""


@dataclass
class Write:
    value: str | None  # None: absent, deleted or revoked
    certain: bool = True  # False: unanswered, or named by a forced step; it may appear at any later time
    verified: bool = False  # every node has shown it
    position: int = 0


@dataclass
class File:
    upload: str
    content: bytes
    text: str = ""  # of its message, as sent


@dataclass
class Model:
    writes: dict[Key, list[Write]] = field(default_factory=dict)
    files: dict[Key, File] = field(default_factory=dict)
    texts: list[Write] = field(default_factory=list)  # every version of every message

    def history(self, key: Key) -> list[Write]:
        """The last verified write, and all later ones."""
        return self.writes.setdefault(key, [Write(None, verified=True)])

    def allowed(self, key: Key) -> list[Write]:
        """The last certain write, and all later ones."""
        history = self.history(key)
        return history[max(index for index, write in enumerate(history) if write.certain) :]

    def present(self, kind: str) -> list[Key]:
        """The items that certainly exist. Only these are changed, since an unknown write has no known order."""
        return [key for key, (*_, last) in self.writes.items() if key.kind == kind and last.certain and last.value]

    def verify(self, key: Key, value: str | None) -> None:
        """Every node has shown this value, so no older one may appear again."""
        allowed = self.allowed(key)
        first = [write.value for write in allowed].index(value)
        self.writes[key] = [Write(value, verified=True), *allowed[first + 1 :]]

    def doubt_after(self, position: int) -> list[Write]:
        """Permits the loss of the writes after the record that a forced step named, and returns them."""
        recent = [write for history in self.writes.values() for write in history if not write.verified]
        named = [write for write in recent if write.certain and write.position > position]
        for write in named:
            write.certain = False
        return named

    def restore(self, backup: Model) -> None:
        """Returns to the time of a backup. A restore ends all sessions."""
        self.texts = backup.texts
        for key in self.writes:
            value = None if key.kind == "session" else backup.history(key)[0].value
            self.writes[key] = [Write(value, verified=True)]
