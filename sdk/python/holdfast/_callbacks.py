"""Calls the application's functions, so that none is accepted and then left unrun."""

from __future__ import annotations

import asyncio
import inspect
import threading
from typing import Any, Awaitable, Callable, TypeVar

from .errors import ApiError

T = TypeVar("T")
F = TypeVar("F", bound=Callable[..., object])


def require_handler(function: F) -> F:
    is_generator = inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function)
    if is_generator or not callable(function):
        raise ApiError("invalid_option", "A handler must be a function without yield.")
    return function


def require_sync(function: T, name: str) -> T:
    if inspect.iscoroutinefunction(function):
        raise ApiError("invalid_option", f"{name} cannot be async.")
    return function


class HandlerRunner:
    """Coroutines share one event loop, which keeps running between handlers for the tasks that they start."""

    def __init__(self) -> None:
        self._loop: asyncio.AbstractEventLoop | None = None

    def call(self, handler: Callable[[T], object], value: T) -> object:
        try:
            return self._call(handler, value)
        except (Exception, SystemExit):
            raise
        except BaseException as error:
            # asyncio.CancelledError and gevent.Timeout would otherwise end the thread.
            raise RuntimeError(f"The handler raised {error!r}") from error

    def _call(self, handler: Callable[[T], object], value: T) -> object:
        result = handler(value)
        # A lambda may return a task of another loop, which runs by itself.
        if not inspect.isawaitable(result) or asyncio.isfuture(result):
            return result
        if not self._loop:
            self._loop = asyncio.new_event_loop()
            threading.Thread(target=_run_loop, args=(self._loop,), name="holdfast-async", daemon=True).start()
        result = asyncio.run_coroutine_threadsafe(_catch_exit(result), self._loop).result()
        if isinstance(result, SystemExit):
            raise result
        return result

    def close(self) -> None:
        if self._loop:
            self._loop.call_soon_threadsafe(self._loop.stop)


async def _catch_exit(awaitable: Awaitable[Any]) -> Any:
    """`sys.exit` would end the loop before it has passed on the result."""
    try:
        return await awaitable
    except SystemExit as error:
        return error


def _run_loop(loop: asyncio.AbstractEventLoop) -> None:
    try:
        loop.run_forever()
    finally:
        loop.close()
