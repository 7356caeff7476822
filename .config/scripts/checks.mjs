// @ts-check
/** The checks that need no replica: formatting, types, lint rules and generated files. None changes a tracked file. */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sourceFiles } from '../jest/projects.cjs';
import { repositoryRoot } from './setup.mjs';
import { bufArguments, node, protoBaseline, tool, toolMissingExitCode } from './tools.mjs';

/**
 * @typedef {object} Check
 * @property {string} name
 * @property {RegExp} inputs Matches the files whose change can make the check fail.
 * @property {string[]} command
 * @property {string[]} [paths] The arguments that select every file, if the command can check single files instead.
 * @property {string[]} [fix] The command that repairs what the check finds.
 * @property {Record<string, string>} [env]
 */
/** @typedef {{ name: string, outcome: 'ok' | 'skipped' | 'FAILED', line: string }} CheckResult */

const compiler = tool('typescript-native', 'bin/tsc');
const eslint = node(tool('eslint', 'bin/eslint.js'), '--config=.config/eslint.config.mjs', '--max-warnings=0', '--no-warn-ignored');
const oxlint = node(
  ...[tool('oxlint', 'bin/oxlint'), '--config=.config/oxlint.json', '--type-aware', '--no-error-on-unmatched-pattern'],
  ...['*.{js,cjs,mjs}', 'packages/wire/src/generated'].map((pattern) => `--ignore-pattern=${pattern}`),
);
const oxfmt = node(
  ...[tool('oxfmt', 'bin/oxfmt'), '--config=.config/oxfmt.json', '--no-error-on-unmatched-pattern'],
  // Markdown is laid out by hand, Helm's templates are not YAML, and the others are generated or belong to another language.
  ...['*.{md,toml}', 'test/bench/results*.json', 'wire/src/generated/**', 'helm/grove/{templates,files}/**', 'deploy/kubernetes/**'].map(
    (pattern) => `!**/${pattern}`,
  ),
);
const language = (/** @type {string[]} */ ...args) => node('.config/scripts/languages/main.mjs', ...args);
/** @type {(name: string) => Pick<Check, 'command' | 'fix'>} */
const fixable = (name) => ({ command: language(name), fix: language(name, '--fix') });
/** @type {(script: string) => Pick<Check, 'command' | 'fix'>} */
const generator = (script) => ({ command: node(script, '--check'), fix: node(script) });

/** @type {Check} */
const lintCheck = { name: 'lint (eslint)', inputs: /[.](tsx?|[cm]?js)$/, command: eslint, paths: ['.'] };

/**
 * The slowest checks come first.
 * @type {Check[]}
 */
const checks = [
  lintCheck,
  { name: 'lint with types (oxlint)', inputs: /[.]tsx?$/, command: oxlint, paths: ['.'] },
  { name: 'Go (gofmt, go vet, staticcheck, stubs are current)', inputs: /[.]go$|^(packages\/go|proto)\//, ...fixable('go') },
  { name: 'format (oxfmt)', inputs: /./, command: [...oxfmt, '--check'], paths: ['.'] },
  {
    name: 'type check of sources, tests and scripts (tsc)',
    inputs: /^(?!packages\/console\/page\/).*[.](ts|[cm]js|proto)$/,
    command: node(compiler, '-p', '.'),
  },
  {
    name: 'type check of the console page (tsc)',
    inputs: /^packages\/(?!.*[.]test[.]ts$).*[.]tsx?$|^packages\/console\//,
    command: node(compiler, '-p', 'packages/console/page'),
  },
  {
    name: 'import rules (dependency-cruiser)',
    inputs: /^(packages|services|test)\/.*[.](tsx?|[cm]?js)$/,
    command: node(tool('dependency-cruiser', 'bin/dependency-cruiser.mjs'), '--config', '.config/dependency-cruiser.cjs'),
    paths: ['packages', 'services', 'test'],
  },
  { name: 'protocol style (buf lint)', inputs: /^proto\//, command: node(...bufArguments('lint', 'proto')) },
  {
    name: 'protocol compatibility (buf breaking)',
    inputs: /^proto\//,
    command: node(...bufArguments('breaking', 'proto', '--against', protoBaseline)),
  },
  { name: 'generated code is current', inputs: /^(proto|packages\/wire)\//, ...generator('packages/wire/generate.cjs') },
  {
    name: 'reference pages are current',
    inputs:
      /^(docs\/reference|deploy\/prometheus|[.]config\/scripts\/reference|services|packages\/(typescript|access-policy|local-cluster|wire))\/(?!.*[.]test[.]ts$)/,
    ...generator('.config/scripts/reference/main.mjs'),
  },
  {
    name: 'no install scripts (package-lock.json)',
    inputs: /^package-lock[.]json$/,
    ...generator('.config/scripts/lock-file.mjs'),
  },
  {
    name: 'table of scenarios is current',
    inputs: /[.]test[.]ts$|[.]py$|^test\/README[.]md$/,
    ...generator('.config/scripts/scenario-table.mjs'),
  },
  {
    name: 'Python (ruff, mypy, stubs are current)',
    inputs: /[.]pyi?$|^(packages\/python|proto)\/(?!.*[.]md$)/,
    ...fixable('python'),
  },
  {
    name: 'Java (Spotless, Error Prone, javac -Xlint)',
    inputs: /^(packages\/java|test\/clients\/conformance\/java)\//,
    command: language('java'),
  },
  { name: 'Rust (rustfmt, Clippy)', inputs: /^(docs\/examples\/rust|proto)\//, ...fixable('rust') },
  { name: 'Ruby (RuboCop)', inputs: /[.]rb$|^[.]config\/rubocop/, ...fixable('ruby') },
];

/** The commands of `npm run fix`, in order. */
export const fixes = [
  ...checks.flatMap(({ fix }) => (fix === undefined ? [] : [fix])),
  node('.config/scripts/manifests/main.mjs'),
  [...oxlint, '--fix', '.'],
  [...eslint, '--fix', '.'],
  [...oxfmt, '.'],
];

/** @returns {Check[]} */
export function allChecks() {
  return checks.map((check) => ({ ...check, command: [...check.command, ...(check.paths ?? [])] }));
}

/**
 * Returns the checks that these changes can fail. Those that can check single files check only these.
 * @param {string[]} changed Relative to the repository. Deleted files are included.
 * @returns {Check[]}
 */
export function checksOf(changed) {
  return checks.flatMap((check) => {
    const inputs = changed.filter((file) => check.inputs.test(file));
    if (check.paths === undefined) return inputs.length > 0 ? [check] : [];
    const files = inputs.filter((file) => existsSync(join(repositoryRoot, file)));
    if (files.length === 0) return [];
    return [{ ...check, command: [...check.command, ...files], ...(check === lintCheck && { env: narrowProgram(files) }) }];
  });
}

/**
 * Returns the environment in which ESLint loads the types of only these files and their imports, instead of the whole repository.
 * @param {string[]} files
 * @returns {Record<string, string>}
 */
function narrowProgram(files) {
  const roots = [...files.filter((file) => file.endsWith('.ts')), ...sourceFiles.filter((file) => file.endsWith('.d.ts'))];
  const config = { extends: '../tsconfig.json', include: [], files: roots.map((file) => `../${file}`) };
  mkdirSync(join(repositoryRoot, '.grove'), { recursive: true });
  writeFileSync(join(repositoryRoot, '.grove', 'tsconfig.lint.json'), JSON.stringify(config));
  return { GROVE_LINT_TSCONFIG: '.grove/tsconfig.lint.json' };
}

/**
 * Runs the checks, and continues after a failure.
 * @param {Check[]} selected
 * @param {{ maySkip: boolean, jobs?: number, signal?: AbortSignal }} options `maySkip` allows a language to be missing.
 * @returns {Promise<CheckResult[]>}
 */
export async function runChecks(selected, { maySkip, jobs = 2, signal }) {
  const waiting = [...selected];
  /** @type {CheckResult[]} */
  const results = [];
  const runInTurn = async () => {
    for (let check = waiting.shift(); check !== undefined; check = waiting.shift()) {
      const { name, env } = check;
      const [file = '', ...args] = check.command;
      console.log(`── ${name}`);
      const startedAt = performance.now();
      const code = await new Promise((resolve) => {
        spawn(file, args, { cwd: repositoryRoot, stdio: ['ignore', 'inherit', 'inherit'], env: { ...process.env, ...env }, signal })
          .once('exit', resolve)
          .once('error', (error) => resolve(signal?.aborted === true ? null : console.error(error.message)));
      });
      const outcome = code === 0 ? 'ok' : code === toolMissingExitCode && maySkip ? 'skipped' : 'FAILED';
      const line = `${outcome.padEnd(7)}  ${name}, ${((performance.now() - startedAt) / 1000).toFixed(1)} s`;
      results.push({ name, outcome, line });
      console.log(line);
    }
  };
  await Promise.all(Array.from({ length: jobs }, runInTurn));
  return results;
}

/**
 * Counts each check as a test, and prints the remedy if one has failed.
 * @param {CheckResult[]} results
 * @returns {import('./test/summary.mjs').Summary}
 */
export function summarize(results) {
  const namesWith = (/** @type {string} */ outcome) => results.filter((result) => result.outcome === outcome).map(({ name }) => name);
  if (namesWith('FAILED').length > 0) console.log('\n`npm run fix` fixes formatting, some lint errors and generated files.');
  return { passed: namesWith('ok').length, failures: namesWith('FAILED') };
}
