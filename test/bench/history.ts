import { deepStrictEqual } from 'node:assert';
import { connect, digestIdentity, Right } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { pause } from '../cluster/until';
import { BACKGROUND_LOAD } from './client-impact';
import { withClusters } from './clusters';
import { PASSWORD, SUPERUSER, grove } from './grove-command';
import { resultOf, runJob, type GeneratorOptions } from './load/start-generator';
import { measure, prepare } from './measure';
import { Figures, type Suite } from './suite';
import type { RunningTarget } from './targets/target';
import { znodePaths } from './workloads';

const SIZES = { znodes: 1_000_000, writes: 1_000_000, queues: 100 };
const QUICK_SIZES = { znodes: 50_000, writes: 100_000, queues: 10 };
const JOBS_PER_QUEUE = 99;
const ROUNDS = 5;
const DATA_BYTES = BACKGROUND_LOAD.dataBytes;
const WARM_UP_MS = 1_000;
/** The latency is measured in short windows, so that the time after a command does not dilute it. The worst window counts. */
const WINDOW_MS = 1_500;

/** Measures `grove log` and `grove restore` on a large tree, and their impact on clients that keep writing. */
export const historySuite: Suite = {
  summary: 'list changes and undo a deletion among 1,000,000 znodes under write load: duration and client impact',
  targets: ['grove'],
  async run(context) {
    const figures = new Figures('history', context.log);
    const generator = context.generator();
    const { znodes, writes, queues } = context.quick ? QUICK_SIZES : SIZES;
    await withClusters({ ...context, targets: ['grove'], start: { flags: { 'superuser-digest': SUPERUSER } } }, async ([target]) => {
      if (target === undefined) return;
      const { endpoints } = target;
      await prepare(target, DATA_BYTES, generator);
      const fill = { protocol: 'grove', endpoints, root: '/fill', perParent: 1_000, dataBytes: DATA_BYTES } as const;
      await resultOf('filled', { type: 'fill', ...fill, from: 0, to: znodes }, generator);
      const client = await connect({ endpoints: [...endpoints], auth: [{ scheme: 'digest', credential: PASSWORD }] });
      try {
        await createQueues(client, queues);
        const expected = await contentOf(client);
        for (let done = 0; done < writes;) {
          done += (await measure(BACKGROUND_LOAD, target, { warmUpMs: 0, measureMs: WINDOW_MS }, generator)).load.operations;
        }
        const note = async (name: string, work: () => Promise<unknown>): Promise<number> => {
          const { seconds, p99Ms } = await underLoad(target, generator, work);
          figures.note(name, 'grove', 'time', 's', seconds);
          figures.note(name, 'grove', 'p99 of the clients meanwhile', 'ms', p99Ms);
          return p99Ms;
        };
        for (let round = 0; round < (context.rounds ?? ROUNDS); round += 1) {
          const aloneMs = await note('nothing else', () => pause(WINDOW_MS));
          const command = async (name: string, ...args: readonly string[]): Promise<void> => {
            figures.note(name, 'grove', 'p99 over p99 alone', 'x', (await note(name, () => grove(args, endpoints))) / aloneMs);
          };
          const path = znodePaths(DATA_BYTES).paths[round] ?? '';
          await command('log, newest changes', 'log', path);
          await command('log, all of the last writes', 'log', path, '--limit', '0', '--since', String((await client.sync()).zxid - writes));
          const { zxid } = await client.sync();
          await grove(['deleteall', '/queues'], endpoints);
          await command('restore', 'restore', '/queues', '--at', String(zxid), '--yes');
          deepStrictEqual(await contentOf(client), expected);
        }
      } finally {
        await client.close();
      }
    });
    return figures.rows();
  },
};

/** Creates queues with their own ACLs, whose sequence counters are far above their number of children. */
async function createQueues(client: GroveClient, queues: number): Promise<void> {
  await client.create('/queues', '');
  for (let n = 0; n < queues; n += 1) {
    const path = `/queues/q${n}`;
    const acl = [{ rights: Right.all, identity: digestIdentity(`team${n}`, 'secret') }];
    await client.create(path, `queue ${n}`, { acl });
    await client.advanceSequence(path, 1_000_000 + n);
    const jobs = Array.from({ length: JOBS_PER_QUEUE }, (_, job) => `job ${n}/${job}`.padEnd(DATA_BYTES));
    await Promise.all(jobs.map((data) => client.create(`${path}/job-`, data, { acl, sequential: true })));
  }
}

/** Returns the data, ACL and cversion of every znode under /queues. The cversion determines the sequence counter. */
async function contentOf(client: GroveClient, path = '/queues'): Promise<unknown> {
  if (path === '/queues') await client.sync();
  const [{ data, stat }, { acl }] = await Promise.all([client.getData(path), client.getAcl(path)]);
  const names = stat.numChildren === 0 ? [] : [...(await client.getChildren(path)).children].sort();
  const children = await Promise.all(names.map((name) => contentOf(client, `${path}/${name}`)));
  return { path, data: Buffer.from(data).toString(), acl, cversion: stat.cversion, children };
}

/** Starts `work` at the moment at which the measurement of a running load starts, and keeps the load up until it has finished. */
async function underLoad(
  target: RunningTarget,
  generator: GeneratorOptions,
  work: () => Promise<unknown>,
): Promise<{ readonly seconds: number; readonly p99Ms: number }> {
  const state = { seconds: -1, p99Ms: 0, working: Promise.resolve() };
  const job = { type: 'run', protocol: 'grove', endpoints: target.endpoints, workload: BACKGROUND_LOAD } as const;
  await runJob({ ...job, warmUpMs: WARM_UP_MS, measureMs: WINDOW_MS }, generator, (report) => {
    if (report.type === 'measured') state.p99Ms = report.result.p99Ms;
    if (report.type !== 'measuring') return;
    const startMs = performance.now();
    state.working = work()
      .finally(() => (state.seconds = (performance.now() - startMs) / 1_000))
      .then(() => undefined);
    // The error is thrown below, after the load has stopped.
    state.working.catch(() => undefined);
  });
  while (state.seconds < 0) {
    const { load } = await measure(BACKGROUND_LOAD, target, { warmUpMs: 0, measureMs: WINDOW_MS }, generator);
    state.p99Ms = Math.max(state.p99Ms, load.p99Ms);
  }
  await state.working;
  return state;
}
