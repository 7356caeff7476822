import { sha256 } from '@noble/hashes/sha2.js';
import {
  ErrorCode,
  ITEM_NAME,
  encodeMultiAfter,
  encodeUtf8,
  failedPart,
  itemPrefix,
  queueLayout,
  type MultiPart,
  type RecipeRequest,
  type UnaryResponse,
} from '@grove/wire';
import { CONFLICT_CODES, type Participant } from '../participant';
import type { Failure } from '../ports';
import { check, fail, type Task } from '../task';
import { DELAY_MS_MAX, failAttempt, handBack, postpone, recordOf } from './attempts';
import { heldItem, isReserveLow } from './take-item';

const SMALL_RESULT_BYTES = 1024;

export function* putItem(caller: Participant, request: RecipeRequest<'PutItem'>): Task<object> {
  const { path, data, delayMs } = request;
  const priority = request.priority ?? 100;
  check(priority >= 0 && priority <= 999, `priority must be from 0 to 999, not ${priority}`);
  check(delayMs >= 0 && delayMs <= DELAY_MS_MAX, `delay_ms must be from 0 to ${DELAY_MS_MAX}, not ${delayMs}`);
  const layout = queueLayout(path);
  const directory = delayMs === 0 ? layout.entries : layout.delayed;
  // Every attempt must choose the same ACL, although an earlier one may have created the directory with it.
  if (caller.peek(directory) === null) yield* caller.call({ type: 'sync', path });
  const acl = caller.aclOr(request.acl, directory, layout.entries, path);
  const create = {
    type: 'create',
    path: itemPrefix(path, priority, delayMs),
    data,
    kind: 'persistent',
    sequential: true,
    parents: true,
  } as const;
  // A take with the same ID must not conflict with the put.
  const { zxid } = yield* caller.call({ ...create, acl }, [], caller.once(requestIdOf(caller, encodeUtf8('put'))));
  return { zxid };
}

function requestIdOf({ keys }: Participant, ...content: Uint8Array[]): Uint8Array {
  return content
    .reduce((hash, each) => hash.update(each), sha256.create().update(keys.requestId))
    .digest()
    .subarray(0, 16);
}

/**
 * The write depends only on the request, and its request ID on the write. A retry therefore finds the stored result after the znodes are
 * gone, and a caller whose own part has failed can try again with other parts.
 */
export function* completeItem(worker: Participant, request: RecipeRequest<'CompleteItem'>): Task<object> {
  const { path, token, parts, call } = request;
  const [, name = '', czxid] = /^(.*)@(\d{1,15})$/.exec(request.item) ?? [];
  check(token !== 0 && ITEM_NAME.test(name), 'token and item must be those of a TakeItem response whose state is HELD');
  const { entries, taken, attempts } = queueLayout(path);
  const [entry, record] = [`${entries}/${name}`, `${attempts}/${name}`];
  const deletion = (each: string): MultiPart & { type: 'delete' } => ({ type: 'delete', path: each, version: null });
  const claimed = [`${taken}/${name}`, worker.znode].map((each) => ({ ...deletion(each), expectedMzxid: token }));
  const isSameEntry = { type: 'check', path: entry, version: null, expectedCzxid: Number(czxid) } as const;
  const sessionId = worker.peek()?.ownerSessionId;
  // A worker that records a small result must be able to drain a full queue too.
  const partBytes = parts.reduce((sum, { length }) => sum + length, 0);
  const isCoordination = partBytes <= SMALL_RESULT_BYTES && !isReserveLow(worker);
  let failed: Failure['operation'];
  function write(...paths: string[]): Task<UnaryResponse<'multi'>> {
    const operation = encodeMultiAfter(parts, [...claimed, isSameEntry, ...paths.map(deletion)]);
    const onAnswer = (bytes: Uint8Array): void => void (failed = failedPart(parts, bytes));
    return worker.call({ type: 'multi', parts: [] }, 'any', {
      ...worker.once(requestIdOf(worker, operation, call.requestId)),
      operation,
      isCoordination,
      onAnswer,
    });
  }
  let response = yield* write(entry, record);
  if (response.code === ErrorCode.NONODE && worker.peek(record) === null) response = yield* write(entry);
  if (response.code === ErrorCode.OK) {
    if (sessionId !== undefined) worker.closeSession(sessionId);
    return { zxid: response.zxid };
  }
  const isPressure = response.code === ErrorCode.THROTTLEDOP && worker.deps.ports.engine.diagnosis.isRefusingData();
  // That refusal is local, so this replica may not have applied the claim yet.
  if (isPressure) yield* worker.call({ type: 'sync', path }, [], { isExempt: true, isOwn: true });
  const isHeld = claimed.every((each) => worker.peek(each.path)?.mzxid === token) && worker.peek(entry)?.czxid === Number(czxid);
  if (isHeld && (isPressure || response.code === ErrorCode.QUOTAEXCEEDED)) {
    // The job is not at fault, so it must not become a dead letter. A worker that retried the call would not reach the other items.
    const message = `there is no space for the completion's operations: ${response.message || 'they would exceed a hard quota'}`;
    const attempt = recordOf(worker, path, name);
    if (attempt?.mzxid === token) yield* postpone(worker, path, attempt, message);
    fail({ code: ErrorCode.QUOTAEXCEEDED, message, operation: failed });
  }
  if (isHeld || !CONFLICT_CODES.includes(response.code)) fail({ ...response, operation: failed });
  return fail({ code: ErrorCode.LOCKEXPIRED, message: `the item ${name} is no longer held with this ID and token` });
}

export function* releaseItem(worker: Participant, request: RecipeRequest<'ReleaseItem'>): Task<object> {
  const { path, token, retryDelayMs, maxRetryDelayMs } = request;
  check(Math.min(retryDelayMs ?? 0, maxRetryDelayMs ?? 0) >= 0, 'retry_delay_ms and max_retry_delay_ms must not be negative');
  check(token !== 0 || request.error === '', 'a failure needs the token from TakeItem; omit error to hand the item back');
  const { engine } = worker.deps.ports;
  const { taken } = queueLayout(path);
  yield* worker.consumeId();
  if (token > engine.appliedZxid) yield* worker.call({ type: 'sync', path }, [], { minZxid: token, isExempt: true, isOwn: true });
  check(token === 0 || (worker.peek()?.mzxid ?? token) === token, 'token must be that of the last TakeItem response for this ID');
  for (let node = worker.peek(); node !== null; node = worker.peek()) {
    const item = heldItem(worker, path, node);
    const record = item === null ? null : recordOf(worker, path, item);
    if (record?.mzxid === node.mzxid) {
      // A denial must not keep the item from other workers.
      yield* token === 0 ? handBack(worker, path, record) : failAttempt(worker, path, record, request.error, request);
    }
    yield* worker.leave(node, item === null ? [] : [`${taken}/${item}`]);
  }
  // In the caller's own session, a claim would outlast a worker's znode that somebody else has deleted.
  const claim = engine.ephemeralsOf(request.call.sessionId, taken).find((each) => worker.peek(each)?.czxid === token);
  if (claim === undefined) return {};
  const deletion = { type: 'delete', path: claim, version: null, expectedMzxid: token, asOwner: true } as const;
  yield* worker.call(deletion, CONFLICT_CODES);
  return {};
}
