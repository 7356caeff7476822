import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { repositoryFiles } from './repository-files';

interface Tier {
  readonly script: string;
  readonly runsOn: string;
  readonly workers: Record<string, number>;
}
interface Step {
  readonly script: string;
  readonly project?: string;
}
interface Job {
  readonly strategy?: { readonly matrix: { readonly command: string[] } };
  readonly steps: { readonly run?: string }[];
}

const root = join(__dirname, '..', '..');
const { tiers, commitSteps } = jest.requireActual<{ tiers: Record<string, Tier>; commitSteps: Step[] }>('../../.config/jest/tiers.cjs');
const run = (program: string, ...args: string[]): string => execFileSync(program, args, { cwd: root, encoding: 'utf8', stdio: 'pipe' });

/** Returns the commands of a workflow that run an npm script. */
function commandsOf(workflow: string, script: string): string[] {
  const { jobs } = parse(readFileSync(join(root, '.github', 'workflows', workflow), 'utf8')) as { jobs: Record<string, Job> };
  return Object.values(jobs)
    .flatMap(({ strategy, steps }) => strategy?.matrix.command ?? steps.flatMap((step) => step.run ?? []))
    .filter((command) => command.startsWith(`npm run ${script} -- --no-skips`));
}

const files = repositoryFiles().filter((file) => /[.](test|spec)[.]/.test(file));

(files.length > 0 ? test : test.skip)(
  'every test file belongs to a tier (needs git)',
  () => {
    const listing = ['node_modules/jest/bin/jest.js', '--config', '.config/jest.config.cjs', '--listTests', '--json'];
    const listed = JSON.parse(run(process.execPath, ...listing)) as string[];
    expect(files.filter((file) => !listed.includes(join(root, file)))).toEqual([]);
  },
  120_000,
);

test.each([...new Set(commitSteps.map(({ script }) => script))])('a GitHub job runs `npm run %s` for every commit', (script) => {
  expect(commandsOf('commit.yml', script)).not.toEqual([]);
});

describe.each(Object.entries(tiers))('the %s tier', (name, { script, runsOn, workers }) => {
  test('has an npm script', () => {
    const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { scripts: Record<string, string> };
    expect(scripts[script]).toBe(`node .config/scripts/test/main.mjs ${name}`);
  });

  test.each(Object.keys(workers))(`runs the %s project ${runsOn === 'commit' ? 'once' : 'never'} in \`npm run test:all\``, (project) => {
    const steps = commitSteps.filter((step) => step.script === script && (step.project ?? project) === project);
    expect(steps).toHaveLength(runsOn === 'commit' ? 1 : 0);
  });

  test.each(Object.keys(workers))('has exactly one GitHub job for each share of the %s project', (project) => {
    const shards = commandsOf(runsOn === 'commit' ? 'commit.yml' : 'scheduled.yml', script)
      .filter((command) => (/--project (\S+)/.exec(command)?.[1] ?? project) === project)
      .map((command) => /--shard (\S+)/.exec(command)?.[1] ?? '1/1');
    expect(shards).not.toEqual([]);
    expect(shards).toEqual(shards.map((_, index) => `${index + 1}/${shards.length}`));
  });
});
