// @ts-check
/**
 * `npm run fix`: regenerates code and reference pages, applies lint fixes and formats files in place.
 *
 * `npm run fix -- --accept-proto` makes the current `proto/` the baseline for `buf breaking`. Use it for a release or an intentional
 * breaking change, and give the reason in the commit message.
 */
import { spawnSync } from 'node:child_process';
import { fixes } from './checks.mjs';
import { ensureInstalled, ensureNodeVersion, repositoryRoot } from './setup.mjs';
import { bufArguments, node, protoBaseline, toolMissingExitCode } from './tools.mjs';

ensureNodeVersion();
await ensureInstalled();

const steps = [...fixes];
if (process.argv.includes('--accept-proto')) {
  steps.push(node(...bufArguments('build', 'proto', '--exclude-source-info', '-o', protoBaseline)));
}

let failed = 0;
for (const [command = '', ...args] of steps) {
  const { status } = spawnSync(command, args, { cwd: repositoryRoot, stdio: 'inherit' });
  if (status !== 0 && status !== toolMissingExitCode) failed += 1;
}
process.exitCode = failed === 0 ? 0 : 1;
