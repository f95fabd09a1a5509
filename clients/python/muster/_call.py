"""One call of the HTTP API, and its errors. Nothing here does I/O."""

import json
import re
import secrets
import time
import uuid
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

import httpx


class ApiError(Exception):
    """A failed call. `name` is one of Muster's error names, or UNREACHABLE if Muster did not respond."""

    def __init__(self, error: Mapping[str, Any]) -> None:
        super().__init__(error)
        self.name: str = error["name"]
        self.code: int = error.get("code", 0)
        self.message: str = error.get("message", "")
        self.retryable: bool = error.get("retryable", False)
        """Whether the same request may succeed later. If so, this attempt may also have been applied."""
        self.retry_after_ms: int = error.get("retry_after_ms", 0)
        self.reason: str | None = error.get("reason")
        """Distinguishes errors that have the same name, for example `room_closed`."""
        self.until: int | None = error.get("until")
        """When the mute or ban that caused the error ends, in Unix milliseconds. None if it has no end."""
        self.data: Any = error.get("data")
        self.client_id: str | None = None
        """The request's client_id, if it has one. Reuse it to retry the request safely."""
        self.idempotency_key: str | None = None
        """The request's key, if it has one. Pass it to `with_idempotency_key` to retry the request safely."""

    def __str__(self) -> str:
        return f"{self.name}: {self.message}"

    @property
    def transient(self) -> bool:
        """Whether the error is likely to end soon. A full outbox lasts until its user connects."""
        return self.retryable and self.name != "OUTBOX_FULL"


def new_client_id() -> str:
    """Returns an idempotency key: a UUIDv7."""
    random = secrets.token_hex(9)
    return str(uuid.UUID(f"{time.time_ns() // 1_000_000:012x}7{random[:3]}8{random[3:]}"))


def id_text(value: object) -> str:
    """Returns an ID as text. It rejects what would name another path, or a user called None."""
    if isinstance(value, bool) or not isinstance(value, str | int | uuid.UUID) or value in ("", ".", ".."):
        raise ValueError(f"{value!r} is not an ID")
    return str(value)


def uuid_text(value: object) -> str:
    if not isinstance(value, uuid.UUID):
        raise TypeError(f"{type(value).__name__} is not JSON serializable")
    return str(value)


def query_value(name: str, value: Any) -> Any:
    if not isinstance(value, list | tuple):
        return value
    if not value:
        raise ValueError(f"{name} must not be empty, because Muster would ignore it")
    return ",".join(map(str, value))


@dataclass
class Call:
    """An operation with its arguments, of which those that are None are left out."""

    method: str
    path: str
    args: list[object] = field(default_factory=list)
    query: dict[str, Any] = field(default_factory=dict)
    body: dict[str, Any] | None = None
    deduplicated: bool = False
    """A client_id makes the operation idempotent."""
    as_user: bool = False
    """The operation can run on behalf of a user."""
    once: bool = False
    """A retry could apply the operation twice."""
    keyed: bool = False
    """Only an idempotency key makes a retry safe, so one is generated if the caller has none."""
    reply: str = ""
    """The shape of the response."""

    def ensure_client_id(self, key: str | None) -> str | None:
        fields = self.query if self.body is None or "client_id" in self.query else self.body
        if self.deduplicated and not fields.get("client_id") and not key:  # an ID would override the key
            fields["client_id"] = new_client_id()
        return fields.get("client_id")

    def target(self) -> str:
        args = iter(self.args)
        path = re.sub(r"\{\w+\}", lambda _: quote(id_text(next(args)), safe=""), self.path)
        query = {name: query_value(name, value) for name, value in self.query.items() if value is not None}
        return f"{path}?{httpx.QueryParams(query)}" if query else path

    def content(self) -> bytes | None:
        if self.body is None:
            return None
        fields = {name: value for name, value in self.body.items() if value is not None}
        return json.dumps(
            fields, ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=uuid_text
        ).encode()


def decode(response: httpx.Response) -> Any:
    """Returns the JSON of a response, or raises its error."""
    status = response.status_code
    try:
        parsed = response.json()
    except ValueError:  # such as a proxy's error page
        parsed = None
    if status == httpx.codes.NO_CONTENT or (response.is_success and parsed is not None):
        return parsed
    if isinstance(parsed, dict) and "code" in parsed and "name" in parsed:
        raise ApiError(parsed)
    message = f"{response.url} returned status {status}, but not a Muster response"
    retryable = response.is_server_error or status in (httpx.codes.REQUEST_TIMEOUT, httpx.codes.TOO_MANY_REQUESTS)
    raise ApiError({"name": "UNREACHABLE", "message": message, "retryable": retryable})
