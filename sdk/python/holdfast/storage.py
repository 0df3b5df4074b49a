"""The state that outlives a process: outbox, event cursor and node addresses."""

from __future__ import annotations

import json
import os
import threading
import uuid
from pathlib import Path
from typing import Any, Callable, Protocol

from ._callbacks import require_sync
from ._lock import DirectoryLock
from ._process import current_process
from .records import encode


class Storage(Protocol):
    """Belongs to one user, and to one client at a time. Calls come from several threads, but never at once."""

    def get_item(self, key: str) -> str | None: ...
    def set_item(self, key: str, value: str) -> None: ...
    def remove_item(self, key: str) -> None: ...


class FileStorage:
    """Storage in a directory: one file for each key, flushed and replaced atomically. A `Client` locks it."""

    def __init__(self, directory: str | Path) -> None:
        self._directory = Path(directory).absolute()
        self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)

    def get_item(self, key: str) -> str | None:
        path = self._directory / key
        return path.read_text("utf-8") if path.exists() else None

    def set_item(self, key: str, value: str) -> None:
        # App clients write the node addresses without the lock.
        new = self._directory / (f"{key}.{uuid.uuid4()}.new" if key == "holdfast-nodes" else f"{key}.new")
        with new.open("w", encoding="utf-8") as file:
            file.write(value)
            file.flush()
            os.fsync(file.fileno())
        new.replace(self._directory / key)

    def remove_item(self, key: str) -> None:
        (self._directory / key).unlink(missing_ok=True)


class Store:
    """JSON values on the application's storage, if there is one."""

    def __init__(self, storage: Storage | None) -> None:
        self._storage = storage
        self._lock = threading.RLock()
        self._directory_lock: DirectoryLock | None = None
        self._process = current_process()
        self._retained = False
        self.is_claimed = False
        for name in ("get_item", "set_item", "remove_item"):
            require_sync(getattr(storage, name, None), f"The storage's {name}")

    def claim(self) -> None:
        """Takes the storage for one client and one user."""
        if isinstance(self._storage, FileStorage):
            self._directory_lock = DirectoryLock(self._storage._directory)
            self._lock = self._directory_lock.mutex
        self.is_claimed = self._storage is not None

    def retain(self) -> None:
        """Keeps the lock after `close` until `release`, to save the work of a running handler."""
        self._retained = True

    def close(self) -> None:
        if self._directory_lock:
            self._directory_lock.closing = True
        if not self._retained:
            self.release()

    def release(self) -> None:
        if self._directory_lock:
            self._directory_lock.release()

    def is_inherited(self) -> bool:
        return self._process != current_process()

    def load(self, key: str) -> Any:
        if self._storage is None:
            return None
        with self._lock:
            return json.loads(self._storage.get_item(f"holdfast-{key}") or "null")

    def save(self, key: str, value: object) -> None:
        self._write(lambda storage: storage.set_item(f"holdfast-{key}", encode(value)))

    def remove(self, key: str) -> None:
        self._write(lambda storage: storage.remove_item(f"holdfast-{key}"))

    def _write(self, change: Callable[[Storage], None]) -> None:
        if self._storage is not None and not self.is_inherited():
            with self._lock:
                if not self._directory_lock or self._directory_lock.is_held():
                    change(self._storage)
