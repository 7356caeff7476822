/** `node .config/scripts/run.mjs FILE [ARGUMENT…]`: installs and builds if necessary, then runs a TypeScript program. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { ensureAll, runMain } from './setup.mjs';

const [script, ...args] = process.argv.slice(2);
if (script === undefined) {
  console.error('Usage: node .config/scripts/run.mjs FILE [ARGUMENT…]');
  process.exit(2);
}
await runMain(ensureAll);
if (process.exitCode) process.exit();
const child = spawn(process.execPath, ['--require', fileURLToPath(new URL('../register.cjs', import.meta.url)), script, ...args], {
  stdio: 'inherit',
});
// Forward signals, and exit with the child's status after it has exited.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill(signal));
child.once('exit', (code, signal) => {
  process.exitCode = code ?? (signal === 'SIGINT' ? 130 : 1);
});
