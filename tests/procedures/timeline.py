"""What users saw at each time, on each server. Knows nothing of manifests or of the product's histories."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cached_property
from typing import Dict, NamedTuple

from model import Key

Values = Dict[Key, str]


class Moment(NamedTuple):
    """The state after one write, which took effect between these times."""

    sent_ms: int
    answered_ms: int
    values: Values


@dataclass(eq=False)
class Timeline:
    """The life of one data directory. A restore, a rollback and a clone each branch off."""

    name: str
    moments: list[Moment] = field(default_factory=lambda: [Moment(0, 0, {})])
    ancestors: dict[Timeline, int] = field(default_factory=dict)  # with the last time that is shared
    erased: set[Key] = field(default_factory=set)  # may be missing from any of its backups

    def __repr__(self) -> str:
        return self.name

    def branch(self, name: str, at_ms: int) -> Timeline:
        ancestors = {line: min(shared_ms, at_ms) for line, shared_ms in self.ancestors.items()}
        return Timeline(name, self.until(at_ms), {**ancestors, self: at_ms}, set(self.erased))

    def until(self, at_ms: int) -> list[Moment]:
        return [moment for moment in self.moments if moment.answered_ms <= at_ms]

    def texts_until(self, at_ms: int) -> set[str]:
        """Also those that were edited or deleted by then."""
        return {text for moment in self.until(at_ms) for text in message_texts(moment.values)}

    def allowed(self, at_ms: int) -> list[Values]:
        """The state at a time, and the next one if a write was under way."""
        pending = [moment.values for moment in self.moments if moment.sent_ms <= at_ms < moment.answered_ms]
        return [self.until(at_ms)[-1].values, *pending]


def message_texts(values: Values) -> set[str]:
    """Each version of each message has a text of its own."""
    return {text for key, text in values.items() if key.kind == "message"}


@dataclass(eq=False)
class Backup:
    """A listed backup, and the server that made it."""

    name: str
    history: str
    timeline: Timeline
    last_record_ms: int
    complete_ms: int  # it must have every write that was acknowledged by then
    accepted: bool = False  # an admin has given up its records

    @cached_property
    def texts(self) -> set[str]:
        return message_texts(self.timeline.allowed(self.complete_ms)[0])

    @cached_property
    def replaced_texts(self) -> set[str]:
        """Those whose edit or deletion it has."""
        return self.timeline.texts_until(self.complete_ms) - self.texts

    def is_past_of(self, timeline: Timeline) -> bool:
        return self.timeline is timeline or self.last_record_ms <= timeline.ancestors.get(self.timeline, -1)
