import {
  ATTEMPTS_BYTES_MAX,
  ErrorCode,
  decodeAttempts,
  encodeAttempts,
  queueLayout,
  type Attempts,
  type MultiPart,
  type RecipeRequest,
  type Stat,
} from '@grove/wire';
import { CONFLICT_CODES, type Participant } from '../participant';
import type { Task } from '../task';
import { burial } from './dead-letters';

export const DELAY_MS_MAX = 1e13;
const ERROR_CHARS_MAX = 200;
export const CRASHED = "the attempt ended without a result, for example because the worker's session expired";
/** How long an item waits after its completion was refused for lack of space. */
const NO_SPACE_DELAY_MS = 10_000;

export type AttemptRecord = Attempts & Stat & { readonly name: string };
type Backoff = Partial<Pick<RecipeRequest<'ReleaseItem'>, 'retryDelayMs' | 'maxRetryDelayMs'>>;

/** Returns an item's attempt record, unless that belongs to an earlier item with the same name. No permission is checked. */
export function recordOf(caller: Participant, path: string, name: string): AttemptRecord | null {
  const { entries, attempts } = queueLayout(path);
  const stat = caller.peek(`${attempts}/${name}`);
  if (stat === null || stat.czxid <= (caller.peek(`${entries}/${name}`)?.czxid ?? Infinity)) return null;
  return { ...decodeAttempts(caller.deps.ports.engine.diagnosis.dataPrefix(`${attempts}/${name}`, ATTEMPTS_BYTES_MAX)), ...stat, name };
}

/** Returns true if the item becomes a dead letter unless the record's attempt completes it or hands it back. */
export function isLastAttempt({ count, maxAttempts }: Attempts): boolean {
  return maxAttempts > 0 && count >= maxAttempts;
}

/** Takes back the attempt that a claim has recorded. Returns the code of the write. */
export function handBack(worker: Participant, path: string, { name, version, count, error }: AttemptRecord): Task<number> {
  const target = { path: `${queueLayout(path).attempts}/${name}`, version };
  return write(worker, [
    count <= 1 ? { type: 'delete', ...target } : { type: 'setData', ...target, data: encodeAttempts({ count: count - 1, error }) },
  ]);
}

/** Takes back the attempt of an item that is still held, so that its release counts none and is followed by a backoff. */
export function postpone(worker: Participant, path: string, { name, version, count }: AttemptRecord, cause: string): Task<number> {
  const data = encodeAttempts({ count: count - 1, delayMs: NO_SPACE_DELAY_MS, error: shortened(cause) });
  return write(worker, [{ type: 'setData', path: `${queueLayout(path).attempts}/${name}`, version, data }]);
}

function shortened(error: string): string {
  return error.slice(0, ERROR_CHARS_MAX).toWellFormed();
}

/** Records that an attempt has failed, together with `others`. The item gets a backoff, or becomes a dead letter. Returns the code of the write. */
export function* failAttempt(
  worker: Participant,
  path: string,
  record: AttemptRecord,
  cause: string,
  { retryDelayMs, maxRetryDelayMs }: Backoff = {},
  others: readonly MultiPart[] = [],
): Task<number> {
  const { name, version, count } = record;
  const error = shortened(cause);
  const target = { path: `${queueLayout(path).attempts}/${name}`, version };
  if (isLastAttempt(record)) {
    const move = yield* burial(worker, path, name, encodeAttempts({ count, error }));
    return typeof move === 'number' ? move : yield* write(worker, [...others, { type: 'delete', ...target }, ...move]);
  }
  const delayMs = count < 2 ? 0 : Math.min(DELAY_MS_MAX, maxRetryDelayMs ?? 60_000, (retryDelayMs ?? 100) * 2 ** Math.min(count - 2, 64));
  return yield* write(worker, [...others, { type: 'setData', ...target, data: encodeAttempts({ count, delayMs, error }) }]);
}

function* write(worker: Participant, parts: readonly MultiPart[]): Task<number> {
  const expected = [...CONFLICT_CODES, ErrorCode.NOAUTH, ErrorCode.DATATOOLARGE, ErrorCode.BADARGUMENTS, ErrorCode.NOTEMPTY];
  return (yield* worker.call({ type: 'multi', parts }, expected, { isForTake: true })).code;
}
