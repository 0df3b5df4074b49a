"""HTTPS with keep-alive. Otherwise most of the test's CPU time goes to handshakes."""

from __future__ import annotations

import http.client
import select
import ssl
import threading
import time

from report import PATIENCE_SECONDS

# Far less than the server keeps an idle connection.
IDLE_SECONDS = 1
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


class IdleSocket(threading.local):
    socket: ssl.SSLSocket | None = None
    since = 0.0


class Connection(http.client.HTTPSConnection):
    """Takes the idle socket if that is still open, and returns it after a complete response."""

    def __init__(self, address: str, idle: IdleSocket) -> None:
        super().__init__(address, 8443, timeout=PATIENCE_SECONDS, context=TLS)
        self.idle = idle
        self.answer: http.client.HTTPResponse | None = None

    def connect(self) -> None:
        self.sock, self.idle.socket = self.idle.socket, None
        expired = time.monotonic() - self.idle.since > IDLE_SECONDS
        if not self.sock or expired or select.select([self.sock], [], [], 0)[0]:
            super().connect()

    def getresponse(self) -> http.client.HTTPResponse:
        self.answer = super().getresponse()
        return self.answer

    def close(self) -> None:
        if self.answer and self.answer.isclosed() and isinstance(self.sock, ssl.SSLSocket):
            self.idle.socket, self.idle.since, self.sock = self.sock, time.monotonic(), None
        super().close()
