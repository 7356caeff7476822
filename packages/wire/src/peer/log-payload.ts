import { messageCodec } from '../client/message-codec';
import type { Messages } from '../generated/messages';

/**
 * Codecs for the payloads of internal log entries; see proto/grove/peer/v1/log.proto. Each decoder reads buffer[start, end), and returns
 * null if the input is malformed. A decoded `secretHash` is a view of the input.
 */

export interface SessionOpened {
  readonly timeoutMs: number;
  readonly secretHash: Uint8Array;
  /** The connection's identities, as `scheme:id`. */
  readonly identities?: readonly string[];
}

export function encodeSessionOpened(payload: SessionOpened): Uint8Array {
  return messageCodec.encode('peer.SessionOpened', payload);
}

export interface SessionAttached {
  readonly sessionId: number;
  readonly secretHash: Uint8Array;
  /** The new connection's identities, as `scheme:id`. */
  readonly identities?: readonly string[];
  /**
   * The superuser identity that is configured on the replica to which the session attaches; empty if that replica has none. If the field is
   * absent, the session's superuser status is unchanged.
   */
  readonly superuser?: string;
  /**
   * The generation that the session must have for the attach to succeed. The generation is a counter that increases on each attach. If this
   * field is 0 or absent, any generation is accepted.
   */
  readonly generation?: number;
}

export function encodeSessionAttached(payload: SessionAttached): Uint8Array {
  return messageCodec.encode('peer.SessionAttached', payload);
}

export type SessionAuthenticated = Messages['peer.SessionAuthenticated'];

export function encodeSessionAuthenticated(payload: SessionAuthenticated): Uint8Array {
  return messageCodec.encode('peer.SessionAuthenticated', payload);
}

/** Identifies an expired container or TTL znode. The zxids record the state that the znode had when the leader found it to be expired. */
export type ReapedZnode = Messages['peer.ReapedZnode'];

export function encodeZnodesReaped(znodes: readonly ReapedZnode[]): Uint8Array {
  return messageCodec.encode('peer.ZnodesReaped', { znodes });
}

export type SessionsExpired = Messages['peer.SessionsExpired'];

export function encodeSessionsExpired(payload: SessionsExpired): Uint8Array {
  return messageCodec.encode('peer.SessionsExpired', payload);
}

export type SilentSessions = Messages['peer.SilentSessions'];

export function encodeSilentSessions(payload: SilentSessions): Uint8Array {
  return messageCodec.encode('peer.SilentSessions', payload);
}

export function decodeSilentSessions(buffer: Uint8Array, start?: number, end?: number): SilentSessions | null {
  const payload = messageCodec.decode('peer.SilentSessions', buffer, start, end);
  const count = payload?.sessionIds.length;
  return payload?.generations.length === count && payload?.silentMs.length === count ? payload : null;
}

export type FeatureLevelRaised = Messages['peer.FeatureLevelRaised'];
