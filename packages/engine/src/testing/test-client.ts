import {
  ErrorCode,
  OperationField,
  SessionRequestBuilder,
  decodeResult,
  encodeOperation,
  operationTypeOf,
  visitSessionResponse,
  type AnswerView,
  type EventDetails,
  type Operation,
  type OperationResult,
} from '@grove/wire';
import type { Caller, SessionStream } from '../api';
import type { TestCluster } from './test-cluster';

export interface TestResponse {
  readonly id: number;
  readonly zxid: number;
  readonly code: number;
  readonly message: string;
  readonly cause: string;
  readonly retryAfterMs: number;
  readonly result: OperationResult | null;
}

/** A session stream client that records everything it receives, in order. */
export class TestClient {
  readonly received: string[] = [];
  readonly answers: TestResponse[] = [];
  readonly events: { type: string; path: string; zxid: number }[] = [];
  /** The cursor and values of each event. */
  readonly details: EventDetails[] = [];
  readonly bookmarks: number[] = [];
  accessChanges = 0;
  /** The cumulative event count after each frame. */
  readonly eventsByFrame: number[] = [];
  ended: { code: number; message: string } | null = null;
  sessionId = 0;
  secret: Uint8Array = new Uint8Array(0);
  timeoutMs = 0;
  lastZxid = 0;
  generation = 0;
  lastSequence = 0;
  confirmedMsAgo = -1;
  pongZxid = 0;
  /** How long the replica had been behind, according to its last pong. */
  behindMs = 0;
  readOnly = false;
  nextId = 1;
  nextSequence = 1;
  private stream: SessionStream | null = null;
  private readonly builder = new SessionRequestBuilder();

  constructor(
    readonly cluster: TestCluster,
    public caller?: Caller,
  ) {}

  open(replica: number, timeoutMs = 5000, allowReadOnly = false): this {
    this.connect(replica);
    this.builder.open(timeoutMs, allowReadOnly);
    this.flush();
    return this;
  }

  /** Like `open`, but waits until the session has started. */
  opened(replica: number, timeoutMs?: number): this {
    this.open(replica, timeoutMs);
    this.cluster.clock.until(() => this.sessionId > 0);
    return this;
  }

  attach(replica: number, lastZxidSeen = this.lastZxid, allowReadOnly = false): this {
    this.connect(replica);
    this.builder.attach(this.sessionId, this.secret, lastZxidSeen, allowReadOnly);
    this.flush();
    return this;
  }

  disconnect(): void {
    this.stream?.disconnected();
    this.stream = null;
  }

  requestEventCursors(): void {
    this.stream?.receive(Uint8Array.of(6 << 3, 1));
  }

  /** Opens a session over a stream supplied by the test, which must pass the server's frames to `see`. */
  openOver(stream: SessionStream, timeoutMs = 5000): this {
    this.stream = stream;
    this.builder.open(timeoutMs, false);
    this.flush();
    return this;
  }

  private connect(replica: number): void {
    this.ended = null;
    this.stream = this.cluster.replica(replica).running.openStream(
      {
        send: (frame) => {
          this.cluster.work.frames += 1;
          this.see(frame);
        },
        backlogBytes: () => 0,
        end: () => undefined,
      },
      this.caller,
    );
  }

  /** Processes a frame from the server. */
  see(frame: Uint8Array): void {
    const isValid = visitSessionResponse(frame, {
      onStarted: (started) => {
        this.sessionId = started.sessionId;
        if (started.sessionSecret.length > 0) this.secret = started.sessionSecret.slice();
        this.timeoutMs = started.timeoutMs;
        this.generation = started.generation;
        this.lastSequence = started.lastSequence;
        this.readOnly = started.readOnly;
        this.lastZxid = Math.max(this.lastZxid, started.zxid);
        this.received.push('started');
      },
      onAnswer: (bytes: Uint8Array, response: AnswerView) => {
        this.lastZxid = Math.max(this.lastZxid, response.zxid);
        this.answers.push({
          id: response.id,
          zxid: response.zxid,
          code: response.code,
          message: response.message,
          cause: response.cause,
          retryAfterMs: response.retryAfterMs,
          result: resultOf(bytes, response),
        });
        this.received.push(`answer ${response.id}`);
      },
      onEvent: ({ type, path, zxid, ...details }) => {
        this.events.push({ type, path, zxid });
        this.details.push(details);
        this.received.push(`${type} ${path}`);
      },
      onPong: (_id, zxid, confirmedMsAgo, behindMs) => {
        this.behindMs = behindMs;
        this.pongZxid = zxid;
        this.confirmedMsAgo = confirmedMsAgo;
      },
      onBookmark: (zxid, _cursor, accessChanged) => {
        if (accessChanged) this.accessChanges += 1;
        this.bookmarks.push(zxid);
      },
      onEnded: (code, message) => {
        this.ended = { code, message };
      },
    });
    this.eventsByFrame.push(this.events.length);
    if (!isValid) throw new Error('failed to decode a frame from the server');
  }

  /** Queues a request for the next `flush` and returns its ID. */
  add(operation: Operation, options: { sequence?: number; linearizable?: boolean; minZxid?: number } = {}): number {
    const id = this.nextId;
    this.nextId += 1;
    const writes = OperationField[operation.type] < OperationField.exists;
    const sequence = options.sequence ?? (writes ? this.nextSequence : 0);
    if (writes && options.sequence === undefined) this.nextSequence += 1;
    this.builder.request(id, sequence, options.linearizable === true ? 2 : 0, options.minZxid ?? 0, encodeOperation(operation));
    return id;
  }

  acknowledge(sequence: number): void {
    this.builder.acknowledged(sequence);
    this.flush();
  }

  ping(): void {
    this.builder.ping(1);
    this.flush();
  }

  flush(): void {
    this.stream?.receive(this.builder.take());
  }

  respondIfAlone(): void {
    this.stream?.respondIfAlone?.();
  }

  /** Sends one request and waits for its response. */
  do(operation: Operation, options: { sequence?: number; linearizable?: boolean; minZxid?: number } = {}): TestResponse {
    const id = this.add(operation, options);
    this.flush();
    return this.responseTo(id);
  }

  responseTo(id: number): TestResponse {
    let found: TestResponse | undefined;
    this.cluster.clock.until(() => {
      found = this.answers.find((response) => response.id === id);
      return found !== undefined || this.ended !== null;
    });
    if (found === undefined) throw new Error(`the stream ended: ${JSON.stringify(this.ended)}`);
    return found;
  }
}

export function create(path: string, data = '', kind: 'persistent' | 'ephemeral' = 'persistent', sequential = false): Operation {
  const bytes = new Uint8Array(data.length);
  for (let index = 0; index < data.length; index++) bytes[index] = data.charCodeAt(index);
  return { type: 'create', path, data: bytes, kind, sequential };
}

function resultOf(frame: Uint8Array, response: AnswerView): OperationResult | null {
  const type = operationTypeOf(response.resultField);
  return response.code !== ErrorCode.OK || type === undefined ? null : decodeResult(type, frame, response.resultStart, response.resultEnd);
}
