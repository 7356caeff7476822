/** The directions of the codecs that only tests need. Decoders return null if the input is malformed. */
import type { CallOptions } from '../client/call-options';
import { messageCodec } from '../client/message-codec';
import { HoldKindNumber } from '../client/recipe';
import type { FollowHoldersRequest, HoldRequest, HoldResponse, HoldersList } from '../client/recipe';
import { writeStat } from '../client/stat';
import { WatchEventTypeNumber, writeWatchEvent, type WatchResponse } from '../client/watch';
import type { SessionGrant } from '../codec';
import { ByteWriter } from '../encoding/byte-writer';
import type {
  FeatureLevelRaised,
  ReapedZnode,
  SessionAttached,
  SessionAuthenticated,
  SessionOpened,
  SessionsExpired,
} from '../peer/log-payload';

const NO_OPTIONS: CallOptions = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };

export function encodeHoldRequest(request: HoldRequest): Uint8Array {
  const kind = request.kind === null ? 0 : HoldKindNumber[request.kind];
  const { credentials, session, zxidBeforeFirstAttempt = 0 } = request;
  const call = { ...NO_OPTIONS, ...session, credentials, zxidBeforeFirstAttempt };
  return messageCodec.encode('HoldRequest', { ...request, kind, call });
}

/** Returns null if the input is malformed or the state is unknown. */
export function decodeHoldResponse(bytes: Uint8Array): HoldResponse | null {
  const message = messageCodec.decode('HoldResponse', bytes);
  if (message === null) return null;
  const { state, token, validMs, ahead, holder, reason, znode, sessionId, zxid, nextCallMs } = message;
  if (state === 'queued') return { state, token, ahead, holder, znode, sessionId, zxid };
  return state === 'held' ? { state, token, validMs, znode, sessionId, zxid, nextCallMs } : { state, reason };
}

export function encodeFollowHoldersRequest(request: FollowHoldersRequest): Uint8Array {
  const { credentials, minZxid } = request;
  return messageCodec.encode('FollowHoldersRequest', { ...request, call: { ...NO_OPTIONS, credentials, minZxid } });
}

/** Returns null if the input is malformed. */
export function decodeHoldersList(bytes: Uint8Array): HoldersList | null {
  return messageCodec.decode('FollowHoldersResponse', bytes);
}

export function encodeOpenSessionRequest(request: { readonly timeoutMs: number }): Uint8Array {
  return messageCodec.encode('OpenSessionRequest', request);
}

export function decodeOpenSessionResponse(bytes: Uint8Array): SessionGrant | null {
  return messageCodec.decode('OpenSessionResponse', bytes);
}

export function decodeSessionOpened(buffer: Uint8Array, start?: number, end?: number): Required<SessionOpened> | null {
  return messageCodec.decode('peer.SessionOpened', buffer, start, end);
}

export function decodeSessionAttached(buffer: Uint8Array, start?: number, end?: number): SessionAttached | null {
  return messageCodec.decode('peer.SessionAttached', buffer, start, end);
}

export function decodeSessionAuthenticated(buffer: Uint8Array, start?: number, end?: number): SessionAuthenticated | null {
  return messageCodec.decode('peer.SessionAuthenticated', buffer, start, end);
}

export function decodeZnodesReaped(buffer: Uint8Array, start?: number, end?: number): readonly ReapedZnode[] | null {
  return messageCodec.decode('peer.ZnodesReaped', buffer, start, end)?.znodes ?? null;
}

export function decodeSessionsExpired(buffer: Uint8Array, start?: number, end?: number): SessionsExpired | null {
  const payload = messageCodec.decode('peer.SessionsExpired', buffer, start, end);
  return payload?.generations.length === payload?.sessionIds.length ? payload : null;
}

export function encodeFeatureLevelRaised(payload: FeatureLevelRaised): Uint8Array {
  return messageCodec.encode('peer.FeatureLevelRaised', payload);
}

export function decodeFeatureLevelRaised(buffer: Uint8Array, start?: number, end?: number): FeatureLevelRaised | null {
  return messageCodec.decode('peer.FeatureLevelRaised', buffer, start, end);
}

export function encodeWatchResponse(response: WatchResponse): Uint8Array {
  const writer = new ByteWriter(256);
  for (const event of response.events) {
    const begin = writer.beginMessage(1);
    const { stat, ...details } = event;
    writeWatchEvent(writer, WatchEventTypeNumber[event.type], event.path, event.zxid, details);
    if (stat !== undefined) writeStat(writer, 6, stat);
    writer.endMessage(begin);
  }
  writer.integerField(2, response.zxid);
  writer.bytesField(3, response.cursor);
  return writer.take();
}
