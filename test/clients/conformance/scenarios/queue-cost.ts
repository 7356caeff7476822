import { upTo, type ScenarioContext, type Scenarios } from '../scenario';

const ITEM = 'x'.repeat(1_000);
const TAKES = 10;
const BATCH = 100;
const DAY_MS = 86_400_000;

/** Returns the bytes that a worker receives per take, apart from its first, from a queue with `count` further items in `directory`. */
async function bytesPerTake(
  { admin, connect, network, root }: ScenarioContext,
  directory: string,
  name: string,
  count: number,
): Promise<number> {
  const path = `${root}/${count}`;
  const add = (prefix: string, items: number): Promise<unknown> =>
    admin.multi(upTo(items).map(() => ({ type: 'create', path: `${path}/${prefix}`, data: ITEM, sequential: true, parents: true })));
  for (let added = 0; added < count; added += BATCH) await add(`${directory}/${name}`, BATCH);
  const proxies = await network();
  const [worker, other] = [await connect({ endpoints: proxies.endpoints }), await connect()];
  let bytesBefore = 0;
  for (let take = 0; take <= TAKES; take++) {
    // Other clients change the queue between two takes.
    await add(`${directory}/${name}`, 1);
    await add('entries/entry-050-', 2);
    await (await other.open('queueTake', { path })).ask('release');
    await (await worker.open('queueTake', { path })).ask('release');
    if (take === 0) bytesBefore = proxies.receivedBytes;
  }
  const bytes = (proxies.receivedBytes - bytesBefore) / TAKES;
  await admin.delete(path, { subtree: true }).catch(() => undefined);
  return bytes;
}

async function expectLevelCost(context: ScenarioContext, directory: string, name: string): Promise<void> {
  const few = await bytesPerTake(context, directory, name, 100);
  expect(await bytesPerTake(context, directory, name, 1_000)).toBeLessThan(2 * few);
  expect(few).toBeLessThan(20 * ITEM.length);
}

export const queueCostScenarios: Scenarios = {
  'the cost of a take does not grow with the number of delayed items': (context) =>
    expectLevelCost(context, 'delayed', `entry-100-${DAY_MS}ms-`),

  'the cost of a take does not grow with the number of ready items': (context) => expectLevelCost(context, 'entries', 'entry-100-'),

  'workers take every item of a long queue once, by priority and when it is due': async ({ admin, connect, root: path }) => {
    const add = (prefix: string, names: readonly string[]): Promise<unknown> =>
      admin.multi(names.map((data) => ({ type: 'create', path: `${path}/${prefix}`, data, sequential: true, parents: true })));
    const named = (label: string, count: number): string[] => upTo(count).map((number) => `${label} ${number}`);
    const workers = [await connect(), await connect()];
    const take = async (count: number, from = workers): Promise<string[]> => {
      const taken: string[] = [];
      for (const number of upTo(count)) {
        const item = await from[number % from.length]?.open('queueTake', { path });
        taken.push(item?.result.data ?? '');
        await item?.ask('release');
      }
      return taken;
    };
    await add(`delayed/entry-000-${DAY_MS}ms-`, named('tomorrow', 40));
    await add('entries/entry-100-', named('ordinary', 80));
    expect(await take(4)).toEqual(named('ordinary', 4));
    await add('entries/entry-050-', named('urgent', 20));
    // One worker falls behind, so its copy of the queue has many items that are gone.
    expect(await take(30, workers.slice(1))).toEqual([...named('urgent', 20), ...named('ordinary', 14).slice(4)]);
    expect(await take(66)).toEqual(named('ordinary', 80).slice(14));
    await add('delayed/entry-100-300ms-', named('soon', 20));
    expect(await take(20)).toEqual(named('soon', 20));
    expect(await admin.exists(`${path}/delayed`, { consistency: 'linearizable' })).toMatchObject({ numChildren: 40 });
  },
};
