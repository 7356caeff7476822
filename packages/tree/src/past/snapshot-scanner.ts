import { RecordReader } from '../memory/record-codec';
import { NumberField } from '../memory/znode-columns';
import { NO_DATA_FLAG, RecordType } from '../snapshot/snapshot-format';
import { StateLoader } from '../snapshot/state-loader';
import { REQUEST_ID_BYTES } from '../state/request-ids';
import type { TreeOptions } from '../types';

/** Options for a state that never applies an entry. */
export const READ_ONLY_OPTIONS: TreeOptions = { maxDataBytes: 0, maxMultiParts: 0, historyMaxBytes: 0 };

const INT32_BYTES = 4;
/** The varints at the end of a znode record: the ACL ID, the child count, the creation ordinal, and the `NumberField` values. */
const LEADING_VARINTS = 3;
const ZNODE_VARINTS = LEADING_VARINTS + NumberField.owner + 1;

/** A znode record of a snapshot. `bytes` is valid only during the call that receives the record. */
export interface ScannedZnode {
  readonly bytes: Uint8Array;
  readonly pathStart: number;
  readonly pathEnd: number;
  readonly dataStart: number;
  readonly dataEnd: number;
  readonly noData: boolean;
  /** A grove.v1.NodeKind value. */
  readonly kind: number;
  readonly version: number;
  /** The sequence counter: the number of children ever created. */
  readonly creations: number;
  readonly aversion: number;
  /** The ID of an ACL record of the same snapshot, or 0 for the open ACL. */
  readonly acl: number;
  readonly childCount: number;
  readonly createOrdinal: number;
  readonly czxid: number;
  readonly mzxid: number;
  readonly pzxid: number;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  /** The session of an ephemeral znode, or the TTL of a TTL znode. */
  readonly owner: number;
}

/** Receives the records of a snapshot, in any order. */
export interface SnapshotVisitor {
  /** Returns true if `znode` should receive the znode with the path bytes[start, end). */
  selects(bytes: Uint8Array, start: number, end: number): boolean;
  znode?(znode: ScannedZnode): void;
  acl?(id: number, bytes: Uint8Array, start: number, end: number): void;
}

/** Reads selected znodes from a snapshot without building a tree. Nothing is allocated for the other records. */
export class SnapshotScanner {
  /** True once the end record has been read. */
  isComplete = false;
  /** Valid after the first chunk. */
  sequenceFloor = 0;
  imports: StateLoader['imports'] = { phase: 'none', finishedZxid: 0 };
  private readonly numbers = new Float64Array(ZNODE_VARINTS);

  constructor(private readonly visitor: SnapshotVisitor) {}

  /** Scans the next chunk. Throws if it is malformed. */
  add(chunk: Uint8Array): void {
    const reader = new RecordReader(chunk);
    while (!reader.atEnd) {
      const type = reader.byte();
      switch (type) {
        case RecordType.znode:
          this.scanZnode(reader);
          break;
        case RecordType.history:
          skipVarints(reader, 2);
          reader.byte();
          skipVarints(reader, 3);
          reader.blob();
          break;
        case RecordType.acl: {
          const id = reader.varint();
          reader.blob();
          this.visitor.acl?.(id, chunk, reader.blobStart, reader.blobEnd);
          break;
        }
        case RecordType.requestId:
        case RecordType.largeResponse:
          skipVarints(reader, 1);
          reader.position += REQUEST_ID_BYTES + 3 * INT32_BYTES;
          reader.blob();
          break;
        case RecordType.session:
          skipSession(reader);
          break;
        case RecordType.header: {
          // The header's layout depends on the format version, so the loader reads this one record.
          const loader = new StateLoader(READ_ONLY_OPTIONS);
          reader.position = loader.addPart(chunk, reader.position - 1, 1);
          this.sequenceFloor = loader.sequenceFloor;
          this.imports = loader.imports;
          break;
        }
        case RecordType.end:
          this.isComplete = true;
          break;
        default:
          throw new Error(`unknown snapshot record type ${type}`);
      }
    }
  }

  private scanZnode(reader: RecordReader): void {
    const kind = reader.byte();
    reader.blob();
    const { bytes, blobStart: pathStart, blobEnd: pathEnd } = reader;
    reader.blob();
    if (!this.visitor.selects(bytes, pathStart, pathEnd)) {
      reader.position += 3 * INT32_BYTES;
      skipVarints(reader, ZNODE_VARINTS);
      return;
    }
    const version = reader.int32();
    const creations = reader.int32();
    const aversion = reader.int32();
    const { numbers } = this;
    reader.varints(numbers, 0, ZNODE_VARINTS);
    this.visitor.znode?.({
      bytes,
      pathStart,
      pathEnd,
      dataStart: reader.blobStart,
      dataEnd: reader.blobEnd,
      noData: (kind & NO_DATA_FLAG) !== 0,
      kind: kind & ~NO_DATA_FLAG,
      version,
      creations,
      aversion,
      acl: numbers[0] ?? 0,
      childCount: numbers[1] ?? 0,
      createOrdinal: numbers[2] ?? 0,
      czxid: numbers[LEADING_VARINTS + NumberField.czxid] ?? 0,
      mzxid: numbers[LEADING_VARINTS + NumberField.mzxid] ?? 0,
      pzxid: numbers[LEADING_VARINTS + NumberField.pzxid] ?? 0,
      ctimeMs: numbers[LEADING_VARINTS + NumberField.ctimeMs] ?? 0,
      mtimeMs: numbers[LEADING_VARINTS + NumberField.mtimeMs] ?? 0,
      owner: numbers[LEADING_VARINTS + NumberField.owner] ?? 0,
    });
  }
}

function skipVarints(reader: RecordReader, count: number): void {
  const { bytes } = reader;
  let { position } = reader;
  let left = count;
  while (left > 0 && position < bytes.length) left -= 1 - ((bytes[position++] ?? 0) >> 7);
  if (left > 0) throw new Error('a snapshot chunk ends inside a record');
  reader.position = position;
}

function skipSession(reader: RecordReader): void {
  skipVarints(reader, 4);
  reader.blob();
  // The connection's identities, then the added identities.
  for (let lists = 2; lists > 0; lists -= 1) {
    for (let count = reader.varint(); count > 0; count -= 1) reader.blob();
  }
  skipVarints(reader, 1);
  for (let count = reader.varint(); count > 0; count -= 1) {
    reader.int32();
    reader.blob();
  }
}
