"""The worker loop of a bot."""

import asyncio
import contextlib
import inspect
import logging
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from muster._answer import Answer, AnswerStream
from muster._backend import AsyncBackend
from muster._call import ApiError
from muster.types import BotLease

MAX_CLAIM = 100
MAX_WAIT_MS = 10_000

# In seconds.
CLAIM_PAUSE = 1  # after a claim that has failed despite the client's retries
GIVE_BACK_TIMEOUT = 5
SETTLE_TIMEOUT = 1  # for the last requests of a job; cancelling one closes its connection

Handler = Callable[[BotLease, Answer], object]

log = logging.getLogger("muster")


async def run_bot(
    api: AsyncBackend,
    bot: str,
    handle: Handler,
    *,
    context: int = 50,
    all_apps: bool = False,
    concurrency: int = 16,
    lease: float = 15,
    grace: float = 10,
) -> None:
    """Calls `handle(job, answer)` for each question to a bot. A handler that is not async runs in a thread.

    If the handler raises, a worker gets the question again, up to five times in all. So does another worker `lease`
    seconds after this one has died. When it is cancelled, running handlers get `grace` seconds, and the rest go to
    other workers. It outlasts outages, and raises only if Muster rejects its first claim.

    With `all_apps`, it serves all apps, which take turns. Each job then names its "app".
    """
    if not isinstance(api, AsyncBackend):
        raise TypeError("run_bot needs an AsyncBackend")
    if concurrency < 1:
        raise ValueError("concurrency must be positive")
    jobs: set[asyncio.Task[None]] = set()
    threads = ThreadPoolExecutor(concurrency)
    writer = api.as_user(bot)._for_lease(lease)
    accepted = False
    try:
        while True:
            while len(jobs) >= concurrency:
                await asyncio.wait(jobs, return_when=asyncio.FIRST_COMPLETED)
            try:
                claimed = await api.with_user_rights(False).claim_bot_work(
                    bot,
                    limit=min(concurrency - len(jobs), MAX_CLAIM),
                    wait_ms=MAX_WAIT_MS,
                    lease_ms=round(lease * 1000),
                    per_question=True,
                    context=context,
                    all_apps=all_apps or None,
                )
            except ApiError as error:
                if not accepted and not error.transient:  # a later rejection, such as a mute, is likely to pass
                    raise
                log.error("bot %s cannot claim work: %s", bot, error)
                await asyncio.sleep(CLAIM_PAUSE)
                continue
            accepted = True
            for job in claimed.get("leases", []):
                in_app = writer.in_app(job["app"]) if job.get("app") else writer
                task = asyncio.create_task(answer_job(in_app, job, handle, threads))
                jobs.add(task)
                task.add_done_callback(jobs.discard)
    finally:
        with contextlib.suppress(TimeoutError):
            await asyncio.wait_for(asyncio.gather(*jobs, return_exceptions=True), grace)
        threads.shutdown(wait=False, cancel_futures=True)


async def answer_job(api: AsyncBackend, job: BotLease, handle: Handler, threads: ThreadPoolExecutor) -> None:
    """Runs the handler for a lease, renews the lease meanwhile, and ends it."""
    job.setdefault("messages", [])
    job.setdefault("context", [])
    stream = AnswerStream(api, job)
    handling = asyncio.create_task(call_handler(handle, job, stream.answer, threads, asyncio.current_task()))
    requests = [asyncio.create_task(stream.relay(handling)), asyncio.create_task(renew(api, job))]

    async def stop() -> None:
        stream.answer.stopped = True
        for task in [*requests, handling]:
            task.cancel()
        await asyncio.gather(*requests, handling, return_exceptions=True)

    try:
        ended, _ = await asyncio.wait(requests, return_when=asyncio.FIRST_COMPLETED)
        for task in ended:
            task.result()
        if handling.done():
            await asyncio.wait(requests, timeout=SETTLE_TIMEOUT)
        await stop()
        return
    except asyncio.CancelledError:  # a shutdown does not count as a failed attempt
        await stop()
        ending = stream.end_lease({"release": True})
    except Exception as error:
        await stop()
        if is_ordinary_end(error):
            return
        log.error("bot %s cannot answer in %s: %s", job["bot"], job["room"], error)
        ending = stream.give_up(error)
    with contextlib.suppress(ApiError, TimeoutError):  # the lease then expires
        await asyncio.wait_for(ending, GIVE_BACK_TIMEOUT)


async def call_handler(
    handle: Handler, job: BotLease, answer: Answer, threads: ThreadPoolExecutor, parent: asyncio.Task[object] | None
) -> bool:
    """Returns whether the handler has succeeded. A cancellation that the handler has caused is a failure."""
    try:
        if inspect.iscoroutinefunction(handle):
            result: object = handle(job, answer)
        else:
            result = await asyncio.get_running_loop().run_in_executor(threads, handle, job, answer)
        if inspect.isawaitable(result):
            await result
        elif inspect.isgenerator(result) or inspect.isasyncgen(result):
            raise TypeError("a handler must call answer.write instead of yielding its text")
    except (Exception, asyncio.CancelledError) as error:
        # An event loop that closes cancels all tasks at once, so the parent may not have stopped the answer yet.
        shutting_down = parent is not None and parent.cancelling() > 0
        if isinstance(error, asyncio.CancelledError) and (answer.stopped or shutting_down):
            raise
        log.exception("the handler of bot %s has failed in %s", job["bot"], job["room"])
        return False
    return True


async def renew(api: AsyncBackend, job: BotLease) -> None:
    """Renews a lease until the worker or a member ends it."""
    wait_ms = min(job["lease_ms"] // 3, MAX_WAIT_MS)
    try:
        while True:
            await api.with_user_rights(False).renew_bot_lease(job["room"], term=job["term"], wait_ms=wait_ms)
    except ApiError as error:
        if not is_ordinary_end(error):
            raise


def is_ordinary_end(error: Exception) -> bool:
    if not isinstance(error, ApiError) or error.name != "EXPIRED":
        return False
    return (error.data or {}).get("reason") in ("done", "returned", "stopped")
