"""The client of one user or bot."""

from __future__ import annotations

from concurrent.futures import Future
from typing import Any, BinaryIO, Callable, Mapping, NamedTuple, Sequence, TypeVar, cast
from urllib.parse import quote

from . import _files
from ._callbacks import require_handler, require_sync
from ._connection import Call, Connection
from ._outbox import Outbox
from ._process import PerProcess
from ._replies import derive_id
from ._runtime import Handlers, Runtime
from .errors import ApiError, has_code
from .records import Json, Message, Press, origin_of
from .storage import FileStorage, Storage

T = TypeVar("T")
Handler = Callable[[T], object]


class _Location(NamedTuple):
    path: str
    seq: int
    version: int
    site: int | None


def _id_query(message: Message) -> Json:
    """Has the server refuse a seq that names another message by now."""
    return {"message_id": message["id"]}


class Client:
    """A thread-safe and fork-safe client. Handlers may be `async`, and run one at a time on a background thread.

    `addresses` are one or more nodes of a site. `token` may be a function, which is called for the first token and
    whenever the session has ended. `ca` is the PEM text of the CA certificates to trust instead of the system's.
    """

    def __init__(
        self,
        addresses: Sequence[str],
        token: str | Callable[[], str],
        *,
        ca: str | None = None,
        storage: Storage | None = None,
    ) -> None:
        self._handlers = Handlers()

        def create_runtime(parent: Runtime | None) -> Runtime:
            previous = parent.connection if parent else None
            if previous and previous.store.is_inherited() and not isinstance(storage, (FileStorage, type(None))):
                detail = "The storage belongs to the parent process. Create the client and its storage after the fork."
                raise ApiError("storage_locked", detail)
            return Runtime(Connection(addresses, token, ca, storage, "/me/sites", previous), self._handlers)

        self._runtime = PerProcess(create_runtime)

    @property
    def _connection(self) -> Connection:
        return self._runtime.get().connection

    @property
    def _outbox(self) -> Outbox:
        return self._runtime.get().outbox

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def on_event(self, handler: Handler[Json]) -> Handler[Json]:
        """Handles every event, including unknown ones and `resync`."""
        self._handlers.event.append(require_handler(handler))
        return handler

    def on_message(self, handler: Handler[Message]) -> Handler[Message]:
        """Handles new messages and thread replies from others."""
        self._handlers.message.append(require_handler(handler))
        return handler

    def on_mention(self, handler: Handler[Message]) -> Handler[Message]:
        """Handles new messages from others that mention this user by name."""
        self._handlers.mention.append(require_handler(handler))
        return handler

    def on_press(self, handler: Handler[Press]) -> Handler[Press]:
        """Handles presses of this bot's buttons. It returns None, or any of `outcome`, `notice`, `body`, `actions`."""
        if self._handlers.press:
            raise ApiError("invalid_option", "A client has only one press handler.")
        self._handlers.press = require_handler(handler)
        if runtime := self._runtime.peek():
            runtime.wake_presses()
        return handler

    def on_error(self, handler: Handler[Exception]) -> Handler[Exception]:
        """Receives the errors of handlers and background work, which are otherwise logged. It must not block."""
        self._handlers.error = require_sync(require_handler(handler), "The error handler")
        return handler

    def start(self) -> None:
        """Starts events and sends the stored outbox. Returns once no later event can be missed."""
        self._runtime.get().start()

    def run(self) -> None:
        """Starts, however long the server is away, and waits for `close`. Raises an error that stops the client."""
        runtime = self._runtime.get()
        while not runtime.thread and not self._connection.failure:
            try:
                self.start()
            except ApiError as error:
                self._connection.recover(error)
        while runtime.thread and runtime.thread.is_alive():
            # On Windows, Ctrl-C does not interrupt a wait.
            runtime.thread.join(1)
        if runtime.exit and runtime.exit.code:
            raise runtime.exit
        if not has_code(self._connection.failure, "closed"):
            self._connection.check_open()

    def close(self) -> None:
        """Stops everything. Unsent messages stay in the storage."""
        self._runtime.close()

    def enqueue(self, channel_id: str, body: str, **fields: object) -> Future[Message]:
        """Queues a message and returns at once. Callbacks of the future must not block."""
        return self._outbox.add(channel_id, {**fields, "body": body})

    def send(self, channel_id: str, body: str, **fields: object) -> Message:
        """Sends to a channel or thread, and waits until the server has stored the message."""
        return self.enqueue(channel_id, body, **fields).result()

    def reply(self, question: Message, body: str, *, key: str = "", thread: bool = False, **fields: object) -> Message:
        """Answers beside the question, or in its `thread`. A handler that runs again repeats no reply."""
        scope, origin = "thread" if thread and not question.get("root") else "reply", origin_of(question)
        client_id = self._runtime.get().replies.reply_id(scope, origin, key)
        channel_id = self._connection.persist(lambda: self.open_thread(question)) if thread else question["channel_id"]
        sent = self.send(channel_id, body, **{**fields, "client_id": client_id or derive_id(scope, origin)})
        if client_id or sent["body"] == body or fields.get("forward"):
            return sent
        # The server returned an earlier reply.
        return self.send(channel_id, body, **{**fields, "client_id": derive_id(f"{scope}#text", origin, body)})

    def send_direct(self, user_id: str, body: str, **fields: object) -> Message:
        """Sends a direct message. A message or press handler that runs again does not repeat it."""
        fields.setdefault("client_id", self._runtime.get().replies.direct_id(user_id))
        call = Call("POST", "/channels/direct", {"user_id": user_id})
        entry = self._connection.persist(lambda: self._connection.json(call))
        return self.send(entry["channel"]["id"], body, **fields)

    def update(self, message: Message, **fields: object) -> Message:
        """Replaces the `body` or the `actions` of this bot's message. One with buttons has no edit window."""
        updated: Message = self._call_on(message, "PATCH", "/actions", fields)
        self._outbox.note_update(message, fields)
        return updated

    def request(
        self,
        method: str,
        path: str,
        *,
        body: object = None,
        query: Mapping[str, object] | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> Any:
        """Calls any route. `path` is relative to `/api/v1`."""
        return self._connection.json(Call(method.upper(), path, body, query, headers, site=self._connection.nodes.site))

    def me(self) -> Json:
        return cast(Json, self._connection.json(Call("GET", "/me"))["user"])

    def conversations(self) -> list[Json]:
        """The user's conversations, each with `channel`, `member` and `unread`."""
        entries: list[Json] = self._connection.json(Call("GET", "/channels"))["items"]
        for entry in entries:
            unread = entry["channel"]["last_seq"] - entry["member"]["read_seq"]
            entry["unread"] = max(0, unread - len(entry.get("deleted_seqs", [])))
        return entries

    def history(self, channel_id: str, **query: object) -> Json:
        """A page of a channel or thread. Takes `limit`, and a seq as `before`, `after` or `around`."""
        return cast(Json, self.request("GET", f"/channels/{channel_id}/messages", query=query))

    def open_thread(self, message: Message) -> str:
        """Returns the id of the message's thread, which works like a channel id."""
        if message.get("root"):
            return message["channel_id"]
        return str(self._call_on(message, "POST", "/thread")["root"]["thread"]["id"])

    def edit(self, message: Message, body: str) -> Message:
        changed = self._change("PATCH", message, {"body": body}, lambda current: current["body"] == body)
        return self._outbox.note_change(changed)

    def delete(self, message: Message) -> Message:
        changed = self._change("DELETE", message, None, lambda current: current.get("deleted_ms"))
        return self._outbox.note_change(changed)

    def react(self, message: Message, emoji: str) -> None:
        self._call_on(message, "PUT", f"/reactions/{quote(emoji, safe='')}")

    def unreact(self, message: Message, emoji: str) -> None:
        self._call_on(message, "DELETE", f"/reactions/{quote(emoji, safe='')}")

    def mark_read(self, message: Message) -> None:
        at = self._locate(message)
        path = f"/channels/{message['channel_id']}/read"
        self._connection.send(Call("POST", path, {"seq": at.seq}, _id_query(message), site=at.site))

    def search(self, text: str, **query: object) -> Json:
        """For the next page, pass `next_cursor` as `before`."""
        return cast(Json, self.request("GET", "/search", query={**query, "q": text}))

    def upload(self, name: str, content: BinaryIO, on_progress: Handler[int] = lambda sent: None) -> str:
        """Uploads a seekable file. Returns the upload id, for the `files` of a message."""
        return _files.upload(self._connection, name, content, require_sync(on_progress, "on_progress"))

    def download(self, message: Message, file: Json, target: BinaryIO) -> None:
        """Writes one of the message's `files` to `target`."""
        at = self._locate(message)
        _files.download(self._connection, at.path, at.site, file, target)

    def _locate(self, message: Message) -> _Location:
        """The application may have the message from another site, where its seq and version differ."""
        site, seq, version = self._connection.nodes.site, message["seq"], message["version"]
        if not self._connection.nodes.is_single_site():
            items = self.history(message["channel_id"], around_id=message["id"], limit=3)["items"]
            found = next((item for item in items if item["id"] == message["id"]), None)
            if not found:
                raise ApiError("message_not_found", status=404)
            seq, version = found["seq"], found["version"] if found["body"] == message["body"] else version
            site = self._connection.nodes.site if site is None else site
        return _Location(f"/channels/{message['channel_id']}/messages/{seq}", seq, version, site)

    def _call_on(self, message: Message, method: str, suffix: str, body: object = None) -> Any:
        at = self._locate(message)
        call = Call(method, at.path + suffix, body, query=_id_query(message), repeatable=True, site=at.site)
        return self._connection.json(call)

    def _change(self, method: str, message: Message, body: object, is_done: Handler[Message]) -> Message:
        at = self._locate(message)
        call = Call(method, at.path, body, _id_query(message), headers={"if-match": f'"{at.version}"'}, site=at.site)
        try:
            return cast(Message, self._connection.json(call))
        except ApiError as error:
            # An attempt whose response was lost may have made the change.
            if error.current and is_done(error.current):
                return cast(Message, error.current)
            raise
