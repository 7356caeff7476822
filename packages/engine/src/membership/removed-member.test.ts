import { awaitSuccess, cluster, membersOf, ordinaryCaller, requestChange } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';

test('a replica that was removed while down is notified whenever it reconnects', () => {
  const { testCluster, leader, follower, other } = cluster();
  // Make the replica take snapshots often, because at startup a replica knows for certain only the membership that is in its snapshot.
  other.crash();
  other.overrides = { snapshotEveryEntries: 10 };
  other.start();
  testCluster.untilReady();
  const client = new TestClient(testCluster).open(follower.id);
  for (let n = 0; n < 20; n += 1) expect(client.do(create(`/n${n}`)).code).toBe(0);
  other.crash();
  awaitSuccess(testCluster, requestChange(follower, { leaving: [other.id] }));
  testCluster.clock.run(20_000);
  other.start();
  testCluster.clock.run(3_000);
  expect(other.engine?.status()).toMatchObject({ removed: false, ready: false });
  testCluster.leader?.engine?.onPeerHello(other.id, { incarnation: '', process: 'again', dataDirProgress: null }, () => undefined);
  testCluster.clock.run(1_000);
  expect(other.engine?.status()).toMatchObject({ removed: true, ready: false });
  expect(leader.engine?.status()).toMatchObject({ removed: false, ready: true });
});

test('membership calls that a replica makes itself do not require a superuser', () => {
  const { testCluster, follower, other } = cluster();
  const leaving = { leaving: [other.id] };
  expect(() => awaitSuccess(testCluster, requestChange(follower, leaving, ordinaryCaller))).toThrow('superuser');
  expect(membersOf(awaitSuccess(testCluster, requestChange(follower, leaving, { ...ordinaryCaller, isOwn: true })))).not.toContain(
    other.id,
  );
});
