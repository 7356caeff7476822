import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { withScript } from './build-script';

const { areas } = jest.requireActual<{ areas: { tests: string[] }[] }>('../../.config/jest/affected.cjs');
const { testFiles, sourceFiles } = jest.requireActual<{ testFiles: string[]; sourceFiles: string[] }>('../../.config/jest/projects.cjs');

/** A changed file, a test that it must select, and one that it must not. */
const cases = [
  ['packages/raft/src/vote.ts', 'packages/engine/src/engine', 'test/browser/tree'],
  ['packages/engine/src/engine.ts', 'test/simulation/simulation', 'packages/raft/src/vote'],
  ['services/cli/src/commands/znode/list.ts', 'services/cli/src/program', 'test/integration/storage/power-loss'],
  ['services/cli/src/commands/znode/deleted-file.ts', 'test/integration/cli/shell', 'services/cli/src/program'],
  ['packages/console/page/main.tsx', 'test/browser/views', 'test/integration/cli/shell'],
  ['packages/python/src/grovekeeper/op.py', 'test/clients/python-package', 'test/clients/go-module'],
  ['deploy/helm/grove/values.yaml', 'test/deploy/chart', 'test/smoke/smoke'],
  ['packages/migration/src/index.ts', 'test/migration/versions', 'test/browser/tree'],
  ['docs/guides/go.md', 'test/clients/go-module', 'test/clients/python-package'],
  ['test/cluster/power-loss.ts', 'test/integration/storage/power-loss', 'test/browser/tree'],
  ['test/clients/conformance/python/driver.py', 'test/clients/conformance/conformance', 'test/clients/go-module'],
  ['test/cluster/slow-resolver.cjs', 'test/integration/slow-lookups', 'test/browser/tree'],
  ['packages/python/examples/scheduler.py', 'test/clients/examples/examples', 'test/browser/tree'],
  ['packages/raft/src/vote.test.ts', 'packages/raft/src/vote', 'packages/raft/src/commit'],
] as const;
const unknown = ['package.json', 'proto/grove/v1/coordination.proto', 'packages/new/src/index.ts'];

let selected: Record<string, string[]>;
const samples = sourceFiles.filter((file) => /^\w+\/[^/]+\/src\/index[.]ts$/.test(file));

beforeAll(() => {
  const files = JSON.stringify([...cases.map(([file]) => file), ...unknown, ...samples]);
  const code = `const testsOf = (file) => [file, script.reasonsFor(file).flatMap(({ tests }) => tests)];
    console.log(JSON.stringify(Object.fromEntries(${files}.map(testsOf))))`;
  selected = JSON.parse(withScript('test/selection.mjs', code, repositoryRoot).stdout) as Record<string, string[]>;
});

test.each(cases)('a change of %s selects %s, but not %s', (file, wanted, unwanted) => {
  expect(testFiles).toContain(`${unwanted}.test.ts`);
  expect(selected[file]).toContain(`${wanted}.test.ts`);
  expect(selected[file]).not.toContain(`${unwanted}.test.ts`);
});

test.each(unknown)('a change of %s selects every test', (file) => {
  expect(selected[file]).toEqual(testFiles);
});

test('the table knows every package', () => {
  expect(samples.filter((file) => selected[file]?.length === testFiles.length)).toEqual([]);
});

test('every entry of the table selects a test', () => {
  const prefixes = areas.flatMap(({ tests }) => tests);
  expect(prefixes.filter((prefix) => !testFiles.some((file) => file.startsWith(`test/${prefix}`)))).toEqual([]);
});

test.each([
  ['no/such/file.ts', 'does not exist'],
  ['--sinse HEAD', "Unknown option '--sinse'"],
  ['--since no-such-commit', 'no-such-commit is not a commit'],
])('`test:quick -- %s` is a usage error', (args, message) => {
  const script = join(repositoryRoot, '.config', 'scripts', 'test', 'quick.mjs');
  const { status, stderr } = spawnSync(process.execPath, [script, '--list', ...args.split(' ')], { cwd: repositoryRoot, encoding: 'utf8' });
  expect(stderr).toContain(message);
  expect(status).toBe(2);
});
