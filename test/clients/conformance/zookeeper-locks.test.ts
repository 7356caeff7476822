import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { repositoryRoot } from '../../cluster/repository';
import { pause } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { pythonWith } from '../python-environment';
import { Driver } from './driver';
import { driverPrograms } from './driver-programs';
import { FencedResource } from './fenced-resource';

const WORKERS = join(repositoryRoot, 'test', 'clients', 'zookeeper');
const LOCK = '/lock';
/** The number of turns that every participant must have had. */
const TURNS = 20;
const WORK_MS = 5;

const programs = driverPrograms();
const python = pythonWith(join(WORKERS, 'requirements.txt'));
const jars = fetchedZooKeeper();
const libraries = {
  kazoo: 'missing' in python ? python : [python.python, join(WORKERS, 'kazoo_worker.py')],
  Curator: 'missing' in jars ? jars : ['java', '-cp', jars.classPath, join(WORKERS, 'java', 'curator-worker.java')],
};

for (const [library, command] of Object.entries(libraries)) {
  if ('missing' in command) test.skip(`all clients share a lock with ${library} (${command.missing})`, () => undefined);
  else test(`all clients share a lock with ${library}`, () => shareLock(library, command), 120_000);
}

function shareLock(library: string, [file = '', ...args]: readonly string[]): Promise<void> {
  return withCluster({ name: 'zookeeper-locks', zooKeeper: true }, async (cluster) => {
    const resource = new FencedResource();
    const turns = new Map([library, ...programs.map(({ name }) => name)].map((name) => [name, 0]));
    const isFinished = (): boolean => Math.min(...turns.values()) >= TURNS;
    const work = async (name: string, token: number): Promise<void> => {
      resource.granted(token);
      await pause(WORK_MS);
      expect({ name, token }).toEqual({ name, token: resource.grants.at(-1) });
      turns.set(name, (turns.get(name) ?? 0) + 1);
    };
    const runDriver = async (driver: Driver): Promise<void> => {
      cluster.closed.addEventListener('abort', () => driver.signal('SIGKILL'));
      const client = await driver.connect({ endpoints: cluster.endpoints() });
      while (!isFinished()) {
        const lock = await client.open('lock', { path: LOCK });
        await work(driver.name, lock.result.token);
        await lock.ask('release');
      }
    };
    const runLibrary = async (): Promise<void> => {
      const child = spawn(file, [...args, cluster.zooKeeperEndpoints().join(','), LOCK], { stdio: ['pipe', 'pipe', 'inherit'] });
      cluster.closed.addEventListener('abort', () => child.kill('SIGKILL'));
      const exited = once(child, 'exit');
      for await (const token of createInterface({ input: child.stdout })) {
        await work(library, Number(token));
        child.stdin.write(isFinished() ? 'stop\n' : 'again\n');
      }
      expect(await exited).toEqual([0, null]);
    };
    await Promise.all([runLibrary(), ...programs.map((program) => runDriver(new Driver(program)))]);
    expect(resource.grantsOutOfOrder).toEqual([]);
  });
}
