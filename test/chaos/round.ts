import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { check } from './checker/check';
import { History, isWrite } from './checker/history';
import { GroveCluster } from '../cluster/grove-cluster';
import { REPLICA_MODULES } from '../cluster/replica-program';
import { buildShim, shimEnvironment, shimFiles } from '../cluster/power-loss';
import { newDataDirectory, repositoryRoot } from '../cluster/repository';
import { superuser } from '../cluster/superuser';
import { until } from '../cluster/until';
import { tuningEnvironment } from '../cluster/tuning';
import { SeededRandom } from '@grove/test-kit';
import { ClientZones } from './client-zones';
import { buildClockShim, clockFile, moveClock } from './clock-shim';
import { FaultPlan } from './fault-plan';
import { isolationMissing } from './isolation';
import { Load } from './load';
import { runLockLoad } from './lock-load';
import { NameServer, peerNameOf, SLOW_RESOLVER } from './name-server';
import type { Nemesis, World } from './nemesis';
import { Observer } from './observer';
import { RecordedClient } from './recorded-client';
import { Recorder } from './recorder';
import { PEER_ROUTE, ProxiedNetwork } from './proxied-network';
import { CLIENTS_ADDRESS, ReplicaNetwork } from './replica-network';
import { RetryWindow } from './retry-window';
import type { Settings } from './settings';
import { Supervisor } from './supervisor';
import { plain, type Workload } from './workload';
import { DISK_RESERVE_BYTES } from './nemeses/full-disk';
import { READ_AT_THE_END } from './workloads';
import { large } from './workloads/large';

const READY_MS = 120_000;
const SETTLE_MS = 60_000;
const SMALL_DISK = '192m';
const SHORT_RETENTION = join(repositoryRoot, 'test', 'chaos', 'short-retention.cjs');
/** Flags of all rounds. The change history that serves watches is not reduced, because the observer must receive every change. */
const FLAGS = {
  ...superuser.flags,
  'disk-reserve-bytes': DISK_RESERVE_BYTES,
  'reap-interval-ms': 500,
  'session-timeout-min-ms': 1_000,
} as const;

export interface RoundOptions {
  readonly seed: number;
  readonly replicas: number;
  readonly settings: Settings;
  readonly seconds: number;
  readonly nemeses: readonly Nemesis[];
  readonly workloads: readonly Workload[];
  /**
   * If true, runs the lock workload instead of `workloads`. The lock workload has its own checker, because it changes the access policy.
   */
  readonly locks?: boolean;
  /** The Java client, for a lock round. Without it, the round has no Java worker. */
  readonly javaClassPath?: string | undefined;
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
  readonly livenessProbes: number;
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
  const { replicas, seed, settings } = options;
  const workloads = options.workloads.filter((workload) => workload !== large || settings.hasLargeWrites || options.workloads.length === 1);
  const retryWindow = new RetryWindow(settings.requestIdKeptMs);
  const address = isolationMissing() === null ? CLIENTS_ADDRESS : '127.0.0.1';
  recorder.add({ type: 'run', seed, replicas, text: options.nemeses.map(({ name }) => name).join(','), address });
  const ids = Array.from({ length: replicas }, (_, n) => n + 1);
  const network = isolationMissing() === null ? await ReplicaNetwork.make(ids) : new ProxiedNetwork();
  const names =
    network instanceof ReplicaNetwork
      ? new NameServer(join(directory, 'names.json'), new Map(ids.map((id) => [id, network.hostOf(id).address])))
      : null;
  const shim = buildShim();
  const clock = buildClockShim();
  const cluster = await GroveCluster.make({
    name: 'chaos',
    directory,
    replicas,
    flags: {
      ...FLAGS,
      'heartbeat-interval-ms': settings.heartbeatMs,
      'election-timeout-min-ms': settings.electionMsMin,
      'election-timeout-max-ms': settings.electionMsMax,
      'persist-stall-ms': settings.persistStallMs,
      ...settings.flags,
    },
    env: { ...names?.environment, ...tuningEnvironment(settings.tuning), GROVE_TEST_REQUEST_ID_KEPT_MS: String(settings.requestIdKeptMs) },
    ...(network instanceof ReplicaNetwork && { hostOf: network.hostOf, peerNameOf }),
    ...((options.preloadsOf !== undefined || retryWindow.isShortened) && { program: REPLICA_MODULES }),
    nodeArgsOf: (id) =>
      [
        network instanceof ProxiedNetwork ? PEER_ROUTE : SLOW_RESOLVER,
        ...(retryWindow.isShortened ? [SHORT_RETENTION] : []),
        ...(options.preloadsOf?.(id) ?? []),
      ].flatMap((each) => ['--require', each]),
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
    options.log('  network namespaces are unavailable: partitions and slow links use a proxy between replicas');
    await network.start(cluster);
  }
  const smallDisk = mountSmallDisk(cluster);
  for (const id of cluster.ids) if (clock !== null) moveClock(cluster.dataDirectory(id), 0);
  const zones = await ClientZones.start(cluster);
  const violations: string[] = [];
  const report = (violation: string): void => void violations.push(violation);
  const missing = new Map<string, string>();
  let supervisor: Supervisor | null = null;
  let plan: FaultPlan | null = null;
  let load: Load | null = null;
  let observer: Observer | null = null;
  let aborted = false;
  let lockOperations = 0;
  try {
    cluster.startAll();
    await cluster.waitReady(cluster.ids, READY_MS);
    supervisor = new Supervisor(cluster, report);
    const world: World = {
      cluster,
      supervisor,
      network,
      zones,
      names,
      hasShim: shim !== null,
      hasClock: clock !== null,
      smallDisk,
      damaged: new Set(),
    };
    const nemeses = options.nemeses.filter((nemesis) => {
      const reason = nemesis.unavailableReason(world);
      if (reason !== null) missing.set(nemesis.name, reason);
      return reason === null;
    });
    const faults = new FaultPlan({ world, nemeses, settings, random: random.fork(), recorder, retryWindow, log: options.log, report });
    plan = faults;
    const injectFaults = (violated = options.stopped): Promise<void> =>
      faults.run(options.seconds, AbortSignal.any([options.stopped, violated]));
    if (options.locks === true) {
      const result = await runLockLoad(cluster.endpoints(), zones.all, random.fork(), options.javaClassPath, injectFaults);
      options.log(`  locks: ${result.summary}`);
      violations.push(...result.violations);
      lockOperations = result.operations;
    } else {
      observer = await Observer.start(cluster.endpoints(), recorder);
      await setUp(cluster, recorder, workloads);
      load = new Load({
        endpoints: cluster.endpoints(),
        zones: zones.all,
        recorder,
        random: random.fork(),
        retryWindow,
        ...options,
        workloads,
        sessionTimeoutMs: settings.sessionTimeoutMs,
      });
      await pause(settings.agingMs, undefined, { signal: options.stopped }).catch(() => undefined);
      await injectFaults();
      await load.stop();
      for (const client of load.stuck)
        violations.push(`unknown outcomes: client ${client} was still waiting for responses after all faults were healed`);
      await readAll(cluster, recorder, observer, workloads);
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
  supervisor?.close();
  await cluster.close({ keepData: false });
  recorder.close();
  if (smallDisk !== null) spawnSync('umount', ['--lazy', cluster.dataDirectory(smallDisk)]);
  await zones.close();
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
    livenessProbes: plan?.livenessProbes ?? 0,
    violations,
    faults: plan?.faults ?? new Map(),
    missing,
    directory,
  };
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
  for (const { root, setUp } of workloads) {
    await client.call({ type: 'create', path: root, data: '', ...plain });
    await setUp?.(client);
  }
  await client.close();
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
