import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newDataDirectory, repositoryRoot } from './repository';

const JEST = join(repositoryRoot, 'node_modules', 'jest', 'bin', 'jest.js');
const HANG_MS = 50_000;

const LEAKING_TEST = `
  test('times out', () => {
    const child = require('node:child_process').spawn('sleep', ['60']);
    require('node:fs').writeFileSync(__dirname + '/pid', String(child.pid));
    setInterval(() => {}, 10);
    (function retry() { setTimeout(retry, 10); })();
    return new Promise(() => {});
  }, 50);
`;

const CRASHING_TEST = `
  test('ignores its replica', async () => {
    const cluster = await require('@grove/local-cluster/internal/start-cluster').startReplica();
    process.kill(cluster.replicas[0].pid, 'SIGKILL');
    while (cluster.replicas[0].pid !== null) await new Promise((resolve) => setTimeout(resolve, 10));
    await cluster.stop();
  }, ${HANG_MS});
`;

/** Runs a test file in the environment. */
function runJest(rootDir: string, source: string): Promise<unknown> {
  writeFileSync(join(rootDir, 'one.test.js'), source);
  const transform = { '[.]ts$': join(repositoryRoot, '.config', 'compile.cjs') };
  const config = JSON.stringify({ rootDir, testEnvironment: join(__dirname, 'environment.cjs'), transform });
  return new Promise((resolve) => {
    execFile(process.execPath, [JEST, '--runInBand', '--config', config], { timeout: HANG_MS }, (error, _out, err) =>
      resolve({ code: error?.code, err }),
    );
  });
}

test('Jest exits after a test has timed out and left timers and a process running', async () => {
  const rootDir = newDataDirectory('environment');
  expect(await runJest(rootDir, LEAKING_TEST)).toEqual({ code: 1, err: expect.stringContaining('Exceeded timeout of 50 ms') as string });
  expect(() => process.kill(Number(readFileSync(join(rootDir, 'pid'), 'utf8')), 0)).toThrow('ESRCH');
  rmSync(rootDir, { recursive: true });
});

test('a test fails with the output of a replica of a local cluster that exits without being told to', async () => {
  const rootDir = newDataDirectory('environment');
  const report = /a replica exited unexpectedly \(SIGKILL\)[^]*"starting"/;
  expect(await runJest(rootDir, CRASHING_TEST)).toEqual({ code: 1, err: expect.stringMatching(report) as string });
  rmSync(rootDir, { recursive: true });
});
