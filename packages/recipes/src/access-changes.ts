import { ErrorCode } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { hasCode } from './errors';

/**
 * Polling interval for an unreadable path. Polling is needed because only sessions with a watch are notified of access changes, and the
 * last watch may have fired while its event was hidden.
 */
const DENIED_POLL_MS = 1_000;

/**
 * Re-reads `path` after each access change, which may have hidden watch events. Calls `onReadable` as soon as the read is permitted, and
 * `onDenied` each time it is denied. Returns a function that stops the checks.
 */
export function afterAccessChange(client: GroveClient, path: string, onReadable: () => void, onDenied?: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const report = (isDenied: boolean): void => {
    if (isStopped) return;
    clearTimeout(timer);
    if (isDenied) {
      timer = setTimeout(check, DENIED_POLL_MS).unref();
      onDenied?.();
    } else onReadable();
  };
  const check = (): void => {
    client.getData(path).then(
      () => report(false),
      (error: unknown) => report(hasCode(error, ErrorCode.NOAUTH)),
    );
  };
  const removeListener = client.onAccessChange(check);
  return () => {
    isStopped = true;
    clearTimeout(timer);
    removeListener();
  };
}
