import type { ImportedSession, ImportedZnode } from '@grove/wire';
import type { Progress } from './context';
import type { Content } from './source/selection';

const ignore = (): void => undefined;

export const quietTerminal = { startProgress: (): Progress => ({ done: 0, advance: ignore, reach: ignore, end: ignore }) };
export const neverAborted = new AbortController().signal;

export function znodeAt(path: string, fields: Partial<ImportedZnode> = {}): ImportedZnode {
  const stat = { czxid: 1, mzxid: 1, pzxid: 1, ctimeMs: 1, mtimeMs: 1, version: 0, creations: 0, aversion: 0 };
  return { path, data: new Uint8Array(0), acl: [], kind: 'persistent', owner: 0n, ttlMs: 0, ...stat, ...fields };
}

export function contentOf(
  znodes: readonly ImportedZnode[],
  sessions: readonly ImportedSession[] = [],
): Content & { readonly size: number } {
  return {
    size: znodes.length,
    znodes: () => znodes,
    znode: (path) => znodes.find((znode) => znode.path === path) ?? null,
    sessions: () => [...sessions],
  };
}
