"""A bot's answer, and the stream that stores it while its handler writes."""

import asyncio
import copy
from collections import deque
from collections.abc import Awaitable, Callable
from typing import Any, TypeVar

from muster._backend import AsyncBackend
from muster._call import ApiError
from muster.types import BotLease, BotResult

CHUNK_INTERVAL = 0.05  # seconds
MAX_PREVIEW = 256
LAST_ATTEMPT = 5

T = TypeVar("T")


class Stopped(Exception):
    """A member has stopped the answer, its lease is lost, or the worker is shutting down."""


class Answer:
    """The message with which a handler answers. If that neither writes nor sets `body`, the bot stays silent."""

    def __init__(self, lease: BotLease) -> None:
        self.body: Any = None
        """The message's JSON content, which is stored at the first write and at the end. A dict gets `answers_to`."""
        self.preview: str | None = None
        self.reply_to: int | None = lease.get("thread")
        self.wake_at: int | None = None
        """Asks for another call of a handler at this time, in Unix milliseconds."""
        self.stopped = False
        self._lease = lease
        self._loop = asyncio.get_running_loop()
        self._changed = asyncio.Event()
        self._unsent: deque[str] = deque()
        self._opening: dict[str, Any] | None = None

    def write(self, text: str) -> None:
        """Adds text without waiting for the network. The first write opens a streamed message. Raises Stopped."""
        if self.stopped:
            raise Stopped
        if not isinstance(text, str):
            raise TypeError(f"answer.write needs a str, but got {type(text).__name__}")
        self._opening = self._opening or self._content(self.body, self.preview)
        self._unsent.append(text)
        self._loop.call_soon_threadsafe(self._changed.set)

    def _content(self, body: Any = None, preview: str | None = None) -> dict[str, Any]:
        body = {} if body is None else copy.deepcopy(body)
        if isinstance(body, dict):
            body["answers_to"] = [message["offset"] for message in self._lease.get("messages", [])]
        return {"body": body, "preview": preview and preview[:MAX_PREVIEW]}


class AnswerStream:
    """Stores an answer under its lease."""

    def __init__(self, api: AsyncBackend, lease: BotLease) -> None:
        self.answer = Answer(lease)
        self._api = api
        self._room = lease["room"]
        self._term = lease["term"]
        self._last_attempt = lease["attempt"] == LAST_ATTEMPT
        self._offset = 0
        self._length = 0

    async def relay(self, handling: asyncio.Future[bool]) -> None:
        """Sends what a handler writes, and ends the lease when that reports whether it has succeeded."""
        changed = self.answer._changed
        handling.add_done_callback(lambda _: changed.set())
        while await changed.wait() and not handling.done():
            changed.clear()
            await self._append()
            await asyncio.wait([handling], timeout=CHUNK_INTERVAL)
        await self._finish(failed=not handling.result())

    async def give_up(self, error: Exception) -> None:
        """Ends the lease after a write has failed. If no attempt follows, readers see a failed answer."""
        name = error.name if isinstance(error, ApiError) else "BAD_REQUEST"  # otherwise it was not valid JSON
        # Before the message is open, the limit can be that on a room's open streams, which passes.
        hopeless = name in ("BAD_REQUEST", "TOO_LARGE") or (name == "LIMIT_EXCEEDED" and self._offset > 0)
        if hopeless or self._last_attempt:
            self.answer._opening = None
            self.answer._unsent.clear()
            await self._append(end=True, outcome="failed", done={"retry": not hopeless})
        else:
            await self.end_lease({"retry": True})

    async def end_lease(self, result: BotResult) -> None:
        await self._api.with_user_rights(False).end_bot_lease(self._room, term=self._term, **result)

    async def _finish(self, failed: bool) -> None:
        answer = self.answer
        content = answer._content(answer.body, answer.preview)
        result: BotResult = {"retry": failed}
        if answer.wake_at:
            result["wake_at"] = answer.wake_at
        if answer._opening or (failed and self._last_attempt):
            if answer.body is None:  # so that the moderation hook is not asked again
                del content["body"]
            await self._append(end=True, outcome="failed" if failed else "done", done=result, **content)
        elif answer.body is not None and not failed:
            await self._send(done=result, **content)
        else:
            await self.end_lease(result)

    async def _send(self, **fields: Any) -> int:
        fields.update(term=self._term, reply_to=self.answer.reply_to)
        sent = await outwait_limits(lambda: self._api.send(self._room, **fields))
        return sent.get("offset", 0)

    async def _append(self, **fields: Any) -> None:
        """Sends the unsent text, and first opens the message if necessary."""
        answer = self.answer
        self._offset = self._offset or await self._send(open=True, **(answer._opening or answer._content()))
        text = "".join(answer._unsent.popleft() for _ in range(len(answer._unsent)))
        if text or fields:
            fields.update(term=self._term, at=self._length, text=text)
            stored = await outwait_limits(lambda: self._api.append(self._room, self._offset, **fields))
            self._length = stored.get("length", 0)


async def outwait_limits(write: Callable[[], Awaitable[T]]) -> T:
    """Repeats a write for as long as it is rate limited. Slow mode can outlast a call's timeout."""
    while True:
        try:
            return await write()
        except ApiError as error:
            if error.name != "RATE_LIMITED":
                raise
            await asyncio.sleep(error.retry_after_ms / 1000 or 1)
