import pytest

import grovekeeper
from grovekeeper._core.connection import Connection
from grovekeeper._proto import coordination_pb2 as pb
from grovekeeper.testing import Replica


def report_levels(monkeypatch: pytest.MonkeyPatch, levels: list[int]) -> None:
    """Makes the replica seem to report these feature levels in turn."""
    refresh_info = Connection.refresh_info

    async def with_level(connection: Connection, deadline: float) -> pb.GetServerInfoResponse:
        info = await refresh_info(connection, deadline)
        info.feature_level = levels.pop(0)
        return info

    monkeypatch.setattr(Connection, "refresh_info", with_level)


def test_a_cluster_below_level_9_is_refused(grove_replica: Replica, monkeypatch: pytest.MonkeyPatch) -> None:
    report_levels(monkeypatch, [8, 8])
    with pytest.raises(grovekeeper.UnimplementedError, match=r"feature level 8.*grove member raise"):
        grovekeeper.connect(grove_replica.endpoints)


def test_a_starting_replica_is_not_an_old_cluster(grove_replica: Replica, monkeypatch: pytest.MonkeyPatch) -> None:
    report_levels(monkeypatch, [0, 9])
    with grovekeeper.connect(grove_replica.endpoints) as client:
        assert client.exists("/") is not None
