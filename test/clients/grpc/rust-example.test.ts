/**
 * Runs the example in docs/examples/rust on a secure cluster. It prints these lines, and exits if a call fails for good:
 *
 * - `elected TOKEN` and `deposed TOKEN`, and `write ZXID` for each fenced write in between
 * - `config ZXID JSON` for each configuration that it publishes
 * - `completed ZXID DATA`, `released ZXID ITEM` or `expired TOKEN ITEM` for each item of its queue
 * - `discarded ZXID after N attempts: ERROR` for each dead letter
 */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { adminCall } from '@grove/typescript/admin-call';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { GroveCluster } from '../../cluster/grove-cluster';
import { newDataDirectory } from '../../cluster/repository';
import { pause, until } from '../../cluster/until';
import { progress, type RunningProgram } from './failover-programs';
import { killAndFreeze } from './replica-faults';
import { buildRustExample, hasRust, RUST_PROJECT, startRustExample, storedResults } from './rust-example';
import { addTeam, secureOptions, type Team } from './secure-cluster';

const WAIT_MS = 30_000;

test('the example has at most 250 lines of Rust', () => {
  const text = ['build.rs', 'src/main.rs'].map((file) => readFileSync(join(RUST_PROJECT, file), 'utf8')).join('');
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(250);
});

/** The configuration after `step` changes. Each change leaves a znode behind, so every later state shows whether it was missed. */
function configAfter(root: string, step: number): Record<string, string> {
  const added = Array.from({ length: step }, (_, n): [string, string] => [`/added-${n + 1}`, '']);
  const entries = [['', String(step)], ['/greeting', 'Hello'], [`/latest-${step}`, ''], ...added];
  return Object.fromEntries(entries.map(([name = '', data = '']) => [`${root}/config${name}`, data]));
}

(hasRust ? describe : describe.skip)('the Rust example (needs Rust)', () => {
  let directory: string;
  let cluster: GroveCluster;
  let team: Team;
  let grove: Recipes;
  const reports = (program: RunningProgram, activity: string, count = 1): Promise<unknown> =>
    until(`${program.name} reports ${count} of "${activity}"`, WAIT_MS, () => program.timesOf(activity).length >= count);

  beforeAll(async () => {
    buildRustExample();
    directory = newDataDirectory('rust-tls');
    cluster = await GroveCluster.start(await secureOptions('rust-example', join(directory, 'tls')));
    team = await addTeam(cluster, join(directory, 'tls'));
    grove = await connectRecipes({ endpoints: cluster.endpoints(), tls: team.tls });
  }, 600_000);

  afterAll(async () => {
    await grove.close();
    await cluster.close();
    rmSync(directory, { recursive: true });
  });

  const describeQueue = (path: string): Promise<unknown> =>
    adminCall(cluster.endpoint(1), 'DescribeQueue', { path }, { tls: team.tls }, { linearizable: true });

  test('hands an item back while its configuration is incomplete, and completes it afterwards', async () => {
    await grove.client.put('/team/paused/config/greeting', 'Hi', { parents: true });
    const program = startRustExample(cluster, team, '/team/paused');
    await until('the worker waits', WAIT_MS, async () => ((await grove.client.exists('/team/paused/jobs/line'))?.numChildren ?? 0) > 0);
    await grove.client.delete('/team/paused/config/greeting');
    await reports(program, 'config', 2);
    await grove.queue('/team/paused/jobs').put('Ada');
    await reports(program, 'released');
    expect(await describeQueue('/team/paused/jobs')).toMatchObject({ ready: 1, active: 0, failedItems: [] });
    await grove.client.put('/team/paused/config/greeting', 'Hello');
    await reports(program, 'completed');
    expect(await storedResults(grove.client, '/team/paused')).toEqual(['Hello Ada']);
    program.kill();
  });

  test('fails an item until it is a dead letter, and then reports and deletes it', async () => {
    await grove.client.put('/team/poison/config/greeting', 'Hello', { parents: true });
    await grove.queue('/team/poison/jobs').put(Uint8Array.of(0xff));
    const program = startRustExample(cluster, team, '/team/poison');
    await reports(program, 'discarded');
    expect(program.detailsOf('discarded')).toEqual(['after 3 attempts: the name is not UTF-8']);
    expect(await describeQueue('/team/poison/jobs')).toMatchObject({ ready: 0, delayed: 0, active: 0, dead: 0 });
    program.kill();
  });

  test('hands over after its lock node is deleted, and stands for election again', async () => {
    const first = startRustExample(cluster, team, '/team/handover');
    await reports(first, 'write');
    const candidates = async (): Promise<readonly string[]> =>
      (await grove.client.getChildren('/team/handover/leader', { consistency: 'linearizable' })).children;
    const [lockNode = ''] = await candidates();
    const second = startRustExample(cluster, team, '/team/handover', 2);
    await until('both are candidates', WAIT_MS, async () => (await candidates()).length === 2);
    expect(second.timesOf('elected')).toEqual([]);

    await grove.client.delete(`/team/handover/leader/${lockNode}`);
    await Promise.all([reports(first, 'deposed'), reports(second, 'write')]);
    await until('both are candidates again', WAIT_MS, async () => (await candidates()).length === 2);
    expect(first.timesOf('elected')).toHaveLength(1);
    for (const program of [first, second]) program.kill();
  });

  test('keeps its leadership, writes exactly once and misses no change while replicas are killed and frozen', async () => {
    // One instance starts at each replica.
    const instances = cluster.ids.map((id) => ({ id, root: `/team/service-${id}` }));
    const initial = instances.flatMap(({ root }) => Object.entries(configAfter(root, 0)));
    for (const { root } of instances) await grove.client.create(root, '');
    await grove.client.multi(initial.map(([path, data]) => ({ type: 'create', path, data })));
    const runs = instances.map(({ id, root }) => ({ root, program: startRustExample(cluster, team, root, id) }));
    const recovered = (): Promise<void> =>
      progress(
        runs.map(({ program }) => program),
        ['write', 'config', 'completed'],
        WAIT_MS,
      );

    const jobs: string[] = [];
    const stopping = new AbortController();
    const change = async (root: string, step: number): Promise<void> => {
      await grove.client.multi([
        { type: 'setData', path: `${root}/config`, data: String(step) },
        { type: 'delete', path: `${root}/config/latest-${step - 1}` },
        { type: 'create', path: `${root}/config/latest-${step}`, data: '' },
        { type: 'create', path: `${root}/config/added-${step}`, data: '' },
      ]);
      await grove.queue(`${root}/jobs`).put(`job-${step}`);
    };
    const load = async (): Promise<void> => {
      while (!stopping.signal.aborted) {
        const step = jobs.push(`Hello job-${jobs.length + 1}`);
        await Promise.all([...runs.map(({ root }) => change(root, step)), pause(150)]);
      }
    };
    const faults = recovered().then(() => killAndFreeze(cluster, recovered));
    await Promise.all([load(), faults.finally(() => stopping.abort())]);

    for (const { root, program } of runs) {
      await reports(program, 'completed', jobs.length);
      expect(await storedResults(grove.client, root)).toEqual(jobs.toSorted());

      const published = (): Record<string, string>[] =>
        program.detailsOf('config').map((text) => JSON.parse(text) as Record<string, string>);
      const steps = (): number[] => published().map((config) => Number(config[`${root}/config`]));
      await until('the last change arrives', WAIT_MS, () => steps().at(-1) === jobs.length);
      expect(steps()).toEqual([...new Set(steps())].sort((a, b) => a - b));
      expect(published()).toEqual(steps().map((step) => configAfter(root, step)));

      // A duplicated write would raise the version without a report.
      const { stat } = await grove.client.getData(`${root}/heartbeat`, { consistency: 'linearizable' });
      await until('the latest write is reported', WAIT_MS, () => program.zxidsOf('write').some((zxid) => zxid >= stat.mzxid));
      expect(program.zxidsOf('write').indexOf(stat.mzxid)).toBe(stat.version);
      expect([program.timesOf('elected').length, program.timesOf('deposed').length]).toEqual([1, 0]);
    }
  }, 180_000);
});
