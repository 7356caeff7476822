import { readdirSync } from 'node:fs';

/** The directories that a recovery, a divergence and a quarantine leave in the data directory, including unfinished ones. */
const NAME = /^(before-recovery-.+|recovering|diverged-\d+|diverged\.partial|(log|snapshots)\.corrupt-\d+)$/;

/**
 * Returns the names of the copies of earlier data in a data directory. A purge reports them and does not delete them: they may be the only
 * copy of lost writes, and a replica repeats the last purge after the very events that create them.
 */
export function listDataCopies(dataDir: string): string[] {
  return readdirSync(dataDir)
    .filter((name) => NAME.test(name))
    .sort();
}
