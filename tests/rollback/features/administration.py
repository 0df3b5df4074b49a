"""The organisation's settings, backups and maintenance."""

from __future__ import annotations

from report import Failure, require, until

from client import Steps, Team, if_available
from container import SHARED


def settings(team: Team) -> Steps:
    owner, number = team.owner, team.random.randint
    for channels in ([team.lobby], []):
        owner.patch("settings", organisation=team.name("Works "), session_days=number(20, 60))
        owner.patch("settings/chat", everybody_by_managers=team.flag(), read_marks_hidden=team.flag())
        owner.patch("settings/files", file_bytes_max=number(10, 90) << 20, strip_originals=team.flag())
        owner.patch("settings/welcome", contact=team.name("Room "), channel_ids=channels)
        owner.patch("settings/addresses", allowed=[team.receiver, team.name("host") + ".example"])
        yield


def relays(team: Team) -> Steps:
    """Only their settings are stored: they stay off."""
    host = team.receiver.split(":")[0]
    for _ in range(2):
        mail = {"on": False, "host": host, "from": "chat@works.example", "account": team.name("chat")}
        team.owner.put("admin/mail", settings=mail, secret=team.name("secret"))
        yield
        with if_available:
            team.owner.put("admin/mail", settings={**mail, "account": "", "unencrypted": True})
        with if_available:
            team.owner.put("admin/syslog", on=False, host=host, port=team.random.randint(6000, 7000))
        yield


def session_tickets(team: Team) -> Steps:
    for allowed in (False, True):
        team.owner.put("admin/session-tickets", allowed=allowed)
    yield
    team.owner.delete("admin/session-tickets")


def backup_settings(team: Team) -> Steps:
    name = team.name("spare")
    path, place = f"admin/backups/targets/{name}", {"kind": "directory", "path": f"{SHARED}/spare"}
    team.owner.put(path, place=place, enabled=False)
    team.owner.post(f"{path}/test")
    yield
    retention = {"last": team.random.randint(50, 90), "hourly": 1, "daily": 7, "weekly": 4, "monthly": 6}
    schedule = {"name": name, "kind": "full", "calendar": "daily"}
    team.owner.post("admin/backups/schedule", schedule=schedule)
    team.owner.post("admin/backups/targets/usb/retention", **retention)
    team.owner.patch("admin/backups/settings", retention=retention, schedules=[schedule])
    team.owner.post("admin/backups/pause")
    yield
    team.owner.post("admin/backups/resume")
    team.owner.delete(path)


def backups(team: Team) -> Steps:
    message = team.ann.send(team.lobby)
    team.phase.node.shell("holdfast backup now usb")
    path = "admin/backups/targets/usb/backups"
    backup = max(team.owner.get(path)["backups"], key=lambda it: it["index"])
    pin = f"{path}/{backup['name']}/pin"
    team.owner.put(pin)
    team.ann.delete(message["path"])
    yield
    path, wanted = "admin/restore/messages", {"channel_id": team.lobby, "message_ids": [message["id"]]}
    # As in the console: after a scrub, the log cannot vouch for the backup.
    signer = team.owner.get("admin/backups")["signer"]
    team.owner.post(path, target="usb", as_of_ms=backup["until_ms"], signer=signer, **wanted)
    until("the restore has ended", lambda: require(team.owner.get(path).get("ended_ms"), "it runs"))
    if team.ann.get(message["path"])["body"] != message["body"]:
        raise Failure(f"the message was not restored: {team.owner.get(path)}")
    yield
    team.owner.delete(pin)
    team.owner.post("admin/backups/jobs", target="usb", work={"kind": "prune", "dry_run": False})


def maintenance(team: Team) -> Steps:
    team.owner.post("admin/log/check")
    until("the log is checked", lambda: require(team.owner.get("admin/log/check")["ended_ms"], "the check runs"))
    yield
    team.owner.get("audit/export")
    team.owner.get("admin/support")


def scrub(team: Team) -> Steps:
    team.owner.get("admin/scrub")
    yield
    team.owner.post("admin/scrub")


def exports(team: Team) -> Steps:
    user = team.add_user()
    user.post("exports", scope="own")
    until("the export is done", lambda: require(user.get("exports/current")["job"]["result"], "it runs"))
    user.delete("exports/current")
    team.owner.patch(f"users/{user.id}", role="admin")
    first, second = (user.post("admin/approvals", subject="export", reason=team.text())["id"] for _ in range(2))
    yield
    team.owner.post(f"admin/approvals/{first}/decision", approve=False)
    user.delete(f"admin/approvals/{second}")


FEATURES = [exports, settings, relays, session_tickets, backup_settings, backups, maintenance, scrub]
