import { setTimeout as pause } from 'node:timers/promises';
import { allServe, installed, withClusters } from '../clusters';
import { cpuMsBetween, treeUsage } from '../process-tree';
import { percentile } from '../statistics';
import { Figures, type Suite, type SuiteContext } from '../suite';
import type { RunningTarget, TargetName } from '../targets/target';
import { installedLibraries, JAVA, TYPESCRIPT, type Library } from './libraries';
import { PacedLoad } from './paced-load';

const FULL = { rounds: 5, roundSeconds: 60, ageMinutes: 5 };
const QUICK = { rounds: 1, roundSeconds: 15, ageMinutes: 0.5 };
const SYSTEMS = ['grove', 'baseline', 'zookeeper'] as const;
type System = (typeof SYSTEMS)[number];
const COMPARED_METRICS = ['read p50', 'read p99', 'write p50', 'write p99', 'watch p50', 'lock p50', 'cpu of all servers'];
const MIB = 1024 * 1024;

interface Pair {
  readonly library: Library;
  readonly system: System;
}

interface RunningPair extends Pair {
  readonly cluster: RunningTarget;
  readonly load: PacedLoad;
}

/** Each pair of a client library and a system has a cluster of its own. All pairs run side by side, and are measured over the same intervals. */
export const everydaySuite: Suite = {
  summary: '100 quiet sessions of real client libraries, with paced reads, writes, watches and locks, and then idle (requires Linux)',
  targets: SYSTEMS,
  async run(context) {
    const { log, signal } = context;
    const defaults = context.quick ? QUICK : FULL;
    const roundMs = (context.seconds ?? defaults.roundSeconds) * 1_000;
    const ageMinutes = context.minutes ?? defaults.ageMinutes;
    const figures = new Figures('everyday', log);
    const pairs = selectedPairs(context);
    await withPairs(pairs, context, async (running) => {
      const startMs = performance.now();
      await measureRound('after startup', running, roundMs, figures, signal);
      log(`waiting until the load has run for ${ageMinutes} min`);
      await pause(Math.max(0, startMs + ageMinutes * 60_000 - performance.now()), undefined, { signal });
      for (figures.round = 0; figures.round < (context.rounds ?? defaults.rounds); figures.round += 1) {
        await measureRound(`after ${ageMinutes} min`, running, roundMs, figures, signal);
      }
      for (const { load } of running) load.pause();
      for (figures.round = 0; figures.round < (context.rounds ?? defaults.rounds); figures.round += 1) {
        await measureRound('idle sessions', running, roundMs / 2, figures, signal);
      }
    });
    return figures.rows(COMPARED_METRICS, pairs.some(({ system }) => system === 'zookeeper') ? 'zookeeper' : 'baseline');
  },
};

function selectedPairs({ only, targets, log }: SuiteContext): Pair[] {
  const systems = installed(
    SYSTEMS.filter((system) => targets.includes(system)),
    log,
  ) as System[];
  const libraries = installedLibraries(only, log);
  // The clusters start in this order, so a JVM has no less time than Grove to finish its startup work.
  const pairs = systems
    .reverse()
    .flatMap((system) =>
      libraries.filter(({ name }) => name !== TYPESCRIPT || system !== 'zookeeper').map((library) => ({ library, system })),
    );
  if (pairs.length === 0)
    throw new RangeError(
      `--only "${only}" selects no installed client for these targets; the clients are TypeScript, go-zookeeper and Java`,
    );
  return pairs;
}

/** Starts each pair's cluster and then all clients, and stops them after `work`. */
async function withPairs(
  pairs: readonly Pair[],
  context: SuiteContext,
  work: (running: readonly RunningPair[]) => Promise<void>,
): Promise<void> {
  const startFrom = async (started: readonly (Pair & { readonly cluster: RunningTarget })[]): Promise<void> => {
    const next = pairs[started.length];
    if (next !== undefined) {
      return withClusters({ ...context, targets: [targetOf(next)], start: { uninstrumented: true } }, async ([cluster]) => {
        if (cluster === undefined) return;
        await allServe(cluster);
        await startFrom([...started, { ...next, cluster }]);
      });
    }
    const running = started.map((pair) => ({ ...pair, load: new PacedLoad(pair.library, pair.cluster.endpoints) }));
    try {
      await Promise.all(running.map(({ load }) => load.untilConnected(context.signal)));
      for (const { load } of running) load.start();
      await work(running);
    } finally {
      await Promise.all(running.map(({ load }) => load.stop()));
    }
  };
  await startFrom([]);
}

function targetOf({ library, system }: Pair): TargetName {
  return system === 'zookeeper' || library.name === TYPESCRIPT ? system : `${system}-zookeeper`;
}

async function measureRound(
  age: string,
  running: readonly RunningPair[],
  roundMs: number,
  figures: Figures,
  signal: AbortSignal,
): Promise<void> {
  const usagesOf = ({ library, system, cluster }: RunningPair) => {
    if (cluster.pids.length < cluster.endpoints.length) throw new Error(`a server of ${system} has exited under the ${library.name} load`);
    return cluster.pids.map(treeUsage);
  };
  const before = running.map(usagesOf);
  const startMs = performance.now();
  for (const { load } of running) load.takeLatencies();
  await pause(roundMs, undefined, { signal });
  const latencies = running.map(({ load }) => load.takeLatencies());
  const elapsedMs = performance.now() - startMs;
  const hasTypeScript = running.some(({ library }) => library.name === TYPESCRIPT);
  for (const [at, pair] of running.entries()) {
    const { library, system } = pair;
    // ZooKeeper's own client is the counterpart of Grove's own client.
    const names = system === 'zookeeper' && library.name === JAVA && hasTypeScript ? [JAVA, TYPESCRIPT] : [library.name];
    const record = (metric: string, unit: string, value: number): void => {
      for (const name of names) figures.record(`${name}, ${age}`, system, metric, unit, value);
    };
    for (const [operation, values] of latencies[at] ?? []) {
      record(`${operation} p50`, 'ms', percentile(values, 0.5));
      record(`${operation} p99`, 'ms', percentile(values, 0.99));
      record(`${operation} max`, 'ms', percentile(values, 1));
    }
    const after = usagesOf(pair);
    const cpuMs = after.reduce((sum, usage, server) => sum + cpuMsBetween(before[at]?.[server] ?? usage, usage), 0);
    record('cpu of all servers', '% of a core', (100 * cpuMs) / elapsedMs);
    record('memory per server', 'MiB', after.reduce((sum, { residentBytes }) => sum + residentBytes, 0) / after.length / MIB);
  }
}
