import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { withMeasuredReplica, type MeasuredReplica } from './measured-replica';
import { bearer, logIn, mirror, openSession, tokenWithGuids, waiting } from './retained-kinds';

const MIB = 1024 * 1024;
const CONTAINER_MIB = 512;
/** In a real container of this size, Node.js limits the heap to half of it. */
const CONTAINER = {
  nodeArgs: ['--require', join(repositoryRoot, 'test', 'cluster', 'container-size.cjs'), `--max-old-space-size=${CONTAINER_MIB / 2}`],
  env: { GROVE_TEST_CONTAINER_MIB: String(CONTAINER_MIB) },
};
const linuxTest = process.platform === 'linux' ? test : test.skip;

/** Calls `create` until it fails, at most `max` times. Returns the number of successes and the last error. */
async function untilRefused(max: number, create: (n: number) => Promise<unknown>): Promise<{ count: number; error: string }> {
  const result = { count: 0, error: '' };
  let next = 0;
  const lane = async (): Promise<void> => {
    for (; result.error === '' && next < max; result.count += 1) await create(next++);
  };
  await Promise.all(Array.from({ length: 20 }, () => lane().catch((error: unknown) => (result.error = String(error)))));
  return result;
}

const countedBytes = async (replica: MeasuredReplica): Promise<number> => (await replica.cluster.status(1)).memoryBytes;

linuxTest(
  'a replica of 512 MiB refuses large sessions, streams and waiters before its memory runs out, and still serves other clients',
  () =>
    withMeasuredReplica(CONTAINER, async (replica) => {
      const token = tokenWithGuids(0, 200);
      const renewing = await openSession(replica, { writes: [{ addAuth: { credential: bearer(token) } }] });
      const lock = waiting('/lock');
      const held = await replica.call('Hold', lock);

      const sessions = await untilRefused(4_500, (n) => logIn(replica, tokenWithGuids(n, 200)));
      expect(sessions.error).toContain('use tokens with fewer groups');
      expect(sessions.count).toBeGreaterThan(1_500);
      await expect(openSession(replica, { token })).rejects.toThrow('use tokens with fewer groups');
      await openSession(replica, { writes: [{ create: { path: '/small' } }] });
      await renewing([{ id: 2, sequence: 2, addAuth: { credential: bearer(tokenWithGuids(0, 200)) } }]);

      const connection = replica.connect();
      const withoutWaiters = await countedBytes(replica);
      const failures: unknown[] = [];
      const work = async (request: object): Promise<void> => {
        // A call returns after a minute without an item.
        for (;;) await replica.call('TakeItem', request, { token, connection });
      };
      for (let workers = 100; workers <= 2_000; workers += 100) {
        for (let n = 0; n < 100; n++) work(waiting('/queue')).catch((error: unknown) => failures.push(error));
        await until(
          'the workers have znodes',
          60_000,
          async () => failures.length > 0 || (await replica.cluster.status(1)).znodes > workers,
        );
        expect(failures).toEqual([]);
      }
      await until('the workers wait', 60_000, async () => (await countedBytes(replica)) > withoutWaiters + 2_000 * 7_000);
      expect(failures).toEqual([]);

      const mirrors = await untilRefused(10_000, (n) => mirror(replica, `/${n}`, { connection }));
      expect(mirrors.error).toContain('--watches-max-bytes');
      expect(mirrors.count).toBeGreaterThan(2_000);
      // A worker that is between two calls leaves room for another waiter.
      await until('a waiter is refused', 60_000, () => {
        replica.open('Hold', waiting('/lock'), { connection });
        return replica.ended.some((status) => status.includes('/Hold') && status.includes('--watches-max-bytes'));
      });
      // Calls that need not wait are served.
      expect((await replica.call('Hold', { ...lock, token: held.token })).token).toBe(held.token);
      expect((await replica.call('Hold', waiting('/free'))).token).toBeGreaterThan(0);
      expect(replica.residentBytes('VmHWM')).toBeLessThan(CONTAINER_MIB * MIB);

      connection.destroy();
      // The workers' sessions and znodes remain.
      await until('the charges are released', 60_000, async () => (await countedBytes(replica)) < withoutWaiters + 15 * MIB);
      await mirror(replica, '/');
    }),
  600_000,
);

linuxTest(
  'an idle replica returns the memory of deleted znodes to the operating system',
  () =>
    withMeasuredReplica({}, async (replica) => {
      // Values above 128 KiB have buffers of their own, and smaller ones share slabs.
      const sizes = [...Array<number>(70).fill(1_000_000), ...Array<number>(1_100).fill(64_000)];
      await replica.call('Create', { path: '/data' });
      for (const [n, bytes] of sizes.entries()) await replica.call('Create', { path: `/data/${n}`, data: Buffer.alloc(bytes, 1) });
      const fullBytes = replica.residentBytes('VmRSS');
      await replica.call('Delete', { path: '/data', subtree: true });
      await until(
        'the resident memory has shrunk by the deleted data',
        120_000,
        () => replica.residentBytes('VmRSS') < fullBytes - 140_000_000,
      );
      await replica.call('Create', { path: '/again', data: Buffer.alloc(64_000, 2) });
    }),
  600_000,
);
