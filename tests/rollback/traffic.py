"""Writes with a known outcome: the load of the random procedures, and a client that sends during every restart."""

from __future__ import annotations

import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator, Sequence

import oracle
from load import Load
from machine import Machine
from model import Key, Write
from report import Failure, NotYet, require, trace, until

from container import SHARED, Container

STATE_HASH_EVERY = 1024
PAUSE_SECONDS = 0.2
# Less than systemd waits for the gate.
SEND_SECONDS = 60
GATE_PASSED = "another server has acknowledged messages"
# A stopped server stays stopped until another one has acknowledged two messages. So a send that needs this server
# fails, however fast the restart would be.
GATE = f"""\
count() {{ stat --format %s {SHARED}/acknowledged 2>/dev/null; }}
first=$(count) || exit 0
while now=$(count) && [ "$now" -lt $((first + 2)) ]; do sleep 0.1; done
echo {GATE_PASSED}
"""


def install_gate(machine: Container) -> None:
    machine.path("/etc/gate.sh").write_text(GATE)
    folder = machine.path("/etc/systemd/system/holdfast.service.d")
    folder.mkdir(exist_ok=True)
    (folder / "gate.conf").write_text("[Service]\nExecStartPre=/bin/sh /etc/gate.sh\n")
    machine.shell("systemctl daemon-reload")


class Traffic(Load):
    def run(self) -> None:
        """There are no background writes, except within `sending`."""

    def send_with_failover(self, nodes: Sequence[Machine]) -> None:
        """Like any client, it repeats an unanswered send with the same client ID. A refusal is a failure."""
        key, text = Key("message", str(uuid.uuid4()), self.pick("channel").name), f"text-{next(self.serial)}."
        path, body = f"channels/{self.ids[key.channel]}/messages", {"client_id": key.name, "body": text}

        def attempt() -> None:
            for node in self.random.sample(nodes, len(nodes)):
                response = node.request("POST", path, self.token, body)
                if response.ok:
                    return
                trace(f"  {node} send: {response.status} {response.content!r}")
                if response.status not in (0, 503):
                    raise Failure(f"FAILED SEND on {node}: {response.status} {response.content!r}")
            raise NotYet("FAILED SEND on every node")

        until("a send is acknowledged", attempt, SEND_SECONDS if len(nodes) > 1 else 10 * SEND_SECONDS)
        self.model.history(key).append(Write(text))

    @contextmanager
    def sending(self, nodes: Sequence[Machine], shared: Path) -> Iterator[None]:
        done, counter = threading.Event(), shared / "acknowledged"

        def send() -> None:
            with counter.open("wb", buffering=0) as file:
                try:
                    while not done.wait(PAUSE_SECONDS):
                        self.send_with_failover(nodes)
                        file.write(b".")
                finally:
                    counter.unlink()

        with ThreadPoolExecutor(1) as pool:
            sender = pool.submit(send)
            try:
                yield
            finally:
                done.set()
                sender.result()
        self.send_with_failover(nodes)

    def pass_state_hash(self, node: Machine) -> None:
        """Writes until the log has another state hash, which every reader compares with its own state."""

        def send(_: int) -> None:
            body = {"client_id": str(uuid.uuid4()), "body": "filler"}
            path = f"channels/{self.ids['filler']}/messages"
            until("filler is written", lambda: node.request("POST", path, self.token, body).json())

        missing = STATE_HASH_EVERY - node.status()["applied_index"] % STATE_HASH_EVERY
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(send, range(missing + 16)))

    def wait_for_search(self, node: Machine) -> None:
        """The index follows the log in order, up to a second behind. Once it has a new message, it has all."""
        marker = uuid.uuid4()
        body, path = {"client_id": str(marker), "body": marker.hex}, f"channels/{self.ids['filler']}/messages"
        until("the marker is written", lambda: node.request("POST", path, self.token, body).json())

        def require_found() -> None:
            require(node.request("GET", f"search?q={marker.hex}", self.token).json()["items"], f"not on {node}")

        until("search finds the marker", require_found)

    def require_stored(self, node: Machine) -> None:
        view = oracle.read(self, node)
        # The features create users that are not in the model, and more than the oracle's one page.
        page = node.get("users?limit=200", self.token)
        while cursor := page.get("next_cursor"):
            page = node.get(f"users?limit=200&cursor={cursor}", self.token)
            for user in page["items"]:
                view.values[Key("user", user["username"])] = "disabled" if user.get("disabled") else "enabled"
        view.values = {key: it for key, it in view.values.items() if key.kind != "user" or key in self.model.writes}
        wrong = oracle.differences(self.model, view, may_lag=False)
        require(not wrong, f"LOST WRITES on {node}: {wrong}")
        oracle.check_files(self, {node: view}, everywhere=True)
