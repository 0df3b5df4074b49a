"""Compares what each node shows through the API with the model. The load must be paused meanwhile."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from load import EXPIRING, OWNER, READER, Load
from machine import Machine
from model import Key, Model
from report import Failure, NotYet, counts, fail, require, until

CONVERGENCE_SECONDS = 30


@dataclass
class View:
    values: dict[Key, str] = field(default_factory=dict)
    messages: dict[Key, Any] = field(default_factory=dict)

    def order(self) -> dict[Key, int]:
        return {key: message["seq"] for key, message in self.messages.items()}

    def shows(self, key: Key) -> bool:
        """Reactions are hidden with their message, and return if it is restored."""
        return key.kind != "reaction" or key._replace(kind="message") in self.values


def is_permitted(node: Machine, path: str, token: str, refusal: int) -> bool:
    response = node.request("GET", path, token)
    require(response.status in (200, refusal), f"{node}: GET {path}: {response.status}")
    return response.ok


def read_channel(load: Load, node: Machine, channel: Any, view: View) -> None:
    name = channel["name"]
    view.values[Key("channel", name)] = "exists"
    # If its creation was not answered, this is the only source of its ID.
    load.ids.setdefault(name, channel["id"])
    if is_permitted(node, f"channels/{channel['id']}/messages?limit=1", load.tokens[READER], 404):
        view.values[Key("member", READER, name)] = "exists"
    for message in load.messages(node, channel["id"]):
        if message.get("deleted_ms") and not message.get("body") and not message.get("files"):
            continue
        if message["body"].startswith(EXPIRING):
            continue
        key = Key("message", message["client_id"], name)
        view.values[key] = message["body"] + (" (twice)" if key in view.values else "")
        if load.ids.setdefault(key.name, message["id"]) != message["id"]:
            view.values[key] += " (with another ID)"
        view.messages[key] = message
        if message.get("reactions"):
            tally = [reaction["count"] for reaction in message["reactions"]]
            view.values[key._replace(kind="reaction")] = "exists" if tally == [1] else f"counts {tally}"


def read(load: Load, node: Machine) -> View:
    view = View()
    for entry in node.get("channels", load.token)["items"]:
        if entry["channel"]["name"].startswith("room-"):
            read_channel(load, node, entry["channel"], view)
    for user in node.get("users?limit=200", load.token)["items"]:
        if user["username"] not in (OWNER, READER):
            view.values[Key("user", user["username"])] = "disabled" if user.get("disabled") else "enabled"
    for name, token in load.tokens.items():
        if name not in (OWNER, READER) and is_permitted(node, "me", token, 401):
            view.values[Key("session", name)] = "valid"
    return view


def differences(model: Model, view: View, may_lag: bool) -> str:
    """A node that lags may lack the writes since the last check, but nothing older."""
    found = []
    for key in filter(view.shows, {**model.writes, **view.values}):
        allowed = [write.value for write in (model.history(key) if may_lag else model.allowed(key))]
        if view.values.get(key) not in allowed:
            found.append(f"{'/'.join(key)} is {view.values.get(key)}, expected {' or '.join(map(str, allowed))}")
    return f"{len(found)} wrong: {'; '.join(found[:5])}" if found else ""


def check_files(load: Load, views: dict[Machine, View], everywhere: bool) -> None:
    """A download leaves a cached copy, which would hide a later loss. So a node that has the file is preferred."""
    stored, unreadable = {node: node.blobs() for node in views}, []
    for key, file in load.model.files.items():
        holders = [node for node in views if len(file.content) in stored[node]]
        for node in views if everywhere or not holders else holders:
            if message := views[node].messages.get(key):
                require(message.get("files"), f"LOST FILES: {message['body']} has no file on {node}")
                path = f"channels/{message['channel_id']}/messages/{message['seq']}/files/{message['files'][0]['id']}"
                response = node.request("GET", path, load.token)
                if response.ok and response.content != file.content:
                    raise Failure(f"CHANGED FILE: {node} returns other bytes for {len(file.content)}.bin")
                if not response.ok:
                    unreadable.append(f"{len(file.content)}.bin of {message['body']} on {node}: {response.status}")
    require(not unreadable, f"LOST FILES: {len(unreadable)} downloads fail: {'; '.join(unreadable[:5])}")


def check(load: Load, nodes: list[Machine], everywhere: bool = False) -> None:
    """Waits only for writes since the last check. Any other difference fails at once."""

    def compare() -> View:
        views = {node: read(load, node) for node in nodes}
        first = views[nodes[0]]
        for node, view in views.items():
            if wrong := differences(load.model, view, may_lag=True):
                raise Failure(f"REWRITTEN HISTORY on {node}: {wrong}")
            wrong = differences(load.model, view, may_lag=False)
            require(not wrong, f"LOST WRITES on {node}: {wrong}")
            require((view.values, view.order()) == (first.values, first.order()), f"{node} and {nodes[0]} differ")
        check_files(load, views, everywhere)
        return first

    view = until("all nodes show the model", compare, CONVERGENCE_SECONDS)
    for key in filter(view.shows, list(load.model.writes)):
        load.model.verify(key, view.values.get(key))
    counts["check node"] += len(nodes)


def check_restarted(load: Load, node: Machine) -> None:
    """A node may refuse reads after a restart, but must not show less than at the last check."""
    with suppress(NotYet):
        if wrong := differences(load.model, read(load, node), may_lag=True):
            fail(f"OLDER STATE on {node} after its restart: {wrong}")
        counts["check restarted node"] += 1
