"""The operating system's lock on a storage directory. See "Storage" in DESIGN.md."""

from __future__ import annotations

import os
import sys
import threading
from contextlib import nullcontext
from pathlib import Path
from weakref import WeakValueDictionary

from ._process import current_process
from .errors import ApiError

if sys.platform == "win32":
    import msvcrt

    def _set_lock(fd: int, locked: bool) -> None:
        msvcrt.locking(fd, msvcrt.LK_NBLCK if locked else msvcrt.LK_UNLCK, 1)

else:
    import fcntl

    def _set_lock(fd: int, locked: bool) -> None:
        fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB if locked else fcntl.LOCK_UN)


_latest: WeakValueDictionary[Path, DirectoryLock] = WeakValueDictionary()


class DirectoryLock:
    def __init__(self, directory: Path) -> None:
        # Held during each write, so that none follows the release.
        self.mutex = threading.RLock()
        # Its client is closed: the next one in this process may take over.
        self.closing = False
        self._process = current_process()
        self._directory = directory.resolve()
        previous = _latest.get(self._directory)
        if previous and (previous.closing or previous._process != self._process):
            previous.release()
        self._fd = os.open(directory / "holdfast.lock", os.O_RDWR | os.O_CREAT, 0o666)
        try:
            _set_lock(self._fd, True)
        except OSError as error:
            os.close(self._fd)
            if not isinstance(error, (BlockingIOError, PermissionError)):
                raise
            detail = f"Another client uses {self._directory}. Give each process its own storage, or none."
            raise ApiError("storage_locked", detail) from None
        _latest[self._directory] = self

    def is_held(self) -> bool:
        return self._fd >= 0

    def release(self) -> None:
        is_own = self._process == current_process()
        with self.mutex if is_own else nullcontext():
            fd, self._fd = self._fd, -1
            if fd < 0:
                return
            # In a child, unlocking would also release the parent's lock.
            if is_own:
                _set_lock(fd, False)
            os.close(fd)


def _close_inherited() -> None:
    """Otherwise a child would keep the lock of a killed parent."""
    for lock in list(_latest.values()):
        lock.release()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_close_inherited)
