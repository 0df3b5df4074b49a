"""Accounts, sign-in and personal settings."""

from __future__ import annotations

import base64
import hmac
import time
from typing import Any

from load import PASSWORD
from report import require, until

from client import Steps, Team, User, if_available


def _sign_in(team: Team, name: str, password: str = PASSWORD, **fields: object) -> Any:
    return team.anonymous.post("login", username=name, password=password, device=team.name("laptop"), **fields)


def _enrol(user: User) -> list[str]:
    """Turns on two-factor authentication with a code of RFC 6238, and returns the recovery codes."""
    secret = user.post("me/second-factor/secret")["secret"]
    digest = hmac.digest(base64.b32decode(secret), int(time.time() // 30).to_bytes(8, "big"), "sha1")
    number = int.from_bytes(digest[digest[-1] & 15 :][:4], "big") & 0x7FFFFFFF
    return list(user.put("me/second-factor", secret=secret, code=f"{number % 10**6:06}")["recovery_codes"])


def _staff_list(team: Team) -> dict[str, object]:
    text = f"username,name,department\n{team.name('hire')},{team.name('Hire ')},Works/Yard\n"
    file = base64.b64encode(text.encode()).decode()
    return {"name": "staff.csv", "file": file, "role": "member", "dry_run": False, "channel_ids": [team.lobby]}


def users(team: Team) -> Steps:
    name, role = team.name("clerk"), team.random.choice(["guest", "member", "admin"])
    path = "users/" + team.owner.post("users", username=name, display_name=name, password=PASSWORD, role=role)["id"]
    yield
    user = User(team, _sign_in(team, name)["token"])
    user.post("me/password", current_password=PASSWORD, new_password=PASSWORD + " again")
    yield
    _sign_in(team, name, PASSWORD + " again")
    team.owner.post(f"{path}/password", password=PASSWORD)
    for change in ({"role": "auditor", "display_name": team.name("Clerk ")}, {"disabled": True}, {"disabled": False}):
        yield
        team.owner.patch(path, **change)


def sessions(team: Team) -> Steps:
    first, second, third = (_sign_in(team, team.ann.name) for _ in range(3))
    yield
    User(team, first["token"]).post("logout")
    team.ann.delete(f"me/sessions/{second['session']['id']}")
    team.owner.delete(f"users/{team.ann.id}/sessions/{third['session']['id']}")


def invitations(team: Team) -> Steps:
    created = team.owner.post("invites", role="guest", channel_ids=[team.lobby], uses_max=3)
    yield
    team.anonymous.post("invites/check", token=created["token"])
    team.owner.delete(f"invites/{created['invite']['id']}")


def two_factor(team: Team) -> Steps:
    user = team.add_user()
    codes = _enrol(user)
    yield
    _sign_in(team, user.name, code=codes[0])
    codes = user.post("me/second-factor/recovery-codes", code=codes[1])["recovery_codes"]
    yield
    user.post("me/second-factor/end", code=codes[0])


def two_factor_policy(team: Team) -> Steps:
    user = team.add_user()
    _enrol(user)
    team.owner.put("admin/second-factor", roles=["auditor"])
    yield
    team.owner.delete(f"users/{user.id}/second-factor")
    team.owner.put("admin/second-factor", roles=[])


def profiles(team: Team) -> Steps:
    user, department = team.add_user(), team.name("Works/Dock")
    field = team.owner.patch("settings/cards", more=[{"name": team.name("Desk "), "kept": False}])["more"][0]["id"]
    path = f"users/{user.id}/card"
    team.owner.patch(path, department=department, title="Pilot", more=[{"id": field, "text": "12"}])
    yield
    user.patch("me", user.get("me")["user"]["version"], display_name=team.name("Pilot "), locale="zh-CN")
    with if_available:
        team.owner.post(f"channels/{team.lobby}/departments", path=department)
    team.owner.send(team.lobby, body=f"@{department.split('/')[1]} {team.text()}")
    yield
    with if_available:
        team.owner.put("staff/departments", department=team.name("Works/Quay"), user_ids=[user.id])
    team.owner.patch(path, department="", title="")
    team.owner.patch("settings/cards", more=[])


def statuses(team: Team) -> Steps:
    channel = team.bob.post("channels/direct", user_id=team.owner.id)["channel"]["id"]
    for _ in range(2):
        team.owner.put("me/status", emoji="🌴", text=team.name("away "))
        team.owner.put("me/notices", quiet_from=team.random.randrange(600), quiet_to=700, time_zone="UTC")
        with if_available:
            team.owner.put("me/away-reply", text=team.text())
        team.bob.send(channel)
        yield
    team.owner.put("me/status")
    team.owner.put("me/notices")
    team.owner.put("me/away-reply", text="")


def phones(team: Team) -> Steps:
    team.owner.put("admin/phones", on=True, shows=team.random.choice(["sender", "text"]))
    phone = team.bob.post("me/phones", device=team.name("phone"))
    yield
    team.bob.delete(f"me/sessions/{phone['id']}")
    team.owner.put("admin/phones", on=False, shows="nothing")


def imports(team: Team) -> Steps:
    team.owner.post("admin/people/import", **_staff_list(team))
    yield
    path = "admin/people/import/job"
    team.owner.post(path, **_staff_list(team))
    until("the import is done", lambda: require(team.owner.get(path)["job"]["state"] == "done", "it is not"))
    team.owner.delete("admin/people/import/result")


def duties(team: Team) -> Steps:
    user = team.add_user()
    team.owner.patch(f"users/{user.id}", role="auditor")
    team.owner.put(f"admin/duties/holders/{user.id}", duty="audit")
    team.owner.put("admin/sign-in", team.owner.get("admin/sign-in")["version"], password_days=90, unused_days=90)
    yield
    team.owner.delete(f"admin/sign-in/locks/{user.id}")
    team.owner.put(f"admin/duties/holders/{user.id}", duty=None)


def separation(team: Team) -> Steps:
    with if_available:
        team.owner.put("admin/duties/separation", on=False)
    change = {"method": "PUT", "path": "/admin/duties/separation", "body": {"on": False}}
    request = team.owner.post("admin/duties/requests", **change, reason=team.text())["id"]
    yield
    team.owner.delete(f"admin/approvals/{request}")


def mlps_preset(team: Team) -> Steps:
    """Undoes the preset in the same step, because it locks out the owners who have no second factor."""
    team.ann.post("me/activity")
    owner = team.add_user()
    _enrol(owner)
    team.owner.patch(f"users/{owner.id}", role="owner")
    with if_available:
        owner.post("admin/mlps/preset")
        owner.post("me/activity")
        owner.put("admin/second-factor", roles=[])
        owner.put("admin/sign-in", owner.get("admin/sign-in")["version"])
    yield
    team.owner.patch(f"users/{owner.id}", role="member")


FEATURES = [users, sessions, invitations, two_factor, two_factor_policy, profiles, statuses, phones, imports]
FEATURES += [duties, separation, mlps_preset]
