"""What an owner and a member read through the API, and how that differs between two moments."""

from __future__ import annotations

import hashlib
import re
from typing import Any, Dict, Iterator, Tuple

from machine import Response
from report import Failure, NotYet, require

from client import SEARCH_WORD, Team, User
from container import Container
from contract import Contract

View = Dict[Tuple[str, str], Any]  # by reader and path

PERSONAL = """me me/away-reply me/notices me/sessions me/sidebar me/sign-in me/unread drafts planned saved mentions
    threads threads/followed files files/usage statuses commands ai staff staff/departments channels/browse"""
ADMINISTRATIVE = """settings settings/addresses settings/cards settings/chat settings/files settings/files/usage
    settings/welcome invites bots apps webhooks outgoing moderation reports reports?decided=true admin/ai
    admin/assistants admin/desks admin/backups/settings admin/feed/settings admin/mail admin/phones admin/syslog
    admin/second-factor"""
OF_MANAGED_CHANNEL = "members pins threads suspensions keyword-replies replies ai"
SEARCHES = [SEARCH_WORD, "%E5%80%BC%E7%8F%AD"]
FILE_USAGE = "settings/files/usage"
# Fields that change without a write by these users.
VOLATILE = {"pos", "history"}
# Intended differences from a release. Since 0.2.0, admins do not see the names of others' private channels.
CHANGED_SINCE = {"0.1.0": [r"settings/files/usage'\) channels", r"audit\?.* name: .*'(room-\d+|filler)'"]}
# A release sees a desktop companion as an expired session, so that its secret cannot sign in.
COMPANION = r"me/sessions'\) items\[\d+\] expires_ms: (1, then 253402300799000|253402300799000, then 1)$"


class Reader:
    def __init__(self, node: Container, contract: Contract, user: User, view: View) -> None:
        self.node, self.contract, self.user, self.view = node, contract, user, view

    def get(self, path: str) -> Response:
        response = self.node.request("GET", path, self.user.token)
        if not response.ok:
            raise (NotYet if response.status in (0, 503) else Failure)(f"{self.node}: GET {path}: {response}")
        return response

    def read(self, path: str) -> Any:
        """Reads all pages, and keeps the fields that the contract has. Returns the items of a list."""
        name = self.contract.find("GET", path)
        if not name:
            return []
        page = body = self.get(path).json()
        while page.get("next_cursor") or page.get("has_before"):
            key = "before" if "has_before" in page or name == "GET search" else "cursor"
            cursor = page.pop("next_cursor", None) or page["items"][0]["seq"]
            page = self.get(f"{path}{'&' if '?' in path else '?'}{key}={cursor}").json()
            body["items"] += page["items"]
        if name == "GET search":
            require(body.pop("index")["complete"] and body["items"], f"{self.node}: {path} is incomplete")
        description = self.contract.operations[name]["responses"]["200"]
        self.view[self.user.name, path] = self.contract.known_part(body, description)
        return body.get("items", [])

    def read_all(self, paths: str, prefix: str = "") -> None:
        for path in paths.split():
            self.read(prefix + path)

    def download(self, path: str) -> None:
        self.view[self.user.name, path] = hashlib.sha256(self.get(path).content).hexdigest()

    def read_picture(self, owner: Any) -> None:
        if owner.get("picture"):
            self.download(f"pictures/{owner['id']}/{owner['picture']}")

    def read_messages(self, channel: str) -> None:
        for message in self.read(f"channels/{channel}/messages?limit=200"):
            path = f"channels/{channel}/messages/{message['seq']}"
            for file in message.get("files", []):
                self.download(f"{path}/files/{file['id']}")
            for field, detail in (("edited_ms", "earlier"), ("reactions", "reactions"), ("transcript", "transcript")):
                if message.get(field) and not message.get("deleted_ms"):
                    self.read(f"{path}/{detail}")
            if message.get("thread"):
                self.read_messages(message["thread"]["id"])

    def read_chat(self) -> None:
        for word in SEARCHES:
            self.read(f"search?q={word}")
        self.read_all(PERSONAL)
        for entry in self.read("channels"):
            channel = entry["channel"]
            self.read_messages(channel["id"])
            self.read_picture(channel)
            if entry["member"]["role"] == "manager":
                self.read_all(OF_MANAGED_CHANNEL, f"channels/{channel['id']}/")

    def read_console(self, until_ms: int) -> None:
        self.read_all(ADMINISTRATIVE)
        self.read(f"audit?limit=200&to_ms={until_ms}")
        for user in self.read("users?limit=200"):
            self.read_picture(user)
            if user["role"] != "bot":
                self.read_all("card sign-in", f"users/{user['id']}/")


def read(node: Container, contract: Contract, team: Team, until_ms: int) -> View:
    """An update adds audit records, so only those until `until_ms` are read."""
    view: View = {}
    for user in (team.owner, team.ann):
        Reader(node, contract, user, view).read_chat()
    Reader(node, contract, team.owner, view).read_console(until_ms)
    return view


def expect_files_of(first: View, second: View) -> None:
    """Once both sites have accepted, they exchange their preserved evidence. The second then stores the same files as
    the first, which has had all writes. Evidence counts only in the total, not for a user or a channel."""
    for key in first:
        if key[1] == FILE_USAGE:
            second[key]["all"] = first[key]["all"]


def require_files(node: Container, team: Team, view: View) -> None:
    stored, expected = node.get(FILE_USAGE, team.owner.token)["all"], view[team.owner.name, FILE_USAGE]["all"]
    require(stored == expected, f"{node} stores {stored}, not {expected}")


def compare(before: View, after: View, release: str) -> list[str]:
    intended = [COMPANION, *CHANGED_SINCE.get(release, [])]
    return [line for line in differences(before, after) if not any(re.search(it, line) for it in intended)]


def differences(before: Any, after: Any, where: str = "") -> Iterator[str]:
    if isinstance(before, dict) and isinstance(after, dict):
        for key in {**before, **after}:
            if key not in VOLATILE:
                yield from differences(before.get(key), after.get(key), f"{where} {key}")
    elif isinstance(before, list) and isinstance(after, list):
        if len(before) == len(after):
            for index, item in enumerate(before):
                yield from differences(item, after[index], f"{where}[{index}]")
        else:
            lost, added = [it for it in before if it not in after], [it for it in after if it not in before]
            yield f"{where}: {len(before)} items, then {len(after)}; lost {lost!s:.400}; added {added!s:.400}"
    elif before != after:
        yield f"{where}: {before!r:.200}, then {after!r:.200}"
