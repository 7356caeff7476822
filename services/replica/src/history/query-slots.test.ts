import { ErrorCode } from '@grove/wire';
import { CALL_WAIT_MS, LONG_MS, QuerySlots, WAITING_CALLS_MAX, type SlotUser } from './query-slots';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

function user(slots: QuerySlots, kind: SlotUser, identity = 'user:flooder') {
  const abort = new AbortController();
  const state = { status: 'waiting' as string | number, finish: (): void => undefined, cancel: () => abort.abort({ code: 'cancelled' }) };
  const work = (): Promise<void> => {
    state.status = 'running';
    return new Promise((resolve) => (state.finish = resolve));
  };
  slots.use(kind, identity, abort.signal, work).then(
    () => (state.status = 'done'),
    (error: unknown) => (state.status = (error as { code: number }).code),
  );
  return state;
}

async function statusesOf(users: readonly { status: string | number }[], afterMs = 0): Promise<(string | number)[]> {
  await jest.advanceTimersByTimeAsync(afterMs);
  return users.map(({ status }) => status);
}

test('calls beyond the queue are rejected immediately, and waiting calls after their time limit', async () => {
  const slots = new QuerySlots(8, 2);
  const calls = Array.from({ length: 2 + WAITING_CALLS_MAX + 1 }, () => user(slots, 'call'));
  const waiting = Array<string>(WAITING_CALLS_MAX).fill('waiting');
  expect(await statusesOf(calls)).toEqual(['running', 'running', ...waiting, ErrorCode.THROTTLEDOP]);
  expect((await statusesOf(calls, CALL_WAIT_MS)).filter((status) => status !== ErrorCode.THROTTLEDOP)).toEqual(Array(4).fill('running'));
  expect(slots.isContended).toBe(false);
});

test('replays wait without a limit, and leave a slot to calls', async () => {
  const slots = new QuerySlots(12, 3);
  const replays = Array.from({ length: 1_000 }, () => user(slots, 'replay'));
  expect(await statusesOf(replays)).toEqual(['running', 'running', ...Array<string>(998).fill('waiting')]);
  expect(await statusesOf(replays, 10 * CALL_WAIT_MS)).toEqual([
    ...Array<string>(5).fill('running'),
    ...Array<string>(995).fill('waiting'),
  ]);
  expect(await statusesOf([user(slots, 'call')])).toEqual(['running']);
});

test.each(['call', 'replay'] as const)("a %s waits for one query of another identity's flood", async (kind) => {
  const slots = new QuerySlots(1);
  const flood = Array.from({ length: 1 + WAITING_CALLS_MAX }, () => user(slots, kind));
  const other = user(slots, kind, 'user:other');
  expect(await statusesOf([...flood.slice(-1), other])).toEqual([kind === 'call' ? ErrorCode.THROTTLEDOP : 'waiting', 'waiting']);
  for (const query of flood.slice(0, 2)) {
    expect(await statusesOf([query])).toEqual(['running']);
    query.finish();
  }
  expect(await statusesOf([other])).toEqual(['running']);
});

test.each([
  ['call', 'call'],
  ['call', 'replay'],
  ['replay', 'call'],
  ['replay', 'replay'],
] as const)("a flood of long %ss does not block another identity's %s", async (floodKind, kind) => {
  const slots = new QuerySlots(16);
  const flood = Array.from({ length: 30 }, () => user(slots, floodKind));
  expect(await statusesOf([user(slots, kind, 'user:early')], 2 * LONG_MS)).toEqual(['running']);
  expect(await statusesOf(flood, 10 * LONG_MS)).toContain('waiting');
  expect(await statusesOf([user(slots, kind, 'user:late')])).toEqual(['running']);
  for (const query of flood) {
    expect(await statusesOf([query])).toEqual(['running']);
    query.finish();
    expect(await statusesOf([query], LONG_MS)).toEqual(['done']);
  }
});

test.each([1, 4, 16, 20])('at most %i queries run, however many identities wait', async (max) => {
  const slots = new QuerySlots(max);
  const calls = Array.from({ length: 30 }, (_, n) => user(slots, 'call', `user:${n}`));
  expect((await statusesOf(calls, CALL_WAIT_MS)).filter((status) => status === 'running')).toHaveLength(max);
});

test('a full queue with one call per identity rejects the newcomer', async () => {
  const slots = new QuerySlots(1);
  const calls = Array.from({ length: 2 + WAITING_CALLS_MAX }, (_, n) => user(slots, 'call', `user:${n}`));
  expect(await statusesOf(calls)).toEqual(['running', ...Array<string>(WAITING_CALLS_MAX).fill('waiting'), ErrorCode.THROTTLEDOP]);
});

test('calls and replays take turns for a single slot, and a cancelled one leaves the queue', async () => {
  const slots = new QuerySlots(1);
  const users = (['call', 'call', 'call', 'replay', 'replay'] as const).map((kind) => user(slots, kind));
  users[1]?.cancel();
  const order: number[] = [];
  for (let turn = 0; turn < 4; turn += 1) {
    const running = (await statusesOf(users)).indexOf('running');
    order.push(running);
    users[running]?.finish();
  }
  expect(order).toEqual([0, 3, 2, 4]);
  expect(users[1]?.status).toBe('cancelled');
});
