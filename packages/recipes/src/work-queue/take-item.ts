import {
  ErrorCode,
  decodeUtf8,
  encodeUtf8,
  type Encodable,
  type MultiPart,
  type RecipeRequest,
  type RecipeResponse,
  type Stat,
} from '@grove/wire';
import type { LiveIndex } from '../live-index';
import { CONFLICT_CODES, LOST, type Participant } from '../participant';
import { fail, type Task } from '../task';
import { recordOf, type Item, type ItemIndex } from './item-index';
import { decodeAttempts, encodeAttempts, itemPrefix, layoutOf } from './layout';

type Request = RecipeRequest<'TakeItem'>;
type Response = Encodable<RecipeResponse<'TakeItem'>>;

/** An item that a worker may not read is put off for this long, so that it blocks no others. */
const UNREADABLE_DELAY_MS = 1_000;
const READ_CODES = [ErrorCode.NONODE, ErrorCode.NOAUTH];
const SKIP_MAX = 64;
const NO_BYTES = new Uint8Array(0);

/**
 * Serves TakeItem. A claim is one multi, which writes the item's name into the worker's znode if that is still empty, and creates
 * `taken/NAME`. An ID therefore claims at most one item, and the claim's zxid is the `mzxid` of both znodes.
 */
export function* takeItem(worker: Participant, request: Request): Task<Response> {
  const { path, acl } = request;
  const { entries, delayed, line } = layoutOf(path);
  const sizeOf = (directory: string): number => worker.peek(directory)?.numChildren ?? 0;
  // Workers may exceed a quota while there are items for them, because a full queue could otherwise never be emptied.
  const quotaWarnsOnly = sizeOf(line) < sizeOf(entries) + sizeOf(delayed);
  const deadlineMs = yield* worker.enter(request, { data: NO_BYTES, acl: worker.aclOr(acl, line, path), parents: true, quotaWarnsOnly });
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
  return name !== '' && worker.peek(`${layoutOf(path).taken}/${name}`)?.czxid === node.mzxid ? name : null;
}

function* claimNext(worker: Participant, request: Request, node: Stat, live: LiveIndex<ItemIndex>, deadlineMs: number): Task<void> {
  const { index } = live;
  yield* deleteOrphan(worker, request, index);
  for (let losses = 0; worker.peek()?.mzxid === node.mzxid; losses += 1) {
    const reserved: Item[] = [];
    const reserve = (item: Item | undefined): boolean => item !== undefined && reserved.push(item) > 0;
    try {
      yield* live.until('item', deadlineMs, () => reserve(index.reserve(Math.min(SKIP_MAX, (losses * losses) >> 1))));
      if (reserved[0] === undefined) return;
      if (reserved[0].isDelayed) reserve(index.reserveMoved(yield* move(worker, request, reserved[0])));
      const item = reserved.find(({ isDelayed }) => !isDelayed);
      if (item !== undefined) yield* claim(worker, request, node, item);
    } finally {
      for (const item of reserved) index.unreserve(item);
      live.update();
    }
  }
}

function* claim(worker: Participant, { path, acl }: Request, node: Stat, item: Item): Task<void> {
  const { entries, taken, attempts } = layoutOf(path);
  const [entry, recordPath] = [`${entries}/${item.name}`, `${attempts}/${item.name}`];
  const createIn = (directory: string) =>
    ({
      type: 'create',
      path: `${directory}/${item.name}`,
      sequential: false,
      parents: true,
      acl: worker.aclOr(acl, directory, path),
    }) as const;
  const record = recordOf(item);
  const data = encodeAttempts({ count: (record?.count ?? 0) + 1, delayMs: 0 });
  checkReadable(worker, item, yield* worker.call({ type: 'exists', path: entry, watch: false }, READ_CODES));
  const parts: MultiPart[] = [
    { type: 'setData', path: worker.znode, data: encodeUtf8(item.name), version: 0 },
    { type: 'check', path: entry, version: null },
    { ...createIn(taken), data: NO_BYTES, kind: 'ephemeral' },
  ];
  if (record === null && item.record !== null) parts.push({ type: 'delete', path: recordPath, version: item.record.version });
  parts.push(
    record === null
      ? { ...createIn(attempts), data, kind: 'persistent' }
      : { type: 'setData', path: recordPath, data, version: record.version },
  );
  yield* worker.tryWrite(parts, node, { quotaWarnsOnly: true });
}

function checkReadable(worker: Participant, item: Item, { code }: { readonly code: number }): void {
  if (code !== ErrorCode.NOAUTH) return;
  item.skippedUntilMs = worker.deps.ports.engine.diagnosis.clusterTimeMs() + UNREADABLE_DELAY_MS;
  fail({ code, message: `the caller may not read the item ${item.name}; correct its ACL, or delete it` });
}

/** Moves a delayed item to `entries`, where kazoo's claims apply to it too. Returns its new name, or '' if another worker was faster. */
function* move(worker: Participant, { path }: Request, item: Item): Task<string> {
  const layout = layoutOf(path);
  const source = `${layout.delayed}/${item.name}`;
  const { code, result } = yield* worker.call({ type: 'getData', path: source, watch: false }, READ_CODES);
  checkReadable(worker, item, { code });
  if (result?.stat.czxid !== item.czxid) return '';
  const acl = worker.aclOr([], source);
  const parts: MultiPart[] = [
    {
      type: 'create',
      path: itemPrefix(layout, item.priority),
      data: result.data,
      kind: 'persistent',
      sequential: true,
      parents: true,
      acl,
    },
    { type: 'delete', path: source, version: null, expectedMzxid: result.stat.mzxid },
  ];
  const created = (yield* worker.call({ type: 'multi', parts }, CONFLICT_CODES, { quotaWarnsOnly: true })).result?.results[0];
  return created?.result?.type === 'create' ? created.result.path.slice(layout.entries.length + 1) : '';
}

/** Deletes one attempt record whose item is gone. A take creates at most one record, so this keeps up. */
function* deleteOrphan(worker: Participant, { path }: Request, { orphans }: ItemIndex): Task<void> {
  const [orphan] = orphans;
  if (orphan === undefined) return;
  orphans.delete(orphan);
  const { entries, attempts } = layoutOf(path);
  const parts: MultiPart[] = [
    { type: 'checkNotExists', path: `${entries}/${orphan.name}` },
    { type: 'delete', path: `${attempts}/${orphan.name}`, version: null },
  ];
  yield* worker.call({ type: 'multi', parts }, 'any');
}

function* respond(worker: Participant, { path, token }: Request): Task<Response> {
  const node = worker.peek();
  if (node === null || (token !== 0 && token !== node.mzxid)) return LOST;
  if (node.version === 0) return { state: 'queued' };
  const { entries, taken, attempts } = layoutOf(path);
  const item = heldItem(worker, path, node);
  const czxid = worker.peek(`${entries}/${item}`)?.czxid ?? Infinity;
  // Names are reused after `entries` was deleted.
  const held = item === null || czxid > node.mzxid ? null : yield* worker.held(node, token !== 0);
  if (held === null) return LOST;
  const record = worker.deps.ports.engine.diagnosis.read({ type: 'getData', path: `${attempts}/${item}`, watch: false });
  const attempt = decodeAttempts(record?.data).count || 1;
  const response = { ...held, item: `${item}@${czxid}`, token: node.mzxid, znode: `${taken}/${item}`, attempt };
  if (token !== 0) return response;
  const { result } = yield* worker.call({ type: 'getData', path: `${entries}/${item}`, watch: false }, [ErrorCode.NONODE]);
  return result?.stat.czxid !== czxid ? LOST : { ...response, data: result.data };
}
