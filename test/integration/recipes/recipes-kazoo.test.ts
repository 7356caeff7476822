import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { WaitTimeoutError, connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { pythonWith } from '../../clients/python-environment';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';

const found = pythonWith(join(repositoryRoot, 'test', 'clients', 'zookeeper', 'requirements.txt'));
const python = 'python' in found ? found.python : '';
if ('missing' in found) process.stderr.write(`left out: kazoo compatibility tests; ${found.missing}\n`);
const describeWithKazoo = 'missing' in found ? describe.skip : describe;

jest.setTimeout(30_000);

/** Starts recipes-kazoo.py. `call` runs one of its commands and returns the result. */
function startKazoo(hosts: string) {
  const child = spawn(python, [join(__dirname, 'recipes-kazoo.py'), hosts], { stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    async call(...command: readonly unknown[]): Promise<unknown> {
      child.stdin.write(`${JSON.stringify(command)}\n`);
      const line = await lines.next();
      if (line.done === true) throw new Error('recipes-kazoo.py has exited; see its standard error');
      return JSON.parse(line.value);
    },
    async stop(): Promise<void> {
      child.kill();
      await closed;
    },
  };
}

describeWithKazoo('compatibility with kazoo (needs Python and kazoo)', () => {
  let replica: LocalCluster;
  let grove: Recipes;
  let kazoo: ReturnType<typeof startKazoo>;

  beforeAll(async () => {
    replica = await startReplica({ zooKeeper: true, settings: { 'reap-interval-ms': 100 } });
    grove = await connectRecipes({ endpoints: replica.endpoints });
    kazoo = startKazoo(replica.zooKeeper);
  }, 60_000);

  afterAll(async () => {
    await kazoo.stop();
    await grove.close();
    await replica.stop();
  });

  const contendersAt = (path: string, count: number) =>
    until(`${path} has ${count} contenders`, 10_000, async () => (await grove.client.exists(path))?.numChildren === count);

  const pairs = (['Lock', 'WriteLock', 'ReadLock'] as const).flatMap((theirs) =>
    (['lock', 'writeLock'] as const).map((ours) => ({ theirs, ours })),
  );

  describe.each(pairs)('$theirs, $ours', ({ theirs, ours }) => {
    const path = `/locks/${theirs}-${ours}`;
    const acquire = (blocking: boolean) => kazoo.call('acquire', theirs, path, blocking);
    beforeAll(() => grove.client.create(path, null, { parents: true }));
    afterEach(() => kazoo.call('release'));

    test('kazoo waits until the Grove client releases the lock', async () => {
      await using hold = await grove[ours](path, { data: 'ours', naming: 'kazoo' });
      expect(await acquire(false)).toBe(false);
      expect(await kazoo.call('contenders')).toEqual(['ours']);
      const waiting = acquire(true);
      await contendersAt(path, 2);
      expect(await Promise.race([waiting, sleep(50, 'waiting')])).toBe('waiting');
      await hold.release();
      expect(await waiting).toBe(true);
    });

    test('the Grove client waits until kazoo releases the lock', async () => {
      expect(await acquire(true)).toBe(true);
      await expect(grove[ours](path, { timeoutMs: 0 })).rejects.toThrow(WaitTimeoutError);
      const waiting = grove[ours](path, () => 'ours');
      await kazoo.call('release');
      expect(await waiting).toBe('ours');
    });
  });

  test('kazoo and Grove readers share a read lock, regardless of which acquires it first', async () => {
    const first = await grove.readLock('/locks/shared', { naming: 'kazoo' });
    expect(await kazoo.call('acquire', 'ReadLock', '/locks/shared', false)).toBe(true);
    await first.release();
    expect(await grove.readLock('/locks/shared', () => 'ours', { timeoutMs: 0 })).toBe('ours');
    await kazoo.call('release');
  });

  test('kazoo and Grove share a counter', async () => {
    expect(await grove.counter('/count').add(3)).toBe(3);
    expect(await kazoo.call('add', '/count', 5)).toBe(8);
    expect(await grove.counter('/count').value()).toBe(8);
  });

  describe('queue', () => {
    /**
     * Waits for the leader's cleanup of empty container znodes, by creating three nested containers and waiting until they are deleted. By
     * then, the leader has also deleted any empty container that belongs to a queue.
     */
    async function reaping(): Promise<void> {
      for (const path of ['/reap', '/reap/a', '/reap/a/b', '/reap/a/b/c']) await grove.client.create(path, null, { container: true });
      await grove.client.delete('/reap/a/b/c');
      await until('empty containers are reaped', 10_000, async () => (await grove.client.exists('/reap')) === null);
    }

    async function expectKazooWorksAfterReaping(path: string): Promise<void> {
      await reaping();
      expect(await kazoo.call('put', path, 'from python')).toBeNull();
      expect(await kazoo.call('take', path)).toBe('from python');
    }

    test('kazoo can take items that Grove put in a queue, and vice versa', async () => {
      await grove.queue('/jobs').put('from here');
      expect(await kazoo.call('take', '/jobs')).toBe('from here');
      await expectKazooWorksAfterReaping('/jobs');
      await kazoo.call('put', '/jobs', 'from python');
      expect(await grove.queue('/jobs').take(({ text }) => text)).toBe('from python');
    });

    test('kazoo consumes an item that a Grove worker failed to process', async () => {
      await grove.queue('/failed').put('a');
      await expect(grove.queue('/failed').take(() => Promise.reject(new Error('planned')))).rejects.toThrow('planned');
      expect(await kazoo.call('size', '/failed')).toBe(1);
      expect(await kazoo.call('take', '/failed')).toBe('a');
    });

    test('a queue that a worker created under a container znode is not deleted by container cleanup', async () => {
      await grove.client.create('/parent', null, { container: true });
      await expect(grove.queue('/parent/a/q').take(() => undefined, { timeoutMs: 100 })).rejects.toThrow(WaitTimeoutError);
      expect(await kazoo.call('size', '/parent/a/q')).toBe(0);
      await expectKazooWorksAfterReaping('/parent/a/q');
    });
  });
});
