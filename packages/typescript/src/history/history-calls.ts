import type { ChannelCredentials } from '@grpc/grpc-js';
import { ErrorCode, type CallOptions, type Change, type Difference } from '@grove/wire';
import { onAbort } from '../abort-listeners';
import { abortedWriteError } from '../aborted-write';
import type { Auth } from '../client-options';
import { credentialsWithin } from '../credential-deadline';
import { parseEndpoints, type Endpoints } from '../endpoints';
import { UNAVAILABLE, streamWithFailover } from '../failover';
import { CONNECT_TIMEOUT_MS, probedStream } from '../probed-stream';
import { GroveError, type Chroot, type SessionCore } from '../session';
import { stubOf, type FieldsOf, type Method, type ResponseOf } from '../stubs';

/** How long a call retries while no replica is available, unless the client has `giveUpAfterMs`. */
const UNAVAILABLE_MS_MAX = 30_000;
/** Errors that can follow a write even if no response preceded them. */
const INTERRUPTIONS: readonly number[] = [...UNAVAILABLE, ErrorCode.SESSIONEXPIRED, ErrorCode.MARSHALLINGERROR];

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

export interface HistoryCall<M extends Method> {
  readonly method: M;
  readonly path: string;
  /** Called for each attempt, so that the request can continue from the responses so far. */
  readonly fields: () => FieldsOf<M>;
  readonly signal: AbortSignal | undefined;
  /** True if the call may take effect although it is interrupted. */
  readonly isWrite?: boolean;
}

export interface Received<M extends Method> {
  readonly response: ResponseOf<M>;
  readonly endpoint: string;
  /** True for the first response of an attempt. */
  readonly isFirst: boolean;
}

/** Makes calls to HistoryService, and to FollowHolders, as the client's session, and fails over between the replicas. */
export class HistoryCalls {
  constructor(private readonly connection: HistoryConnection) {}

  get chroot(): Chroot | null {
    return this.connection.core.chroot;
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
  async *responses<M extends Method>(call: HistoryCall<M>, only?: string): AsyncGenerator<Received<M>, void, undefined> {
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
    const attempt = (endpoint: string): AsyncIterable<Received<M>> => this.attempt(call, endpoint, stop.signal, delivery);
    try {
      const isEndless = call.method === 'FollowHolders';
      const failover = { endpoints: () => this.endpoints(), retryMs: this.unavailableMsMax, signal: stop.signal, isEndless };
      yield* only === undefined ? streamWithFailover(attempt, failover) : attempt(only);
    } catch (failure) {
      const isCompacted = only === undefined && failure instanceof GroveError && failure.code === ErrorCode.COMPACTED;
      const error = isCompacted ? compactedEverywhere(failure) : failure;
      const isFinished = error instanceof GroveError && error.code === ErrorCode.INCOMPLETE;
      if (call.isWrite !== true || delivery.unrefused === 0 || isFinished) throw error;
      throw signal?.aborted === true && error === signal.reason ? abortedWriteError(path, signal) : interruptedWriteError(path, error);
    } finally {
      for (const unsubscribe of subscriptions) unsubscribe?.();
    }
  }

  /** Returns the responses of the attempt that completed. */
  async all<M extends Method>(call: HistoryCall<M>): Promise<readonly [ResponseOf<M>, ...ResponseOf<M>[]]> {
    let responses: ResponseOf<M>[] = [];
    for await (const { response, isFirst } of this.responses(call)) {
      if (isFirst) responses = [];
      responses.push(response);
    }
    return responses as [ResponseOf<M>, ...ResponseOf<M>[]];
  }

  private get unavailableMsMax(): number {
    const { giveUpAfterMs } = this.connection.core;
    return giveUpAfterMs < Infinity ? giveUpAfterMs : UNAVAILABLE_MS_MAX;
  }

  private async *attempt<M extends Method>(
    { method, path, fields }: HistoryCall<M>,
    endpoint: string,
    signal: AbortSignal,
    delivery: Delivery,
  ): AsyncGenerator<Received<M>, void, undefined> {
    const { core, credentials, clientName } = this.connection;
    const request = { call: await this.callOptions(method, signal), fields: fields() };
    const connectMs = Math.min(CONNECT_TIMEOUT_MS, this.unavailableMsMax);
    const target = { endpoint, credentials, cluster: core.cluster, chroot: core.chroot, clientName, path, signal, connectMs };
    const unrefusedBefore = delivery.unrefused;
    let isFirst = true;
    try {
      for await (const response of probedStream({ ...target, onSend: () => (delivery.unrefused += 1) }, stubOf(method), request)) {
        yield { response, endpoint, isFirst };
        isFirst = false;
      }
    } catch (error) {
      signal.throwIfAborted();
      if (isFirst && !(error instanceof GroveError && INTERRUPTIONS.includes(error.code))) delivery.unrefused = unrefusedBefore;
      throw error;
    }
  }

  /** A session carries its identities. A client that connected in read-only mode has no session yet, and sends its credentials. */
  private async callOptions(method: Method, signal: AbortSignal): Promise<Partial<CallOptions>> {
    const { core, auth } = this.connection;
    // FollowHolders takes no session.
    if (method === 'FollowHolders')
      return { credentials: await credentialsWithin(auth, this.unavailableMsMax, signal), minZxid: core.lastZxidSeen };
    const credentials = await credentialsWithin(core.id === 0 ? auth : [], this.unavailableMsMax, signal);
    return { ...core.credentials, credentials, linearizable: false, minZxid: 0, allowReadOnly: core.state === 'CONNECTED_READ_ONLY' };
  }
}
