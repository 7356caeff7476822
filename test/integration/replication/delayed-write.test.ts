import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { REQUEST_ID_BYTES, REQUEST_ID_KEPT_MS } from '@grove/tree';
import { CallError, UnaryClient } from '../../cluster/unary-client';
import { pause, until } from '../../cluster/until';
import { withPartitionableCluster } from './partitionable-cluster';

const WAIT_MS = 30_000;
/** How long the caller waits for the isolated follower before it retries at the leader. */
const RETRY_AFTER_MS = 500;
const CLOCK_AHEAD = join(__dirname, 'clock-ahead.cjs');

const withNewId = (request: object): object => ({ ...request, call: { request_id: randomBytes(REQUEST_ID_BYTES) } });

/** Sends a write that has a request ID until it succeeds, and returns its zxid. */
async function write(client: UnaryClient, method: string, request: object): Promise<number> {
  const { zxid } = await until(`${method} succeeds`, WAIT_MS, () => client.call<{ zxid: number }>(method, request));
  return zxid;
}

test('a write that waits on an isolated follower is not applied again after its request ID is forgotten', async () => {
  const env = { GROVE_TEST_CLOCK_AHEAD_MS: '0' };
  await withPartitionableCluster({ name: 'delayed-write', nodeArgs: ['--require', CLOCK_AHEAD], env }, async (cluster, isolate) => {
    const leader = await cluster.leader();
    const isolated = leader === 1 ? 2 : 1;
    const majority = new UnaryClient(cluster.endpoint(leader));
    const minority = new UnaryClient(cluster.endpoint(isolated));
    try {
      await write(minority, 'Create', withNewId({ path: '/k' }));
      const heal = isolate(isolated);
      const first = withNewId({ path: '/k', data: Buffer.from('v1'), version: -1 });
      const delayed = minority.call<{ zxid: number }>('SetData', first, WAIT_MS).catch((error: unknown) => error);
      await pause(RETRY_AFTER_MS);
      const zxid = await write(majority, 'SetData', first);
      await write(majority, 'SetData', withNewId({ path: '/k', data: Buffer.from('v2'), version: -1 }));
      const canary = withNewId({ path: '/canary-', sequential: true });
      const canaryZxid = await write(majority, 'Create', canary);

      // Restart the majority with clocks that are ahead. It counts the difference as downtime, and forgets the request IDs.
      const others = cluster.ids.filter((id) => id !== isolated);
      await Promise.all(others.map((id) => cluster.kill(id)));
      env.GROVE_TEST_CLOCK_AHEAD_MS = String(2 * REQUEST_ID_KEPT_MS);
      for (const id of others) cluster.startReplica(id);
      await write(majority, 'Create', withNewId({ path: '/restarted' }));
      expect(await write(majority, 'Create', canary)).toBeGreaterThan(canaryZxid);

      heal();
      // A replica's writes are applied in the order in which it forwards them, so the delayed write cannot take effect after this one.
      // It has no request ID, because the replica is still too far behind to tell a new ID from a forgotten one.
      await write(minority, 'Create', { path: '/healed-', sequential: true });
      const { data, stat } = await minority.getData('/k');
      expect([data.toString(), stat.version]).toEqual(['v2', 2]);
      // The delayed attempt may return the original result or an unknown outcome, but must not claim that the write failed.
      const outcome = await delayed;
      expect(outcome).toMatchObject(outcome instanceof CallError ? { reason: 'OUTCOMEUNKNOWN' } : { zxid });
      await cluster.waitSameDigest();
    } finally {
      majority.close();
      minority.close();
    }
  });
}, 120_000);
