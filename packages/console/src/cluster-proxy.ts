import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { status as grpcStatus } from '@grpc/grpc-js';
import { ErrorCode, GroveError } from '@grove/typescript';
import { isReplicaFailure } from '@grove/typescript/failover';
import { grpcStatusOf } from '@grove/wire';
import type { ClusterCall, PreparedCall } from './cluster-call';
import { ClusterCaller, type ClusterOptions } from './cluster-caller';
import { sendError } from './error-response';
import { MemberRouter } from './member-router';

/** Answers the page's RPCs in JSON. A stream has one message per line. */
export class ClusterProxy {
  private readonly closing = new AbortController();
  private readonly cluster: ClusterCaller;
  private readonly members: MemberRouter;

  constructor(options: ClusterOptions) {
    this.cluster = new ClusterCaller(options);
    this.members = new MemberRouter(this.cluster, this.closing.signal);
  }

  async answer(call: ClusterCall, response: ServerResponse): Promise<void> {
    const disconnected = new AbortController();
    response.once('close', () => disconnected.abort());
    const { signal } = disconnected;
    const onAttempt = (endpoint: string): void => void response.setHeader('grove-replica', endpoint);
    try {
      const prepared = await this.cluster.prepare(call);
      const { requestStream, responseStream } = prepared.stub.definition;
      if (requestStream || (responseStream && call.replica !== null))
        throw new GroveError(ErrorCode.UNIMPLEMENTED, '', `the console does not forward this call of ${call.method}`);
      if (responseStream) return await this.forwardStream(call, prepared, response, signal);
      const message = await (call.replica === null
        ? this.cluster.callAny(prepared, signal, onAttempt)
        : this.members.call(call.replica, prepared, signal));
      // The cluster may have had no ID when the console started.
      const { status = message } = message as { readonly status?: unknown };
      if (call.method === 'Status' || call.method === 'Examine') this.cluster.clusterId ??= (status as { clusterId?: string }).clusterId;
      response.writeHead(200, { 'content-type': 'application/json' }).end(jsonOf(message, prepared));
    } catch (error) {
      if (signal.aborted) return;
      const code = error instanceof GroveError ? grpcStatusOf(error.code) : grpcStatus.INTERNAL;
      const body = { code: (grpcStatus[code] ?? '').toLowerCase(), message: error instanceof Error ? error.message : String(error) };
      if (response.headersSent) return void response.end(`${JSON.stringify({ error: body })}\n`);
      if (isReplicaFailure(error)) response.removeHeader('grove-replica');
      sendError(response, { status: isReplicaFailure(error) ? 503 : 400, ...body });
    }
  }

  close(): void {
    this.closing.abort();
    this.cluster.pool.close();
  }

  private async forwardStream(call: ClusterCall, prepared: PreparedCall, response: ServerResponse, signal: AbortSignal): Promise<void> {
    const isHistory = call.service === 'grove.v1.HistoryService';
    const { endpoint, first, rest } = await this.cluster.open(prepared, isHistory, signal);
    // The page would report the choice of another replica for its history as a failover.
    response.writeHead(200, { 'content-type': 'application/x-ndjson', ...(!isHistory && { 'grove-replica': endpoint }) });
    try {
      response.write(`${jsonOf(first, prepared)}\n`);
      for await (const message of rest) if (!response.write(`${jsonOf(message, prepared)}\n`)) await once(response, 'drain', { signal });
    } catch (error) {
      if (!isHistory && isReplicaFailure(error)) this.cluster.pool.onFailure(endpoint);
      throw error;
    }
    response.end();
  }
}

/** Proto3 JSON omits an absent message field. */
function jsonOf(message: unknown, { isJson }: PreparedCall): string {
  return JSON.stringify(message, (_, value: unknown) => (isJson === true ? (value ?? undefined) : value));
}
