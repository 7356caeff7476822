/** Checks which recipes of Curator and kazoo can share a path with Grove's, as docs/guides/recipes.md describes. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { FatalProbeError, pause, until } from '../../cluster/until';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { pythonWith } from '../python-environment';
import { Driver, EVENTUALLY_MS, type Client, type Lock, type Pending } from './driver';
import { driverPrograms } from './driver-programs';

jest.setTimeout(120_000);

const PARTICIPANTS = join(repositoryRoot, 'test', 'clients', 'zookeeper');
/** How long a queued participant is observed in order to conclude that it waits. */
const WAITING_MS = 500;
/** Includes the start of a JVM on a busy machine. */
const RESPONSE_MS = 60_000;

const programs = driverPrograms();
const python = pythonWith(join(PARTICIPANTS, 'requirements.txt'));
const jars = fetchedZooKeeper();
const commands = {
  kazoo: 'missing' in python ? python : [python.python, join(PARTICIPANTS, 'kazoo_participant.py')],
  Curator: 'missing' in jars ? jars : ['java', '-cp', jars.classPath, join(PARTICIPANTS, 'java', 'curator-participant.java')],
};

/** A lock, permit or leadership that Curator or kazoo has requested. */
interface Participant {
  hasHeld(): boolean;
  held(): Promise<unknown>;
  release(): Promise<unknown>;
}

type Acquire = (recipe: string, path: string) => Participant;

let cluster: GroveCluster;
let lastPath = 0;

const newPath = (): string => `/shared-${++lastPath}`;

/** Starts a library's program, which runs until the cluster is closed. */
function startLibrary([file = '', ...args]: readonly string[]): Acquire {
  const child = spawn(file, [...args, cluster.zooKeeperEndpoints().join(',')], { stdio: ['pipe', 'pipe', 'inherit'] });
  cluster.closed.addEventListener('abort', () => child.kill('SIGKILL'));
  child.stdin.on('error', () => undefined);
  const lines = new Set<string>();
  createInterface({ input: child.stdout }).on('line', (line) => lines.add(line));
  let lastId = 0;
  return (recipe, path) => {
    const id = ++lastId;
    const reported = (state: string): Promise<unknown> =>
      until(`${recipe} reports "${state}"`, RESPONSE_MS, () => {
        if (child.exitCode !== null) throw new FatalProbeError(`${file} exited with code ${child.exitCode}`);
        return lines.has(`${state} ${id}`);
      });
    child.stdin.write(`acquire ${id} ${recipe} ${path}\n`);
    return {
      hasHeld: () => lines.has(`held ${id}`),
      held: () => reported('held'),
      release: () => {
        child.stdin.write(`release ${id}\n`);
        return reported('released');
      },
    };
  };
}

const libraries: Partial<Record<keyof typeof commands, Acquire>> = {};

/** Declares a test that needs a library. All tests share the library's process. */
function testWith(library: keyof typeof commands, name: string, body: (acquire: Acquire) => Promise<void>): void {
  const command = commands[library];
  if ('missing' in command) test.skip(`${name} (${command.missing})`, () => undefined);
  else test(name, () => body((libraries[library] ??= startLibrary(command))));
}

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'zookeeper-recipes', zooKeeper: true });
});

afterAll(() => cluster.close());

for (const program of programs) {
  describe(`the ${program.name} client`, () => {
    let driver: Driver;
    let client: Client;

    beforeAll(async () => {
      driver = new Driver(program);
      client = await driver.connect({ endpoints: cluster.endpoints() });
    });

    afterAll(() => driver.end());

    const elect = (path: string): Pending<Lock> => client.open('lock', { path, kind: 'leader', data: 'grove' });
    const children = async (path: string): Promise<string[]> =>
      [...(await client.call('getChildren', { path, linearizable: true })).children].sort();

    /** Waits until the path has `count` lock nodes, and then gives their owners time to take the lock by mistake. */
    async function queued(path: string, count: number): Promise<void> {
      await until(`${path} has ${count} children`, EVENTUALLY_MS, async () => (await children(path)).length === count);
      await pause(WAITING_MS);
    }

    /** Asserts that a request is refused, and that it leaves no lock node behind. */
    async function expectRefusal(path: string, cause: string, request: () => Promise<Lock>): Promise<void> {
      const before = await children(path);
      await expect(request()).rejects.toMatchObject({
        report: { name: 'BADARGUMENTS', message: expect.stringContaining(cause) as unknown },
      });
      await until('the lock node is gone', EVENTUALLY_MS, async () => (await children(path)).every((name) => before.includes(name)));
    }

    testWith('Curator', 'refuses elections and locks while the path has a LeaderLatch', async (acquire) => {
      const path = newPath();
      const latch = acquire('LeaderLatch', path);
      await latch.held();
      await expectRefusal(path, 'LeaderLatch', () => elect(path));
      for (const kind of ['exclusive', 'read', 'write'] as const) {
        await expectRefusal(path, 'LeaderLatch', () => client.open('lock', { path, kind }));
      }
      await latch.release();
      // Curator deletes the latch's znode in the background.
      await until('the latch is gone', EVENTUALLY_MS, async () => {
        const { stat } = await client.call('exists', { path, linearizable: true });
        return (stat?.numChildren ?? 0) === 0;
      });
      await (await elect(path)).ask('release');
    });

    testWith('Curator', 'keeps a later LeaderLatch waiting until all earlier candidates have resigned', async (acquire) => {
      const path = newPath();
      const leader = await elect(path);
      expect(leader.result.znode).toMatch(/-latch--lock-\d{10}$/);
      const candidate = elect(path);
      await queued(path, 2);
      const latch = acquire('LeaderLatch', path);
      await queued(path, 3);
      expect(latch.hasHeld()).toBe(false);
      await expectRefusal(path, 'LeaderLatch', () => elect(path));
      expect(await leader.ask('held')).toMatchObject({ held: true });

      await leader.ask('release');
      const successor = await candidate;
      await queued(path, 2);
      expect(latch.hasHeld()).toBe(false);
      await successor.ask('release');
      await latch.held();
      await latch.release();
    });

    for (const recipe of ['LeaderSelector', 'InterProcessMutex']) {
      testWith('Curator', `takes turns with ${recipe} in an election`, async (acquire) => {
        const path = newPath();
        const first = await elect(path);
        const second = acquire(recipe, path);
        await queued(path, 2);
        const third = elect(path);
        await queued(path, 3);
        expect([second.hasHeld(), driver.isPending(third)]).toEqual([false, true]);

        await first.ask('release');
        await second.held();
        await queued(path, 2);
        expect(driver.isPending(third)).toBe(true);
        await second.release();
        await (await third).ask('release');
      });
    }

    for (const [library, recipe] of [
      ['Curator', 'InterProcessSemaphoreV2'],
      ['kazoo', 'Semaphore'],
    ] as const) {
      testWith(library, `refuses a permit on the path of ${library}'s ${recipe}`, async (acquire) => {
        const path = newPath();
        const permit = acquire(recipe, path);
        await permit.held();
        await expectRefusal(path, 'semaphore of Curator or kazoo', () => client.open('lock', { path, kind: 'semaphore', permits: 2 }));
        await permit.release();
      });
    }
  });
}
