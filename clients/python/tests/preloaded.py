"""A WSGI app that makes a call while it is imported. The path of a request names its user."""

import json
import os

from muster import Backend

api = Backend(os.environ["ECHO_URL"], "key")


def history(user):
    return api.as_user(user).history("a:b") | {"pid": os.getpid()}


at_import = history("admin")


def application(environ, start_response):
    start_response("200 OK", [])
    return [json.dumps([at_import, history(environ["PATH_INFO"][1:])]).encode()]
