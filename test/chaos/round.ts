import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { check } from './checker/check';
import { History, isWrite } from './checker/history';
import { GroveCluster } from '../cluster/grove-cluster';
import { REPLICA_MODULES } from '../cluster/replica-program';
import { buildShim, shimEnvironment, shimFiles } from '../cluster/power-loss';
import { newDataDirectory } from '../cluster/repository';
import { superuser } from '../cluster/superuser';
import { pause, until } from '../cluster/until';
import { SeededRandom } from '@grove/test-kit';
import { buildClockShim, clockFile, moveClock } from './clock-shim';
import { isolationMissing } from './isolation';
import { Load } from './load';
import { runLockLoad } from './lock-load';
import { waitReady, type Nemesis, type NemesisContext } from './nemesis';
import { Observer } from './observer';
import { RecordedClient } from './recorded-client';
import { Recorder } from './recorder';
import { PEER_ROUTE, ProxiedNetwork } from './proxied-network';
import { CLIENTS_ADDRESS, ReplicaNetwork } from './replica-network';
import { plain, type Workload } from './workload';
import { DISK_RESERVE_BYTES } from './nemeses/full-disk';
import { READ_AT_THE_END } from './workloads';

const READY_MS = 120_000;
const STAYS_MS = 4_000;
const SETTLE_MS = 60_000;
const SMALL_DISK = '192m';
/**
 * Replica flags with small limits, so that a short run includes snapshots, log segment rollovers, snapshot transfers and log truncation.
 * The change history that serves watches is not reduced, because it must cover the entire run.
 */
const FLAGS = {
  ...superuser.flags,
  'disk-reserve-bytes': DISK_RESERVE_BYTES,
  'snapshot-every-entries': 1_500,
  'snapshot-every-bytes': 512 * 1024,
  'log-keep-entries': 300,
  'reap-interval-ms': 500,
  'session-timeout-min-ms': 1_000,
} as const;

export interface RoundOptions {
  readonly seed: number;
  readonly replicas: number;
  readonly seconds: number;
  readonly nemeses: readonly Nemesis[];
  readonly workloads: readonly Workload[];
  /**
   * If true, runs the lock workload instead of `workloads`. The lock workload has its own checker, because it changes the access policy.
   */
  readonly locks?: boolean;
  readonly clientsEach: number;
  readonly thinkMs: number;
  readonly log: (text: string) => void;
  readonly stopped: AbortSignal;
  /**
   * Returns the scripts to preload into a replica. The scripts insert deliberate bugs in order to test the harness itself. A replica that
   * has such scripts runs from the unbundled modules instead of the bundle.
   */
  readonly preloadsOf?: (id: number) => readonly string[];
}

export interface RoundResult {
  /** Number of calls that got a response. */
  readonly operations: number;
  readonly events: number;
  readonly sessions: number;
  /** Number of clients that were temporarily served by a replica without a leader. */
  readonly readOnly: number;
  readonly unknown: number;
  readonly violations: readonly string[];
  /** For each nemesis, how often it ran and its total duration in milliseconds, including recovery. */
  readonly faults: ReadonlyMap<string, { readonly times: number; readonly ms: number }>;
  readonly missing: ReadonlyMap<string, string>;
  readonly directory: string;
}

/** Runs one round: starts a cluster, applies load and faults, and checks the history. */
export async function runRound(options: RoundOptions): Promise<RoundResult> {
  const directory = newDataDirectory(`chaos-${options.seed}`);
  const random = new SeededRandom(options.seed);
  const recorder = new Recorder(join(directory, 'history.jsonl'));
  const { replicas, seed } = options;
  const address = isolationMissing() === null ? CLIENTS_ADDRESS : '127.0.0.1';
  recorder.add({ type: 'run', seed, replicas, text: options.nemeses.map(({ name }) => name).join(','), address });
  const ids = Array.from({ length: replicas }, (_, n) => n + 1);
  const network = isolationMissing() === null ? await ReplicaNetwork.make(ids) : new ProxiedNetwork();
  const shim = buildShim();
  const clock = buildClockShim();
  const cluster = await GroveCluster.make({
    name: 'chaos',
    directory,
    replicas,
    flags: { ...FLAGS, 'client-workers': options.seed % 3 === 0 && options.preloadsOf === undefined ? 1 : 0 },
    ...(network instanceof ReplicaNetwork && { hostOf: network.hostOf }),
    ...(options.preloadsOf !== undefined && { program: REPLICA_MODULES }),
    nodeArgsOf: (id) =>
      [...(network instanceof ProxiedNetwork ? [PEER_ROUTE] : []), ...(options.preloadsOf?.(id) ?? [])].flatMap((each) => [
        '--require',
        each,
      ]),
    envOf: (dataDir, id) => ({
      ...(network instanceof ProxiedNetwork && network.environment(id)),
      ...(shim !== null && shimEnvironment(shim, shimFiles(dataDir))),
      ...(clock !== null && {
        GROVE_CLOCK_OFFSET: clockFile(dataDir),
        LD_PRELOAD: [shim, clock].filter((each) => each !== null).join(' '),
      }),
    }),
  });
  if (network instanceof ProxiedNetwork) {
    options.log(
      '  network namespaces are unavailable: partitions and slow links use a proxy between replicas; client traffic is unaffected',
    );
    await network.start(peersOf(cluster));
  }
  const smallDisk = mountSmallDisk(cluster);
  for (const id of cluster.ids) if (clock !== null) moveClock(cluster.dataDirectory(id), 0);
  const world: NemesisContext = {
    cluster,
    random,
    network,
    hasShim: shim !== null,
    hasClock: clock !== null,
    smallDisk,
    damaged: new Set(),
  };
  const violations: string[] = [];
  const faults = new Map<string, { times: number; ms: number }>();
  const missing = new Map<string, string>();
  let load: Load | null = null;
  let observer: Observer | null = null;
  let aborted = false;
  let lockOperations = 0;
  try {
    cluster.startAll();
    await cluster.waitReady(cluster.ids, READY_MS);
    const injectFaults = async (violated = options.stopped): Promise<void> => {
      await injectFaultsInSequence(world, { ...options, stopped: AbortSignal.any([options.stopped, violated]) }, recorder, faults, missing);
      await waitReady(world, READY_MS);
    };
    if (options.locks === true) {
      const result = await runLockLoad(cluster.endpoints(), random.fork(), injectFaults);
      options.log(`  locks: ${result.summary}`);
      violations.push(...result.violations);
      lockOperations = result.operations;
    } else {
      observer = await Observer.start(cluster.endpoints(), recorder);
      await setUp(cluster, recorder, options.workloads);
      load = new Load({ endpoints: cluster.endpoints(), recorder, random: random.fork(), ...options });
      await injectFaults();
      await load.stop();
      for (const client of load.stuck)
        violations.push(`unknown outcomes: client ${client} was still waiting for responses after all faults were healed`);
      await readAll(cluster, recorder, observer, options.workloads);
      await observer.stop();
      if (observer.failure !== null) violations.push(`changes: the observer's watch stream failed: ${observer.failure}`);
    }
    await recordDigests(cluster, recorder);
  } catch (error) {
    aborted = true;
    violations.push(`run aborted: ${error instanceof Error ? error.message : String(error)}`);
    load?.abandon();
    await observer?.stop();
  }
  for (const id of cluster.ids) if (cluster.isRunning(id)) cluster.resume(id);
  await cluster.close({ keepData: false });
  recorder.close();
  if (smallDisk !== null) spawnSync('umount', ['--lazy', cluster.dataDirectory(smallDisk)]);
  await network.close();
  const history = new History(recorder.lines);
  // Do not check an aborted run: its history is incomplete, which the rules would mistake for data loss. The round has already failed, and
  // its history is kept for `--check`.
  if (!aborted && options.locks !== true) violations.push(...check(history).map(({ rule, message }) => `${rule}: ${message}`));
  const completed = history.calls.filter(({ answer }) => answer !== null);
  if (violations.length === 0 && !options.stopped.aborted) rmSync(directory, { recursive: true, force: true });
  else keepFailureArtifacts(directory, options, violations);
  return {
    operations: completed.length + lockOperations,
    events: recorder.lines.filter(({ type }) => type === 'event' || type === 'change').length,
    sessions: history.clients.size,
    readOnly: [...history.clients.values()].filter(({ states }) => states.some(({ state }) => state === 'CONNECTED_READ_ONLY')).length,
    unknown: history.calls.filter(
      (call) => isWrite(call.operation) && call.operation.type !== 'close' && (call.answer === null || call.answer.zxid === 0),
    ).length,
    violations,
    faults,
    missing,
    directory,
  };
}

function peersOf(cluster: GroveCluster): Map<number, { readonly host: string; readonly port: number }> {
  return new Map(
    cluster.ids.map((id) => {
      const [host = '', port = ''] = cluster.peerAddress(id).split(':');
      return [id, { host, port: Number(port) }];
    }),
  );
}

/**
 * Mounts a small in-memory file system, private to this run, as the last replica's data directory. Returns that replica's ID, or null if
 * mounting is not possible.
 */
function mountSmallDisk(cluster: GroveCluster): number | null {
  const id = cluster.ids[cluster.ids.length - 1];
  if (id === undefined || isolationMissing() !== null) return null;
  mkdirSync(cluster.dataDirectory(id), { recursive: true });
  const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${SMALL_DISK}`, 'none', cluster.dataDirectory(id)]);
  return status === 0 ? id : null;
}

async function setUp(cluster: GroveCluster, recorder: Recorder, workloads: readonly Workload[]): Promise<void> {
  const client = new RecordedClient(cluster.endpoints(), 30_000, recorder);
  await client.opened();
  for (const { root, setUp: more } of workloads) {
    await client.call({ type: 'create', path: root, data: '', ...plain });
    await more?.(client);
  }
  await client.close();
}

async function injectFaultsInSequence(
  world: NemesisContext,
  options: RoundOptions,
  recorder: Recorder,
  faults: Map<string, { times: number; ms: number }>,
  missing: Map<string, string>,
): Promise<void> {
  const { random } = world;
  const { log, stopped } = options;
  const possible = options.nemeses.filter((nemesis) => {
    const why = nemesis.unavailableReason(world);
    if (why !== null) missing.set(nemesis.name, why);
    return why === null;
  });
  const endMs = performance.now() + options.seconds * 1000;
  const wait = async (ms: number): Promise<void> => {
    const until_ = Math.min(performance.now() + ms, endMs);
    while (performance.now() < until_ && !stopped.aborted) await pause(50);
  };
  let turn: Nemesis[] = [];
  await wait(1_000);
  while (performance.now() < endMs && !stopped.aborted) {
    if (turn.length === 0) turn = inRandomOrder(possible, random);
    const nemesis = turn.pop();
    if (nemesis === undefined) {
      await wait(options.seconds * 1000);
      return;
    }
    const startMs = performance.now();
    const { what, heal } = await nemesis.inject(world);
    recorder.note(what);
    log(`  ${what}`);
    await wait(random.between(500, nemesis.longestMs ?? STAYS_MS));
    await heal();
    recorder.note(`healed: ${what}`);
    await waitReady(world, READY_MS);
    const sum = faults.get(nemesis.name) ?? { times: 0, ms: 0 };
    faults.set(nemesis.name, { times: sum.times + 1, ms: sum.ms + performance.now() - startMs });
    await wait(random.between(200, 1_500));
  }
}

function inRandomOrder(nemeses: readonly Nemesis[], random: SeededRandom): Nemesis[] {
  return nemeses
    .map((nemesis) => ({ nemesis, at: random.next() }))
    .sort((a, b) => a.at - b.at)
    .map(({ nemesis }) => nemesis);
}

/** Reads the final state linearizably at every replica, then waits until the observer (a watch on the whole tree) has caught up. */
async function readAll(cluster: GroveCluster, recorder: Recorder, observer: Observer, workloads: readonly Workload[]): Promise<void> {
  const roots = READ_AT_THE_END.filter((path) => workloads.some(({ root }) => path === root || path.startsWith(`${root}-`)));
  let lastZxid = 0;
  for (const id of cluster.ids) {
    const client = new RecordedClient(cluster.endpoints([id]), 30_000, recorder);
    await client.opened();
    const walk = async (path: string): Promise<void> => {
      const { outcome } = await client.call({ type: 'getChildren', path, watch: false }, { linearizable: true });
      await client.call({ type: 'getData', path, watch: false }, { linearizable: true });
      for (const name of outcome.children ?? []) await walk(`${path}/${name}`);
    };
    for (const path of roots) await walk(path);
    const marker = await client.call({ type: 'create', path: `/end-${id}`, data: client.data(), ...plain });
    lastZxid = marker.zxid;
    await client.close();
  }
  await until('the observer receives the last write', SETTLE_MS, () => observer.lastZxid >= lastZxid || observer.failure !== null);
}

async function recordDigests(cluster: GroveCluster, recorder: Recorder): Promise<void> {
  // `waitSameDigest` throws if two replicas have different state digests at the same zxid.
  const { digest, digestZxid } = await cluster.waitSameDigest(SETTLE_MS);
  for (const replica of cluster.ids) recorder.add({ type: 'digest', replica, zxid: digestZxid, digest });
}

/** Keeps the history and the replicas' logs for debugging a failed round, and deletes the data directories. */
function keepFailureArtifacts(directory: string, options: RoundOptions, violations: readonly string[]): void {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (entry.isDirectory()) rmSync(join(directory, entry.name), { recursive: true, force: true });
    else if (!entry.name.endsWith('.log') && !entry.name.endsWith('.jsonl')) rmSync(join(directory, entry.name), { force: true });
  }
  writeFileSync(join(directory, 'violations.txt'), `${repeatCommand(options)}\n${violations.join('\n')}\n`);
}

export function repeatCommand({ seed, replicas, nemeses, workloads, seconds, locks }: RoundOptions): string {
  const names = (each: readonly { readonly name: string }[]): string => each.map(({ name }) => name).join(',');
  return `npm run chaos -- --seed ${seed} --replicas ${replicas} --minutes ${(seconds / 60).toFixed(2)} --nemesis ${names(nemeses)} ${locks === true ? '--locks 1' : `--locks 0 --workload ${names(workloads)}`}`;
}
