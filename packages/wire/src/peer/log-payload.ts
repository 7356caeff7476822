import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';

/** Codecs for the payloads of internal log entries; see proto/grove/peer/v1/log.proto. */

export interface SessionOpened {
  readonly timeoutMs: number;
  readonly secretHash: Uint8Array;
  /** The connection's identities, as `scheme:id`. */
  readonly identities?: readonly string[];
}

export function encodeSessionOpened(payload: SessionOpened): Uint8Array {
  const writer = new ByteWriter(64);
  writer.integerField(1, payload.timeoutMs);
  writer.bytesField(2, payload.secretHash);
  for (const identity of payload.identities ?? []) writer.presentStringField(3, identity);
  return writer.take();
}

/** Returns null if the input is malformed. `secretHash` is a view of the input. */
export function decodeSessionOpened(buffer: Uint8Array, start = 0, end: number = buffer.length): Required<SessionOpened> | null {
  const reader = new ByteReader(buffer, start, end);
  const identities: string[] = [];
  let timeoutMs = 0;
  let secretHash = buffer.subarray(0, 0);
  while (reader.next()) {
    switch (reader.key) {
      case (1 << 3) | 0:
        timeoutMs = reader.int32();
        break;
      case (2 << 3) | 2:
        secretHash = reader.bytes();
        break;
      case (3 << 3) | 2:
        identities.push(reader.string());
        break;
      default:
        reader.skip();
    }
  }
  return reader.failed ? null : { timeoutMs, secretHash, identities };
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

const attachWriter = new ByteWriter(256);

export function encodeSessionAttached(payload: SessionAttached): Uint8Array {
  const writer = attachWriter;
  writer.integerField(1, payload.sessionId);
  writer.bytesField(2, payload.secretHash);
  for (const identity of payload.identities ?? []) writer.presentStringField(3, identity);
  if (payload.superuser !== undefined) writer.presentStringField(4, payload.superuser);
  writer.integerField(5, payload.generation ?? 0);
  return writer.take();
}

/** Returns null if the input is malformed. `secretHash` is a view of the input. */
export function decodeSessionAttached(buffer: Uint8Array, start = 0, end: number = buffer.length): SessionAttached | null {
  const reader = new ByteReader(buffer, start, end);
  const identities: string[] = [];
  let sessionId = 0;
  let superuser: string | undefined;
  let generation = 0;
  let secretHash = buffer.subarray(0, 0);
  while (reader.next()) {
    switch (reader.key) {
      case (1 << 3) | 0:
        sessionId = reader.unsigned();
        break;
      case (2 << 3) | 2:
        secretHash = reader.bytes();
        break;
      case (3 << 3) | 2:
        identities.push(reader.string());
        break;
      case (4 << 3) | 2:
        superuser = reader.string();
        break;
      case (5 << 3) | 0:
        generation = reader.int32();
        break;
      default:
        reader.skip();
    }
  }
  if (reader.failed) return null;
  return {
    sessionId,
    secretHash,
    identities,
    ...(superuser === undefined ? {} : { superuser }),
    ...(generation === 0 ? {} : { generation }),
  };
}

export interface SessionAuthenticated {
  /** The identities, as `scheme:id`. They never contain a password; a `digest` identity contains only a hash of the password. */
  readonly identities: readonly string[];
}

export function encodeSessionAuthenticated(payload: SessionAuthenticated): Uint8Array {
  const writer = new ByteWriter(64);
  for (const identity of payload.identities) writer.presentStringField(1, identity);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeSessionAuthenticated(buffer: Uint8Array, start = 0, end: number = buffer.length): SessionAuthenticated | null {
  const reader = new ByteReader(buffer, start, end);
  const identities: string[] = [];
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) identities.push(reader.string());
    else reader.skip();
  }
  return reader.failed ? null : { identities };
}

/** Identifies an expired container or TTL znode. The zxids record the state that the znode had when the leader found it to be expired. */
export interface ReapedZnode {
  readonly path: string;
  readonly czxid: number;
  readonly mzxid: number;
}

export function encodeZnodesReaped(znodes: readonly ReapedZnode[]): Uint8Array {
  const writer = new ByteWriter(64);
  for (const znode of znodes) {
    const begin = writer.beginMessage(1);
    writer.stringField(1, znode.path);
    writer.integerField(2, znode.czxid);
    writer.integerField(3, znode.mzxid);
    writer.endMessage(begin);
  }
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeZnodesReaped(buffer: Uint8Array, start = 0, end: number = buffer.length): readonly ReapedZnode[] | null {
  const reader = new ByteReader(buffer, start, end);
  const znodes: ReapedZnode[] = [];
  while (reader.next()) {
    if (reader.key !== ((1 << 3) | 2)) {
      reader.skip();
      continue;
    }
    const outerEnd = reader.enter();
    let path = '';
    let czxid = 0;
    let mzxid = 0;
    while (reader.next()) {
      if (reader.key === ((1 << 3) | 2)) path = reader.string();
      else if (reader.key === 2 << 3) czxid = reader.unsigned();
      else if (reader.key === 3 << 3) mzxid = reader.unsigned();
      else reader.skip();
    }
    reader.leave(outerEnd);
    znodes.push({ path, czxid, mzxid });
  }
  return reader.failed ? null : znodes;
}

export interface SessionsExpired {
  readonly sessionIds: readonly number[];
  /**
   * The expected generation (a counter that increases on each attach) of each session. A session is expired only if its generation still
   * matches.
   */
  readonly generations: readonly number[];
}

export function encodeSessionsExpired(payload: SessionsExpired): Uint8Array {
  const writer = new ByteWriter(16 + payload.sessionIds.length * 10);
  writePackedIntegers(writer, 1, payload.sessionIds);
  writePackedIntegers(writer, 2, payload.generations);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeSessionsExpired(buffer: Uint8Array, start = 0, end: number = buffer.length): SessionsExpired | null {
  const reader = new ByteReader(buffer, start, end);
  const sessionIds: number[] = [];
  const generations: number[] = [];
  while (reader.next()) {
    if (!readRepeatedInteger(reader, 1, sessionIds) && !readRepeatedInteger(reader, 2, generations)) reader.skip();
  }
  return reader.failed || generations.length !== sessionIds.length ? null : { sessionIds, generations };
}

export interface SilentSessions {
  readonly isComplete: boolean;
  readonly sessionIds: readonly number[];
  readonly generations: readonly number[];
  readonly silentMs: readonly number[];
  readonly activeSessionIds: readonly number[];
}

export function encodeSilentSessions(payload: SilentSessions): Uint8Array {
  const writer = new ByteWriter(16 + payload.sessionIds.length * 10);
  writer.booleanField(1, payload.isComplete);
  writePackedIntegers(writer, 2, payload.sessionIds);
  writePackedIntegers(writer, 3, payload.generations);
  writePackedIntegers(writer, 4, payload.silentMs);
  writePackedIntegers(writer, 5, payload.activeSessionIds);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeSilentSessions(buffer: Uint8Array, start = 0, end: number = buffer.length): SilentSessions | null {
  const reader = new ByteReader(buffer, start, end);
  const lists: [number[], number[], number[], number[]] = [[], [], [], []];
  let isComplete = false;
  while (reader.next()) {
    if (reader.key === 1 << 3) isComplete = reader.boolean();
    else if (!lists.some((list, at) => readRepeatedInteger(reader, 2 + at, list))) reader.skip();
  }
  const [sessionIds, generations, silentMs, activeSessionIds] = lists;
  if (reader.failed || generations.length !== sessionIds.length || silentMs.length !== sessionIds.length) return null;
  return { isComplete, sessionIds, generations, silentMs, activeSessionIds };
}

export interface FeatureLevelRaised {
  readonly level: number;
}

export function encodeFeatureLevelRaised(payload: FeatureLevelRaised): Uint8Array {
  const writer = new ByteWriter(16);
  writer.integerField(1, payload.level);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeFeatureLevelRaised(buffer: Uint8Array, start = 0, end: number = buffer.length): FeatureLevelRaised | null {
  const reader = new ByteReader(buffer, start, end);
  let level = 0;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) level = reader.int32();
    else reader.skip();
  }
  return reader.failed ? null : { level };
}

/** Writes a packed `repeated int64` field. */
export function writePackedIntegers(writer: ByteWriter, field: number, values: readonly number[]): void {
  if (values.length === 0) return;
  const begin = writer.beginMessage(field);
  for (const value of values) writer.signed(value);
  writer.endMessage(begin);
}

/**
 * Reads a repeated field of non-negative integers, packed or unpacked. If the reader's current field has number `field`, appends its values
 * to `values` and returns true.
 */
export function readRepeatedInteger(reader: ByteReader, field: number, values: number[]): boolean {
  if (reader.key === field * 8) {
    values.push(reader.unsigned());
    return true;
  }
  if (reader.key !== field * 8 + 2) return false;
  const outerEnd = reader.enter();
  while (!reader.failed && reader.position < reader.end) values.push(reader.unsigned());
  reader.leave(outerEnd);
  return true;
}
