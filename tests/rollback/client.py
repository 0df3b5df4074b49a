"""The API as the features use it. Every request succeeds, is unavailable for a permitted reason, or fails the test."""

from __future__ import annotations

import base64
import itertools
import json
import uuid
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass, field
from random import Random
from typing import Any, Iterator

from load import PASSWORD
from report import Failure, trace

from container import Container
from contract import Contract

# A feature's operations in order. At each `yield`, other features may run or the version may change.
Steps = Iterator[None]
SEARCH_WORD = "lantern"


class Unavailable(Exception):
    """The old version lacks the operation, or the new one refuses it until the update is accepted."""


# For operations that the rest of a feature does not depend on.
if_available = suppress(Unavailable)


@dataclass
class Phase:
    kind: str  # old, held, partly accepted (at one site of two) or accepted
    node: Container
    contract: Contract
    succeeded: Counter[str] = field(default_factory=Counter)
    pending: Counter[str] = field(default_factory=Counter)


@dataclass
class User:
    team: Team
    token: str = ""
    id: str = ""
    name: str = ""

    def request(self, method: str, path: str, body: Any, version: int | None = None, **headers: object) -> Any:
        """Without `version`, an operation that needs one reads it from the same path."""
        phase = self.team.phase
        contract, name = phase.contract, phase.contract.find(method, path)
        if not name:
            raise (Unavailable if phase.kind == "old" else Failure)(f"the API lacks {method} {path}")
        if phase.kind == "old" and contract.known_part(body, contract.operations[name].get("requestBody", {})) != body:
            raise Unavailable(f"{name} lacks a field of {body}")
        if "requestBody" not in contract.operations[name]:
            # The server may close a connection with an unread body.
            body = None
        if contract.needs_version(name):
            headers["if_match"] = f'"{self.get(path)["version"] if version is None else version}"'
        response = phase.node.request(method, path, self.token, body, **headers)
        shown = f"{method} {path} {str(body)[:200]}: {response.status} {response.content[:400]!r}"
        trace(f"  {phase.node} {self.name} {shown}")
        if b'"upgrade_pending"' in response.content and method != "GET":
            phase.pending[name] += 1
            raise (Unavailable if phase.kind == "held" else Failure)(shown)
        if b'site_too_old"' in response.content and phase.kind == "partly accepted":
            raise Unavailable(shown)
        if not response.ok:
            raise Failure(shown)
        phase.succeeded[name] += 1
        return json.loads(response.content) if response.content[:1] == b"{" else response.content

    def get(self, path: str) -> Any:
        return self.request("GET", path, None)

    def post(self, path: str, /, **body: object) -> Any:
        return self.request("POST", path, body)

    def put(self, path: str, version: int | None = None, /, **body: object) -> Any:
        return self.request("PUT", path, body, version)

    def patch(self, path: str, version: int | None = None, /, **body: object) -> Any:
        return self.request("PATCH", path, body, version)

    def delete(self, path: str) -> Any:
        return self.request("DELETE", path, None)

    def send(self, channel: str, **fields: object) -> Any:
        """Returns the message, with its `path` added."""
        body = {"client_id": str(uuid.uuid4()), "body": self.team.text(), **fields}
        message = self.post(f"channels/{channel}/messages", **body)
        return {**message, "path": f"channels/{channel}/messages/{message['seq']}"}

    def start_upload(self, name: str, size: int) -> str:
        metadata = "filename " + base64.b64encode(name.encode()).decode()
        return str(self.request("POST", "files/uploads", None, upload_length=size, upload_metadata=metadata)["id"])

    def upload(self, name: str, content: bytes) -> str:
        upload, kind = self.start_upload(name, len(content)), "application/offset+octet-stream"
        self.request("PATCH", f"files/uploads/{upload}", content, upload_offset=0, content_type=kind)
        return upload


class Team:
    """An owner and two members, who share a channel."""

    def __init__(self, seed: int, phase: Phase, founder_token: str, receiver: str) -> None:
        self.random, self.serial, self.phase = Random(f"{seed} features"), itertools.count(1), phase
        self.receiver = receiver  # the host and port that answer webhooks
        self.anonymous, founder = User(self), User(self, founder_token)
        self.owner = founder
        self.requesters: dict[str, User] = {}
        self.owner, self.ann, self.bob = self.add_user(), self.add_user(), self.add_user()
        founder.patch(f"users/{self.owner.id}", role="owner")
        self.owner.patch("settings/addresses", allowed=[receiver])
        self.lobby = self.add_channel("public")

    def name(self, prefix: str) -> str:
        return f"{prefix}{next(self.serial)}"

    def text(self) -> str:
        words = self.random.sample(["harbour", "**tide**", "`rope`", "值班表", "Überfahrt", "🌊", "anchor"], 3)
        return " ".join([SEARCH_WORD, self.name("note"), *words])

    def flag(self) -> bool:
        return self.random.random() < 0.5

    def add_user(self) -> User:
        name, token = self.name("person"), self.owner.post("invites", role="member")["token"]
        session = self.anonymous.post(
            "invites/accept", token=token, username=name, display_name=name, password=PASSWORD
        )
        return User(self, session["token"], session["user"]["id"], name)

    def requester(self, subject: str) -> User:
        """An owner for one subject of approval requests, because 0.3.0 allows each admin only 20 in three days."""
        if subject not in self.requesters:
            user = self.add_user()
            self.owner.patch(f"users/{user.id}", role="owner")
            self.requesters[subject] = user
        return self.requesters[subject]

    def add_channel(self, kind: str = "") -> str:
        kind, members = kind or self.random.choice(["public", "private"]), [self.ann.id, self.bob.id]
        return str(self.owner.post("channels", kind=kind, name=self.name("topic"), member_ids=members)["channel"]["id"])
