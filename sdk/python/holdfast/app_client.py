"""An app's back end."""

from __future__ import annotations

from typing import Callable, Sequence
from urllib.parse import quote

from ._connection import Call, Connection
from ._process import PerProcess
from .errors import ApiError
from .records import Json
from .storage import Storage


class AppClient:
    """Takes the options of `Client`, with the app's key as `token`. `user` and `channel` are the app's own ids."""

    def __init__(
        self,
        addresses: Sequence[str],
        token: str | Callable[[], str],
        *,
        ca: str | None = None,
        storage: Storage | None = None,
    ) -> None:
        self._connection: PerProcess[Connection] = PerProcess(
            lambda previous: Connection(addresses, token, ca, storage, "/app/sites", previous)
        )

    def __enter__(self) -> AppClient:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def put_user(self, user: str, display_name: str, **fields: object) -> Json:
        """Creates, updates or enables a user. Fields: `role`, `locale`."""
        return self._call("PUT", ["users", user], {**fields, "display_name": display_name})

    def disable_user(self, user: str) -> None:
        self._call("DELETE", ["users", user])

    def put_channel(self, channel: str, name: str, **fields: object) -> Json:
        """Creates or updates a private channel. Fields: `topic`, `archived`."""
        return self._call("PUT", ["channels", channel], {**fields, "name": name})

    def add_member(self, channel: str, user: str) -> None:
        self._call("PUT", ["channels", channel, "members", user])

    def remove_member(self, channel: str, user: str) -> None:
        self._call("DELETE", ["channels", channel, "members", user])

    def create_session(self, user: str, seconds: int = 3600) -> Json:
        """Returns `token`, `expires_ms` and `user_id`."""
        return self._call("POST", ["users", user, "sessions"], {"seconds": seconds})

    def end_sessions(self, user: str) -> None:
        self._call("DELETE", ["users", user, "sessions"])

    def create_ticket(self, user: str) -> Json:
        """Returns a one-time `ticket` for the embedded page, and `expires_ms`."""
        return self._call("POST", ["users", user, "tickets"])

    def close(self) -> None:
        self._connection.close()

    def _call(self, method: str, segments: list[str], body: Json | None = None) -> Json:
        # Dots would name another route, and None would sign different people in as one.
        if any(not isinstance(one, (str, int)) or isinstance(one, bool) or one in ("", ".", "..") for one in segments):
            raise ApiError(
                "invalid_external_id", "An id must be a string or an integer, and cannot be empty, . or ..", 422
            )
        path = "/".join(quote(str(segment), safe="") for segment in segments)
        return self._connection.get().json(Call(method, f"/app/{path}", body, repeatable=True)) or {}
