import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { testSeed } from '@grove/test-kit';
import { repositoryRoot, RUN_SOURCES } from '../cluster/repository';
import { goodHistory } from './checker/good-history.testkit';

const MAIN = join(repositoryRoot, 'test', 'chaos', 'main.ts');
/** Duration of fault injection. It excludes the time for startup, recovery and checking. */
const MINUTES = 0.2;
const SEED = testSeed(2);

/** Runs the chaos command and captures its output. Once it prints `interruptAt`, its process group gets SIGINT, as from a terminal. */
function chaos(args: readonly string[], interruptAt?: string): Promise<{ readonly code: number | null; readonly output: string }> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [...RUN_SOURCES, MAIN, ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
      detached: interruptAt !== undefined,
    });
    let output = '';
    child.stdout.on('data', (piece: Buffer) => {
      const earlier = output;
      output += piece.toString();
      if (interruptAt !== undefined && output.includes(interruptAt) && !earlier.includes(interruptAt))
        process.kill(-Number(child.pid), 'SIGINT');
    });
    child.once('error', reject);
    child.once('close', (code) => resolve({ code, output }));
  });
}

test(`a short chaos run finds no violations (seed ${SEED})`, async () => {
  const { code, output } = await chaos(['--minutes', String(MINUTES), '--replicas', '3', '--seed', String(SEED)]);
  process.stderr.write(output);
  // Name the violations in the failure, because a summary omits the output.
  expect(/ [1-9]\d* violations after .*\n([^]*?)\n {2}history and logs/.exec(output)?.[1]).toBeUndefined();
  expect(output.trimEnd().split('\n').pop()).toMatch(/^\d+\.\d minutes, [1-9]\d* operations, 0 violations$/);
  expect(code).toBe(0);
}, 180_000);

test('Ctrl-C ends the round without stopping its replicas, and checks the history so far', async () => {
  const { code, output } = await chaos(
    ['--replicas', '3', '--nemesis', 'kill', '--workload', 'register', '--seed', String(SEED)],
    'killed',
  );
  expect(output).toMatch(/stopping and checking[^]* [1-9]\d* operations, 0 violations\n$/);
  expect(code).toBe(0);
}, 180_000);

test('--check verifies a recorded history and exits with code 1 on a violation', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'grove-chaos-')), 'history.jsonl');
  const lines = goodHistory(3, 100);
  const runCheck = (): ReturnType<typeof chaos> => {
    writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    return chaos(['--check', file]);
  };
  expect(await runCheck()).toEqual({ code: 0, output: '0 violations\n' });
  lines.push({ type: 'digest', replica: 4, zxid: 1, digest: 'another' });
  const broken = await runCheck();
  expect(broken.code).toBe(1);
  expect(broken.output).toMatch(/^digests: .*\n1 violations\n$/);
  rmSync(dirname(file), { recursive: true });
}, 30_000);

test('an invalid option exits with code 2', async () => {
  expect((await chaos(['--nemesis', 'gremlins'])).code).toBe(2);
}, 30_000);
