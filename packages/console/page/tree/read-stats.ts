import type { Json } from '@grove/wire';
import { callInOrder } from './in-order';

const pathsPerRequest = 500;

export type StatResult = Json.Stat | 'missing' | 'unreadable';

/** Returns the stats of znodes, in the order of `paths`. */
export async function readStats(paths: readonly string[], signal: AbortSignal): Promise<readonly StatResult[]> {
  const stats: StatResult[] = [];
  for (let at = 0; at < paths.length; at += pathsPerRequest) {
    const parts = paths.slice(at, at + pathsPerRequest).map((path) => ({ exists: { path } }));
    const { results } = await callInOrder('MultiRead', { parts }, signal);
    for (const { code, exists } of results) {
      stats.push(exists?.stat ?? (code === 'ERROR_CODE_NONODE' ? 'missing' : 'unreadable'));
    }
  }
  return stats;
}
