/**
 * Runs the examples of the manual against one replica. Each example starts with an empty tree. An example that cannot run here must be
 * preceded by `<!-- not run: REASON -->`. A `prints: TEXT` comment in an example asserts a line of its output. The examples in a multi-step
 * procedure depend on each other, so they run as one script against a separate cluster.
 */
import { execFile, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { format, promisify } from 'node:util';
import { compileFunction } from 'node:vm';
import * as client from '@grove/typescript';
import { startCluster, startReplica, type LocalCluster } from '@grove/local-cluster';
import * as recipes from '@grove/typescript/recipes';
import { transformSync } from 'esbuild';
import { freePorts } from '../cluster/ports';
import { repositoryRoot } from '../cluster/repository';
import { parseExamples, readExamples, type Example } from './examples';

const pagesIn = (path: string): string[] =>
  readdirSync(join(repositoryRoot, path))
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${path}/${name}`);

const pages = [
  'README.md',
  ...['docs', 'docs/guides', 'docs/operations'].flatMap(pagesIn),
  'docs/reference/limits.md',
  'docs/reference/zookeeper-differences.md',
  // The tutorial needs several terminals, so installed-package.test.ts runs it.
].filter((page) => page !== 'docs/tutorial.md');

/** The sections of the manual (level-2 headings) whose examples run as one script. */
const procedures = {
  drill: { page: 'docs/operations/disaster-recovery.md', section: 'Rehearse the loss of a majority' },
  secure: { page: 'docs/operations/access-control.md', section: 'Secure a cluster' },
  save: { page: 'docs/operations/backup.md', section: 'Save a backup' },
  restore: { page: 'docs/operations/backup.md', section: 'Restore a subtree' },
};

const runnableExamples = (page: string): Example[] => readExamples(page).filter(({ skipReason }) => skipReason === null);

const hasCurl = spawnSync('curl', ['--version']).status === 0;
const hasOpenssl = spawnSync('openssl', ['version']).status === 0;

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
  const compiled = transformSync(`async function example() {\n${body}\n}`, { loader: 'ts' });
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
async function runShell(code: string, endpoints: readonly string[] = replica.endpoints, timeout = 50_000): Promise<string> {
  const env = {
    PATH: [join(repositoryRoot, 'node_modules', '.bin'), process.env['PATH']].join(delimiter),
    GROVE_ENDPOINTS: endpoints.join(','),
  };
  // Call `grove` directly. The script runs outside the repository, where npx would search the npm registry for it.
  const script = code.replaceAll('npx grove', 'grove');
  const { stdout } = await promisify(execFile)('bash', ['-euo', 'pipefail', '-c', script], { cwd: directory, env, timeout });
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
    for (const name of children) if (name !== 'zookeeper') await grove.client.delete(`/${name}`, { subtree: true, breakLocks: true });
  });
  afterEach(async () => {
    await grove.close();
    rmSync(directory, { recursive: true });
  });

  for (const page of pages) {
    for (const example of runnableExamples(page)) {
      if (Object.values(procedures).some((procedure) => procedure.page === page && procedure.section === example.section)) continue;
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

describe('procedures in the manual', () => {
  const SCRIPT_TIMEOUT_MS = 240_000;
  const TEST_TIMEOUT_MS = SCRIPT_TIMEOUT_MS + 20_000;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'grove-procedure-'));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  const stepsOf = ({ page, section }: { page: string; section: string }): string[] =>
    runnableExamples(page)
      .filter((example) => example.section === section)
      .map(({ code }) => code);

  /** Runs the steps in one shell, and stops its background jobs even if a step fails. Returns the standard output. */
  function runSteps(steps: readonly string[], endpoints: string[]): Promise<string> {
    const prologue = ['export TMPDIR=$PWD', `trap 'kill $(jobs -p) 2> /dev/null || true; wait' EXIT`];
    return runShell([...prologue, ...steps].join('\n'), endpoints, SCRIPT_TIMEOUT_MS);
  }

  /**
   * Reserves ports in the layout that `grove start` uses: replica N listens for clients on `basePort + 10 + N`, and its other listeners use
   * the offsets 20 + N, 30 + N and 40 + N.
   */
  async function reservePorts(replicas: number): Promise<{ basePort: number; endpoints: string[] }> {
    const [basePort = 0] = await freePorts(41 + replicas);
    return { basePort, endpoints: Array.from({ length: replicas }, (_, index) => `127.0.0.1:${basePort + 11 + index}`) };
  }

  /**
   * Returns a step that starts `code` in the background and waits until the cluster has a data directory. `code` must end with
   * `grove start`.
   */
  function inBackground(code: string, basePort: number): string {
    const start = code.replace(/^grove start/m, `exec grove start --base-port ${basePort} --no-console`);
    return `(\n${start}\n) >&2 &\nuntil [ -d .grove ]; do kill -0 $!; sleep 0.1; done`;
  }

  test(
    'the recovery drill recovers a znode after the loss of two of three replicas',
    async () => {
      const { basePort, endpoints } = await reservePorts(3);
      // The recovery drill in the manual writes ports both as numbers (7521) and as a prefix followed by the replica number (752$1).
      // Replace both forms.
      const steps = stepsOf(procedures.drill).map((code) =>
        code.replaceAll(
          /\b75([123])(\d|\$1)/g,
          (_, tens: string, replicaNumber: string) => `$((${basePort} + ${tens}0 + ${replicaNumber}))`,
        ),
      );
      const output = await runSteps(steps, endpoints);
      expect(output).toContain('The write failed, as expected.');
      expect(output.match(/survived/g)).toHaveLength(2);
    },
    TEST_TIMEOUT_MS,
  );

  (hasOpenssl ? test : test.skip)(
    'a secured cluster lets a team write only to its own subtree, and rejects anonymous callers (needs openssl)',
    async () => {
      const { basePort, endpoints } = await reservePorts(3);
      const [start = '', ...steps] = stepsOf(procedures.secure);
      const output = await runSteps([inBackground(start, basePort), 'grove --timeout 60 sync', ...steps], endpoints);
      expect(output.match(/^Denied, as expected\.$/gm)).toHaveLength(2);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    'a deleted subtree is restored from a backup',
    async () => {
      const { basePort, endpoints } = await reservePorts(1);
      const digest = createHash('sha1').update('admin:PASSWORD').digest('base64');
      const save = stepsOf(procedures.save).map((code) => code.replace('--dir /backup', '--dir backup'));
      const steps = [
        inBackground(`export GROVE_SUPERUSER_DIGEST=admin:${digest}\ngrove start --replicas 1`, basePort),
        'export GROVE_AUTH=digest:admin:PASSWORD',
        'mkdir backup',
        'grove --timeout 60 create /app saved',
        ...save,
        'grove rm -r /app',
        ...stepsOf(procedures.restore),
        'echo "data: $(grove get /app)"',
      ];
      expect(await runSteps(steps, endpoints)).toContain('data: saved');
    },
    TEST_TIMEOUT_MS,
  );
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
  const { code } = transformSync(lock?.code ?? '', { loader: 'ts', format: 'cjs' });
  expect(code).toContain('connectRecipes');
  expect(() => compileFunction(code)).not.toThrow();
});
