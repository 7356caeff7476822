from collections.abc import Iterator

import pytest

from grovekeeper import Client
from grovekeeper.testing import Replica

from proxy import Proxy


@pytest.fixture(scope="session")
def grove_settings() -> dict[str, str | int]:
    return {"session-timeout-min-ms": 1000}


@pytest.fixture
def client(grove_client: Client) -> Client:
    return grove_client


@pytest.fixture
def proxy(grove_replica: Replica, client: Client) -> Iterator[Proxy]:
    started = Proxy(grove_replica.endpoints[0])
    yield started
    started.close()
