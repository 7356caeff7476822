/** Checks who excludes whom among Grove, Curator, kazoo and go-zookeeper, against the table in docs/guides/sharing-locks.md. */
import { GroveCluster } from '../../cluster/grove-cluster';
import { pause, until } from '../../cluster/until';
import { participantCommands, startLibrary, type Acquire, type Library } from '../zookeeper/participants';
import { sharingRows } from '../zookeeper/sharing-table';
import { Driver, EVENTUALLY_MS, type Client, type Lock, type Pending } from './driver';
import { driverPrograms } from './driver-programs';

jest.setTimeout(120_000);

/** How long a queued participant is observed in order to conclude that it waits. */
const WAITING_MS = 500;

const KAZOO_NAMED = 'Lock, election or write lock with kazoo naming';
/** Grove's side of each cell. */
const HOLDERS = [
  { column: 'Lock', request: { kind: 'exclusive' } },
  { column: 'Election', request: { kind: 'leader' } },
  { column: 'Write lock', request: { kind: 'write' } },
  { column: 'Read lock', request: { kind: 'read' } },
  { column: 'Semaphore', request: { kind: 'semaphore', permits: 1 } },
  { column: KAZOO_NAMED, request: { kind: 'exclusive', naming: 'kazoo' } },
  { column: KAZOO_NAMED, request: { kind: 'leader', naming: 'kazoo' } },
  { column: KAZOO_NAMED, request: { kind: 'write', naming: 'kazoo' } },
  { column: 'Read lock with kazoo naming', request: { kind: 'read', naming: 'kazoo' } },
] as const;

const programs = driverPrograms();
const commands = participantCommands();

let cluster: GroveCluster;
let lastPath = 0;

const newPath = (): string => `/shared-${++lastPath}`;

const libraries: Partial<Record<Library, Acquire>> = {};

/** Declares a test that needs a library. All tests share the library's process. */
function testWith(library: Library, name: string, body: (acquire: Acquire) => Promise<void>): void {
  const command = commands[library];
  if ('missing' in command) test.skip(`${name} (${command.missing})`, () => undefined);
  else test(name, () => body((libraries[library] ??= startLibrary(cluster, command))));
}

beforeAll(async () => {
  // With several replicas, an election on a busy machine would make Curator give up its leaderships.
  cluster = await GroveCluster.start({ name: 'zookeeper-recipes', replicas: 1, zooKeeper: true });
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
      (await client.call('getChildren', { path, linearizable: true })).children.toSorted();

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

    testWith('Curator', 'refuses an election only while the path has a LeaderLatch', async (acquire) => {
      const path = newPath();
      const latch = acquire('LeaderLatch', path);
      await latch.held();
      await expectRefusal(path, 'LeaderLatch', () => elect(path));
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

    for (const { library, recipe, cells } of sharingRows()) {
      const name = `${library}'s ${recipe}`;
      const isSemaphore = recipe.includes('Semaphore');
      const newCases = (): { path: string; cell: string; request: (typeof HOLDERS)[number]['request'] }[] =>
        HOLDERS.map(({ column, request }) => ({ path: newPath(), cell: cells[column] ?? '', request }));

      testWith(library, `P12 ${name} arrives after Grove`, async (acquire) => {
        const cases = await Promise.all(
          newCases().map(async ({ path, cell, request }) => {
            // kazoo's Semaphore raises AttributeError if its path has null data.
            if (isSemaphore) await client.call('create', { path, data: '' });
            const lock = await client.open('lock', { path, ...request });
            const other = acquire(recipe, path);
            if (cell === 'shares') await other.held();
            else if (cell === 'refused')
              await until(`${name} has been refused on ${path}`, 60_000, () => other.wasRefused() || other.hasHeld());
            else await until(`${name} has joined ${path}`, 60_000, async () => (await children(path)).length === 2);
            return { path, cell, request, lock, other };
          }),
        );
        await pause(WAITING_MS);
        const outcomes = cases.map(({ request, other }) => [
          request,
          other.hasHeld() ? 'shares' : other.wasRefused() ? 'refused' : 'waits',
        ]);
        expect(outcomes).toEqual(cases.map(({ request, cell }) => [request, cell]));

        await Promise.all(
          cases.map(async ({ path, cell, lock, other }) => {
            expect(await lock.ask('held')).toMatchObject({ held: true });
            if (cell === 'refused') {
              const nodes = (await children(path)).filter((child) => child !== 'leases' && child !== 'locks');
              expect(nodes).toHaveLength(1);
              if (recipe.startsWith('InterProcessSemaphore')) expect(await children(`${path}/leases`).catch(() => [])).toEqual([]);
            }
            await lock.ask('release');
            if (cell === 'waits') await other.held();
            if (cell !== 'refused') await other.release();
          }),
        );
      });

      testWith(library, `P12 Grove arrives after ${name}`, async (acquire) => {
        await Promise.all(
          newCases().map(async ({ path, cell, request }) => {
            // kazoo's Semaphore does not record its permits in a path that already exists.
            await client.call('create', { path, data: '' });
            const other = acquire(recipe, path);
            await other.held();
            const open = (): Pending<Lock> => client.open('lock', { path, ...request });
            if (cells['Grove arrives second'] === 'refuses') {
              await expectRefusal(path, isSemaphore && request.kind === 'semaphore' ? library : recipe, open);
              await other.release();
              return;
            }
            const lock = open();
            if (cell === 'shares') await lock;
            else {
              await queued(path, 2);
              expect([request, driver.isPending(lock) ? 'waits' : 'holds']).toEqual([request, cells['Grove arrives second']]);
            }
            await other.release();
            await (await lock).ask('release');
          }),
        );
      });
    }
  });
}
