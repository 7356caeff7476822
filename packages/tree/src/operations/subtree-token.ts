import { ErrorCode, OperationReader } from '@grove/wire';
import { RecordReader, type RecordWriter } from '../memory/record-codec';

/** The page token of getSubtree. It holds only replicated values, so it is valid on every replica. Its content is untrusted input. */

/** Differs from the version of getChildren's page token and of a watch cursor, so that neither is accepted by mistake. */
const TOKEN_VERSION = 2;

/** A znode's position among its siblings, which are ordered newest first. */
export interface CreationKey {
  readonly czxid: number;
  readonly ordinal: number;
}

export interface SubtreeToken {
  /** The zxid at which the first page was read. */
  readonly firstZxid: number;
  /** The zxid at which the previous page was read. */
  readonly previousZxid: number;
  /** The hash of the subtree's root path. It detects a token that is sent with another path. */
  readonly rootHash: number;
  /** The path of the next znode, relative to the subtree's root, with a leading slash. */
  readonly path: Uint8Array;
  /**
   * One key for each component of `path`. The listing continues with the newest sibling that is not newer than the last key. If a page
   * ended while it searched for that sibling, the last component names the sibling that the search had reached.
   */
  readonly keys: readonly CreationKey[];
}

export function writeSubtreeToken(out: RecordWriter, { firstZxid, previousZxid, rootHash, path, keys }: SubtreeToken): void {
  out.byte(TOKEN_VERSION);
  out.varint(firstZxid);
  out.varint(previousZxid);
  out.int32(rootHash);
  out.blob(path, 0, path.length);
  for (const { czxid, ordinal } of keys) {
    out.varint(czxid);
    out.varint(ordinal);
  }
}

/** Returns null if the token is malformed. The caller must validate `path`, and check that it has one component for each key. */
export function readSubtreeToken(bytes: Uint8Array): SubtreeToken | null {
  // RecordReader throws on truncated input.
  try {
    const reader = new RecordReader(bytes);
    if (reader.byte() !== TOKEN_VERSION) return null;
    const firstZxid = reader.varint();
    const previousZxid = reader.varint();
    const rootHash = reader.int32();
    const path = reader.take(reader.varint());
    const keys: CreationKey[] = [];
    // A path component takes at least two bytes.
    while (!reader.atEnd && 2 * keys.length < path.length) keys.push({ czxid: reader.varint(), ordinal: reader.varint() });
    return reader.atEnd && keys.length > 0 && firstZxid <= previousZxid ? { firstZxid, previousZxid, rootHash, path, keys } : null;
  } catch {
    return null;
  }
}

/**
 * Returns the zxid that a replica must have applied before it serves the getSubtree operation in buffer[start, end). Returns 0 for a first
 * page and for a malformed operation.
 */
export function zxidOfPreviousPage(buffer: Uint8Array, start: number, end: number): number {
  const decoder = new OperationReader();
  if (decoder.decode(buffer, start, end) !== ErrorCode.OK) return 0;
  const { pageTokenStart, pageTokenEnd } = decoder.operation;
  return pageTokenStart === pageTokenEnd ? 0 : (readSubtreeToken(buffer.subarray(pageTokenStart, pageTokenEnd))?.previousZxid ?? 0);
}
