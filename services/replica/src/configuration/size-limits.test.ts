import { defaultEngineOptions } from '@grove/engine';
import { readConfiguration, type Configuration, type ConfigurationResult } from './configuration';

const MIB = 1024 * 1024;
const required = ['--replica', '1', '--members', '1=127.0.0.1:7421/127.0.0.1:7411', '--data-dir', '/tmp/grove'];

function read(dataBytes: number, environment: Record<string, string> = {}, memoryBytes = 8192 * MIB): ConfigurationResult {
  return readConfiguration([...required, '--data-max-bytes', String(dataBytes)], environment, 'host', '1.2.3', memoryBytes);
}

function accepted(result: ConfigurationResult): Configuration {
  if (result.type !== 'configuration') throw new Error(JSON.stringify(result));
  return result.configuration;
}

test.each([4 * MIB, 10 * MIB, 32 * MIB, 64 * MIB])('--data-max-bytes %i alone makes every limit fit a znode of that size', (dataBytes) => {
  for (const memoryBytes of [512 * MIB, 8192 * MIB]) {
    const { engine, zooKeeper } = accepted(read(dataBytes, {}, memoryBytes));
    expect(engine.maxFrameBytes).toBe(dataBytes + MIB);
    const { maxClientBacklogBytes, maxBacklogBytes, maxPendingBytes, maxWaitingBytes, valueHistoryMaxBytes } = engine;
    const buffers = [maxClientBacklogBytes, maxBacklogBytes, maxPendingBytes, maxWaitingBytes, valueHistoryMaxBytes];
    expect(Math.min(...buffers, zooKeeper.bufferBytesMax)).toBeGreaterThan(2 * dataBytes);
  }
});

test.each([1_000, 2 * MIB, 4 * MIB - 65_536])('--data-max-bytes %i keeps the defaults that already fit', (maxDataBytes) => {
  expect(accepted(read(maxDataBytes)).engine).toMatchObject({
    ...defaultEngineOptions,
    maxDataBytes,
    memoryMaxBytes: expect.any(Number) as number,
  });
});

test('the default memory limit does not depend on the data limit', () => {
  const limitWith = (dataBytes: number): number => accepted(read(dataBytes, {}, 1024 * MIB)).engine.memoryMaxBytes;
  expect(limitWith(10 * MIB)).toBe(limitWith(MIB - 1));
});

test('specified limits that fit are not changed', () => {
  const environment = { GROVE_FRAME_MAX_BYTES: String(20 * MIB), GROVE_CLIENT_BACKLOG_MAX_BYTES: String(16 * MIB) };
  const { engine } = accepted(read(10 * MIB, { ...environment, GROVE_VALUE_HISTORY_MAX_BYTES: '0' }));
  expect(engine).toMatchObject({ maxFrameBytes: 20 * MIB, maxClientBacklogBytes: 16 * MIB, valueHistoryMaxBytes: 0 });
});

test('a --frame-max-bytes that is too small is rejected with the remedy', () => {
  expect(read(10 * MIB, { GROVE_FRAME_MAX_BYTES: String(4 * MIB) })).toEqual({
    type: 'mistake',
    message: expect.stringContaining('Remove GROVE_FRAME_MAX_BYTES to use a default that fits, or set it to at least 10551296.') as string,
  });
});

test('backlog limits below the data limit are accepted', () => {
  const environment = { GROVE_CLIENT_BACKLOG_MAX_BYTES: String(4 * MIB), GROVE_CLIENTS_BACKLOG_MAX_BYTES: String(8 * MIB) };
  expect(accepted(read(10 * MIB, environment)).engine).toMatchObject({ maxClientBacklogBytes: 4 * MIB, maxBacklogBytes: 8 * MIB });
});
