import type { Messages } from './generated/messages';
import { messageCodec } from './client/message-codec';
import type { WatchRequest } from './client/watch';
import { fromStatusMessage, toStatusMessage } from './maintenance/replica-status';
import type { ReplicaStatus } from './maintenance/replica-status';

export type { ReplicaStatus };

/** Codecs for Watch requests, unary session calls, server information and status. Decoders return null if the input is malformed. */

export function encodeWatchRequest(request: WatchRequest): Uint8Array {
  const { sessionId, sessionSecret, minZxid, credentials = [], allowReadOnly = false } = request;
  return messageCodec.encode('WatchRequest', { ...request, call: { sessionId, sessionSecret, minZxid, credentials, allowReadOnly } });
}

/**
 * Decodes a WatchRequest. Returns null if the input is malformed or has an unknown event type. Ignoring an unknown type could leave the
 * list of types empty, and an empty list subscribes to all types.
 */
export function decodeWatchRequest(bytes: Uint8Array): WatchRequest | null {
  const message = messageCodec.decode('WatchRequest', bytes);
  if (message === null) return null;
  const { call, ...request } = message;
  const { allowReadOnly, sessionId, sessionSecret, minZxid, credentials } = call;
  return {
    ...request,
    allowReadOnly,
    sessionId,
    sessionSecret,
    minZxid,
    credentials,
    ...(call.consistency === 2 && { linearizable: true }),
  };
}

export interface SessionGrant {
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
  readonly timeoutMs: number;
  readonly zxid: number;
}

export function decodeOpenSessionRequest(bytes: Uint8Array): Messages['OpenSessionRequest'] | null {
  return messageCodec.decode('OpenSessionRequest', bytes);
}

export function encodeOpenSessionResponse(response: SessionGrant): Uint8Array {
  return messageCodec.encode('OpenSessionResponse', response);
}

export interface SessionCredentials {
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
}

export function encodeKeepAliveRequest(request: SessionCredentials): Uint8Array {
  return messageCodec.encode('KeepAliveRequest', request);
}

export function decodeKeepAliveRequest(bytes: Uint8Array): SessionCredentials | null {
  return messageCodec.decode('KeepAliveRequest', bytes);
}

export interface KeepAliveResponse {
  readonly confirmedMsAgo: number;
  readonly timeoutMs: number;
  readonly zxid: number;
}

export function encodeKeepAliveResponse(response: KeepAliveResponse): Uint8Array {
  return messageCodec.encode('KeepAliveResponse', response);
}

export function decodeKeepAliveResponse(bytes: Uint8Array): KeepAliveResponse | null {
  return messageCodec.decode('KeepAliveResponse', bytes);
}

export function decodeCloseSessionRequest(bytes: Uint8Array): SessionCredentials | null {
  return messageCodec.decode('CloseSessionRequest', bytes);
}

export function encodeCloseSessionResponse(response: { readonly zxid: number }): Uint8Array {
  return messageCodec.encode('CloseSessionResponse', response);
}

/** The version and limits of a replica. A limit of 0 means that the server does not report it. */
export interface ServerInfo {
  /** The version of Grove. */
  readonly version: string;
  /** The cluster's feature level. */
  readonly featureLevel: number;
  /** The replica ID, 1 to 9. */
  readonly replica: number;
  /** The maximum data size of a znode, in bytes. */
  readonly maxDataBytes: number;
  /** The maximum size of a message to or from a client, in bytes. */
  readonly maxFrameBytes: number;
  /** The maximum number of operations in a multi. */
  readonly maxMultiParts: number;
  /** The minimum session timeout, in milliseconds. */
  readonly minSessionTimeoutMs: number;
  /** The maximum session timeout, in milliseconds. */
  readonly maxSessionTimeoutMs: number;
  /** The default session timeout, in milliseconds. */
  readonly defaultSessionTimeoutMs: number;
  /** The maximum number of outstanding requests per session. */
  readonly maxOutstandingRequests: number;
  /** The maximum number of sessions in the cluster. */
  readonly maxSessions: number;
  /** The maximum number of watches per session. */
  readonly maxWatchesPerSession: number;
  /** The maximum number of znodes in one subtree deletion. */
  readonly maxSubtreeDeletions: number;
  /** The maximum number of entries in an ACL. */
  readonly maxAclEntries: number;
  /** The maximum number of identities per session. */
  readonly maxIdentities: number;
  /** The maximum number of request IDs retained for deduplicating writes. */
  readonly requestIdsKept: number;
  /** How long a request ID is retained, in milliseconds. */
  readonly requestIdKeptMs: number;
  /** The maximum size of a page of children, in bytes. */
  readonly maxPageBytes: number;
  /** The maximum total size of the read results of one multi, in bytes. */
  readonly maxMultiReadBytes: number;
  /** The interval between checks for expired container and TTL znodes, in milliseconds. */
  readonly reapIntervalMs: number;
  /** The maximum total size of pending requests on this replica, in bytes. */
  readonly maxPendingBytes: number;
  /** The maximum total size of the ACLs that one operation may evaluate, in bytes. */
  readonly maxAclBytesAsked: number;
  /** The cluster ID, a UUID. Absent until the replica has caught up for the first time. */
  readonly clusterId?: string;
}

export function encodeServerInfo(info: Partial<ServerInfo>): Uint8Array {
  return messageCodec.encode('GetServerInfoResponse', info);
}

export function decodeServerInfo(bytes: Uint8Array): ServerInfo | null {
  return messageCodec.decode('GetServerInfoResponse', bytes);
}

/** Returns true if the bytes are a valid empty message. Unknown fields are ignored. */
export function isEmptyRequest(bytes: Uint8Array): boolean {
  return messageCodec.decode('GetServerInfoRequest', bytes) !== null;
}

export function encodeStatusResponse(status: ReplicaStatus): Uint8Array {
  return messageCodec.encode('StatusResponse', toStatusMessage(status));
}

export function decodeStatusResponse(bytes: Uint8Array): ReplicaStatus | null {
  const message = messageCodec.decode('StatusResponse', bytes);
  return message === null ? null : fromStatusMessage(message);
}
