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
/** The buffers must hold a message of the default maximum size, even in a container that is too small. */
const HEADROOM_BYTES_MIN = 100 * MIB;

/** Returns the values with the defaults that depend on the memory available to the process. */
export function withMemoryLimits(values: SettingValues, processBytes: number): SettingValues {
  const headroomBytes = Math.max(HEADROOM_BYTES_MIN, (processBytes - FIXED_OVERHEAD_BYTES) * (1 - DATA_SHARE));
  /**
   * Caps a default to `share` of the headroom, and raises it to hold `znodes` znodes of the maximum size. A value other than the default is
   * used unchanged. With their copies, the buffers take three quarters of the headroom, and the rest is for garbage.
   */
  const bufferLimit = (name: SettingName & `${string}-bytes`, share: number, znodes: number): number =>
    values[name] === settings.get(name)?.initial
      ? Math.max(Math.min(values[name], Math.floor(headroomBytes * share)), largeZnodeBytes(values, znodes))
      : values[name];
  const dataBytesMax = Math.max(DATA_BYTES_MIN, Math.floor((processBytes - FIXED_OVERHEAD_BYTES) * DATA_SHARE));
  return {
    ...values,
    'memory-max-bytes': values['memory-max-bytes'] === 0 ? dataBytesMax : values['memory-max-bytes'],
    'pending-max-bytes': bufferLimit('pending-max-bytes', 1 / 8, 4),
    // The leader has this much queued, and as much logged but not yet applied.
    'waiting-max-bytes': bufferLimit('waiting-max-bytes', 1 / 16, 4),
    // This limit applies separately to partial messages, queued requests, responses, Watch streams and the ZooKeeper port.
    'clients-backlog-max-bytes': bufferLimit('clients-backlog-max-bytes', 1 / 10, 8),
    // At startup, the replica loads all log entries since the last snapshot into memory.
    'snapshot-every-bytes': bufferLimit('snapshot-every-bytes', 1 / 4, 0),
  };
}
