import { settings, type SettingName, type SettingValues } from './settings';
import { largeZnodeBytes } from './size-limits';

const MIB = 1024 * 1024;

/** Fixed memory overhead of a replica: 110 MiB for Node.js and code, 50 MiB for the history and log cache, and 40 MiB for RocksDB. */
const FIXED_OVERHEAD_BYTES = 200 * MIB;
/**
 * Fraction of the memory that data may use, after the fixed overhead is subtracted. The remainder is for buffers, the log replayed at
 * startup, and copies made during a snapshot.
 */
const DATA_SHARE = 0.65;
const DATA_BYTES_MIN = 16 * MIB;

/** Returns the values with the defaults that depend on the memory available to the process. */
export function withMemoryLimits(values: SettingValues, processBytes: number): SettingValues {
  /**
   * Caps a default to `share` of the available memory, so that the buffers fit in a small container, and raises it to hold `znodes` znodes
   * of the maximum size. A value other than the default is used unchanged.
   */
  const bufferLimit = (name: SettingName & `${string}-bytes`, share: number, znodes: number): number =>
    values[name] === settings.get(name)?.initial
      ? Math.max(Math.min(values[name], Math.floor(processBytes * share)), largeZnodeBytes(values, znodes))
      : values[name];
  const dataBytesMax = Math.max(DATA_BYTES_MIN, Math.floor((processBytes - FIXED_OVERHEAD_BYTES) * DATA_SHARE));
  return {
    ...values,
    'memory-max-bytes': values['memory-max-bytes'] === 0 ? dataBytesMax : values['memory-max-bytes'],
    'pending-max-bytes': bufferLimit('pending-max-bytes', 1 / 16, 4),
    'waiting-max-bytes': bufferLimit('waiting-max-bytes', 1 / 32, 4),
    'clients-backlog-max-bytes': bufferLimit('clients-backlog-max-bytes', 1 / 8, 8),
    // At startup, the replica loads all log entries since the last snapshot into memory.
    'snapshot-every-bytes': bufferLimit('snapshot-every-bytes', 1 / 16, 0),
  };
}
