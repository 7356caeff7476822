import type { Clock, EngineApi, EngineOptions, EnginePorts, EngineStatus, Host, PeerEvents, PeerIdentity } from '@grove/engine';
import { Phase, isSimulatedEvent, type EventQueue } from './event-queue';
import type { ReplicaClockPlan } from '../plan';
import type { SeededRandom } from '@grove/test-kit';
import { StorePort, TailMarkerPort, type SimulatedDisk } from './simulated-disk';
import { JournalPort } from './simulated-journal';
import type { NetworkProcess, SimulatedNetwork } from './simulated-network';

/**
 * This error is thrown through the engine's call stack to simulate a process crash in the middle of an event loop iteration. None of the
 * process's code runs afterwards.
 */
const PROCESS_ENDED = new Error('the simulated process has ended');

/** The wall clock time at the start of a run. */
export const WALL_START_MS = 1_700_000_000_000;

export type EngineFactory = (options: EngineOptions, ports: EnginePorts) => EngineApi;

/** Observes a replica's lifecycle and status. */
export interface ReplicaListener {
  onStarted(replica: SimulatedReplica): void;
  onEnded(replica: SimulatedReplica, reason: string): void;
  /** Called after an event loop iteration that changed the applied index, the commit index or the role. */
  onStatus(replica: SimulatedReplica, status: EngineStatus): void;
  /** Called when the engine exits with a fatal error. */
  onFatal(replica: SimulatedReplica, reason: string, error: Error | null): void;
  /** Called when the engine throws, which is always a bug. */
  onThrown(replica: SimulatedReplica, error: unknown): void;
  onLog(replica: SimulatedReplica, level: string, message: string, fields: string): void;
}

/** The second for which a replica treats requests as delayed by its pause, with a margin for its periodic tasks. */
const BACKLOG_MS = 1_200;

/** One run of a replica's process, from start to exit, with its event loop, clock and engine. */
export class ReplicaProcess implements NetworkProcess {
  alive = true;
  pausedUntilMs = 0;
  engine: EngineApi | null = null;
  /** Number of I/O operations (calls to `effect`) that remain before the process crashes, or null if no crash is scheduled. */
  endsAfterEffects: number | null = null;
  effectsThisTick = 0;
  /** The applied index at the last invariant check. */
  appliedIndex = 0;
  indexBeforePause = 0;
  pausedSinceMs = Infinity;
  /** Whether the invariants must be checked after this event loop iteration. */
  dirty = false;
  isListening = false;
  featureLevelMin = 0;

  constructor(
    readonly id: number,
    readonly address: string,
    /** Unique name of this process. */
    private readonly name: string,
    private readonly replica: SimulatedReplica,
  ) {}

  get peerEvents(): PeerEvents | null {
    return this.engine;
  }

  get incarnation(): string {
    return this.engine?.incarnation ?? '';
  }

  get identity(): PeerIdentity {
    const lineage = this.engine?.lineage ?? null;
    const clusterIdentity = this.engine?.clusterIdentity;
    const dataDirProgress = this.engine?.dataDirProgress ?? null;
    const { incarnation, name: process, featureLevelMin } = this;
    return { incarnation, process, dataDirProgress, lineage, featureLevelMin, ...(clusterIdentity !== undefined && { clusterIdentity }) };
  }

  get isOnSeparateMachine(): boolean {
    return this.replica.isOnSeparateMachine;
  }

  /** Returns the applied index or, while the process may still be reading what arrived during a pause, the index before that pause. */
  settledIndex(nowMs: number): number {
    return nowMs < this.pausedUntilMs + BACKLOG_MS ? this.indexBeforePause : this.appliedIndex;
  }

  /** Returns when the pause began whose backlog the process may still be reading, or Infinity if there is none. */
  pauseStartMs(nowMs: number): number {
    return nowMs < this.pausedUntilMs + BACKLOG_MS ? this.pausedSinceMs : Infinity;
  }

  run(action: () => void): void {
    this.effectsThisTick = 0;
    try {
      action();
    } catch (error) {
      if (error === PROCESS_ENDED) this.replica.onTickBroken(this);
      else this.replica.onThrown(this, error);
    }
    if (this.alive && this.dirty) {
      this.dirty = false;
      this.replica.onTickEnded(this);
    }
  }

  /** Called before every simulated I/O operation. Throws if the process has crashed or is due to crash. */
  readonly effect = (): void => {
    if (!this.alive) throw PROCESS_ENDED;
    if (this.endsAfterEffects !== null) {
      if (this.endsAfterEffects === 0) throw PROCESS_ENDED;
      this.endsAfterEffects--;
    }
    this.effectsThisTick++;
  };

  end(): never {
    this.alive = false;
    throw PROCESS_ENDED;
  }
}

/** A replica across restarts: one disk, used by a succession of processes. */
export class SimulatedReplica {
  process: ReplicaProcess | null = null;
  crashesBetweenEffects = 0;
  starts = 0;
  /** The peer address on which the next process will listen. */
  peerAddress: string;
  /** Whether the replica runs on a separate machine that partitions do not affect. */
  isOnSeparateMachine = false;
  /** An injected error that is added to the replica's wall clock, in milliseconds. It persists across restarts. */
  clockErrorMs = 0;
  private readonly random: SeededRandom;

  constructor(
    readonly id: number,
    readonly disk: SimulatedDisk,
    private readonly queue: EventQueue,
    private readonly network: SimulatedNetwork,
    random: SeededRandom,
    private readonly clockPlan: ReplicaClockPlan,
    /** Returns the engine options. It is called at each start, because peer addresses may have changed. */
    private readonly options: () => EngineOptions,
    private readonly makeEngine: EngineFactory,
    private readonly listener: ReplicaListener,
  ) {
    this.random = random;
    this.peerAddress = `r${id}:7420`;
  }

  get alive(): boolean {
    return this.process !== null;
  }

  get status(): EngineStatus | null {
    return this.process?.engine?.status() ?? null;
  }

  start(): void {
    if (this.process !== null) return;
    this.starts++;
    const process = new ReplicaProcess(this.id, this.peerAddress, `${this.peerAddress} ${this.starts}`, this);
    this.process = process;
    this.network.join(process);
    this.listener.onStarted(this);
    const options = this.options();
    process.featureLevelMin = options.featureLevelMin;
    const engine = this.makeEngine(options, this.portsOf(process));
    this.queue.after(0, process, Phase.io, () => {
      process.engine = engine;
      engine.start((error) => {
        process.dirty = true;
        process.isListening = true;
        if (error !== null) {
          this.listener.onFatal(this, 'start failed', error);
          process.end();
        }
      });
    });
  }

  /** Starts a process that accesses the disk without an engine. Call `crash` to end it. */
  work(run: (ports: EnginePorts) => void): void {
    this.starts++;
    const process = new ReplicaProcess(this.id, this.peerAddress, `${this.peerAddress} ${this.starts}`, this);
    this.process = process;
    this.queue.after(0, process, Phase.io, () => run(this.portsOf(process)));
  }

  /** Crashes the process between two event loop iterations. */
  crash(reason: string, powerLoss: boolean): void {
    const { process } = this;
    if (process === null) return;
    process.alive = false;
    this.process = null;
    this.network.leave(process);
    this.disk.crash(powerLoss);
    this.listener.onEnded(this, reason);
  }

  pause(durationMs: number): void {
    const { process, queue } = this;
    if (process === null) return;
    process.indexBeforePause = process.settledIndex(queue.nowMs);
    process.pausedSinceMs = Math.min(process.pauseStartMs(queue.nowMs), queue.nowMs);
    process.pausedUntilMs = Math.max(process.pausedUntilMs, queue.nowMs + durationMs);
  }

  /** Starts a graceful shutdown, as on SIGTERM. Calls `done` after the process has exited. */
  stopGracefully(done: () => void): void {
    const { process } = this;
    this.queue.after(0, process, Phase.io, () => {
      process?.engine?.stop(() => {
        this.queue.after(0, null, Phase.io, () => {
          if (this.process !== process) return;
          this.crash('stopped', false);
          done();
        });
      });
    });
  }

  onTickBroken(process: ReplicaProcess): void {
    if (this.process !== process) return;
    if (process.alive && process.effectsThisTick > 0) this.crashesBetweenEffects++;
    this.crash(
      process.alive ? `crash after ${process.effectsThisTick} effects in one event loop iteration` : 'exited',
      process.alive && this.random.chance(0.5),
    );
  }

  onThrown(process: ReplicaProcess, error: unknown): void {
    if (this.process !== process) return;
    this.crash('uncaught exception in the engine', false);
    this.listener.onThrown(this, error);
  }

  onTickEnded(process: ReplicaProcess): void {
    if (this.process === process && process.engine !== null) this.listener.onStatus(this, process.engine.status());
  }

  private portsOf(process: ReplicaProcess): EnginePorts {
    const { disk } = this;
    return {
      clock: this.clockOf(process),
      random: { next: () => this.random.next(), bytes: (length) => this.random.bytes(length) },
      transport: this.network.portOf(process, process.effect),
      log: new StorePort(disk.log, process, process.effect),
      snapshots: new StorePort(disk.snapshots, process, process.effect),
      tailMarker: new TailMarkerPort(disk.tailMarker, process, process.effect),
      ...(disk.journal === null ? {} : { journal: new JournalPort(disk.journal, process, process.effect) }),
      host: this.hostOf(process),
    };
  }

  private clockOf(process: ReplicaProcess): Clock {
    const { queue, clockPlan } = this;
    // A monotonic clock has an arbitrary origin, which changes on each restart.
    const startMs = queue.nowMs;
    const baseMs = this.random.between(0, 1e6);
    return {
      nowMs: () => baseMs + (queue.nowMs - startMs) * clockPlan.rate,
      wallMs: () => Math.floor(WALL_START_MS + clockPlan.wallOffsetMs + this.clockErrorMs + queue.nowMs * clockPlan.rate),
      setTimer: (delayMs, fire) => queue.after(delayMs / clockPlan.rate, process, Phase.timer, fire),
      clearTimer: (timer) => {
        if (isSimulatedEvent(timer)) timer.cancelled = true;
      },
      defer: (fire) => void queue.after(0, process, Phase.check, fire),
    };
  }

  private hostOf(process: ReplicaProcess): Host {
    const dirty = (): void => {
      process.dirty = true;
    };
    const noop = (): void => {};
    return {
      fatal: (reason, error) => {
        // If the engine caught the simulated crash and reported it as a fatal error, rethrow the error so that it unwinds the rest of the
        // stack.
        if (error === PROCESS_ENDED) throw PROCESS_ENDED;
        this.listener.onFatal(this, reason, error);
        process.end();
      },
      log: (level, message, fields) => {
        process.dirty = true;
        this.listener.onLog(this, level, message, fields === undefined ? '' : JSON.stringify(fields));
      },
      observe: {
        reads: noop,
        writesReceived: noop,
        writesAnswered: noop,
        proposed: noop,
        fsync: noop,
        watchEvents: noop,
        applied: dirty,
        leaderChanged: dirty,
        snapshot: dirty,
        sessionsExpired: dirty,
        digestDiffered: dirty,
        slowRequest: () => undefined,
      },
    };
  }
}
