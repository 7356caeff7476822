import { SeededRandom } from '@grove/test-kit';
import { Heap } from './heap';

test.each([1, 2, 3])('returns the smallest element after random additions and removals (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const heap = new Heap<{ value: number; position: number }>((one, other) => one.value - other.value);
  const elements = Array.from({ length: 60 }, () => ({ value: random.below(40), position: 0 }));
  const present = new Set<(typeof elements)[number]>();
  for (let step = 0; step < 5_000; step += 1) {
    const element = random.pick(elements);
    heap.remove(element);
    present.delete(element);
    if (random.chance(0.6)) {
      heap.add(element);
      present.add(element);
    }
    expect(heap.first?.value ?? Infinity).toBe(Math.min(...[...present].map(({ value }) => value)));
  }
});
