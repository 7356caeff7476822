import { manualTime } from '@grove/test-kit';
import { ReadScheduler, type Reader } from './read-scheduler';

test('a busy reader yields to the others, which run in arrival order', async () => {
  jest.useFakeTimers(manualTime);
  const turns = new ReadScheduler();
  const read: string[] = [];
  const reader = (name: string, parts: number): Reader => {
    let left = parts;
    const self = {
      resumeReading: () => {
        for (; left > 0 && !turns.isOver; left -= 1) {
          jest.advanceTimersByTime(4);
          read.push(name);
        }
        if (left > 0) turns.later(self);
      },
    };
    return self;
  };
  expect(turns.isFree).toBe(true);
  turns.read(reader('a', 10));
  expect(read).toHaveLength(3);
  expect(turns.isFree).toBe(false);
  turns.later(reader('b', 1));
  while (read.length < 11) await new Promise(setImmediate);
  expect(read.indexOf('b')).toBeLessThan(8);
  await new Promise(setImmediate);
  expect(turns.isFree).toBe(true);
});
