import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repositoryRoot } from '../cluster/repository';
import { outputOf, pythonWith } from './python-environment';

const PACKAGE = join(repositoryRoot, 'packages', 'python');
const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { version: string };

/** Without openssl, pytest skips some tests. */
const hasOpenssl = spawnSync('openssl', ['version']).status === 0;
const found = pythonWith(join(PACKAGE, 'requirements-dev.txt'));
const python = 'python' in found ? found.python : '';
if ('missing' in found) process.stderr.write(`left out: the Python package; ${found.missing}\n`);

('missing' in found ? describe.skip : describe)('the Python package (needs Python 3.15 or later)', () => {
  let directory = '';

  /** Runs a command in the temporary directory, and returns its output. Throws if the command fails. */
  function run(file: string, args: readonly string[], env: Readonly<Record<string, string>> = {}): string {
    const done = spawnSync(file, args, {
      cwd: directory,
      encoding: 'utf8',
      env: { ...process.env, ...env },
      timeout: 360_000,
    });
    if (done.status !== 0) throw new Error(`"${file} ${args.join(' ')}" failed:\n${outputOf(done)}`);
    return outputOf(done);
  }

  /** Installs the package into a new directory, and returns that directory. The dependencies come from the cached environment. */
  function install(name: string, source: string): string {
    const target = join(directory, name);
    run(python, ['-m', 'pip', 'install', '--no-deps', '--no-index', '--no-build-isolation', '--no-cache-dir', '--target', target, source]);
    return target;
  }

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'grove-python-'));
  });

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test('builds a wheel from its sdist, and the installed wheel passes its tests and the examples of the guide', () => {
    run(python, ['-m', 'build', '--no-isolation', '--outdir', 'dist', PACKAGE]);
    const wheel = `grovekeeper-${version}-py3-none-any.whl`;
    expect(readdirSync(join(directory, 'dist')).sort()).toEqual([wheel, `grovekeeper-${version}.tar.gz`]);
    const installed = install('from-wheel', join(directory, 'dist', wheel));
    expect(readdirSync(join(installed, 'grovekeeper'))).toContain('py.typed');
    // The tests mostly wait, so three processes share them. Each has its own replica.
    const output = run(python, ['-m', 'pytest', '-q', '-p', 'no:cacheprovider', '-n', '3', '--dist', 'worksteal', join(PACKAGE, 'tests')], {
      PYTHONPATH: installed,
      GROVE_COMMAND: join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs'),
    });
    expect(output).toMatch(hasOpenssl ? /\d+ passed(?!.* skipped)/ : /\d+ passed/);
  }, 420_000);

  if (!hasOpenssl) test.skip('passes its TLS and token tests (needs openssl)', () => undefined);

  (spawnSync('git', ['--version']).status === 0 ? test : test.skip)(
    'installs from a git URL (needs git)',
    () => {
      const repository = join(directory, 'repository');
      cpSync(PACKAGE, join(repository, 'packages', 'python'), { recursive: true, filter: (path) => !/^[._].*cache/.test(basename(path)) });
      const git = ['-C', repository, '-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
      for (const args of [['init'], ['add', '.'], ['commit', '-m', 'Add the package']]) run('git', [...git, ...args]);
      const installed = install('from-git', `git+${pathToFileURL(repository).href}#subdirectory=packages/python`);
      expect(run(python, ['-c', 'import grovekeeper; print(grovekeeper.__version__)'], { PYTHONPATH: installed })).toBe(version);
    },
    120_000,
  );
});
