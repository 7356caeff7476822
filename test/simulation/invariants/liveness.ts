import type { SessionCredentials } from '@grove/engine';
import type { SeededRandom } from '@grove/test-kit';
import { ErrorCode, encodeOperation } from '@grove/wire';
import { decodeAnswer } from '../clients/unary-response';
import { Phase, type EventQueue } from '../environment/event-queue';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { Timeouts } from '../settings';
import type { Report } from '../violation';

const PROBE_EVERY_MS = 250;
const NO_BYTES = new Uint8Array(0);
const CALLER = { identities: ['ip:10.0.3.1'] };
/** A write to a znode that does not exist. It fails with NONODE only after it has been committed and applied. */
const PROBE_WRITE = {
  operation: encodeOperation({ type: 'setData', path: '/probe', data: NO_BYTES, version: null }),
  sessionId: 0,
  sessionSecret: NO_BYTES,
  linearizable: false,
  minZxid: 0,
  caller: CALLER,
};

/** Returns the longest time for which a healthy majority may commit none of its clients' writes. */
function writeBoundMs({ electionTimeoutMsMax, persistStallMs }: Timeouts): number {
  return 6 * electionTimeoutMsMax + persistStallMs + 2_000;
}

/** Returns the longest time under a working leader for which a session may outlive its last request. */
function expiryBoundMs(sessionTimeoutMs: number): number {
  return 4 * sessionTimeoutMs + 1_000;
}

export interface LivenessDeps {
  readonly queue: EventQueue;
  readonly random: SeededRandom;
  readonly timeouts: Timeouts;
  readonly replicas: readonly SimulatedReplica[];
  /** The replicas that stay healthy and connected to each other. */
  readonly healthy: readonly SimulatedReplica[];
  readonly report: Report;
  hasExpired(sessionId: number): boolean;
  describe(): string;
}

/**
 * Checks liveness while faults continue. One client writes through the healthy replicas. Another opens a session, renews it at any
 * replica, and dies.
 */
export class Liveness {
  private isStopped = false;
  private lastCommitMs: number;
  private isOpening = false;
  /** `deadMs` is the time since the session's last request during which writes were committed promptly. */
  private session: { readonly id: number; deadMs: number } | null = null;

  constructor(
    private readonly deps: LivenessDeps,
    private readonly sessionTimeoutMs: number,
  ) {
    this.lastCommitMs = deps.queue.nowMs;
    this.probe(0);
  }

  get hasSessionExpired(): boolean {
    return this.session !== null && this.deps.hasExpired(this.session.id);
  }

  stop(): void {
    this.isStopped = true;
  }

  private probe(round: number): void {
    if (this.isStopped) return;
    const { queue, healthy } = this.deps;
    const sentMs = queue.nowMs;
    this.checkBounds();
    const process = healthy[round % healthy.length]?.process ?? null;
    queue.after(0, process, Phase.io, () => {
      process?.engine?.call(PROBE_WRITE, (bytes) => {
        if (decodeAnswer(bytes).code !== ErrorCode.NONODE) return;
        this.lastCommitMs = queue.nowMs;
        if (this.session !== null && queue.nowMs - sentMs < PROBE_EVERY_MS) this.session.deadMs += PROBE_EVERY_MS;
      });
      if (this.session !== null || (this.isOpening && round % 8 !== 0)) return;
      this.isOpening = true;
      process?.engine?.openSession(this.sessionTimeoutMs, (result) => result.ok && this.onOpened(result.value), CALLER);
    });
    queue.after(PROBE_EVERY_MS, null, Phase.io, () => this.probe(round + 1));
  }

  private onOpened(credentials: SessionCredentials): void {
    if (this.session !== null) return;
    const { queue, random, replicas } = this.deps;
    const session = { id: credentials.sessionId, deadMs: 0 };
    this.session = session;
    const { process } = random.pick(replicas);
    queue.after(random.between(0, this.sessionTimeoutMs / 3), process, Phase.io, () => {
      session.deadMs = 0;
      process?.engine?.keepAlive(credentials, () => {});
    });
  }

  private checkBounds(): void {
    const { session, sessionTimeoutMs, deps } = this;
    const { queue, timeouts, report } = deps;
    const describe = (): string => `although r${deps.healthy.map(({ id }) => id).join(', r')} are healthy: ${deps.describe()}`;
    if (queue.nowMs - this.lastCommitMs > writeBoundMs(timeouts))
      report('write liveness', `no write has been committed for ${writeBoundMs(timeouts)} ms, ${describe()}`);
    const boundMs = expiryBoundMs(sessionTimeoutMs);
    if (session !== null && !this.hasSessionExpired && session.deadMs > boundMs)
      report('expiry liveness', `session ${session.id} (timeout ${sessionTimeoutMs} ms) has been dead for ${boundMs} ms, ${describe()}`);
  }
}
