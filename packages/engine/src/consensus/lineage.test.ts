import type { PeerStatus } from '../ports';
import { TestCluster, type TestReplica } from '../testing/test-cluster';
import { statusByLineage } from './lineage';

/** Returns the status that `server` assigns to `dialer` without looking up its address, or null if it needs the lookup. */
function statusAt(server: TestReplica, { id, engine }: TestReplica): PeerStatus | null {
  let status: PeerStatus | null = null;
  const identity = {
    incarnation: engine?.incarnation ?? '',
    process: 'process',
    dataDirProgress: null,
    clusterIdentity: engine?.clusterIdentity,
  };
  server.engine?.onPeerHello(id, identity, (decided) => (status = decided));
  return status;
}

test('a replica of another cluster with the same members is rejected', () => {
  const own = TestCluster.started(3, {}, 1);
  const other = TestCluster.started(3, {}, 2);
  expect(statusAt(own.replica(1), other.replica(2))).toBe('foreign');
  expect(statusAt(own.replica(1), own.replica(2))).toBeNull();
});

test('a replica that has just restarted and has not applied its cluster ID rejects another cluster too', () => {
  const own = TestCluster.started(3, {}, 1);
  const replica = own.replica(1);
  replica.crash();
  replica.start();
  own.clock.until(() => replica.engine?.clusterIdentity !== undefined);
  expect(replica.engine?.clusterIdentity?.clusterUuid).toBe('');
  expect(statusAt(replica, TestCluster.started(3, {}, 2).replica(2))).toBe('foreign');
  expect(statusAt(replica, own.replica(2))).toBeNull();
});

describe('two recovered clusters', () => {
  const cluster = (id: string, earlier: string[], clusterUuid = 'one') => ({
    incarnation: 'i',
    process: 'p',
    dataDirProgress: null,
    lineage: { id, earlierIds: ['', ...earlier] },
    clusterIdentity: { clusterUuid, incarnations: ['i'] },
  });

  test.each([
    ['have one source', cluster('10-a', []), cluster('z-b', []), 'superseded'],
    ['have one source, and no cluster ID', cluster('2-a', [], ''), cluster('1-b', [], ''), 'superseded'],
    ['were recovered in the same millisecond', cluster('1-b', []), cluster('1-a', []), 'superseded'],
    ['have sources from before and after a recovery', cluster('3-a', []), cluster('2-b', ['1-c']), 'superseded'],
    ['descend from each other, against the clock', cluster('1-a', ['2-b']), cluster('2-b', []), 'superseded'],
    ['have different cluster IDs', cluster('2-a', [], 'other'), cluster('1-b', []), 'foreign'],
  ])('that %s', (_name, later, earlier, statusOfEarlier) => {
    expect(statusByLineage(later.lineage, later.clusterIdentity.clusterUuid, earlier)).toBe(statusOfEarlier);
    expect(statusByLineage(earlier.lineage, earlier.clusterIdentity.clusterUuid, later)).toBe('foreign');
  });
});
