import type { IncomingMessage, ServerResponse } from 'node:http';
import type { LookupFunction } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { jsonOf, jsonResponse, type ClusterCall, type ProxiedResponse } from './cluster-call';
import { forwardStream } from './forward-stream';
import { sendError } from './error-response';
import { HistoryProxy, isHistoryStream } from './history-proxy';
import { MemberRouter } from './member-router';
import { isReadOnly, withCallOptions, isIdempotent } from './retry-policy';
import { ReplicaUnavailableError, ReplicaConnections, type Credential, type ReplicaTls } from './replica-connection';

/** Response timeout for retryable calls, after which the proxy fails over to the next replica. */
const responseTimeoutMs = 3_000;
/** Response timeout for calls that must not be sent twice. */
const nonRetryableTimeoutMs = 60_000;
/** Total time to keep trying replicas before reporting a failure. This is long enough for a leader election to finish. */
const retryBudgetMs = 5_000;
const pauseMs = 100;
/** Response timeout for a relayed call: longer than the replica waits for a member (1.5 s), and shorter than the page waits (2 s). */
const relayTimeoutMs = 1_900;

/** The page's administrative RPCs. They use generated stubs; all other RPCs are forwarded as JSON. */
const adminMethods =
  /^grove\.v1\.(MaintenanceService\/(Status|ListMembers|TerminateSession)|DiagnosticsService\/(Examine|ListSessions|ListTraffic|Relay))$/;

/** Errors that allow a retry: either another replica may succeed, or the outcome of a write is unknown. */
const retryableErrors = new Set(['CONNECTIONLOSS', 'OPERATIONTIMEOUT', 'THROTTLEDOP', 'OUTCOMEUNKNOWN', 'NOTREADONLY', 'WRONGCLUSTER']);

export interface ClusterProxyOptions {
  readonly endpoints: readonly string[];
  readonly auth?: readonly Credential[];
  readonly tls?: ReplicaTls;
  readonly clusterId?: string;
  readonly lookup?: LookupFunction;
}

/** Proxies RPCs to the replica that responded most recently. If that replica fails, switches to the next one. */
export class ClusterProxy {
  private readonly endpoints: readonly string[];
  private readonly credentials: readonly Credential[];
  private readonly connections: ReplicaConnections;
  private current = 0;
  private readonly members: MemberRouter;
  private readonly history: HistoryProxy;

  constructor(options: ClusterProxyOptions) {
    this.endpoints = options.endpoints;
    this.credentials = options.auth ?? [];
    this.connections = new ReplicaConnections(options.tls, options.clusterId, options.lookup);
    this.history = new HistoryProxy(this.endpoints, this.connections, this.credentials);
    this.members = new MemberRouter({
      endpoints: options.endpoints,
      callAny: (call, signal) => this.callWithFailover(call, signal),
      callAt: (endpoint, call, signal) => this.callReplica(endpoint, call, signal),
      callAnonymously: (endpoint, call, signal) => this.send(endpoint, call, call.body, responseTimeoutMs, signal),
      relay: (field, call, signal) => this.relay(field, call, signal),
    });
  }

  /** Forwards a call and writes the replica's response. */
  async answer(call: ClusterCall, response: ServerResponse): Promise<void> {
    const disconnected = new AbortController();
    response.once('close', () => disconnected.abort());
    try {
      if (isHistoryStream(call)) {
        await this.history.answer(call, response, disconnected.signal);
        return;
      }
      const proxied = await (call.replica === null
        ? this.callWithFailover(call, disconnected.signal)
        : this.members.call(call.replica, call, disconnected.signal));
      this.learnClusterId(call, proxied);
      const { endpoint, status, type, content } = proxied;
      response.writeHead(status, { 'content-type': type, 'grove-replica': endpoint });
      if (Buffer.isBuffer(content)) response.end(content);
      else if (!(await forwardStream(content, response, idleTimeoutMsOf(call)))) this.failOverFrom(endpoint);
    } catch (error) {
      if (disconnected.signal.aborted) return;
      const isUnknown = error instanceof ReplicaUnavailableError && error.wasSent && !isReadOnly(call.method);
      const message = error instanceof Error ? error.message : String(error);
      if (isUnknown) sendError(response, { status: 500, code: 'unknown', message: `OUTCOMEUNKNOWN: ${message}` });
      else sendError(response, { status: 503, code: 'unavailable', message: `CONNECTIONLOSS: ${message}` });
    }
  }

  close(): void {
    this.connections.close();
  }

  /**
   * Sends a call to each replica in turn until a replica returns a final (non-retryable) response. Rejects if no replica does. The error's
   * `wasSent` field records whether any attempt reached a replica. If an attempt did, a write may still take effect, because a replica
   * without a leader may queue the write and forward it later.
   */
  private async callWithFailover(call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse> {
    const untilMs = performance.now() + retryBudgetMs;
    // Every retry sends the same body, so a write keeps its request ID.
    const body = this.bodyOf(call);
    const isRepeatable = isIdempotent(call.method);
    let wasSent = false;
    for (let attempt = 1; ; attempt += 1) {
      const endpoint = this.endpoints[this.current] ?? '';
      const isLast = performance.now() >= untilMs;
      try {
        const response = await this.send(endpoint, call, body, isRepeatable ? responseTimeoutMs : nonRetryableTimeoutMs, signal);
        const reason = retryReasonOf(response);
        if (reason === null || !isRepeatable || (reason === 'WRONGCLUSTER' && !wasSent && attempt >= this.endpoints.length))
          return response;
        wasSent ||= reason === 'OUTCOMEUNKNOWN' || reason === 'OPERATIONTIMEOUT';
        if (isLast && (!wasSent || isReadOnly(call.method))) return response;
        if (isLast) throw new ReplicaUnavailableError(`${endpoint}: ${reason}`, true);
      } catch (error) {
        if (!(error instanceof ReplicaUnavailableError)) throw error;
        wasSent ||= error.wasSent;
        if (isLast || signal.aborted || (wasSent && !isRepeatable)) throw new ReplicaUnavailableError(error.message, wasSent);
      }
      this.failOverFrom(endpoint);
      if (attempt % this.endpoints.length === 0) await sleep(pauseMs, undefined, { signal });
    }
  }

  private callReplica(endpoint: string, call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse> {
    return this.send(endpoint, call, this.bodyOf(call), isIdempotent(call.method) ? responseTimeoutMs : nonRetryableTimeoutMs, signal);
  }

  private bodyOf({ method, body }: ClusterCall): ClusterCall['body'] {
    return withCallOptions(method, body, this.credentials);
  }

  private async send(
    endpoint: string,
    { service, method }: Pick<ClusterCall, 'service' | 'method'>,
    body: ClusterCall['body'],
    withinMs: number,
    signal: AbortSignal,
  ): Promise<ProxiedResponse> {
    const path = `/${service}/${method}`;
    // Loaded on first use, because `grove start` also runs a console, and building the stubs is slow.
    const stub = adminMethods.test(`${service}/${method}`) ? (await import('./admin-stubs.js')).stubOf(service, method) : null;
    const message = await (stub === null
      ? this.connections.post(endpoint, path, Buffer.from(JSON.stringify(body)), withinMs, signal)
      : this.connections.post(endpoint, path, stub.encode(body), withinMs, signal, 'application/proto'));
    const { statusCode: status = 502, headers } = message;
    const type = headers['content-type'] ?? 'application/json';
    if (type.startsWith('application/x-ndjson')) return { endpoint, status, type, content: message };
    const content = await readResponseBody(message, endpoint, withinMs);
    // An error is JSON, whatever the encoding of the request.
    if (stub === null || status !== 200) return { endpoint, status, type, content };
    try {
      return jsonResponse(endpoint, status, stub.decode(content));
    } catch {
      throw new ReplicaUnavailableError(`${endpoint}: the response could not be decoded`, true);
    }
  }

  /** Switches from `endpoint` to the next replica, unless a concurrent call has already switched. */
  private failOverFrom(endpoint: string): void {
    if (this.endpoints[this.current] === endpoint) this.current = (this.current + 1) % this.endpoints.length;
  }

  /** Sends a read-only call for a member to the current endpoint. If that endpoint cannot be reached, tries the others. */
  private async relay(field: string, call: ClusterCall, signal: AbortSignal): Promise<ProxiedResponse> {
    const body = { replica: call.replica, [field]: this.bodyOf(call) };
    for (let attempt = 1; ; attempt += 1) {
      const endpoint = this.endpoints[this.current] ?? '';
      try {
        return await this.send(endpoint, { service: 'grove.v1.DiagnosticsService', method: 'Relay' }, body, relayTimeoutMs, signal);
      } catch (error) {
        if (signal.aborted) throw error;
        this.failOverFrom(endpoint);
        if (attempt >= this.endpoints.length) throw error;
      }
    }
  }

  /** Pins the cluster ID from the first status that has one. The cluster may have had no ID when the console started. */
  private learnClusterId({ method }: ClusterCall, response: ProxiedResponse): void {
    if (this.connections.clusterId !== undefined || (method !== 'Status' && method !== 'Examine')) return;
    const body = jsonOf(response);
    const { clusterId } = (body['status'] ?? body) as { readonly clusterId?: unknown };
    if (typeof clusterId === 'string') this.connections.clusterId = clusterId;
  }
}

/** Reads a unary response body. Throws ReplicaUnavailableError if it is interrupted or stalls. */
async function readResponseBody(message: IncomingMessage, endpoint: string, withinMs: number): Promise<Buffer> {
  const timer = setTimeout(() => message.destroy(new Error('the response stalled')), withinMs);
  try {
    const pieces: Buffer[] = [];
    for await (const piece of message) pieces.push(piece as Buffer);
    return Buffer.concat(pieces);
  } catch (error) {
    throw new ReplicaUnavailableError(`${endpoint}: ${error instanceof Error ? error.message : String(error)}`, true);
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the reason to retry on another replica, or null if the response is final. */
function retryReasonOf({ status, content }: ProxiedResponse): string | null {
  if (status === 200 || !Buffer.isBuffer(content)) return null;
  const reason = /"message":\s*"([A-Z]+)/.exec(content.toString('utf8'))?.[1] ?? '';
  return retryableErrors.has(reason) || status === 503 ? reason || `HTTP ${status}` : null;
}

/** Returns the idle timeout after which a stream is considered dead. */
function idleTimeoutMsOf({ method, body }: ClusterCall): number {
  if (method !== 'Watch') return 15_000;
  const interval = Number(body['bookmarkIntervalMs'] ?? 0);
  return 3 * (interval > 0 ? Math.min(Math.max(interval, 500), 60_000) : 5_000);
}
