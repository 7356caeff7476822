/** Sets the modes of shipped files. A copy keeps its source's mode, which depends on the umask of whoever made the clone. */
import { chmodSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const executables = /^(bin|libexec)\/|\/services\/[^/]+\/bin\/|\/recover\.sh$/;

/**
 * Makes a directory and its contents readable by every user, and its programs executable.
 * @param {string} root
 */
export function normalizeModes(root) {
  for (const entry of ['', ...readdirSync(root, { recursive: true, encoding: 'utf8' })]) {
    const stats = lstatSync(join(root, entry));
    if (!stats.isSymbolicLink()) chmodSync(join(root, entry), stats.isDirectory() || executables.test(entry) ? 0o755 : 0o644);
  }
}
