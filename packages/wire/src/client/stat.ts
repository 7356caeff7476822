import { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';

/**
 * The lifetime of a znode: until it is deleted (`persistent`), until its session ends (`ephemeral`), until its last child is deleted
 * (`container`), or until it is childless and unmodified for its time to live (`ttl`).
 */
export type NodeKind = 'persistent' | 'ephemeral' | 'container' | 'ttl';

/** The protobuf enum value of each `NodeKind`. The value 0 (unspecified) is also treated as persistent. */
export const NodeKindNumber = { persistent: 1, ephemeral: 2, container: 3, ttl: 4 } as const;

const nodeKinds: readonly (NodeKind | undefined)[] = [undefined, 'persistent', 'ephemeral', 'container', 'ttl'];

/** Returns the znode kind for a protobuf enum value, or null if the value is 0 or unknown. */
export function nodeKindOf(number: number): NodeKind | null {
  return nodeKinds[number] ?? null;
}

/** The metadata of a znode. */
export interface Stat {
  /** The zxid of the znode's creation. */
  readonly czxid: number;
  /** The zxid of the last data change. */
  readonly mzxid: number;
  /** The zxid at which a child was last created or deleted. */
  readonly pzxid: number;
  /** The creation time according to the leader's clock, in milliseconds since the Unix epoch. */
  readonly ctimeMs: number;
  /** The time of the last data change, in milliseconds since the Unix epoch. */
  readonly mtimeMs: number;
  /** The number of data changes. Pass it as `version` to make a write conditional. */
  readonly version: number;
  /** The number of changes to the znode's children. */
  readonly cversion: number;
  /** The number of ACL changes. */
  readonly aversion: number;
  /**
   * The kind of znode. The value `unknown` stands for a kind that a newer server version introduced. Do not treat such a znode as
   * persistent.
   */
  readonly kind: NodeKind | 'unknown';
  /** The session that owns an ephemeral znode; 0 for other kinds. */
  readonly ownerSessionId: number;
  /** The time to live of a TTL znode, in milliseconds; 0 for other kinds. */
  readonly ttlMs: number;
  /** The size of the data, in bytes. */
  readonly dataLength: number;
  /** The number of children. */
  readonly numChildren: number;
}

/**
 * The number of bits in the low half of a varint. A varint is decoded in two halves, each a whole number of 7-bit groups, so that each half
 * fits in an int32 and the combined value is a safe integer.
 */
const LOW_BITS = 28;
const HIGH_BITS = 21;
const TWO_POW_28 = 0x10000000;

/** Reads all fields of a Stat message. */
export function readStat(reader: ByteReader): Stat {
  return readStatFast(reader) ?? readStatGeneral(reader);
}

/** Reads the Stat message at the reader's current field. */
export function readStatField(reader: ByteReader): Stat {
  const outer = reader.enter();
  const stat = readStat(reader);
  reader.leave(outer);
  return stat;
}

/** Returns the value of a Stat field that is absent. */
export function emptyStat(): Stat {
  return readStat(new ByteReader());
}

/**
 * A fast path for reading a Stat, with inlined varint decoding. It exists because Stats dominate the cost of decoding responses. Returns
 * null without consuming input if the Stat contains a negative or very large number, an unknown field or malformed bytes.
 */
function readStatFast(reader: ByteReader): Stat | null {
  const { buffer, end } = reader;
  if (reader.failed || end > buffer.length) return null;
  let position = reader.position;
  let czxid = 0;
  let mzxid = 0;
  let pzxid = 0;
  let ctimeMs = 0;
  let mtimeMs = 0;
  let version = 0;
  let cversion = 0;
  let aversion = 0;
  let kind = 0;
  let ownerSessionId = 0;
  let ttlMs = 0;
  let dataLength = 0;
  let numChildren = 0;
  while (position < end) {
    const key = buffer[position++] ?? 0;
    let byte = buffer[position++] ?? 0;
    let value = byte & 0x7f;
    for (let bits = 7; byte >= 0x80 && bits < LOW_BITS; bits += 7) {
      byte = buffer[position++] ?? 0;
      value |= (byte & 0x7f) << bits;
    }
    if (byte >= 0x80) {
      let high = 0;
      for (let bits = 0; byte >= 0x80 && bits < HIGH_BITS; bits += 7) {
        byte = buffer[position++] ?? 0;
        high |= (byte & 0x7f) << bits;
      }
      // Leave the fast path if the varint is too long, or if an int32 field has a large or negative value. The caller then uses the general
      // decoder, which truncates int32 fields to 32 bits.
      if (byte >= 0x80 || (key >= 6 << 3 && key !== 10 << 3 && key !== 11 << 3)) return null;
      value += high * TWO_POW_28;
    }
    if (key === 1 << 3) czxid = value;
    else if (key === 2 << 3) mzxid = value;
    else if (key === 3 << 3) pzxid = value;
    else if (key === 4 << 3) ctimeMs = value;
    else if (key === 5 << 3) mtimeMs = value;
    else if (key === 6 << 3) version = value;
    else if (key === 7 << 3) cversion = value;
    else if (key === 8 << 3) aversion = value;
    else if (key === 9 << 3) kind = value;
    else if (key === 10 << 3) ownerSessionId = value;
    else if (key === 11 << 3) ttlMs = value;
    else if (key === 12 << 3) dataLength = value;
    else if (key === 13 << 3) numChildren = value;
    else return null;
  }
  if (position !== end) return null;
  reader.position = position;
  return {
    czxid,
    mzxid,
    pzxid,
    ctimeMs,
    mtimeMs,
    version,
    cversion,
    aversion,
    kind: statKindOf(kind),
    ownerSessionId,
    ttlMs,
    dataLength,
    numChildren,
  };
}

function readStatGeneral(reader: ByteReader): Stat {
  const stat: { -readonly [Name in keyof Stat]: Stat[Name] } = emptyStat();
  while (reader.next()) {
    if (reader.key === 1 << 3) stat.czxid = reader.unsigned();
    else if (reader.key === 2 << 3) stat.mzxid = reader.unsigned();
    else if (reader.key === 3 << 3) stat.pzxid = reader.unsigned();
    else if (reader.key === 4 << 3) stat.ctimeMs = reader.integer();
    else if (reader.key === 5 << 3) stat.mtimeMs = reader.integer();
    else if (reader.key === 6 << 3) stat.version = reader.int32();
    else if (reader.key === 7 << 3) stat.cversion = reader.int32();
    else if (reader.key === 8 << 3) stat.aversion = reader.int32();
    else if (reader.key === 9 << 3) stat.kind = statKindOf(reader.int32());
    else if (reader.key === 10 << 3) stat.ownerSessionId = reader.unsigned();
    else if (reader.key === 11 << 3) stat.ttlMs = reader.unsigned();
    else if (reader.key === 12 << 3) stat.dataLength = reader.int32();
    else if (reader.key === 13 << 3) stat.numChildren = reader.int32();
    else reader.skip();
  }
  return stat;
}

function statKindOf(number: number): Stat['kind'] {
  return number === 0 ? 'persistent' : (nodeKindOf(number) ?? 'unknown');
}

/** Writes a Stat as field `field`. Throws a RangeError for kind `unknown`, which has no protocol value. */
export function writeStat(writer: ByteWriter, field: number, stat: Stat): void {
  if (stat.kind === 'unknown') throw new RangeError('cannot encode a znode of unknown kind');
  const begin = writer.beginMessage(field);
  writer.integerField(1, stat.czxid);
  writer.integerField(2, stat.mzxid);
  writer.integerField(3, stat.pzxid);
  writer.integerField(4, stat.ctimeMs);
  writer.integerField(5, stat.mtimeMs);
  writer.integerField(6, stat.version);
  writer.integerField(7, stat.cversion);
  writer.integerField(8, stat.aversion);
  writer.integerField(9, NodeKindNumber[stat.kind]);
  writer.integerField(10, stat.ownerSessionId);
  writer.integerField(11, stat.ttlMs);
  writer.integerField(12, stat.dataLength);
  writer.integerField(13, stat.numChildren);
  writer.endMessage(begin);
}
