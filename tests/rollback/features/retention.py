"""Retention policies and legal holds."""

from __future__ import annotations

from client import Steps, Team


def retention(team: Team) -> Steps:
    admin, path = team.owner, "admin/retention/policies/direct"
    periods = {"delete_after_days": 0, "preserve_days": admin.get(path)["periods"]["preserve_days"] + 1}
    admin.post(f"{path}/preview", periods=periods)
    admin.put(path, periods=periods)
    yield
    admin.post("admin/retention/run", confirm=True)


def holds(team: Team) -> Steps:
    admin = team.owner
    hold = admin.post("admin/holds", name=team.name("case"), user_ids=[team.add_user().id])["id"]
    yield
    admin.post(f"admin/holds/{hold}/extension", user_ids=[admin.id])
    request = admin.post(f"admin/holds/{hold}/release", reason=team.text())["id"]
    admin.delete(f"admin/approvals/{request}")


FEATURES = [retention, holds]
