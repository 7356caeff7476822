import type { IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { passOn } from './pass-on';
import { refuse } from './refusal';
import { changesNothing, completed, mayBeRepeated } from './repetition';
import { LostReplica, ReplicaConnections, type Credential, type ReplicaTls } from './replica-connection';

/** Response timeout for retryable calls, after which the proxy fails over to the next replica. */
const answerMs = 3_000;
/** Response timeout for calls that must not be sent twice. */
const onlyAnswerMs = 60_000;
/** Total time to keep trying replicas before reporting a failure. It is longer than an election. */
const tryingMs = 5_000;
const pauseMs = 100;
/** Refresh interval for the members' addresses. */
const addressesMs = 10_000;

/** Errors after which another replica may succeed, or the outcome of a write is unknown. */
const passingReasons = new Set(['CONNECTIONLOSS', 'OPERATIONTIMEOUT', 'THROTTLEDOP', 'OUTCOMEUNKNOWN', 'NOTREADONLY']);

/** An RPC from the page. */
export interface ClusterCall {
  /** Fully qualified name, such as `grove.v1.CoordinationService`. */
  readonly service: string;
  readonly method: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** The replica to call, or null for any available replica. */
  readonly replica: number | null;
}

interface Answer {
  readonly endpoint: string;
  readonly status: number;
  readonly type: string;
  /** The complete body, or the live response for a streaming RPC. */
  readonly content: Buffer | IncomingMessage;
}

/** Proxies RPCs to the replica that responded last, and fails over to the next one. */
export class ClusterCalls {
  private readonly endpoints: readonly string[];
  private readonly credentials: readonly Credential[];
  private readonly connections: ReplicaConnections;
  private current = 0;
  private addresses: ReadonlyMap<number, string> = new Map();
  private addressesReadMs = -Infinity;

  constructor(options: { readonly endpoints: readonly string[]; readonly auth?: readonly Credential[]; readonly tls?: ReplicaTls }) {
    this.endpoints = options.endpoints;
    this.credentials = options.auth ?? [];
    this.connections = new ReplicaConnections(options.tls);
  }

  /** Forwards a call and writes the replica's response. */
  async answer(call: ClusterCall, response: ServerResponse): Promise<void> {
    const gone = new AbortController();
    response.once('close', () => gone.abort());
    try {
      const { endpoint, status, type, content } = await (call.replica === null
        ? this.askInTurn(call, gone.signal)
        : this.askOne(await this.addressOf(call.replica, gone.signal), call, gone.signal));
      response.writeHead(status, { 'content-type': type, 'grove-replica': endpoint });
      if (Buffer.isBuffer(content)) response.end(content);
      else if (!(await passOn(content, response, silenceMsOf(call)))) this.leave(endpoint);
    } catch (error) {
      if (gone.signal.aborted) return;
      const isUnknown = error instanceof LostReplica && error.wasSent && !changesNothing(call.method);
      const message = error instanceof Error ? error.message : String(error);
      if (isUnknown) refuse(response, { status: 500, code: 'unknown', message: `OUTCOMEUNKNOWN: ${message}` });
      else refuse(response, { status: 503, code: 'unavailable', message: `CONNECTIONLOSS: ${message}` });
    }
  }

  close(): void {
    this.connections.close();
  }

  /**
   * Tries the replicas in rotation. Rejects if none returns a final response. A replica without a leader may queue a write and forward it
   * later, so `wasSent` records whether any attempt reached a replica.
   */
  private async askInTurn(call: ClusterCall, signal: AbortSignal): Promise<Answer> {
    const untilMs = performance.now() + tryingMs;
    // Every retry sends the same bytes, so a write keeps its request ID.
    const body = this.bodyOf(call);
    const isRepeatable = mayBeRepeated(call.method);
    let wasSent = false;
    for (let attempt = 1; ; attempt += 1) {
      const endpoint = this.endpoints[this.current] ?? '';
      const isLast = performance.now() >= untilMs;
      try {
        const answer = await this.send(endpoint, call, body, isRepeatable ? answerMs : onlyAnswerMs, signal);
        const reason = passingReasonOf(answer);
        if (reason === null || !isRepeatable) return answer;
        wasSent ||= reason === 'OUTCOMEUNKNOWN';
        if (isLast && (!wasSent || changesNothing(call.method))) return answer;
        if (isLast) throw new LostReplica(`${endpoint}: ${reason}`, true);
      } catch (error) {
        if (!(error instanceof LostReplica)) throw error;
        wasSent ||= error.wasSent;
        if (isLast || signal.aborted || (wasSent && !isRepeatable)) throw new LostReplica(error.message, wasSent);
      }
      this.leave(endpoint);
      if (attempt % this.endpoints.length === 0) await sleep(pauseMs, undefined, { signal });
    }
  }

  private askOne(endpoint: string, call: ClusterCall, signal: AbortSignal): Promise<Answer> {
    return this.send(endpoint, call, this.bodyOf(call), mayBeRepeated(call.method) ? answerMs : onlyAnswerMs, signal);
  }

  private bodyOf({ method, body }: ClusterCall): Buffer {
    return Buffer.from(JSON.stringify(completed(method, body, this.credentials)));
  }

  private async send(
    endpoint: string,
    { service, method }: ClusterCall,
    body: Buffer,
    withinMs: number,
    signal: AbortSignal,
  ): Promise<Answer> {
    const message = await this.connections.ask(endpoint, `/${service}/${method}`, body, withinMs, signal);
    const { statusCode: status = 502, headers } = message;
    const type = headers['content-type'] ?? 'application/json';
    const isStream = type.startsWith('application/x-ndjson');
    return { endpoint, status, type, content: isStream ? message : await wholeOf(message, endpoint, withinMs) };
  }

  /** Fails over from `endpoint`, unless a concurrent call has already done so. */
  private leave(endpoint: string): void {
    if (this.endpoints[this.current] === endpoint) this.current = (this.current + 1) % this.endpoints.length;
  }

  private async addressOf(replica: number, signal: AbortSignal): Promise<string> {
    if (!this.addresses.has(replica)) {
      await this.readAddresses(signal);
    } else if (performance.now() - this.addressesReadMs > addressesMs) {
      // Refresh in the background: the replica that serves the refresh may hang while the target is healthy.
      this.addressesReadMs = performance.now();
      void this.readAddresses(new AbortController().signal).catch(() => undefined);
    }
    const address = this.addresses.get(replica);
    if (address === undefined) throw new Error(`the cluster has no replica ${replica}`);
    return address;
  }

  private async readAddresses(signal: AbortSignal): Promise<void> {
    const question = { service: 'grove.v1.MaintenanceService', method: 'ListMembers', body: {}, replica: null };
    const { status, content } = await this.askInTurn(question, signal);
    if (status !== 200 || !Buffer.isBuffer(content)) throw new Error('could not list the cluster members');
    const { members = [] } = JSON.parse(content.toString('utf8')) as {
      readonly members?: readonly { readonly replica: number; readonly clientAddress?: string }[];
    };
    this.addresses = new Map(members.map(({ replica, clientAddress = '' }) => [replica, clientAddress]));
    this.addressesReadMs = performance.now();
  }
}

/** Reads a unary response body. Throws ReplicaUnavailableError if it is interrupted or stalls. */
async function wholeOf(message: IncomingMessage, endpoint: string, withinMs: number): Promise<Buffer> {
  const timer = setTimeout(() => message.destroy(new Error('the response stalled')), withinMs);
  try {
    const pieces: Buffer[] = [];
    for await (const piece of message) pieces.push(piece as Buffer);
    return Buffer.concat(pieces);
  } catch (error) {
    throw new LostReplica(`${endpoint}: ${error instanceof Error ? error.message : String(error)}`, true);
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the reason to retry on another replica, or null if the response is final. */
function passingReasonOf({ status, content }: Answer): string | null {
  if (status === 200 || !Buffer.isBuffer(content)) return null;
  const reason = /"message":\s*"([A-Z]+)/.exec(content.toString('utf8'))?.[1] ?? '';
  return passingReasons.has(reason) || status === 503 ? reason || `HTTP ${status}` : null;
}

/** Returns the idle timeout after which a stream is considered dead. */
function silenceMsOf({ method, body }: ClusterCall): number {
  if (method !== 'Watch') return 15_000;
  const interval = Number(body['bookmarkIntervalMs'] ?? 0);
  return 3 * (interval > 0 ? Math.min(Math.max(interval, 500), 60_000) : 5_000);
}
