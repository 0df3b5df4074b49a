"""Messages, and what users do with them."""

from __future__ import annotations

import time
import uuid

from load import THUMBS_UP
from report import require, until

from client import Steps, Team, if_available

DAY_SECONDS = 86_400


def _later_ms(seconds: int) -> int:
    return int((time.time() + seconds) * 1000)


def editing(team: Team) -> Steps:
    team.ann.post(f"channels/{team.lobby}/typing")
    message = team.ann.send(team.lobby, body=f"@{team.bob.name} {team.text()}")
    team.bob.send(team.lobby, quote_seq=message["seq"])
    yield
    team.ann.patch(message["path"], body=f"@{team.owner.name} {team.text()}")
    yield
    team.random.choice([team.ann, team.owner]).delete(message["path"])


def extras(team: Team) -> Steps:
    team.owner.send(team.lobby, body=f"@all {team.text()}")
    item = {"channel_id": team.lobby, "message": {"client_id": str(uuid.uuid4()), "body": team.text()}}
    with if_available:
        team.ann.post("messages", items=[item])
    with if_available:
        team.ann.post(f"channels/{team.lobby}/mentions/check", body="@Bob")
        team.ann.send(team.lobby, body="@Bob", mentions=[{"name": "Bob", "user_id": team.bob.id}])
    message = team.ann.send(team.lobby, data={"ticket": team.name("T")})
    yield
    team.ann.delete(message["path"])


def marks(team: Team) -> Steps:
    message = team.owner.send(team.lobby, receipt=True)
    path = message["path"]
    paths = [f"{path}/reactions/{THUMBS_UP}", f"{path}/saved", f"channels/{team.lobby}/pins/{message['seq']}"]
    for mark in paths:
        team.owner.put(mark)
    team.ann.put(paths[0])
    team.ann.put(paths[1])
    yield
    team.ann.put(f"{path}/receipt")
    yield
    for mark in paths:
        team.owner.delete(mark)
    yield
    team.owner.delete(path)


def reading(team: Team) -> Steps:
    channel = team.ann.post("channels/direct", user_id=team.bob.id)["channel"]["id"]
    seq = team.bob.send(channel)["seq"]
    team.ann.post(f"channels/{channel}/read", seq=seq)
    yield
    team.ann.put(f"channels/{channel}/unread", seq=seq)
    yield
    team.ann.delete(f"channels/{channel}/unread")


def forwarding(team: Team) -> Steps:
    channel = team.ann.post("channels/direct", user_id=team.owner.id)["channel"]["id"]
    sources = [{"channel_id": team.lobby, "seq": team.bob.send(team.lobby)["seq"]} for _ in range(2)]
    copies = [team.ann.send(channel, body="", forward=sources[0])]
    with if_available:
        copies.append(team.ann.post(f"channels/{channel}/transcripts", client_id=str(uuid.uuid4()), sources=sources))
    yield
    for copy in copies:
        team.ann.delete(f"channels/{channel}/messages/{copy['seq']}")


def threads(team: Team) -> Steps:
    root = team.ann.send(team.lobby)
    thread = team.bob.post(f"{root['path']}/thread")["root"]["thread"]["id"]
    replies = [team.bob.send(thread)]
    with if_available:
        replies.append(team.bob.send(thread, also_to_channel=True))
    yield
    team.owner.put(f"threads/{thread}/following", quiet=team.flag())
    team.ann.post(f"channels/{thread}/read", seq=replies[0]["seq"])
    team.bob.patch(replies[-1]["path"], body=team.text())
    yield
    team.owner.delete(f"threads/{thread}/following")
    team.bob.delete(replies[-1]["path"])
    yield
    team.ann.delete(root["path"])


def drafts(team: Team) -> Steps:
    path = f"channels/{team.add_channel()}/draft"
    for _ in range(2):
        team.ann.put(path, body=team.text())
        yield
    team.ann.put(path, body="")


def schedules(team: Team) -> Steps:
    path, at_ms = f"channels/{team.lobby}/planned", _later_ms(DAY_SECONDS)
    first, *others = (team.ann.post(path, at_ms=at_ms, body=team.text()) for _ in range(2))
    others.append(team.ann.post(path, at_ms=at_ms, seq=team.bob.send(team.lobby)["seq"]))
    with if_available:
        upload = team.ann.upload("agenda.txt", team.text().encode())
        others.append(team.ann.post(path, at_ms=at_ms, body=team.text(), files=[upload]))
    yield
    with if_available:
        listed = next(it for it in team.ann.get("planned")["items"] if it["id"] == first["id"])
        team.ann.patch(f"planned/{first['id']}", listed.get("version"), body=team.text())
    with if_available:
        team.ann.put(f"planned/{first['id']}/time", at_ms=_later_ms(2 * DAY_SECONDS))
    yield
    for plan in others:
        team.ann.delete(f"planned/{plan['id']}")
    team.ann.post(f"planned/{first['id']}/send")


def delivery(team: Team) -> Steps:
    yield
    team.bob.post(f"channels/{team.lobby}/planned", at_ms=_later_ms(3), body=team.text())
    until("the scheduled message is sent", lambda: require(not team.bob.get("planned")["items"], "it waits"))


def polls(team: Team) -> Steps:
    team.ann.put("me/keywords", keywords=[team.name("word")])
    poll = team.ann.send(team.lobby, poll={"kind": "single", "options": ["a", "b"]})["path"] + "/poll"
    for user in (team.ann, team.bob):
        user.put(f"{poll}/vote", options=[1])
    yield
    team.bob.delete(f"{poll}/vote")
    team.ann.post(f"{poll}/close")


def reports(team: Team) -> Steps:
    channel = team.add_channel("public")
    for _ in range(2):
        team.ann.post(f"{team.bob.send(channel)['path']}/report", reason="spam", text=team.text())
    yield
    first, second = (it["id"] for it in team.owner.get("reports")["items"] if it["channel_id"] == channel)
    team.owner.post(f"reports/{first}/decision", delete=True, suspend_seconds=DAY_SECONDS)
    team.owner.post(f"reports/{second}/decision")
    yield
    team.ann.delete(f"reports/{second}")


FEATURES = [editing, extras, marks, reading, forwarding, threads, drafts, schedules, delivery, polls, reports]
