import { seededRandom } from '@grove/test-kit';
import type { ReplicaId } from '../types';
import { TestCluster, type ClusterSettings } from './cluster';

/** Returns the round-trip time between two replicas, in milliseconds. */
export type RoundTrips = (one: ReplicaId, other: ReplicaId) => number;

/** A message takes up to this fraction longer than half of its link's round trip. */
const JITTER = 0.05;
/** A disk sync takes between one and two times this long. */
const SYNC_MS = 1;

/** A cluster in which messages, connection resets and disk syncs take time. Each link delivers in order. */
export class DistantCluster extends TestCluster {
  /** Pending deliveries and syncs, ordered by time. */
  private readonly events: { readonly atMs: number; readonly fire: () => void }[] = [];
  private readonly lastArrivalMs = new Map<string, number>();
  private readonly jitter: () => number;

  constructor(
    private readonly roundTripMs: RoundTrips,
    settings: ClusterSettings,
  ) {
    super({ ...settings, instantDisk: false });
    this.jitter = seededRandom(1_000_000 + (settings.seed ?? 1));
    this.watch = ({ id }, effect) => {
      if (effect.type === 'persist') this.schedule(id, this.nowMs + SYNC_MS * (1 + this.jitter()), () => this.sync(id, 1));
    };
  }

  /** Runs the cluster until `isDone` returns true, or for `limitMs`. Returns the elapsed time. */
  run(limitMs: number, isDone = (): boolean => false): number {
    const startMs = this.nowMs;
    while (!isDone()) {
      for (const sent of this.queue.splice(0)) {
        if (!this.lose(sent)) this.transmit(sent.from, sent.to, () => this.receive(sent.to, sent.from, sent.message));
      }
      const replicas = [...this.replicas.values()];
      const eventMs = this.events[0]?.atMs ?? Infinity;
      const dueMs = Math.min(eventMs, ...replicas.map(({ raft }) => raft.nextDeadlineMs));
      this.nowMs = Math.max(this.nowMs, Math.min(dueMs, startMs + limitMs));
      if (dueMs > this.nowMs) break;
      if (eventMs <= this.nowMs) this.events.shift()?.fire();
      else for (const { id, raft } of replicas) if (raft.nextDeadlineMs <= this.nowMs) this.input(id, { type: 'tick' });
    }
    return this.nowMs - startMs;
  }

  /**
   * Elects a leader and stops it, with a connection reset (`crash`) or without (`freeze`). Returns the time until a new leader has committed
   * its first entry, and the number of terms that this took.
   */
  failOver(fault: 'crash' | 'freeze'): { ms: number; terms: number } {
    const hasLeader = (): boolean => this.leaders.some(({ raft }) => raft.ready);
    this.run(60_000, hasLeader);
    this.run(2_000 + 100 * this.jitter());
    const { id, raft } = this.leader;
    this.crash(id, false);
    if (fault === 'crash')
      for (const to of this.replicas.keys()) this.transmit(id, to, () => this.input(to, { type: 'peerReset', peer: id }));
    const ms = this.run(60_000, hasLeader);
    return { ms, terms: this.leader.raft.term - raft.term };
  }

  private transmit(from: ReplicaId, to: ReplicaId, arrive: () => void): void {
    const link = `${from}-${to}`;
    const delayMs = (this.roundTripMs(from, to) / 2) * (1 + JITTER * this.jitter());
    const atMs = Math.max(this.nowMs + delayMs, this.lastArrivalMs.get(link) ?? 0);
    this.lastArrivalMs.set(link, atMs);
    this.schedule(to, atMs, arrive);
  }

  /** Schedules an event at a replica. The event is dropped if the replica is down by then. */
  private schedule(id: ReplicaId, atMs: number, fire: () => void): void {
    let position = this.events.length;
    while ((this.events[position - 1]?.atMs ?? 0) > atMs) position -= 1;
    this.events.splice(position, 0, { atMs, fire: () => this.replicas.has(id) && fire() });
  }
}
