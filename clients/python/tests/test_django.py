import base64
import hmac
import time

import httpx
import pytest
import shop
from django.test import override_settings

from muster import Webhook, new_client_id


def test_a_users_message_passes_the_hook_and_reaches_the_webhook(servers, settings, api):
    api.create_room(room="shop:1", members=["42"])
    token = httpx.get(f"{servers.shop}/token/{settings['app']}/42", timeout=60).text

    def send(body):
        command = {"send": {"room": "shop:1", "client_id": new_client_id(), "body": body}}
        headers = {"Authorization": f"Bearer {token}"}
        return httpx.post(f"{servers.clients}/v1/command", json=command, headers=headers, timeout=60).text

    assert "No spam" in send("spam")
    assert "offset" in send("Привет")
    event = shop.received.get(timeout=60)
    assert (event["user"], event["data"]["body"]) == ("42", "Привет")


def test_a_backlog_drains_through_a_small_body_limit(api):
    api.create_room(room="shop:2", members=["42"])
    with override_settings(DATA_UPLOAD_MAX_MEMORY_SIZE=20_000):  # Django rejects larger bodies with 400
        with shop.busy:
            for n in range(100):
                api.send("shop:2", body=f"{n:01000}")
        assert [int(shop.received.get(timeout=60)["data"]["body"]) for _ in range(100)] == list(range(100))


@pytest.mark.parametrize(("key", "age", "status"), [(b"s", 0, 200), (b"x", 0, 401), (b"s", 600, 401)])
def test_only_a_recent_signature_with_the_secret_is_accepted(servers, key, age, status):
    body = '{"events":[]}'
    at = str(int(time.time()) - age)
    signature = base64.b64encode(hmac.digest(key * 32, f"a.{at}.{body}".encode(), "sha256")).decode()
    headers = {"webhook-id": "a", "webhook-timestamp": at, "webhook-signature": f"v1,old v1,{signature}"}
    assert httpx.post(f"{servers.shop}/events", content=body, headers=headers, timeout=60).status_code == status


def test_a_webhook_explains_wrong_arguments():
    with pytest.raises(ValueError, match="one secret"):
        Webhook(f"{shop.SECRET},{shop.SECRET}")
    with pytest.raises(TypeError, match="raw bytes"):
        Webhook(shop.SECRET).verify("{}", {})
