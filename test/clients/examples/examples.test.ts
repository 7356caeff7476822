/** Runs the programs and the Prometheus configuration of docs/guides/examples.md against one cluster. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { parse } from 'yaml';
import { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';
import { PrometheusServer } from '../../deploy/prometheus-server';
import { guideBlock } from '../guide-blocks';
import { injectFaults, submitDuring, UNDISTURBED, type ReplicaFault } from './replica-faults';
import { SchedulerFleet, WAIT_MS, type Scheduler } from './scheduler-fleet';
import { schedulerPrograms, type SchedulerProgram } from './scheduler-programs';

jest.setTimeout(300_000);

const programs = schedulerPrograms();
/** Each language shares an election with the next one. It is deposed in its own row, and killed in the previous row. */
const rows = programs.map((first, index) => ({ first, second: programs[(index + 1) % programs.length] ?? first }));

/** nine-faults.test.ts has more and longer faults. */
const FAULTS: readonly ReplicaFault[] = [
  { action: 'freeze', role: 'leader', ms: 2_000 },
  { action: 'kill', role: 'leader', ms: 0 },
];

let cluster: GroveCluster;
let unfinished = 0;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'examples', zooKeeper: true });
});
afterAll(() => cluster.close({ keepData: unfinished > 0 }));

/** Pauses the leader `a` while an assignment is in transit, deposes it, and only then delivers the assignment. */
async function deposeDuringAssignment(fleet: SchedulerFleet, a: Scheduler, b: Scheduler): Promise<void> {
  const marker = 'delayed-assignment';
  const deliver = a.network.delayRequest(marker);
  let isPaused = false;
  const pauseAtMarker = (bytes: Buffer): void => {
    if (isPaused || !bytes.includes(marker)) return;
    isPaused = true;
    a.process.signal('SIGSTOP');
  };
  a.onSend(pauseAtMarker);
  const id = await fleet.submit(marker);
  await until('the assignment is in transit', WAIT_MS, () => isPaused);
  // The next leader must leave the job alone. The job and its worker still exist, so only the fence can refuse the assignment.
  await fleet.drain('a', 'b');
  await fleet.client.delete((await fleet.members('leader')).get('a') ?? '');
  await b.prints('leading');
  expect(await deliver()).toBe(true);
  a.process.signal('SIGCONT');
  await a.prints('stopped leading');
  await until('a campaigns again', WAIT_MS, async () => (await fleet.members('leader')).has('a'));
  expect(fleet.workersOf(id)).toEqual([]);

  // The new leader follows the change of the setting.
  await fleet.drain('a');
  await b.prints(`assigned ${id} to b`);
}

/** Returns the two schedulers that are running afterwards. */
async function changeLeaders(fleet: SchedulerFleet, first: SchedulerProgram, second: SchedulerProgram): Promise<Scheduler[]> {
  const a = await fleet.start(first, 'a');
  const firstTerm = await a.prints('leading');
  const b = await fleet.start(second, 'b');
  await until('both workers receive jobs', WAIT_MS, async () => (await fleet.run(2)).length === 2);

  await deposeDuringAssignment(fleet, a, b);
  const tokenOf = (line: string): number => Number(/^leading with fencing token (\d+)$/.exec(line)?.[1]);
  expect(tokenOf(await b.prints('leading'))).toBeGreaterThan(tokenOf(firstTerm));
  expect(await fleet.run(4)).toEqual(['b']);

  await fleet.finished(fleet.submitted);
  await b.process.stop('SIGKILL', WAIT_MS);
  // In Java, the registration can outlast the leadership, because each expires separately. Until then, b must get no job.
  await fleet.drain('b');
  // These jobs wait for the next leader, which is elected when the leadership of b expires.
  const [c] = await Promise.all([fleet.start(second, 'c'), fleet.run(4)]);
  await until('the registration of b expires', WAIT_MS, async () => !(await fleet.members('workers')).has('b'));
  await fleet.drain();
  expect(await fleet.run(4)).not.toContain('b');
  await until('the new worker receives jobs', WAIT_MS, async () => (await fleet.run(2)).includes('c'));
  return [a, c];
}

async function stopAndCheck(fleet: SchedulerFleet, running: readonly Scheduler[]): Promise<void> {
  await fleet.run(4);
  await fleet.finished(fleet.submitted);
  const lines = fleet.schedulers.flatMap((scheduler) => scheduler.lines());
  const counts = fleet.submitted.map((id) => ({
    id,
    assignments: fleet.workersOf(id).length,
    runs: lines.filter((line) => line.startsWith(`running ${id}: `)).length,
  }));
  expect(counts.filter(({ assignments, runs }) => assignments !== 1 || runs !== 1)).toEqual([]);

  for (const scheduler of running.toReversed()) {
    const before = scheduler.lines().length;
    expect(await scheduler.process.stop('SIGINT', WAIT_MS)).toEqual({ code: scheduler.program.exitCodeAfterCtrlC, signal: null });
    const afterCtrlC = scheduler.lines().slice(before);
    expect(afterCtrlC.filter((line) => !line.includes('leading'))).toEqual([]);
    expect(
      scheduler
        .lines()
        .filter((line) => line.includes('leading'))
        .at(-1) ?? 'stopped leading',
    ).toBe('stopped leading');
  }
  expect([await fleet.members('leader'), await fleet.members('workers')]).toEqual([new Map(), new Map()]);
}

(spawnSync('prometheus', ['--version']).status === 0 ? test : test.skip)(
  'Prometheus scrapes a service while it is registered (needs prometheus)',
  async () => {
    const block = (language: string): string => guideBlock('examples.md', 'Find services with Prometheus', language);
    const service = createServer((_, response) => response.setHeader('content-type', 'text/plain').end('visits 7\n'));
    await once(service.listen(0, '127.0.0.1'), 'listening');
    const { port } = service.address() as AddressInfo;
    const configuration = block('yaml').replace(
      /127\.0\.0\.1:218(\d)/g,
      (_, id: string) => cluster.zooKeeperEndpoints()[Number(id) - 1] ?? '',
    );
    const register = compileFunction(`return (async () => {${block('ts').replace('8080', String(port))}})();`, ['grove']);
    const grove = await connectRecipes({ endpoints: cluster.endpoints() });
    let prometheus: PrometheusServer | undefined;
    try {
      await grove.client.create('/services', '');
      await (register as (grove: Recipes) => Promise<void>)(grove);
      const server = (prometheus = await PrometheusServer.startWith(join(cluster.directory, 'prometheus'), parse(configuration) as object));
      const series = await until('the service is scraped', WAIT_MS, async () => (await server.query('visits'))[0]);
      expect(series.metric).toEqual({ __name__: 'visits', instance: `127.0.0.1:${port}`, job: 'services', service: 'web' });
      await grove.close();
      await until('the target is removed', WAIT_MS, async () => {
        const { activeTargets } = await server.ask<{ readonly activeTargets: readonly unknown[] }>('targets', {});
        return activeTargets.length === 0;
      });
    } finally {
      await Promise.all([prometheus?.stop(), grove.close()]);
      service.close();
    }
  },
);

describe('P12: the scheduler follows its configuration and workers, and assigns each job once while leaders are deposed and killed', () => {
  const fleets: SchedulerFleet[] = [];
  let outcomes: Promise<void>[];

  // The rows run side by side, so that they share one wait for a session to expire, and the faults of Grove's leader.
  beforeAll(async () => {
    for (const { first } of rows) fleets.push(await SchedulerFleet.create(cluster, `/${first.language}`));
    const started = fleets.map(async (fleet, index) => {
      const { first, second } = rows[index] as (typeof rows)[number];
      return { fleet, running: await changeLeaders(fleet, first, second) };
    });
    const ready = Promise.allSettled(started);
    const faults = ready.then(() => injectFaults(cluster, FAULTS));
    outcomes = started.map(async (row) => {
      const { fleet, running } = await row;
      await ready;
      expect(await submitDuring(fleet, faults)).toMatchObject(UNDISTURBED);
      await stopAndCheck(fleet, running);
    });
    await Promise.allSettled([faults, ...outcomes]);
  });
  afterAll(() => Promise.all(fleets.map((fleet) => fleet.close())));

  test.each(rows.map(({ first, second }, index) => [first.language, second.language, index] as const))(
    '%s, with %s',
    async (_first, _second, index) => {
      unfinished += 1;
      await outcomes[index];
      unfinished -= 1;
    },
  );
});
