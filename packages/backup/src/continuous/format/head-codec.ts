import { crc32 } from 'node:zlib';
import { ObjectError } from '../storage/object-storage';
import { RENAME_BACK } from './object-names';

/** Records how far a leader has stored the timeline, so that a reader notices if the newest objects are missing. */
export interface Head {
  /** The cluster's name. */
  readonly cluster: string;
  /** Every zxid up to this one was stored. */
  readonly index: number;
  /** Every write that was acknowledged before this cluster time has a zxid of at most `index`. */
  readonly completeMs: number;
  /** The key of the newest snapshot. */
  readonly snapshot: string;
  /** The public keys that the newest snapshot is encrypted to. */
  readonly recipients: readonly string[];
  /** The cluster's lowest sequence number, which a later recovery must pass. Absent in heads of earlier versions. */
  readonly sequenceFloor?: number;
}

const FORMAT = 1;

/** `key` is the object's key including its timeline. */
export function encodeHead(key: string, head: Head): Buffer {
  const content = { format: FORMAT, key, ...head };
  return Buffer.from(`${JSON.stringify({ ...content, crc32: crc32(JSON.stringify(content)) })}\n`);
}

/** Throws an ObjectError that names `url`. */
export function decodeHead(bytes: Buffer, key: string, url: string): Head {
  let parsed: Head & { readonly format: number; readonly key: string; readonly crc32: number };
  try {
    parsed = { ...(JSON.parse(bytes.toString()) as typeof parsed) };
  } catch {
    throw new ObjectError(url, 'is truncated or corrupted: it is not JSON');
  }
  const { crc32: crc, ...content } = parsed;
  if (crc !== crc32(JSON.stringify(content))) throw new ObjectError(url, 'is corrupted: checksum mismatch');
  if (content.format !== FORMAT) throw new ObjectError(url, `has format ${content.format}: use a newer version of Grove`);
  const remedy = content.key.split('/')[0] === key.split('/')[0] ? '' : RENAME_BACK;
  if (content.key !== key) throw new ObjectError(url, `has the content of another object, ${content.key}${remedy}`);
  return content;
}
