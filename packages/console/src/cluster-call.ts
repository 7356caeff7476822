import type { IncomingMessage } from 'node:http';

/** An RPC from the page. */
export interface ClusterCall {
  /** Fully qualified name of the gRPC service, such as `grove.v1.CoordinationService`. */
  readonly service: string;
  readonly method: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** The replica to call, or null for any available replica. */
  readonly replica: number | null;
}

export interface ProxiedResponse {
  readonly endpoint: string;
  readonly status: number;
  readonly type: string;
  /** The complete response body or, for a streaming RPC, the open response stream. */
  readonly content: Buffer | IncomingMessage;
}

/** Returns the body of a unary response, or an empty object if the body is not a JSON object. */
export function jsonOf({ content }: ProxiedResponse): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = Buffer.isBuffer(content) ? JSON.parse(content.toString('utf8')) : null;
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
  } catch {
    return {};
  }
}

export function jsonResponse(endpoint: string, status: number, body: unknown): ProxiedResponse {
  return { endpoint, status, type: 'application/json', content: Buffer.from(JSON.stringify(body)) };
}
