"""A client's connection, queues and threads in one process, and the calls of its handlers."""

from __future__ import annotations

import threading
from dataclasses import dataclass, field
from typing import Callable, TypeVar

from ._callbacks import HandlerRunner
from ._connection import Call, Connection, log_error
from ._events import Events
from ._outbox import Outbox
from ._presses import WAKE_EVENTS, Presses
from ._replies import Replies
from .records import Json, Message, Press, origin_of

T = TypeVar("T")


@dataclass
class Handlers:
    event: list[Callable[[Json], object]] = field(default_factory=list)
    message: list[Callable[[Message], object]] = field(default_factory=list)
    mention: list[Callable[[Message], object]] = field(default_factory=list)
    press: Callable[[Press], object] | None = None
    error: Callable[[Exception], object] = log_error


class Runtime:
    def __init__(self, connection: Connection, handlers: Handlers) -> None:
        self.connection, self._handlers = connection, handlers
        connection.on_error = lambda error: handlers.error(error)
        self.replies = Replies()
        self.thread: threading.Thread | None = None
        self.exit: SystemExit | None = None
        self._runner = HandlerRunner()
        self._start_lock = threading.Lock()
        self._turn = threading.Lock()
        try:
            connection.store.claim()
            self.outbox = Outbox(connection)
            self._presses = Presses(connection, self.outbox, self._turn, self._handle_press)
        except BaseException:
            connection.close()
            raise

    def start(self) -> None:
        with self._start_lock:
            if self.thread:
                return
            self.outbox.wake()
            user_id = self.connection.json(Call("GET", "/me"))["user"]["id"]
            if self._handlers.press:
                self._presses.fetch()
            events = Events(self.connection, user_id, lambda event: self._dispatch(event, user_id))
            events.start()
            self.connection.store.retain()
            thread = threading.Thread(target=self._follow, args=(events,), name="holdfast-events", daemon=True)
            thread.start()
            self.thread = thread
        self.wake_presses()

    def wake_presses(self) -> None:
        if self.thread and self._handlers.press:
            self._presses.wake()

    def close(self) -> None:
        self.connection.close()

    def _follow(self, events: Events) -> None:
        try:
            events.follow()
        finally:
            if not self.connection.store.is_inherited():
                with self._turn:
                    self.connection.store.release()
                    self._runner.close()

    def _handle_press(self, press: Press) -> object:
        with self.replies.deliver(f"press:{press['id']}", is_press=True):
            try:
                return self._handlers.press and self._runner.call(self._handlers.press, press)
            except SystemExit as error:
                self.exit = error
                self.close()
                return {"outcome": "failed" if error.code else "done"}

    def _dispatch(self, event: Json, user_id: str) -> bool:
        if event["event"] in WAKE_EVENTS:
            self.wake_presses()
        with self._turn:
            try:
                if event["event"] != "message.created":
                    self._call_handlers(self._handlers.event, event)
                    return False
                with self.replies.deliver(origin_of(event["message"])):
                    self._call_handlers(self._handlers.event, event)
                    return self._dispatch_message(event["message"], user_id)
            finally:
                # After the other handlers, so that the event does not come again at every start.
                if self.exit:
                    self.close()

    def _dispatch_message(self, message: Message, user_id: str) -> bool:
        if message["sender_id"] == user_id or message.get("deleted_ms") or message.get("copy_of"):
            return False
        mentioned = any(mention["user_id"] == user_id for mention in message.get("mentions", []))
        handlers = self._handlers.message + (self._handlers.mention if mentioned else [])
        self._call_handlers(handlers, message)
        return bool(handlers)

    def _call_handlers(self, handlers: list[Callable[[T], object]], value: T) -> None:
        for handler in handlers:
            self.connection.check_open()
            try:
                self._runner.call(handler, value)
            except SystemExit as error:
                self.exit = error
            except Exception as error:
                # An event that was interrupted by `close` comes again at the next start.
                self.connection.check_open()
                self.connection.report(error)
