import os
from pathlib import Path

import pytest

from grovekeeper import Client
from grovekeeper.testing import Replica

PACKAGE = Path(__file__).parents[1]


@pytest.fixture(scope="session")
def grove_settings() -> dict[str, str | int]:
    return {"session-timeout-min-ms": 1000}


@pytest.fixture
def client(grove_client: Client) -> Client:
    return grove_client


@pytest.fixture(autouse=True)
def _program_environment(grove_replica: Replica, client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    """Lets child processes import the programs and the proxy, and call `connect()` without arguments."""
    paths = [PACKAGE / "framework_tests" / "programs", PACKAGE / "tests", PACKAGE / "src"]
    monkeypatch.setenv("PYTHONPATH", os.pathsep.join(map(str, paths)), prepend=os.pathsep)
    monkeypatch.setenv("GROVE_ENDPOINTS", grove_replica.endpoints[0])
