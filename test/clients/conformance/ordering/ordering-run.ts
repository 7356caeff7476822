import { setMaxListeners } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { SeededRandom } from '@grove/test-kit';
import type { GroveCluster } from '../../../cluster/grove-cluster';
import { pause } from '../../../cluster/until';
import { withCluster } from '../../../cluster/with-cluster';
import { checkOrder } from '../checker/check-order';
import { INITIAL, type AppliedChange } from '../checker/history';
import { ClientNetwork } from '../client-network';
import { Driver, EVENTUALLY_MS } from '../driver';
import type { DriverProgram } from '../driver-programs';
import { FaultInjector } from './fault-injector';
import { PATHS, PipelineWorker, ROOT } from './pipeline-worker';

/** How much longer a run may take if it has not yet covered every case. */
const EXTENSION_MS_MAX = 60_000;
/** A batch may wait for its timeout while its process is paused. */
const RESPONSE_MS_MAX = 2 * EVENTUALLY_MS;
const VIOLATIONS_SHOWN = 10;

/** Runs all clients under overlapping faults for at least `durationMs`, and checks their histories. */
export function checkOrderUnderFaults(programs: readonly DriverProgram[], seed: number, durationMs: number): Promise<void> {
  return withCluster({ name: 'client-ordering' }, async (cluster) => {
    const random = new SeededRandom(seed);
    const drivers = programs.map((program) => new Driver(program, [], RESPONSE_MS_MAX));
    const networks: ClientNetwork[] = [];
    try {
      await createZnodes(cluster);
      const workers: PipelineWorker[] = [];
      for (const driver of drivers) {
        const network = await ClientNetwork.start(cluster.endpoints());
        networks.push(network);
        workers.push(await PipelineWorker.start(driver, network, random.fork()));
      }
      const injector = await runFaults(cluster, workers, random, durationMs);
      process.stderr.write(`seed ${seed}: ${JSON.stringify(injector.counts)}\n${workers.map(summaryOf).join('')}`);
      await cluster.waitReady();
      // The first round ends all writes, and the second one reads the final state.
      for (let round = 0; round < 2; round += 1) await Promise.all(workers.map((worker) => worker.settle()));
      const applied = await appliedChanges(cluster);
      const histories = workers.map(({ history }) => history);
      const violations = checkOrder(applied, histories);
      if (violations.length > 0) writeFileSync(join(cluster.directory, 'history.json'), JSON.stringify({ violations, applied, histories }));
      expect({ count: violations.length, first: violations.slice(0, VIOLATIONS_SHOWN) }).toEqual({ count: 0, first: [] });
      expect(workers.flatMap(({ errors }) => errors)).toEqual([]);
      expect(uncovered(workers, injector)).toEqual([]);
    } finally {
      for (const driver of drivers) driver.signal('SIGKILL');
      for (const network of networks) network.close();
    }
  });
}

async function createZnodes(cluster: GroveCluster): Promise<void> {
  await using admin = await connect({ endpoints: cluster.endpoints() });
  await admin.create(ROOT, '');
  await Promise.all(PATHS.map((path) => admin.create(path, INITIAL)));
}

async function runFaults(
  cluster: GroveCluster,
  workers: readonly PipelineWorker[],
  random: SeededRandom,
  durationMs: number,
): Promise<FaultInjector> {
  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  const injector = new FaultInjector(cluster, workers, stop.signal);
  const activities = [injector.run(random), ...workers.map((worker) => worker.run(stop.signal))];
  for (const activity of activities) activity.catch(() => stop.abort());
  const startMs = performance.now();
  const isDone = (elapsedMs: number): boolean =>
    elapsedMs > durationMs + EXTENSION_MS_MAX || (elapsedMs > durationMs && uncovered(workers, injector).length === 0);
  while (!stop.signal.aborted && !isDone(performance.now() - startMs)) await pause(250);
  stop.abort();
  await Promise.allSettled(activities);
  await Promise.all(activities);
  return injector;
}

/** Returns the cases that have not occurred. Without them, a run proves little. */
function uncovered(workers: readonly PipelineWorker[], { counts }: FaultInjector): string[] {
  const cases = [
    ...Object.entries(counts),
    ...workers.flatMap(({ history: { name, calls }, batchesWithResends }) => [
      [`${name}: a reconnect with writes in flight`, batchesWithResends] as const,
      ...['written', 'read', 'unknown'].map(
        (type) => [`${name}: ${type}`, Number(calls.some(({ outcome }) => outcome.type === type))] as const,
      ),
    ]),
  ];
  return cases.filter(([, count]) => count === 0).map(([name]) => name);
}

/** Reads the cluster's change history, oldest first. The versions of the znodes show that it is complete. */
async function appliedChanges(cluster: GroveCluster): Promise<AppliedChange[]> {
  await using admin = await connect({ endpoints: cluster.endpoints() });
  const { nodes } = await admin.getSubtree(ROOT, { consistency: 'linearizable' });
  const expectedVersions = new Map(nodes.map(({ path, stat }) => [path, stat?.version ?? 0]));
  const changes: AppliedChange[] = [];
  for await (const { zxid, path, after } of admin.history.changes(ROOT, { recursive: true })) {
    if (path === ROOT) continue;
    const version = expectedVersions.get(path) ?? 0;
    if (after?.stat?.version !== version) throw new Error(`the history lacks version ${version} of ${path}`);
    expectedVersions.set(path, version - 1);
    changes.push({ zxid, path, data: after.text });
  }
  expect(PATHS.map((path) => expectedVersions.get(path))).toEqual(PATHS.map(() => -1));
  return changes.reverse();
}

function summaryOf({ history: { name, calls, watches }, batchesWithResends, longestBatchMs }: PipelineWorker): string {
  const outcomes: Record<string, number> = {};
  for (const { outcome } of calls) {
    const key = outcome.type === 'failed' ? outcome.error : outcome.type;
    outcomes[key] = (outcomes[key] ?? 0) + 1;
  }
  const events = watches.reduce((sum, watch) => sum + watch.events.length, 0);
  return `  ${name}: ${JSON.stringify(outcomes)}, ${batchesWithResends} batches with resends, ${events} events, longest batch ${longestBatchMs} ms\n`;
}
