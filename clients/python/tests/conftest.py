"""Starts a Django app, and a real node that calls it. TEST_MUSTER_BINARY names the server."""

import threading
import uuid
from types import SimpleNamespace
from wsgiref.simple_server import make_server

import pytest
import shop

from muster import Backend
from muster.testing import DEV_KEY, start_node


@pytest.fixture(scope="session")
def servers():
    site = make_server("127.0.0.1", 0, shop.application)
    threading.Thread(target=site.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{site.server_port}"
    flags = f"""--bots helper --room-events shop --webhook {url}/events --check-rooms shop --check-hook {url}/check
        --webhook-secret {shop.SECRET}"""
    with start_node(*flags.split()) as node:
        yield SimpleNamespace(node=node, shop=url, api=f"http://{node.api_listen}", clients=f"http://{node.listen}")
    site.shutdown()


@pytest.fixture
def settings(servers):
    """The arguments of a client for an app that only this test uses."""
    return {"urls": servers.api, "key": DEV_KEY, "app": uuid.uuid4().hex}


@pytest.fixture
def api(settings):
    with Backend(**settings) as client:
        yield client
