import { connect } from '@grove/typescript';
import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';

let replica: LocalCluster;
let grove: Recipes;

beforeAll(async () => {
  replica = await startReplica();
  grove = await connectRecipes({ endpoints: replica.endpoints });
}, 60_000);

afterAll(async () => {
  await grove.close();
  await replica.stop();
});

const work = (): void => undefined;

test.each<[string, () => unknown, string]>([
  ...['', 'bad', '/', '/bad/', '//bad'].map((path): [string, () => unknown, string] => [
    `lock on "${path}"`,
    () => grove.lock(path),
    'is not a valid recipe path',
  ]),
  ['lock with swapped arguments', () => grove.lock('/bad', {} as never, work as never), 'work function first'],
  ['lock with an unknown naming', () => grove.lock('/bad', { naming: 'Kazoo' as never }), "must be 'curator' or 'kazoo'"],
  ["semaphore with kazoo's naming", () => grove.semaphore('/bad', 2, { naming: 'kazoo' }), "kazoo's Semaphore"],
  ['connect with a naming', () => connectRecipes({ endpoints: replica.endpoints, ...{ naming: 'kazoo' } }), 'unknown option naming'],
  ['lock with a promise as work', () => grove.lock('/bad', Promise.resolve() as never), 'options must be an object'],
  ['lock with a number as options', () => grove.lock('/bad', work, 5 as never), 'options must be an object'],
  ['lock with a misspelled option', () => grove.lock('/bad', work, { timeout: 5 } as never), 'unknown option timeout'],
  ['lock with an AbortController', () => grove.lock('/bad', work, { signal: new AbortController() as never }), 'signal must be'],
  ['elect with swapped arguments', () => grove.elect('/bad', {} as never, work as never), 'must be a function'],
  ['once with swapped arguments', () => grove.once('/bad', {} as never, work as never), 'must be a function'],
  ['doubleBarrier without work', () => grove.doubleBarrier('/bad', 1, undefined as never), 'must be a function'],
  ['counter.add with null', () => grove.counter('/bad').add(null as never), 'difference must be'],
  ['onEvent without a listener', () => grove.onEvent(undefined as never), 'must be a function'],
  ['cache.onChange without a listener', async () => (await grove.cache('/bad')).onChange('x' as never), 'must be a function'],
  ['atLeast without a count', async () => (await grove.discover('/bad')).atLeast(NaN, { timeoutMs: 1 }), 'count must be'],
])('%s is rejected before anything is created', async (_name, call, message) => {
  await expect(Promise.resolve().then(call)).rejects.toThrow(message);
  expect(await grove.client.exists('/bad')).toBeNull();
});

test('cache.until rejects after close', async () => {
  const cache = await grove.cache('/c');
  const waiting = cache.until(() => false).catch(String);
  await cache.close();
  expect(await waiting).toContain('the cache was closed');
});

test('connectTimeoutMs covers authentication', async () => {
  const auth = [{ scheme: 'bearer', credential: () => new Promise<string>(() => undefined) }] as const;
  await expect(connect({ endpoints: replica.endpoints, auth, connectTimeoutMs: 1_000 })).rejects.toThrow('authentication timed out');
});

test.each([
  ['the recipes', (recipes: Recipes) => recipes.close()],
  ['their client', (recipes: Recipes) => recipes.client.close()],
])('closing %s ends a hold before the next holder can be admitted', async (_name, close) => {
  const recipes = await connectRecipes({ endpoints: replica.endpoints });
  const hold = await recipes.lock('/closing');
  const onAbort = jest.fn();
  hold.signal.addEventListener('abort', onAbort);
  const closed = close(recipes);
  const callsBeforeResponse = onAbort.mock.calls.length;
  await closed;
  expect(callsBeforeResponse).toBe(1);
});
