"""Connection pools, each of which belongs to one process.

Processes that share a connection read each other's responses. A child therefore neither uses nor closes the pools that
it inherits. Each call looks its pool up by process ID, because servers such as uWSGI fork without running Python's
hooks. Nothing here takes a lock, which another thread could hold at the fork.
"""

import asyncio
import functools
import os
from collections.abc import AsyncGenerator, Callable
from typing import Generic, TypeVar

import httpx

T = TypeVar("T")

# Each job of a bot holds a connection for its renewals, so a pool has no limit.
LIMITS = httpx.Limits(max_connections=None)

ssl_context = functools.cache(httpx.create_ssl_context)  # loading the certificates is slow


class PerProcess(Generic[T]):
    """Keeps a value for each process. Inherited values stay referenced, so that their finalizers don't run."""

    def __init__(self, create: Callable[[], T]) -> None:
        self._create = create
        self._values = {os.getpid(): create()}

    def current(self) -> T:
        pid = os.getpid()
        if pid not in self._values:
            self._values.setdefault(pid, self._create())  # of several threads, the first wins
        return self._values[pid]


class LoopPools:
    """Keeps a pool for each event loop, because a connection works only in the loop that opened it.

    Under WSGI, Django runs each async view in a new loop, and several threads can do so at once.
    """

    def __init__(self) -> None:
        self._pools: dict[asyncio.AbstractEventLoop, AsyncGenerator[httpx.AsyncClient]] = {}

    async def for_running_loop(self) -> httpx.AsyncClient:
        loop = asyncio.get_running_loop()
        if loop not in self._pools:
            for other in list(self._pools):
                if other.is_closed():
                    self._pools.pop(other, None)
            self._pools[loop] = hold_pool()
        return await anext(self._pools[loop])

    async def close_for_running_loop(self) -> None:
        if pool := self._pools.pop(asyncio.get_running_loop(), None):
            await pool.aclose()


async def hold_pool() -> AsyncGenerator[httpx.AsyncClient]:
    """Always yields the same pool. A loop closes its generators when it shuts down, and with them the connections."""
    http = httpx.AsyncClient(limits=LIMITS, verify=ssl_context())
    owner = os.getpid()
    try:
        while True:
            yield http
    finally:
        if os.getpid() == owner:  # a child can shut down an inherited loop
            await http.aclose()
