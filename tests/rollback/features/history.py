"""The import of history."""

from __future__ import annotations

import json

from report import require, until

from client import Steps, Team


def history(team: Team) -> Steps:
    admin, name = team.owner, team.name("imported")
    post = {"channel_members": [name, name], "user": name, "message": team.text(), "create_at": 1454846400000}
    records = [("version", 1), ("user", {"username": name}), ("direct_post", post)]
    archive = "".join(json.dumps({"type": kind, kind: record}) + "\n" for kind, record in records).encode()

    def until_done() -> None:
        until("the job is done", lambda: require(admin.get("admin/import")["job"]["state"] == "done", "it is not"))

    upload = admin.post("admin/import/upload", name="export.jsonl", bytes=len(archive), fingerprint=name)["id"]
    part = f"admin/import/upload/parts?upload={upload}&offset=0"
    admin.request("POST", part, archive, content_type="application/octet-stream")
    admin.post("admin/import/job", upload=upload)
    until_done()
    admin.delete("admin/import/upload")
    yield
    admin.request("POST", "admin/import/finish", None)
    until_done()


FEATURES = [history]
