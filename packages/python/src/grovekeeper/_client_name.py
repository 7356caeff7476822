"""The name that a client sends for display in `grove sessions` and the console."""

import os
import socket
import sys
from pathlib import PurePath
from urllib.parse import quote

_CHARACTERS_MAX = 128
# These limits leave room for the process ID in a default name.
_HOST_CHARACTERS_MAX = 64
_PROGRAM_CHARACTERS_MAX = 48


def client_name_header(name: str | None) -> str:
    """Returns the value of the `grove-client-name` metadata. Without a name, it is `HOST/PROGRAM[PID]`."""
    if name is not None and not isinstance(name, str):
        raise TypeError(f"client_name must be a str, not {type(name).__name__}")
    name = name or f"{_host()[:_HOST_CHARACTERS_MAX]}/{_program()[:_PROGRAM_CHARACTERS_MAX]}[{os.getpid()}]"
    return quote(name[:_CHARACTERS_MAX], safe="/[]", errors="replace")


def _host() -> str:
    try:
        return socket.gethostname()
    except OSError:
        return "unknown"


def _program() -> str:
    """Returns the name of the main script or package. `sys.argv` is not used, because programs shift its elements."""
    path = PurePath(str(getattr(sys.modules.get("__main__"), "__file__", None) or sys.executable or "python"))
    return path.parent.name if path.name == "__main__.py" else path.name
