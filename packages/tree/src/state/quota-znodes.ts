import { isWithin } from '@grove/wire';
import { readUtf8, utf8Bytes } from '../memory/utf8';

/**
 * Quota znodes, with ZooKeeper's names and data format. The limits for /a are the data of /zookeeper/quota/a/zookeeper_limits, and the
 * usage is in zookeeper_stats next to it. The znodes for a quota on `/`, which ZooKeeper does not support, are directly under
 * /zookeeper/quota.
 */

export const QUOTA_ROOT = '/zookeeper/quota';
/** Root of the system subtree. This subtree cannot have a quota and does not count towards any quota. */
const SYSTEM_PATH = '/zookeeper';
const LIMITS_NAME = 'zookeeper_limits';
const STATS_NAME = 'zookeeper_stats';
const PREFIX = utf8Bytes(`${QUOTA_ROOT}/`);
/** Minimum path length of a quota znode. */
export const QUOTA_ZNODE_PATH_BYTES_MIN = PREFIX.length + STATS_NAME.length;
/**
 * Maximum path length of a quota znode, in bytes. A znode with a longer path is treated as an ordinary znode. The limit bounds the work of
 * creating a very long path together with its parents, because each parent must be checked for being a quota znode.
 */
export const QUOTA_ZNODE_PATH_BYTES_MAX = 4096;
/** Maximum data size of a limits znode, in bytes. Longer data is treated as setting no limits. */
const LIMITS_BYTES_MAX = 1024;
const SLASH = 0x2f;

/** The hard and soft limits of a quota on the number of znodes and their data size. A limit of -1 means unlimited. */
export interface QuotaLimits {
  readonly countHard: number;
  readonly countSoft: number;
  readonly bytesHard: number;
  readonly bytesSoft: number;
}

export interface QuotaZnode {
  readonly kind: 'limits' | 'stats';
  /** The root of the subtree to which the quota applies. */
  readonly path: string;
}

/** Parses the path of a limits or stats znode. Returns null for any other path. */
export function quotaZnodeOf(bytes: Uint8Array, start: number, end: number): QuotaZnode | null {
  if (end - start < QUOTA_ZNODE_PATH_BYTES_MIN || end - start > QUOTA_ZNODE_PATH_BYTES_MAX) {
    return null;
  }
  for (let i = 0; i < PREFIX.length; i += 1) {
    if (bytes[start + i] !== PREFIX[i]) {
      return null;
    }
  }
  let nameStart = end;
  while (bytes[nameStart - 1] !== SLASH) {
    nameStart -= 1;
  }
  const name = readUtf8(bytes, nameStart, end);
  const kind = name === LIMITS_NAME ? 'limits' : name === STATS_NAME ? 'stats' : null;
  if (kind === null) {
    return null;
  }
  const path = readUtf8(bytes, start + PREFIX.length - 1, nameStart - 1) || '/';
  return mayHaveQuota(path) ? { kind, path } : null;
}

export function mayHaveQuota(path: string): boolean {
  return !isWithin(path, SYSTEM_PATH);
}

export function limitsZnodePath(path: string): string {
  return `${QUOTA_ROOT}${path === '/' ? '' : path}/${LIMITS_NAME}`;
}

export function statsZnodePath(path: string): string {
  return `${QUOTA_ROOT}${path === '/' ? '' : path}/${STATS_NAME}`;
}

/** Formats quota limits in the same way as ZooKeeper 3.9. Older ZooKeeper shells read only the first two values. */
export function limitsText({ countHard, countSoft, bytesHard, bytesSoft }: QuotaLimits): string {
  return `count=${countSoft},bytes=${bytesSoft}=;byteHardLimit=${bytesHard};countHardLimit=${countHard}`;
}

export function statsText(count: number, bytes: number): string {
  return `count=${count},bytes=${bytes}`;
}

/** Parses the data of a limits znode. A missing or malformed value means unlimited. */
export function limitsOf(bytes: Uint8Array, start: number, end: number): QuotaLimits {
  const limits = new Map<string, number>();
  const text = end - start > LIMITS_BYTES_MAX ? '' : asciiText(bytes, start, end);
  for (const part of text.split(/[,;]/)) {
    const match = /^(count|bytes|countHardLimit|byteHardLimit)=(-?[0-9]{1,19})=?$/.exec(part.trim());
    if (match !== null) {
      limits.set(match[1] ?? '', Number(match[2]));
    }
  }
  const limit = (name: string): number => {
    const value = limits.get(name) ?? -1;
    // Treat an unreachably large limit as unlimited.
    return value < 0 || value > Number.MAX_SAFE_INTEGER ? -1 : value;
  };
  return {
    countHard: limit('countHardLimit'),
    countSoft: limit('count'),
    bytesHard: limit('byteHardLimit'),
    bytesSoft: limit('bytes'),
  };
}

/**
 * Converts bytes to a string with one character per byte. The bytes are not decoded as UTF-8, because clients may write arbitrary bytes.
 */
function asciiText(bytes: Uint8Array, start: number, end: number): string {
  let text = '';
  for (let i = start; i < end; i += 1) {
    text += String.fromCharCode(bytes[i] ?? 0);
  }
  return text;
}
