import type { GroveCluster } from '../cluster/grove-cluster';
import { Holds } from './holds';

const POLL_MS = 50;
/** Delay before a replica that exited by itself is restarted. */
const RESTART_DELAY_MS = 1_000;
const LOG_END_LENGTH = 600;
/** Fatal errors that indicate a bug, whatever happened to the disk. */
const NEVER_EXPECTED = /^abort: |uncaught exception|unhandled rejection|invariant violated|diverged/;

type Processes = Pick<
  GroveCluster,
  'ids' | 'isRunning' | 'startReplica' | 'kill' | 'pause' | 'resume' | 'readLog' | 'allowExit' | 'unexpectedExit'
>;

/**
 * Owns the replica processes, so that overlapping faults compose: a replica runs unless some fault keeps it down or paused. Like a process
 * supervisor, it restarts a replica that exits. It reports every exit that no fault explains.
 */
export class Supervisor {
  private readonly down = new Holds<number>();
  private readonly paused = new Holds<number>((id, isPaused) => (isPaused ? this.cluster.pause(id) : this.cluster.resume(id)));
  private readonly allowances = new Holds<number>();
  /** Replicas whose current process has run while an exit was allowed. It may notice the cause only later. */
  private readonly mayExit = new Set<number>();
  /** For each replica that is known to be stopped, the earliest time for its restart. */
  private readonly restartAtMs = new Map<number, number>();
  private readonly stops = new Map<number, number>();
  private readonly timer = setInterval(() => this.poll(), POLL_MS);

  /** All replicas must have been started. */
  constructor(
    private readonly cluster: Processes,
    private readonly report: (violation: string) => void,
  ) {}

  /** Kills replicas with SIGKILL, all at once. They stay down until the returned function is called. */
  async kill(ids: readonly number[]): Promise<() => void> {
    this.noticeExits();
    const release = this.down.acquire(ids);
    for (const id of ids) this.noteStop(id, 0);
    await Promise.all(ids.map((id) => this.cluster.kill(id)));
    return release;
  }

  /** Pauses replicas with SIGSTOP until the returned function is called. */
  pause(ids: readonly number[]): () => void {
    return this.paused.acquire(ids);
  }

  /** Allows replicas to exit because of their disks or their removal, until the returned function is called. */
  allowExit(ids: readonly number[]): () => void {
    for (const id of ids) this.permitExit(id);
    return this.allowances.acquire(ids);
  }

  /** Returns a function that tells whether the replica has exited or was killed since this call. */
  watchStop(id: number): () => boolean {
    const before = this.stops.get(id);
    return () => this.stops.get(id) !== before;
  }

  close(): void {
    clearInterval(this.timer);
    this.noticeExits();
  }

  private poll(): void {
    this.noticeExits();
    for (const [id, atMs] of this.restartAtMs) {
      if (this.down.has(id) || performance.now() < atMs) continue;
      this.restartAtMs.delete(id);
      this.mayExit.delete(id);
      this.cluster.startReplica(id);
      if (this.allowances.has(id)) this.permitExit(id);
      if (this.paused.has(id)) this.cluster.pause(id);
    }
  }

  private noticeExits(): void {
    for (const id of this.cluster.ids) {
      if (this.cluster.isRunning(id) || this.restartAtMs.has(id)) continue;
      this.noteStop(id, performance.now() + RESTART_DELAY_MS);
      const log = this.cluster.readLog(id);
      const lines = log.slice(log.lastIndexOf('"message":"starting"') + 1).trimEnd();
      const fatal = /^(.*fatal|abort): .*$/m.exec(lines)?.[0] ?? `its log ends with: ${lines.slice(-LOG_END_LENGTH)}`;
      if (!this.mayExit.has(id) || NEVER_EXPECTED.test(fatal))
        this.report(`unexpected exit: ${this.cluster.unexpectedExit(id) ?? `replica ${id}: ${fatal}`}`);
      // The round reports this exit as a violation, so closing the cluster need not.
      this.cluster.allowExit(id);
    }
  }

  private permitExit(id: number): void {
    this.mayExit.add(id);
    this.cluster.allowExit(id);
  }

  private noteStop(id: number, restartAtMs: number): void {
    this.restartAtMs.set(id, restartAtMs);
    this.stops.set(id, (this.stops.get(id) ?? 0) + 1);
  }
}
