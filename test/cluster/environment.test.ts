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

test('Jest exits after a test has timed out and left timers and a process running', async () => {
  const rootDir = newDataDirectory('environment');
  writeFileSync(join(rootDir, 'leak.test.js'), LEAKING_TEST);
  const config = JSON.stringify({ rootDir, testEnvironment: join(__dirname, 'environment.cjs'), transform: {} });
  const result = await new Promise((resolve) => {
    execFile(process.execPath, [JEST, '--runInBand', '--config', config], { timeout: HANG_MS }, (error, _out, err) =>
      resolve({ code: error?.code, err }),
    );
  });
  expect(result).toEqual({ code: 1, err: expect.stringContaining('Exceeded timeout of 50 ms') as string });
  expect(() => process.kill(Number(readFileSync(join(rootDir, 'pid'), 'utf8')), 0)).toThrow('ESRCH');
  rmSync(rootDir, { recursive: true });
});
