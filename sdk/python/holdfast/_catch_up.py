"""Finds missed messages in the history when the server cannot replay its events."""

from __future__ import annotations

from typing import Any, Iterator

from ._connection import Call, Connection
from ._cursor import Cursor
from .errors import ApiError
from .records import Json, Message

PAGE_ITEMS = 200


class CatchUp:
    def __init__(self, connection: Connection, cursor: Cursor) -> None:
        self._connection, self._cursor = connection, cursor

    def skip_history(self) -> None:
        """Marks everything that exists now as old, by the server's clock."""
        channels = [entry["channel"] for entry in self._fetch("/channels")["items"]]
        ms = max((channel["last_ms"] for channel in channels), default=0)
        for channel in channels:
            self._cursor.marks[channel["id"]] = (channel["last_seq"], channel["last_ms"])
            if channel["last_seq"]:
                ms = max((thread["last_ms"] for thread in self._threads(channel["id"], ms)), default=ms)
        self._cursor.floor_ms = self._cursor.recent_floor_ms = ms

    def missed(self) -> Iterator[Message]:
        for entry in self._fetch("/channels")["items"]:
            channel = entry["channel"]
            joined_ms = entry["member"]["joined_ms"]
            floor_ms = max(self._cursor.floor_ms or 0, joined_ms - 1)
            # A mark may be from an earlier membership.
            yield from (one for one in self._with_threads(channel, floor_ms) if one["created_ms"] >= joined_ms)

    def _with_threads(self, channel: Json, floor_ms: int) -> Iterator[Message]:
        yield from self._messages(channel["id"], channel, floor_ms)
        for thread in self._threads(channel["id"], floor_ms):
            yield from self._messages(thread["thread_id"], thread, floor_ms)

    def _threads(self, channel_id: str, after_ms: int) -> Iterator[Json]:
        cursor = None
        while True:
            page = self._fetch(f"/channels/{channel_id}/threads", after_ms=after_ms, cursor=cursor, limit=PAGE_ITEMS)
            yield from page["items"]
            if not (cursor := page.get("next_cursor")):
                return

    def _messages(self, channel_id: str, latest: Json, floor_ms: int) -> Iterator[Message]:
        path = f"/channels/{channel_id}/messages"
        mark = self._cursor.marks.get(channel_id)
        after, since_ms = mark or (latest["last_seq"], floor_ms)
        after = min(after, latest["last_seq"])
        # Goes back to the first new message. With a mark, there is one before it only after a restore.
        while after > 0 and latest["last_ms"] > since_ms:
            items = self._fetch(path, before=after + 1, limit=PAGE_ITEMS)["items"]
            first = next((message for message in items if message["created_ms"] > since_ms), None)
            if not first:
                break
            after = first["seq"] - 1
        while after < latest["last_seq"]:
            items = self._fetch(path, after=after, limit=PAGE_ITEMS)["items"]
            yield from (message for message in items if mark or message["created_ms"] > floor_ms)
            after = items[-1]["seq"] if items else latest["last_seq"]

    def _fetch(self, path: str, **query: object) -> Any:
        try:
            return self._connection.json(Call("GET", path, query=query, site=self._cursor.site))
        except ApiError as error:
            if error.code in ("channel_not_found", "not_a_member", "suspended"):
                return {"items": []}
            raise
