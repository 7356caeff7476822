import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { pack } from '../pack';
import { recordedFile } from '../release';
import { recordDataDirectories } from './data-directory';
import { bundlePrograms } from './programs';

const USAGE =
  'Usage: node .config/scripts/run-built.mjs test/dist/compat/record/main.js COMMIT --checkout DIR   (DIR: an installed and built checkout of COMMIT)';

/** Records the programs and data directories of a release. */
async function recordRelease(commit: string, checkout: string): Promise<void> {
  const write = (name: string, bytes: Uint8Array): void => {
    const file = recordedFile(commit, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, bytes);
    console.log(`${file}: ${bytes.length} bytes`);
  };
  write('programs.br', pack(await bundlePrograms(checkout)));
  write('alone.br', pack((await recordDataDirectories(commit, 1)).folders));
  const { folders, backup } = await recordDataDirectories(commit, 3);
  write('three.br', pack(folders));
  write('backup.br', pack(backup));
}

const { positionals, values } = parseArgs({ allowPositionals: true, options: { checkout: { type: 'string' } } });
const [commit] = positionals;
if (commit === undefined || values.checkout === undefined) {
  console.error(USAGE);
  process.exitCode = 2;
} else {
  // Exit explicitly, because clients keep trying to reconnect to the killed replicas.
  void recordRelease(commit, values.checkout).then(() => process.exit());
}
