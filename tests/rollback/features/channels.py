"""Channels, their members and their settings."""

from __future__ import annotations

from report import require, until

from client import Steps, Team, Unavailable, User, if_available


def archiving(team: Team) -> Steps:
    channel = team.add_channel(team.random.choice(["public", "private", "announcement"]))
    team.owner.send(channel)
    path = f"channels/{channel}"
    for change in ({"name": team.name("renamed"), "topic": team.text()}, {"archived": True}, {"archived": False}):
        yield
        team.owner.patch(path, team.owner.get(path)["channel"]["version"], **change)


def membership(team: Team) -> Steps:
    channel = team.add_channel("public")
    path = f"channels/{channel}"
    team.ann.patch(f"{path}/membership", notify=team.random.choice(["mentions", "muted"]))
    team.owner.put(f"{path}/members/{team.ann.id}", role="manager")
    yield
    team.owner.delete(f"{path}/members/{team.ann.id}")
    team.owner.delete(f"{path}/members/{team.owner.id}")
    yield
    team.owner.put(f"admin/{path}/manager", user_id=team.bob.id)
    team.owner.put(f"{path}/members/{team.owner.id}")


def groups(team: Team) -> Steps:
    user = team.add_user()
    channel = team.owner.post("channels/group", user_ids=[team.ann.id, user.id])["channel"]["id"]
    user.send(channel)
    yield
    with if_available:
        team.owner.post(f"channels/{channel}/group-members", user_ids=[team.bob.id])
    yield
    user.delete(f"channels/{channel}/members/{user.id}")


def user_groups(team: Team) -> Steps:
    # Both are members already, so nothing changes in the background.
    group = team.owner.post("user-groups", name=team.name("duty"), user_ids=[team.ann.id])["id"]
    rule = f"channels/{team.add_channel()}/member-rule"
    team.owner.post(f"{rule}/preview", group_ids=[group])
    team.owner.put(rule, group_ids=[group])
    yield
    team.owner.patch(f"user-groups/{group}", add=[team.bob.id])
    yield
    team.owner.put(rule, group_ids=[])
    team.owner.delete(f"user-groups/{group}")


def closing(team: Team) -> Steps:
    channel = team.ann.post("channels/direct", user_id=team.bob.id)["channel"]["id"]
    team.ann.put(f"channels/{channel}/closed", last_seq=0)
    yield
    team.ann.delete(f"channels/{channel}/closed")


def suspensions(team: Team) -> Steps:
    channel = team.add_channel()
    for hours in (5, 10):
        team.owner.put(f"channels/{channel}/suspensions/{team.bob.id}", seconds=hours * 3600)
        team.owner.put(f"channels/{channel}/slow-mode", seconds=hours)
        yield
    team.owner.delete(f"channels/{channel}/suspensions/{team.bob.id}")
    team.owner.put(f"channels/{channel}/slow-mode", seconds=0)


def switches(team: Team) -> Steps:
    channel = team.add_channel("announcement")
    for allowed in (True, False, True):
        for switch in ("replies", "ai"):
            with if_available:
                team.owner.put(f"channels/{channel}/{switch}", allowed=allowed)
        yield


def adding(team: Team) -> Steps:
    path = f"channels/{team.add_channel('private')}"
    for only_managers_add in (True, False):
        if team.phase.kind != "partly accepted":  # it waits for every site
            team.owner.put(f"{path}/adding", only_managers_add=only_managers_add)
        yield
    team.ann.delete(f"{path}/added-notification")


def keyword_replies(team: Team) -> Steps:
    path = f"channels/{team.lobby}/keyword-replies"
    for _ in range(2):
        keyword = team.name("printer")
        team.owner.put(path, rules=[{"keywords": [keyword], "reply": team.text()}])
        team.ann.send(team.lobby, body=keyword)
        yield
    team.owner.put(path, rules=[])


def sidebar(team: Team) -> Steps:
    standard = [{"kind": kind} for kind in ("favourites", "channels", "direct")]
    for _ in range(2):
        own = {"kind": "own", "name": team.name("section"), "channel_ids": [team.lobby], "folded": team.flag()}
        team.ann.put("me/sidebar", sections=[own, *standard])
        yield
    team.ann.put("me/sidebar", sections=standard)


def _companion(user: User) -> User:
    user.team.owner.put("admin/desktops", on=True)
    code = user.post("me/desktop/codes")["code"]
    paired = user.team.anonymous.post("desktop/sessions", code=code, device=user.team.name("desk"))
    user.put("me/desktop", desktop_id=paired["id"])
    return User(user.team, paired["secret"], user.id, user.name)


def desktop(team: Team) -> Steps:
    companion = _companion(team.ann)
    yield
    companion.post("desktop/pong")


def calls(team: Team) -> Steps:
    settings = {"calls_max": 50, "participants_max": 50, "allow_apps": False}
    team.owner.put("admin/calls", team.owner.get("admin/calls")["version"], enabled=True, **settings)
    until("the media port is open", lambda: require(team.owner.get("admin/calls")["node"]["open"], "it is not"))
    calls = f"channels/{team.add_channel('public')}/calls"
    call = f"{calls}/{team.owner.post(calls)['id']}"
    with if_available:
        team.owner.post(f"{call}/rings", user_id=team.bob.id)
    with if_available:
        _companion(team.bob).post(f"desktop/{call}/decline")
    team.owner.delete(f"{call}/participants/{team.ann.id}")
    team.owner.post(f"{call}/decline")
    for parent in (calls, "admin/calls/ongoing"):
        call = team.owner.post(calls)["id"]
        try:
            team.owner.delete(f"{parent}/{call}")
        except Unavailable:
            team.owner.post(f"{calls}/{call}/decline")
    yield
    team.owner.put("admin/calls", team.owner.get("admin/calls")["version"], enabled=False, **settings)


FEATURES = [calls, archiving, membership, groups, user_groups, closing, suspensions, switches, keyword_replies, sidebar]
FEATURES += [adding, desktop]
