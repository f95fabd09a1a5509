"""Gives each process its own connections in an httpx client that the caller has supplied.

httpx has no public way to copy a client's settings without its connections, so this module alone uses its internals.
If it cannot separate the processes, the call fails.
"""

import copy
import os
from typing import Any, Generic, TypeVar
from weakref import WeakKeyDictionary

import httpcore
import httpx

Http = TypeVar("Http", httpx.Client, httpx.AsyncClient)

# The copies of each client by process ID, with None for a process that uses the original. This is global because a
# child can pass an inherited client to a new Backend.
_copies: WeakKeyDictionary[object, dict[int, Any]] = WeakKeyDictionary()


class Supplied(Generic[Http]):
    def __init__(self, http: Http) -> None:
        self._http: Http = http
        self._copies = _copies.setdefault(http, {os.getpid(): None})

    def current(self) -> Http:
        """Returns the client, or this process's copy if the client may have another's connections."""
        pid = os.getpid()
        if pid not in self._copies:
            unused = self._http._state.name == "UNOPENED"
            self._copies.setdefault(pid, None if unused else without_connections(self._http))
        return self._copies[pid] or self._http


def without_connections(part: Any) -> Any:
    """Returns a copy of a client or one of its parts, with empty pools and new locks. Settings are shared."""
    match part:
        case httpcore.ConnectionPool():
            return empty_pool(part, httpcore.ConnectionPool())
        case httpcore.AsyncConnectionPool():
            return empty_pool(part, httpcore.AsyncConnectionPool())
        case httpx.MockTransport() | httpx.WSGITransport() | httpx.ASGITransport():
            return part
        case httpx.Client() | httpx.AsyncClient() | httpx.BaseTransport() | httpx.AsyncBaseTransport():
            other = copy.copy(part)
            vars(other).update(without_connections(vars(part)))
            if vars(other) == vars(part):  # it keeps its connections somewhere else
                raise RuntimeError(f"processes cannot share a {type(part).__name__}: create `http` after the fork")
            return other
        case httpx.Cookies():  # its jar has a lock
            return httpx.Cookies(part)
        case dict() if type(part) is dict:
            return {key: without_connections(value) for key, value in part.items()}
        case list():
            return [without_connections(value) for value in part]
    return part


def empty_pool(pool: object, new: object) -> object:
    """Returns a pool with the settings of one and the state of a new one."""
    other = copy.copy(pool)
    for name in ("_connections", "_requests", "_optional_thread_lock"):
        setattr(other, name, getattr(new, name))
    return other
