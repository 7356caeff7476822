import { IdleMemory } from './idle-memory';

const MIB = 1024 * 1024;
const QUIET = { cpuMs: 5, activeMs: 5, pageFaults: 0 };
const GROWING = { ...QUIET, pageFaults: 1_000 };
const BUSY = { cpuMs: 500, activeMs: 500, pageFaults: 1_000 };

function setUp({ heapBytes = 16 * MIB, residentBytes = (): number => 80 * MIB, hasAllocator = true, freedBytes = 0 } = {}) {
  const calls: string[] = [];
  const heap = { bytes: heapBytes };
  const total = { cpuMs: 0, activeMs: 0, pageFaults: 10_000 };
  const memory = new IdleMemory({
    allocator: hasAllocator ? { tune: (activity) => calls.push(activity), trim: () => calls.push('trim') } : null,
    collect: () => {
      calls.push('collect');
      // Long enough to make the next second look busy.
      total.cpuMs += 100;
      total.activeMs += 100;
    },
    releaseFreed: (bytesMin) => {
      const isReleased = freedBytes >= bytesMin;
      if (isReleased) freedBytes = 0;
      return isReleased;
    },
    usage: () => ({ ...total }),
    heapBytes: () => heap.bytes,
    residentBytes,
  });
  /** Returns the calls made during these seconds. */
  const pass = (seconds: number, each = QUIET): string[] => {
    for (let second = 0; second < seconds; second += 1) {
      for (const field of ['cpuMs', 'activeMs', 'pageFaults'] as const) total[field] += each[field];
      memory.poll();
    }
    return calls.splice(0);
  };
  return { pass, heap };
}

test('releases nothing under load, and once after ten quiet seconds', () => {
  const { pass } = setUp();
  expect(pass(60, BUSY)).toEqual(['busy']);
  expect(pass(9)).toEqual([]);
  expect(pass(1)).toEqual(['idle', 'trim']);
  expect(pass(600)).toEqual([]);
  expect(pass(1, BUSY)).toEqual(['busy']);
});

test.each([
  ['background threads', { ...QUIET, cpuMs: 500 }],
  ['waiting for a core', { ...QUIET, activeMs: 500 }],
])('does not mistake %s for load', (_, each) => {
  expect(setUp().pass(10, each)).toEqual(['idle', 'collect', 'trim']);
});

test('under a light load, collects again only after the heap has grown', () => {
  const { pass, heap } = setUp();
  pass(10);
  heap.bytes += 3 * MIB;
  expect(new Set(pass(3_600, GROWING))).toEqual(new Set(['trim']));
  heap.bytes += MIB;
  expect(pass(2, GROWING)).toEqual(['collect', 'trim', 'trim']);
});

test.each([
  [1, 20],
  [3_600, 600],
])('after %i busy seconds, postpones the collection by %i seconds', (busySeconds, delaySeconds) => {
  const { pass } = setUp();
  pass(busySeconds, BUSY);
  expect(pass(delaySeconds - 1, GROWING)).not.toContain('collect');
  expect(pass(1, GROWING)).toContain('collect');
});

test.each([
  ['returns the memory of a large deletion once, although the process is large', { freedBytes: 140 * MIB }, ['collect', 'trim']],
  ['does not pause a large process for a small deletion', { freedBytes: MIB }, []],
  ['does not collect a very large heap after a deletion', { freedBytes: 140 * MIB, heapBytes: 500 * MIB }, []],
])('%s', (_, options, calls) => {
  const { pass } = setUp({ ...options, residentBytes: () => 2_000 * MIB });
  expect(pass(60, BUSY)).toEqual(['busy']);
  expect(pass(60)).toEqual(calls);
});

function outOfDescriptors(): number {
  throw new Error('EMFILE');
}

test.each([
  ['does not collect a large heap', { heapBytes: 100 * MIB }, ['idle', 'trim']],
  ['does not pause a large process', { residentBytes: () => 2_000 * MIB }, []],
  ['survives without file descriptors', { residentBytes: outOfDescriptors }, []],
  ['only collects without glibc', { hasAllocator: false }, ['collect']],
])('%s', (_, options, calls) => {
  expect(setUp(options).pass(10)).toEqual(calls);
});
