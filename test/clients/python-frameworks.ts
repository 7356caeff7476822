import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { outputOf, pythonWith } from './python-environment';

const PACKAGE = join(repositoryRoot, 'packages', 'python');
const TESTS = join(PACKAGE, 'framework_tests');
const TIMEOUT_MS = 600_000;

/** Defines a test that runs files of packages/python/framework_tests in an environment with the given requirements. */
export function testPythonFrameworks(name: string, requirements: string, files: readonly string[]): void {
  const found = pythonWith(join(TESTS, requirements));
  if ('missing' in found) {
    process.stderr.write(`left out: ${name}; ${found.missing}\n`);
    test.skip(`${name} (needs Python 3.15 or later)`, () => undefined);
    return;
  }
  test(
    name,
    () => {
      const done = spawnSync(found.python, ['-m', 'pytest', '-q', '-p', 'no:cacheprovider', '-p', 'pytest_grovekeeper', ...files], {
        cwd: TESTS,
        encoding: 'utf8',
        env: {
          ...process.env,
          PYTHONPATH: join(PACKAGE, 'src'),
          GROVE_COMMAND: join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs'),
        },
        timeout: TIMEOUT_MS,
      });
      // The summary of a test run shows only the start of the message, so the causes come first.
      const causes = done.stdout.match(/^E .*/gm)?.map((line) => line.slice(1).trim()) ?? [];
      if (done.status !== 0) throw new Error(`pytest failed: ${causes.reverse().join('\n')}\n${outputOf(done)}`);
      expect(done.stdout).toMatch(/\d+ passed(?!.* skipped)/);
    },
    TIMEOUT_MS,
  );
}
