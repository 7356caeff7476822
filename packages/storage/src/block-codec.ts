import type { Block, BlockSealer, BlockType, LogPosition } from '@grove/raft';
import { CLUSTER_ID_BYTES, claimHeadroom } from '@grove/wire';
import { readUint64, viewOf, writeUint64 } from './bytes';
import { decodeConfig, encodeConfig } from './config-codec';
import { crc32c } from './crc32c';

/**
 * A block is a batch of log entries, encoded identically on disk and between replicas: a 40-byte little-endian header, then the body.
 *
 *  0 magic "GRVB"       4 format version (1 byte)   5 type (1)      6 zero (2)
 *  8 term (8)          16 first index (8)          24 count (4)    28 body length (4)
 * 32 previous chain (4) 36 chain (4): CRC32C over bytes [0, 36) and the body
 *
 * A `skip` block has a count of 1, and its body is its last index (8), because it may span more indexes than the count can express.
 *
 * The checksum covers the previous block's chain value, so equal chain values imply equal logs up to that block.
 */
export const BLOCK_HEADER_BYTES = 40;
export const BLOCK_FORMAT_VERSION = 1;

const MAGIC = 0x42565247;
const CHAIN_OFFSET = 36;
const LEVEL_BYTES = 4;
const SKIP_BYTES = 8;
const TYPE_NUMBERS: Readonly<Record<BlockType, number>> = { entries: 1, noop: 2, config: 3, level: 4, skip: 5 };
const TYPES: readonly (BlockType | null)[] = [null, 'entries', 'noop', 'config', 'level', 'skip'];

/** Minimum encoded size of a log entry. Used to reject an entry count that the body cannot hold before iterating over it. */
const ENTRY_BYTES_MIN = 2;

function countFits(type: BlockType, count: number, bodyLength: number): boolean {
  return count === 1 || (type === 'entries' && count * ENTRY_BYTES_MIN <= bodyLength);
}

/** The position before the first log entry. */
export const LOG_ORIGIN: LogPosition = { index: 0, term: 0, chain: 0 };

export type OpenedBlock = { readonly ok: true; readonly block: Block } | { readonly ok: false; readonly reason: string };

function invalidBlock(reason: string): OpenedBlock {
  return { ok: false, reason };
}

/** Returns the log position of the block's last entry. */
export function endOf(block: Block): LogPosition {
  return { index: block.lastIndex, term: block.term, chain: block.chain };
}

/** Returns a view of the block's body. The view is never a Buffer, whose `subarray` is slower and would make the decoders polymorphic. */
export function bodyOf({ bytes }: Block): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset + BLOCK_HEADER_BYTES, bytes.length - BLOCK_HEADER_BYTES);
}

function chainOf(bytes: Uint8Array): number {
  return crc32c(bytes, BLOCK_HEADER_BYTES, bytes.length, crc32c(bytes, 0, CHAIN_OFFSET));
}

function seal(prev: LogPosition, term: number, type: BlockType, count: number, body: Uint8Array): Block {
  return type === 'skip' ? sealSkip(prev, term, prev.index + count) : sealBody(prev, term, type, count, body);
}

function sealSkip(prev: LogPosition, term: number, lastIndex: number): Block {
  if (lastIndex <= prev.index) throw new RangeError(`a skip block that follows index ${prev.index} cannot end at index ${lastIndex}`);
  const body = new Uint8Array(SKIP_BYTES);
  writeUint64(viewOf(body), 0, lastIndex);
  return { ...sealBody(prev, term, 'skip', 1, body), lastIndex };
}

function sealBody(prev: LogPosition, term: number, type: BlockType, count: number, body: Uint8Array): Block {
  const firstIndex = prev.index + 1;
  const lastIndex = prev.index + count;
  if (!Number.isInteger(count) || count < 1 || count > 0xffffffff) throw new RangeError(`invalid block entry count: ${count}`);
  if (!countFits(type, count, body.length))
    throw new RangeError(`a block of type ${type} cannot hold ${count} entries in ${body.length} bytes`);
  if (!Number.isSafeInteger(lastIndex)) throw new RangeError(`log index ${lastIndex} exceeds 2^53 - 1`);
  if (term < prev.term) throw new RangeError(`term ${term} is lower than the previous term ${prev.term}`);
  const inPlace = claimHeadroom(body, BLOCK_HEADER_BYTES);
  const bytes = inPlace ?? new Uint8Array(BLOCK_HEADER_BYTES + body.length);
  const view = viewOf(bytes);
  view.setUint32(0, MAGIC, true);
  bytes[4] = BLOCK_FORMAT_VERSION;
  bytes[5] = TYPE_NUMBERS[type];
  view.setUint16(6, 0);
  writeUint64(view, 8, term);
  writeUint64(view, 16, firstIndex);
  view.setUint32(24, count, true);
  view.setUint32(28, body.length, true);
  view.setUint32(32, prev.chain, true);
  if (inPlace === null) bytes.set(body, BLOCK_HEADER_BYTES);
  const chain = chainOf(bytes);
  view.setUint32(CHAIN_OFFSET, chain, true);
  const block: Block = { type, term, firstIndex, lastIndex, chain, bytes };
  if (type === 'level') {
    const level = decodeLevel(body);
    if (level === null) throw new RangeError('the body of a feature level block does not contain a valid feature level');
    return { ...block, ...level };
  }
  if (type !== 'config') return block;
  const config = decodeConfig(body);
  if (config === null) throw new RangeError('the body of a config block is not a valid configuration');
  return { ...block, config };
}

/**
 * Encodes the body of a log block that raises the cluster's feature level. The body is the level as 4 bytes, little-endian, optionally
 * followed by the 16 bytes of a cluster ID. In the first block of a closed cluster, one byte with the value 1 follows that ID.
 */
export function encodeLevel(level: number, clusterId: Uint8Array = new Uint8Array(0), isClosed = false): Uint8Array {
  const body = Uint8Array.of(0, 0, 0, 0, ...clusterId, ...(isClosed ? [1] : []));
  viewOf(body).setUint32(0, level, true);
  return body;
}

function decodeLevel(body: Uint8Array): Pick<Block, 'level' | 'clusterId' | 'isClosed'> | null {
  const idEnd = LEVEL_BYTES + CLUSTER_ID_BYTES;
  const isClosed = body.length === idEnd + 1 && body[idEnd] === 1;
  if (body.length !== LEVEL_BYTES && body.length !== idEnd && !isClosed) return null;
  const level = viewOf(body).getUint32(0, true);
  return body.length === LEVEL_BYTES ? { level } : { level, clusterId: body.subarray(LEVEL_BYTES, idEnd), ...(isClosed && { isClosed }) };
}

/** Returns the previous block's chained checksum, as recorded in the header of `block`. Does not verify the block. */
export function previousChainOf(block: Block): number {
  return viewOf(block.bytes).getUint32(32, true);
}

/** Returns the header fields that identify a block, or null if `bytes` does not have the shape of a block. Does not verify the checksum. */
export function peekBlock(bytes: Uint8Array): Pick<Block, 'firstIndex' | 'chain'> | null {
  if (bytes.length < BLOCK_HEADER_BYTES) return null;
  const view = viewOf(bytes);
  if (view.getUint32(0, true) !== MAGIC || bytes.length !== BLOCK_HEADER_BYTES + view.getUint32(28, true)) return null;
  return { firstIndex: readUint64(view, 16), chain: view.getUint32(CHAIN_OFFSET, true) };
}

/**
 * Decodes and verifies a block. If `prev` is given, also checks that the block directly follows that position. The result references
 * `bytes` without copying. Never throws: for an invalid block, the result contains the reason.
 */
export function openBlock(bytes: Uint8Array, prev: LogPosition | null): OpenedBlock {
  if (bytes.length < BLOCK_HEADER_BYTES) return invalidBlock(`block is too short: ${bytes.length} bytes`);
  const view = viewOf(bytes);
  if (view.getUint32(0, true) !== MAGIC) return invalidBlock('invalid block magic number');
  if (bytes[4] !== BLOCK_FORMAT_VERSION) return invalidBlock(`unsupported block format version ${String(bytes[4])}`);
  const bodyLength = view.getUint32(28, true);
  if (bytes.length !== BLOCK_HEADER_BYTES + bodyLength)
    return invalidBlock(`block body is ${bytes.length - BLOCK_HEADER_BYTES} bytes, expected ${bodyLength}`);
  const chain = view.getUint32(CHAIN_OFFSET, true);
  const computed = chainOf(bytes);
  if (computed !== chain) return invalidBlock(`block checksum is ${computed.toString(16)}, expected ${chain.toString(16)}`);

  const type = TYPES[bytes[5] ?? 0] ?? null;
  const term = readUint64(view, 8);
  const firstIndex = readUint64(view, 16);
  const count = view.getUint32(24, true);
  const lastIndex = firstIndex + count - 1;
  // The checksum matched, so the block is not corrupted. An invalid field below means that an incompatible version wrote the block.
  if (type === null || view.getUint16(6, true) !== 0) return invalidBlock(`unknown block type ${String(bytes[5])}`);
  if (term < 0 || firstIndex < 1 || count < 1 || !Number.isSafeInteger(lastIndex))
    return invalidBlock('block term, index or entry count is out of range');
  if (!countFits(type, count, bodyLength)) return invalidBlock(`${count} entries do not fit in a block body of ${bodyLength} bytes`);
  if (prev !== null) {
    if (firstIndex !== prev.index + 1) return invalidBlock(`first index ${firstIndex} does not follow index ${prev.index}`);
    if (view.getUint32(32, true) !== prev.chain)
      return invalidBlock(`checksum chain broken at index ${firstIndex}: the block does not link to the previous block's checksum`);
    if (term < prev.term) return invalidBlock(`term ${term} is lower than the previous term ${prev.term}`);
  }
  const block: Block = { type, term, firstIndex, lastIndex, chain, bytes };
  if (type === 'skip') {
    const end = bodyLength === SKIP_BYTES ? readUint64(view, BLOCK_HEADER_BYTES) : -1;
    return end < firstIndex ? invalidBlock('block body is not a valid end of a skip') : { ok: true, block: { ...block, lastIndex: end } };
  }
  if (type === 'level') {
    const level = decodeLevel(bytes.subarray(BLOCK_HEADER_BYTES));
    return level === null ? invalidBlock('block body is not a valid feature level') : { ok: true, block: { ...block, ...level } };
  }
  if (type !== 'config') return { ok: true, block };
  const config = decodeConfig(bytes.subarray(BLOCK_HEADER_BYTES));
  return config === null ? invalidBlock('block body is not a valid configuration') : { ok: true, block: { ...block, config } };
}

/** The block encoder used by the Raft core. */
export const blockCodec: BlockSealer = { seal, encodeConfig };
