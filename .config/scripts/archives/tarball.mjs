/** Writes a .tar.gz file whose bytes do not depend on the user, the umask, the time of the build or the order of directory entries. */
import { createReadStream, createWriteStream, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { normalizeModes } from '../file-modes.mjs';
import { interruption, run } from './run.mjs';

/**
 * Packs the directory `parent/name` into `file`.
 * @param {string} file
 * @param {string} parent
 * @param {string} name
 * @param {Date} modified The modification time of every entry.
 * @returns {Promise<void>}
 */
export async function writeTarball(file, parent, name, modified) {
  const entries = [name, ...readdirSync(join(parent, name), { recursive: true }).map((entry) => join(name, entry))].sort();
  normalizeModes(join(parent, name));
  for (const entry of entries) utimesSync(join(parent, entry), modified, modified);
  const list = join(parent, `${name}.list`);
  const tar = join(parent, `${name}.tar`);
  writeFileSync(list, `${entries.join('\n')}\n`);
  const owner = ['--owner=0', '--group=0', '--numeric-owner'];
  await run('tar', ['-cf', tar, '--format=ustar', ...owner, '--no-recursion', '-C', parent, '-T', list]);
  await pipeline(createReadStream(tar), createGzip({ chunkSize: 1 << 20 }), createWriteStream(file), { signal: interruption });
  rmSync(tar);
}
