import { rmSync } from 'node:fs';
import { connect, historyInfo, watchStream, type WatchEvent } from '@grove/typescript';
import { FaultProxy } from '../../cluster/fault-proxy';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const WAIT_MS = 30_000;
/** About 60 changes of this path fill an in-memory history of 64 KiB. */
const PATH = '/watched'.padEnd(1_000, 'x');
const WRITES = 200;
const VALUES = { withData: true, withPreviousData: true };
const flags = { 'snapshot-every-entries': 50, 'log-keep-entries': 10 };

const text = (data: Uint8Array | undefined): string => Buffer.from(data ?? []).toString();
const lineOf = ({ zxid, data, previousData }: Partial<WatchEvent>): string => `${zxid} ${text(previousData)}>${text(data)}`;

test.each([
  ['its cursor', 65_536],
  ['the values that the snapshot lacks', 2 ** 24],
])(
  'P7 a watch resumes at a replica with a new disk while another replica retains %s',
  async (_, historyMaxBytes) => {
    await withCluster({ name: 'new-disk', flags: { ...flags, 'history-max-bytes': historyMaxBytes } }, async (cluster) => {
      const replaced = await cluster.follower();
      const endpoint = cluster.endpoint(replaced);
      const others = cluster.ids.filter((id) => id !== replaced);
      const proxy = await FaultProxy.start(endpoint);
      const writer = await connect({ endpoints: cluster.endpoints(others), sessionTimeoutMs: 40_000 });
      const watcher = await connect({ endpoints: [proxy.endpoint], sessionTimeoutMs: 40_000 });
      try {
        await writer.create(PATH, '0');
        const { cursor: startCursor, zxid } = await writer.getSubtree(PATH);
        const bySession: string[] = [];
        await watcher.sync();
        await watcher.addWatch(PATH, (event) => bySession.push(lineOf(event)), {
          ...VALUES,
          onLost: ({ name }) => void bySession.push(name),
        });
        proxy.refuse(true);
        await cluster.kill(replaced);
        const expected: string[] = [];
        for (let value = 1; value <= WRITES; value++)
          expected.push(`${(await writer.setData(PATH, String(value))).zxid} ${value - 1}>${value}`);
        rmSync(cluster.dataDirectory(replaced), { recursive: true });
        cluster.startReplica(replaced);
        await cluster.waitReady();
        await until('the new disk has a history', WAIT_MS, async () => (await historyInfo(endpoint)).ranges.length > 0);
        expect((await historyInfo(endpoint)).ranges[0]?.first.zxid).toBeGreaterThan(zxid);

        const byStream: string[] = [];
        for await (const event of watchStream(PATH, { endpoints: [endpoint], startCursor, ...VALUES }))
          if (byStream.push(lineOf(event)) === WRITES) break;
        proxy.refuse(false);
        await watcher.sync();
        expect({ byStream, bySession }).toEqual({ byStream: expected, bySession: expected });

        await writer.history.purge();
        for (const id of cluster.ids)
          await until('the purge is complete', WAIT_MS, async () => (await historyInfo(cluster.endpoint(id))).purgedZxid > 0);
        await expect(watchStream(PATH, { endpoints: [endpoint], startCursor }).next()).rejects.toMatchObject({ name: 'COMPACTED' });
      } finally {
        await Promise.all([writer.close(0), watcher.close(0)]);
        await proxy.close();
      }
    });
  },
  120_000,
);
