import { JuteReader } from '@grove/zookeeper-wire';
import { damaged, unsupported, type MigrationError } from '../migration-error';
import type { FileProgress, Pacer } from '../progress';
import { ADLER_EMPTY, adler32 } from './adler';
import type { ZxidFile } from './file-names';
import { RECORD_BYTES_MAX, type FileReader } from './file-reader';
import { FILE_HEADER_BYTES, FORMAT_VERSION } from './log-file';
import { snapshotContent } from './snapshot-content';
import { readEncodedAcl } from './stored-acl';

export const SNAPSHOT_MAGIC = 0x5a4b534e;
/** The ACL number of the open ACL, which is not in the ACL table. */
export const OPEN_ACL_NUMBER = -1;
const SLASH = 0x2f;
/** A seal is the checksum of everything before it, as an int64, and the string "/". */
const SEAL_BYTES = 13;
const SEAL_END = Buffer.from([0, 0, 0, 1, SLASH]);
/** The sealed sections that may follow the tree: the digest (3.6) and the last zxid (3.9). Both start with a zxid. */
const DIGEST_SECTION_BYTES = 20;
const ZXID_SECTION_BYTES = 8;

/** The fields of a znode's Stat that ZooKeeper stores. */
export interface StoredStat {
  readonly czxid: number;
  readonly mzxid: number;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  readonly version: number;
  readonly creations: number;
  readonly aversion: number;
  readonly owner: bigint;
  readonly pzxid: number;
}

/** Receives a snapshot's content before its checksum has been verified. Bytes are valid only during the call. */
export interface SnapshotSink {
  session(id: bigint, timeoutMs: number): void;
  acl(number: number, encoded: Uint8Array): void;
  /** The root's path is empty. */
  znode(path: Uint8Array, data: Uint8Array | null, aclNumber: number, stat: StoredStat): void;
  /** Reports a zxid that had been applied when the snapshot ended. ZooKeeper 3.5 writes none. */
  trailer(zxid: number): void;
}

/** Returns null, or if the file is incomplete, the error to report in case no other snapshot can replace it. */
export async function readSnapshot(
  reader: FileReader,
  file: ZxidFile,
  sink: SnapshotSink,
  pacer: Pacer,
  onProgress: FileProgress,
): Promise<MigrationError | null> {
  const parser = new SnapshotParser(reader.locate(file.name), sink);
  for await (const piece of snapshotContent(reader, file, onProgress)) {
    parser.push(piece);
    if (pacer.isDue) await pacer.pause();
  }
  return parser.end();
}

type Section = 'header' | 'sessions' | 'acls' | 'znodes' | 'seal' | 'trailer';

/** Parses the decompressed content in pieces of any size. Offsets in its errors count decompressed bytes. */
export class SnapshotParser {
  private section: Section = 'header';
  /** The entries left in the session table or ACL table. */
  private left = 0;
  /** The unparsed bytes, which start at `offset`. */
  private pieces: Buffer[] = [];
  private pendingBytes = 0;
  private offset = 0;
  /** Parsing resumes at this number of pending bytes. It doubles, so that a large znode takes linear time. */
  private resumeBytes = 0;
  /** The checksum of the bytes before `offset`. */
  private checksum = ADLER_EMPTY;
  private hasRoot = false;

  constructor(
    private readonly location: string,
    private readonly sink: SnapshotSink,
  ) {}

  push(piece: Buffer): void {
    this.pieces.push(piece);
    this.pendingBytes += piece.length;
    if (this.pendingBytes < this.resumeBytes) return;
    this.parse();
    if (this.pendingBytes > RECORD_BYTES_MAX) throw this.damage(0, 'an entry is malformed');
    this.resumeBytes = this.pendingBytes * 2;
  }

  end(): MigrationError | null {
    let tail = this.parse();
    if (this.section === 'seal' && tail.length >= SEAL_BYTES) {
      if (!this.isSealed(tail, 0)) throw this.damage(0, 'the content before this offset does not match its checksum');
      tail = this.consume(tail, SEAL_BYTES);
      this.section = 'trailer';
    }
    if (this.section !== 'trailer') {
      if (endsWithSeal(tail)) throw this.damage(0, 'an entry is malformed');
      return this.damage(0, 'the snapshot is incomplete');
    }
    for (const length of [DIGEST_SECTION_BYTES, ZXID_SECTION_BYTES]) {
      if (!this.isSealed(tail, length)) continue;
      this.sink.trailer(new JuteReader(tail).integer());
      tail = this.consume(tail, length + SEAL_BYTES);
    }
    // The tree is complete even if the server was killed while it wrote these sections.
    if (tail.length >= DIGEST_SECTION_BYTES + SEAL_BYTES || endsWithSeal(tail))
      throw this.damage(0, 'the trailer does not match its checksum');
    return null;
  }

  /** Parses the complete entries among the pending bytes, and returns the rest. */
  private parse(): Buffer {
    const bytes = Buffer.concat(this.pieces);
    // Views of a plain Uint8Array are cheaper to create than views of a Buffer.
    const reader = new JuteReader(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
    let parsed = 0;
    while (this.section !== 'seal') {
      this.parseEntry(reader);
      if (reader.failed) break;
      parsed = reader.position;
    }
    return this.consume(bytes, parsed);
  }

  /** Has no effect if the reader fails, which it does on an incomplete entry. */
  private parseEntry(reader: JuteReader): void {
    if (this.section === 'header') this.parseHeader(reader);
    else if (this.section === 'znodes') this.parseZnode(reader);
    else if (this.left > 0) this.parseTableEntry(reader);
    else if (this.section === 'sessions') this.beginTable(reader, 'acls');
    else this.section = 'znodes';
  }

  private parseHeader(reader: JuteReader): void {
    if (reader.end < FILE_HEADER_BYTES) reader.fail();
    const [magic, version] = [reader.int32(), reader.int32()];
    if (reader.failed) return;
    if (magic !== SNAPSHOT_MAGIC) throw this.damage(0, 'it does not start like a snapshot');
    if (version !== FORMAT_VERSION) throw unsupported(this.location, 4, `the format version ${version}`);
    reader.int64();
    this.beginTable(reader, 'sessions');
  }

  private beginTable(reader: JuteReader, section: Section): void {
    this.left = reader.int32();
    if (!reader.failed) this.section = section;
  }

  private parseTableEntry(reader: JuteReader): void {
    const key = reader.bigint();
    const value = this.section === 'sessions' ? reader.int32() : readEncodedAcl(reader);
    if (reader.failed) return;
    if (typeof value === 'number') this.sink.session(key, value);
    else this.sink.acl(Number(key), value);
    this.left -= 1;
  }

  private parseZnode(reader: JuteReader): void {
    const start = reader.position;
    const path = reader.bytes();
    if (reader.failed) return;
    if (this.hasRoot ? path[0] !== SLASH : path.length > 0) throw this.damage(start, "a znode's path is invalid");
    if (path.length === 1) {
      this.section = 'seal';
      return;
    }
    const bytes = reader.bytes();
    const data = reader.isNull ? null : bytes;
    const aclNumber = reader.integer();
    const stat: StoredStat = {
      czxid: reader.integer(),
      mzxid: reader.integer(),
      ctimeMs: reader.integer(),
      mtimeMs: reader.integer(),
      version: reader.int32(),
      creations: reader.int32(),
      aversion: reader.int32(),
      owner: readOwner(reader),
      pzxid: reader.integer(),
    };
    if (hasFailed(reader)) return;
    this.hasRoot = true;
    this.sink.znode(path, data, aclNumber, stat);
  }

  /** Returns whether a valid seal follows the first `length` pending bytes. */
  private isSealed(tail: Buffer, length: number): boolean {
    const sealed = tail.subarray(0, length + SEAL_BYTES);
    if (sealed.length < length + SEAL_BYTES || !endsWithSeal(sealed)) return false;
    return tail.readUInt32BE(length + 4) === adler32(tail.subarray(0, length), this.checksum);
  }

  private consume(bytes: Buffer, length: number): Buffer {
    this.checksum = adler32(bytes.subarray(0, length), this.checksum);
    this.offset += length;
    const tail = bytes.subarray(length);
    this.pieces = [tail];
    this.pendingBytes = tail.length;
    return tail;
  }

  private damage(at: number, cause: string): MigrationError {
    const isCompressed = /\.(gz|snappy)$/.test(this.location);
    return damaged(this.location, this.offset + at, isCompressed ? `${cause} (the offset counts decompressed bytes)` : cause);
  }
}

/** A function, because the compiler assumes that the property cannot have changed since it was last tested. */
function hasFailed(reader: JuteReader): boolean {
  return reader.failed;
}

function readOwner(reader: JuteReader): bigint {
  reader.int64();
  return reader.high === 0 && reader.low === 0 ? 0n : (BigInt(reader.high) << 32n) | BigInt(reader.low >>> 0);
}

function endsWithSeal(bytes: Buffer): boolean {
  return (
    bytes.length >= SEAL_BYTES && bytes.readUInt32BE(bytes.length - SEAL_BYTES) === 0 && bytes.subarray(-SEAL_END.length).equals(SEAL_END)
  );
}
