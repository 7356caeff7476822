import type { Json } from '@grove/wire';
import { stream, type CallError } from '../calls';
import { fromBase64 } from '../tree/bytes';
import { textOf } from '../tree/data-display';

/** A holder or waiter of a lock. */
export interface Holder {
  readonly znode: string;
  readonly holds: boolean;
  /** The fencing token, or 0 if the caller may not read the lock node. */
  readonly token: number;
  /** The lock node's data as text. Empty if it has none. */
  readonly name: string;
  /**
   * Creation time of the lock node, in Unix milliseconds. Both `sinceMs` and `sessionId` are 0 if the caller may not read the lock node.
   */
  readonly sinceMs: number;
  readonly sessionId: number;
}

export interface Queue {
  /** The holders and waiters of the lock, in queue order. */
  readonly holders: readonly Holder[];
  /** Total number of holders and waiters, including those omitted from `holders` because of `HOLDERS_MAX`. */
  readonly count: number;
}

/** Maximum number of holders and waiters to show. Any further entries are only counted. */
const HOLDERS_MAX = 500;
const NAME_CHARACTERS_MAX = 200;
/** Idle timeout of the stream. The server sends the list every few seconds even if nothing changed. */
const IDLE_TIMEOUT_MS = 15_000;
const RETRY_DELAY_MS = 1_000;
/** Errors that are not retried. */
const PERMANENT_ERRORS = ['NOAUTH', 'AUTHFAILED', 'BADARGUMENTS', 'UNIMPLEMENTED'];

/**
 * Streams the holders and waiters of a lock. Calls `onQueue` with the current queue, and again after every change. Reports errors to `fail`
 * and retries unless the error is permanent. The stream pauses while the tab is hidden, because browsers limit connections per server.
 * Returns a function that cancels the stream.
 */
export function followHolders(path: string, onQueue: (queue: Queue) => void, fail: (error: CallError) => void): () => void {
  let stop: (() => void) | null = null;
  let timer: ReturnType<typeof setTimeout> | undefined;

  const pause = (): void => {
    clearTimeout(timer);
    stop?.();
    stop = null;
  };
  const onEnd = (error: CallError | null): void => {
    pause();
    if (error !== null) fail(error);
    if (error === null || !PERMANENT_ERRORS.includes(error.reason)) timer = setTimeout(start, RETRY_DELAY_MS);
  };
  const listen = (): void => {
    clearTimeout(timer);
    timer = setTimeout(() => onEnd(null), IDLE_TIMEOUT_MS);
  };
  const onMessage = (message: Json.FollowHoldersResponse): void => {
    listen();
    onQueue(queueOf(message));
  };
  const start = (): void => {
    if (stop !== null || document.hidden) return;
    listen();
    stop = stream('FollowHolders', { path, limit: HOLDERS_MAX }, onMessage, { service: 'RecipeService', onEnd });
  };
  const onVisibility = (): void => (document.hidden ? pause() : start());

  document.addEventListener('visibilitychange', onVisibility);
  start();
  return () => {
    document.removeEventListener('visibilitychange', onVisibility);
    pause();
  };
}

function queueOf({ holders, count }: Json.FollowHoldersResponse): Queue {
  return {
    count,
    holders: holders.map(({ znode, holds, token, data, sinceMs, sessionId }) => ({
      znode,
      holds,
      token: Number(token),
      name: nameIn(data),
      sinceMs: Number(sinceMs),
      sessionId: Number(sessionId),
    })),
  };
}

/** Decodes a lock node's base64 data into a display name. If the data is not text, returns the size of the data instead. */
export function nameIn(data: string): string {
  const bytes = fromBase64(data);
  const text = textOf(bytes)?.trim() ?? `${bytes.length} bytes of data`;
  return text.length > NAME_CHARACTERS_MAX ? `${text.slice(0, NAME_CHARACTERS_MAX)}…` : text;
}
