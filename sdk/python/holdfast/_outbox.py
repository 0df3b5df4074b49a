"""Sends messages once and in order, with one batch in flight. See "Outbox" in DESIGN.md."""

from __future__ import annotations

import json
import threading
import time
import uuid
from collections import deque
from concurrent.futures import Future
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ._connection import Call, Connection
from ._nodes import is_other_site
from ._process import current_process
from .errors import ApiError, from_problem
from .records import Json, Message, encode

QUEUE_MAX = 10_000
BATCH_ITEMS_MAX = 64
BATCH_BYTES_MAX = 120_000
# The last minute is resent even if it is safe, because the client may have moved to a third site.
RESEND_SECONDS = 60
RESEND_SECONDS_MAX = 7 * 86_400
# With one batch, these are the 256 sends that the server deduplicates.
RESEND_MAX = 192


# Python 3.8 cannot subscript it.
if TYPE_CHECKING:
    MessageFuture = Future[Message]
else:
    MessageFuture = Future


class SendFuture(MessageFuture):
    """Refuses to wait in a forked child, where nothing would complete it."""

    def __init__(self) -> None:
        super().__init__()
        self._process = current_process()

    def result(self, timeout: float | None = None) -> Message:
        self._check_process()
        return super().result(timeout)

    def exception(self, timeout: float | None = None) -> BaseException | None:
        self._check_process()
        return super().exception(timeout)

    def _check_process(self) -> None:
        if self._process != current_process():
            raise ApiError("forked", "This message was queued before the fork. The parent process sends it.")


@dataclass
class Entry:
    item: Json
    # The number in its storage key; None in a resend.
    index: int | None = None
    future: Future[Message] | None = None
    # In a resend that the server may no longer deduplicate: the original's id, to look for first.
    original_id: str | None = None


@dataclass
class Sent:
    """A message that `site` has acknowledged."""

    item: Json
    site: int | None
    id: str
    created_ms: int
    at: float


class Outbox:
    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._lock = threading.RLock()
        self._queue: list[Entry] = []
        self._sent: deque[Sent] = deque(maxlen=RESEND_MAX)
        self._site = connection.nodes.site
        self._lost_at: float | None = None
        self._running = False
        # This many entries go one by one, to find the one that made its batch invalid.
        self._suspects = 0
        self._tail: int = connection.store.load("outbox") or 0
        while item := connection.store.load(f"outbox-{self._tail}"):
            self._queue.append(Entry(item, self._tail))
            self._tail += 1
        connection.nodes.on_site_change = self._change_site
        self._refusal: ApiError | None = None
        self._first_new = self._tail
        connection.on_wrong_user = self._discard_new

    def add(self, channel_id: str, fields: Json) -> Future[Message]:
        message = {**fields, "client_id": fields.get("client_id") or str(uuid.uuid4())}
        text = encode({"channel_id": channel_id, "message": message, "site": self._connection.nodes.site})
        if len(text) > BATCH_BYTES_MAX:
            raise ApiError("body_too_large", status=413)
        item = json.loads(text)
        future: Future[Message] = SendFuture()
        future.set_running_or_notify_cancel()
        with self._lock:
            self._connection.check_open()
            if self._refusal:
                raise self._refusal
            if len(self._queue) >= QUEUE_MAX:
                raise ApiError("outbox_full")
            self._connection.store.save(f"outbox-{self._tail}", item)
            self._queue.append(Entry(item, self._tail, future))
            self._tail += 1
            self.wake()
        return future

    def note_change(self, message: Message) -> Message:
        """A resend must not bring back a text that this client has since edited or deleted."""
        with self._lock:
            for sent in [sent for sent in self._sent if sent.id == message["id"]]:
                sent.item["message"]["body"] = message["body"]
                if message.get("deleted_ms"):
                    self._sent.remove(sent)
        return message

    def note_update(self, message: Message, update: Json) -> None:
        """A resend must not bring back buttons that were replaced."""
        with self._lock:
            for fields in [sent.item["message"] for sent in self._sent if sent.id == message["id"]]:
                fields.update({name: update[name] for name in ("body", "actions") if update.get(name) is not None})
                if not (fields.get("actions") or {}).get("buttons"):
                    fields.pop("actions", None)

    def wake(self) -> None:
        with self._lock:
            if not self._running:
                self._running = True
                threading.Thread(target=self._drain, name="holdfast-outbox", daemon=True).start()

    def _discard_new(self, error: ApiError) -> None:
        """The storage's user must not send what another user has queued."""
        with self._lock:
            self._refusal = error
            while self._tail > self._first_new:
                self._tail -= 1
                self._connection.store.remove(f"outbox-{self._tail}")

    def _change_site(self, lost_at: float) -> None:
        with self._lock:
            self._site, self._lost_at = self._connection.nodes.site, lost_at
            self.wake()

    def _drain(self) -> None:
        while True:
            with self._lock:
                if self._lost_at is not None:
                    self._queue_resends(self._lost_at)
                    self._lost_at = None
                if self._connection.failure or not self._queue:
                    unsent, self._queue, self._running = self._queue, [], False
                    break
                if self._site is None:
                    self._site = self._connection.nodes.site
                batch, site = self._queue[: 1 if self._suspects else BATCH_ITEMS_MAX], self._site
                unsure = next((entry for entry in batch if entry.original_id), None)
            try:
                if unsure:
                    self._drop_if_present(unsure, site)
                else:
                    self._settle(batch, self._send_batch(batch, site), site)
            except Exception as error:
                self._connection.recover(error)
        for entry in unsent:
            if entry.future:
                entry.future.set_exception(self._connection.failure)

    def _queue_resends(self, lost_at: float) -> None:
        safe = self._connection.safe
        while self._sent:
            sent = self._sent.pop()
            is_safe = safe and safe["site"] == sent.site and sent.created_ms < safe["before_ms"]
            if sent.at > lost_at - RESEND_SECONDS:
                self._queue.insert(0, Entry(sent.item))
            elif not is_safe and sent.at >= lost_at - RESEND_SECONDS_MAX:
                self._queue.insert(0, Entry(sent.item, original_id=sent.id))

    def _drop_if_present(self, entry: Entry, site: int | None) -> None:
        path, query = f"/channels/{entry.item['channel_id']}/messages", {"around_id": entry.original_id, "limit": 1}
        try:
            found = self._connection.json(Call("GET", path, query=query, site=site))["items"]
            if any(message["id"] == entry.original_id for message in found):
                with self._lock:
                    self._queue.remove(entry)
        except ApiError as error:
            if error.status not in (403, 404):
                raise
        entry.original_id = None

    def _send_batch(self, batch: list[Entry], site: int | None) -> list[Message | ApiError]:
        items, size = [], 0
        for entry in batch:
            message = entry.item["message"]
            # At another site, a seq names another message.
            moved = is_other_site(entry.item["site"], site)
            size += len(encode(entry.item))
            if size > BATCH_BYTES_MAX or (moved and message.get("forward")):
                break
            if moved:
                message.pop("quote_seq", None)
                message.pop("quote_id", None)
            items.append({"channel_id": entry.item["channel_id"], "message": message})
        if not items:
            return [ApiError("site_changed")]
        try:
            results = self._connection.json(Call("POST", "/messages", {"items": items}, site=site))["items"]
        except ApiError as error:
            if error.status not in (400, 413, 422):
                raise
            if len(items) == 1:
                return [error]
            self._suspects = len(items)
            return []
        return [one.get("message") or from_problem(one["error"]["status"], one["error"]) for one in results]

    def _settle(self, batch: list[Entry], results: list[Message | ApiError], site: int | None) -> None:
        indexes = [entry.index for entry in batch[: len(results)] if entry.index is not None]
        with self._lock:
            if indexes:
                self._connection.store.save("outbox", indexes[-1] + 1)
            for index in indexes:
                self._connection.store.remove(f"outbox-{index}")
            del self._queue[: len(results)]
        self._suspects = max(0, self._suspects - len(results))
        for entry, result in zip(batch, results):
            if not isinstance(result, ApiError):
                with self._lock:
                    self._sent.append(Sent(entry.item, site, result["id"], result["created_ms"], time.monotonic()))
                if entry.future:
                    entry.future.set_result(result)
            elif entry.future:
                entry.future.set_exception(result)
            else:
                self._connection.report(result)
