"""Chooses the node and the site to use. See "Finding a node" in DESIGN.md."""

from __future__ import annotations

import random
import threading
import time
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from typing import Callable, Iterator, NamedTuple, Sequence
from urllib.parse import urlsplit

from ._transport import Exchange, Response, Transport
from .errors import ApiError, has_code
from .records import Json
from .storage import Store

NODES_MAX = 16
PROBE_TIMEOUT_SECONDS = 4
QUICK_ROUND_SECONDS = 0.1
QUICK_SEARCH_SECONDS = 15
SLOW_ROUND_SECONDS = 2
STAY_SECONDS = 1
INDIRECT_SECONDS = 3
SITE_LOST_SECONDS = 9
SITE_RANK_SECONDS = 0.5


def is_other_site(before: int | None, now: int | None) -> bool:
    """Whether numbers from `before` are invalid at `now`. A server that becomes the first site keeps its numbers."""
    return before is not None and before != now


class Route(NamedTuple):
    node: str
    site: int | None
    after: int | None


@dataclass
class Search:
    start: float = field(default_factory=time.monotonic)
    next_round: float = 0
    asked: set[str] = field(default_factory=set)
    serving_since: dict[str, float] = field(default_factory=dict)
    failures: dict[str, Exception] = field(default_factory=dict)
    refusal: Exception | None = None


class Nodes:
    def __init__(self, addresses: Sequence[str], transport: Transport, store: Store, previous: Nodes | None) -> None:
        self._scheme = "http" if addresses and addresses[0].lower().startswith("http:") else "https"
        self._seeds = self._origins(addresses)
        if not self._seeds or not all(self._origins([address]) for address in addresses):
            raise ApiError(
                "invalid_option", "addresses must be a list of URLs that all start with https:// or all with http://."
            )
        saved = store.load("nodes") or (previous._state() if previous else {})
        self.site: int | None = saved.get("site")
        self.on_site_change: Callable[[float], None] = lambda lost_at: None
        self._known: list[str] = saved.get("known", [])
        self._sites: list[Json] = saved.get("sites", [])
        self._transport, self._store = transport, store
        self._current = self._seeds[0]
        self._after: int | None = None
        self._serves = self._has_connected = False
        self._failure: Exception | None = None
        self._search: Search | None = None
        self._waiters = 0
        # The requests in flight, each with the time and the interval of its probes.
        self._watched: dict[Exchange, tuple[float, float]] = {}
        self._changed = threading.Condition()
        threading.Thread(target=self._monitor, name="holdfast-nodes", daemon=True).start()

    def ready(self, deadline: float) -> Route:
        """Waits for a node that serves."""
        with self._changed:
            while not self._serves and not self._failure:
                search = self.check()
                self._waiters += 1
                self._changed.wait(deadline - time.monotonic())
                self._waiters -= 1
                if search.refusal:
                    raise search.refusal
                if not self._serves and time.monotonic() >= deadline:
                    causes = "; ".join(f"{node}: {error}" for node, error in search.failures.items())
                    raise ApiError("network", f"No node serves. {causes}")
            if self._failure:
                raise self._failure
            return Route(self._current, self.site, self._after)

    def is_single_site(self) -> bool:
        return self._has_connected and self.site is None

    def mark_failed(self, node: str) -> None:
        with self._changed:
            if node == self._current:
                self._serves = False

    @contextmanager
    def watch(self, exchange: Exchange, interval: float) -> Iterator[None]:
        """Probes the nodes while the exchange is slow, and aborts it if the client leaves its node."""
        with self._changed:
            if self._failure or exchange.node != self._current:
                exchange.abort()
            self._watched[exchange] = (time.monotonic() + interval, interval)
            self._changed.notify_all()
        try:
            yield
        finally:
            with self._changed:
                del self._watched[exchange]

    def check(self) -> Search:
        """Starts a search, unless one is running."""
        with self._changed:
            if not self._search:
                self._search = Search()
                self._probe_round(self._search, [self._current])
                self._changed.notify_all()
            return self._search

    def note_response(self, route: Route, response: Response) -> None:
        with self._changed:
            if route.site != self.site:
                return
            pos = response.headers.get("holdfast-pos", "")
            if pos.isdecimal():
                # The log goes back only after a restore or a forced recovery.
                self._after = int(pos) if int(pos) < (route.after or 0) else max(int(pos), self._after or 0)
            if "holdfast-nodes" in response.headers:
                self._learn(response.headers["holdfast-nodes"].split(","))

    def learn_sites(self, sites: list[Json]) -> None:
        with self._changed:
            self._sites = sites
            self._save()

    def close(self, failure: Exception) -> None:
        with self._changed:
            self._failure = failure
            self._end_search()
            for exchange in self._watched:
                exchange.abort()

    def _origins(self, addresses: Sequence[str]) -> list[str]:
        origins = []
        for address in addresses[:NODES_MAX]:
            with suppress(ValueError):
                url = urlsplit(address.strip())
                # Never from https to http, whoever says so.
                if url.scheme == self._scheme and url.hostname and url.port != 0:
                    origins.append(f"{url.scheme}://{url.netloc.lower()}")
        return origins

    def _learn(self, addresses: list[str]) -> None:
        known = sorted(set(self._origins(addresses)))
        if known != self._known:
            self._known = known
            self._save()

    def _save(self) -> None:
        self._store.save("nodes", self._state())

    def _state(self) -> Json:
        return {"site": self.site, "known": self._known, "sites": self._sites}

    def _candidates(self) -> list[str]:
        lists = [[self._current], self._seeds, self._known, *(site["addresses"] for site in self._sites)]
        return list(dict.fromkeys(node for addresses in lists for node in self._origins(addresses)))

    def _monitor(self) -> None:
        with self._changed:
            while not self._failure:
                now = time.monotonic()
                for exchange, (due, interval) in self._watched.items():
                    if due <= now:
                        self._watched[exchange] = (now + interval, interval)
                        if len(self._candidates()) > 1:
                            self.check()
                if self._search and self._search.next_round <= now:
                    if self._waiters or self._watched:
                        self._probe_round(self._search, self._candidates())
                    else:
                        self._end_search()
                times = [due for due, _ in self._watched.values()] + ([self._search.next_round] if self._search else [])
                self._changed.wait(min(times) - now if times else None)

    def _probe_round(self, search: Search, nodes: list[str]) -> None:
        for node in set(nodes) - search.asked:
            search.asked.add(node)
            threading.Thread(target=self._probe, args=(search, node), name="holdfast-probe", daemon=True).start()
        now = time.monotonic()
        pause = QUICK_ROUND_SECONDS if now - search.start < QUICK_SEARCH_SECONDS else SLOW_ROUND_SECONDS
        search.next_round = now + pause * random.uniform(1, 1.5)

    def _probe(self, search: Search, node: str) -> None:
        try:
            info = self._transport.send(Exchange(node, "GET", "/server", PROBE_TIMEOUT_SECONDS)).json()
            if not isinstance(info, dict) or not info.get("set_up"):
                raise ApiError("network", "not a Holdfast server that is set up")
            with self._changed:
                search.asked.discard(node)
                if self._search is search:
                    self._consider(search, node, info)
        except Exception as error:
            with self._changed:
                search.asked.discard(node)
                search.serving_since.pop(node, None)
                search.failures[node] = error
                untrusted = all(has_code(search.failures.get(one), "certificate") for one in self._candidates())
                if untrusted and not self._has_connected and self._search is search:
                    search.refusal = error
                    self._end_search()

    def _consider(self, search: Search, node: str, info: Json) -> None:
        site = info.get("site")
        moves = is_other_site(self.site, site)
        active = info["node"]["role"] == "active"
        if not moves:
            self._learn(info["addresses"] + ([] if active else self._known))
        if not active and not info["node"].get("passes_through"):
            raise ApiError("network", "not active")
        now = time.monotonic()
        if moves:
            rank = [*(one["number"] for one in self._sites), site].index(site)
            if now - search.serving_since.setdefault(node, now) < SITE_LOST_SECONDS + SITE_RANK_SECONDS * rank:
                return
        elif node != self._current or not (active or self._serves):
            indirect = not active or info["node"].get("branch")
            if now - search.start < (INDIRECT_SECONDS if indirect else STAY_SECONDS if self._serves else 0):
                return
        if moves or node != self._current:
            for exchange in self._watched:
                exchange.abort()
        self._current = node
        self._serves = self._has_connected = True
        if site != self.site:
            self.site, self._known, self._after = site, info["addresses"], None
            if moves:
                self.on_site_change(search.start)
            self._save()
        self._end_search()

    def _end_search(self) -> None:
        self._search = None
        self._changed.notify_all()
