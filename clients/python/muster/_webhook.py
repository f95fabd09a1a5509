"""The requests that Muster sends to your backend, which are signed as Standard Webhooks specifies."""

import base64
import hmac
import json
import time
from collections.abc import Iterable
from typing import Any, Protocol

TOLERANCE = 300  # seconds between the clocks, which also limits replays


class Headers(Protocol):
    """The headers of any web framework."""

    def items(self) -> Iterable[tuple[str, str]]: ...


class SignatureError(Exception):
    """A request is not from Muster. Respond with status 401."""


class Webhook:
    """Verifies webhooks and hooks with a value of the setting webhook-secret."""

    def __init__(self, secret: str) -> None:
        try:
            self._key = base64.b64decode(secret.strip().removeprefix("whsec_"), validate=True)
        except ValueError:
            raise ValueError("pass one secret, whsec_ followed by base64; during a rotation, either works") from None
        if not self._key:
            raise ValueError("secret is required")

    def verify(self, body: bytes, headers: Headers) -> Any:
        """Returns the JSON of a request's raw body, or raises SignatureError."""
        if not isinstance(body, bytes | bytearray):
            raise TypeError(f"body must be the request's raw bytes, but got {type(body).__name__}")
        fields = {name.lower(): value for name, value in headers.items()}
        sent_at = fields.get("webhook-timestamp", "")
        prefix = f"{fields.get('webhook-id', '')}.{sent_at}.".encode(errors="replace")
        expected = b"v1," + base64.b64encode(hmac.digest(self._key, prefix + body, "sha256"))
        signatures = fields.get("webhook-signature", "").encode(errors="replace").split()
        if not any(hmac.compare_digest(expected, signature) for signature in signatures):
            raise SignatureError("no signature matches the secret and the raw body")
        if abs(time.time() - int(sent_at)) > TOLERANCE:
            raise SignatureError("the timestamp differs from this machine's clock by more than five minutes")
        return json.loads(body)
