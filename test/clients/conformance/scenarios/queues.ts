import { adminCall } from '@grove/typescript/admin-call';
import type { ResponseOf } from '@grove/typescript/stubs';
import { superuser } from '../../../cluster/superuser';
import { pause } from '../../../cluster/until';
import type { Client } from '../driver';
import { AT_ONCE_MS, OPEN, PRIVATE, eventually, failure, type ScenarioContext, type Scenarios } from '../scenario';

/** How long a worker is observed in order to conclude that it takes nothing. */
const WAITING_MS = 300;
/** A busy machine completes a job, even a `slow` one, within this time. */
const JOB_MS = 2_000;
/** A worker's first pause after an error of the take, less the inaccuracy of timers. */
const FIRST_PAUSE_MS = 950;
const EMPTY = { ready: 0, delayed: 0, active: 0, dead: 0 };

function describeQueue({ clusters }: ScenarioContext, path: string): Promise<ResponseOf<'DescribeQueue'>> {
  const [endpoint = ''] = clusters.main.endpoints();
  return adminCall(endpoint, 'DescribeQueue', { path }, { auth: superuser.auth }, { linearizable: true });
}

/** Polls the description of a queue until it has the `expected` fields. */
function untilQueue(context: ScenarioContext, path: string, expected: Record<string, unknown>): Promise<void> {
  return eventually(() => describeQueue(context, path), expect.objectContaining(expected));
}

function deadLetter(attempts: number, error: string): unknown {
  return expect.objectContaining({ attempts, error: expect.stringContaining(error) as unknown });
}

async function putAll(client: Client, path: string, items: readonly string[]): Promise<void> {
  for (const data of items) await client.call('queuePut', { path, data });
}

/** Returns the data and the attempt of each job that a worker has started, sorted. */
function jobsOf(worker: Client): string[] {
  return worker
    .received('job')
    .map(({ data, attempt }) => `${data} ${attempt}`)
    .sort();
}

async function expectGracefulStop(context: ScenarioContext, path: string): Promise<void> {
  const worker = await context.connect();
  await putAll(worker, path, ['hang', 'wait', 'slow']);
  await worker.call('queueWork', { path, concurrency: 4, stopTimeoutMs: JOB_MS, maxAttempts: 1 });
  await worker.awaitEvents('job', 3);
  const startMs = performance.now();
  const stopping = worker.call('stopWork', {});
  await untilQueue(context, path, { waiting: 0 });
  await putAll(worker, path, ['late']);
  await stopping;
  expect(performance.now() - startMs).toBeLessThan(JOB_MS + AT_ONCE_MS);
  expect(jobsOf(worker)).toEqual(['hang 1', 'slow 1', 'wait 1']);
  expect(await describeQueue(context, path)).toMatchObject({ ...EMPTY, ready: 3, failedItems: [] });
  await worker.awaitEvents('workEnded');
}

async function expectEndAtClose(context: ScenarioContext, path: string): Promise<void> {
  const worker = await context.connect();
  await putAll(worker, path, ['hang', 'wait', 'third']);
  await worker.call('queueWork', { path, concurrency: 2, stopTimeoutMs: WAITING_MS, maxAttempts: 1 });
  await worker.awaitEvents('job', 2);
  await pause(WAITING_MS);
  await worker.call('close', {});
  await worker.awaitEvents('workEnded');
  expect(jobsOf(worker)).toEqual(['hang 1', 'wait 1']);
  expect(await describeQueue(context, path)).toMatchObject({ ...EMPTY, ready: 3, failedItems: [] });
  // The server may count a crash only when the item is taken again.
  const item = await context.client.open('queueTake', { path, maxAttempts: 1 });
  expect(item.result).toMatchObject({ data: 'hang', attempt: 1 });
  await item.ask('release');
}

export const queueScenarios: Scenarios = {
  'a queue counts no attempt after a hand-back, a cancellation or a close': async (context) => {
    const { client, connect, root: path } = context;
    await putAll(client, path, ['job']);
    const worker = await connect();
    for (const ending of ['handBack', 'cancelTake', 'close', 'release'] as const) {
      const item = await (ending === 'release' ? client : worker).open('queueTake', { path, maxAttempts: 1 });
      expect([ending, item.result]).toMatchObject([ending, { data: 'job', attempt: 1 }]);
      await (ending === 'close' ? worker.call('close', {}) : item.ask(ending));
      const expected = { ...EMPTY, ready: ending === 'release' ? 0 : 1, failedItems: [] };
      expect([ending, await describeQueue(context, path)]).toMatchObject([ending, expected]);
    }
  },

  'a queue keeps a failing or overdue item as a dead letter, and a lost item fails no other write': async (context) => {
    const { admin, connect, root: path } = context;
    const worker = await connect();
    await putAll(worker, path, ['poison']);
    for (const attempt of [1, 2]) {
      const item = await worker.open('queueTake', { path, maxAttempts: 2 });
      expect(item.result.attempt).toBe(attempt);
      await item.ask('reject');
    }
    const poison = deadLetter(2, 'rejected by the test');
    expect(await describeQueue(context, path)).toMatchObject({ ...EMPTY, dead: 1, deadLetters: [poison] });

    await putAll(worker, path, ['overdue']);
    const overdue = await worker.open('queueTake', { path, maxAttempts: 1, processingTimeoutMs: WAITING_MS });
    await overdue.awaitEvents('lost');
    // The handler is still running, and no other worker waits, so only the library can have reported the failure.
    await untilQueue(context, path, { ...EMPTY, dead: 2, deadLetters: [deadLetter(1, 'the processing timeout has passed'), poison] });

    await putAll(worker, path, ['revoked']);
    const revoked = await worker.open('queueTake', { path });
    const { children } = await admin.getChildren(`${path}/taken`, { consistency: 'linearizable' });
    await admin.delete(`${path}/taken/${children.join()}`);
    await revoked.awaitEvents('lost');
    await worker.call('put', { path, data: 'unrelated' });
    for (const lost of [overdue, revoked]) await failure(lost.ask('release'), 'LOCKLOST');
    expect((await worker.open('queueTake', { path })).result).toMatchObject({ data: 'revoked', attempt: 2 });
  },

  "a queue completes an item together with the caller's write, or neither": async (context) => {
    const { admin, connect, root } = context;
    const worker = await connect({ chroot: root });
    const complete = async (create: string): Promise<number> => {
      const item = await worker.open('queueTake', { path: '/jobs' });
      await item.ask('release', { create });
      return item.result.attempt;
    };
    await putAll(worker, '/jobs', ['first', 'second']);
    expect(await complete('/result')).toBe(1);
    const stat = (path: string): ReturnType<typeof admin.exists> => admin.exists(`${root}${path}`, { consistency: 'linearizable' });
    expect((await stat('/result'))?.czxid).toBe((await stat('/jobs/entries'))?.pzxid);
    await failure(complete('/result'), 'NODEEXISTS');
    expect(await complete('/other')).toBe(2);
    expect(await describeQueue(context, `${root}/jobs`)).toMatchObject(EMPTY);
  },

  'a queue worker pauses while it is refused, and outlasts a hung job and a poison job': async (context) => {
    const { admin, connect, root } = context;
    const path = `${root}/jobs`;
    await admin.setAcl(root, PRIVATE);
    const worker = await connect();
    await worker.call('sync', { path: '/' });
    const startMs = performance.now();
    await worker.call('queueWork', { path, concurrency: 1, stopTimeoutMs: JOB_MS, maxAttempts: 2, processingTimeoutMs: JOB_MS });
    const [, second] = await worker.awaitEvents('workError', 2);
    expect(second?.atMs).toBeGreaterThan(startMs + FIRST_PAUSE_MS);
    await admin.setAcl(root, OPEN);
    await putAll(worker, path, ['hang', 'fail', 'healthy']);
    await untilQueue(context, path, { ...EMPTY, dead: 1, deadLetters: [deadLetter(2, 'poison')] });
    await worker.call('stopWork', {});
    expect(jobsOf(worker)).toEqual(['fail 1', 'fail 2', 'hang 1', 'hang 2', 'healthy 1']);
    expect(worker.received('workError').length).toBeGreaterThanOrEqual(4);
  },

  'a queue worker keeps to its concurrency, and hands its jobs back at a stop or a close': async (context) => {
    await Promise.all([expectGracefulStop(context, `${context.root}/stopped`), expectEndAtClose(context, `${context.root}/closed`)]);
  },
};
