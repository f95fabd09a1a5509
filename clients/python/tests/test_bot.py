import asyncio
import contextlib

import pytest

from muster import ApiError, AsyncBackend, run_bot

ROOM = "help:1"


@pytest.fixture
def play(settings, api):
    """Runs a story in a room of Ann and the bot, in which she has asked a question at offset 2."""
    api.create_room(room=ROOM, members=["ann", "helper"])
    api.as_user("ann").send(ROOM, body="why?")

    async def run(story):
        async with asyncio.timeout(60), AsyncBackend(**settings) as client:
            await story(client)

    return lambda story: asyncio.run(run(story))


@contextlib.asynccontextmanager
async def worker(client, handle):
    task = asyncio.create_task(run_bot(client, "helper", handle, grace=0, lease=600))
    try:
        yield
    finally:
        task.cancel()
        await asyncio.wait([task])


async def until_answers(client, *expected):
    """Waits until the bot's messages have these texts and outcomes."""
    while True:
        page = await client.history(ROOM, messages_only=True)
        answers = [message for message in page["messages"] if message["from"] == "helper"]
        if tuple((answer.get("text"), answer.get("outcome")) for answer in answers) == expected:
            return answers


def test_a_handler_in_a_thread_is_called_again_after_an_error(play):
    def handle(job, answer):
        answer.write(f"é{job['attempt']} ")
        if job["attempt"] == 1:
            raise RuntimeError("overloaded")
        answer.write(job["context"][-1]["body"])

    async def story(client):
        async with worker(client.with_user_rights(), handle):
            answers = await until_answers(client, ("é1 ", "failed"), ("é2 why?", "done"))
        assert answers[1]["body"] == {"answers_to": [2]}

    play(story)


def test_a_shutdown_hands_over_and_a_stop_cancels_the_handler(play):
    cancelled = asyncio.Queue()

    async def handle(job, answer):
        answer.write(str(job["attempt"]))
        try:
            await asyncio.Future()
        finally:
            cancelled.put_nowait(answer.stopped)

    async def story(client):
        async with worker(client, handle):
            await until_answers(client, ("1", None))
        assert await cancelled.get()
        async with worker(client, handle):
            await until_answers(client, ("1", "abandoned"), ("1", None))
            await client.as_user("ann").stop_bots(ROOM, question=2)
            assert await cancelled.get()

    play(story)


def test_an_answer_that_is_too_large_fails_once(play):
    async def story(client):
        async with worker(client, lambda _, answer: answer.write("x" * 70_000)):
            await until_answers(client, (None, "failed"))
            assert "working" not in await client.room(ROOM)

    play(story)


def test_an_unknown_bot_is_an_error(play):
    with pytest.raises(ApiError, match="UNKNOWN_TARGET"):
        play(lambda client: run_bot(client, "nobody", print))


def test_a_sync_client_is_an_error(api):
    with pytest.raises(TypeError, match="AsyncBackend"):
        asyncio.run(run_bot(api, "nobody", print))


async def await_cancelled_task():
    task = asyncio.create_task(asyncio.Event().wait())
    task.cancel()
    await task


async def cancel_own_task():
    asyncio.current_task().cancel()
    await asyncio.Future()


async def yield_text():
    yield "lost"


@pytest.mark.parametrize("mistake", [await_cancelled_task, cancel_own_task, yield_text])
def test_a_handlers_mistake_counts_as_a_failed_attempt(play, mistake, caplog):
    mistakes = [mistake]

    def handle(job, answer):
        return mistakes.pop()() if mistakes else answer.write(str(job["attempt"]))

    async def story(client):
        async with worker(client, handle):
            await until_answers(client, ("2", "done"))

    play(story)
    assert "has failed" in caplog.text


def test_one_worker_answers_in_all_apps(play, settings):
    async def story(client):
        other = client.in_app(settings["app"] + "-2")
        await other.create_room(room=ROOM, members=["ann", "helper"])
        await other.as_user("ann").send(ROOM, body="how?")
        task = asyncio.create_task(
            run_bot(client, "helper", lambda job, answer: answer.write(job["app"]), all_apps=True, grace=0)
        )
        try:
            await until_answers(client, (settings["app"], "done"))
            await until_answers(other, (settings["app"] + "-2", "done"))
        finally:
            task.cancel()
            await asyncio.wait([task])

    play(story)
