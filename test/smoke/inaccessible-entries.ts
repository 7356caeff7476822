import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the entries of an installation that a user other than their owner cannot read, enter or, for commands, run. */
export function inaccessibleEntries(root: string): string[] {
  return ['.', ...readdirSync(root, { recursive: true, encoding: 'utf8' })].filter((entry) => {
    const stats = statSync(join(root, entry));
    const needed = stats.isDirectory() || /^(bin|libexec)\/|\.sh$/.test(entry) ? 0o555 : 0o444;
    return (stats.mode & needed) !== needed;
  });
}
