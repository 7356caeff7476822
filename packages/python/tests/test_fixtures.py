import base64
import hashlib
import json

from grovekeeper import Acl, Client, Permission, Quota, connect, op
from grovekeeper.testing import Replica, start_replica

PRIVATE = [Acl("digest", "someone:AAAAAAAAAAAAAAAAAAAAAAAAAAA=", Permission.ALL)]
ADMINS = [Acl("role", "admin", Permission.ALL)]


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


def policy(admin: str) -> str:
    rule = {"path": "/", "who": "world:anyone", "allow": ["read", "write", "create", "delete", "admin"]}
    roles = [{"name": "admin", "members": [f"x509:CN={admin}"]}]
    return json.dumps({"anonymous": True, "users": [], "roles": roles, "rules": [rule]})


def test_the_access_settings_are_restored_after_a_test() -> None:
    digest = base64.b64encode(hashlib.sha1(b"super:secret").digest()).decode()
    acl = [Acl("world", "anyone", Permission.ALL), *PRIVATE]
    with (
        start_replica(settings={"superuser-digest": f"super:{digest}"}) as replica,
        connect(replica.endpoints, auth=["digest:super:secret"]) as admin,
    ):
        with replica._isolated_client():
            admin.create("/zookeeper/access", policy("test"), acl=ADMINS)
        assert admin.exists("/zookeeper/access", linearizable=True) is None

        admin.create("/zookeeper/access", policy("suite"), acl=ADMINS)
        admin.create("/limited")
        admin.set_quota("/limited", Quota(count_hard=5))
        admin.set_acl("/", acl)

        def check() -> None:
            assert admin.get("/zookeeper/access", linearizable=True).text == policy("suite")
            assert [(each.path, each.quota) for each in admin.list_quotas()] == [("/limited", Quota(count_hard=5))]
            assert (list(admin.get_acl("/").acl), admin.children("/")) == (acl, ["zookeeper"])

        with replica._isolated_client():
            replica.output.clear()
        with replica._isolated_client() as client:
            client.remove_quota("/limited")
            client.set_quota("/", Quota(count_hard=100))
            client.set_acl("/", acl[:1])
        check()
        assert not any("Grove is ready" in line for line in replica.output)  # The replica was not restarted.
        with replica._isolated_client():
            admin.set("/zookeeper/access", policy("test"), version=0)
        check()
        with replica._isolated_client():
            admin.delete("/zookeeper/access", version=2)
        check()
