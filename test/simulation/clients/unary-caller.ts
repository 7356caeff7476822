import type { SessionCredentials, UnaryCall } from '@grove/engine';
import { ErrorCode, REQUEST_ID_FORGOTTEN, encodeOperation, isWrite, type Operation } from '@grove/wire';
import { decodeAnswer } from './unary-response';
import type { ClientListener } from './client-listener';
import { ClientRoutes } from '../environment/client-routes';
import { Phase, type EventQueue } from '../environment/event-queue';
import { bytesOf, textOf, type History, type RequestRecord } from '../history';
import { isInIdlePeriod, type IdlePeriod } from '../plan';
import { nextPageOf } from './page-chain';
import type { SeededRandom } from '@grove/test-kit';
import type { ReplicaProcess, SimulatedReplica } from '../environment/simulated-replica';
import type { Trace } from '../trace';
import { USERS, digestOf, type Workload } from './workload';

const ATTEMPT_MS_MAX = 3_000;
/** A replica that was paused for longer than this treats the requests in its sockets as delayed. The margin is for clock drift. */
const DETECTED_PAUSE_MS = 2_100;
const REQUEST_ID_BYTES = 16;
/** Error codes for an attempt that had an unknown outcome or no effect. A call that has a request ID can be retried after these errors. */
const UNDECIDED: readonly number[] = [
  ErrorCode.OUTCOMEUNKNOWN,
  ErrorCode.CONNECTIONLOSS,
  ErrorCode.OPERATIONTIMEOUT,
  ErrorCode.THROTTLEDOP,
];

export interface CallerPlan {
  readonly callMs: number;
  readonly idlePeriod: IdlePeriod | null;
  readonly delayMsMax: number;
  readonly sessionTimeoutMs: number;
}

interface Session extends SessionCredentials {
  readonly timeoutMs: number;
  /** The time until which the caller may rely on the session: two thirds of the timeout after the last confirmation. */
  trustedUntilMs: number;
}

/**
 * A client that makes unary calls, with and without a session (from OpenSession) and with and without request IDs. Each attempt goes to a
 * random replica, and responses can be lost. A call with a request ID is retried, often while the first attempt is still in flight.
 */
export class UnaryCaller {
  readonly name: string;
  readonly routes = new ClientRoutes();
  /** The replica that the caller last called, or 0. */
  replicaId = 0;
  private readonly address: string;
  private session: Session | null = null;
  private finishing = false;
  private open = 0;

  constructor(
    number: number,
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly plan: CallerPlan,
    private readonly workload: Workload,
    private readonly history: History,
    private readonly replicas: readonly SimulatedReplica[],
    private readonly listener: ClientListener,
    private readonly trace: Trace,
  ) {
    this.name = `u${number}`;
    this.address = `ip:10.0.1.${number}`;
  }

  get unanswered(): number {
    return this.open;
  }

  /** ID of the session that the caller may currently rely on, or 0 if there is no such session. */
  get trustedSession(): number {
    return this.session !== null && this.queue.nowMs < this.session.trustedUntilMs ? this.session.sessionId : 0;
  }

  get finished(): boolean {
    return this.finishing && this.open === 0;
  }

  start(): void {
    this.openSession();
    this.keepAlive();
    this.thinkLater();
  }

  finish(): void {
    this.finishing = true;
  }

  private thinkLater(): void {
    this.queue.after(this.random.exponential(this.plan.callMs), null, Phase.io, () => {
      if (this.finishing) return;
      if (!isInIdlePeriod(this.plan.idlePeriod, this.queue.nowMs)) this.sendRandomCall();
      this.thinkLater();
    });
  }

  private sendRandomCall(): void {
    const { random } = this;
    const session = random.chance(0.4) ? this.session : null;
    this.send(random.chance(0.6) ? this.writeFor(session) : this.workload.plainRead(), session);
    if (random.chance(0.01) && this.session !== null) this.close(this.session);
  }

  /** Closes the session but keeps sending requests in it. Those later requests must have no effect. */
  private close(session: Session): void {
    const { sessionId } = session;
    this.send(this.workload.ephemeral(), session);
    const replica = this.pickReplica();
    this.reach(replica, sessionId, (process) => {
      process.engine?.closeSession(session, (result) => {
        process.effect();
        const outcome = result.ok ? { code: 0, zxid: result.value.zxid } : { code: result.code, zxid: 0 };
        this.queue.after(this.delayMs(replica), null, Phase.io, () => {
          this.history.closes.push({ client: this.name, sessionId, ...outcome });
          if (!result.ok) return;
          if (!this.finishing) this.send(this.workload.ephemeral(), session);
          this.lost(sessionId);
        });
      });
    });
    this.send(this.workload.ephemeral(), session);
  }

  private send(operation: Operation, session: Session | null, previousPage: RequestRecord | null = null): void {
    const { random } = this;
    const withId = random.chance(0.6);
    const name = random.chance(0.4) ? random.pick(USERS) : null;
    const write = isWrite(operation.type);
    const record: RequestRecord = {
      client: this.name,
      sessionId: session?.sessionId ?? 0,
      sequence: 0,
      requestId: write && withId ? textOf(random.bytes(REQUEST_ID_BYTES)) : '',
      isWrite: write,
      operation,
      identities: name === null ? [this.address] : [this.address, digestOf(name)],
      linearizable: !write && random.chance(0.3),
      minZxid: !write && random.chance(0.2) ? this.history.answeredWriteZxidMax : 0,
      sentMs: this.queue.nowMs,
      floorZxid: this.history.answeredWriteZxidMax,
      ...(write && withId && random.chance(0.5) && { zxidBeforeFirstAttempt: this.history.answeredWriteZxidMax }),
      previousPage,
      answer: null,
      repeats: [],
      arrivals: [],
      abandoned: false,
    };
    const call: UnaryCall = {
      operation: encodeOperation(operation),
      sessionId: record.sessionId,
      sessionSecret: session?.sessionSecret ?? new Uint8Array(0),
      linearizable: record.linearizable,
      minZxid: record.minZxid,
      caller: { identities: [this.address] },
      ...(name !== null && { credentials: [{ scheme: 'digest', credential: bytesOf(`${name}:secret`) }] }),
      ...(record.requestId !== '' && { requestId: bytesOf(record.requestId), zxidBeforeFirstAttempt: record.zxidBeforeFirstAttempt ?? 0 }),
    };
    this.history.requests.push(record);
    this.open++;
    this.attempt(record, call);
    // Retry early, like a client that has timed out. The first attempt may still succeed.
    if (record.requestId !== '' && random.chance(0.4)) {
      this.queue.after(random.between(0, 200), null, Phase.io, () => this.attempt(record, call, true));
    }
  }

  private writeFor(session: Session | null): Operation {
    for (;;) {
      const operation = session === null ? this.workload.plainWrite() : this.workload.next();
      if (isWrite(operation.type)) return operation;
    }
  }

  /** Sends one attempt of a call. If `extra` is true, the attempt runs concurrently with another attempt and is not retried if it fails. */
  private attempt(record: RequestRecord, call: UnaryCall, extra = false): void {
    const { queue, random } = this;
    const replica = this.pickReplica();
    let settled = false;
    const settle = (code: number, done: () => void): void => {
      if (settled) return;
      settled = true;
      if (code === 0) done();
      else if (!extra) this.failed(record, call, code);
    };
    queue.after(ATTEMPT_MS_MAX, null, Phase.io, () => settle(ErrorCode.CONNECTIONLOSS, () => undefined));
    this.reach(replica, record.sessionId, (process, arrivalZxid) => {
      if (record.requestId !== '')
        record.arrivals.push({
          replica: replica.id,
          zxid: arrivalZxid,
          replicaZxid: process.settledIndex(queue.nowMs),
          pauseStartMs: process.pauseStartMs(queue.nowMs),
        });
      process.engine?.call(call, (bytes) => {
        process.effect();
        const response = decodeAnswer(bytes);
        if (!UNDECIDED.includes(response.code)) this.listener.onStateExposed(replica, process, response.zxid);
        queue.after(this.delayMs(replica), null, Phase.io, () => {
          if (response.message === REQUEST_ID_FORGOTTEN)
            this.history.refusals.push({ request: record, zxid: this.listener.committedZxid() });
          if (random.chance(0.03)) return;
          // This refusal is stored under the request ID, so a retry would only return it again.
          if (response.message === REQUEST_ID_FORGOTTEN) this.giveUp(record);
          settle(UNDECIDED.includes(response.code) ? response.code : 0, () => this.recordResponse(record, replica, response));
        });
      });
    });
  }

  private recordResponse(record: RequestRecord, replica: SimulatedReplica, response: ReturnType<typeof decodeAnswer>): void {
    const { zxid, code, result } = response;
    if (this.trace.enabled) this.trace.add(this.name, `← r${replica.id} ${record.operation.type}: ${code} at ${zxid}`);
    const known = record.answer;
    if (record.abandoned) return;
    if (known === null) {
      this.open--;
      if (code === ErrorCode.SESSIONEXPIRED && record.sessionId !== 0) {
        record.abandoned = true;
        this.lost(record.sessionId);
        return;
      }
      this.history.unaryAnswered++;
      this.history.answered(record, { zxid, code, result, atMs: this.queue.nowMs });
      const next = this.finishing ? null : nextPageOf(record);
      if (next !== null) this.send(next, this.session?.sessionId === record.sessionId ? this.session : null, record);
      return;
    }
    this.history.unaryRepeated++;
    // A retry may get SESSIONEXPIRED instead of the original result, because the server checks whether the session has ended before it
    // looks up the request ID.
    if (code === ErrorCode.SESSIONEXPIRED && record.sessionId !== 0) return;
    record.repeats.push({ zxid, code, result, atMs: this.queue.nowMs });
  }

  private failed(record: RequestRecord, call: UnaryCall, code: number): void {
    if (this.trace.enabled) this.trace.add(this.name, `${record.operation.type}: ${code}`);
    if (record.answer !== null || record.abandoned) return;
    const repeatable = !record.isWrite || record.requestId !== '' || code === ErrorCode.THROTTLEDOP;
    if (repeatable) {
      this.queue.after(this.random.between(20, 300), null, Phase.io, () => this.attempt(record, call));
      return;
    }
    this.giveUp(record);
  }

  private giveUp(record: RequestRecord): void {
    if (record.answer !== null || record.abandoned) return;
    record.abandoned = true;
    this.open--;
  }

  private lost(sessionId: number): void {
    if (this.session?.sessionId !== sessionId) return;
    this.session = null;
    this.history.sessionsLost++;
    this.openSession();
  }

  private openSession(): void {
    const replica = this.pickReplica();
    const sentMs = this.queue.nowMs;
    let settled = false;
    const again = (): void => {
      if (settled) return;
      settled = true;
      this.queue.after(200, null, Phase.io, () => this.openSession());
    };
    this.queue.after(ATTEMPT_MS_MAX, null, Phase.io, again);
    this.reach(replica, 0, (process) => {
      process.engine?.openSession(
        this.plan.sessionTimeoutMs,
        (result) => {
          process.effect();
          if (result.ok) this.listener.onStateExposed(replica, process, result.value.zxid);
          this.queue.after(this.delayMs(replica), null, Phase.io, () => {
            // Ignore a response that arrives after the caller has given up. The session that the call opened is orphaned and will expire.
            if (settled) return;
            if (!result.ok) {
              again();
              return;
            }
            settled = true;
            const { sessionId, sessionSecret, timeoutMs } = result.value;
            this.session = { sessionId, sessionSecret, timeoutMs, trustedUntilMs: sentMs + (2 * timeoutMs) / 3 };
            this.history.sessionsOpened++;
          });
        },
        { identities: [this.address] },
      );
    });
  }

  private keepAlive(): void {
    this.queue.after(this.plan.sessionTimeoutMs / 5, null, Phase.timer, () => {
      this.keepAlive();
      const { session } = this;
      if (session === null) return;
      const replica = this.pickReplica();
      const sentMs = this.queue.nowMs;
      this.reach(replica, session.sessionId, (process) => {
        process.engine?.keepAlive(session, (result) => {
          process.effect();
          this.queue.after(this.delayMs(replica), null, Phase.io, () => {
            if (result.ok) {
              const confirmedMs = sentMs - result.value.confirmedMsAgo;
              session.trustedUntilMs = Math.max(session.trustedUntilMs, confirmedMs + (2 * session.timeoutMs) / 3);
            } else if (result.code === ErrorCode.SESSIONEXPIRED) this.lost(session.sessionId);
          });
        });
      });
    });
  }

  /** Delivers a request. `arrivalZxid` is the committed zxid when the replica read it, or when it began to wait out a long pause. */
  private reach(replica: SimulatedReplica, sessionId: number, action: (process: ReplicaProcess, arrivalZxid: number) => void): void {
    const { queue, listener } = this;
    const { process } = replica;
    if (process === null || this.random.chance(0.02)) return;
    const delayMs = this.delayMs(replica);
    let zxidBeforePause: number | null = null;
    queue.after(delayMs, null, Phase.io, () => {
      if (process.pausedUntilMs - queue.nowMs > DETECTED_PAUSE_MS) zxidBeforePause = listener.committedZxid();
    });
    queue.after(delayMs, process, Phase.io, () => {
      if (process.engine === null) return;
      // A replica without a leader cannot report the activity, and fails the call.
      if (sessionId !== 0 && process.engine.status().leader !== 0) this.listener.onSessionActivity(replica, sessionId);
      action(process, zxidBeforePause ?? listener.committedZxid());
    });
  }

  /** Picks a random replica, usually one that no partition separates from the caller. */
  private pickReplica(): SimulatedReplica {
    const { random, replicas } = this;
    const reachable = replicas.filter(({ id }) => this.routes.blockedUntilMs(id) <= this.queue.nowMs);
    const replica = random.pick(reachable.length > 0 && random.chance(0.8) ? reachable : replicas);
    this.replicaId = replica.id;
    return replica;
  }

  /** Returns how long a message to or from this replica takes. A partition holds the message until it heals. */
  private delayMs({ id }: SimulatedReplica): number {
    return Math.max(0, this.routes.blockedUntilMs(id) - this.queue.nowMs) + this.random.between(0.05, this.plan.delayMsMax);
  }
}
