/** The checks and fixes for Python code. The tools are installed once, into a virtual environment under `.grove/`. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { repositoryRoot, SetupError } from '../setup.mjs';

const project = join(repositoryRoot, 'packages', 'python');
const requirements = join(project, 'requirements-dev.txt');
const generator = join(project, 'scripts', 'generate.py');
/** Code that follows the package's own rules. The programs that test other projects' clients are checked for errors only. */
const strict = ['--config', join(project, 'pyproject.toml'), project, 'test/clients/conformance/python', 'test/bench/load/python-client'];
const others = ['--isolated', '--select', 'E4,E7,E9,F', '--exclude', 'test/clients/conformance', 'test', 'docs', 'packages/zookeeper-wire'];

/** @returns {string | null} */
export function missingTool() {
  const probe = 'import ensurepip, sys, venv; sys.exit(sys.version_info < (3, 15))';
  return spawnSync('python3', ['-c', probe]).status === 0 ? null : 'Python 3.15 or newer, with the venv module';
}

/** @returns {import('./main.mjs').Step[]} */
export function checks() {
  const python = pythonWithTools();
  return [
    { command: [python, '-m', 'ruff', 'check', '--no-cache', ...strict] },
    { command: [python, '-m', 'ruff', 'check', '--no-cache', ...others] },
    { command: [python, '-m', 'ruff', 'format', '--no-cache', '--check', ...strict] },
    { command: [python, '-m', 'mypy', '--cache-dir', join(repositoryRoot, '.grove', 'mypy')], directory: project },
    { command: [python, join(project, 'scripts', 'check_imports.py')] },
    { command: [python, generator, '--check'], directory: project },
  ];
}

/** @returns {import('./main.mjs').Step[]} */
export function fixes() {
  const python = pythonWithTools();
  return [
    { command: [python, '-m', 'ruff', 'check', '--no-cache', '--fix-only', ...strict] },
    { command: [python, '-m', 'ruff', 'format', '--no-cache', ...strict] },
    { command: [python, generator], directory: project },
  ];
}

/**
 * Returns the interpreter of the environment. The tests use the same one, and may install it at the same time
 * (test/clients/python-environment.ts).
 * @returns {string}
 */
function pythonWithTools() {
  const version = createHash('sha256').update(readFileSync(requirements)).digest('hex').slice(0, 12);
  const link = join(repositoryRoot, '.grove', `venv-${version}`);
  const python = join(link, 'bin', 'python');
  if (existsSync(link)) return python;
  mkdirSync(dirname(link), { recursive: true });
  const directory = mkdtempSync(`${link}-`);
  for (const [file, ...args] of [
    ['python3', '-m', 'venv', directory],
    [join(directory, 'bin', 'python'), '-m', 'pip', 'install', '--quiet', '--disable-pip-version-check', '-r', requirements],
  ]) {
    if (spawnSync(file, args, { stdio: 'inherit' }).status !== 0) throw new SetupError(`Could not install the tools in ${requirements}.`);
  }
  try {
    symlinkSync(basename(directory), link);
  } catch (error) {
    rmSync(directory, { recursive: true });
    if (!existsSync(link)) throw error;
  }
  return python;
}
