import {
  ATTEMPTS_BYTES_MAX,
  ErrorCode,
  decodeAttempts,
  decodeUtf8,
  itemPriority,
  queueLayout,
  type Encodable,
  type Messages,
  type RecipeRequest,
  type RecipeResponse,
} from '@grove/wire';
import type { Participant } from '../participant';
import { awaiting, check, fail, type Task } from '../task';
import { CRASHED, recordOf } from './attempts';
import { DEAD_RECORD } from './dead-letters';

type Response = Encodable<RecipeResponse<'DescribeQueue'>>;
type Item = Partial<Messages['QueueItem']>;

const LIMIT = { default: 20, max: 1_000 };
const DATA_PREFIX_BYTES = 200;
const ITEMS_PER_TICK = 20;
const WORKER_BYTES_MAX = 1_024;
/** The active items are chosen among this many of the newest claims. */
const CLAIMS_MAX = 10_000;

/** Serves DescribeQueue. Every znode that it shows is read with the caller's permissions. */
export function* describeQueue(caller: Participant, { path, pageToken, call, ...request }: RecipeRequest<'DescribeQueue'>): Task<Response> {
  check(request.limit >= 0 && request.limit <= LIMIT.max, `limit must be from 0 to ${LIMIT.max}, not ${request.limit}`);
  const limit = request.limit || LIMIT.default;
  const {
    clock,
    engine: { diagnosis },
  } = caller.deps.ports;
  const { entries, delayed, line, taken, attempts, dead } = queueLayout(path);
  const { linearizable, minZxid, allowReadOnly } = call;
  yield* caller.call({ type: 'exists', path, watch: false }, [], { linearizable, minZxid, allowReadOnly });
  // The call has been charged to the caller's rate limit once.
  const details = { isExempt: true, allowReadOnly };
  const list = (each: string, page: object) =>
    caller.call({ type: 'getChildren', path: each, watch: false, ...page }, [ErrorCode.NONODE], details);
  for (const each of [entries, delayed, line])
    yield* caller.call({ type: 'exists', path: each, watch: false }, [ErrorCode.NONODE], details);
  const workers = diagnosis.read({ type: 'getChildren', path: line, watch: false, pageSize: CLAIMS_MAX, withStat: true })?.entries ?? [];
  const isQueue =
    diagnosis.itemOrder(path) !== undefined ||
    workers[0]?.name.endsWith('-worker') === true ||
    [entries, taken].every((each) => caller.peek(each) !== null);
  if (!isQueue) fail({ code: ErrorCode.NONODE, message: 'the znode is not a queue, or its queue has not been used yet' });

  /** Returns no bytes if the caller may not read the znode. */
  function* read(znode: string, bytes: number): Task<Uint8Array> {
    const { code } = yield* caller.call({ type: 'exists', path: znode, watch: false }, [ErrorCode.NONODE, ErrorCode.NOAUTH], details);
    return diagnosis.dataPrefix(znode, code === ErrorCode.OK ? bytes : 0);
  }

  let described = 0;
  function* describe(znode: string, name: string, recordPath: string | null): Task<Item> {
    // Reads complete at once, so a long list would otherwise hold up the replica, and overflow the stack.
    if (++described % ITEMS_PER_TICK === 0) yield* awaiting<undefined>((resume) => clock.defer(() => resume(undefined)));
    const { count, error } = decodeAttempts(recordPath === null ? undefined : yield* read(recordPath, ATTEMPTS_BYTES_MAX));
    const { czxid = 0, dataLength = 0, ctimeMs = 0 } = caller.peek(znode) ?? {};
    const item = znode.startsWith(dead) ? name : `${name}@${czxid}`;
    const dataPrefix = yield* read(znode, DATA_PREFIX_BYTES);
    return { item, priority: itemPriority(name), dataPrefix, dataLength, attempts: count, error, sinceMs: ctimeMs };
  }

  const [activeItems, failedItems, deadLetters]: [Item[], Item[], Item[]] = [[], [], []];
  const nowMs = Math.floor(diagnosis.clusterTimeMs());
  const counts = diagnosis.itemOrder(path)?.counts(nowMs) ?? {};
  const claims = (yield* list(taken, { pageSize: CLAIMS_MAX, withStat: true })).result?.entries ?? [];
  for (const { name, stat } of claims
    .filter((each) => caller.peek(`${entries}/${each.name}`) !== null)
    .slice(-limit)
    .reverse()) {
    const record = recordOf(caller, path, name);
    activeItems.push({
      ...(yield* describe(`${entries}/${name}`, name, record && `${attempts}/${name}`)),
      sinceMs: stat?.ctimeMs ?? 0,
      untilMs: record !== null && record.processingMs > 0 && record.mzxid === stat?.czxid ? record.mtimeMs + record.processingMs : 0,
      worker: decodeUtf8(yield* read(`${taken}/${name}`, WORKER_BYTES_MAX)) ?? '',
      sessionId: stat?.ownerSessionId ?? 0,
    });
  }
  for (const name of diagnosis.itemOrder(path)?.failed(limit) ?? []) {
    const record = recordOf(caller, path, name);
    if (record === null) continue;
    const item = yield* describe(`${entries}/${name}`, name, `${attempts}/${name}`);
    failedItems.push({
      ...item,
      ...(record.isOpen && { error: CRASHED }),
      sinceMs: record.mtimeMs,
      untilMs: record.mtimeMs + record.delayMs,
    });
  }
  const page = (yield* list(dead, { pageSize: limit, pageToken })).result;
  for (const name of page?.children ?? []) deadLetters.push(yield* describe(`${dead}/${name}`, name, `${dead}/${name}/${DEAD_RECORD}`));
  return {
    ...counts,
    dead: page?.stat.numChildren ?? 0,
    // A claim writes to the worker's znode.
    waiting: workers.filter(({ stat }) => stat?.version === 0).length,
    ...{ activeItems, failedItems, deadLetters, nowMs },
    nextPageToken: page?.nextPageToken,
  };
}
