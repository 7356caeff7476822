import { Metadata, type Client } from '@grpc/grpc-js';
import { ErrorCode, GroveError } from '@grove/typescript';
import { asBuffer, identity, openChannel, toGroveError } from '@grove/typescript/grpc-channel';
import {
  REQUEST_ID_FORGOTTEN,
  decodeUnaryResponse,
  encodeUnaryRequest,
  isWrite,
  unaryKinds,
  type CallOptions,
  type UnaryKind,
} from '@grove/wire';
import { UnaryClient, type SessionHandle } from '../cluster/unary-client';
import { pause } from '../cluster/until';
import type { SeededRandom } from '@grove/test-kit';
import { digestOf } from './checker/credentials';
import type { Operation, Outcome } from './checker/history';
import { asBytes, asText, bytesOf, textOf } from './checker/text';
import type { RecordedResponse, UnaryOptions, WorkloadClient } from './recorded-client';
import type { Recorder } from './recorder';
import type { RetryWindow } from './retry-window';
import { newTimedRequestId } from './timed-request-id';

const PAUSE_MS = 100;
/**
 * The first constant is the probability that a completed call is retried with the same request ID. The second is the probability that two
 * attempts of a call run concurrently.
 */
const RETRY_PROBABILITY = 0.25;
const CONCURRENT_ATTEMPT_PROBABILITY = 0.2;
const NEVER: RecordedResponse = { code: ErrorCode.OUTCOMEUNKNOWN, zxid: 0, outcome: {} };
/** Error codes which mean that the write was not applied. */
const REFUSED: readonly number[] = [ErrorCode.THROTTLEDOP, ErrorCode.NOTREADONLY];
/** Error codes which mean that the write may or may not have been applied. */
const UNDECIDED: readonly number[] = [ErrorCode.CONNECTIONLOSS, ErrorCode.OUTCOMEUNKNOWN, ErrorCode.OPERATIONTIMEOUT];

type UnaryOperation = Extract<Operation, { readonly type: UnaryKind }>;

/**
 * A client that sends each call separately to a random replica, optionally within a session. Reads, and writes with a request ID, are
 * retried until a replica returns a definite result or the retry window closes. Other writes are not retried, so their outcome may remain unknown.
 */
export class UnaryCaller implements WorkloadClient {
  readonly number: number;
  private readonly channels: readonly Client[];
  /** Plain gRPC clients, used to open, renew and close the session. */
  private readonly unaryClients: readonly UnaryClient[];
  private session: SessionHandle | null = null;
  private nextId = 1;
  private unique = 1;
  private seen = 0;
  private isOver = false;
  private heartbeat: NodeJS.Timeout | null = null;

  constructor(
    endpoints: readonly string[],
    private readonly sessionTimeoutMs: number | null,
    private readonly retryWindow: RetryWindow,
    private readonly recorder: Recorder,
    private readonly random: SeededRandom,
  ) {
    this.number = recorder.newClient();
    this.channels = endpoints.map((endpoint) => openChannel(endpoint, undefined));
    this.unaryClients = sessionTimeoutMs === null ? [] : endpoints.map((endpoint) => new UnaryClient(endpoint));
  }

  get hasEnded(): boolean {
    return this.isOver;
  }

  get lastZxid(): number {
    return this.seen;
  }

  async opened(): Promise<void> {
    const { sessionTimeoutMs } = this;
    if (sessionTimeoutMs === null) return;
    for (; this.session === null && !this.isOver; await pause(PAUSE_MS)) {
      // Open a session. If the response is lost, no cleanup is needed, because the orphaned session expires.
      const session = await this.random
        .pick(this.unaryClients)
        .openSession(sessionTimeoutMs)
        .catch(() => null);
      if (session === null || this.hasEnded) continue;
      this.session = session;
      const { session_id, timeout_ms } = session;
      this.recorder.add({ type: 'open', client: this.number, session: session_id, timeoutMs: timeout_ms, atMs: performance.now() });
      this.heartbeat = setInterval(() => this.keepAlive(session), timeout_ms / 5);
      return;
    }
  }

  data(): string {
    return `${this.number}-${this.unique++}`;
  }

  async call(operation: Operation, options: UnaryOptions = {}): Promise<RecordedResponse> {
    if (!isUnary(operation)) throw new Error(`${operation.type} is not a unary operation`);
    const requestId = isWrite(operation.type) && options.once === true ? textOf(newTimedRequestId()) : null;
    const firstSentMs = performance.now();
    const mayRetry = (): boolean => (requestId === null ? !isWrite(operation.type) : this.retryWindow.allows(firstSentMs));
    const onRefused = (id: number): void => {
      if (this.retryWindow.excludesRefusal(firstSentMs)) this.recorder.add({ type: 'refusal', client: this.number, id });
    };
    const response = await this.callWith(operation, options, requestId, mayRetry, onRefused);
    if (requestId !== null && response !== NEVER && !this.isOver && mayRetry() && this.random.chance(RETRY_PROBABILITY))
      await this.callWith(operation, options, requestId, mayRetry, onRefused);
    return response;
  }

  async close(): Promise<void> {
    const { session, number: client } = this;
    if (session !== null && !this.isOver) {
      const id = this.nextId++;
      const atMs = performance.now();
      this.recorder.add({ type: 'call', client, id, operation: { type: 'close' }, linearizable: false, minZxid: 0, unary: true, atMs });
      // A failed close can be ignored, because the session has then either already ended or will expire.
      const closed = await this.random
        .pick(this.unaryClients)
        .closeSession(session)
        .catch(() => null);
      if (closed !== null)
        this.recorder.add({ type: 'answer', client, id, code: 0, zxid: closed.zxid, outcome: {}, atMs: performance.now() });
    }
    this.end('CLOSED');
  }

  abandon(): void {
    this.end('CLOSED');
  }

  private end(state: 'CLOSED' | 'EXPIRED'): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.heartbeat !== null) clearInterval(this.heartbeat);
    this.recorder.add({ type: 'state', client: this.number, state, endpoint: null });
    for (const channel of [...this.channels, ...this.unaryClients]) channel.close();
  }

  private keepAlive(session: SessionHandle): void {
    // Ignore a failed keepalive, because the next keepalive may reach another replica.
    this.random
      .pick(this.unaryClients)
      .keepAlive(session)
      .catch(() => undefined);
  }

  private async callWith(
    operation: UnaryOperation,
    options: UnaryOptions,
    requestId: string | null,
    mayRetry: () => boolean,
    onRefused: (id: number) => void,
  ): Promise<RecordedResponse> {
    const { recorder, random, number: client } = this;
    const { linearizable = false, minZxid = 0, as } = options;
    const id = this.nextId++;
    recorder.add({
      type: 'call',
      client,
      id,
      operation,
      linearizable,
      minZxid,
      atMs: performance.now(),
      unary: true,
      ...(requestId !== null && { requestId }),
      ...(as !== undefined && { identities: [`digest:${digestOf(as)}`] }),
    });
    const request = asBuffer(
      encodeUnaryRequest(asBytes(operation), {
        sessionId: this.session?.session_id ?? 0,
        sessionSecret: this.session?.session_secret ?? new Uint8Array(0),
        linearizable,
        minZxid,
        ...(requestId !== null && { requestId: bytesOf(requestId) }),
        ...(as !== undefined && { credentials: [{ scheme: 'digest', credential: bytesOf(as) }] }),
      } satisfies Partial<CallOptions>),
    );
    const mayRepeat = requestId !== null || !isWrite(operation.type);
    let attempts = 0;
    const retryUntilResponse = async (): Promise<RecordedResponse | null> => {
      for (let isFirst = true; !this.isOver; isFirst = false, await pause(PAUSE_MS)) {
        if (mayRepeat && !isFirst && !mayRetry()) return null;
        attempts++;
        const response = await send(random.pick(this.channels), operation.type, request, this.retryWindow.attemptMs, () => onRefused(id));
        if (REFUSED.includes(response.code)) continue;
        if (!UNDECIDED.includes(response.code)) return response;
        if (!mayRepeat) return null;
      }
      return null;
    };
    const isTwice = mayRepeat && random.chance(CONCURRENT_ATTEMPT_PROBABILITY);
    const firstResponse = await (isTwice ? Promise.race([retryUntilResponse(), retryUntilResponse()]) : retryUntilResponse());
    if (firstResponse === null || this.hasEnded) return NEVER;
    if (firstResponse.code === ErrorCode.SESSIONEXPIRED) {
      // Record the error only if this was the first attempt. After a retry the outcome is unknown, because an earlier attempt may have been
      // applied.
      if (attempts === 1) recorder.add({ type: 'answer', client, id, ...firstResponse, atMs: performance.now() });
      this.end('EXPIRED');
      return firstResponse;
    }
    recorder.add({ type: 'answer', client, id, ...firstResponse, atMs: performance.now() });
    this.seen = Math.max(this.seen, firstResponse.zxid);
    return firstResponse;
  }
}

function isUnary(operation: Operation): operation is UnaryOperation {
  return unaryKinds.some((kind) => kind === operation.type);
}

/** Calls `onRefused` if the write is refused as delayed beyond the retention of request IDs. */
function send(channel: Client, kind: UnaryKind, request: Buffer, timeoutMs: number, onRefused: () => void): Promise<RecordedResponse> {
  const method = `/grove.v1.CoordinationService/${kind.charAt(0).toUpperCase()}${kind.slice(1)}`;
  const deadline = Date.now() + timeoutMs;
  return new Promise((resolve) => {
    channel.makeUnaryRequest<Buffer, Buffer>(method, identity, identity, request, new Metadata(), { deadline }, (error, response) => {
      if (error !== null) {
        const { code, zxid } = toGroveError(error, '');
        if (error.details.includes(REQUEST_ID_FORGOTTEN)) onRefused();
        resolve({ code, zxid, outcome: {} });
        return;
      }
      const decoded = response === undefined ? null : decodeUnaryResponse(kind, response);
      if (decoded === null) throw new GroveError(ErrorCode.MARSHALLINGERROR, '', 'cannot decode the response');
      const outcome: Outcome = asText(decoded.result);
      resolve({ code: 0, zxid: decoded.zxid, outcome });
    });
  });
}
