"""pytest fixtures for Grove. pytest loads this plugin in every run, so it imports gRPC only when a fixture is used."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from grovekeeper import Client
    from grovekeeper.testing import Replica


@pytest.fixture(scope="session")
def grove_settings() -> dict[str, str | int]:
    """The settings of `grove_replica`, by flag name. Override this fixture in conftest.py to change them."""
    return {}


@pytest.fixture(scope="session")
def grove_replica(grove_settings: dict[str, str | int]) -> Iterator[Replica]:
    """A real Grove replica that all tests share. Pass its `endpoints` to `connect`."""
    from grovekeeper.testing import start_replica

    with start_replica(settings=grove_settings) as replica:
        yield replica


@pytest.fixture
def grove_client(grove_replica: Replica) -> Iterator[Client]:
    """A blocking client for `grove_replica`. After the test, it is closed and the replica's tree is emptied.

    The access policy, the quotas and the root's ACL are restored to what they were before the test.
    """
    with grove_replica._isolated_client() as client:
        yield client
