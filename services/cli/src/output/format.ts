import type { Stat } from '@grove/typescript';
import { table, type Table } from './table';

export { table };

export type OutputFormat = 'table' | 'json';

export function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

/** Formats a size in bytes or megabytes. */
export function megabytes(bytes: number): string {
  return bytes < 100_000 ? `${bytes} bytes` : `${(bytes / 1_000_000).toFixed(1)} MB`;
}

export function seconds(value: number): string {
  return `${value.toFixed(1)} s`;
}

/** Formats a Stat as a table. Fields that also exist in ZooKeeper use ZooKeeper's names. */
export function statTable(stat: Stat): Table {
  return table([
    ['czxid', String(stat.czxid)],
    ['mzxid', String(stat.mzxid)],
    ['pzxid', String(stat.pzxid)],
    ['ctime', new Date(stat.ctimeMs).toISOString()],
    ['mtime', new Date(stat.mtimeMs).toISOString()],
    ['version', String(stat.version)],
    ['cversion', String(stat.cversion)],
    ['aversion', String(stat.aversion)],
    ['kind', stat.kind],
    ['ownerSession', String(stat.ownerSessionId)],
    ...(stat.ttlMs > 0 ? [['ttlMs', String(stat.ttlMs)]] : []),
    ['dataLength', String(stat.dataLength)],
    ['numChildren', String(stat.numChildren)],
  ]);
}

/** Encodes data for JSON output: as text if it is valid UTF-8, otherwise as base64. */
export function jsonData(data: Uint8Array): { readonly data: string; readonly encoding: 'utf8' | 'base64' } {
  const buffer = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const text = buffer.toString('utf8');
  return Buffer.from(text, 'utf8').equals(buffer)
    ? { data: text, encoding: 'utf8' }
    : { data: buffer.toString('base64'), encoding: 'base64' };
}
