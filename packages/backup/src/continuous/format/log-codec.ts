import { promisify } from 'node:util';
import { constants, gunzip, gzip } from 'node:zlib';
import type { Block } from '@grove/raft';
import { endOf, openBlock } from '@grove/storage';
import { ObjectError, messageOf } from '../storage/object-storage';
import type { LogObject } from './object-names';

/** Both formats have the same layout. Versions 0.4.0 and 0.5.0 wrote format 2 for an object that raises the feature level. */
const FORMATS: readonly number[] = [1, 2];
const LENGTH_BYTES = 4;
/** A sanity check, far above the size of any real object. */
const DECODED_BYTES_MAX = 1024 ** 3;

/** Encodes log blocks. `key` is the object's key including its timeline, so that a reader detects a misplaced object. */
export function encodeLog(key: string, blocks: readonly Uint8Array[]): Promise<Buffer> {
  const pieces: Uint8Array[] = [Buffer.from(`Grove log, format 1: ${key}\n`)];
  for (const block of blocks) {
    const length = Buffer.allocUnsafe(LENGTH_BYTES);
    length.writeUInt32LE(block.length);
    pieces.push(length, block);
  }
  return promisify(gzip)(Buffer.concat(pieces), { level: constants.Z_BEST_SPEED, chunkSize: 256 * 1024 });
}

/** Decodes a log object and verifies all of it against its name. Throws an ObjectError that names `url`. */
export async function decodeLog(encoded: Uint8Array, key: string, object: LogObject, url: string): Promise<Block[]> {
  const bytes = await promisify(gunzip)(encoded, { maxOutputLength: DECODED_BYTES_MAX }).catch((error: unknown) => {
    const isCut = (error as NodeJS.ErrnoException).code === 'Z_BUF_ERROR';
    throw new ObjectError(url, `is ${isCut ? 'truncated or ' : ''}corrupted: ${messageOf(error)}`);
  });
  const start = bytes.indexOf('\n') + 1;
  const [, format, ownKey] = /^Grove log, format (\d+): ([!-~]+)\n$/.exec(bytes.toString('latin1', 0, start)) ?? [];
  if (ownKey === undefined) throw new ObjectError(url, bytes.length === 0 ? 'is empty' : 'is not a Grove log object');
  if (!FORMATS.includes(Number(format))) throw new ObjectError(url, `has format ${String(format)}: use a newer version of Grove`);
  if (ownKey !== key) throw new ObjectError(url, `has the content of another object, ${ownKey}`);
  const blocks: Block[] = [];
  for (let at = start; at + LENGTH_BYTES <= bytes.length;) {
    const end = at + LENGTH_BYTES + bytes.readUInt32LE(at);
    const previous = blocks.at(-1);
    const opened = openBlock(bytes.subarray(at + LENGTH_BYTES, end), previous === undefined ? null : endOf(previous));
    if (!opened.ok) throw new ObjectError(url, `is corrupted: ${opened.reason}`);
    blocks.push(opened.block);
    at = end;
  }
  const last = blocks.at(-1);
  if (blocks[0]?.firstIndex !== object.firstIndex || last?.lastIndex !== object.index || last.chain !== object.chain)
    throw new ObjectError(url, 'is corrupted: its blocks do not match its name');
  return blocks;
}
