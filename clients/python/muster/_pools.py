"""Connection pools for asyncio."""

import asyncio
import functools
from collections.abc import AsyncGenerator

import httpx

# Each job of a bot holds a connection for its renewals, so a pool has no limit.
LIMITS = httpx.Limits(max_connections=None)

ssl_context = functools.cache(httpx.create_ssl_context)  # loading the certificates is slow


class LoopPools:
    """Keeps a pool for each event loop, because a connection works only in the loop that opened it.

    Under WSGI, Django runs each async view in a new loop, and several threads can do so at once.
    """

    def __init__(self) -> None:
        self._pools: dict[asyncio.AbstractEventLoop, AsyncGenerator[httpx.AsyncClient]] = {}

    async def current(self) -> httpx.AsyncClient:
        loop = asyncio.get_running_loop()
        if loop not in self._pools:
            for other in list(self._pools):
                if other.is_closed():
                    self._pools.pop(other, None)
            self._pools[loop] = hold_pool()
        return await anext(self._pools[loop])

    async def close_current(self) -> None:
        if pool := self._pools.pop(asyncio.get_running_loop(), None):
            await pool.aclose()


async def hold_pool() -> AsyncGenerator[httpx.AsyncClient]:
    """Always yields the same pool. A loop closes its generators when it shuts down, and with them the connections."""
    http = httpx.AsyncClient(limits=LIMITS, verify=ssl_context())
    try:
        while True:
            yield http
    finally:
        await http.aclose()
