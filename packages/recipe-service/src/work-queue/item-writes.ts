import { sha256 } from '@noble/hashes/sha2';
import { ErrorCode, encodeMultiAfter } from '@grove/wire';
import type { MultiPart, RecipeRequest } from '@grove/wire';
import { CONFLICT_CODES, type Participant } from '../participant';
import { check, fail, type Task } from '../task';
import { ITEM_NAME, decodeAttempts, encodeAttempts, itemPrefix, layoutOf } from './layout';
import { heldItem } from './take-item';

const DELAY_MS_MAX = 1e13;

export function* putItem(caller: Participant, request: RecipeRequest<'PutItem'>): Task<object> {
  const { path, data, delayMs, acl } = request;
  const priority = request.priority ?? 100;
  check(priority >= 0 && priority <= 999, `priority must be from 0 to 999, not ${priority}`);
  check(delayMs <= DELAY_MS_MAX, `delay_ms must be at most ${DELAY_MS_MAX}, not ${delayMs}`);
  const prefix = itemPrefix(layoutOf(path), priority, delayMs);
  yield* caller.call({ type: 'create', path: prefix, data, kind: 'persistent', sequential: true, parents: true, acl }, [], caller.once());
  return {};
}

/**
 * The write depends only on the request, and its request ID on the write. A retry therefore finds the stored result after the znodes are
 * gone, and a caller whose own part has failed can try again with other parts.
 */
export function* completeItem(worker: Participant, { path, token, item, parts }: RecipeRequest<'CompleteItem'>): Task<object> {
  check(token !== 0 && ITEM_NAME.test(item), 'token and item must be those of a TakeItem response whose state is HELD');
  const { entries, taken, attempts } = layoutOf(path);
  const [claim, record] = [`${taken}/${item}`, `${attempts}/${item}`];
  const deletion = (each: string): MultiPart & { type: 'delete' } => ({ type: 'delete', path: each, version: null });
  const claimed = [claim, worker.znode].map((each) => ({ ...deletion(each), expectedMzxid: token }));
  const sessionId = worker.peek()?.ownerSessionId;
  function* write(...paths: string[]): ReturnType<typeof worker.call<'multi'>> {
    const operation = encodeMultiAfter(parts, [...claimed, ...paths.map(deletion)]);
    const requestId = sha256.create().update(worker.keys.requestId).update(operation).digest().subarray(0, 16);
    return yield* worker.call({ type: 'multi', parts: [] }, CONFLICT_CODES, { ...worker.once(requestId), operation });
  }
  let answer = yield* write(`${entries}/${item}`, record);
  if (answer.code === ErrorCode.NONODE && worker.peek(record) === null) answer = yield* write(`${entries}/${item}`);
  if (answer.code === ErrorCode.OK) {
    if (sessionId !== undefined) worker.closeSession(sessionId);
    return {};
  }
  const isHeld = claimed.every((each) => worker.peek(each.path)?.mzxid === token) && worker.peek(`${entries}/${item}`) !== null;
  return fail(isHeld ? answer : { code: ErrorCode.LOCKEXPIRED, message: `the item ${item} is no longer held with this ID and token` });
}

export function* releaseItem(worker: Participant, request: RecipeRequest<'ReleaseItem'>): Task<object> {
  const { path, token } = request;
  const [retryDelayMs, maxRetryDelayMs] = [request.retryDelayMs ?? 100, request.maxRetryDelayMs ?? 60_000];
  const { engine } = worker.deps.ports;
  const { taken, attempts } = layoutOf(path);
  yield* worker.consumeId();
  for (let node = worker.peek(); node !== null; node = worker.peek()) {
    const item = heldItem(worker, path, node);
    const recordPath = `${attempts}/${item}`;
    const record = item === null ? null : engine.diagnosis.read({ type: 'getData', path: recordPath, watch: false });
    if (record?.stat.mzxid === node.mzxid) {
      const { count } = decodeAttempts(record.data);
      const delayMs = count < 2 ? 0 : Math.min(DELAY_MS_MAX, maxRetryDelayMs, retryDelayMs * 2 ** Math.min(count - 2, 64));
      const target = { path: recordPath, version: record.stat.version };
      const data = encodeAttempts(token === 0 ? { count: count - 1, delayMs: 0 } : { count, delayMs });
      // A refusal must not keep the item from other workers.
      if (token === 0 && count === 1) yield* worker.call({ type: 'delete', ...target }, 'any');
      else if (token === 0 || delayMs > 0) yield* worker.call({ type: 'setData', ...target, data }, 'any');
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
