import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const hasActionlint = spawnSync('actionlint', ['-version']).status === 0;

(hasActionlint ? test : test.skip)('the GitHub workflows pass actionlint (needs actionlint)', () => {
  const { status, stdout, stderr } = spawnSync('actionlint', [], { cwd: join(__dirname, '..', '..'), encoding: 'utf8' });
  expect({ status, output: stdout + stderr }).toEqual({ status: 0, output: '' });
});
