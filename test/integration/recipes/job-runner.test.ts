/** The life of a job runner, with the library and the commands that its team would use. */
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster, type LocalCluster } from '@grove/local-cluster';
import { connectRecipes } from '@grove/typescript/recipes';
import { grove } from '../../cluster/grove-command';
import { until } from '../../cluster/until';

const QUEUE = '/team/jobs';
let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await startCluster();
}, 60_000);
afterAll(() => cluster.stop());

test('three workers lose no job through ten deployments, a poison job, a hung job and a full quota', async () => {
  const { endpoints } = cluster;
  await using producer = await connectRecipes({ endpoints });
  const queue = producer.queue(QUEUE);
  const show = async (): Promise<string> => (await grove(endpoints, 'queue', 'show', QUEUE)).out;
  const attempts = new Map<string, number>();
  const healthy = Promise.withResolvers<undefined>();

  async function deploy(name: string): Promise<() => Promise<void>> {
    const worker = await connectRecipes({ endpoints, clientName: name });
    await worker.register('/team/workers', name);
    const stop = new AbortController();
    const working = worker.queue(QUEUE).work(
      async (item) => {
        const { text, attempt, signal } = item;
        attempts.set(text, attempt);
        if (text === 'poison') throw new Error('cannot parse the job');
        if (text === 'hung' && attempt === 1) await new Promise(() => undefined);
        // Until the last deployment, this job is interrupted every time.
        if (text === 'long') await Promise.race([healthy.promise, sleep(60_000, undefined, { signal })]);
        await worker.lock('/team/lock', () => undefined);
        item.onCompletion({ type: 'create', path: `/team/done/${text}`, data: '', parents: true });
      },
      { concurrency: 2, maxAttempts: 3, processingTimeoutMs: 9_000, stopTimeoutMs: 100, signal: stop.signal, onError: () => undefined },
    );
    return async () => {
      stop.abort();
      await working;
      await worker.close();
    };
  }

  const jobs = ['long', 'hung', ...Array.from({ length: 40 }, (_, n) => `job-${n}`)];
  for (const job of ['poison', ...jobs]) await queue.put(job);
  await grove(endpoints, 'quota', 'set', '/team', '-N', '46');
  await expect(queue.put('refused')).rejects.toThrow('QUOTAEXCEEDED');
  expect(await show()).toMatch(/no worker[^]*quota on \/team is 100% full/i);

  const names = ['one', 'two', 'three'];
  let workers = await Promise.all(names.map(deploy));
  await until('the hung job has started', 10_000, () => attempts.has('hung'));
  expect(await show()).toMatch(/\b(one|two|three)\b.*hung|hung.*\b(one|two|three)\b/);
  for (let round = 0; round < 10; round += 1) {
    await Promise.all(workers.map((stop) => stop()));
    workers = await Promise.all(names.map(deploy));
    await until('the long job has started', 10_000, async () => /long/.test(await show()));
  }
  healthy.resolve(undefined);
  await until('the queue is empty', 30_000, async () => (await queue.size()) === 0);
  await Promise.all(workers.map((stop) => stop()));

  expect((await producer.client.getChildren('/team/done')).children.toSorted()).toEqual(jobs.toSorted());
  expect([...attempts].filter(([, attempt]) => attempt > 1).sort()).toEqual([
    ['hung', 2],
    ['poison', 3],
  ]);
  const dead: unknown = JSON.parse((await grove(endpoints, 'queue', 'dead', 'list', QUEUE, '--json')).out);
  expect(dead).toMatchObject([{ dataPrefix: 'poison', attempts: 3, error: 'cannot parse the job' }]);
}, 120_000);
