"""The users. They write through any node that serves, and record each write and its answer in the model."""

from __future__ import annotations

import base64
import hashlib
import itertools
import re
import sys
import threading
import time
import uuid
from contextlib import contextmanager, suppress
from random import Random
from typing import Any, Callable, Iterator

from machine import Machine, Response
from model import File, Key, Model, Write
from report import NotYet, counts, fail_with_traceback, require, trace, until

PASSWORD = "seven quiet harbours"
OWNER = "mara"
READER = "ben"  # is added to and removed from private channels
THUMBS_UP = "%F0%9F%91%8D"
EXPIRING = "old-"  # starts the messages that expire, which only the hold has to keep
PAUSE_SECONDS = 0.3
FILE_BYTES_MIN = 40_000


class Load:
    def __init__(self, seed: int, nodes: list[Machine]) -> None:
        self.random, self.nodes, self.model = Random(f"{seed} load"), nodes, Model()
        self.serial = itertools.count(1)
        self.ids: dict[str, str] = {}  # of users, channels and messages, by name
        self.tokens: dict[str, str] = {}
        self.lock = threading.RLock()

    @property
    def token(self) -> str:
        return self.tokens[OWNER]

    def set_up(self, node: Machine) -> None:
        link = node.data / "setup-link.txt"
        until("the server has started", lambda: require(node.serves() and link.exists(), "no setup link"))
        body = {"username": OWNER, "display_name": OWNER, "password": PASSWORD, "organisation": "Lantern Works"}
        body.update(token=re.findall(r"hfs_\w+", node.read_text(link.name))[0], locale="en", time_zone="UTC")
        self.tokens[OWNER] = node.request("POST", "setup", body=body).json()["token"]
        self.accept_invitation(node, READER).json()
        filler = node.request("POST", "channels", self.token, {"kind": "private", "name": "filler"})
        self.ids["filler"] = filler.json()["channel"]["id"]
        for action in [self.create_channel, self.toggle_member, self.add_user] * 2:
            with suppress(NotYet):
                action(node)

    def write_expiring(self, node: Machine) -> None:
        for room in self.model.present("channel") * 3:
            body = {"client_id": str(uuid.uuid4()), "body": f"{EXPIRING}{next(self.serial)}."}
            node.request("POST", f"channels/{self.ids[room.name]}/messages", self.token, body).json()
            self.model.texts.append(Write(body["body"]))

    def start(self, node: Machine) -> None:
        for _ in range(8):
            with suppress(NotYet):
                self.send(node)
                self.send_file(node)
        threading.Thread(target=self.run, daemon=True).start()

    def sign_in(self, node: Machine) -> None:
        for name in (OWNER, READER):
            body = {"username": name, "password": PASSWORD, "device": "test"}
            self.tokens[name] = node.request("POST", "login", body=body).json()["token"]

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Holds the background writes. The model may be used only meanwhile."""
        with self.lock:
            yield

    def run(self) -> None:
        try:
            while True:
                time.sleep(PAUSE_SECONDS)
                with suppress(NotYet):
                    self.write_one(self.nodes)
        except Exception as error:
            fail_with_traceback("the load stopped", error)

    def write(self, count: int, nodes: list[Machine] | None = None) -> None:
        """Returns when `count` more writes are acknowledged."""
        for _ in range(count):
            until("a write is acknowledged", lambda: self.write_one(nodes or self.nodes))

    def open_channel(self, node: Machine) -> None:
        """Puts a new channel near the end of each log, where a wrong merge would repeat it."""
        with self.lock, suppress(NotYet):
            for action in (self.create_channel, self.toggle_member, self.send, self.send_file):
                action(node)

    def write_one(self, nodes: list[Machine]) -> None:
        actions: list[Callable[[Machine], None]] = [self.create_channel, self.add_user, self.revoke]
        actions += [self.send] * 10 + [self.send_file, self.edit, self.delete, self.toggle_reaction] * 5
        actions += [self.toggle_member] * 3
        with self.lock:
            node = next((node for node in sorted(nodes, key=lambda _: self.random.random()) if node.serves()), None)
            if node is None:
                raise NotYet("no node serves")
            self.random.choice(actions)(node)

    def write_filler(self, node: Machine) -> None:
        """Logs enough records for a snapshot. They are not in the model."""
        messages = [{"client_id": str(uuid.uuid4()), "body": "filler"} for _ in range(42)]
        items = [{"channel_id": self.ids["filler"], "message": message} for message in messages]
        node.request("POST", "messages", self.token, {"items": items}).json()

    def record(self, action: str, node: Machine, response: Response, changes: dict[Key, str | None]) -> Any:
        """A refused write (4xx) must have no effect. Without an answer, or with a 5xx, its effect is unknown."""
        refused = 400 <= response.status < 500
        counts[f"write {action if response.ok else '(refused)' if refused else '(unanswered)'}"] += 1
        if response.ok and not response.position:
            # Only a cluster sends the position. The status gives an upper bound.
            status = node.request("GET", "admin/status")
            response.position = status.json()["applied_index"] if status.ok else sys.maxsize
        for key, value in changes.items():
            trace(f"  {node} {action} {'/'.join(key)} = {value}: {response.status} at {response.position}")
            if not refused:
                self.model.history(key).append(Write(value, certain=response.ok, position=response.position))
                if key.kind == "message":
                    self.model.texts.append(self.model.history(key)[-1])
        return response.json()

    def pick(self, kind: str) -> Key:
        """Often a recent item, so that a diverged tail changes what it has created."""
        keys = [key for key in self.model.present(kind) if key.name in self.ids]
        require(keys, f"no {kind} exists")
        return self.random.choice(self.random.choice([keys, keys[-5:], keys[-1:]]))

    def create_channel(self, node: Machine) -> None:
        name = f"room-{next(self.serial)}"
        response = node.request("POST", "channels", self.token, {"kind": "private", "name": name})
        self.ids[name] = self.record("channel", node, response, {Key("channel", name): "exists"})["channel"]["id"]

    def send(self, node: Machine, file: File | None = None) -> None:
        key = Key("message", str(uuid.UUID(int=self.random.getrandbits(128), version=4)), self.pick("channel").name)
        text = f"text-{next(self.serial)}."
        if file:
            self.model.files[key], file.text = file, text
        body = {"client_id": key.name, "body": text, "files": [file.upload] if file else []}
        response = node.request("POST", f"channels/{self.ids[key.channel]}/messages", self.token, body)
        self.ids[key.name] = self.record("file" if file else "send", node, response, {key: text})["id"]

    def send_file(self, node: Machine) -> None:
        size = FILE_BYTES_MIN + next(self.serial)
        content = hashlib.shake_128(str(size).encode()).digest(size)
        metadata = "filename " + base64.b64encode(f"{size}.bin".encode()).decode()
        upload = node.request("POST", "files/uploads", self.token, upload_length=size, upload_metadata=metadata).json()
        path, part = f"files/uploads/{upload['id']}", "application/offset+octet-stream"
        node.request("PATCH", path, self.token, content, upload_offset=0, content_type=part).json()
        self.send(node, File(upload["id"], content))

    def messages(self, node: Machine, channel: str) -> list[Any]:
        items: list[Any] = []
        while True:
            after = items[-1]["seq"] if items else 0
            page = node.get(f"channels/{channel}/messages?limit=200&after={after}", self.token)
            items += page["items"]
            if not page["has_after"]:
                return items

    def locate(self, node: Machine, key: Key) -> tuple[str, str]:
        """The path and version of a message, if this node shows its latest text. A merge changes both."""
        channel, text = self.ids[key.channel], self.model.history(key)[-1].value
        for message in self.messages(node, channel):
            if message["id"] == self.ids[key.name] and message.get("body") == text:
                return f"channels/{channel}/messages/{message['seq']}", f'"{message["version"]}"'
        raise NotYet(f"{node} does not show {text}")

    def edit(self, node: Machine) -> None:
        key, text = self.pick("message"), f"edit-{next(self.serial)}."
        path, version = self.locate(node, key)
        self.record(
            "edit", node, node.request("PATCH", path, self.token, {"body": text}, if_match=version), {key: text}
        )

    def delete(self, node: Machine, key: Key | None = None) -> None:
        key = key or self.pick("message")
        path, version = self.locate(node, key)
        self.record("delete", node, node.request("DELETE", path, self.token, if_match=version), {key: None})

    def toggle(self, node: Machine, key: Key, path: str) -> None:
        # These have no version, so changes on both sides of a split would have no defined order.
        last = self.model.history(key)[-1]
        require(last.verified, "changed since the last check")
        if last.value:
            self.record(f"remove {key.kind}", node, node.request("DELETE", path, self.token), {key: None})
        else:
            self.record(f"add {key.kind}", node, node.request("PUT", path, self.token, {}), {key: "exists"})

    def toggle_reaction(self, node: Machine) -> None:
        message = self.pick(self.random.choice(["message", "message", "reaction"]))._replace(kind="message")
        require(message in self.model.present("message"), "the message may be deleted")
        self.toggle(node, message._replace(kind="reaction"), f"{self.locate(node, message)[0]}/reactions/{THUMBS_UP}")

    def toggle_member(self, node: Machine) -> None:
        channel = self.pick("channel").name
        self.toggle(node, Key("member", READER, channel), f"channels/{self.ids[channel]}/members/{self.ids[READER]}")

    def accept_invitation(self, node: Machine, name: str) -> Response:
        invitation = node.request("POST", "invites", self.token, {"role": "member"}).json()["token"]
        body = {"token": invitation, "username": name, "display_name": name, "password": PASSWORD}
        response = node.request("POST", "invites/accept", body=body)
        if response.ok:
            self.ids[name], self.tokens[name] = response.json()["user"]["id"], response.json()["token"]
        return response

    def add_user(self, node: Machine) -> None:
        name = f"user-{next(self.serial)}"
        changes: dict[Key, str | None] = {Key("user", name): "enabled", Key("session", name): "valid"}
        self.record("user", node, self.accept_invitation(node, name), changes)

    def revoke(self, node: Machine) -> None:
        session = self.pick("session")
        if self.random.random() < 0.5:
            self.record("sign out", node, node.request("POST", "logout", self.tokens[session.name]), {session: None})
            return
        path = f"users/{self.ids[session.name]}"
        version = f'"{node.get(path, self.token)["version"]}"'
        response = node.request("PATCH", path, self.token, {"disabled": True}, if_match=version)
        self.record("disable", node, response, {session: None, Key("user", session.name): "disabled"})
