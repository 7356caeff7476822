import { chmodSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

const OTHERS_READ = 0o004;
const OTHERS_ENTER = 0o001;
const ANY_WRITE = 0o222;

/**
 * Returns the cause and the remedy if every local user can read a file that holds a key or password, or null. Windows has no permission
 * bits, and a Kubernetes pod, whose Secrets have the mode 0644 by default, has no other users. Nor has a container, into which
 * Docker mounts a secret read-only with the mode 0444. A read-only mount alone is no such sign, because systemd mounts /etc that way.
 */
export function secretFileMistake(file: string): string | null {
  if (process.platform === 'win32' || process.env['KUBERNETES_SERVICE_HOST'] !== undefined) return null;
  const canEnter = (path: string): boolean =>
    (statSync(path).mode & OTHERS_ENTER) !== 0 && (path === dirname(path) || canEnter(dirname(path)));
  try {
    const stat = statSync(file);
    if (!stat.isFile() || (stat.mode & OTHERS_READ) === 0 || !canEnter(dirname(realpathSync(file)))) return null;
    if ((stat.mode & ANY_WRITE) === 0 && isOnReadOnlyMount(file, stat.mode)) return null;
  } catch {
    // The caller reports a file that cannot be read.
    return null;
  }
  return `every local user can read '${file}'; make this process's user its owner, and run \`chmod o-r\` on it`;
}

/** Sets the mode that the file already has. Unlike `access`, `chmod` checks the mount before the caller's permissions. */
function isOnReadOnlyMount(file: string, mode: number): boolean {
  try {
    chmodSync(file, mode);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EROFS';
  }
}
