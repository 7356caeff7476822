import { SessionCore, defaultSessionOptions, type Answer, type ConnectionEvents, type SessionPorts } from '@grove/typescript/session';
import { CallbackRequest } from '@grove/typescript/internal/session/pending-requests';
import { ErrorCode, encodeOperation, isWrite, type Operation, type SessionStarted } from '@grove/wire';
import type { ClientLink } from '../environment/client-link';
import { ClientRoutes } from '../environment/client-routes';
import { Phase, isSimulatedEvent, type EventOwner, type EventQueue } from '../environment/event-queue';
import { bytesOf, valuesOf, type History, type RequestRecord, type SessionRecord } from '../history';
import { isInIdlePeriod, type IdlePeriod } from '../plan';
import { nextPageOf } from './page-chain';
import type { SeededRandom } from '@grove/test-kit';
import { SessionWatches } from './session-watches';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { Trace } from '../trace';
import type { Report } from '../violation';
import { USERS, type Workload } from './workload';

export interface ClientPlan {
  readonly thinkMs: number;
  readonly pipelineMax: number;
  readonly sessionTimeoutMs: number;
  readonly readOnlyChance: number;
  readonly idlePeriod: IdlePeriod | null;
}

type Connect = (replica: SimulatedReplica, client: SimulatedClient, events: ConnectionEvents) => ClientLink;

export interface Dialer {
  readonly connect: Connect;
  readonly connectForKeepAlive: Connect;
}

const REQUESTS_WAITING_MAX = 40;

/** The state of one client session: the client library's session logic, and a record of what that logic delivered to the application. */
interface ClientSession {
  readonly core: SessionCore;
  readonly watches: SessionWatches;
  record: SessionRecord | null;
  generation: number;
  /** Whether the session is connected to a replica that has no leader. */
  isReadOnly: boolean;
  /** Whether the session's setup requests have been sent. */
  prepared: boolean;
  writesAnswered: number;
  unanswered: number;
  /** Whether the application closed or abandoned the session. */
  left: boolean;
}

/**
 * A client that runs the client package's session logic on the simulated clock and network. The invariants check what it delivers to the
 * application: responses and events, in order.
 */
export class SimulatedClient implements EventOwner {
  readonly alive = true;
  pausedUntilMs = 0;
  readonly routes = new ClientRoutes();
  private clientSession: ClientSession;
  private link: ClientLink | null = null;
  private finishing = false;
  /** A session with a very short timeout is connected only briefly, because it is confirmed too rarely. */
  private wasConnectedWhileFinishing = false;
  readonly name: string;
  readonly address: string;
  private readonly allowsReadOnly: boolean;

  constructor(
    number: number,
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly plan: ClientPlan,
    private readonly workload: Workload,
    private readonly history: History,
    private readonly replicas: readonly SimulatedReplica[],
    private readonly dialer: Dialer,
    private readonly report: Report,
    private readonly trace: Trace,
  ) {
    this.name = `c${number}`;
    this.address = `ip:10.0.0.${number}`;
    this.allowsReadOnly = random.chance(plan.readOnlyChance);
    this.clientSession = this.newSession();
  }

  run(action: () => void): void {
    action();
  }

  /** Whether the client has stopped sending and has received all responses. */
  get finished(): boolean {
    return this.finishing && this.clientSession.unanswered === 0 && this.wasConnectedWhileFinishing;
  }

  get sessionId(): number {
    return this.clientSession.core.id;
  }

  /** The replica that the client last connected to, or 0. */
  get replicaId(): number {
    return this.link?.replica.id ?? 0;
  }

  get unanswered(): number {
    return this.clientSession.unanswered;
  }

  /** ID of the session that the application may currently rely on, for example to hold a lock, or 0 if there is no such session. */
  get trustedSession(): number {
    const { state } = this.clientSession.core;
    if (this.clientSession.left) return 0;
    return state === 'CONNECTED' || state === 'CONNECTING' ? this.clientSession.core.id : 0;
  }

  start(): void {
    this.clientSession.core.start();
    this.thinkLater();
  }

  /** Stops sending new requests. The client keeps running until all responses have arrived. */
  finish(): void {
    this.finishing = true;
    this.wasConnectedWhileFinishing = this.clientSession.core.state === 'CONNECTED';
  }

  cutConnection(): void {
    this.link?.cut();
  }

  /** Drops packets between the client and its replica for `durationMs`. TCP retransmits them afterwards. */
  blackHole(toServer: boolean, toClient: boolean, durationMs: number): void {
    this.link?.hold(toServer, toClient, durationMs);
  }

  /** Pauses the client process. Its session may expire in the meantime. */
  pause(durationMs: number): void {
    this.pausedUntilMs = Math.max(this.pausedUntilMs, this.queue.nowMs + durationMs);
  }

  /** Simulates a client crash: abandons the session without closing it and opens a new one. */
  leave(): void {
    const { clientSession, link } = this;
    clientSession.left = true;
    // Open the new session before abandoning the old one. Otherwise a pending close would complete and open a second new session.
    this.begin();
    clientSession.core.abandon();
    link?.cut();
  }

  /**
   * Closes the session and opens a new one. Earlier requests must complete first, and requests sent after the close must have no effect.
   */
  closeSession(sendsAfterClose: boolean): void {
    const { clientSession } = this;
    const { core } = clientSession;
    if (core.id === 0 || clientSession.left) return;
    const sessionId = core.id;
    if (sendsAfterClose) this.sendSeveral(clientSession);
    clientSession.left = true;
    core.close((code) => {
      this.history.closes.push({ client: this.name, sessionId, code, zxid: 0 });
      if (this.clientSession === clientSession) this.begin();
    });
    if (sendsAfterClose) this.sendSeveral(clientSession);
  }

  /** Closes the session from another connection, using its secret, while this client keeps using it. */
  closeElsewhere(replica: SimulatedReplica): void {
    const { credentials } = this.clientSession.core;
    const { process } = replica;
    if (credentials.sessionId === 0 || process === null) return;
    this.queue.after(this.random.between(0.05, 5), process, Phase.io, () => {
      process.engine?.closeSession(credentials, (result) => {
        process.effect();
        const { sessionId } = credentials;
        const outcome = result.ok ? { code: 0, zxid: result.value.zxid } : { code: result.code, zxid: 0 };
        this.history.closes.push({ client: this.name, sessionId, ...outcome });
      });
    });
  }

  private sendSeveral(clientSession: ClientSession): void {
    for (let n = this.random.below(4); n >= 0; n--)
      this.sendRequest(clientSession, n % 2 === 0 ? this.workload.ephemeral() : this.workload.next());
  }

  private begin(): void {
    this.clientSession = this.newSession();
    this.clientSession.core.start();
  }

  private newSession(): ClientSession {
    const core = new SessionCore(
      {
        ...defaultSessionOptions,
        endpoints: this.replicas.map(({ id }) => `r${id}`),
        sessionTimeoutMs: this.plan.sessionTimeoutMs,
        allowReadOnly: this.allowsReadOnly,
      },
      this.ports(),
    );
    const watches = new SessionWatches(core, this.random.fork(), {
      submit: (operation, succeeded) => this.sendRequest(clientSession, operation, null, succeeded),
      onEvent: (watch, event) => {
        this.history.eventsReceived++;
        const { type, path, zxid } = event;
        if (this.trace.enabled) this.trace.add(this.name, `${watch} watch: ${type} ${path} at ${zxid}`);
        clientSession.record?.entries.push({ type: 'event', watch, eventType: type, path, zxid, ...valuesOf(event) });
      },
      onLost: (watch) => {
        this.history.watchesLost++;
        clientSession.record?.entries.push({ type: 'lost', watch });
      },
      later: (delayMs, action) => {
        this.queue.after(delayMs, this, Phase.check, () => {
          if (this.clientSession === clientSession && !clientSession.left && core.ending === null) action();
        });
      },
      report: (message) => this.report('watch events', message),
    });
    const clientSession: ClientSession = {
      core,
      watches,
      record: null,
      generation: 0,
      isReadOnly: false,
      prepared: false,
      writesAnswered: 0,
      unanswered: 0,
      left: false,
    };
    core.onState((state) => {
      this.wasConnectedWhileFinishing ||= this.finishing && state === 'CONNECTED';
      if (this.trace.enabled) this.trace.add(this.name, `session ${core.id} is ${state}`);
      if (this.clientSession !== clientSession || (state !== 'EXPIRED' && state !== 'CLOSED' && state !== 'AUTH_FAILED')) return;
      if (clientSession.left) return;
      if (state !== 'EXPIRED') this.report('session', `${this.name}: session ${core.id} is ${state}: ${core.ending?.message ?? ''}`);
      this.history.sessionsLost++;
      this.begin();
    });
    return clientSession;
  }

  private ports(): SessionPorts {
    const { queue, random } = this;
    const startMs = this.random.between(0, 1e6);
    return {
      random: { next: () => random.next() },
      clock: {
        nowMs: () => startMs + queue.nowMs,
        setTimer: (delayMs, fire) => queue.after(delayMs, this, Phase.timer, fire),
        clearTimer: (timer) => {
          if (isSimulatedEvent(timer)) timer.cancelled = true;
        },
        defer: (fire) => void queue.after(0, this, Phase.check, fire),
      },
      transport: {
        connect: (endpoint, events) => {
          if (this.trace.enabled) this.trace.add(this.name, `connects to ${endpoint}`);
          const link = this.dialer.connect(this.replicaAt(endpoint), this, events);
          this.link = link;
          return link;
        },
        connectForKeepAlive: (endpoint, events) => {
          if (this.trace.enabled) this.trace.add(this.name, `connects to ${endpoint} for KeepAlive`);
          return this.dialer.connectForKeepAlive(this.replicaAt(endpoint), this, events);
        },
      },
    };
  }

  private replicaAt(endpoint: string): SimulatedReplica {
    const replica = this.replicas[Number(endpoint.slice(1)) - 1];
    if (replica === undefined) throw new Error(`no replica at ${endpoint}`);
    return replica;
  }

  /** Called by the link when the session has started on a connection, before the session core processes the frame. */
  onStarted(started: Pick<SessionStarted, 'sessionId' | 'timeoutMs' | 'generation' | 'zxid' | 'replica' | 'readOnly'>): void {
    const { clientSession } = this;
    const { sessionId, timeoutMs, generation, zxid, replica, readOnly } = started;
    let { record } = clientSession;
    if (record === null) {
      record = { client: this.name, id: 0, timeoutMs, identities: [this.address], entries: [] };
      clientSession.record = record;
      this.history.sessions.push(record);
    } else if (!readOnly) this.history.moves++;
    if (record.id === 0) record.id = sessionId;
    if (sessionId !== record.id) this.report('session', `${this.name} attached to session ${record.id} but got session ${sessionId}`);
    // The session's generation must increase on every attach, except on a read-only attach, which writes no log entry.
    if (readOnly ? generation < clientSession.generation : generation <= clientSession.generation) {
      this.report('session', `session ${record.id} went from generation ${clientSession.generation} to ${generation}`);
    }
    // Skip this check if the connection has no session, because the replica then does not know the client's last zxid. The zxids of the
    // responses are still checked elsewhere.
    if (sessionId !== 0 && zxid < clientSession.core.lastZxidSeen) {
      this.report(
        'single system image',
        `session ${record.id} had seen zxid ${clientSession.core.lastZxidSeen} but was resumed at zxid ${zxid}`,
      );
    }
    clientSession.isReadOnly = readOnly;
    record.entries.push({ type: 'started', replica, generation, zxid });
    if (readOnly) {
      this.history.readOnlyStarts++;
      if (!this.allowsReadOnly) this.report('read-only', `${this.name} was connected in read-only mode without allowing it`);
      return;
    }
    clientSession.generation = generation;
    if (clientSession.prepared) return;
    clientSession.prepared = true;
    this.history.sessionsOpened++;
    // Send the setup requests as soon as the session exists, before any other request.
    this.queue.after(0, this, Phase.check, () => this.prepare(clientSession));
  }

  private prepare(clientSession: ClientSession): void {
    if (this.clientSession !== clientSession || clientSession.core.ending !== null) return;
    const { random } = this;
    if (random.chance(0.6)) {
      const name = random.pick(USERS);
      this.sendRequest(clientSession, { type: 'addAuth', credential: { scheme: 'digest', credential: bytesOf(`${name}:secret`) } });
    }
    for (const operation of this.workload.preparation()) this.sendRequest(clientSession, operation);
    if (random.chance(0.6)) clientSession.watches.add('recursive');
    if (random.chance(0.4)) clientSession.watches.add('persistent');
  }

  private thinkLater(): void {
    this.queue.after(this.random.exponential(this.plan.thinkMs), this, Phase.io, () => {
      if (this.finishing) return;
      const { clientSession } = this;
      const isIdle = clientSession.left || isInIdlePeriod(this.plan.idlePeriod, this.queue.nowMs);
      if (clientSession.record !== null && !isIdle && clientSession.unanswered < REQUESTS_WAITING_MAX) {
        const count = 1 + this.random.below(this.plan.pipelineMax);
        for (let n = 0; n < count; n++) this.sendRequest(clientSession, this.workload.next());
      }
      this.thinkLater();
    });
  }

  private sendRequest(
    clientSession: ClientSession,
    operation: Operation,
    previousPage: RequestRecord | null = null,
    succeeded?: () => void,
  ): void {
    const write = isWrite(operation.type);
    const fresh = this.random.next();
    const mayBeFresh = !write && !operation.type.endsWith('Watch') && !operation.type.endsWith('Watches') && operation.type !== 'sync';
    const record: RequestRecord = {
      client: this.name,
      sessionId: clientSession.core.id,
      sequence: 0,
      requestId: '',
      isWrite: write,
      operation,
      identities: [this.address],
      linearizable: mayBeFresh && fresh < 0.15,
      minZxid: !write && fresh > 0.95 ? clientSession.core.lastZxidSeen : 0,
      sentMs: this.queue.nowMs,
      floorZxid: this.history.answeredWriteZxidMax,
      previousPage,
      answer: null,
      repeats: [],
      arrivals: [],
      abandoned: false,
    };
    this.history.requests.push(record);
    clientSession.unanswered++;
    const { type } = operation;
    const request = new CallbackRequest(
      type,
      write,
      record.linearizable ? 2 : 0,
      record.minZxid,
      'callback',
      encodeOperation(operation),
      (response) => {
        clientSession.unanswered--;
        this.onResponse(clientSession, record, response);
        if (response.code === 0) succeeded?.();
      },
    );
    clientSession.core.request(request);
  }

  private onResponse(clientSession: ClientSession, record: RequestRecord, response: Answer): void {
    const { code, zxid } = response;
    const { operation } = record;
    if (this.trace.enabled) this.trace.add(this.name, `${operation.type} sent at ${record.sentMs} ms: code ${code} at zxid ${zxid}`);
    // If the session has ended, the request's outcome is unknown. The session has ended if the client has already detected that, or if this
    // response is SESSIONEXPIRED.
    if (clientSession.core.ending !== null || code === ErrorCode.SESSIONEXPIRED) {
      record.abandoned = true;
      return;
    }
    if (code === ErrorCode.GAP || code === ErrorCode.SESSIONMOVED || code === ErrorCode.OUTCOMEUNKNOWN) {
      this.report('exactly once', `${this.name}: a ${operation.type} in session ${record.sessionId} returned code ${code}`);
      return;
    }
    if (code === ErrorCode.READOVERTAKEN) {
      record.abandoned = true;
      return;
    }
    // A replica without a leader adds an identity to the connection only, without a log entry.
    if (clientSession.isReadOnly && operation.type === 'addAuth' && code === 0) {
      record.abandoned = true;
      return;
    }
    const problem = checkReadOnlyResponse(clientSession.isReadOnly, record, code);
    if (problem !== null) this.report('read-only', `${this.name}: ${problem}`);
    if (code === ErrorCode.NOTREADONLY) {
      this.history.readOnlyRefusals++;
      record.abandoned = true;
      return;
    }
    if (clientSession.isReadOnly) this.history.readOnlyReads++;
    record.sessionId = clientSession.core.id;
    if (record.isWrite) record.sequence = ++clientSession.writesAnswered;
    const seen = { zxid, code, result: response.result(), atMs: this.queue.nowMs };
    this.history.answered(record, seen);
    clientSession.record?.entries.push({ type: 'answer', request: record, answer: seen, seenZxid: clientSession.core.lastZxidSeen });
    clientSession.watches.onAnswer(operation, code);
    if (seen.result !== null && 'stat' in seen.result && 'path' in operation)
      this.workload.sawVersion(operation.path, seen.result.stat.version);
    const next = nextPageOf(record);
    if (next !== null && !clientSession.left && this.random.chance(0.9)) this.sendRequest(clientSession, next, record);
  }
}

/**
 * Checks that a replica without a leader serves neither writes nor linearizable reads, and that only such a replica returns NOTREADONLY.
 * The data in read responses is validated separately, by `checkReads`. Returns a description of the problem, or null if the response is
 * correct.
 */
function checkReadOnlyResponse(isReadOnly: boolean, request: RequestRecord, code: number): string | null {
  const { isWrite, linearizable, operation } = request;
  const needsLeader = isWrite || linearizable || operation.type === 'sync';
  if (isReadOnly && needsLeader && code !== ErrorCode.NOTREADONLY) {
    return `a replica without a leader returned code ${code} for a ${linearizable ? 'linearizable ' : ''}${operation.type}`;
  }
  if (!isReadOnly && code === ErrorCode.NOTREADONLY) return `a replica that has a leader rejected a ${operation.type} with NOTREADONLY`;
  return null;
}
