/** What the TypeScript recipes share with kazoo, apart from the locks of test/clients/conformance/zookeeper-recipes.test.ts. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { pythonWith } from '../../clients/python-environment';
import { repositoryRoot } from '../../cluster/repository';

const found = pythonWith(join(repositoryRoot, 'test', 'clients', 'zookeeper', 'requirements.txt'));
const python = 'python' in found ? found.python : '';
if ('missing' in found) process.stderr.write(`left out: kazoo compatibility tests; ${found.missing}\n`);

jest.setTimeout(30_000);

('missing' in found ? describe.skip : describe)('compatibility with kazoo (needs Python and kazoo)', () => {
  let replica: LocalCluster;
  let grove: Recipes;

  beforeAll(async () => {
    replica = await startReplica({ zooKeeper: true });
    grove = await connectRecipes({ endpoints: replica.endpoints });
  }, 60_000);

  afterAll(async () => {
    await grove.close();
    await replica.stop();
  });

  /** Runs Python statements in which `zk` is a connected client. Returns their output. */
  async function kazoo(statements: string): Promise<string> {
    const script = `from kazoo.client import KazooClient; zk = KazooClient('${replica.zooKeeper}'); zk.start(); ${statements}; zk.stop()`;
    return (await promisify(execFile)(python, ['-c', script])).stdout.trim();
  }

  test("kazoo lists a holder with kazoo's naming as a contender", async () => {
    await using hold = await grove.lock('/lock', { data: 'ours', naming: 'kazoo' });
    expect(await kazoo(`print(zk.Lock('${hold.path}').contenders())`)).toBe("['ours']");
  });

  test('kazoo and Grove share a counter', async () => {
    await grove.counter('/count').add(3);
    expect(await kazoo("count = zk.Counter('/count'); count += 5; print(count.value)")).toBe('8');
    expect(await grove.counter('/count').value()).toBe(8);
  });

  test('kazoo consumes an item that a Grove worker failed to process, and Grove takes an item from kazoo', async () => {
    const queue = grove.queue('/jobs');
    await queue.put('ours');
    await expect(queue.take(() => Promise.reject(new Error('planned')))).rejects.toThrow('planned');
    const output = await kazoo("jobs = zk.LockingQueue('/jobs'); print(len(jobs), jobs.get(10), jobs.consume()); jobs.put(b'theirs', 7)");
    expect(output).toBe("1 b'ours' True");
    expect(await queue.take(({ text }) => text)).toBe('theirs');
  });
});
