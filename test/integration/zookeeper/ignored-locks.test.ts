/** Replays the requests of each library's recipe. test/clients/conformance/zookeeper-recipes.test.ts runs the libraries themselves. */
import { connect as connectTcp } from 'node:net';
import { CreateFlag } from '@grove/zookeeper-wire';
import { TestConnection } from '@grove/zookeeper-wire/dist/testing/test-connection';
import { grove } from '../../cluster/grove-command';
import { ignoredLockCount, ignoredLockFindings, ignoredLockLog } from '../../cluster/ignored-locks';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const UUID = '0123456789ab4def8123456789abcdef';
const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];

test('P12 reports the ZooKeeper clients that ignore a lock, and no others', () =>
  withCluster({ name: 'ignored-locks', replicas: 1, zooKeeper: true, flags: superuser.flags }, async (cluster) => {
    const socket = connectTcp(Number(cluster.zooKeeperEndpoints()[0]?.split(':')[1]), '127.0.0.1');
    cluster.closed.addEventListener('abort', () => socket.destroy());
    const client = new TestConnection((bytes) => socket.write(bytes));
    socket.on('data', (piece) => client.take(piece));
    socket.on('error', () => undefined);
    await client.connect();
    const send: TestConnection['request'] = async (request) => {
      const reply = await client.request(request);
      expect(reply?.error).toBe(0);
      return reply;
    };
    const create = (path: string, flags: number = CreateFlag.persistent): Promise<unknown> =>
      send({ type: 'create', path, data: null, acl: OPEN, flags });
    /** Creates a path with earlier lock nodes. They are persistent, so the replica does not observe them as attempts. */
    const occupy = async (path: string, ...prefixes: string[]): Promise<void> => {
      await create(path);
      for (const prefix of prefixes) await create(`${path}/${prefix}`, CreateFlag.persistentSequential);
    };
    const join = async (path: string, prefix: string, ...earlier: string[]): Promise<void> => {
      await occupy(path, ...earlier);
      await create(`${path}/${prefix}`, CreateFlag.ephemeralSequential);
      await send({ type: 'getChildren', path, watch: false });
    };
    const watch = (path: string): Promise<unknown> => send({ type: 'getData', path, watch: true });
    const remove = (path: string): Promise<unknown> => send({ type: 'delete', path, version: -1 });

    await join('/waits', `${UUID}__lock__`, '_c_x-lock-');
    await watch('/waits/_c_x-lock-0000000000');
    await join('/only-kazoo', `${UUID}__lock__`, 'x__lock__');
    await join('/readers', `${UUID}__rlock__`, '_c_x-__READ__');
    await occupy('/own-uuids', '_c_x-lock-');
    await create(`/own-uuids/${UUID}`, CreateFlag.ephemeral);

    await join('/brief-kazoo', `${UUID}__lock__`, '_c_x-lock-');
    await remove(`/brief-kazoo/${UUID}__lock__0000000001`);
    await join('/brief-mutex', '_c_y-lock-', '_c_x-__lock__');
    await remove('/brief-mutex/_c_y-lock-0000000001');
    await occupy('/kazoo-semaphore', '_c_x-lock-');
    await create('/kazoo-semaphore-__lock__');
    await create(`/kazoo-semaphore/${UUID}`, CreateFlag.ephemeral);
    await occupy('/leases', '_c_x-lock-');
    await create('/leases/leases');
    await create('/leases/leases/_c_y-lease-', CreateFlag.ephemeralSequential);
    await join('/skips', `${UUID}__lock__`, 'x__lock__', '_c_x-lock-');
    await watch('/skips/x__lock__0000000000');
    // Another thread of the same client queues behind this attempt.
    await watch(`/skips/${UUID}__lock__0000000002`);
    await join('/outlasts', `${UUID}__lock__`, '_c_x-lock-');
    await remove('/outlasts/_c_x-lock-0000000000');

    // The last attempt is reported last, so a false alarm would have been raised by then.
    const findings = (): Promise<string[]> => ignoredLockFindings(cluster, ...superuser.args);
    await until('the last path is reported', 20_000, async () => (await findings()).some((each) => each.endsWith('/outlasts')));
    expect(await findings()).toEqual([
      'note lock-possibly-ignored /brief-kazoo',
      ...['/brief-mutex', '/kazoo-semaphore', '/leases', '/outlasts', '/skips'].map((path) => `warning lock-ignored ${path}`),
    ]);
    expect([await ignoredLockCount(cluster, 'confirmed'), await ignoredLockCount(cluster, 'possible')]).toEqual([5, 1]);
    await until('the log is written', 20_000, () => ignoredLockLog(cluster).length >= 5);
    expect(ignoredLockLog(cluster)).toMatchObject([
      { level: 'info', path: '/brief-kazoo' },
      ...['/brief-mutex', '/kazoo-semaphore', '/leases'].map((path) => ({ level: 'warn', path })),
      {
        level: 'warn',
        path: '/skips',
        cause: expect.stringContaining('kazoo') as string,
        remedy: expect.stringContaining('naming') as string,
      },
    ]);

    const anonymous = await grove(cluster.endpoints(), 'check');
    expect(anonymous.err).toContain('superuser');
    expect(anonymous.out + anonymous.err).not.toContain('/skips');

    for (let index = 10; index < 30; index += 1) {
      await join(`/many-${index}`, '_c_y-lock-', '_c_x-__lock__');
      await remove(`/many-${index}/_c_y-lock-0000000001`);
    }
    expect((await findings()).slice(1)).toEqual(Array.from({ length: 10 }, (_, index) => `warning lock-ignored /many-${20 + index}`));
  }));
