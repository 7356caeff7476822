import { randomBytes } from 'node:crypto';
import { connect } from '@grove/typescript';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

/** Pulsar's jute.maxbuffer. */
const DATA_BYTES = 10 * 1024 * 1024;
const WRITERS = 4;
const template = randomBytes(DATA_BYTES);

/** Returns the data that a znode has at this version. */
function dataAt(version: number): Buffer {
  const data = Buffer.from(template);
  data.writeUInt32BE(version, DATA_BYTES - 4);
  return data;
}

async function termsOf(cluster: GroveCluster): Promise<number[]> {
  return [...new Set((await cluster.statuses()).map(({ term }) => term))];
}

async function metricOf(cluster: GroveCluster, id: number, series: RegExp): Promise<number> {
  const lines = (await (await fetch(cluster.httpUrl(id, '/metrics'))).text()).split('\n');
  return Number(
    lines
      .find((line) => series.test(line))
      ?.split(' ')
      .at(-1) ?? 0,
  );
}

test('P10 concurrent 10 MiB writes, watches and snapshots cause no election, and survive the loss of the leader', async () => {
  // The other flags make a follower that misses a few writes need a snapshot.
  const flags = { 'data-max-bytes': DATA_BYTES, 'log-keep-entries': 0, 'snapshot-every-bytes': WRITERS * DATA_BYTES };
  await withCluster({ name: 'large-znodes-failover', flags }, async (cluster) => {
    const leader = await cluster.leader();
    const [steady = 0, lagging = 0] = cluster.ids.filter((id) => id !== leader);
    const { term } = await cluster.status(leader);
    const open = (...ids: number[]): ReturnType<typeof connect> =>
      connect({ endpoints: cluster.endpoints(ids), shuffleEndpoints: false, sessionTimeoutMs: 40_000 });
    const writers = await Promise.all(Array.from({ length: WRITERS }, (_, n) => (n % 2 === 0 ? open(leader, steady) : open(steady))));
    const watchers = await Promise.all([open(steady), open(leader, steady)]);
    try {
      /** For each watcher, the number of events, the number that had all values, and the events whose values were wrong. */
      const seen = watchers.map(() => ({ count: 0, complete: 0, wrong: [] as string[] }));
      for (const [n, record] of seen.entries()) {
        // Even without a fault, a watcher is disconnected if one round of events exceeds its backlog limit before it has read them.
        let hasReconnected = false;
        watchers[n]?.onState((state) => (hasReconnected ||= state === 'CONNECTING'));
        const options = { recursive: true, withData: true, withPreviousData: true };
        await watchers[n]?.addWatch(
          '/',
          ({ path, zxid, data, dataAbsent, previousData, previousDataAbsent, stat }) => {
            record.count += 1;
            // An event may lack a value only after a reconnect, and it must say so.
            const isRight = (value: Uint8Array | undefined, isAbsent: boolean | undefined, version: number): boolean =>
              value === undefined ? isAbsent === true && hasReconnected : dataAt(version).equals(value);
            const version = stat?.version ?? 0;
            const hasPrevious = version === 0 || isRight(previousData, previousDataAbsent, version - 1);
            if (!isRight(data, dataAbsent, version) || !hasPrevious) record.wrong.push(`${path} at zxid ${zxid}`);
            if (data !== undefined && previousData !== undefined) record.complete += 1;
          },
          options,
        );
      }
      await Promise.all(writers.map((writer, n) => writer.create(`/n${n}`, dataAt(0))));
      let version = 0;
      // Each write expects the previous version, so a lost or repeated write fails the test.
      const writeAll = (): Promise<unknown>[] => {
        version += 1;
        return writers.map((writer, n) => writer.setData(`/n${n}`, dataAt(version), { version: version - 1 }));
      };

      await cluster.kill(lagging);
      const snapshotsTaken = (): Promise<number> => metricOf(cluster, leader, /^grove_snapshots_total/);
      // The next snapshot to finish may have begun before the follower stopped.
      const snapshotsNeeded = (await snapshotsTaken()) + 2;
      await until('the leader has compacted the entries that the follower needs', 120_000, async () => {
        await Promise.all(writeAll());
        return (await snapshotsTaken()) >= snapshotsNeeded;
      });
      cluster.startReplica(lagging);
      await Promise.all(writeAll());
      await cluster.waitReady([lagging], 60_000);
      await Promise.all(writeAll());
      await cluster.waitSameDigest();
      expect(await metricOf(cluster, lagging, /^grove_peer_received_bytes_total.*"snapshot"/)).toBeGreaterThan(WRITERS * DATA_BYTES);
      expect(await termsOf(cluster)).toEqual([term]);

      const interrupted = writeAll();
      await Promise.race(interrupted);
      await cluster.kill(leader);
      const { term: nextTerm } = await cluster.status(await cluster.leader());
      await Promise.all(interrupted);
      cluster.startReplica(leader);
      await Promise.all(writeAll());
      await cluster.waitReady([leader], 60_000);
      await cluster.waitSameDigest();
      expect(nextTerm).toBeGreaterThan(term);
      expect(await termsOf(cluster)).toEqual([nextTerm]);

      const count = WRITERS * (version + 1);
      await until('the watchers receive all events', 30_000, () => seen.every((record) => record.count >= count));
      expect(seen).toMatchObject(watchers.map(() => ({ count, wrong: [] })));
      for (const { complete } of seen) expect(complete).toBeGreaterThanOrEqual(WRITERS);
    } finally {
      await Promise.allSettled([...writers, ...watchers].map((client) => client.close()));
    }
  });
}, 240_000);
