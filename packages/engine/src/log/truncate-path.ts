import { decodeUtf8, encodeUtf8 } from '@grove/wire';

const LENGTH_MAX = 300;

/**
 * Truncates an unvalidated path for display. The prefix is copied, because a substring would keep a path of several megabytes in memory.
 */
export function truncatePath(path: string): string {
  return path.length <= LENGTH_MAX ? path : `${decodeUtf8(encodeUtf8(path.slice(0, LENGTH_MAX))) ?? ''}…`;
}
