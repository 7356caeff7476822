import type { ChannelCredentials } from '@grpc/grpc-js';
import {
  ErrorCode,
  decodeMessage,
  encodeMessage,
  type Encodable,
  type RecipeMethod,
  type RecipeRequest,
  type RecipeResponse,
} from '@grove/wire';
import { UNAVAILABLE, finalErrors } from './failover';
import { ReplicaPool } from './replica-pool';
import { GroveError, type SessionCore } from './session';
import { callUnary } from './stub-calls';
import { encodedStub } from './stubs';

/** The time limit of a first attempt, beyond its wait. It doubles with each failure, in case a large item needs longer. */
const ATTEMPT_MS = 3_000;

/** @internal */
export type RecipeFields<Method extends RecipeMethod> = Encodable<RecipeRequest<Method>> & {
  readonly path: string;
  readonly waitMs?: number;
};

/**
 * Sends one encoded request to RecipeService. The simulator provides its own implementation.
 * @internal
 */
export type RecipeTransport = (
  endpoint: string,
  method: RecipeMethod,
  request: Uint8Array,
  timeoutMs: number,
  signal: AbortSignal,
) => Promise<Uint8Array>;

/**
 * Calls RecipeService as the client's session, on the replica to which the session is connected.
 * @internal
 */
export class RecipeCalls {
  private readonly pool: ReplicaPool;

  constructor(
    private readonly core: SessionCore,
    private readonly options: { readonly credentials?: ChannelCredentials; readonly clientName?: string },
    private readonly transport?: RecipeTransport,
  ) {
    this.pool = new ReplicaPool([], options.credentials);
    core.onState(() => this.pool.close());
  }

  /** Returns null if the attempt was aborted or should be repeated. */
  async attempt<Method extends RecipeMethod>(
    method: Method,
    fields: RecipeFields<Method>,
    failures: number,
    signal: AbortSignal,
  ): Promise<RecipeResponse<Method> | null> {
    const { endpoint, chroot, cluster, credentials, lastZxidSeen } = this.core;
    const { path, waitMs = 0 } = fields;
    if (endpoint === null) return null;
    if (credentials.sessionId === 0) throw new GroveError(ErrorCode.NOTREADONLY, path);
    const call = { ...credentials, linearizable: false, minZxid: lastZxidSeen };
    const request = encodeMessage(`${method}Request`, { ...fields, path: chroot?.toServer(path) ?? path, call });
    const timeoutMs = waitMs + ATTEMPT_MS * 2 ** Math.min(failures, 5);
    let bytes: Uint8Array;
    try {
      bytes = await (this.transport?.(endpoint, method, request, timeoutMs, signal) ??
        callUnary(
          { endpoint, chroot, cluster, path, signal, clientName: this.options.clientName, channel: this.pool.channelTo(endpoint) },
          encodedStub(method, (response) => response),
          request,
          Date.now() + timeoutMs,
        ));
    } catch (error) {
      if (signal.aborted) return null;
      if (!(error instanceof GroveError)) throw error;
      if (!UNAVAILABLE.includes(error.code) || error.code === ErrorCode.NOTREADONLY || finalErrors.has(error)) throw error;
      this.pool.disconnect(endpoint);
      return null;
    }
    const response = decodeMessage(`${method}Response`, bytes);
    if (response === null) throw new GroveError(ErrorCode.MARSHALLINGERROR, path, `${endpoint} sent a malformed response`);
    return chroot !== null && 'znode' in response ? { ...response, znode: chroot.toClient(response.znode) ?? '' } : response;
  }
}
