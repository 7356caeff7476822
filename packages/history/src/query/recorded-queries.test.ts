import { TestClient } from '@grove/engine/testing/test-client';
import { type TestCluster } from '@grove/engine/testing/test-cluster';
import type { Block } from '@grove/raft';
import { previousChainOf } from '@grove/storage/internal/block-codec';
import { SeededRandom } from '@grove/test-kit';
import { RecordedCluster } from '../files/recorded-cluster.testkit';
import type { HistorySource } from '../history-source';
import { SUPERUSER } from '../testing/memory-history';
import { historyQueries } from './queries';
import { ANN, BOB, randomWrite } from '../testing/random-writes';
import { ReferenceHistory } from '../testing/reference-history';
import { compareQueries, seeds } from '../testing/reference-queries';

const OPTIONS = { snapshotEveryEntries: 25, logKeepEntries: 60, historyMaxBytes: 4096, reapIntervalMs: 300 };
/** Small enough for bases to be taken and deleted during a run. */
const LIMITS = { maxBytes: 200_000 };
const ROUNDS = 12;

/** Returns the committed log, by following the checksum chain back from a replica's last block. */
async function committedLog(recorded: RecordedCluster, source: HistorySource): Promise<Block[]> {
  const known = [...recorded['blocks'].values()];
  const last = await source.changes.blockOf(source.changes.ranges.at(-1)?.last.zxid ?? 0);
  const log = known.filter(({ firstIndex, chain }) => firstIndex === last.firstIndex && chain === last.chain);
  for (const next of log)
    log.push(...known.filter(({ lastIndex, chain }) => lastIndex === next.firstIndex - 1 && chain === previousChainOf(next)));
  return log.reverse();
}

/** Opens sessions and sends writes without waiting for the responses, so that the next fault interrupts some. */
async function write(recorded: RecordedCluster, random: SeededRandom): Promise<void> {
  const { cluster } = recorded;
  const running = cluster.replicas.filter(({ engine }) => engine !== null);
  const clients = [SUPERUSER, random.pick([ANN, BOB])].map((identities) =>
    new TestClient(cluster, { identities }).open(random.pick(running).id, 2000),
  );
  cluster.clock.until(() => clients.every((client) => client.sessionId !== 0 || client.ended !== null));
  for (let frame = 0; frame < 10; frame += 1) {
    await recorded.settle(20, 20);
    const client = random.pick(clients);
    for (let writes = 1 + random.below(6); writes > 0; writes -= 1) client.add(randomWrite(random));
    if (random.below(30) === 0) client.add({ type: 'close' });
    client.flush();
  }
  cluster.clock.run(random.next() * 2);
}

function untilLed(cluster: TestCluster): number {
  cluster.clock.until(() => cluster.leader !== undefined);
  cluster.untilReady();
  return cluster.leader?.id ?? 0;
}

test.each(seeds(2))(
  'across snapshots, restarts and leader changes, queries at random past zxids equal the reference tree: seed %i',
  async (seed) => {
    const random = new SeededRandom(seed);
    const recorded = await RecordedCluster.start(3, OPTIONS, seed, LIMITS);
    const { cluster } = recorded;
    try {
      await recorded.settle(2000);
      for (let round = 0; round < ROUNDS; round += 1) {
        const leader = untilLed(cluster);
        await write(recorded, random);
        if (round % 2 === 0) continue;
        const victim = round % 4 === 1 ? leader : 1 + random.below(3);
        await recorded.stop(victim, random.pick(['crash', 'kill'] as const));
        await recorded.settle(1500);
        untilLed(cluster);
        // A replica that misses many writes catches up from a snapshot, and has a gap in its history.
        for (let missed = random.pick([0, 0, 1, 3]); missed > 0; missed -= 1) await write(recorded, random);
        await recorded.start(victim);
        await recorded.settle(500);
      }
      await recorded.settle(3000);
      cluster.untilConverged();
      cluster.assertHealthy();

      const sources: HistorySource[] = [];
      for (const { id } of cluster.replicas) sources.push(await recorded.source(id));
      const logs = await Promise.all(sources.map((source) => committedLog(recorded, source)));
      const log = logs.reduce((longest, other) => (other.length > longest.length ? other : longest));
      expect(log[0]?.firstIndex).toBe(1);
      expect(new Set(log.map(({ term }) => term)).size).toBeGreaterThan(2);
      const reference = new ReferenceHistory(log);
      let items = 0;
      for (const source of sources) {
        const { ranges } = source.changes;
        const nowZxid = ranges.at(-1)?.last.zxid ?? 0;
        for (let round = 0; round < 8; round += 1) {
          items += await compareQueries(historyQueries(source), reference, random.pick(ranges), nowZxid, random, ranges);
        }
        await source.changes.close();
      }
      expect(items).toBeGreaterThan(50);
    } finally {
      await recorded.close();
    }
  },
  60_000,
);
