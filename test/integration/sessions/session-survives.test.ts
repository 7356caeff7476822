import { connect, type GroveClient } from '@grove/typescript';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const IN_FLIGHT = 50;
const SESSION_TIMEOUT_MS = 10_000;

describe('a TypeScript client session while each replica is killed once', () => {
  test('applies each write exactly once and in order, misses no recursive watch event, and keeps its ephemeral znodes', async () => {
    await withCluster({ name: 'session-survives' }, async (cluster) => {
      const clients: GroveClient[] = [];
      const lost: string[] = [];
      const open = async (): Promise<GroveClient> => {
        const client = await connect({ endpoints: cluster.endpoints(), sessionTimeoutMs: SESSION_TIMEOUT_MS });
        client.onState((state) => {
          if (state === 'EXPIRED') lost.push(`session ${client.sessionId}`);
        });
        clients.push(client);
        return client;
      };
      const writer = await open();
      const watcher = await open();
      await writer.create('/queue', Buffer.alloc(0));
      await watcher.sync();
      const events: string[] = [];
      await watcher.addWatch('/queue', (event) => events.push(`${event.type} ${event.path} ${event.zxid}`), { recursive: true });
      await watcher.create('/alive', Buffer.alloc(0), { ephemeral: true });

      // A sequential create that was applied twice would leave a gap in the returned sequence numbers.
      const created: string[] = [];
      let stopped = false;
      const lanes = Array.from({ length: IN_FLIGHT }, async () => {
        while (!stopped && !cluster.closed.aborted) {
          const { path, zxid } = await writer.create('/queue/n-', Buffer.from('x'), { sequential: true });
          created.push(`created ${path} ${zxid}`);
        }
      });
      const all = Promise.all(lanes);
      // This promise is awaited below. The empty handler prevents an unhandled rejection in the meantime.
      all.catch(() => undefined);

      for (const id of cluster.ids) {
        const before = created.length;
        await until('writes continue', 15_000, () => created.length > before + 200);
        await cluster.kill(id);
        const atKill = created.length;
        await until('writes continue without the killed replica', 15_000, () => created.length > atKill + 200);
        cluster.startReplica(id);
        await cluster.waitReady([id]);
      }
      stopped = true;
      await all;

      const numbers = created.map((line) => Number(/n-(\d{10}) /.exec(line)?.[1]));
      expect(numbers).toEqual(numbers.map((_, n) => n));
      await until('every event is received', 15_000, () => events.length >= created.length);
      expect(events).toEqual(created);
      expect(lost).toEqual([]);
      expect((await writer.exists('/alive', { consistency: 'linearizable' }))?.ownerSessionId).toBe(watcher.sessionId);
      for (const client of clients) await client.close();
      await until('the sessions are gone', 10_000, async () => (await cluster.status(1)).sessions === 0);
      await cluster.waitSameDigest();
    });
  }, 120_000);
});
