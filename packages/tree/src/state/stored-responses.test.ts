import { DigestSum, ItemHasher } from './digest';
import { ResponseMemory, StoredResponses } from './stored-responses';

test('sessions that reuse pooled arrays keep their own responses', () => {
  const [memory, hasher, sum] = [new ResponseMemory(), new ItemHasher(), new DigestSum()];
  const sessions = [0, 1, 2].map(() => new StoredResponses(memory));
  for (let round = 1; round <= 20; round++) {
    for (const [id, answers] of sessions.entries()) {
      answers.prune(Infinity, sum);
      for (let n = 0; n < (round * 97 + id * 131) % 400; n++) answers.append(id, 0, Int32Array.of(id, n), 8, hasher, sum);
    }
    for (const [id, answers] of sessions.entries()) {
      const numbers = [...Array(answers.count).keys()];
      const found = numbers.map((n) => answers.find(answers.firstSequence + n) && new Int32Array(answers.foundBytes.slice().buffer).join());
      expect(found).toEqual(numbers.map((n) => `${id},${n}`));
    }
  }
  for (const responses of sessions) responses.prune(Infinity, sum);
  expect([memory.bytes, sum.low, sum.high]).toEqual([0, 0, 0]);
});
