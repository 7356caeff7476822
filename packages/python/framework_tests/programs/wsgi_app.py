import os
from collections.abc import Callable

import work


def application(environ: dict[str, str], start_response: Callable[..., object]) -> list[bytes]:
    try:
        if environ["PATH_INFO"] == "/slow":
            work.process_client().create("/started")
            work.process_client().lock("/gate").release()
        work.increment()
        body = str(os.getpid())
    except RuntimeError as error:
        body = str(error)
    start_response("200 OK", [("Content-Length", str(len(body)))])
    return [body.encode()]
