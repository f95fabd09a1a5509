"""Lets callers read the fields that the server omits because they are empty or zero."""

from collections.abc import Callable
from typing import Any

from muster._shapes import SHAPES

_ZEROS: dict[str, Callable[[], Any]] = {"number": int, "boolean": bool, "string": str, "[]": list, "{}": dict}


class Object(dict[str, Any]):
    """An object in a response. It holds only what the server has sent, so `in`, `get` and `==` see no defaults."""

    shape = ""

    def __missing__(self, name: str) -> Any:
        shape = SHAPES.get(self.shape, {}).get(name, "")
        zero = _ZEROS.get(shape) or _ZEROS.get(shape[:2])
        if zero is None:
            raise KeyError(name)
        return zero()


def with_defaults(value: Any, shape: str) -> Any:
    """Returns a decoded value in which each object of the API is an Object."""
    if isinstance(value, list) and shape.startswith("[]"):
        return [with_defaults(item, shape[2:]) for item in value]
    if isinstance(value, dict) and shape.startswith("{}"):
        return {key: with_defaults(item, shape[2:]) for key, item in value.items()}
    if isinstance(value, dict) and shape in SHAPES:
        result = Object((name, with_defaults(item, SHAPES[shape].get(name, ""))) for name, item in value.items())
        result.shape = shape
        return result
    return value
