"""Validation of arguments, so that a wrong type fails before anything is sent."""

import math

from ._errors import BadArgumentsError
from ._types import Data


def checked_path(path: str) -> str:
    """Checks the type and the leading slash. The server applies the other rules for paths."""
    if not isinstance(path, str):
        raise TypeError(f"a path must be a str, not {type(path).__name__}")
    if not path.startswith("/"):
        raise BadArgumentsError("a path must start with /", path)
    return path


def checked_data(data: Data) -> bytes:
    if isinstance(data, str):
        return data.encode()
    if isinstance(data, bytes | bytearray | memoryview):
        return bytes(data)
    raise TypeError(f"data must be str or bytes, not {type(data).__name__}; convert it with str() or json.dumps()")


def checked_flag(name: str, value: bool) -> bool:
    if not isinstance(value, bool):
        raise TypeError(f"{name} must be True or False, not {type(value).__name__}")
    return value


def checked_int(name: str, value: int) -> int:
    if isinstance(value, bool) or not isinstance(value, int):
        raise TypeError(f"{name} must be an int, not {type(value).__name__}")
    return value


def checked_condition(name: str, value: int | None) -> int | None:
    """Checks an expected version or mzxid. None means no condition."""
    if value is not None and (isinstance(value, bool) or not isinstance(value, int)):
        raise TypeError(f"{name} must be an int or None, not {type(value).__name__}")
    return value


def checked_wait(timeout: float | None, name: str = "timeout") -> float:
    """Returns the limit of a wait in seconds. None means no limit, and 0 means no waiting."""
    if timeout is None:
        return math.inf
    if isinstance(timeout, bool) or not isinstance(timeout, int | float):
        raise TypeError(f"{name} must be a number of seconds, not {type(timeout).__name__}")
    if not timeout >= 0:
        raise ValueError(f"{name} must be a number of seconds that is not negative, not {timeout}")
    return timeout


def checked_duration(name: str, seconds: float) -> float:
    if seconds is None or checked_wait(seconds, name) == 0:
        raise ValueError(f"{name} must be a positive number of seconds, not {seconds}")
    return seconds
