"""Handles each press in the bot's queue once. See "Presses" in DESIGN.md."""

from __future__ import annotations

import json
import threading
from contextlib import suppress
from typing import Callable, List, cast
from urllib.parse import quote

from ._connection import Call, Connection, is_temporary
from ._outbox import Outbox
from .errors import ApiError, has_code
from .records import Json, Press, encode

RESULTS_MAX = 1_000
WAKE_EVENTS = ("press.created", "resync", "channel.created")
COMPLETION_FIELDS = {"outcome", "notice", "body", "actions"}
NOT_UPDATED = "The bot handled this, but could not update the message."
NOT_UPDATED_ZH = "机器人已处理，但未能更新这条消息。"


def fallbacks_of(press: Press, completion: Json) -> list[Json]:
    """The completion, and what to try if the server refuses it. The outcome stays, because the handler did run."""
    attempts = [completion]
    bare = {"outcome": completion["outcome"] if completion.get("outcome") in ("failed", "superseded") else "done"}
    update = {name: completion[name] for name in ("body", "actions") if name in completion}
    if update:
        attempts.append({**bare, **update})
    if update and bare["outcome"] == "done":
        bare["notice"] = NOT_UPDATED_ZH if press["user"].get("locale") == "zh-CN" else NOT_UPDATED
    if isinstance(update.get("actions"), dict) and update["actions"].get("buttons") == []:
        attempts.append({**bare, "actions": {"buttons": []}})
    return [*attempts, bare]


class Presses:
    def __init__(
        self, connection: Connection, outbox: Outbox, turn: threading.Lock, handle: Callable[[Press], object]
    ) -> None:
        """`turn` is held while any handler runs."""
        self._connection, self._outbox, self._turn, self._handle = connection, outbox, turn, handle
        self._lock = threading.Lock()
        self._due = self._running = False
        self._results: dict[int, Json] = {}
        while result := connection.store.load(f"press-{len(self._results)}"):
            self._results[len(self._results)] = result

    def fetch(self) -> list[Press]:
        try:
            return cast(List[Press], self._connection.json(Call("GET", "/presses"))["items"])
        except ApiError as error:
            if error.status == 404:
                raise ApiError("unsupported", "Buttons need a server of version 0.3 or later.", 404) from error
            raise

    def wake(self) -> None:
        with self._lock:
            self._due = True
            if not self._running:
                self._running = True
                threading.Thread(target=self._work, name="holdfast-presses", daemon=True).start()

    def _work(self) -> None:
        while True:
            with self._lock:
                if self._connection.failure or not self._due:
                    self._running = False
                    return
                self._due = False
            try:
                self._drain()
            except Exception as error:
                if has_code(error, "unsupported"):
                    self._connection.report(error)
                else:
                    self._due = True
                    self._connection.recover(error)
            except SystemExit:
                self._connection.close()

    def _drain(self) -> None:
        tried: set[str] = set()
        while True:
            # Any handler may change a message, so each press is fetched in its own turn.
            with self._turn:
                site, listed = self._connection.nodes.site, self.fetch()
                # A press that cannot be completed waits for the next wake-up.
                tried &= {press["id"] for press in listed}
                press = next((press for press in listed if press["id"] not in tried), None)
                if not press:
                    return
                completion = self._decide(press)
            tried.add(press["id"])
            self._complete(press, completion, site)

    def _decide(self, press: Press) -> Json:
        if press["superseded"]:
            return {"outcome": "superseded"}
        for result in self._results.values():
            if result["id"] == press["id"]:
                return cast(Json, result["completion"])
        number = max((result["number"] + 1 for result in self._results.values()), default=0)
        completion = self._run_handler(press)
        result = {"number": number, "id": press["id"], "completion": completion}
        self._results[number % RESULTS_MAX] = result
        self._connection.store.save(f"press-{number % RESULTS_MAX}", result)
        return completion

    def _run_handler(self, press: Press) -> Json:
        self._connection.check_open()
        try:
            value = self._handle(press)
        except Exception as error:
            # A press that was interrupted by `close` comes again at the next start.
            self._connection.check_open()
            self._connection.report(error)
            return {"outcome": "failed"}
        if isinstance(value, dict) and ("actions" in value or value.keys() <= COMPLETION_FIELDS):
            with suppress(TypeError, ValueError):
                return cast(Json, json.loads(encode(value)))
        if value is not None:
            detail = "A press handler returns nothing, or JSON with only outcome, notice, body and actions."
            self._connection.report(ApiError("invalid_completion", detail))
        return {}

    def _complete(self, press: Press, completion: Json, site: int | None) -> None:
        path = f"/presses/{quote(press['id'], safe='')}/complete"
        for attempt in fallbacks_of(press, completion):
            try:
                self._connection.send(Call("POST", path, attempt, repeatable=True, site=site))
                self._outbox.note_update(press["message"], attempt)
                return
            except ApiError as error:
                if error.code == "press_not_found":
                    return
                if error.status in (0, 401) or is_temporary(error):
                    raise
                if attempt is completion:
                    self._connection.report(error)
