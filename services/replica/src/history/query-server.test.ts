import { setImmediate as nextTick } from 'node:timers/promises';
import type { HistorySource, QueryContext } from '@grove/history';
import { ErrorCode } from '@grove/wire';
import { interruptible } from './interruptible-source';
import { queryMemoryBytes } from './query-memory';
import type { Query, QueryEvent } from './query-protocol';
import { QueryServer, type QueryServerDeps } from './query-server';
import { TimeSlices } from './time-slices';

const MIB = 1024 * 1024;
const query: Query = { type: 'readAt', request: { path: '/', at: null, depth: 0, withoutData: false } };
const context: QueryContext = { nowZxid: 1, identities: [], policy: null, memoryMaxBytes: MIB };

async function* endless(): AsyncGenerator<Uint8Array> {
  for (;;) yield await Promise.resolve(new Uint8Array(1));
}

function serving(execute: QueryServerDeps['execute'] = endless) {
  const events: QueryEvent[] = [];
  const memory = { live: 0, garbage: 0 };
  const server = new QueryServer({
    memoryMaxBytes: MIB,
    execute,
    send: (event) => events.push(event),
    usedBytes: () => memory.live + memory.garbage,
    collectGarbage: () => (memory.garbage = 0),
  });
  const start = (id: number): void => server.onCommand({ type: 'start', id, query, context });
  /** Returns the events since the last call. */
  const taken = async (): Promise<string[]> => {
    await nextTick();
    return events.splice(0).map((event) => (event.type === 'ended' ? `${event.id} ended ${event.failure?.code ?? 0}` : event.type));
  };
  return { server, memory, start, taken };
}

test('a query computes one part per request, and ends once after a cancellation', async () => {
  const { server, start, taken } = serving();
  start(1);
  expect(await taken()).toEqual(['part']);
  expect(await taken()).toEqual([]);
  server.onCommand({ type: 'next', id: 1 });
  expect(await taken()).toEqual(['part']);
  server.onCommand({ type: 'cancel', id: 1 });
  server.onCommand({ type: 'cancel', id: 1 });
  expect(await taken()).toEqual([`1 ended ${ErrorCode.CONNECTIONLOSS}`]);
});

test('a scan that never yields and never waits for I/O can be cancelled', async () => {
  const source = { changes: { ranges: [] }, blocks: { block: () => Promise.resolve({ firstIndex: 1 }) } } as unknown as HistorySource;
  const { server, start, taken } = serving(async function* (_query, _context, signal) {
    const { blocks } = interruptible(source, signal, new TimeSlices().join());
    while ((await blocks.block({ firstIndex: 1, chain: 0 })).firstIndex === 1);
    yield new Uint8Array(0);
  });
  start(1);
  expect(await taken()).toEqual([]);
  server.onCommand({ type: 'cancel', id: 1 });
  expect(await taken()).toEqual([`1 ended ${ErrorCode.CONNECTIONLOSS}`]);
});

test('above the memory limit the newest query is throttled, and a single query is too large', async () => {
  const { server, memory, start, taken } = serving();
  start(1);
  start(2);
  await taken();
  memory.garbage = 100 * MIB;
  server.checkMemory();
  expect(await taken()).toEqual([]);
  memory.live = 100 * MIB;
  server.checkMemory();
  expect(await taken()).toEqual([`2 ended ${ErrorCode.THROTTLEDOP}`]);
  server.checkMemory();
  expect(await taken()).toEqual([`1 ended ${ErrorCode.LISTTOOLONG}`]);
});

test('an unexpected exception fails only its query', async () => {
  const { start, taken } = serving(() => {
    throw new TypeError('a bug');
  });
  start(1);
  expect(await taken()).toEqual([`1 ended ${ErrorCode.RUNTIMEINCONSISTENCY}`]);
});

test.each([
  [0, 256, 32],
  [0, 1_024, 103],
  [0, 65_536, 1_024],
  [8, 1_024, 8],
])('with a setting of %d MiB and %d MiB of memory, queries may use %d MiB', (setting, available, limit) => {
  expect(queryMemoryBytes(setting * MIB, available * MIB)).toBe(limit * MIB);
});
