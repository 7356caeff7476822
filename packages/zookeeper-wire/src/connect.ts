import type { JuteReader } from './jute-reader';
import type { JuteWriter } from './jute-writer';

/** The first packet that a client sends on a connection. Neither this request nor its response has a header. */

export interface ConnectRequest {
  readonly protocolVersion: number;
  readonly lastZxidSeen: number;
  readonly timeoutMs: number;
  /** ID of the session to resume, or 0 to request a new session. It is a bigint because ZooKeeper's session IDs use all 64 bits. */
  readonly sessionId: bigint;
  readonly password: Uint8Array;
  /** Whether the client accepts a read-only server. Null for clients older than ZooKeeper 3.4, which omit this field. */
  readonly readOnly: boolean | null;
}

export interface ConnectResponse {
  readonly protocolVersion: number;
  /** The negotiated session timeout in milliseconds, or 0 if the session has expired. */
  readonly timeoutMs: number;
  readonly sessionId: bigint;
  readonly password: Uint8Array;
  /** Whether the server is in read-only mode. Null if the server or the client is older than ZooKeeper 3.4. */
  readonly readOnly: boolean | null;
}

/** Fixed length of a session password. */
export const PASSWORD_BYTES = 16;

/** Returns null if the packet is malformed. */
export function readConnectRequest(reader: JuteReader): ConnectRequest | null {
  const protocolVersion = reader.int32();
  const lastZxidSeen = reader.integer();
  const timeoutMs = reader.int32();
  const sessionId = reader.bigint();
  const password = reader.bytes();
  const readOnly = reader.isAtEnd ? null : reader.boolean();
  return reader.failed ? null : { protocolVersion, lastZxidSeen, timeoutMs, sessionId, password, readOnly };
}

export function writeConnectRequest(writer: JuteWriter, request: ConnectRequest): void {
  const at = writer.beginPacket();
  writer.int32(request.protocolVersion);
  writer.integer(request.lastZxidSeen);
  writer.int32(request.timeoutMs);
  writer.bigint(request.sessionId);
  writer.range(request.password);
  if (request.readOnly !== null) writer.boolean(request.readOnly);
  writer.endPacket(at);
}

/** Returns null if the packet is malformed. */
export function readConnectResponse(reader: JuteReader): ConnectResponse | null {
  const protocolVersion = reader.int32();
  const timeoutMs = reader.int32();
  const sessionId = reader.bigint();
  const password = reader.bytes();
  const readOnly = reader.isAtEnd ? null : reader.boolean();
  return reader.failed ? null : { protocolVersion, timeoutMs, sessionId, password, readOnly };
}

export function writeConnectResponse(writer: JuteWriter, response: ConnectResponse): void {
  const at = writer.beginPacket();
  writer.int32(response.protocolVersion);
  writer.int32(response.timeoutMs);
  writer.bigint(response.sessionId);
  writer.range(response.password);
  if (response.readOnly !== null) writer.boolean(response.readOnly);
  writer.endPacket(at);
}
