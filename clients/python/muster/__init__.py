"""Tokens, the HTTP API, webhooks and bots for a Python backend of Muster."""

from muster._answer import Answer, Stopped
from muster._backend import AsyncBackend, Backend
from muster._bot import run_bot
from muster._call import ApiError, new_client_id
from muster._token import Signer
from muster._webhook import SignatureError, Webhook

__all__ = [
    "Answer",
    "ApiError",
    "AsyncBackend",
    "Backend",
    "SignatureError",
    "Signer",
    "Stopped",
    "Webhook",
    "new_client_id",
    "run_bot",
]
