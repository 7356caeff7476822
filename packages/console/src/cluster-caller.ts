import { hostname } from 'node:os';
import { ErrorCode, GroveError, RelayError, type Auth, type TlsOptions } from '@grove/typescript';
import { relay } from '@grove/typescript/admin-call';
import { credentialsOf } from '@grove/typescript/client-options';
import { UNAVAILABLE, isReplicaFailure, withFailover } from '@grove/typescript/failover';
import { connected } from '@grove/typescript/grpc-channel';
import { CONNECT_TIMEOUT_MS, probedStream } from '@grove/typescript/probed-stream';
import { ReplicaPool } from '@grove/typescript/replica-pool';
import { pinnedCluster } from '@grove/typescript/session/cluster-mismatch-error';
import { callUnary, type Replica } from '@grove/typescript/stub-calls';
import { stubOf, type Method, type RequestOf } from '@grove/typescript/stubs';
import { channelCredentials } from '@grove/typescript/tls';
import { prepare, type ClusterCall, type PreparedCall } from './cluster-call';

/** Response timeout for retryable calls, after which the next replica is tried. */
const responseTimeoutMs = 3_000;
/** Response timeout for calls that must not be sent twice. */
const nonRetryableTimeoutMs = 60_000;
/** Total time to keep trying replicas before reporting a failure. This is long enough for a leader election to finish. */
const retryMs = 5_000;
/** Response timeout for a relayed call: longer than the replica waits for a member (1.5 s), and shorter than the page waits (2 s). */
const relayTimeoutMs = 1_900;
/** How long to wait for the replicas to report what history they retain. */
const historyInfoMs = 1_000;
/** The console's own reads appear under this name among the busiest clients. */
const clientName = `${hostname()}/grove-console[${process.pid}]`;

export interface ClusterOptions {
  /** Replica addresses (host:port), in the order in which they are tried. */
  readonly endpoints: readonly string[];
  /** Credentials added to the page's requests. */
  readonly auth?: readonly Auth[];
  /** TLS settings for connections to the replicas. If omitted, the connections use plaintext. */
  readonly tls?: TlsOptions;
  /** The ID of the cluster. Replicas of other clusters refuse the console's calls. Default: the first ID that a replica reports. */
  readonly clusterId?: string;
}

/** Makes the page's calls, at the replica that responded most recently. */
export class ClusterCaller {
  clusterId: string | undefined;
  readonly pool: ReplicaPool;

  constructor(private readonly options: ClusterOptions) {
    this.clusterId = options.clusterId;
    this.pool = new ReplicaPool(options.endpoints, channelCredentials(options));
  }

  async prepare(call: ClusterCall): Promise<PreparedCall> {
    return prepare(call, await credentialsOf(this.options.auth));
  }

  /** Makes a unary call, with failover. `onAttempt` receives each endpoint that is tried. */
  callAny(call: PreparedCall, signal: AbortSignal, onAttempt?: (endpoint: string) => void): Promise<unknown> {
    const { endpoints, onFailure } = this.pool;
    const attempt = (endpoint: string): Promise<unknown> => {
      onAttempt?.(endpoint);
      return this.callAt(endpoint, call, signal);
    };
    return withFailover(attempt, { endpoints, onFailure, retryMs, signal, change: call.change });
  }

  async callAt(endpoint: string, { stub, request, change }: PreparedCall, signal: AbortSignal): Promise<unknown> {
    const replica = this.replicaAt(endpoint, signal);
    try {
      if (change === undefined) return await callUnary(replica, stub, request, Date.now() + responseTimeoutMs);
      // A change that fails to connect has certainly not been applied.
      await connected(replica.channel, endpoint, Date.now() + CONNECT_TIMEOUT_MS);
      const deadlineMs = Date.now() + (change === 'once' ? nonRetryableTimeoutMs : responseTimeoutMs);
      return await callUnary({ ...replica, lostAs: ErrorCode.OUTCOMEUNKNOWN }, stub, request, deadlineMs);
    } catch (error) {
      if (isReplicaFailure(error)) this.pool.disconnect(endpoint);
      throw error;
    }
  }

  /** Calls a member through an endpoint. Throws a RelayError if the member does not answer. */
  async relay(member: number, { stub, request }: PreparedCall, signal: AbortSignal): Promise<unknown> {
    const { endpoints, onFailure } = this.pool;
    const attempt = (endpoint: string): Promise<unknown> =>
      relay(this.replicaAt(endpoint, signal), member, stub.method as Method, request as RequestOf<Method>, Date.now() + relayTimeoutMs);
    // The member's failure is no reason to leave the endpoint.
    const outcome = await withFailover(
      (endpoint) => attempt(endpoint).catch((error: unknown) => (error instanceof RelayError ? error : Promise.reject(error as Error))),
      { endpoints, onFailure, retryMs: 0, signal },
    );
    if (outcome instanceof RelayError) throw outcome;
    return outcome;
  }

  /** Opens a stream, and fails over until its first response has arrived. The page resumes or repeats a stream that breaks later. */
  async open(
    { stub, request, change }: PreparedCall,
    isHistory: boolean,
    signal: AbortSignal,
  ): Promise<{ readonly endpoint: string; readonly first: unknown; readonly rest: AsyncGenerator<unknown, void> }> {
    const { pool } = this;
    const attempt = async (endpoint: string): ReturnType<ClusterCaller['open']> => {
      let isSent = false;
      const target = { ...this.targetAt(endpoint, signal), credentials: pool.credentials, onSend: () => (isSent = true) };
      const rest = probedStream(target, stub, request);
      const { value: first } = await rest.next().catch((error: unknown) => {
        const isUnknown = change !== undefined && isSent && error instanceof GroveError && UNAVAILABLE.includes(error.code);
        throw isUnknown ? new GroveError(ErrorCode.OUTCOMEUNKNOWN, error.path, error.detail) : error;
      });
      return { endpoint, first, rest };
    };
    if (!isHistory) return withFailover(attempt, { endpoints: pool.endpoints, onFailure: pool.onFailure, retryMs: 0, signal, change });
    const endpoints = await this.byOldestHistory(signal);
    return withFailover(attempt, { endpoints: () => endpoints, retryMs: 0, signal, change });
  }

  /** Returns the endpoints ordered by the start of their latest continuous history. Replicas that do not report one come last. */
  private async byOldestHistory(signal: AbortSignal): Promise<readonly string[]> {
    const { endpoints, auth } = this.options;
    if (endpoints.length === 1) return endpoints;
    const call = { stub: stubOf('GetHistoryInfo'), request: { fields: {}, call: { credentials: await credentialsOf(auth) } } };
    const startOf = (endpoint: string): Promise<number> =>
      callUnary(this.replicaAt(endpoint, signal), call.stub, call.request, Date.now() + historyInfoMs).then(
        ({ ranges }) => ranges.at(-1)?.first.zxid ?? Number.MAX_SAFE_INTEGER,
        () => Number.MAX_VALUE,
      );
    const starts = await Promise.all(endpoints.map(async (endpoint) => ({ endpoint, start: await startOf(endpoint) })));
    return starts.sort((one, other) => one.start - other.start).map(({ endpoint }) => endpoint);
  }

  private targetAt(endpoint: string, signal: AbortSignal): Omit<Replica, 'channel'> {
    return { endpoint, signal, clientName, cluster: pinnedCluster(this.clusterId), lostAs: ErrorCode.CONNECTIONLOSS };
  }

  private replicaAt(endpoint: string, signal: AbortSignal): Replica {
    return { ...this.targetAt(endpoint, signal), channel: this.pool.channelTo(endpoint) };
  }
}
