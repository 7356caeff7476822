import { deepStrictEqual } from 'node:assert';
import { Right, connect, digestIdentity, type GroveClient } from '@grove/typescript';
import { pause } from '../cluster/until';
import { withBackgroundLoad } from './background-load';
import { BACKGROUND_LOAD } from './client-impact';
import { withClusters } from './clusters';
import { PASSWORD, SUPERUSER, grove } from './grove-command';
import { resultOf } from './load/start-generator';
import { prepare } from './measure';
import { Figures, type Suite } from './suite';
import { znodePaths } from './workloads';

const SIZES = { znodes: 1_000_000, writes: 1_000_000, queues: 100 };
const QUICK_SIZES = { znodes: 50_000, writes: 100_000, queues: 10 };
const JOBS_PER_QUEUE = 99;
const ROUNDS = 5;
const DATA_BYTES = BACKGROUND_LOAD.dataBytes;
/** Before each command, the clients' latency is measured for this long without one. */
const ALONE_MS = 5_000;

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
      await using client = await connect({ endpoints: [...endpoints], auth: [{ scheme: 'digest', credential: PASSWORD }] });
      context.log(`created ${znodes} znodes`);
      await createQueues(client, queues);
      const expected = await contentOf(client);
      await withBackgroundLoad(target, BACKGROUND_LOAD, generator, async (during) => {
        for (let done = 0; done < writes;) done += (await during(() => pause(ALONE_MS))).operations;
        const command = async (name: string, ...args: readonly string[]): Promise<void> => {
          const baseline = await during(() => pause(ALONE_MS));
          const { durationMs, p99Ms } = await during(() => grove(args, endpoints));
          figures.record(name, 'grove', 'time', 's', durationMs / 1_000);
          figures.note(name, 'grove', 'writes before', 'op/s', (1_000 * baseline.operations) / baseline.durationMs);
          figures.note(name, 'grove', 'p99 before', 'ms', baseline.p99Ms);
          figures.record(name, 'grove', 'p99 over p99 before', 'x', p99Ms / baseline.p99Ms);
        };
        for (let round = 0; round < (context.rounds ?? ROUNDS); round += 1) {
          const path = znodePaths(DATA_BYTES).paths[round] ?? '';
          await command('log, newest changes', 'log', path);
          const since = String((await client.sync()).zxid - writes);
          await command('log, all of the last writes', 'log', path, '--limit', '0', '--since', since);
          const { zxid } = await client.sync();
          await grove(['rm', '-r', '/queues'], endpoints);
          await command('restore', 'restore', '/queues', '--at', String(zxid), '--yes');
          deepStrictEqual(await contentOf(client), expected);
        }
      });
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
  const names = stat.numChildren === 0 ? [] : (await client.getChildren(path)).children.toSorted();
  const children = await Promise.all(names.map((name) => contentOf(client, `${path}/${name}`)));
  return { path, data: Buffer.from(data).toString(), acl, cversion: stat.cversion, children };
}
