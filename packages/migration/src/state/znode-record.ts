import { crc32 } from 'node:zlib';
import { copyBytes } from '@grove/tree/memory/byte-arena';
import type { StoredStat } from '../files/snapshot-file';

/**
 * A znode in one byte range: a header, the path, the data and the Stat. The part after the header is exactly the input of ZooKeeper's
 * per-znode digest. The root's path is empty. Numbers are big-endian.
 */
const Header = { pathLength: 0, dataLength: 4, acl: 8, digest: 12, isEphemeral: 16 } as const;
const HEADER_BYTES = 17;
const Stat = { czxid: 0, mzxid: 8, pzxid: 16, ctimeMs: 24, mtimeMs: 32, version: 40, creations: 44, aversion: 48, owner: 52 } as const;
const STAT_BYTES = 60;
const NULL_LENGTH = -1;
const TWO_POW_32 = 2 ** 32;
/** ZooKeeper's digest leaves out the znodes with this prefix. */
const UNDIGESTED_PREFIX = Buffer.from('/zookeeper/');

/** `owner` alone does not tell a session from a TTL. */
export type RecordStat = StoredStat & { readonly isEphemeral: boolean };

/** A view of a record. Records are never modified. */
export class ZnodeRecord {
  constructor(
    readonly bytes: Uint8Array,
    readonly start = 0,
  ) {}

  /**
   * @param acl A number of the AclTable.
   * @param scratch Holds the record if it is large enough, which saves an allocation.
   */
  static of(
    path: Uint8Array,
    data: Uint8Array | null,
    acl: number,
    stat: StoredStat,
    isEphemeral: boolean,
    scratch?: Uint8Array,
  ): ZnodeRecord {
    const at = HEADER_BYTES + path.length + (data?.length ?? 0);
    const end = at + STAT_BYTES;
    const bytes = scratch !== undefined && end <= scratch.length ? scratch : allocate(end);
    putInt32(bytes, Header.pathLength, path.length);
    putInt32(bytes, Header.dataLength, data?.length ?? NULL_LENGTH);
    putInt32(bytes, Header.acl, acl);
    bytes[Header.isEphemeral] = Number(isEphemeral);
    bytes.set(path, HEADER_BYTES);
    if (data !== null) bytes.set(data, HEADER_BYTES + path.length);
    putInt64(bytes, at + Stat.czxid, stat.czxid);
    putInt64(bytes, at + Stat.mzxid, stat.mzxid);
    putInt64(bytes, at + Stat.pzxid, stat.pzxid);
    putInt64(bytes, at + Stat.ctimeMs, stat.ctimeMs);
    putInt64(bytes, at + Stat.mtimeMs, stat.mtimeMs);
    putInt32(bytes, at + Stat.version, stat.version);
    putInt32(bytes, at + Stat.creations, stat.creations);
    putInt32(bytes, at + Stat.aversion, stat.aversion);
    if (stat.owner === 0n) putInt64(bytes, at + Stat.owner, 0);
    else new DataView(bytes.buffer, bytes.byteOffset).setBigInt64(at + Stat.owner, stat.owner);
    putInt32(bytes, Header.digest, isDigested(path) ? crc32(bytes.subarray(HEADER_BYTES, end)) : 0);
    return new ZnodeRecord(bytes);
  }

  get length(): number {
    return this.statStart + STAT_BYTES - this.start;
  }

  get pathStart(): number {
    return this.start + HEADER_BYTES;
  }

  get pathLength(): number {
    return int32At(this.bytes, this.start + Header.pathLength);
  }

  get path(): Uint8Array {
    return this.bytes.subarray(this.pathStart, this.pathStart + this.pathLength);
  }

  get data(): Uint8Array | null {
    if (int32At(this.bytes, this.start + Header.dataLength) === NULL_LENGTH) return null;
    return this.bytes.subarray(this.pathStart + this.pathLength, this.statStart);
  }

  get acl(): number {
    return int32At(this.bytes, this.start + Header.acl);
  }

  get digest(): number {
    return int32At(this.bytes, this.start + Header.digest);
  }

  get czxid(): number {
    return int64At(this.bytes, this.statStart + Stat.czxid);
  }

  /** The stored `ephemeralOwner`. */
  get owner(): bigint {
    const at = this.statStart + Stat.owner;
    const [high, low] = [int32At(this.bytes, at), int32At(this.bytes, at + 4)];
    return high === 0 && low === 0 ? 0n : (BigInt(high) << 32n) | BigInt(low >>> 0);
  }

  get isEphemeral(): boolean {
    return this.bytes[this.start + Header.isEphemeral] === 1;
  }

  get stat(): RecordStat {
    const { bytes, statStart: at } = this;
    return {
      czxid: int64At(bytes, at + Stat.czxid),
      mzxid: int64At(bytes, at + Stat.mzxid),
      ctimeMs: int64At(bytes, at + Stat.ctimeMs),
      mtimeMs: int64At(bytes, at + Stat.mtimeMs),
      version: int32At(bytes, at + Stat.version),
      creations: int32At(bytes, at + Stat.creations),
      aversion: int32At(bytes, at + Stat.aversion),
      owner: this.owner,
      isEphemeral: this.isEphemeral,
      pzxid: int64At(bytes, at + Stat.pzxid),
    };
  }

  /** Returns a record that stays valid after the table changes. */
  copy(): ZnodeRecord {
    const bytes = allocate(this.length);
    copyBytes(this.bytes, this.start, this.start + bytes.length, bytes, 0);
    return new ZnodeRecord(bytes);
  }

  equals(other: ZnodeRecord): boolean {
    const recordBytes = (record: ZnodeRecord): Uint8Array => record.bytes.subarray(record.start, record.start + record.length);
    return Buffer.compare(recordBytes(this), recordBytes(other)) === 0;
  }

  private get statStart(): number {
    return this.pathStart + this.pathLength + Math.max(0, int32At(this.bytes, this.start + Header.dataLength));
  }
}

function isDigested(path: Uint8Array): boolean {
  for (let at = 0; at < UNDIGESTED_PREFIX.length; at += 1) if (path[at] !== UNDIGESTED_PREFIX[at]) return true;
  return false;
}

/** Returns uninitialized bytes from Node's pool. Views of a plain Uint8Array are cheaper to create than views of a Buffer. */
function allocate(length: number): Uint8Array {
  const { buffer, byteOffset } = Buffer.allocUnsafe(length);
  return new Uint8Array(buffer, byteOffset, length);
}

function int32At(bytes: Uint8Array, at: number): number {
  return ((bytes[at] ?? 0) << 24) | ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
}

function int64At(bytes: Uint8Array, at: number): number {
  return int32At(bytes, at) * TWO_POW_32 + (int32At(bytes, at + 4) >>> 0);
}

function putInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 24;
  bytes[at + 1] = value >> 16;
  bytes[at + 2] = value >> 8;
  bytes[at + 3] = value;
}

function putInt64(bytes: Uint8Array, at: number, value: number): void {
  putInt32(bytes, at, Math.floor(value / TWO_POW_32));
  putInt32(bytes, at + 4, value | 0);
}
