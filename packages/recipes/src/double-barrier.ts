import { ErrorCode, encodeUtf8, type Encodable, type RecipeRequest, type RecipeResponse, type Stat } from '@grove/wire';
import { waitMsOf } from './confirmation';
import type { LiveIndex } from './live-index';
import type { MemberIndex } from './member-index';
import { LOST, type Participant } from './participant';
import { check, refuse, type Task } from './task';

const NO_BYTES = new Uint8Array(0);
/** The multi that forms a group must fit in one request. */
const MEMBERS_MAX = 5_000;
const LEAVE_TIMEOUT_MS = 10_000;

export function* enterBarrier(
  member: Participant,
  request: RecipeRequest<'EnterBarrier'>,
): Task<Encodable<RecipeResponse<'EnterBarrier'>>> {
  const { path, members, token, acl } = request;
  const { barriers } = member.deps;
  check(members >= 1 && members <= MEMBERS_MAX, `members must be from 1 to ${MEMBERS_MAX}, not ${members}`);
  if (token === 0 && member.peek(path) === null) yield* member.createPath(acl);
  const deadlineMs = yield* member.enter(request, { data: encodeUtf8(`${members}`), acl: member.aclOr(acl, path) });
  const before = member.peek();
  if (deadlineMs === null || before === null) return LOST;
  if (before.version === 0) yield* barriers.use(path, before.czxid, (live) => joinGroup(member, members, before, live, deadlineMs));
  const node = member.peek();
  if (node === null || (token !== 0 && token !== node.czxid)) return LOST;
  if (node.version === 0) return { state: 'queued' };
  const held = yield* member.held(node, token !== 0);
  return held === null ? LOST : { ...held, token: node.czxid, znode: member.znode, group: node.mzxid };
}

function* joinGroup(member: Participant, members: number, node: Stat, live: LiveIndex<MemberIndex>, deadlineMs: number): Task<void> {
  const { index } = live;
  const waiting = (): ReadonlyMap<string, number> => index.waiting.get(members) ?? new Map();
  const isWaiting = (): boolean => waiting().has(member.znode);
  const canForm = (): boolean => waiting().size >= members && !index.isForming;
  for (const [size, others] of index.waiting) {
    if (size === members || ![...others.values()].some((czxid) => czxid <= node.czxid)) continue;
    yield* member.leave(node);
    refuse(`the barrier is waiting for ${size} members, not ${members}; every caller must pass the same number`);
  }
  for (;;) {
    yield* live.until(member.znode, deadlineMs, () => !isWaiting() || canForm(), member.charge);
    if (!isWaiting() || !canForm()) return;
    const paths = [...waiting()].sort(([, one], [, other]) => one - other).map(([path]) => path);
    const group = paths.slice(0, members);
    index.isForming = true;
    try {
      yield* member.tryWrite(
        group.map((path) => ({ type: 'setData', path, data: NO_BYTES, version: 0 })),
        node,
      );
    } finally {
      index.isForming = false;
      live.refresh([...group, member.znode]);
    }
  }
}

export function* leaveBarrier(member: Participant, { path, group, waitMs }: RecipeRequest<'LeaveBarrier'>): Task<object> {
  const { ports, barriers } = member.deps;
  const deadlineMs = ports.clock.nowMs() + waitMsOf(waitMs, LEAVE_TIMEOUT_MS);
  if (group === 0) yield* member.consumeId();
  else yield* member.call({ type: 'exists', path, watch: false }, [ErrorCode.NONODE], { minZxid: group });
  check(group === 0 || (member.peek()?.mzxid ?? group) === group, 'group must be that of the last EnterBarrier response for this ID');
  for (let node = member.peek(); node !== null; node = member.peek()) yield* member.leave(node);
  if (group === 0) return {};
  return yield* barriers.use(path, group, function* (live) {
    yield* live.until(`group ${group}`, deadlineMs, () => !live.index.groupSizes.has(group), member.charge);
    return { remaining: live.index.groupSizes.get(group) ?? 0 };
  });
}
