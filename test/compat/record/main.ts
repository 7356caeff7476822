import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { LANGUAGES, listApi } from '../languages';
import { pack } from '../pack';
import { COMMANDS_FILE } from '../programs/recorded-commands';
import { TypeScriptApi } from '../public-api/typescript-api';
import { LATEST_COMMIT, recordedFile } from '../release';
import { recordCommands } from './commands';
import { recordClosedCluster, recordDataDirectories } from './data-directory';
import { bundlePrograms } from './programs';

const USAGE = `Usage: node .config/scripts/run.mjs test/compat/record/main.ts (--checkout DIR | --commands)

  --checkout DIR  record the API, programs and data; DIR is an installed and built checkout of LATEST_COMMIT in release.ts
  --commands      record the results of the steps in programs/commands.ts`;

function write(name: string, bytes: Uint8Array): void {
  const file = recordedFile(LATEST_COMMIT, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, bytes);
  console.log(`${file}: ${bytes.length} bytes`);
}

/**
 * Omits the members that are reachable but undocumented: the TypeScript properties that the reference does not name, and the parameters of
 * the Python constructors that the guide does not call.
 */
function documented(language: string, members: readonly string[], checkout: string): readonly string[] {
  if (language === 'go') return members;
  const isPython = language === 'python';
  const page = readFileSync(join(checkout, 'docs', isPython ? 'guides/python.md' : 'reference/typescript-api.md'), 'utf8');
  const shown = new Set(page.match(isPython ? /\w+(?=\()/g : /\w+/g));
  return members.filter((member) =>
    (member.match(isPython ? /\w+(?=\.__init__)/g : /(?<= \.)\w+/g) ?? []).every((name) => shown.has(name)),
  );
}

/** Records the API, programs and data directories of a release. */
async function recordRelease(checkout: string): Promise<void> {
  const writeApi = (language: string, members: readonly string[]): void =>
    write(`api-${language}.txt`, Buffer.from(`${documented(language, members, checkout).join('\n')}\n`));
  writeApi('typescript', new TypeScriptApi(checkout).list());
  for (const language of LANGUAGES) writeApi(language.name, await listApi(language, checkout));
  write('programs.br', pack(await bundlePrograms(checkout)));
  write('closed.br', pack(await recordClosedCluster()));
  write('alone.br', pack((await recordDataDirectories(1)).directories));
  const { directories, backup, continuousBackup } = await recordDataDirectories(3);
  write('three.br', pack(directories));
  write('backup.br', pack(backup));
  write('continuous.br', pack(continuousBackup));
}

const { values } = parseArgs({ options: { checkout: { type: 'string' }, commands: { type: 'boolean', default: false } } });
// Exit explicitly, because clients keep trying to reconnect to the killed replicas.
if (values.checkout !== undefined && !values.commands) {
  void recordRelease(resolve(values.checkout)).then(() => process.exit());
} else if (values.checkout === undefined && values.commands) {
  void recordCommands().then((bytes) => {
    write(COMMANDS_FILE, bytes);
    process.exit();
  });
} else {
  console.error(USAGE);
  process.exitCode = 2;
}
