import {
  SessionResponseBuilder,
  decodeOperation,
  encodeResponse,
  encodeMessage,
  visitSessionRequest,
  withClusterId,
  type EncodedEventDetails,
  type Operation,
  type OperationResult,
} from '@grove/wire';
import {
  SessionCore,
  defaultSessionOptions,
  type ClientClock,
  type ClientConnection,
  type ClientTransport,
  type ConnectionEvents,
  type SessionOptions,
} from '../session';

/** A clock that tests advance manually. */
export class FakeClock implements ClientClock {
  private now = 1_000;
  private timers: { atMs: number; fire: () => void }[] = [];
  private deferred: (() => void)[] = [];

  nowMs(): number {
    return this.now;
  }

  setTimer(delayMs: number, fire: () => void): object {
    const timer = { atMs: this.now + delayMs, fire };
    this.timers.push(timer);
    return timer;
  }

  clearTimer(timer: object | number): void {
    this.timers = this.timers.filter((each) => each !== timer);
  }

  defer(fire: () => void): void {
    this.deferred.push(fire);
  }

  /** Runs all deferred callbacks, as at the end of an event loop iteration. */
  runDeferred(): void {
    while (this.deferred.length > 0) for (const fire of this.deferred.splice(0)) fire();
  }

  /** Simulates a process pause: time advances but no timers run until the next `advance`. */
  stop(ms: number): void {
    this.now += ms;
  }

  advance(ms: number): void {
    const until = this.now + ms;
    for (;;) {
      this.runDeferred();
      const next = this.timers.toSorted((a, b) => a.atMs - b.atMs)[0];
      if (next === undefined || next.atMs > until) break;
      this.timers = this.timers.filter((each) => each !== next);
      this.now = Math.max(this.now, next.atMs);
      next.fire();
    }
    this.now = until;
    this.runDeferred();
  }
}

export interface SeenRequest {
  readonly id: number;
  readonly sequence: number;
  readonly operation: Operation;
  readonly consistency: number;
  readonly nextWriteSequence?: number;
}

/** The server side of a Session stream. Tests script the responses. */
export class FakeConnection {
  readonly requests: SeenRequest[] = [];
  readonly frames: number[] = [];
  open: number | null = null;
  attach: { readonly sessionId: number; readonly secret: readonly number[]; readonly lastZxidSeen: number } | null = null;
  allowsReadOnly = false;
  acknowledged = 0;
  pings: number[] = [];
  isClosed = false;
  /** True while a large frame is arriving. */
  isTransferring = false;
  private readonly builder = new SessionResponseBuilder();

  constructor(
    readonly endpoint: string,
    private readonly events: ConnectionEvents,
    readonly expectedClusterId?: string,
  ) {}

  receive(frame: Uint8Array): void {
    let count = 0;
    const isValid = visitSessionRequest(frame, {
      onOpen: (timeoutMs, allowReadOnly) => {
        this.open = timeoutMs;
        this.allowsReadOnly = allowReadOnly;
      },
      onAttach: (sessionId, secret, lastZxidSeen, allowReadOnly) => {
        this.attach = { sessionId, secret: [...secret], lastZxidSeen };
        this.allowsReadOnly = allowReadOnly;
      },
      onAcknowledged: (sequence) => (this.acknowledged = sequence),
      onRequest: (bytes, request) => {
        const operation = decodeOperation(bytes, request.operationStart, request.operationEnd);
        if (operation === null) throw new Error('the client sent a malformed operation');
        count++;
        const { id, sequence, consistency, nextWriteSequence } = request;
        this.requests.push({ id, sequence, operation, consistency, ...(nextWriteSequence !== 0 && { nextWriteSequence }) });
      },
      onPing: (id) => this.pings.push(id),
    });
    if (!isValid) throw new Error('the client sent a malformed frame');
    this.frames.push(count);
  }

  started(
    fields: {
      sessionId?: number;
      generation?: number;
      zxid?: number;
      lastSequence?: number;
      timeoutMs?: number;
      readOnly?: boolean;
      maxFrameBytes?: number;
    } = {},
  ): this {
    const sessionSecret = this.attach === null ? Uint8Array.of(1, 2, 3) : new Uint8Array(0);
    this.builder.started({
      sessionId: 77,
      timeoutMs: 6_000,
      generation: 1,
      lastSequence: 0,
      zxid: 10,
      replica: 1,
      sessionSecret,
      ...fields,
    });
    return this;
  }

  answer(request: SeenRequest | undefined, zxid: number, result?: OperationResult, code = 0): this {
    if (request === undefined) throw new Error('there is no such request');
    this.builder.answer(request.id, encodeResponse({ zxid, code, ...(result === undefined ? {} : { result }) }));
    return this;
  }

  bookmark(zxid: number): this {
    this.builder.bookmark(zxid, new Uint8Array(0));
    return this;
  }

  event(type: number, path: string, zxid: number, details?: EncodedEventDetails): this {
    this.builder.event(type, path, zxid, details);
    return this;
  }

  pong(zxid: number, confirmedMsAgo: number, id = this.pings[this.pings.length - 1] ?? 0, behindMs = 0): this {
    this.builder.pong(id, zxid, confirmedMsAgo, behindMs);
    return this;
  }

  ended(code: number, message = ''): this {
    this.builder.ended(code, message);
    return this;
  }

  /** Delivers the queued items as one frame, which reports `clusterId` if that is given. */
  flush(clusterId?: string): this {
    const frame = this.builder.take();
    this.events.onFrame(clusterId === undefined ? frame : withClusterId(frame, clusterId));
    return this;
  }

  raw(bytes: Uint8Array): void {
    this.events.onFrame(bytes);
  }

  /** Rejects the stream as a replica of cluster `clusterId` does. */
  refuseAs(clusterId: string): void {
    this.events.onClosed('WRONGCLUSTER', clusterId);
  }

  break(reason = 'reset'): void {
    this.events.onClosed(reason);
  }
}

/** The server side of a connection for KeepAlive calls. */
export class FakeKeepAlive {
  isCalled = false;
  isClosed = false;

  constructor(
    readonly endpoint: string,
    readonly events: ConnectionEvents,
  ) {}

  /** Responds to the pending call, if there is one. */
  respond(confirmedMsAgo: number, zxid = 0): void {
    if (!this.isCalled) return;
    this.isCalled = false;
    this.events.onFrame(encodeMessage('KeepAliveResponse', { confirmedMsAgo, timeoutMs: 10_000, zxid }));
  }
}

/** A transport that exposes its connections to the test. */
export class FakeTransport implements ClientTransport {
  readonly connections: FakeConnection[] = [];
  readonly keepAlives: FakeKeepAlive[] = [];

  connect(endpoint: string, events: ConnectionEvents, clusterId?: string): ClientConnection {
    const connection = new FakeConnection(endpoint, events, clusterId);
    this.connections.push(connection);
    return {
      send: (frame) => connection.receive(frame),
      takeProgress: () => connection.isTransferring,
      close: () => (connection.isClosed = true),
    };
  }

  connectForKeepAlive(endpoint: string, events: ConnectionEvents): ClientConnection {
    const connection = new FakeKeepAlive(endpoint, events);
    this.keepAlives.push(connection);
    return { send: () => (connection.isCalled = true), close: () => (connection.isClosed = true) };
  }

  get last(): FakeConnection {
    const connection = this.connections[this.connections.length - 1];
    if (connection === undefined) throw new Error('no connection was opened');
    return connection;
  }
}

/** Returns a session that has not been started, with a manual clock and a scripted transport. */
export function scriptedSession(options: Partial<SessionOptions> & Pick<SessionOptions, 'endpoints'>): {
  clock: FakeClock;
  transport: FakeTransport;
  core: SessionCore;
} {
  const clock = new FakeClock();
  const transport = new FakeTransport();
  const core = new SessionCore({ ...defaultSessionOptions, ...options }, { clock, transport, random: { next: () => 0.5 } });
  return { clock, transport, core };
}
