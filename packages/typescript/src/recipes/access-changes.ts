import { ErrorCode, type GroveClient } from '../index';
import { hasCode } from './errors';

/**
 * Polling interval for a path that the session is not allowed to read. Polling is needed because the server reports permission changes only
 * to sessions that have a watch. The session may have no watch left, because a one-shot watch is used up even if its event is withheld for
 * lack of permission.
 */
const DENIED_POLL_MS = 1_000;

/**
 * Reads `path` again after each change to the session's permissions, because such a change may have caused watch events to be withheld.
 * Calls `onReadable` as soon as the read is permitted, and `onDenied` each time the read is denied. Returns a function that stops these
 * reads.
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
