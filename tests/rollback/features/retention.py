"""Retention policies, legal holds, and requests for e-discovery and erasure."""

from __future__ import annotations

from client import SEARCH_WORD, Steps, Team

AGE_RECIPIENT = "age1ahlhc35za9s420e7zky42ymr27d9dkp3rt8e58pqn6lwh6za8ytqmsrw0j"


def retention(team: Team) -> Steps:
    admin, path = team.owner, "admin/retention/policies/direct"
    periods = {"delete_after_days": 0, "preserve_days": admin.get(path)["periods"]["preserve_days"] + 1}
    admin.post(f"{path}/preview", periods=periods)
    admin.put(path, periods=periods)
    yield
    admin.post("admin/retention/run", confirm=True)


def holds(team: Team) -> Steps:
    admin = team.requester("hold")
    hold = admin.post("admin/holds", name=team.name("case"), user_ids=[team.add_user().id])["id"]
    yield
    admin.post(f"admin/holds/{hold}/extension", user_ids=[team.add_user().id])
    request = admin.post(f"admin/holds/{hold}/release", reason=team.text())["id"]
    admin.delete(f"admin/approvals/{request}")


def discovery(team: Team) -> Steps:
    scope = {"words": [SEARCH_WORD], "user_ids": [], "channel_ids": [team.lobby], "from_ms": 1, "until_ms": 2}
    admin = team.requester("discovery")
    request = admin.post("admin/discovery", recipient=AGE_RECIPIENT, reason=team.text(), **scope)["id"]
    yield
    admin.delete(f"admin/approvals/{request}")


def erasure(team: Team) -> Steps:
    admin, user = team.requester("erasure"), team.add_user()
    request = admin.post("admin/erasures", user_id=user.id, delete_messages=team.flag(), reason=team.text())["id"]
    yield
    admin.delete(f"admin/approvals/{request}")


FEATURES = [retention, holds, discovery, erasure]
