import { readConfiguration } from './configuration';
import { processMemoryBytes } from './process-memory';

const MIB = 1024 * 1024;
const minimalArgs = ['--replica', '1', '--members', '1=h:7420', '--data-dir', '/d'];

function boundsOf(memoryBytes: number, ...flags: readonly string[]) {
  const result = readConfiguration([...minimalArgs, ...flags], {}, 'h', '1', memoryBytes);
  if (result.type !== 'configuration') throw new Error('a mistake');
  return result.configuration.engine;
}

test.each([256, 512, 1024, 2048, 16_384])('the data and buffer limits leave headroom in %i MiB', (mib) => {
  const { memoryMaxBytes, maxPendingBytes, maxWaitingBytes, snapshotEveryBytes } = boundsOf(mib * MIB);
  expect(memoryMaxBytes).toBeGreaterThanOrEqual(16 * MIB);
  expect(memoryMaxBytes + maxPendingBytes + maxWaitingBytes + snapshotEveryBytes).toBeLessThan(0.85 * mib * MIB);
});

test('explicit limits apply regardless of available memory', () => {
  expect(boundsOf(512 * MIB, '--memory-max-bytes', '1000000000', '--pending-max-bytes', '500000000')).toMatchObject({
    memoryMaxBytes: 1_000_000_000,
    maxPendingBytes: 500_000_000,
  });
});

test('detects the memory available to this process', () => {
  expect(processMemoryBytes()).toBeGreaterThan(64 * MIB);
  expect(processMemoryBytes()).toBeLessThan(Number.MAX_SAFE_INTEGER);
});
