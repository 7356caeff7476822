import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot, RUN_SOURCES } from '../cluster/repository';

// The `simulation` project runs more seeds, and checks their coverage.
test('the simulator finds no violation in its first seed', () => {
  const main = join(repositoryRoot, 'test', 'simulation', 'main.ts');
  const { status, stdout } = spawnSync(process.execPath, [...RUN_SOURCES, main, '--seeds', '1', '--from', '1', '--jobs', '1'], {
    encoding: 'utf8',
  });
  expect(stdout).toContain('1 seeds, 0 violations');
  expect(status).toBe(0);
});
