import { until } from '../../cluster/until';
import { RPCS, SESSION_OPERATIONS, SMALL_LOG_CACHE, withMeasuredReplica, type MeasuredReplica } from './measured-replica';
import { KEEPS_NOTHING, KINDS, type Kind } from './retained-kinds';

const MIB = 1024 * 1024;
const FACTOR_MAX = 1.5;

test('every RPC and session operation is listed, with what it keeps or with the reason why it keeps nothing', () => {
  const listed = new Set([...KINDS.flatMap(([, { createdBy }]) => createdBy), ...Object.values(KEEPS_NOTHING).flat()]);
  expect([...listed].sort()).toEqual([...RPCS.keys(), ...SESSION_OPERATIONS].sort());
});

/** Creates the things with the numbers from `first`, and returns the real and the counted memory once both have settled. */
async function addBatch(replica: MeasuredReplica, { count, create, znodes = 0, inFlight = 50 }: Kind, first: number) {
  const status = () => replica.cluster.status(1);
  const before = await status();
  let next = first;
  await Promise.all(
    Array.from({ length: inFlight }, async () => {
      while (next < first + count) await create(replica, next++);
    }),
  );
  await until(
    'all calls have created their znodes',
    60_000,
    async () => replica.ended.length > 0 || (await status()).znodes >= before.znodes + count * znodes,
  );
  let last = { real: 0, counted: 0 };
  const settled = await until('the memory has settled', 60_000, async () => {
    const previous = last;
    // A write makes the replica count its state again.
    await replica.call('Put', { path: '/settle' });
    last = { real: await replica.retainedBytes(), counted: (await status()).memoryBytes };
    return Math.abs(last.real - previous.real) + Math.abs(last.counted - previous.counted) < MIB / 16 ? last : null;
  });
  expect(replica.ended).toEqual([]);
  return settled;
}

/** Returns the real growth divided by the counted growth. The first batch compiles the code and fills the caches, which are bounded. */
async function measure(kind: Kind): Promise<number> {
  let factor = NaN;
  await withMeasuredReplica({ flags: { 'history-retention-ms': 0, ...kind.flags }, env: SMALL_LOG_CACHE }, async (replica) => {
    await kind.prepare?.(replica);
    const before = await addBatch(replica, kind, 0);
    const after = await addBatch(replica, kind, kind.count);
    factor = (after.real - before.real) / (after.counted - before.counted);
  });
  return factor;
}

test.each(KINDS.filter(([, kind]) => kind.expectedFailure === undefined))(
  'the budgets count what the replica really keeps for %s',
  async (_name, kind) => {
    const factor = await measure(kind);
    expect(factor).toBeLessThan(FACTOR_MAX);
    expect(factor).toBeGreaterThan(1 / FACTOR_MAX);
  },
  180_000,
);

// Unlike `test.failing`, this also fails if the measurement itself does.
test.each(KINDS.filter(([, kind]) => kind.expectedFailure !== undefined))(
  'EXPECTED FAILURE: the budgets do not count what the replica keeps for %s',
  async (_name, kind) => {
    expect(Math.abs(await measure(kind))).toBeGreaterThan(FACTOR_MAX);
  },
  180_000,
);
