"""Authenticated requests with failover, `Retry-After` and token renewal."""

from __future__ import annotations

import logging
import random
import re
import threading
import time
from dataclasses import dataclass
from typing import Any, Callable, Mapping, NamedTuple, Sequence, TypeVar
from urllib.parse import quote, urlencode

from ._callbacks import require_sync
from ._nodes import Nodes, Route, is_other_site
from ._transport import Exchange, Response, Transport
from .errors import ApiError, from_problem, has_code
from .records import encode
from .storage import Storage, Store

RETRY_FOR_SECONDS = 30
RETRY_STEP_SECONDS = 0.025
RETRY_MAX_SECONDS = 0.4
TOKEN_RETRY_SECONDS = 2
SITES_REFRESH_SECONDS = 300
# The server has written nothing, so any request may be repeated.
NOT_WRITTEN = ("rate_limited", "busy", "site_catching_up", "wrong_site")
REPEATABLE_POST = re.compile(r"/(messages|transcripts|group-members|read|log(in|out)|check|direct|send)$")

log = logging.getLogger("holdfast")
T = TypeVar("T")


class Pace(NamedTuple):
    """How long one attempt may be silent, and after how long the other nodes are probed."""

    timeout_seconds: float
    slow_seconds: float


QUICK, POLL, FILE = Pace(20, 0.5), Pace(40, 3), Pace(300, 10)


@dataclass
class Call:
    method: str
    path: str
    body: object = None
    query: Mapping[str, object] | None = None
    headers: Mapping[str, str] | None = None
    repeatable: bool | None = None
    pace: Pace = QUICK
    # The site that the request's numbers belong to; None for any.
    site: int | None = None

    def is_repeatable(self) -> bool:
        if self.repeatable is not None:
            return self.repeatable
        return self.method != "POST" or bool(REPEATABLE_POST.search(self.path))

    def target(self) -> str:
        pairs = [(k, v if isinstance(v, str) else encode(v)) for k, v in (self.query or {}).items() if v is not None]
        return quote(self.path, safe="/%?&=+,:") + (f"?{urlencode(pairs)}" if pairs else "")


def retry_seconds(error: ApiError, attempt: int = 0) -> float:
    """The backoff, or the server's `Retry-After` if that is longer."""
    return max(min(20, 0.5 * (1 << min(attempt, 10))) * random.uniform(0.5, 1), error.retry_after_seconds or 0)


def is_node_failure(error: ApiError) -> bool:
    from_proxy = error.code == "internal" and error.status > 500
    return from_proxy or error.status == 408 or error.code in ("network", "not_active", "shutting_down", "wrong_site")


def is_temporary(error: ApiError) -> bool:
    return error.retryable or is_node_failure(error)


def log_error(error: Exception) -> None:
    log.error("%s", error, exc_info=error)


def clean_token(text: object) -> str:
    """A token as it was pasted or read from a file. The error never repeats it."""
    found = isinstance(text, str) and re.fullmatch(r"[\s\ufeff]*(?:Bearer )?(hf[0-9A-Za-z_]+)\s*", text)
    if not found:
        raise ApiError("invalid_option", "The token is missing or malformed: it is a string that starts with hf.")
    return found[1]


class Connection:
    def __init__(
        self,
        addresses: Sequence[str],
        token: str | Callable[[], str],
        ca: str | None,
        storage: Storage | None,
        sites_path: str,
        previous: Connection | None,
    ) -> None:
        require_sync(token, "The token function")
        if not callable(token):
            clean_token(token)
        self._transport = Transport(ca)
        self.store = Store(storage)
        self.nodes: Nodes = Nodes(addresses, self._transport, self.store, previous.nodes if previous else None)
        self.closed = threading.Event()
        self.failure: Exception | None = None
        self.on_error: Callable[[Exception], object] = log_error
        self.on_wrong_user: Callable[[ApiError], None] = lambda error: None
        # The last known safe position: what `site` acknowledged before `before_ms` is at another one.
        self.safe: Mapping[str, int] | None = None
        self._token_source = token
        self._token: str | None = None
        self._verified_token: str | None = None
        self._token_lock = threading.Lock()
        self._sites_path = sites_path
        self._sites_due = 0.0

    def json(self, call: Call) -> Any:
        return self.send(call).json()

    def send(self, call: Call) -> Response:
        deadline = time.monotonic() + RETRY_FOR_SECONDS
        refused_by = expired = None
        tries = 0
        while True:
            self.check_open()
            self.nodes.ready(deadline)
            self._fetch_sites()
            token = self._get_token()
            route = self.nodes.ready(deadline)
            if is_other_site(call.site, route.site):
                raise ApiError("site_changed")
            try:
                self._verify_user(route, token)
                return self._attempt(call, route, token)
            except ApiError as error:
                self.check_open()
                if error.code not in ("unauthenticated", "session_expired"):
                    refused_by = None
                    gone = is_node_failure(error)
                    if gone:
                        self.nodes.mark_failed(route.node)
                    wait = min(tries * RETRY_STEP_SECONDS, RETRY_MAX_SECONDS) if gone else retry_seconds(error)
                    may_repeat = error.code in NOT_WRITTEN or (gone and call.is_repeatable())
                    if not may_repeat or time.monotonic() + wait > deadline:
                        raise
                    self.closed.wait(wait)
                elif refused_by != route.node:
                    # A standby may not know the session. A 401 counts when a node repeats it after saying it serves.
                    refused_by = route.node
                    self.nodes.mark_failed(route.node)
                elif expired is not None or isinstance(self._token_source, str):
                    raise
                else:
                    expired = token
                    self._get_token(expired)
            tries += 1

    def persist(self, action: Callable[[], T]) -> T:
        """Repeats a step of a send for as long as the server is away."""
        while True:
            try:
                return action()
            except ApiError as error:
                if not is_temporary(error) and error.code != "site_changed":
                    raise
                self.recover(error)

    def recover(self, error: Exception) -> None:
        """For background work: reports a temporary error and waits, or else closes the client."""
        if self.failure or has_code(error, "site_changed"):
            return
        self.report(error)
        if isinstance(error, ApiError) and is_temporary(error):
            self.closed.wait(retry_seconds(error))
        else:
            self.close(error)

    def report(self, error: Exception) -> None:
        try:
            self.on_error(error)
        except Exception:
            log.exception("The error handler failed")

    def refresh_sites(self) -> None:
        self._sites_due = 0
        self.nodes.check()

    def check_open(self) -> None:
        if self.store.is_inherited():
            # A handler has forked, and the child has returned from it.
            self.close()
        if self.failure:
            raise self.failure

    def close(self, failure: Exception | None = None) -> None:
        # First, so that the storage can be opened again as soon as a call fails.
        self.store.close()
        self.failure = self.failure or failure or ApiError("closed")
        if self.store.is_inherited():
            return
        self.nodes.close(self.failure)
        self._transport.close()
        self.closed.set()

    def _get_token(self, expired: str | None = None) -> str:
        with self._token_lock:
            if self._token is None or self._token == expired:
                source = self._token_source
                try:
                    self._token = clean_token(source if isinstance(source, str) else source())
                except Exception as error:
                    if has_code(error, "user_disabled", "user_not_found"):
                        raise
                    unavailable = ApiError("token_unavailable", str(error), 503)
                    unavailable.retry_after_seconds = TOKEN_RETRY_SECONDS
                    raise unavailable from error
            return self._token

    def _verify_user(self, route: Route, token: str) -> None:
        """Stops the client before it uses another user's outbox or position."""
        if not self.store.is_claimed or token == self._verified_token:
            return
        user_id = self._attempt(Call("GET", "/me"), route, token).json()["user"]["id"]
        owner = self.store.load("user")
        if not owner:
            self.store.save("user", {"id": user_id})
        elif owner["id"] != user_id:
            detail = f"The storage belongs to user {owner['id']}, not {user_id}. Give each user their own storage."
            error = ApiError("storage_wrong_user", detail)
            if self._verified_token is None:
                self.on_wrong_user(error)
            self.close(error)
            self.report(error)
            raise error
        self._verified_token = token

    def _fetch_sites(self) -> None:
        if self.nodes.site is None or time.monotonic() < self._sites_due:
            return
        self._sites_due = time.monotonic() + SITES_REFRESH_SECONDS
        try:
            listed = self.json(Call("GET", self._sites_path))
            self.safe = listed.get("safe")
            self.nodes.learn_sites(listed["items"])
        except ApiError as error:
            self._sites_due = time.monotonic() + RETRY_FOR_SECONDS
            # The caller's own request reports any other error, but it must not renew the token a second time.
            if error.status == 401:
                raise

    def _attempt(self, call: Call, route: Route, token: str) -> Response:
        headers = {**(call.headers or {}), "authorization": f"Bearer {token}"}
        if route.site is not None:
            headers["holdfast-site"] = str(route.site)
        if route.after is not None:
            headers["holdfast-after"] = str(route.after)
        exchange = Exchange(route.node, call.method, call.target(), call.pace.timeout_seconds, headers)
        if isinstance(call.body, bytes):
            exchange.body = call.body
        elif call.body is not None:
            headers["content-type"] = "application/json"
            exchange.body = encode(call.body).encode()
        try:
            with self.nodes.watch(exchange, call.pace.slow_seconds):
                response = self._transport.send(exchange)
        except ApiError as error:
            # Another node may have a valid certificate.
            error.code = "network"
            raise
        if response.status >= 300:
            raise from_problem(response.status, response.json(), response.headers.get("retry-after", ""))
        self.nodes.note_response(route, response)
        return response
