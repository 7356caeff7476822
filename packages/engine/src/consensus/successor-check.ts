import type { ReplicaId } from '@grove/raft';
import { encodeAppend, encodeControl } from '@grove/wire';
import type { Context } from '../context';

/** A successor's links must be this many times as fast as the leader's. */
const SPEEDUP_MIN = 3;
const PADDING_BYTES_MAX = 1024 * 1024;
/** A check with more padding than this competes with the log, so it is repeated only after ten times its duration. */
const CHEAP_BYTES_MAX = 8 * 1024;
const RETRY_DURATIONS = 10;
/** An unanswered check is repeated only after this time, because its late replies would pass for prompt replies to the next one. */
const RETRY_MS = 10_000;
/** A probe that has its recipient's ID only asks for a reply. With the sender's ID, it would report an empty data directory. */
const EMPTY_PROBE = { type: 'probe', incarnation: '', peerAddress: '', clientAddress: '', proof: 0, featureLevel: 0 } as const;

interface Check {
  readonly term: number;
  readonly sinceMs: number;
  readonly isCheap: boolean;
  readonly replied: ReplicaId[];
  /** The followers that have replied and whose disks work. */
  readonly healthy: ReplicaId[];
  /** The followers that have replied on the control connection, which votes and heartbeats need. */
  readonly reached: ReplicaId[];
  onPassed(): void;
}

/**
 * Tests whether this follower would do better than a leader that has asked for a successor. If most links or disks are slow, an election
 * would only add to the delay. The test forwards padding to the other followers, which reject it at once and report a slow disk. It
 * also probes their control connections.
 */
export class SuccessorCheck {
  private running: Check | null = null;
  private retry = { term: 0, untilMs: 0 };
  private slowDiskUntilMs = -Infinity;
  private readonly limitMs = this.context.options.electionTimeoutMsMin;

  constructor(private readonly context: Context) {}

  /** True if this replica's disk would hold up an election. */
  get isDiskSlow(): boolean {
    return this.context.raft.diskWaitingMs >= this.limitMs || this.context.nowMs() < this.slowDiskUntilMs;
  }

  onDiskWrite(durationMs: number, nowMs: number): void {
    // The next write needs up to an election timeout to show that it is slow too.
    this.slowDiskUntilMs = durationMs >= this.limitMs ? nowMs + 2 * this.limitMs : -Infinity;
  }

  /** Calls `onPassed` if a quorum without the leader has working disks and is reachable at several times the leader's rate. */
  start(leaderBytesPerSecond: number, onPassed: () => void): void {
    const { raft, transport } = this.context;
    const nowMs = this.context.nowMs();
    const bytes = Math.min(PADDING_BYTES_MAX, Math.ceil((SPEEDUP_MIN * leaderBytesPerSecond * this.limitMs) / 1_000));
    if (this.retry.term === raft.term && nowMs < this.retry.untilMs) return;
    this.retry = { term: raft.term, untilMs: nowMs + RETRY_MS };
    this.running = { term: raft.term, sinceMs: nowMs, isCheap: bytes <= CHEAP_BYTES_MAX, replied: [], healthy: [], reached: [], onPassed };
    const message = encodeAppend({ type: 'forward', term: raft.term, group: new Uint8Array(bytes + 1) });
    for (const { id, voter } of raft.config.members) {
      if (!voter || id === this.context.replica || id === raft.leader) continue;
      transport.send(id, 'control', encodeControl({ ...EMPTY_PROBE, replica: id }));
      transport.send(id, 'append', message);
    }
  }

  onRejected(from: ReplicaId, isDiskSlow: boolean): void {
    const { running } = this;
    const { raft } = this.context;
    if (running?.term !== raft.term) return;
    running.replied.push(from);
    if (!isDiskSlow) running.healthy.push(from);
    if (!raft.isQuorumWith(running.replied)) return;
    const durationMs = this.context.nowMs() - running.sinceMs;
    this.retry.untilMs = running.isCheap ? 0 : Math.min(this.retry.untilMs, running.sinceMs + RETRY_DURATIONS * durationMs);
    this.finishIfQuorum(running);
  }

  onProbeReply(from: ReplicaId): void {
    const { running } = this;
    if (running?.term !== this.context.raft.term) return;
    running.reached.push(from);
    this.finishIfQuorum(running);
  }

  private finishIfQuorum(check: Check): void {
    if (!this.context.raft.isQuorumWith(check.healthy.filter((id) => check.reached.includes(id)))) return;
    this.running = null;
    if (this.context.nowMs() - check.sinceMs <= this.limitMs) check.onPassed();
  }
}
