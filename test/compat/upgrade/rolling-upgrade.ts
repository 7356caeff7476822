import { connect } from '@grove/client';
import { missingWrites } from '../../cluster/acknowledged-writes';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { hold } from '../hold-call';
import { ReleasedFile, releasedProgram, type Release } from '../release';
import { ClientLoad } from './client-load';

const WRITES_BETWEEN = 50;
const WRITTEN_MS = 20_000;
const LOCK = { path: '/lock', id: 'held-through-the-upgrade', timeoutMs: 40_000 };

/** A cluster can be rolled back to the released version as long as its feature level has not been raised. */
export async function upgradeAndRollBack({ commit, hasRecipes }: Release): Promise<void> {
  const released = releasedProgram(commit, ReleasedFile.replica);
  await withCluster({ name: `upgrade-${commit}`, program: released }, async (cluster) => {
    const endpoints = cluster.endpoints();
    const unary = new UnaryClient(cluster.endpoint(1));
    await unary.create('/load');
    unary.close();
    const client = await connect({ endpoints, sessionTimeoutMs: 30_000 });
    await client.create('/session', new Uint8Array(0), { ephemeral: true });
    const held = hasRecipes ? await hold(cluster.endpoint(1), LOCK) : null;
    const load = new ClientLoad({ endpoints, closed: cluster.closed, root: '/load', clients: 3 });

    for (const program of [REPLICA_PROGRAM, released]) {
      for (const id of cluster.ids) {
        const end = await cluster.stopReplica(id);
        // Check the exit status only when stopping the current version (`program` is the version that starts next). During shutdown, the
        // released version may close its Raft log while a write is in progress and report an error. That error is harmless, because the
        // write was never acknowledged.
        if (program === released) expect(end).toEqual({ code: 0, signal: null });
        cluster.startReplica(id, program);
        await cluster.waitReady([id]);
        const before = load.acknowledged.size;
        await until('writes continue', WRITTEN_MS, () => load.acknowledged.size >= before + WRITES_BETWEEN);
        await client.setData('/session', Buffer.from(`${id} ${program}`));
        if (held === null) continue;
        const { token } = held;
        expect(await hold(cluster.endpoint(id), { ...LOCK, token })).toMatchObject({ state: 'HOLD_STATE_HELD', token });
      }
      await cluster.waitReady();
    }

    await load.stop();
    expect(load.failures).toEqual([]);
    expect((await client.exists('/session'))?.version).toBe(2 * cluster.ids.length);
    await client.close();
    await cluster.waitSameDigest();
    for (const endpoint of endpoints) expect(await missingWrites(endpoint, load.acknowledged)).toEqual([]);
  });
}
