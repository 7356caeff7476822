import { createRequire } from 'node:module';
import { join } from 'node:path';

/** The exports of check-native.cjs, which is plain JavaScript because it runs before the build. */
interface NativeCheck {
  /** Returns null if the binding works, or a description of the failure. */
  checkBinding(): string | null;
  /** Returns the package's directory, or the value of GROVE_ROCKSDB_MODULE. */
  moduleToLoad(): string;
}

function nativeCheck(): NativeCheck {
  return createRequire(__filename)(join(__dirname, '..', 'check-native.cjs')) as NativeCheck;
}

/** Returns the path to `require` for the binding. */
export function bindingToLoad(): string {
  return nativeCheck().moduleToLoad();
}

/**
 * Returns null if the RocksDB binding works on this Node.js version. Otherwise, returns a one-line error that includes the remedy (S55).
 * Loading an incompatible binding aborts the process, so a child process loads the binding first. The result is cached per Node.js version
 * and binary.
 */
export function ensureNativeBinding(): string | null {
  const reason = nativeCheck().checkBinding();
  if (reason === null) return null;
  return `the RocksDB binding does not work on Node ${process.version} (${reason}); run \`node services/replica/check-native.cjs\` to repair it`;
}
