import { pooledCopy } from './pooled-copy';

test('copies of every size stay intact after later copies and after their source changes', () => {
  const lengths = Array.from({ length: 300 }, (_, n) => n * 9);
  const source = Buffer.alloc(3_000);
  const copies = lengths.map((length, n) => pooledCopy(source.fill(n).subarray(0, length)));
  expect(copies).toEqual(lengths.map((length, n) => new Uint8Array(length).fill(n)));
});
