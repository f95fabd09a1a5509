"""Programs that fork, for test_connections.py. They run in a new interpreter, because pytest's has threads."""

import asyncio
import ctypes
import os
import selectors
import signal
import sys
import time
from types import SimpleNamespace

import httpx

from muster import AsyncBackend, Backend, new_client_id
from muster.testing import start_node

time.monotonic = lambda: 0.0  # idle connections must not expire on a slow machine

SETTINGS = {"urls": os.environ["ECHO_URL"], "key": "key", "retry": False}


def in_child(run, fork=os.fork):
    """Runs a function in a child, which then unwinds the stack and runs its finalizers."""
    pid = fork()
    if pid == 0:
        signal.alarm(60)  # ends a deadlock
        run()
        sys.exit()
    assert os.waitpid(pid, 0)[1] == 0, "the child has failed"


def check_connections(call, close, fork=os.fork):
    """Requires that a child reuses a connection of its own, and leaves its parent's usable."""
    parent = call()["connection"]

    def child():
        own = call()["connection"]
        assert own != parent, "the child uses its parent's connection"
        assert call()["connection"] == own, "the child does not reuse its connection"
        close()

    in_child(child, fork)
    in_child(close, fork)
    assert call()["connection"] == parent, "a child has closed its parent's connection"


def derived_client():
    api = Backend(**SETTINGS)
    ann = api.as_user("ann").with_user_rights()
    check_connections(lambda: ann.history("a:b"), api.close)


def fork_without_hooks():
    api = Backend(**SETTINGS)
    fork = ctypes.PyDLL(None).fork  # as in uWSGI
    check_connections(lambda: api.history("a:b"), api.close, fork)
    read, write = os.pipe()
    in_child(lambda: os.write(write, new_client_id().encode()), fork)
    assert os.read(read, 100).decode()[-12:] != new_client_id()[-12:], "both generate the same IDs"


def async_client(http=None):
    api = AsyncBackend(**SETTINGS, http=http)
    # Unlike epoll, poll keeps no state in the kernel, so both processes can use the loop.
    loop = asyncio.SelectorEventLoop(selectors.PollSelector())

    def close():
        loop.run_until_complete(api.aclose())
        loop.run_until_complete(loop.shutdown_asyncgens())

    check_connections(lambda: loop.run_until_complete(api.history("a:b")), close)


def supplied_async_client():
    async_client(httpx.AsyncClient())


class Wrapper(httpx.BaseTransport):
    def __init__(self, inner):
        self.inner = inner

    def handle_request(self, request):
        return self.inner.handle_request(request)


def supplied_client_of_several_backends():
    http = httpx.Client(mounts={"https://": Wrapper(httpx.HTTPTransport())})
    del os.environ["SSL_CERT_FILE"]  # only the supplied client trusts the server
    check_connections(lambda: Backend(**SETTINGS, http=http).history("a:b"), Backend(**SETTINGS, http=http).close)


def held_locks():
    http = httpx.Client()
    api = Backend(**SETTINGS, http=http)
    api.history("a:b")
    with http._transport._pool._optional_thread_lock:
        in_child(lambda: api.history("a:b"))


def unknown_transport():
    hidden = SimpleNamespace(handle_request=httpx.HTTPTransport().handle_request)
    api = Backend(**SETTINGS, http=httpx.Client(transport=Wrapper(hidden)))
    in_child(lambda: api.history("a:b"))  # it has no connection yet
    api.history("a:b")

    def child():
        try:
            api.history("a:b")
        except RuntimeError as error:
            assert "after the fork" in str(error)
        else:
            raise AssertionError("the child uses its parent's connection")

    in_child(child)


def node_fixture():
    with start_node() as node, node.create_app().backend() as api:
        api.create_room(room="team:1")
        in_child(lambda: api.send("team:1", body=1))
        assert api.send("team:1", body=2)["offset"] == 3


if __name__ == "__main__":
    globals()[sys.argv[1]]()
