from __future__ import annotations

from grovekeeper import Acl, Client, Permission, Quota, op
from grovekeeper.testing import Replica

PRIVATE = [Acl("digest", "someone:AAAAAAAAAAAAAAAAAAAAAAAAAAA=", Permission.ALL)]


def test_a_reset_empties_the_tree_and_keeps_other_clients(client: Client, grove_replica: Replica) -> None:
    reserved = client.children("/zookeeper")
    client.create("/large")
    for batch in range(client.server_info().max_subtree_deletions // 500 + 1):
        client.pipeline.multi([op.create(f"/large/{batch}-{number}") for number in range(500)])
    client.create("/private/child", parents=True, acl=PRIVATE)
    client.set_quota("/large", Quota(count_hard=1))
    client.set("/", "data")
    client.set_acl("/", PRIVATE)
    grove_replica.reset()
    assert (client.children("/", linearizable=True), client.children("/zookeeper")) == (["zookeeper"], reserved)
    assert client.history.purge() > 0  # No superuser remains configured.
    assert (client.get("/").data, client.list_quotas()) == (b"", [])
