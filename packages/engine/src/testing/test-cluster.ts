import { MemoryJournalFile, MemoryKeyValueStore, MemoryTailMarkerFile } from '@grove/storage';
import { SeededRandom } from '@grove/test-kit';
import { defaultEngineOptions } from '../defaults';
import { Engine } from '../engine';
import type { EngineOptions } from '../options';
import type { EngineObserver, EnginePorts, PeerChannel, SlowRequest } from '../ports';
import { TestClock, type Due } from './test-clock';

/** A throttled link delivers a message in parts of this size. */
const SEGMENT_BYTES = 16 * 1024;

const silent: EngineObserver = {
  reads: () => undefined,
  writesReceived: () => undefined,
  writesAnswered: () => undefined,
  proposed: () => undefined,
  applied: () => undefined,
  fsync: () => undefined,
  leaderChanged: () => undefined,
  snapshot: () => undefined,
  watchEvents: () => undefined,
  sessionsExpired: () => undefined,
  digestDiffered: () => undefined,
  slowRequest: () => undefined,
};

/** A replica and its simulated disk, which survives restarts. */
export class TestReplica {
  engine: Engine | null = null;
  /** Incremented on every start and crash, so that callbacks of an earlier process do not run. */
  generation = 0;
  /** Skew added to this replica's wall clock. */
  wallOffsetMs = 0;
  /** The duration of each disk operation, and the time before which none completes. */
  syncMs = 0.3;
  stalledUntilMs = 0;
  /** Free disk space, or null if unknown. */
  freeBytes: number | null = 1e12;
  /** The address on which the replica listens for peers. */
  peerAddress: string;
  /** The peer addresses that the engine has set. */
  peers: ReadonlyMap<number, string> = new Map();
  private paused: { timers: (() => void)[]; messages: (() => void)[] } | null = null;
  /** The bytes received on each peer's append and snapshot channels. */
  readonly receivedBytes = new Map<number, number>();
  readonly fatal: string[] = [];
  readonly logLines: string[] = [];
  /** Option overrides for this replica, effective from its next start. */
  overrides: Partial<EngineOptions> = {};
  /** The total size of the snapshots that this replica has taken. */
  snapshotBytes = 0;
  /** Number of digest mismatches reported to the observer. */
  digestsDiffered = 0;
  /** Batches of answered writes reported to the observer. */
  readonly writesAnswered: { readonly count: number; readonly oldestMs: number }[] = [];
  readonly slowRequests: SlowRequest[] = [];
  /** Number of leader changes reported to the observer. */
  leaderChanges = 0;
  leaderTransfers = 0;
  /** Number of sessions that this replica expired as leader. */
  sessionsExpired = 0;
  /** Verifier and audit log for the next start. */
  access: Pick<EnginePorts, 'verifier' | 'audit'> = {};
  /** The history store for the next start. */
  history: EnginePorts['history'];
  readonly log: MemoryKeyValueStore;
  readonly snapshots: MemoryKeyValueStore;
  readonly tailMarker: MemoryTailMarkerFile;
  readonly journal: MemoryJournalFile;

  constructor(
    private readonly cluster: TestCluster,
    readonly id: number,
  ) {
    this.peerAddress = `r${id}:7420`;
    const disk = {
      schedule: (_operation: unknown, run: () => void): void => {
        const { generation } = this;
        cluster.clock.after(Math.max(this.syncMs, this.stalledUntilMs - cluster.clock.nowMs), () => {
          if (generation === this.generation) this.whenAwake('messages', run);
        });
      },
      random: () => cluster.random(),
    };
    this.log = new MemoryKeyValueStore(disk);
    this.snapshots = new MemoryKeyValueStore(disk);
    this.tailMarker = new MemoryTailMarkerFile(disk);
    this.journal = new MemoryJournalFile(disk);
  }

  /** The engine of a replica that must be running. */
  get running(): Engine {
    if (this.engine === null) throw new Error(`replica ${this.id} is down`);
    return this.engine;
  }

  start(): void {
    const { cluster } = this;
    const engine = new Engine(cluster.options(this.id, this.overrides), this.newProcess());
    this.engine = engine;
    engine.start((error) => {
      if (error !== null) this.fatal.push(String(error));
    });
  }

  /** Creates the injected I/O interfaces (clock, transport, stores) for a new process of this replica. */
  newProcess(): EnginePorts {
    const { cluster } = this;
    this.generation += 1;
    const { generation } = this;
    const alive = (fire: () => void) => (): void => {
      if (generation === this.generation) this.whenAwake('timers', fire);
    };
    return {
      clock: {
        nowMs: () => cluster.clock.nowMs,
        wallMs: () => 1_700_000_000_000 + cluster.clock.nowMs + this.wallOffsetMs,
        setTimer: (delayMs, fire) => cluster.clock.after(delayMs, alive(fire)),
        clearTimer: (timer) => {
          cluster.clock.cancel(timer as Due);
        },
        defer: (fire) => {
          cluster.clock.after(0, alive(fire));
        },
      },
      random: { next: () => cluster.random(), bytes: (length) => Uint8Array.from({ length }, () => Math.floor(cluster.random() * 256)) },
      transport: {
        setPeers: (peers) => {
          if (generation === this.generation) this.peers = new Map(peers.map((peer) => [peer.id, peer.address]));
        },
        send: (to, channel, bytes) => {
          cluster.send(this.id, to, channel, bytes, this);
        },
        receivedBytes: (peer) => this.receivedBytes.get(peer) ?? 0,
        isUp: (peer) => (cluster.replicas[peer - 1]?.engine ?? null) !== null && !cluster.isCut(this.id, peer),
        redial: () => undefined,
        identify: (peer, done) => {
          const other = cluster.replicas[peer - 1];
          const engine = cluster.isCut(this.id, peer) ? null : (other?.engine ?? null);
          const { featureLevelMin } = cluster.options(peer, other?.overrides ?? {});
          const identity = engine && { incarnation: engine.incarnation, process: '', dataDirProgress: null, featureLevelMin };
          cluster.clock.after(
            0.4,
            alive(() => done(identity)),
          );
        },
        leave: () => undefined,
      },
      ...this.access,
      ...(this.history !== undefined && { history: this.history }),
      log: this.log,
      snapshots: this.snapshots,
      tailMarker: this.tailMarker,
      journal: this.journal,
      diskSpace: {
        freeBytes: (done) => {
          cluster.clock.after(
            0.1,
            alive(() => {
              done(this.freeBytes);
            }),
          );
        },
      },
      host: {
        fatal: (reason, error) => {
          this.fatal.push(`${reason}: ${error?.stack ?? ''}`);
        },
        log: (_level, message, fields) => {
          this.logLines.push(`${cluster.clock.nowMs.toFixed(1)} ${this.id} ${message} ${JSON.stringify(fields ?? {})}`);
        },
        observe: {
          ...silent,
          watchEvents: (count) => {
            cluster.work.events += count;
          },
          snapshot: (_durationMs, bytes) => {
            this.snapshotBytes += bytes;
          },
          digestDiffered: () => {
            this.digestsDiffered += 1;
          },
          writesAnswered: (count, oldestMs) => {
            this.writesAnswered.push({ count, oldestMs });
          },
          slowRequest: (request) => {
            this.slowRequests.push(request);
          },
          leaderChanged: (isTransfer) => {
            this.leaderChanges += 1;
            if (isTransfer) this.leaderTransfers += 1;
          },
          sessionsExpired: (count) => {
            this.sessionsExpired += count;
          },
        },
      },
    };
  }

  /** Suspends the process. Timers and incoming messages are queued. */
  pause(): void {
    this.paused = { timers: [], messages: [] };
  }

  /** Resumes the process. Timers run before messages, as in Node. */
  resume(): void {
    const held = this.paused;
    this.paused = null;
    for (const fire of [...(held?.timers ?? []), ...(held?.messages ?? [])]) fire();
  }

  whenAwake(kind: 'timers' | 'messages', fire: () => void): void {
    if (this.paused === null) fire();
    else this.paused[kind].push(fire);
  }

  /** Simulates a power loss: unsynced data is lost. */
  crash(): void {
    this.end();
    this.log.crash();
    this.snapshots.crash();
    this.tailMarker.crash();
  }

  /** Simulates killing the process: unsynced data survives. */
  kill(): void {
    this.end();
    this.log.kill();
    this.snapshots.kill();
    this.tailMarker.kill();
  }

  private end(): void {
    this.generation += 1;
    this.engine = null;
    this.journal.crash();
    this.cluster.reset(this.id);
  }
}

/** Numbers of frames and events sent to clients. */
export interface ClientWork {
  frames: number;
  events: number;
}

/** An in-process cluster. The network delivers messages in order after a short delay, unless a link is cut. */
export class TestCluster {
  readonly clock = new TestClock();
  readonly replicas: TestReplica[];
  readonly work: ClientWork = { frames: 0, events: 0 };
  /** Additional processes that use an existing replica's ID. */
  private readonly duplicates: TestReplica[] = [];
  private readonly generator: SeededRandom;
  private readonly cut = new Set<string>();
  private readonly links = new Map<string, { readonly bytesPerMs: number; busyUntilMs: number }>();
  /** Messages held back until they are released. */
  private holds: { readonly channel: PeerChannel; readonly from: number; readonly to: number }[] = [];
  private readonly held: (() => void)[] = [];

  constructor(
    size: number,
    private readonly overrides: Partial<EngineOptions> = {},
    seed = 1,
  ) {
    this.generator = new SeededRandom(seed);
    this.replicas = Array.from({ length: size }, (_, at) => new TestReplica(this, at + 1));
  }

  /** Returns a cluster whose replicas are all ready. */
  static started(size = 3, overrides: Partial<EngineOptions> = {}, seed = 1): TestCluster {
    const cluster = new TestCluster(size, overrides, seed);
    cluster.start();
    cluster.untilReady();
    return cluster;
  }

  random(): number {
    return this.generator.next();
  }

  options(replica: number, overrides = this.replica(replica).overrides): EngineOptions {
    return {
      ...defaultEngineOptions,
      replica,
      initialMembers: this.replicas.map(({ id }) => ({ id, peerAddress: `r${id}:7420`, clientAddress: `r${id}:7410` })),
      form: true,
      ...this.overrides,
      ...overrides,
    };
  }

  /** Starts recording the highest numbers of frames and events sent in a single event loop callback. */
  trackPeakWork(): ClientWork {
    const peak: ClientWork = { frames: 0, events: 0 };
    const { clock, work } = this;
    const after = clock.after.bind(clock);
    clock.after = (delayMs, fire) =>
      after(delayMs, () => {
        const before = { ...work };
        fire();
        peak.frames = Math.max(peak.frames, work.frames - before.frames);
        peak.events = Math.max(peak.events, work.events - before.events);
      });
    return peak;
  }

  send(from: number, to: number, channel: PeerChannel, bytes: Uint8Array, sender = this.replica(from)): void {
    // A member may be configured before its process exists.
    const address = sender.peers.get(to);
    const receiver = [...this.replicas, ...this.duplicates].find(({ id, peerAddress }) => id === to && peerAddress === address);
    if (receiver === undefined) return;
    const { generation } = receiver;
    const { generation: senderGeneration } = sender;
    const incarnation = sender.engine?.incarnation ?? '';
    const isLost = (): boolean =>
      this.isCut(from, to) ||
      this.cut.has(`${from}-${to}-${channel}`) ||
      receiver.generation !== generation ||
      sender.generation !== senderGeneration;
    const count = (length: number): void => {
      if (channel !== 'control' && !isLost()) receiver.receivedBytes.set(from, (receiver.receivedBytes.get(from) ?? 0) + length);
    };
    const arrive = (): void => {
      if (!isLost()) receiver.whenAwake('messages', () => receiver.engine?.onPeerMessage(from, channel, bytes, incarnation));
    };
    const arriveAtOnce = (): void => {
      count(bytes.length);
      arrive();
    };
    const link = channel === 'control' ? undefined : this.links.get(`${from}-${to}`);
    if (this.holds.some((hold) => hold.channel === channel && (hold.from || from) === from && (hold.to || to) === to))
      this.held.push(arriveAtOnce);
    else if (link === undefined) this.clock.after(0.2, arriveAtOnce);
    else {
      for (let left = bytes.length; left > 0; left -= SEGMENT_BYTES) {
        const length = Math.min(left, SEGMENT_BYTES);
        link.busyUntilMs = Math.max(link.busyUntilMs, this.clock.nowMs) + length / link.bytesPerMs;
        this.clock.after(link.busyUntilMs - this.clock.nowMs, () => count(length));
      }
      this.clock.after(link.busyUntilMs - this.clock.nowMs, arrive);
    }
  }

  /** Limits the bandwidth of the append and snapshot channels in one direction. */
  throttle(from: number, to: number, bytesPerMs: number): void {
    this.links.set(`${from}-${to}`, { bytesPerMs, busyUntilMs: 0 });
  }

  /** Silently drops the messages of one channel in one direction. */
  cutChannel(from: number, to: number, channel: PeerChannel): void {
    this.cut.add(`${from}-${to}-${channel}`);
  }

  isCut(from: number, to: number): boolean {
    return this.cut.has(`${from}-${to}`);
  }

  /** Holds back messages on this channel until they are released. `from` and `to` select one sender and one receiver; 0 selects all. */
  hold(channel: PeerChannel, from = 0, to = 0): void {
    this.holds.push({ channel, from, to });
  }

  release(): void {
    this.holds = [];
    for (const arrive of this.held.splice(0)) this.clock.after(0.2, arrive);
  }

  partition(one: number, other: number): void {
    this.cut.add(`${one}-${other}`);
    this.cut.add(`${other}-${one}`);
  }

  heal(): void {
    this.cut.clear();
  }

  reset(peer: number): void {
    for (const replica of this.replicas) if (replica.id !== peer) replica.engine?.onPeerReset(peer);
  }

  replica(id: number): TestReplica {
    const found = this.replicas[id - 1];
    if (found === undefined) throw new Error(`no replica ${id}`);
    return found;
  }

  /**
   * Adds a replica that has an empty disk and knows the addresses of all existing replicas. The existing replicas learn of the new one when
   * they restart.
   */
  add(): TestReplica {
    const added = new TestReplica(this, this.replicas.length + 1);
    this.replicas.push(added);
    return added;
  }

  /** Replaces a stopped replica with one that has the same ID and an empty disk. Does not start it. */
  replaced(replica: TestReplica): TestReplica {
    const fresh = new TestReplica(this, replica.id);
    fresh.generation = replica.generation + 1;
    this.replicas[replica.id - 1] = fresh;
    return fresh;
  }

  /** Creates a second process with this replica's ID, an empty disk and another address. Does not start it. */
  duplicate(replica: TestReplica, peerAddress: string): TestReplica {
    const duplicate = new TestReplica(this, replica.id);
    duplicate.peerAddress = peerAddress;
    this.duplicates.push(duplicate);
    return duplicate;
  }

  /** Puts a replaced replica back, with its old disk. Does not start it. */
  putBack(replica: TestReplica): void {
    replica.generation = this.replica(replica.id).generation + 1;
    this.replicas[replica.id - 1] = replica;
  }

  start(): void {
    for (const replica of this.replicas) replica.start();
  }

  get leader(): TestReplica | undefined {
    return this.replicas.find(({ engine }) => engine?.status().role === 'leader' && engine.status().ready);
  }

  /** Waits for a leader, and returns its ID. */
  untilLeader(): number {
    this.clock.until(() => this.leader !== undefined);
    return this.leader?.id ?? 0;
  }

  untilReady(): void {
    this.clock.until(() => this.replicas.every(({ engine }) => engine === null || engine.status().ready));
  }

  /** Throws if any replica reported a fatal error. */
  assertHealthy(): void {
    const fatal = this.replicas.flatMap((replica) => replica.fatal);
    if (fatal.length > 0) throw new Error(fatal.join('\n'));
  }

  /** Waits until all running replicas have applied the same entries, and checks that their state checksums match. */
  untilConverged(): void {
    this.clock.until(() => {
      const states = this.replicas.flatMap(({ engine }) => (engine === null ? [] : [engine.status()]));
      return states.every((state) => state.appliedIndex === states[0]?.appliedIndex && state.appliedIndex === state.commitIndex);
    });
    const digests = new Set(this.replicas.flatMap(({ engine }) => (engine === null ? [] : [engine.status().digest])));
    if (digests.size !== 1) throw new Error(`digests differ: ${[...digests].join(' ')}`);
  }
}
