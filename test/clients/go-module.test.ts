import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { connect } from '@grove/typescript';
import { repositoryRoot } from '../cluster/repository';
import { withCluster } from '../cluster/with-cluster';
import { parseExamples, type Example } from '../docs/examples';
import { runBuildCommand } from './build-cache';

jest.setTimeout(300_000);

const SOURCE = join(repositoryRoot, 'packages', 'go');
const MODULE = 'grovekeeper.example/grove';

const guide = readFileSync(join(repositoryRoot, 'docs', 'guides', 'go.md'), 'utf8');
const examples = parseExamples(guide).filter(({ language }) => language === 'go');
/** The module paths that the guide gives for git repositories, with its placeholders. */
const [gitHubModule = '', otherHostModule = ''] = [...guide.matchAll(/-replace=\S+?=(\S+)@main/g)].map(([, module = '']) => module);
const service = examples.find(({ code }) => code.startsWith('package main'))?.code ?? '';
const testFile = examples.find(({ code }) => code.startsWith('package app'))?.code ?? '';
const snippets = examples.filter(({ code }) => !code.startsWith('package '));

/** Returns the statement that runs a snippet, or only compiles it if it needs a secure cluster. */
function statementOf({ code, skipReason }: Example): string {
  const body = `func(ctx context.Context) error {\n${code}\n`;
  if (skipReason?.startsWith('needs a secure cluster') === true) return `_ = ${body}return nil\n}`;
  return `if err := ${body}}(context.Background()); err != nil { log.Fatal(err) }`;
}

/** A program that runs the guide's snippets in order. */
const snippetProgram = `package main
import ("context"; "errors"; "fmt"; "log"; "time"; "${MODULE}")
func main() {
  client, err := grove.Connect(context.Background(), grove.Config{})
  if err != nil { log.Fatal(err) }
  defer client.Close()
  ${snippets.map(statementOf).join('\n')}
}`;

test("the Go guide's service is the example program, and has at most 60 lines", () => {
  const program = readFileSync(join(SOURCE, 'examples', 'service', 'main.go'), 'utf8').trimEnd();
  expect(service.trimEnd()).toBe(program);
  expect(program.split('\n').length).toBeLessThanOrEqual(60);
});

function missingPrerequisite(): string | null {
  const tool = ['go', 'git'].find((name) => spawnSync(name, ['version']).status !== 0);
  if (tool !== undefined) return `${tool} is not installed`;
  return runBuildCommand('go', ['mod', 'download'], SOURCE) ?? runBuildCommand('go', ['mod', 'download'], join(SOURCE, 'tools'));
}

const missing = missingPrerequisite();

(missing === null ? describe : describe.skip)(`the Go module${missing === null ? '' : ` (${missing})`}`, () => {
  let directory: string;
  let commit: string;
  let environment: NodeJS.ProcessEnv;

  async function run(cwd: string, [file = '', ...args]: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
    try {
      return (await promisify(execFile)(file, args, { cwd, env: { ...environment, ...env } })).stdout.trim();
    } catch (error) {
      throw new Error(`${String(error)}\n${(error as { readonly stdout?: string }).stdout ?? ''}`, { cause: error });
    }
  }

  async function newProject(name: string, files: Readonly<Record<string, string>>): Promise<string> {
    const project = join(directory, name);
    for (const [file, code] of Object.entries(files)) {
      mkdirSync(dirname(join(project, file)), { recursive: true });
      writeFileSync(join(project, file), code);
    }
    await run(project, ['go', 'mod', 'init', name]);
    return project;
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'grove-go-'));
    const cache = spawnSync('go', ['env', 'GOMODCACHE'], { encoding: 'utf8' }).stdout.trim();
    // Dependencies come from the module cache and git can read only files, so nothing looks up the placeholder domains.
    environment = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('GROVE_'))),
      GOPROXY: pathToFileURL(join(cache, 'cache', 'download')).href,
      GOSUMDB: 'off',
      GOFLAGS: '-buildvcs=false',
      GIT_ALLOW_PROTOCOL: 'file',
      GIT_CONFIG_GLOBAL: join(directory, 'gitconfig'),
      GROVE_COMMAND: join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs'),
    };
    // Go caches each version permanently. With fixed dates, the commit ID depends only on the source, so it can serve as the version.
    const repository = join(directory, 'repository');
    const date = '2026-01-01T00:00:00Z';
    cpSync(SOURCE, join(repository, 'packages', 'go'), { recursive: true });
    await run(repository, ['git', 'init', '--initial-branch=main']);
    await run(repository, ['git', 'add', '.']);
    await run(repository, ['git', '-c', 'user.name=test', '-c', 'user.email=test@grove.example', 'commit', '-m', 'Add the module'], {
      GIT_AUTHOR_DATE: date,
      GIT_COMMITTER_DATE: date,
    });
    commit = await run(repository, ['git', 'rev-parse', 'HEAD']);
  });

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test('passes its own tests', async () => {
    expect(await run(SOURCE, ['go', 'test', '-count=1', '-vet=off', '-parallel=16', '.', './grovetest', './internal/...'])).toMatch(
      /^(ok .*\n){2}ok /,
    );
  });

  test("installs from a package, and runs the guide's examples", async () => {
    const proxy = join(directory, 'proxy');
    const module = await run(SOURCE, ['go', '-C', 'tools', 'run', './pack', '-version', `v0.0.0-test${commit}`, proxy]);
    const project = await newProject('packaged', { 'snippets/main.go': snippetProgram, 'app_test.go': testFile });
    await run(project, ['go', 'mod', 'edit', `-require=${module}`]);
    await run(project, ['go', 'mod', 'download', module], { GOPROXY: pathToFileURL(proxy).href });
    expect(await run(project, ['go', 'test', '-mod=mod', '-vet=off', '.'])).toMatch(/^ok /);
    await withCluster({ name: 'go-guide', replicas: 1 }, async (cluster) => {
      const output = await run(project, ['go', 'run', './snippets'], { GROVE_ENDPOINTS: cluster.endpoint(1) });
      expect(output.split('\n')).toEqual(expect.arrayContaining(snippets.flatMap(({ expectedLines }) => expectedLines)));
    });
  });

  test('installs a version from GitHub once the release workflow has tagged the module', async () => {
    const project = await newProject('tagged', { 'main.go': service });
    const [repository, name, version] = [join(directory, 'repository'), 'github.com/grove-example/grove', `v0.0.1-test${commit}`];
    // Go knows GitHub's URLs without asking, and git rewrites this one to a file URL.
    await run(project, ['git', 'config', '--global', '--add', `url.${pathToFileURL(repository).href}/.insteadOf`, `https://${name}`]);
    const workflow = readFileSync(join(repositoryRoot, '.github', 'workflows', 'release.yml'), 'utf8');
    const [push = 'false'] = /git push origin .*/.exec(workflow) ?? [];
    await run(repository, ['git', 'remote', 'add', 'origin', '.']);
    await run(repository, ['sh', '-c', push], { GITHUB_REF_NAME: version });
    const module = gitHubModule.replace('github.com/OWNER/REPO', name);
    for (const revision of [version, 'main']) {
      await run(project, ['go', 'mod', 'edit', `-replace=${MODULE}=${module}@${revision}`]);
      const list = ['go', 'list', '-mod=mod', '-f', '{{.Module.Replace.Version}}', MODULE];
      expect(await run(project, list, { GOPRIVATE: name })).toBe(version);
    }
  });

  test("installs from a git URL, and runs the guide's service until Ctrl-C", async () => {
    const project = await newProject('cloned', { 'main.go': service });
    const module = otherHostModule.replace('HOST/REPO', 'git.example/grove');
    const url = pathToFileURL(join(directory, 'repository')).href;
    await run(project, ['git', 'config', '--global', `url.${url}.insteadOf`, 'https://git.example/grove']);
    await run(project, ['go', 'mod', 'edit', `-replace=${MODULE}=${module}@main`]);
    // Go regards https as insecure because GIT_ALLOW_PROTOCOL omits it. Git rewrites that URL to a file URL.
    await run(project, ['go', 'build', '-mod=mod', '-o', 'service', '.'], { GOPRIVATE: 'git.example', GOINSECURE: 'git.example' });
    await withCluster({ name: 'go-service', replicas: 1 }, async (cluster) => {
      const client = await connect({ endpoints: cluster.endpoints() });
      await client.create('/config', 'one');
      const counted = new Promise((resolve) => void client.addWatch('/reports', resolve));
      await client.sync();
      const child = spawn(join(project, 'service'), {
        env: { GROVE_ENDPOINTS: cluster.endpoint(1) },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      try {
        const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
        const next = async (): Promise<unknown> => (await lines.next()).value;
        expect([await next(), await next(), await next()]).toEqual([
          'config /config: one',
          'leading; instances: 1',
          expect.stringMatching(/fencing token \d+$/),
        ]);
        await counted;
        await client.setData('/config', 'two');
        expect(await next()).toBe('config /config: two');
        child.kill('SIGINT');
        expect(await once(child, 'exit')).toEqual([0, null]);
        const left = await Promise.all(['/services/web', '/leaders/web', '/locks/report'].map((path) => client.exists(path)));
        expect(left.map((stat) => stat?.numChildren ?? 0)).toEqual([0, 0, 0]);
      } finally {
        child.kill('SIGKILL');
        await client.close();
      }
    });
  });
});
