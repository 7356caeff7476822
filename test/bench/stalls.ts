/** The part of the recovery suite that measures how long the clients of a slow server go unserved. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildShim } from '../cluster/power-loss';
import { stallsOf, type Observations } from '../cluster/stalls';
import { allServe, endpointOf, withClusters } from './clusters';
import { startStallProbe } from './load/stall-probes';
import type { Row } from './report';
import { Figures, type SuiteContext } from './suite';
import type { Namespaces } from './targets/namespaces';
import { SERVERS, type RunningTarget, type TargetOptions } from './targets/target';

const ROUNDS = 3;
const BEFORE_MS = 1_000;
/** A stall that reaches this value lasted for as long as the fault. */
const FAULT_MS = 10_000;
const QUICK_FAULT_MS = 4_000;
const AFTER_MS = 1_500;
const SLOW_SYNC_MS = 3_000;
const LINK_KILOBITS = 1_000;

interface Scene {
  readonly target: RunningTarget;
  readonly leader: number;
  readonly impaired: number;
}

interface Impairment {
  readonly name: string;
  /** The server at which the clients start. */
  readonly at: 'leader' | 'follower';
  readonly ms?: number;
  readonly bytesPerSecond?: number;
  /** Returns a function that ends the fault. */
  begin(scene: Scene): () => void;
}

function delaySyncs(target: RunningTarget, servers: readonly number[], ms: number): () => void {
  for (const server of servers) target.delaySyncs?.(server, ms);
  return () => servers.forEach((server) => target.delaySyncs?.(server, 0));
}

const DISK_FAULTS: readonly Impairment[] = [
  ...(['follower', 'leader'] as const).flatMap((at): Impairment[] => [
    { name: `hung disk at the ${at}`, at, begin: ({ target, impaired }) => delaySyncs(target, [impaired], Infinity) },
    { name: `3 s per sync at the ${at}`, at, begin: ({ target, impaired }) => delaySyncs(target, [impaired], SLOW_SYNC_MS) },
  ]),
  { name: 'all disks hang for 3 s', at: 'follower', ms: 3_000, begin: ({ target }) => delaySyncs(target, SERVERS, Infinity) },
];
const SLOW_LINK = '1 Mbit/s to the follower, 200 KB/s of writes';

/** The text that `--only` is matched against. The prefix selects all of these faults. */
const selector = (name: string): string => `stalls: ${name}`;
export const SLOW_LINK_SELECTOR = selector(SLOW_LINK);

export async function diskStalls(context: SuiteContext): Promise<Row[]> {
  const chosen = DISK_FAULTS.filter(({ name }) => selector(name).includes(context.only));
  const shim = chosen.length > 0 ? buildShim() : null;
  return shim === null ? [] : measureAll(chosen, context, { shim });
}

export function linkStalls(context: SuiteContext, namespaces: Namespaces): Promise<Row[]> {
  const begin = ({ leader, impaired }: Scene): (() => void) => namespaces.throttle(leader, impaired, LINK_KILOBITS);
  return measureAll([{ name: SLOW_LINK, at: 'follower', bytesPerSecond: 200_000, begin }], context, { hosts: namespaces.hosts });
}

async function measureAll(faults: readonly Impairment[], context: SuiteContext, start: Omit<TargetOptions, 'directory'>): Promise<Row[]> {
  // The rows have a suite name of their own, so that publishing them keeps the published failover times.
  const figures = new Figures('stalls', context.log);
  if (context.targets.includes('etcd')) context.log('stalls  etcd: SKIPPED: the probes use the client libraries of Grove and ZooKeeper');
  const targets = context.targets.filter((name) => name !== 'etcd');
  if (targets.length === 0) return [];
  await withClusters({ ...context, targets, start }, async (running) => {
    for (figures.round = 1; figures.round <= (context.rounds ?? (context.quick ? 1 : ROUNDS)); figures.round++) {
      for (const fault of faults) {
        for (const target of running) {
          try {
            note(figures, fault.name, target.name, await observe(fault, target, context));
          } catch (error) {
            context.signal.throwIfAborted();
            context.failed(`${fault.name}  ${target.name}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
          }
        }
      }
    }
  });
  return figures.rows();
}

async function observe(fault: Impairment, target: RunningTarget, { quick, signal }: SuiteContext): Promise<Observations> {
  await allServe(target);
  const leader = await target.leader();
  const servers = [leader, ...SERVERS.filter((server) => server !== leader)];
  const [impaired = 0] = servers.splice(fault.at === 'leader' ? 0 : 1, 1);
  const healthyEndpoints = servers.map((server) => endpointOf(target, server));
  const stop = await startStallProbe(target.protocol, {
    root: `/stalls-${randomUUID()}`,
    endpoints: [endpointOf(target, impaired), ...healthyEndpoints],
    healthyEndpoints,
    bytesPerSecond: fault.bytesPerSecond ?? 0,
  });
  try {
    await sleep(BEFORE_MS, null, { signal });
    const end = fault.begin({ target, leader, impaired });
    await sleep(fault.ms ?? (quick ? QUICK_FAULT_MS : FAULT_MS), null, { signal }).finally(end);
    await sleep(AFTER_MS, null, { signal });
  } catch (error) {
    await stop();
    throw error;
  }
  const observations = await stop();
  if (observations.ticks.length === 0) throw new Error('no write through the healthy servers succeeded');
  return observations;
}

function note(figures: Figures, fault: string, target: string, observations: Observations): void {
  const { writeMs, readMs, eventMs, stalenessMs } = stallsOf(observations);
  figures.record(fault, target, 'longest stall', 'ms', Math.max(writeMs, readMs, eventMs));
  figures.note(fault, target, 'longest stall of writes', 'ms', writeMs);
  figures.note(fault, target, 'longest stall of reads', 'ms', readMs);
  figures.note(fault, target, 'longest stall of events', 'ms', eventMs);
  figures.note(fault, target, 'age of the stalest read', 'ms', stalenessMs);
  figures.note(fault, target, 'clients disconnected', 'of 3', observations.disconnected);
  figures.note(fault, target, 'sessions lost', 'of 3', observations.sessionsLost);
}
