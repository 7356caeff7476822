import { absolutePath, isReserved, relativePath } from '@grove/subtree/paths';

/** Converts between the paths of a command, which are relative to the chroot, and the cluster's full paths. */

export interface Chrooted {
  /** The znode that the command sees as the root. `/` if there is no chroot. */
  readonly chroot: string;
}

export function fullPath({ chroot }: Chrooted, path: string): string {
  return absolutePath(chroot, path === '/' ? '' : path);
}

/** Returns null if the znode is outside the chroot. */
export function pathInChroot({ chroot }: Chrooted, full: string): string | null {
  const path = relativePath(chroot, full);
  return path === '' ? '/' : path;
}

/** Returns true for the cluster's own znodes. Under a chroot such as /app, /zookeeper is an ordinary znode. */
export function isReservedIn(context: Chrooted, path: string): boolean {
  return isReserved(fullPath(context, path));
}

export function withoutChroot<T extends Chrooted>(context: T): T {
  return { ...context, chroot: '/' };
}
