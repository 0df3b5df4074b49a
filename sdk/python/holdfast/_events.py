"""Delivers events in order and once, and saves the cursor after they are handled."""

from __future__ import annotations

import time
from typing import Callable

from ._catch_up import CatchUp
from ._connection import POLL, Call, Connection
from ._cursor import Cursor, fingerprint_of
from ._nodes import is_other_site
from .records import Json

POLL_SECONDS = 25
UNSAVED_MAX = 64


def drop_before_joining(events: list[Json], user_id: str) -> list[Json]:
    """The server replays the user's present channels, including the time before the user was added."""
    joined_ms: dict[str, int] = {}
    kept = []
    for event in reversed(events):
        if event["event"] == "channel.created" and event["entry"].get("member"):
            joined_ms[event["entry"]["channel"]["id"]] = event["entry"]["member"]["joined_ms"]
        elif event["event"] == "member.removed" and event["user_id"] == user_id:
            joined_ms.pop(event["channel_id"], None)
        elif event["event"] == "message.created":
            message = event["message"]
            if message["created_ms"] <= joined_ms.get((message.get("root") or message)["channel_id"], -1):
                continue
        kept.append(event)
    return kept[::-1]


class Events:
    def __init__(self, connection: Connection, user_id: str, dispatch: Callable[[Json], bool]) -> None:
        """`dispatch` returns whether a message handler ran."""
        self._connection, self._user_id, self._dispatch = connection, user_id, dispatch
        self._cursor = Cursor(**(connection.store.load("cursor") or {}))
        self._unsaved = 0

    def start(self) -> None:
        """Returns once no later event can be missed."""
        if self._cursor.floor_ms is None:
            self._poll()

    def follow(self) -> None:
        try:
            while not self._connection.failure:
                try:
                    self._poll()
                except Exception as error:
                    self._connection.recover(error)
        finally:
            # The error handler may have called sys.exit.
            self._connection.close()
            if self._unsaved:
                self._save()

    def _poll(self) -> None:
        cursor, site = self._cursor, self._connection.nodes.site
        if is_other_site(cursor.site, site):
            cursor.leave_site()
        cursor.site = site
        query = {"pos": cursor.pos, "history": cursor.history, "wait": POLL_SECONDS}
        page = self._connection.json(Call("GET", "/events", query=query, pace=POLL, site=site))
        if page.get("replaced"):
            cursor.drop_numbers()
            if site is not None:
                # A site that was set back has lost what was at risk, and its safe position no longer shows that.
                self._connection.safe = None
                self._connection.nodes.on_site_change(time.monotonic())
        if not page["resumed"]:
            self._catch_up()
        # Before the events, whose positions are saved with it.
        cursor.history = page.get("history")
        for event in drop_before_joining(page["events"], self._user_id):
            if event.get("pos"):
                self._receive(event)
            else:
                self._dispatch(event)
        if page["pos"] != cursor.pos:
            cursor.move_to(page["pos"])
            self._save()

    def _catch_up(self) -> None:
        history = CatchUp(self._connection, self._cursor)
        if self._cursor.floor_ms is None:
            history.skip_history()
            return
        self._dispatch({"event": "resync", "reason": self._cursor.resync_reason()})
        for message in history.missed():
            self._count(self._deliver({"event": "message.created", "message": message}))

    def _receive(self, event: Json) -> None:
        fingerprint = fingerprint_of(event)
        if fingerprint in self._cursor.seen:
            return
        if event["event"] == "settings.updated":
            self._connection.refresh_sites()
        handled = self._deliver(event)
        self._cursor.move_to(event["pos"])
        if fingerprint:
            self._cursor.seen.append(fingerprint)
        self._count(handled)

    def _deliver(self, event: Json) -> bool:
        if event["event"] != "message.created":
            return self._dispatch(event)
        handled = not self._cursor.has(event["message"]) and self._dispatch(event)
        self._cursor.note(event["message"], live="pos" in event)
        return handled

    def _count(self, handled: bool) -> None:
        self._unsaved += 1
        if handled or self._unsaved >= UNSAVED_MAX:
            self._save()

    def _save(self) -> None:
        self._unsaved = 0
        self._connection.store.save("cursor", vars(self._cursor))
