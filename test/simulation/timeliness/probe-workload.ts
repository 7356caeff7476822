import type { SeededRandom } from '@grove/test-kit';
import { ErrorCode, type Operation } from '@grove/wire';
import { Phase, type EventQueue } from '../environment/event-queue';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { Timeliness, checkStaleness, type Expectations } from '../invariants/timeliness';
import type { Trace } from '../trace';
import type { Report } from '../violation';
import { ProbeClient } from './probe-client';
import type { TimelinessCluster } from './timeliness-cluster';
import type { TimelinessPlan } from './timeliness-plan';

/** The clients read and watch this znode. Its version shows how much of its history a client has seen. */
export const WATCHED_PATH = '/watched';
export const UNWATCHED_PATH = '/unwatched';
const READ: Operation = { type: 'getData', path: WATCHED_PATH, watch: false };
const UNARY_READ_EVERY_MS = 300;

/** An idle client sends one read at a random moment. An observer watches and reads, so it also checks their order (P6). */
export const ROLES = ['idle', 'watcher', 'reader', 'writer', 'observer'] as const;
export type Role = (typeof ROLES)[number];

export interface Probe {
  readonly role: Role;
  readonly home: SimulatedReplica;
  readonly client: ProbeClient;
  readonly timeliness: Timeliness;
  /** The version in the last watch event, or null if the client does not watch. */
  watchedVersion: number | null;
}

export function writeOf(path: string, bytes: number): Operation {
  return { type: 'setData', path, data: new Uint8Array(bytes), version: null };
}

/** The clients of the timeliness scenario, and the changes that they must see. */
export class ProbeWorkload {
  readonly probes: Probe[] = [];
  private isStopped = false;
  /** The time at which each version of the watched znode was known to be committed. */
  private readonly versionTimesMs: number[] = [0];

  constructor(
    private readonly plan: TimelinessPlan,
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly cluster: TimelinessCluster,
    private readonly trace: Trace,
    private readonly report: Report,
  ) {}

  /** Whether every live client is connected and has received all responses and events. */
  get isSettled(): boolean {
    return this.probes.every(
      ({ client, watchedVersion }) =>
        !client.alive ||
        (client.core.state === 'CONNECTED' &&
          client.unansweredSinceMs.length === 0 &&
          (watchedVersion ?? Infinity) >= this.versionTimesMs.length - 1),
    );
  }

  /** Connects a client to `replicas[0]`. It must be added before the watched znode first changes. */
  add(role: Role, replicas: readonly SimulatedReplica[], expected: Expectations, isZooKeeper = false): Probe {
    const { plan, queue, trace, report } = this;
    const [home] = replicas;
    if (home === undefined) throw new Error('a client needs a replica');
    const name = `${isZooKeeper ? 'zookeeper-' : ''}${role}${this.probes.length + 1}`;
    const environment = { queue, trace, delayMsMax: plan.network.delayMsMax };
    const client = new ProbeClient(name, replicas, plan.sessionTimeoutMs, this.random.fork(), environment, isZooKeeper);
    const probe: Probe = {
      role,
      home,
      client,
      timeliness: new Timeliness(client, expected, this.cluster.commits, report),
      watchedVersion: null,
    };
    this.probes.push(probe);
    if (role === 'watcher' || role === 'observer') this.watch(probe);
    return probe;
  }

  /** Starts the requests. The watched znode is changed through `writers`, and read without a session at every replica. */
  start(writers: readonly SimulatedReplica[], stalenessMsMax: number): void {
    const { plan, random, queue, cluster } = this;
    for (const probe of this.probes) {
      const { role, client } = probe;
      if (role === 'idle') queue.after(random.between(0, 2 * plan.durationMs), client, Phase.io, () => this.isStopped || this.read(probe));
      else if (role !== 'watcher' && (role !== 'writer' || plan.hasOtherWrites))
        this.repeat(plan.thinkMs, () => client.alive && (role === 'writer' ? this.write(probe, 10) : this.read(probe)));
    }
    this.repeat(plan.tickEveryMs, () => {
      if (!plan.hasOtherWrites) return;
      // A crowd's events are batched only if changes arrive in consecutive ticks.
      const replica = random.pick(writers);
      for (let n = 0; n < (plan.crowd > 0 ? 2 : 1); n++) queue.after(n, null, Phase.io, () => this.change(replica, 10));
    });
    this.repeat(UNARY_READ_EVERY_MS, () => {
      const sentMs = queue.nowMs;
      for (const replica of cluster.replicas) {
        cluster.call(replica, READ, ({ code, zxid }) => {
          if (code === 0)
            checkStaleness(`a unary call at r${replica.id}`, cluster.commits.stalenessMs(zxid, sentMs), stalenessMsMax, this.report);
        });
      }
    });
  }

  stop(): void {
    this.isStopped = true;
  }

  /** Calls `action` at random intervals with this mean, until the workload is stopped. */
  repeat(meanMs: number, action: () => void): void {
    this.queue.after(this.random.between(0.5, 1.5) * meanMs, null, Phase.io, () => {
      if (this.isStopped) return;
      action();
      this.repeat(meanMs, action);
    });
  }

  change(replica: SimulatedReplica, bytes: number): void {
    this.cluster.call(replica, writeOf(WATCHED_PATH, bytes), ({ result }) => {
      const version = result !== null && 'stat' in result ? result.stat.version : 0;
      while (this.versionTimesMs.length <= version) this.versionTimesMs.push(this.queue.nowMs);
    });
  }

  write({ client, timeliness }: Probe, bytes: number): void {
    client.submit(writeOf(UNWATCHED_PATH, bytes), ({ code }, sentMs) => {
      this.requireSuccess(client, code);
      timeliness.checkWait('a write', sentMs, this.queue.nowMs);
    });
  }

  poll(): void {
    const { nowMs } = this.queue;
    for (const probe of this.probes) {
      probe.timeliness.poll(nowMs);
      this.checkEventWait(probe);
    }
  }

  private read(probe: Probe): void {
    const { client, timeliness } = probe;
    client.submit(READ, (response, sentMs) => {
      if (!this.requireSuccess(client, response.code)) return;
      timeliness.checkWait('a read', sentMs, this.queue.nowMs);
      timeliness.checkRead(response.zxid, sentMs);
      const result = response.result();
      if (result !== null && 'stat' in result && result.stat.version > (probe.watchedVersion ?? Infinity))
        this.report('watch events', `${client.name} read version ${result.stat.version} before it received the event`);
    });
  }

  private watch(probe: Probe): void {
    const { client } = probe;
    probe.watchedVersion = 0;
    client.watch(
      WATCHED_PATH,
      ({ stat }) => {
        this.checkEventWait(probe);
        const version = (probe.watchedVersion ?? 0) + 1;
        if (stat?.version !== version)
          this.report('watch events', `${client.name} received version ${stat?.version} instead of ${version}`);
        probe.watchedVersion = version;
      },
      (code) => this.report('watch events', `${client.name} lost its watch with code ${code}`),
    );
  }

  private checkEventWait({ client, timeliness, watchedVersion }: Probe): void {
    const sinceMs = watchedVersion === null ? undefined : this.versionTimesMs[watchedVersion + 1];
    if (client.alive && sinceMs !== undefined) timeliness.checkWait('an event', sinceMs, this.queue.nowMs);
  }

  private requireSuccess({ name }: ProbeClient, code: number): boolean {
    if (code !== ErrorCode.OK) this.report('live session', `a request of ${name} failed with code ${code}`);
    return code === ErrorCode.OK;
  }
}
