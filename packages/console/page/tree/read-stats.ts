import { callInOrder } from './in-order';
import type { Stat } from './znode';

const pathsPerRequest = 500;

interface MultiReadResponse {
  readonly results?: readonly { readonly code?: string; readonly exists?: { readonly stat?: Stat } }[];
  readonly zxid?: string;
}

export type StatResult = Stat | 'missing' | 'unreadable';

/** Returns the stats of znodes, in the order of `paths`. */
export async function readStats(paths: readonly string[], signal: AbortSignal): Promise<readonly StatResult[]> {
  const stats: StatResult[] = [];
  for (let at = 0; at < paths.length; at += pathsPerRequest) {
    const parts = paths.slice(at, at + pathsPerRequest).map((path) => ({ exists: { path } }));
    const { results = [] } = await callInOrder<MultiReadResponse>('MultiRead', { parts }, signal);
    for (const { code, exists } of results) {
      stats.push(exists?.stat ?? (code === 'ERROR_CODE_NONODE' ? 'missing' : 'unreadable'));
    }
  }
  return stats;
}
