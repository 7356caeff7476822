import { BufferGcTrigger, countLogged, startBufferGcTrigger } from './buffer-gc-trigger';

const MIB = 1024 * 1024;

test('buffer growth triggers a minor collection first, and live buffers trigger only one major collection', () => {
  const collected: string[] = [];
  let young = 0;
  let old = 0;
  let used = 0;
  const watch = new BufferGcTrigger(
    100,
    (options) => {
      collected.push(options?.type ?? 'major');
      young = 0;
      if (options === undefined) old = 0;
    },
    () => young + old + used,
  );
  watch.stop();
  const poll = (): string => {
    collected.length = 0;
    watch.poll();
    return collected.join();
  };
  young = 100;
  expect(poll()).toBe('');
  young = 101;
  expect(poll()).toBe('minor');
  used = 150;
  expect(poll()).toBe('minor,major');
  expect(poll()).toBe('');
  old = 101;
  expect(poll()).toBe('minor,major');
  used = 0;
  expect(poll()).toBe('');
  used = 90;
  old = 11;
  expect(poll()).toBe('minor,major');
});

test('this V8 version supports forced collections', async () => {
  const watch = startBufferGcTrigger();
  const before = process.memoryUsage().arrayBuffers;
  // Allocate the buffer in a separate function, so that no reference to it remains and it can be collected.
  const makeGarbage = (): number => new Uint8Array(128 * MIB).length;
  for (let round = 0; round < 8; round += 1) {
    makeGarbage();
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  watch.poll();
  watch.stop();
  // V8 frees buffers on a background thread, so the counter drops later.
  const leftBytes = (): number => process.memoryUsage().arrayBuffers - before;
  while (leftBytes() >= 300 * MIB) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(leftBytes()).toBeLessThan(300 * MIB);
}, 30_000);

test.each([
  [MIB, 10],
  [1_024, 0],
])('40 MiB of log with values of %i bytes schedule %i minor collections', (valueBytes, collections) => {
  const scheduled = jest.spyOn(globalThis, 'setImmediate');
  for (let block = 0; block < 40; block += 1) countLogged(MIB, MIB / valueBytes);
  expect(scheduled).toHaveBeenCalledTimes(collections);
  scheduled.mockRestore();
});
