import { connect, digestIdentity } from '@grove/typescript';
import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { missingWrites } from '../../cluster/acknowledged-writes';
import { grove } from '../../cluster/grove-command';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { hold } from '../hold-call';
import { LATEST_LEVEL, ReleasedFile, releasedProgram } from '../release';
import { ClientLoad } from './client-load';

const WRITES_BETWEEN = 50;
const WRITTEN_MS = 20_000;
const LOCK = { path: '/lock', id: 'held-through-the-upgrade', timeoutMs: 40_000 };

test('a rolling upgrade from the latest release, a rollback, and an upgrade with a raise, all under load, fail no request and lose no data', async () => {
  const released = releasedProgram(ReleasedFile.replica);
  const flags = { 'superuser-digest': digestIdentity('admin', 'secret').id };
  await withCluster({ name: 'rolling-upgrade', program: released, flags }, async (cluster) => {
    const endpoints = cluster.endpoints();
    const unary = new UnaryClient(cluster.endpoint(1));
    await unary.create('/load');
    unary.close();
    const client = await connect({ endpoints, sessionTimeoutMs: 30_000 });
    await client.create('/session', new Uint8Array(0), { ephemeral: true });
    const { token } = await hold(cluster.endpoint(1), LOCK);
    const load = new ClientLoad({ endpoints, closed: cluster.closed, root: '/load', sessionClients: 3, unaryClients: 3 });

    for (const program of [REPLICA_PROGRAM, released, REPLICA_PROGRAM]) {
      for (const id of cluster.ids) {
        expect(await cluster.stopReplica(id)).toEqual({ code: 0, signal: null });
        cluster.startReplica(id, program);
        await cluster.waitReady([id]);
        const before = load.acknowledged.size;
        await until('writes continue', WRITTEN_MS, () => load.acknowledged.size >= before + WRITES_BETWEEN);
        await client.setData('/session', Buffer.from(`${id} ${program}`));
        expect(await hold(cluster.endpoint(id), { ...LOCK, token })).toMatchObject({ state: 'HOLD_STATE_HELD', token });
      }
      await cluster.waitReady();
      for (const id of cluster.ids) expect((await cluster.status(id)).featureLevel).toBe(LATEST_LEVEL);
    }
    expect(await grove(endpoints, '--auth', 'digest:admin:secret', 'member', 'raise')).toMatchObject({ code: 0 });
    expect(await hold(cluster.endpoint(1), { ...LOCK, token })).toMatchObject({ state: 'HOLD_STATE_HELD', token });

    await load.stop();
    expect(load.failures).toEqual([]);
    expect((await client.exists('/session'))?.version).toBe(3 * cluster.ids.length);
    await client.close();
    await cluster.waitSameDigest();
    for (const id of cluster.ids) expect((await cluster.status(id)).featureLevel).toBe(FEATURE_LEVEL_NEWEST);
    for (const endpoint of endpoints) expect(await missingWrites(endpoint, load.acknowledged)).toEqual([]);
  });
}, 240_000);
