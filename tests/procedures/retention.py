"""Every scenario runs under a retention policy and a legal hold. Old messages expire at a random moment."""

from __future__ import annotations

import threading
import time
import zipfile
from contextlib import suppress

from faults import interrupted
from load import EXPIRING, OWNER
from machine import ENVIRONMENT
from report import NotYet, count, require, until
from world import World

# The installation starts this many days ago: the seven days of notice, and the period.
AGE_DAYS = 9
EXPIRY_DELAY_SECONDS_MAX = 15


def set_up(world: World) -> None:
    """Sets up the first server in the past. The jump to the present pauses expiry until it is confirmed."""
    clock = world.folder / "clock"
    clock.write_text(str(-AGE_DAYS))
    ENVIRONMENT["HOLDFAST_TEST_CLOCK_FILE"] = str(clock)
    first = world.set_up()
    request = first.run("retention", "set", "channels", "--delete-after", 1, "--reason", "Policy")
    first.run("retention", "approve", request["approval"]["id"])
    first.run("hold", "place", "Case", "--user", OWNER)
    world.load.write_expiring(first)
    clock.unlink()
    world.load.start(first)
    delay = world.load.random.uniform(0, EXPIRY_DELAY_SECONDS_MAX)
    threading.Thread(target=confirm_clock, args=(world, delay), daemon=True).start()


def confirm_clock(world: World, delay: float) -> None:
    time.sleep(delay)
    with world.load.paused(), suppress(NotYet):
        world.serving().request("POST", "admin/retention/run", body={"confirm": True})


def scrub(world: World) -> None:
    def is_finished() -> None:
        nodes = world.serving().get("admin/scrub")["nodes"]
        require(nodes, "no node has reported")
        for node in nodes:
            # Quarantined data is left to the administrator, and an interrupted upload expires after a day.
            awaits_upload = node["reason"] == "working" and any(path.endswith("uploads") for path in node["details"])
            require(node["reason"] in (None, "leftovers", "unmerged") or awaits_upload, str(node))

    until("the scrub starts", lambda: world.serving().request("POST", "admin/scrub").json())
    with interrupted(world):
        until("the scrub is finished", is_finished)


def check(world: World) -> None:
    """The old messages have expired, and an export has them with every other acknowledged text."""
    load, key, sealed = world.load, world.folder / "key", world.folder / "case.zip.age"
    with load.paused():
        world.order("retention", "run", "--confirm")
        world.check(everywhere=True)
        node = world.active()
        for room in load.model.present("channel"):
            old = [it for it in load.messages(node, load.ids[room.name]) if it["body"].startswith(EXPIRING)]
            require(not old, f"NOT EXPIRED: {old}")
        recipient = node.run("hold", "keygen", "--out", key)["public_key"]
        request = world.order("hold", "request", "--recipient", recipient, "--reason", "Case")["id"]
        node = world.active()
        node.request("POST", f"admin/approvals/{request}/decision", load.token, {"approve": True}).json()
        node.run("hold", "export", request, sealed)
        node.run("hold", "decrypt", sealed, "--identity", key)
        with zipfile.ZipFile(sealed.with_suffix("")) as export:
            found = b"".join(export.read(name) for name in export.namelist() if name.endswith(".jsonl")).decode()
            sizes = {entry.file_size for entry in export.infolist() if entry.filename.startswith("files/")}
        texts = [write.value for write in load.model.texts if write.certain and write.value]
        lost = [text for text in texts if f'"{text}"' not in found]
        lost += [
            f"file of {it.text}"
            for it in load.model.files.values()
            if it.text in texts and len(it.content) not in sizes
        ]
        require(not lost, f"LOST EVIDENCE: {lost}")
        count("check", "evidence", len(texts))
