/**
 * Runs the examples of the manual against one replica. Each example starts with an empty tree. An example that cannot run here must be
 * preceded by `<!-- not run: REASON -->`. A `prints: TEXT` comment in an example asserts a line of its output.
 */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { format, promisify } from 'node:util';
import { compileFunction } from 'node:vm';
import * as client from '@grove/client';
import { startCluster, startReplica, type LocalCluster } from '@grove/local-cluster';
import * as recipes from '@grove/recipes';
import { transformSync } from '@swc/core';
import { repositoryRoot } from '../cluster/repository';
import { parseExamples, readExamples, type Example } from './examples';

const pages = [
  'README.md',
  'docs/concepts.md',
  ...readdirSync(join(repositoryRoot, 'docs', 'guides')).map((name) => `docs/guides/${name}`),
  'docs/reference/limits.md',
  'docs/reference/zookeeper-differences.md',
];
const hasCurl = spawnSync('curl', ['--version']).status === 0;

let replica: LocalCluster;
let grove: recipes.Recipes;
let directory: string;

jest.setTimeout(60_000);

beforeAll(async () => {
  replica = await startReplica();
});
afterAll(() => replica.stop());

/** Runs TypeScript with a connected `client` and `grove` in scope, as the guides assume. Returns its output. */
async function runTypeScript(code: string): Promise<string> {
  const body = code.replace(/^import (.*) from 'grovekeeper';/gm, 'const $1 = grovekeeper;').replace(/^main\(\);/m, 'await main();');
  const compiled = transformSync(`async function example() {\n${body}\n}`, {
    swcrc: false,
    isModule: false,
    jsc: { target: 'es2022', parser: { syntax: 'typescript' } },
  });
  const lines: string[] = [];
  const scope = {
    grove,
    client: grove.client,
    grovekeeper: { ...client, ...recipes, startCluster, startReplica },
    console: { log: (...values: unknown[]) => lines.push(format(...values)) },
  };
  const run = compileFunction(`${compiled.code}\nreturn example();`, Object.keys(scope)) as (...values: unknown[]) => Promise<void>;
  await run(...Object.values(scope));
  return lines.join('\n');
}

/** Runs a shell script in an empty directory and fails on the first failing command. Returns its standard output. */
async function runShell(code: string): Promise<string> {
  const env = {
    PATH: [join(repositoryRoot, 'node_modules', '.bin'), process.env['PATH']].join(delimiter),
    GROVE_ENDPOINTS: replica.endpoints.join(','),
  };
  // Outside the repository, npx would search the registry for `grove`.
  const script = code.replaceAll('npx grove', 'grove');
  const { stdout } = await promisify(execFile)('bash', ['-euo', 'pipefail', '-c', script], { cwd: directory, env, timeout: 50_000 });
  return stdout;
}

const runners: Readonly<Record<string, (code: string) => Promise<string>>> = { ts: runTypeScript, sh: runShell };

async function check({ language, code, expectedLines }: Example): Promise<void> {
  const run = runners[language];
  if (run === undefined) throw new Error(`cannot run a "${language}" example; put <!-- not run: REASON --> before it`);
  const output = await run(code.replaceAll(/127\.0\.0\.1:741\d/g, replica.endpoints[0] ?? ''));
  expect(output.split('\n')).toEqual(expect.arrayContaining([...expectedLines]));
}

describe('examples in the manual', () => {
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'grove-example-'));
    grove = await recipes.connectRecipes({ endpoints: replica.endpoints });
    const { children } = await grove.client.getChildren('/');
    for (const name of children) if (name !== 'zookeeper') await grove.client.delete(`/${name}`, { subtree: true });
  });
  afterEach(async () => {
    await grove.close();
    rmSync(directory, { recursive: true });
  });

  for (const page of pages) {
    for (const example of readExamples(page).filter(({ skipReason }) => skipReason === null)) {
      const name = `${page}:${example.line} ${example.heading}`;
      if (hasCurl || !example.code.includes('curl ')) test(name, () => check(example));
      else test.skip(`${name} (needs curl)`, () => undefined);
    }
  }

  test.each([
    ['throws', '```ts\nawait client.getData("/missing");\n```', /NONODE/],
    ['contains a failing command', '```sh\nfalse\ntrue\n```', /Command failed/],
    ['prints something else', '```sh\necho a # prints: b\n```', /toEqual/],
    ['is in another language', '```python\npass\n```', /not run: REASON/],
  ])('an example fails if it %s', async (_, markdown, error) => {
    await expect(Promise.all(parseExamples(markdown).map(check))).rejects.toThrow(error);
  });
});

test('a "not run" comment applies only to the next block', () => {
  const examples = parseExamples('# Title\n\n<!-- not run: slow -->\n\n```sh\n# comment\n```\n\n- item\n\n  ```ts\n  f();\n  ```\n');
  expect(examples).toMatchObject([
    { line: 5, heading: 'Title', skipReason: 'slow' },
    { line: 11, heading: 'Title', skipReason: null, code: 'f();\n' },
  ]);
});

test("the README's lock is valid CommonJS, the module format of a project created by `npm init -y`", () => {
  const [lock] = readExamples('README.md').filter(({ language }) => language === 'ts');
  const { code } = transformSync(lock?.code ?? '', {
    swcrc: false,
    jsc: { target: 'es2022', parser: { syntax: 'typescript' } },
    module: { type: 'commonjs' },
  });
  expect(code).toContain('connectRecipes');
  expect(() => compileFunction(code)).not.toThrow();
});
