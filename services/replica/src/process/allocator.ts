import { createRequire } from 'node:module';
import type * as Koffi from 'koffi';

const KIB = 1024;
const MIB = 1024 * KIB;
/** Parameters of mallopt(3). */
const M_TRIM_THRESHOLD = -1;
const M_MMAP_THRESHOLD = -3;

/**
 * Blocks of at least `mapBytes` are mapped and unmapped individually, and an arena keeps up to `trimBytes` of free memory at its top. The
 * idle values are glibc's initial ones, and the busy values are its highest. By itself, glibc raises both after a large block is freed, and
 * never lowers them again.
 */
const THRESHOLDS = {
  idle: { mapBytes: 128 * KIB, trimBytes: 128 * KIB },
  busy: { mapBytes: 32 * MIB, trimBytes: 64 * MIB },
} as const;

export type Activity = keyof typeof THRESHOLDS;

/** Controls how much free memory the C library keeps. */
export interface Allocator {
  tune(activity: Activity): void;
  /** Returns the free pages inside the arenas to the kernel. */
  trim(): void;
}

/** Returns null without glibc or the optional dependency koffi, or if the operator has set the thresholds. */
export function openAllocator(environment: NodeJS.ProcessEnv): Allocator | null {
  const isTuned =
    'MALLOC_TRIM_THRESHOLD_' in environment ||
    'MALLOC_MMAP_THRESHOLD_' in environment ||
    /malloc\.(trim|mmap)_threshold/.test(environment['GLIBC_TUNABLES'] ?? '');
  if (process.platform !== 'linux' || isTuned) return null;
  try {
    // createRequire keeps koffi out of the bundle, which cannot contain its native module.
    const libc = (createRequire(__filename)('koffi') as typeof Koffi).load('libc.so.6');
    const mallopt = libc.func('int mallopt(int, int)');
    const mallocTrim = libc.func('int malloc_trim(size_t)');
    return {
      tune: (activity) => {
        mallopt(M_MMAP_THRESHOLD, THRESHOLDS[activity].mapBytes);
        mallopt(M_TRIM_THRESHOLD, THRESHOLDS[activity].trimBytes);
      },
      trim: () => {
        mallocTrim(0);
      },
    };
  } catch {
    return null;
  }
}
