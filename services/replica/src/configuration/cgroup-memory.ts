import { readFileSync } from 'node:fs';
import { posix } from 'node:path';

/** Memory limits of a cgroup, in bytes. Infinity means no limit. */
export interface CgroupLimits {
  readonly own: number;
  /** The lowest memory limit of any ancestor cgroup. The memory of other processes in that cgroup also counts against this limit. */
  readonly inherited: number;
}

/** Returns the memory limits of this process's cgroup, or null if no cgroup hierarchy is mounted. The cgroup v1 soft limit is ignored. */
export function cgroupLimits(read: (file: string) => string = readOrEmpty): CgroupLimits | null {
  const groups = read('/proc/self/cgroup');
  const v1 = /^\d+:(?:[^:\n]*,)?memory(?:,[^:\n]*)?:(.*)$/m.exec(groups)?.[1];
  const path = v1 ?? /^0::(.*)$/m.exec(groups)?.[1];
  const type = v1 === undefined ? / - cgroup2 / : / - cgroup \S+ \S*\bmemory\b/;
  const mount = read('/proc/self/mountinfo')
    .split('\n')
    .filter((line) => type.test(line))
    .pop();
  const [, , , root, mountPoint] = mount?.split(' ') ?? [];
  if (path === undefined || root === undefined || mountPoint === undefined) return null;
  const names = posix
    .relative(root, path)
    .split('/')
    .filter((name) => name !== '');
  if (names.includes('..')) return null;
  const files = v1 === undefined ? ['memory.max', 'memory.high'] : ['memory.limit_in_bytes'];
  const fileAt = (depth: number, file: string): string => read(posix.join(mountPoint, ...names.slice(0, depth), file));
  const limitAt = (depth: number): number => Math.min(...files.map((file) => bytesOf(fileAt(depth, file))));
  // With cgroup v1, `memory.stat` also reports the limit that is inherited from ancestor cgroups, even if those cgroups are not visible
  // inside a container.
  const hidden = bytesOf(/^hierarchical_memory_limit (\d+)/m.exec(fileAt(names.length, 'memory.stat'))?.[1] ?? '');
  return { own: limitAt(names.length), inherited: Math.min(hidden, ...names.map((_, depth) => limitAt(depth))) };
}

function bytesOf(text: string): number {
  const bytes = Number(text);
  return bytes > 0 && bytes <= Number.MAX_SAFE_INTEGER ? bytes : Infinity;
}

function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
