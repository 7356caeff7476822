import { FairQueue } from './fair-queue';

test('a flood from one address is bounded and delays another address by only one task', async () => {
  const queue = new FairQueue(3, 100);
  const order: string[] = [];
  const results = ['a', 'a', 'a', 'a', 'a', 'b'].map((address) => queue.run(address, () => Promise.resolve(order.push(address))));
  expect(results.indexOf(null)).toBe(4);
  await Promise.all(results.filter((result) => result !== null));
  expect(order.join('')).toBe('abaaa');
});

test('runs as many tasks at once as its concurrency allows', async () => {
  const queue = new FairQueue(10, 100, 2);
  const started: (() => void)[] = [];
  for (let n = 0; n < 4; n++) void queue.run('a', () => new Promise<void>((resolve) => started.push(resolve)));
  expect(started).toHaveLength(2);
  started[1]?.();
  await new Promise(setImmediate);
  expect(started).toHaveLength(3);
});
