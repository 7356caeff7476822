import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, errorName } from '@grove/wire';
import type { CreateOperation, DeleteOperation, RestoreStep, UnaryAnswer, UnaryKind } from '@grove/wire';
import { HistoryError } from '../history-error';
import type { RestoreDeps, RestoreOperation } from './restore-deps';

/** Limits on one multi. They keep each log entry short, so that other clients' writes are not delayed. */
const MULTI_PARTS_MAX = 200;
const MULTI_BYTES_MAX = 128 * 1024;
const CONCURRENT_WRITES = 64;
const THROTTLED_ATTEMPTS_MAX = 3;

/** Errors that mean that the znode has changed since it was compared. */
const CONFLICTS: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NODEEXISTS, 'it was created during the restore'],
  [ErrorCode.NONODE, 'it or its parent was deleted during the restore'],
  [ErrorCode.BADVERSION, 'it was changed during the restore'],
  [ErrorCode.NOTEMPTY, 'it has children that are kept'],
  [ErrorCode.NOCHILDRENFOREPHEMERALS, 'its parent is now ephemeral'],
]);
/** Errors that concern one znode. Any other error that is not a conflict ends the restore. */
const FAILURES: ReadonlySet<number> = new Set([
  ErrorCode.NOAUTH,
  ErrorCode.QUOTAEXCEEDED,
  ErrorCode.DATATOOLARGE,
  ErrorCode.BADARGUMENTS,
  ErrorCode.INVALIDACL,
]);

/** Why a znode was not restored. */
export type Problem = Omit<RestoreStep, 'path'> & { readonly code: number };

/** Executes the writes of a restore. */
export class RestoreWriter {
  constructor(private readonly deps: RestoreDeps) {}

  /** Returns null if the write succeeded. */
  async write(operation: RestoreOperation): Promise<Problem | null> {
    const { code, message } = await this.execute(operation);
    if (code === ErrorCode.OK) return null;
    const conflict = CONFLICTS.get(code);
    if (conflict !== undefined) return { action: 'conflict', reason: conflict, code };
    const reason = `${operation.type} failed with ${errorName(code)}${message === '' ? '' : `: ${message}`}`;
    if (FAILURES.has(code)) return { action: 'failed', reason, code };
    throw new HistoryError(code, `${reason}. Repeat the restore to continue`);
  }

  /** Executes independent writes in order, in multis. If a multi fails, its writes are repeated one by one to find those at fault. */
  async writeAll(operations: readonly (CreateOperation | DeleteOperation)[]): Promise<(Problem | null)[]> {
    const problems: (Problem | null)[] = [];
    for (const parts of inMultis(operations)) {
      const isDone = parts.length > 1 && (await this.write({ type: 'multi', parts })) === null;
      problems.push(...(isDone ? parts.map(() => null) : await concurrently(parts, (part) => this.write(part))));
    }
    return problems;
  }

  async execute(operation: RestoreOperation): Promise<UnaryAnswer<UnaryKind>> {
    for (let attempt = 1; ; attempt += 1) {
      const answer = await this.deps.execute(operation);
      if (answer.code !== ErrorCode.THROTTLEDOP || attempt === THROTTLED_ATTEMPTS_MAX) return answer;
      await sleep(answer.retryAfterMs);
    }
  }
}

/** Maps items with bounded concurrency. If one fails, waits for those in progress before throwing. */
export async function concurrently<Item, Result>(items: readonly Item[], work: (item: Item) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  for (let start = 0; start < items.length; start += CONCURRENT_WRITES) {
    const running = items.slice(start, start + CONCURRENT_WRITES).map(work);
    await Promise.allSettled(running);
    results.push(...(await Promise.all(running)));
  }
  return results;
}

function* inMultis<Part extends CreateOperation | DeleteOperation>(operations: readonly Part[]): Generator<Part[]> {
  let parts: Part[] = [];
  let bytes = 0;
  for (const operation of operations) {
    const size = operation.path.length + (operation.type === 'create' ? operation.data.length + 64 * (operation.acl?.length ?? 0) : 0);
    if (parts.length === MULTI_PARTS_MAX || (parts.length > 0 && bytes + size > MULTI_BYTES_MAX)) {
      yield parts;
      parts = [];
      bytes = 0;
    }
    parts.push(operation);
    bytes += size;
  }
  if (parts.length > 0) yield parts;
}
