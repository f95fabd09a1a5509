"""Starts a Django app, and a real node that calls it. TEST_MUSTER_BINARY names the server."""

import os
import re
import subprocess
import threading
import uuid
from types import SimpleNamespace
from wsgiref.simple_server import make_server

import pytest
import shop

from muster import Backend


@pytest.fixture(scope="session")
def servers(tmp_path_factory):
    site = make_server("127.0.0.1", 0, shop.application)
    threading.Thread(target=site.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{site.server_port}"
    flags = f"""serve --dev --listen 127.0.0.1:0 --api-listen 127.0.0.1:0 --bots helper
        --room-events shop --webhook {url}/events --check-rooms shop --check-hook {url}/check
        --webhook-secret {shop.SECRET}"""
    command = [os.environ["TEST_MUSTER_BINARY"], *flags.split()]
    with subprocess.Popen(command, cwd=tmp_path_factory.mktemp("node"), stderr=subprocess.PIPE, text=True) as node:
        try:
            ready = next(line for line in node.stderr if line.startswith("ready"))
            threading.Thread(target=node.stderr.read, daemon=True).start()
            addresses = dict(re.findall(r"(\w+)=(\S+)", ready))
            yield SimpleNamespace(shop=url, api=f"http://{addresses['api']}", clients=f"http://{addresses['listen']}")
        finally:
            node.kill()
            site.shutdown()


@pytest.fixture
def settings(servers):
    """The arguments of a client for an app that only this test uses."""
    return {"urls": servers.api, "key": "muster-dev", "app": uuid.uuid4().hex}


@pytest.fixture
def api(settings):
    with Backend(**settings) as client:
        yield client
