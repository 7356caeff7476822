import { FairQueue } from './fair-queue';

test('a flood from one address is bounded and delays another address by only one task', async () => {
  const queue = new FairQueue(3, 100);
  const order: string[] = [];
  const results = ['a', 'a', 'a', 'a', 'a', 'b'].map((address) => queue.run(address, () => Promise.resolve(order.push(address))));
  expect(results.indexOf(null)).toBe(4);
  await Promise.all(results.filter((result) => result !== null));
  expect(order.join('')).toBe('abaaa');
});
