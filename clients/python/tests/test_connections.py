"""A response reaches only the call that asked for it."""

import asyncio
import contextlib
import json
import signal
import socket
import ssl
import subprocess
import sys
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
import pytest

from muster import AsyncBackend, Backend

TESTS = Path(__file__).parent


class Echo(BaseHTTPRequestHandler):
    """Responds with the user and the connection of a request."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        self.connection_id = uuid.uuid4().hex
        with contextlib.suppress(OSError):
            super().handle()

    def do_GET(self):
        user = httpx.URL(self.path).params.get("user")
        if user == "slow":
            self.server.interrupt()
            self.rfile.peek()  # responds only when the client has closed or reused the connection
        body = json.dumps({"user": user, "connection": self.connection_id}).encode()
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture(scope="module")
def echo(tmp_path_factory):
    """An HTTPS server, which the environment names and trusts."""
    directory = tmp_path_factory.mktemp("tls")
    create = """openssl req -x509 -newkey ed25519 -nodes -keyout key.pem -out cert.pem -subj /CN=echo
        -addext subjectAltName=IP:127.0.0.1"""
    subprocess.run(create.split(), cwd=directory, check=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(directory / "cert.pem", directory / "key.pem")
    with ThreadingHTTPServer(("127.0.0.1", 0), Echo) as server, pytest.MonkeyPatch.context() as patch:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        server.url = f"https://127.0.0.1:{server.server_port}"
        patch.setenv("ECHO_URL", server.url)
        patch.setenv("SSL_CERT_FILE", str(directory / "cert.pem"))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.mark.parametrize(
    "program",
    [
        "derived_client",
        "fork_without_hooks",
        "async_client",
        "supplied_async_client",
        "supplied_client_of_several_backends",
        "held_locks",
        "unknown_transport",
        "node_fixture",
    ],
)
def test_processes_share_no_connection(echo, program):
    subprocess.run([sys.executable, TESTS / "forking.py", program], check=True)


@pytest.fixture
def gunicorn(echo):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        command = f"-m gunicorn --preload -w 4 --no-control-socket -b fd://{listener.fileno()} preloaded"
        process = subprocess.Popen([sys.executable, *command.split()], cwd=TESTS, pass_fds=[listener.fileno()])
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
    with process, httpx.Client(base_url=url, timeout=60) as site:
        yield site
        process.terminate()


def test_preloaded_workers_share_no_connection(gunicorn):
    users = [f"user{n}" for n in range(40)]
    with ThreadPoolExecutor(8) as threads:
        responses = list(threads.map(lambda user: gunicorn.get(user).json(), users))
    assert [call["user"] for _, call in responses] == users
    owners = {}
    for calls in responses:
        for call in calls:
            assert owners.setdefault(call["connection"], call["pid"]) == call["pid"], "processes share a connection"


def test_an_interrupted_call_leaves_no_response_for_the_next(echo):
    echo.interrupt = lambda: signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
    previous = signal.signal(signal.SIGUSR1, signal.default_int_handler)
    with Backend(echo.url, "key") as api:
        with pytest.raises(KeyboardInterrupt):
            api.as_user("slow").history("a:b")
        signal.signal(signal.SIGUSR1, previous)
        assert api.as_user("ann").history("a:b")["user"] == "ann"


def test_a_cancelled_call_leaves_no_response_for_the_next(echo):
    async def run():
        async with AsyncBackend(echo.url, "key", http=httpx.AsyncClient()) as api:
            call = asyncio.create_task(api.as_user("slow").history("a:b"))
            echo.interrupt = lambda: call.get_loop().call_soon_threadsafe(call.cancel)
            with pytest.raises(asyncio.CancelledError):
                await call
            assert (await api.as_user("ann").history("a:b"))["user"] == "ann"

    asyncio.run(run())
