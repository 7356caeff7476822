/** Workers in every library, in Rust on generated stubs and in kazoo on the ZooKeeper port share one queue. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { pause, until } from '../../cluster/until';
import { Driver, type Client } from '../conformance/driver';
import { driverPrograms, type DriverProgram } from '../conformance/driver-programs';
import { pythonWith } from '../python-environment';
import { RunningProgram } from './failover-programs';
import { killAndFreeze } from './replica-faults';
import { buildRustExample, hasRust, startRustExample, storedResults } from './rust-example';

const ZOOKEEPER_CLIENTS = join(repositoryRoot, 'test', 'clients', 'zookeeper');
const ROOT = '/service';
const path = `${ROOT}/jobs`;
const WAIT_MS = 60_000;
/** The time that every worker spends on an item. */
const WORK_MS = 100;
/** More waiting items than workers, so that the fastest workers cannot take all of them. */
const BACKLOG = 20;

const programs = driverPrograms();
const kazoo = pythonWith(join(ZOOKEEPER_CLIENTS, 'requirements.txt'));

/** Takes items until the driver exits, and records each one before it is completed. */
async function work(client: Client, handled: string[]): Promise<never> {
  for (;;) {
    const item = await client.open('queueTake', { path });
    await pause(WORK_MS);
    handled.push(item.result.data);
    await item.ask('release');
  }
}

(hasRust && 'python' in kazoo && programs.length > 0 ? test : test.skip)(
  'every kind of worker gets items, and none is lost while replicas and a worker fail (needs Rust and kazoo)',
  async () => {
    if ('missing' in kazoo) throw new Error(kazoo.missing);
    buildRustExample();
    const cluster = await GroveCluster.start({ name: 'mixed-queue', zooKeeper: true });
    const admin = await connect({ endpoints: cluster.endpoints() });
    const start = (program: DriverProgram, options = {}): Promise<Client> => {
      const driver = new Driver(program, [], WAIT_MS);
      cluster.closed.addEventListener('abort', () => driver.signal('SIGKILL'));
      return driver.connect({ endpoints: cluster.endpoints(), ...options });
    };
    let keepData = true;
    try {
      await admin.put(`${ROOT}/config/greeting`, 'Hello', { parents: true });
      const [victim, ...clients] = await Promise.all([
        start(programs[0] as DriverProgram, { sessionTimeoutMs: 4_000 }),
        ...programs.map((program) => start(program)),
      ]);
      const items = ['abandoned'];
      await victim.call('queuePut', { path, data: 'abandoned' });
      await victim.open('queueTake', { path });

      const rust = startRustExample(cluster, null, ROOT);
      const child = spawn(kazoo.python, [join(ZOOKEEPER_CLIENTS, 'kazoo_queue_worker.py'), cluster.zooKeeperEndpoints().join(','), path]);
      const kazooWorker = new RunningProgram('kazoo', child);
      cluster.closed.addEventListener('abort', () => kazooWorker.kill());
      const libraries = clients.map((client) => ({ client, handled: [] as string[] }));
      const handledBy = (): Record<string, readonly string[]> => ({
        ...Object.fromEntries(libraries.map(({ client, handled }) => [client.driver.name, handled])),
        rust: rust.detailsOf('completed'),
        kazoo: kazooWorker.detailsOf('handled'),
      });
      const unhandled = (): string[] => {
        const handled = new Set(Object.values(handledBy()).flat());
        return items.filter((item) => !handled.has(item));
      };

      const stopping = new AbortController();
      const produce = async (client: Client): Promise<void> => {
        while (!stopping.signal.aborted) {
          await until('the queue has room', WAIT_MS, () => unhandled().length < BACKLOG);
          const data = `item-${items.length}`;
          items.push(data);
          await client.call('queuePut', { path, data });
        }
      };
      const everyWorkerGetsItems = async (): Promise<void> => {
        const targets = Object.entries(handledBy()).map(([name, { length }]) => ({ name, count: length + 2 }));
        for (const { name, count } of targets)
          await until(`${name} handles more items`, WAIT_MS, () => (handledBy()[name]?.length ?? 0) >= count);
      };
      const faults = async (): Promise<void> => {
        await everyWorkerGetsItems();
        victim.driver.signal('SIGKILL');
        await killAndFreeze(cluster, everyWorkerGetsItems);
      };
      const run = async (): Promise<void> => {
        await Promise.all([...clients.map(produce), faults().finally(() => stopping.abort())]);
        await until('the queue is empty', WAIT_MS, async () => {
          const { children } = await admin.getChildren(`${path}/entries`, { consistency: 'linearizable' });
          return children.length === 0;
        });
      };
      await Promise.race([run(), ...libraries.map(({ client, handled }) => work(client, handled))]).finally(() => stopping.abort());

      const results = await storedResults(admin, ROOT);
      await until('every item is reported', WAIT_MS, () => {
        expect(unhandled()).toEqual([]);
        return rust.timesOf('completed').length >= results.length;
      });
      expect(results).toEqual([...new Set(rust.detailsOf('completed'))].map((item) => `Hello ${item}`).sort());
      keepData = false;
    } finally {
      await admin.close();
      await cluster.close({ keepData });
    }
  },
  600_000,
);
