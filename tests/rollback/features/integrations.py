"""Bots, webhooks, slash commands, apps, assistants, help desks and the change feed."""

from __future__ import annotations

import uuid

from report import require, until

from client import Steps, Team, User, if_available


def bots(team: Team) -> Steps:
    created = team.owner.post("bots", name=team.name("bot"), channel_ids=[team.lobby])
    path = f"bots/{created['bot']['user']['id']}"
    yield
    User(team, created["token"]).send(team.lobby)
    token = team.owner.post(f"{path}/token")["token"]
    for is_open in (True, False):
        with if_available:
            team.owner.patch(path, open=is_open)
        yield
    User(team, token).send(team.lobby)
    team.owner.delete(path)


def buttons(team: Team) -> Steps:
    created = team.owner.post("bots", name=team.name("bot"), channel_ids=[team.lobby])
    bot = User(team, created["token"])
    message = bot.send(team.lobby, actions={"buttons": [{"id": "ok", "label": "OK"}]})
    team.owner.patch(f"bots/{created['bot']['user']['id']}", writes_to_anyone=True)
    press = team.ann.post(f"{message['path']}/presses", client_id=str(uuid.uuid4()), button_id="ok")["mine"]
    yield
    bot.post(f"presses/{press['id']}/complete", actions={"buttons": []})
    bot.patch(f"{message['path']}/actions", actions={"buttons": [{"id": "undo", "label": "Undo"}]})


def incoming_webhooks(team: Team) -> Steps:
    path = "webhooks/" + team.owner.post(f"channels/{team.lobby}/webhooks", name=team.name("hook"))["webhook"]["id"]
    yield
    team.owner.patch(path, name=team.name("hook"))
    url = team.owner.post(f"{path}/address")["url"]
    yield
    response = team.phase.node.request("POST", "/" + url.split("/", 3)[3], body={"text": team.text()})
    require(response.ok, f"POST {url}: {response}")
    with if_available:
        team.anonymous.post(f"hooks/{url.split('/')[-1]}", text=team.text())
    team.owner.delete(path)


def outgoing_webhooks(team: Team) -> Steps:
    url, name = f"http://{team.receiver}/events", team.name("listener")
    webhook = team.owner.post("outgoing", name=name, url=url, channel_ids=[team.lobby], hears=["messages"])["webhook"]
    path = f"outgoing/{webhook['id']}"
    yield
    message = team.ann.send(team.lobby)
    team.owner.post(f"{path}/secret")
    team.owner.post(f"{path}/test")
    team.owner.post(f"{path}/replay", from_ms=message["created_ms"])
    team.owner.patch(path, hears=["messages", "changes", "files", "members"], off=team.flag())
    yield
    team.owner.delete(path)


def slash_commands(team: Team) -> Steps:
    url, name = f"http://{team.receiver}/command", team.name("deploy")
    path = "commands/" + team.owner.post("commands", name=name, url=url, description="Deploys")["command"]["id"]
    yield
    team.owner.put(path, name=name, url=url, description=team.name("Deploys "), hint="version")
    team.owner.post(f"{path}/secret")
    team.ann.post(f"channels/{team.lobby}/commands", command=name, text="now")
    yield
    team.owner.delete(path)


def apps(team: Team) -> Steps:
    origin = "https://portal.example"
    created = team.owner.post("apps", name=team.name("portal"), origins=[origin])
    path, app = f"apps/{created['app']['id']}", User(team, created["key"])
    app.put("app/users/1", display_name=team.name("Visitor "))
    channel = app.put("app/channels/1", name=team.name("order"))["id"]
    app.put("app/channels/1/members/1")
    visitor = User(team, app.post("app/users/1/sessions", seconds=86_400)["token"])
    yield
    visitor.send(channel)
    team.anonymous.post("embed/sessions", ticket=app.post("app/users/1/tickets")["ticket"], origin=origin)
    app.put("app/channels/1", name=team.name("order"), topic=team.text())
    app.delete("app/users/1/sessions")
    team.owner.patch(path, name=team.name("portal"), role="member")
    app.token = team.owner.post(f"{path}/key")["key"]
    yield
    app.delete("app/channels/1/members/1")
    app.delete("app/users/1")
    with if_available:
        app.post("app/users/1/erasure", delete_messages=False)
    team.owner.delete(path)


def assistants(team: Team) -> Steps:
    model = {"url": f"http://{team.receiver}/v1", "model": "unused"}
    team.owner.put("admin/ai", enabled=True, mcp_enabled=True, chat=model)
    name = team.name("guide")
    created = team.owner.post("admin/assistants", username=name, display_name=name, knowledge_channel_ids=[team.lobby])
    yield
    team.owner.put(f"admin/assistants/{created['id']}", created["version"], display_name=name, enabled=False)
    team.owner.put("admin/ai", enabled=False)


def help_desks(team: Team) -> Steps:
    name, user = team.name("desk"), team.add_user()
    fields = {"display_name": name, "staff_channel_id": team.add_channel("private"), "greeting": team.text()}
    desk = team.owner.post("admin/desks", username=name, enabled=True, **fields)
    case = user.post(f"desks/{desk['id']}/case")["channel_id"]
    user.send(case)
    user.post(f"cases/{case}/actions", action="hand_over")
    yield
    team.ann.post(f"cases/{case}/actions", action="take")
    team.ann.send(case)
    yield
    with if_available:
        for assignee in (team.bob, team.ann):
            team.ann.put(f"cases/{case}/assignee", user_id=assignee.id)
    team.ann.post(f"cases/{case}/actions", action="close")
    team.owner.put(f"admin/desks/{desk['id']}", desk["version"], enabled=False, **fields)


def _require_event(reader: User, text: str) -> None:
    page = reader.get("admin/feed?wait=0")
    while text not in str(page["items"]):
        require(page["items"], f"no event has {text}")
        page = reader.get(f"admin/feed?wait=0&after={page['cursor']}")


def feed(team: Team) -> Steps:
    team.owner.put("admin/feed/settings", on=True)
    reader = User(team, team.owner.post("admin/feed/token")["token"])
    yield
    team.owner.put("admin/feed/settings", on=True, private=True, keep_days=team.random.randint(1, 7))
    message = team.ann.send(team.lobby)
    team.ann.patch(message["path"], body=team.text())
    yield
    until("the feed has the message", lambda: _require_event(reader, message["body"]))
    team.owner.delete("admin/feed/token")
    team.owner.put("admin/feed/settings", on=False)


FEATURES = [bots, buttons, incoming_webhooks, outgoing_webhooks, slash_commands, apps, assistants, help_desks, feed]
