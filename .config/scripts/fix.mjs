// @ts-check
/**
 * `npm run fix`: regenerates code and reference pages, applies lint fixes and formats files in place.
 *
 * `npm run fix -- --accept-proto` makes the current `proto/` the baseline for `buf breaking`. Use it for a release or an intentional
 * breaking change, and give the reason in the commit message.
 */
import { spawnSync } from 'node:child_process';
import { ensureInstalled, ensureNodeVersion, repositoryRoot } from './setup.mjs';
import { bufArguments, node, protoBaseline, tool, toolMissingExitCode } from './tools.mjs';

ensureNodeVersion();
await ensureInstalled();

const steps = [
  node('packages/wire/generate.cjs'),
  node('.config/scripts/scenario-table.mjs'),
  node('.config/scripts/lock-file.mjs'),
  node('.config/scripts/reference/main.mjs'),
  node('.config/scripts/manifests/main.mjs'),
  node('.config/scripts/languages/main.mjs', 'python', '--fix'),
  node('.config/scripts/languages/main.mjs', 'go', '--fix'),
  node('.config/scripts/languages/main.mjs', 'rust', '--fix'),
  node(tool('eslint', 'bin/eslint.js'), '--config', '.config/eslint.config.mjs', '--fix', '.'),
  node(
    tool('prettier', 'bin/prettier.cjs'),
    '--config',
    '.config/prettier.json',
    '--ignore-path',
    '.config/prettierignore',
    '--write',
    '--log-level',
    'warn',
    '.',
  ),
];
if (process.argv.includes('--accept-proto')) {
  steps.push(node(...bufArguments('build', 'proto', '--exclude-source-info', '-o', protoBaseline)));
}

let failed = 0;
for (const [command = '', ...args] of steps) {
  const { status } = spawnSync(command, args, { cwd: repositoryRoot, stdio: 'inherit' });
  if (status !== 0 && status !== toolMissingExitCode) failed += 1;
}
process.exitCode = failed === 0 ? 0 : 1;
