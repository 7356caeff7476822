import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The version in Grove's root package.json, in a clone or an installed package. */
export const version: string = readVersion();

/**
 * The date of the latest release, which the ZooKeeper port reports as the build date. It is a constant, so that a clone, a package, an
 * archive and an image of one commit all report the same date. A test fails if the version changes without it.
 */
export const release = { version: '0.6.0', date: '2027-01-05' } as const;

function readVersion(): string {
  for (let directory = __dirname; directory !== dirname(directory); directory = dirname(directory)) {
    const file = join(directory, 'package.json');
    const manifest = (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}) as {
      readonly name?: string;
      readonly version?: string;
    };
    if (manifest.name?.startsWith('@grove/') !== true && manifest.version !== undefined) return manifest.version;
  }
  return 'unknown';
}
