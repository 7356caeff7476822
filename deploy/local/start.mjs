/**
 * Entry point of `npm start`: installs and builds whatever is missing, then runs the supervisor in packages/local-cluster. It uses only Node.js
 * built-ins, because it runs before the dependencies are installed.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { ensureAll, repositoryRoot, runMain, SetupError } from '../../.config/scripts/setup.mjs';

const supervisor = join(repositoryRoot, 'services', 'cli', 'dist', 'npm-start.js');
const noSetup = '--no-setup';
const args = process.argv.slice(2);

/** How long to wait for the reader of the output after the cluster has stopped. */
const flushMs = 1_000;

const drained = () => new Promise((resolve) => process.stdout.write('', resolve));

async function main() {
  // Skip the setup for --help if a build already exists.
  const isSetUp = args.includes(noSetup) || (args.includes('--help') && existsSync(supervisor));
  if (!isSetUp) await ensureAll();
  if (!existsSync(supervisor)) throw new SetupError(`${supervisor} is not built.`);
  const { startAtTerminal, prepareSecurity } = createRequire(import.meta.url)(supervisor);
  const exitCode = await startAtTerminal(
    args.filter((each) => each !== noSetup),
    {
      command: 'npm start --',
      moreOptions: '  --no-setup         Skip the install, check and build steps.\n',
      // npm runs scripts in the repository root, so resolve relative paths against the user's working directory.
      directory: process.env['INIT_CWD'] ?? process.cwd(),
      prepareSecurity,
    },
    {
      out: (text) => process.stdout.write(text),
      note: (line) => process.stderr.write(`${line}\n`),
      drained,
      isInteractive: process.stdout.isTTY === true,
    },
  );
  // Exit as soon as stdout is flushed. Do not wait for the killed replica processes, because they may hang.
  setTimeout(() => {
    process.stderr.write('grove: the output is incomplete, because it was not being read\n');
    process.exit(exitCode);
  }, flushMs);
  await drained();
  process.exit(exitCode);
}

await runMain(main);
