import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns the version from Grove's root package.json. Works both in a Git clone and in an installed package. */
export function version(): string {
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
