import type { ChannelCredentials, ClientReadableStream, ServiceError } from '@grpc/grpc-js';
import { ErrorCode } from '@grove/wire';
import type { CallOptions, Change, Difference } from '@grove/wire';
import { onAbort, pause, unlessAborted } from '../abort-listeners';
import { abortedWriteError } from '../aborted-write';
import type { Auth } from '../client-options';
import { credentialsWithin } from '../credential-deadline';
import { parseEndpoints } from '../endpoints';
import type { Endpoints } from '../endpoints';
import { asBuffer, connected, identity, metadataFor, openChannel, toGroveError } from '../grpc-channel';
import { GroveError } from '../session';
import type { SessionCore } from '../session';
import { unlessSilent } from '../silence-probe';
import { SocketMeter } from '../socket-meter';

export const HISTORY_SERVICE = '/grove.v1.HistoryService';

const CONNECT_TIMEOUT_MS = 3_000;
/** How long a call retries while no replica is available, unless the client has `giveUpAfterMs`. */
const UNAVAILABLE_MS_MAX = 30_000;
const PAUSE_MS_MIN = 50;
const PAUSE_MS_MAX = 1_000;

/** Errors that one replica will keep returning, although another may succeed. The most informative comes first. */
const REFUSALS: readonly number[] = [ErrorCode.COMPACTED, ErrorCode.UNIMPLEMENTED, ErrorCode.WRONGCLUSTER];
const UNAVAILABLE: readonly number[] = [
  ErrorCode.CONNECTIONLOSS,
  ErrorCode.OPERATIONTIMEOUT,
  ErrorCode.OUTCOMEUNKNOWN,
  ErrorCode.NOTREADONLY,
];
const TRANSIENT: readonly number[] = [ErrorCode.THROTTLEDOP, ...UNAVAILABLE];
/** Errors that can follow a write even if no response preceded them. */
const INTERRUPTIONS: readonly number[] = [...UNAVAILABLE, ErrorCode.SESSIONEXPIRED, ErrorCode.MARSHALLINGERROR];

export function isReplicaFailure(error: unknown): error is GroveError {
  return error instanceof GroveError && (REFUSALS.includes(error.code) || TRANSIENT.includes(error.code));
}

function interruptedWriteError(path: string, cause: unknown): GroveError {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const detail = `the call was interrupted after it was sent (${reason}), so it may have taken effect in part; repeat it`;
  return Object.assign(new GroveError(ErrorCode.OUTCOMEUNKNOWN, path, detail), { cause });
}

/** Restates one replica's COMPACTED error as the result of asking all replicas. */
function compactedEverywhere({ code, path, detail, zxid, causeName }: GroveError): GroveError {
  return new GroveError(code, path, `every reachable replica was asked, and one reported: ${detail}`, zxid, 0, causeName);
}

/** The state that the attempts of one call share. */
interface Delivery {
  /** The number of attempts that were sent, and that the replica did not refuse before its first response. */
  unrefused: number;
}

/** What the history calls use of a client. */
export interface HistoryConnection {
  readonly core: SessionCore;
  readonly endpoints: Endpoints;
  readonly credentials?: ChannelCredentials;
  readonly clientName?: string;
  readonly auth: readonly Auth[];
  readonly closing: AbortSignal;
  /** Throws to refuse a write before it is sent. */
  readonly checkWrite?: (path: string) => void;
}

export interface HistoryCall<Response> {
  readonly method: string;
  readonly path: string;
  /** Called for each attempt, so that the request can continue from the responses so far. */
  readonly encode: (call: CallOptions) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => Response | null;
  readonly signal: AbortSignal | undefined;
  /** True if the call may take effect although it is interrupted. */
  readonly isWrite?: boolean;
}

export interface Received<Response> {
  readonly response: Response;
  readonly endpoint: string;
  /** True for the first response of an attempt. */
  readonly isFirst: boolean;
}

/** Makes calls to HistoryService as the client's session, and fails over between the replicas. */
export class HistoryCalls {
  constructor(private readonly connection: HistoryConnection) {}

  get hasChroot(): boolean {
    return this.connection.core.chroot !== null;
  }

  /** Returns the cluster's path for a path of the client. */
  toServer(path: string): string {
    return this.connection.core.chroot?.toServer(path) ?? path;
  }

  /** Translates the paths of a response's items to those of the client. */
  toClient<Item extends { readonly path: string }>(items: readonly Item[]): readonly Item[] {
    return this.connection.core.chroot?.itemsToClient(items) ?? items;
  }

  /** Like `toClient`, for changes and differences. */
  pairsToClient<Item extends Change | Difference>(items: readonly Item[]): readonly Item[] {
    if (this.connection.core.chroot === null) return items;
    return this.toClient(items).map((item) => {
      const { path, before, after } = item;
      return { ...item, before: before && { ...before, path }, after: after && { ...after, path } };
    });
  }

  /** Returns the endpoints, starting with the connected one. */
  endpoints(): string[] {
    const { core, endpoints } = this.connection;
    return [...new Set([...(core.endpoint === null ? [] : [core.endpoint]), ...parseEndpoints(endpoints)])];
  }

  /** Yields the responses of each attempt, until an attempt completes. With `only`, makes a single attempt at that endpoint. */
  async *responses<Response>(call: HistoryCall<Response>, only?: string): AsyncGenerator<Received<Response>, void, undefined> {
    const { core, closing } = this.connection;
    const { path, signal } = call;
    signal?.throwIfAborted();
    if (call.isWrite === true) this.connection.checkWrite?.(path);
    const stop = new AbortController();
    const delivery: Delivery = { unrefused: 0 };
    const checkOpen = (): void => {
      if (core.ending !== null) stop.abort(new GroveError(core.ending.code, path, core.ending.message));
      else if (closing.aborted) stop.abort(new GroveError(ErrorCode.CONNECTIONLOSS, path, 'the client was closed'));
    };
    const subscriptions = [
      core.onState(checkOpen),
      onAbort(closing, checkOpen),
      signal && onAbort(signal, () => stop.abort(signal.reason)),
    ];
    checkOpen();
    const attempt = (endpoint: string): AsyncIterable<Received<Response>> => this.attempt(call, endpoint, stop.signal, delivery);
    try {
      yield* only === undefined ? this.withFailover(attempt, stop.signal) : attempt(only);
    } catch (error) {
      const isFinished = error instanceof GroveError && error.code === ErrorCode.INCOMPLETE;
      if (call.isWrite !== true || delivery.unrefused === 0 || isFinished) throw error;
      throw signal?.aborted === true && error === signal.reason ? abortedWriteError(path, signal) : interruptedWriteError(path, error);
    } finally {
      for (const unsubscribe of subscriptions) unsubscribe?.();
    }
  }

  /** Returns the responses of the attempt that completed. */
  async all<Response>(call: HistoryCall<Response>): Promise<readonly [Response, ...Response[]]> {
    let responses: Response[] = [];
    for await (const { response, isFirst } of this.responses(call)) {
      if (isFirst) responses = [];
      responses.push(response);
    }
    return responses as [Response, ...Response[]];
  }

  private get unavailableMsMax(): number {
    const { giveUpAfterMs } = this.connection.core;
    return giveUpAfterMs < Infinity ? giveUpAfterMs : UNAVAILABLE_MS_MAX;
  }

  private async *withFailover<T>(attempt: (endpoint: string) => AsyncIterable<T>, signal: AbortSignal): AsyncGenerator<T, void, undefined> {
    let deadlineMs = performance.now() + this.unavailableMsMax;
    let wasExtended = false;
    for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(PAUSE_MS_MAX, pauseMs * 2)) {
      const errors: GroveError[] = [];
      for (const endpoint of this.endpoints()) {
        let hasResponded = false;
        try {
          for await (const item of attempt(endpoint)) {
            hasResponded = true;
            yield item;
          }
          return;
        } catch (error) {
          signal.throwIfAborted();
          if (!isReplicaFailure(error)) throw error;
          errors.push(error);
        }
        // The time that a long call spent streaming does not count. This applies once, so a call that always breaks midway still ends.
        if (hasResponded && !wasExtended) deadlineMs = performance.now() + this.unavailableMsMax;
        wasExtended ||= hasResponded;
      }
      const errorsWithCode = (code: number): GroveError[] => errors.filter((error) => error.code === code);
      const [error] = [ErrorCode.THROTTLEDOP, ErrorCode.COMPACTED, ErrorCode.UNIMPLEMENTED, ...TRANSIENT, ...REFUSALS].flatMap(
        errorsWithCode,
      ) as [GroveError];
      if (error.code === ErrorCode.COMPACTED) throw compactedEverywhere(error);
      // A busy replica is worth waiting for. A replica that is down is not, if another one has refused the call.
      const waitMs = Math.max(pauseMs, error.retryAfterMs);
      if (REFUSALS.includes(error.code) || performance.now() + waitMs >= deadlineMs) throw error;
      await pause(waitMs, signal);
    }
  }

  private async *attempt<Response>(
    { method, path, encode, decode }: HistoryCall<Response>,
    endpoint: string,
    signal: AbortSignal,
    delivery: Delivery,
  ): AsyncGenerator<Received<Response>, void, undefined> {
    const { core, credentials } = this.connection;
    const request = asBuffer(encode(await this.callOptions(signal)));
    const target = { endpoint, cluster: core.cluster, chroot: core.chroot, clientName: this.connection.clientName };
    const meter = new SocketMeter();
    const channel = openChannel(endpoint, credentials, meter);
    let stream: ClientReadableStream<Buffer> | undefined;
    const release = (): void => {
      stream?.cancel();
      channel.close();
    };
    const unsubscribe = onAbort(signal, release);
    let isFirst = true;
    try {
      await unlessAborted(signal, () => connected(channel, endpoint, Date.now() + Math.min(CONNECT_TIMEOUT_MS, this.unavailableMsMax)));
      signal.throwIfAborted();
      // On the wire, a unary call is a stream with one response.
      stream = channel.makeServerStreamRequest(`${HISTORY_SERVICE}/${method}`, identity, identity, request, metadataFor(target), {});
      delivery.unrefused += 1;
      // The iteration reports errors. This listener ignores the one that a later cancellation produces.
      stream.on('error', () => undefined);
      const messages = (stream as AsyncIterable<Buffer>)[Symbol.asyncIterator]();
      for (;;) {
        // The probe runs only during this wait, so a slow consumer does not count as silence.
        const next = await unlessSilent(messages.next(), { ...target, channel, meter }, path);
        if (next.done === true) break;
        signal.throwIfAborted();
        const response = decode(next.value);
        if (response === null) throw new GroveError(ErrorCode.MARSHALLINGERROR, path, `${endpoint} sent a malformed response`);
        yield { response, endpoint, isFirst };
        isFirst = false;
      }
      if (isFirst) throw new GroveError(ErrorCode.CONNECTIONLOSS, path, `${endpoint} closed the stream without a response`);
    } catch (error) {
      signal.throwIfAborted();
      const failure = error instanceof GroveError ? error : toGroveError(error as ServiceError, path, target);
      if (stream !== undefined && isFirst && !INTERRUPTIONS.includes(failure.code)) delivery.unrefused -= 1;
      throw failure;
    } finally {
      unsubscribe();
      release();
    }
  }

  /** A session carries its identities. A client that connected in read-only mode has no session yet, and sends its credentials. */
  private async callOptions(signal: AbortSignal): Promise<CallOptions> {
    const { core, auth } = this.connection;
    const credentials = await credentialsWithin(core.id === 0 ? auth : [], this.unavailableMsMax, signal);
    return { ...core.credentials, credentials, linearizable: false, minZxid: 0, allowReadOnly: core.state === 'CONNECTED_READ_ONLY' };
  }
}
