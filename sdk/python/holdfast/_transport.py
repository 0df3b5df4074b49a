"""HTTP exchanges on pooled connections, which another thread can abort. Redirects are never followed."""

from __future__ import annotations

import codecs
import json
import socket
import ssl
import threading
import time
from contextlib import suppress
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException, HTTPMessage
from typing import Any
from urllib.parse import urlsplit

from .errors import ApiError

CONNECT_SECONDS = 4
# Below the time after which the server closes an idle connection.
IDLE_SECONDS = 10

# Otherwise the first connection imports it, and a fork at that moment leaves the child a held import lock.
codecs.lookup("idna")


@dataclass(eq=False)
class Exchange:
    node: str
    method: str
    path: str
    timeout_seconds: float
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes | None = None
    sock: socket.socket | None = None
    aborted: bool = False

    def abort(self) -> None:
        self.aborted = True
        sock = self.sock
        if sock:
            with suppress(OSError):
                # SSLSocket.shutdown would take the TLS state away from the thread that uses it.
                socket.socket.shutdown(sock, socket.SHUT_RDWR)

    def attach(self, sock: socket.socket) -> None:
        self.sock = sock
        sock.settimeout(self.timeout_seconds)
        if self.aborted:
            raise ConnectionAbortedError("the client has left this node")


@dataclass
class Response:
    status: int
    headers: HTTPMessage
    body: bytes

    def json(self) -> Any:
        try:
            return json.loads(self.body)
        except ValueError:
            return self.body.decode(errors="replace") or None


class Transport:
    def __init__(self, ca: str | None) -> None:
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._tls.minimum_version = ssl.TLSVersion.TLSv1_2
        try:
            if ca is None:
                self._tls.load_default_certs()
            else:
                self._tls.load_verify_locations(cadata=ca.encode("ascii", "ignore").decode())
        except (ssl.SSLError, ValueError) as error:
            raise ApiError("invalid_option", "ca must be the text of PEM certificates.") from error
        self._idle: dict[HTTPConnection, tuple[str, float]] = {}
        self._lock = threading.Lock()
        self._closed = False

    def send(self, exchange: Exchange) -> Response:
        connection = self._take(exchange.node)
        try:
            if connection.sock is None:
                self._connect(connection, exchange)
            exchange.attach(connection.sock)
            connection.request(exchange.method, f"/api/v1{exchange.path}", exchange.body, exchange.headers)
            with connection.getresponse() as received:
                response = Response(received.status, received.headers, received.read())
        except (OSError, HTTPException) as error:
            connection.close()
            if isinstance(error, ssl.SSLCertVerificationError):
                detail = f"The certificate of {exchange.node} is not trusted ({error.verify_message})."
                raise ApiError("certificate", f"{detail} Check ca and the address.") from error
            raise ApiError("network", str(error)) from error
        exchange.sock = None
        with self._lock:
            if self._closed or exchange.aborted:
                connection.close()
            else:
                self._idle[connection] = (exchange.node, time.monotonic())
        return response

    def close(self) -> None:
        with self._lock:
            self._closed = True
            while self._idle:
                self._idle.popitem()[0].close()

    def _take(self, node: str) -> HTTPConnection:
        with self._lock:
            for connection, (owner, since) in list(self._idle.items()):
                if time.monotonic() - since > IDLE_SECONDS:
                    del self._idle[connection]
                    connection.close()
                elif owner == node:
                    del self._idle[connection]
                    return connection
        url = urlsplit(node)
        connection = HTTPConnection(url.hostname or "", url.port or (443 if url.scheme == "https" else 80))
        # It must never connect by itself, which would be without TLS.
        connection.auto_open = 0
        return connection

    def _connect(self, connection: HTTPConnection, exchange: Exchange) -> None:
        connection.sock = socket.create_connection((connection.host, connection.port), CONNECT_SECONDS)
        connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if exchange.node.startswith("https:"):
            secure = self._tls.wrap_socket(
                connection.sock, server_hostname=connection.host, do_handshake_on_connect=False
            )
            connection.sock = secure
            exchange.attach(secure)
            secure.do_handshake()
