import type { ItemRef } from '@grove/engine';
import {
  ErrorCode,
  decodeUtf8,
  encodeAttempts,
  encodeUtf8,
  itemPrefix,
  itemPriority,
  queueLayout,
  type Encodable,
  type MultiPart,
  type RecipeRequest,
  type RecipeResponse,
  type Stat,
} from '@grove/wire';
import type { Index, LiveIndex } from '../live-index';
import { CONFLICT_CODES, LOST, type Participant } from '../participant';
import { check, fail, type Task } from '../task';
import { CRASHED, failAttempt, isLastAttempt, recordOf, type AttemptRecord } from './attempts';

type Request = RecipeRequest<'TakeItem'>;
type Response = Encodable<RecipeResponse<'TakeItem'>>;

/** An item that a worker is refused is put off for this long, so that it blocks no others. */
const REFUSED_DELAY_MS = 1_000;
const READ_CODES = [ErrorCode.NONODE, ErrorCode.NOAUTH];
const SKIP_MAX = 64;
/** This many workers and attempt records of a queue are admitted even if the reserve for coordination is used up. */
const ALWAYS_ADMITTED = 1_000;
const TIMED_OUT = 'the processing timeout has passed';
const NO_BYTES = new Uint8Array(0);

/**
 * Serves TakeItem. A claim is one multi, which writes the item's name into the worker's znode if that is still empty, and creates
 * `taken/NAME`. An ID therefore claims at most one item, and the claim's zxid is the `mzxid` of both znodes.
 */
export function* takeItem(worker: Participant, request: Request): Task<Response> {
  const { path, acl } = request;
  check(request.maxAttempts >= 0 && request.processingTimeoutMs >= 0, 'max_attempts and processing_timeout_ms must not be negative');
  const { entries, delayed, line } = queueLayout(path);
  const isForTake = sizeOf(worker, line) < Math.min(ALWAYS_ADMITTED, sizeOf(worker, entries) + sizeOf(worker, delayed));
  const deadlineMs = yield* worker.enter(request, { data: NO_BYTES, acl: worker.aclOr(acl, line, path), parents: true, isForTake });
  const node = worker.peek();
  if (deadlineMs === null || node === null) return LOST;
  if (node.version === 0 && request.token === 0) {
    yield* worker.call({ type: 'exists', path: entries, watch: false }, [ErrorCode.NONODE]);
    yield* worker.deps.items.use(path, node.czxid, (live) => claimNext(worker, request, node, live, deadlineMs));
  }
  return yield* respond(worker, request);
}

/** Returns the name of the item that the worker holds, or null. */
export function heldItem(worker: Participant, path: string, node: Stat): string | null {
  const data = worker.deps.ports.engine.diagnosis.read({ type: 'getData', path: worker.znode, watch: false })?.data;
  const name = decodeUtf8(data ?? NO_BYTES) ?? '';
  return name !== '' && worker.peek(`${queueLayout(path).taken}/${name}`)?.czxid === node.mzxid ? name : null;
}

/** Returns true if what remains of the reserve for coordination must be left to locks and registrations. */
export function isReserveLow(worker: Participant): boolean {
  return worker.deps.ports.engine.diagnosis.reserveUsedShare() > 0.5;
}

function sizeOf(worker: Participant, directory: string): number {
  return worker.peek(directory)?.numChildren ?? 0;
}

function* claimNext(worker: Participant, request: Request, node: Stat, live: LiveIndex<Index>, deadlineMs: number): Task<void> {
  const { path } = request;
  const { diagnosis } = worker.deps.ports.engine;
  // Each failing item keeps an attempt record.
  const retriesOnly = (): boolean => isReserveLow(worker) && sizeOf(worker, queueLayout(path).attempts) >= ALWAYS_ADMITTED;
  yield* deleteOrphan(worker, path);
  for (let losses = 0; worker.peek()?.mzxid === node.mzxid;) {
    const reserved: ItemRef[] = [];
    const reserve = (item: ItemRef | undefined): boolean => item !== undefined && reserved.push(item) > 0;
    const skip = Math.min(SKIP_MAX, (losses * losses) >> 1);
    let delayMs = 0;
    try {
      yield* live.until(
        'item',
        deadlineMs,
        () => reserve(diagnosis.itemOrder(path)?.reserve(diagnosis.clusterTimeMs(), skip, retriesOnly())),
        worker.charge,
      );
      let [item] = reserved;
      if (item === undefined) return;
      let code: number = ErrorCode.OK;
      if (item.isDelayed) {
        const moved = yield* move(worker, path, item.name);
        if (typeof moved === 'number') code = moved;
        else if (reserve(diagnosis.itemOrder(path)?.reserveMoved(moved))) item = { name: moved, isDelayed: false };
      }
      if (!item.isDelayed) code = yield* endStaleAttempt(worker, path, item.name) ?? claim(worker, request, node, item.name);
      if (CONFLICT_CODES.includes(code)) losses += 1;
      else if (code !== ErrorCode.OK) {
        delayMs = REFUSED_DELAY_MS;
        fail({ code, message: `the caller cannot read or move the item ${item.name}; correct its ACL or its size, or delete it` });
      }
    } finally {
      const nowMs = diagnosis.clusterTimeMs();
      for (const item of reserved) diagnosis.itemOrder(path)?.unreserve(item, nowMs, delayMs && nowMs + delayMs);
      live.update();
    }
  }
}

/** Returns a task that fails the item's attempt, if that is overdue, or was the last one and has ended without a result. */
function endStaleAttempt(worker: Participant, path: string, name: string): Task<number> | null {
  const record = recordOf(worker, path, name);
  const taken = `${queueLayout(path).taken}/${name}`;
  const claimZxid = worker.peek(taken)?.czxid;
  if (record === null) return null;
  if (claimZxid === undefined)
    return isLastAttempt(record) ? failAttempt(worker, path, record, CRASHED, {}, [{ type: 'checkNotExists', path: taken }]) : null;
  if (claimZxid !== record.mzxid || remainingMs(worker, record) > 0) return null;
  return failAttempt(worker, path, record, TIMED_OUT, {}, [{ type: 'delete', path: taken, version: null, expectedMzxid: claimZxid }]);
}

/** Returns the time until the processing deadline of the record's attempt. */
function remainingMs(worker: Participant, record: AttemptRecord | null): number {
  const nowMs = worker.deps.ports.engine.diagnosis.clusterTimeMs();
  return record === null || record.processingMs === 0 ? Infinity : record.mtimeMs + record.processingMs - nowMs;
}

/** Returns OK if the worker now holds the item. */
function* claim(worker: Participant, { path, acl, maxAttempts, processingTimeoutMs }: Request, node: Stat, name: string): Task<number> {
  const { entries, taken, attempts } = queueLayout(path);
  const [entry, recordPath] = [`${entries}/${name}`, `${attempts}/${name}`];
  const createIn = (directory: string) =>
    ({ type: 'create', path: `${directory}/${name}`, sequential: false, parents: true, acl: worker.aclOr(acl, directory, path) }) as const;
  const [record, stored] = [recordOf(worker, path, name), worker.peek(recordPath)];
  const data = encodeAttempts({
    count: (record?.count ?? 0) + 1,
    error: record?.isOpen === true ? CRASHED : (record?.error ?? ''),
    isOpen: true,
    maxAttempts,
    processingMs: processingTimeoutMs,
  });
  const { code } = yield* worker.call({ type: 'exists', path: entry, watch: false }, READ_CODES);
  if (code !== ErrorCode.OK) return code;
  const parts: MultiPart[] = [
    { type: 'setData', path: worker.znode, data: encodeUtf8(name), version: 0 },
    { type: 'check', path: entry, version: null },
    { ...createIn(taken), data: encodeUtf8(worker.name), kind: 'ephemeral' },
  ];
  if (record === null && stored !== null) parts.push({ type: 'delete', path: recordPath, version: stored.version });
  parts.push(
    record === null
      ? { ...createIn(attempts), data, kind: 'persistent' }
      : { type: 'setData', path: recordPath, data, version: record.version },
  );
  return (yield* worker.tryWrite(parts, node, { isForTake: true })) ? ErrorCode.OK : ErrorCode.BADVERSION;
}

/** Moves a delayed item to `entries`, where kazoo's claims apply to it too. Returns its new name, or an error code. */
function* move(worker: Participant, path: string, name: string): Task<string | number> {
  const { entries, delayed } = queueLayout(path);
  const source = `${delayed}/${name}`;
  const { code, result } = yield* worker.call({ type: 'getData', path: source, watch: false }, READ_CODES);
  if (result === null) return code;
  const acl = worker.aclOr([], source);
  const parts: MultiPart[] = [
    {
      type: 'create',
      path: itemPrefix(path, itemPriority(name)),
      data: result.data,
      kind: 'persistent',
      sequential: true,
      parents: true,
      acl,
    },
    { type: 'delete', path: source, version: null, expectedMzxid: result.stat.mzxid },
  ];
  const created = (yield* worker.call({ type: 'multi', parts }, CONFLICT_CODES, { isForTake: true })).result?.results[0];
  return created?.result?.type === 'create' ? created.result.path.slice(entries.length + 1) : ErrorCode.NONODE;
}

/** Deletes one attempt record whose item is gone. A take creates at most one record, so this keeps up. */
function* deleteOrphan(worker: Participant, path: string): Task<void> {
  const orphan = worker.deps.ports.engine.diagnosis.itemOrder(path)?.takeOrphan();
  if (orphan === undefined) return;
  const { entries, attempts } = queueLayout(path);
  const parts: MultiPart[] = [
    { type: 'checkNotExists', path: `${entries}/${orphan}` },
    { type: 'delete', path: `${attempts}/${orphan}`, version: null },
  ];
  yield* worker.call({ type: 'multi', parts }, 'any');
}

function* respond(worker: Participant, { path, token }: Request): Task<Response> {
  const node = worker.peek();
  if (node === null || (token !== 0 && token !== node.mzxid)) return LOST;
  if (node.version === 0) return { state: 'queued' };
  const { entries, taken } = queueLayout(path);
  const item = heldItem(worker, path, node);
  const czxid = worker.peek(`${entries}/${item}`)?.czxid ?? Infinity;
  // Names are reused after `entries` was deleted.
  const held = item === null || czxid > node.mzxid ? null : yield* worker.held(node, token !== 0);
  if (held === null || item === null) return LOST;
  const record = recordOf(worker, path, item);
  const leftMs = remainingMs(worker, record);
  if (leftMs <= 0 && token !== 0) {
    const ending = endStaleAttempt(worker, path, item);
    if (ending !== null) yield* ending;
    return { state: 'lost', reason: TIMED_OUT };
  }
  const validMs = Math.min(held.validMs, Math.floor(worker.elapsedMs + Math.max(0, leftMs)));
  const response = {
    ...held,
    validMs,
    item: `${item}@${czxid}`,
    token: node.mzxid,
    znode: `${taken}/${item}`,
    attempt: Math.max(1, record?.count ?? 1),
  };
  if (token !== 0) return response;
  const { result } = yield* worker.call({ type: 'getData', path: `${entries}/${item}`, watch: false }, [ErrorCode.NONODE]);
  return result?.stat.czxid !== czxid ? LOST : { ...response, data: result.data };
}
