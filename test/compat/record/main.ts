import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { LANGUAGES, listApi } from '../languages';
import { pack } from '../pack';
import { COMMANDS_FILE } from '../programs/recorded-commands';
import { TypeScriptApi } from '../public-api/typescript-api';
import { recordedFile, RELEASES } from '../release';
import { recordCommands } from './commands';
import { recordDataDirectories } from './data-directory';
import { bundlePrograms } from './programs';

const USAGE = `Usage: node .config/scripts/run-built.mjs test/dist/compat/record/main.js COMMIT (--checkout DIR | --commands)

  --checkout DIR  record the API, programs and data; DIR is an installed and built checkout of COMMIT
  --commands      record the results of the steps in programs/commands.ts; COMMIT must be listed in release.ts`;

function writeRecording(commit: string, name: string, bytes: Uint8Array): void {
  const file = recordedFile(commit, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, bytes);
  console.log(`${file}: ${bytes.length} bytes`);
}

/** Records the API, programs and data directories of a release. */
async function recordRelease(commit: string, checkout: string): Promise<void> {
  const write = (name: string, bytes: Uint8Array): void => writeRecording(commit, name, bytes);
  const writeApi = (language: string, members: readonly string[]): void =>
    write(`api-${language}.txt`, Buffer.from(`${members.join('\n')}\n`));
  writeApi('typescript', new TypeScriptApi(checkout).list());
  for (const language of LANGUAGES) writeApi(language.name, await listApi(language, checkout));
  write('programs.br', pack(await bundlePrograms(checkout)));
  write('alone.br', pack((await recordDataDirectories(commit, 1)).directories));
  const { directories, backup, continuousBackup } = await recordDataDirectories(commit, 3);
  write('three.br', pack(directories));
  write('backup.br', pack(backup));
  write('continuous.br', pack(continuousBackup));
}

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { checkout: { type: 'string' }, commands: { type: 'boolean', default: false } },
});
const [commit] = positionals;
const listed = RELEASES.find((release) => release.commit === commit)?.commit;
// Exit explicitly, because clients keep trying to reconnect to the killed replicas.
if (commit !== undefined && values.checkout !== undefined && !values.commands) {
  void recordRelease(commit, resolve(values.checkout)).then(() => process.exit());
} else if (listed !== undefined && values.checkout === undefined && values.commands) {
  void recordCommands(listed).then((bytes) => {
    writeRecording(listed, COMMANDS_FILE, bytes);
    process.exit();
  });
} else {
  console.error(USAGE);
  process.exitCode = 2;
}
