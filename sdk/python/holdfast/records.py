"""The server's records are plain dictionaries, passed on unchanged."""

from __future__ import annotations

import json
from typing import Any, Dict, TypedDict

Json = Dict[str, Any]


class Message(TypedDict, total=False):
    """The main fields of a message. For a reply in a thread, `channel_id` is the id of the thread."""

    id: str
    channel_id: str
    seq: int
    sender_id: str
    client_id: str
    body: str
    version: int
    created_ms: int
    edited_ms: int | None
    deleted_ms: int | None
    data: Json
    files: list[Json]
    mentions: list[Json]
    reactions: list[Json]
    quote: Json
    root: Json
    thread: Json
    copy_of: Json


class Press(TypedDict):
    """A press of a button. `values` are the form's entries by field id, and `message` is as it is now."""

    id: str
    button_id: str
    values: dict[str, str]
    user: Json
    message: Message
    created_ms: int
    message_changed: bool
    superseded: bool


def origin_of(message: Message) -> str:
    """Identifies a message at every site. Messages that the server writes may have no client id."""
    client_id = message.get("client_id") or ""
    return f"{message['sender_id']}:{client_id if client_id.strip('0-') else message['id']}"


def encode(value: object) -> str:
    return json.dumps(value, separators=(",", ":"), allow_nan=False)
