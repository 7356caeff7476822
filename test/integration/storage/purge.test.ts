import { randomBytes } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { connect, historyInfo } from '@grove/typescript';
import { ErrorCode } from '@grove/wire';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const WAIT_MS = 30_000;
/** Compression can split a random marker, but leaves some of its pieces of this length intact. */
const PIECE_BYTES = 12;

function contentOf(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    // The replica may have deleted the file since it was listed.
    if (['EISDIR', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) return Buffer.alloc(0);
    throw error;
  }
}

function filesWith(cluster: GroveCluster, id: number, markers: readonly Buffer[]): string[] {
  const pieces = markers.flatMap((marker) => [0, 1, 2, 3].map((n) => marker.subarray(n * PIECE_BYTES, (n + 1) * PIECE_BYTES)));
  const directory = cluster.dataDirectory(id);
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => {
    const content = contentOf(join(directory, name));
    return pieces.some((piece) => content.includes(piece));
  });
}

test('a purge removes deleted data from every file of every replica, while writes continue', async () => {
  await withCluster({ name: 'purge', flags: { 'snapshot-every-entries': 50 } }, async (cluster) => {
    const absent = await cluster.follower();
    const client = await connect({ endpoints: cluster.endpoints(cluster.ids.filter((id) => id !== absent)), sessionTimeoutMs: 40_000 });
    try {
      const name = randomBytes(2 * PIECE_BYTES).toString('hex');
      const [deleted, overwritten] = [randomBytes(4 * PIECE_BYTES), randomBytes(4 * PIECE_BYTES)];
      const markers = [Buffer.from(name), deleted, overwritten];
      await client.create(`/${name}`, deleted);
      await client.create('/kept', overwritten);
      await client.create('/counter', '');
      for (let n = 0; n < 60; n++) await client.setData('/counter', `${n}`);
      await until('a snapshot is written', WAIT_MS, () => filesWith(cluster, absent, markers).some((file) => file.startsWith('snapshots')));
      // A restart turns the write-ahead logs into tables.
      await cluster.stopReplica(absent);
      cluster.startReplica(absent);
      await cluster.waitReady();
      await client.delete(`/${name}`);
      const { zxid: before } = await client.setData('/kept', 'new');
      await cluster.kill(absent);
      for (const pattern of [/^snapshots\/\d+\.sst$/, /^log\/\d+\.sst$/, /^history\/log\//])
        expect(filesWith(cluster, absent, markers)).toContainEqual(expect.stringMatching(pattern));

      const purge = { zxid: 0, writes: 0 };
      const write = async (): Promise<void> => {
        for (; purge.zxid === 0; purge.writes++) await client.setData('/counter', 'during');
      };
      await Promise.all([client.history.purge().then(({ zxid }) => (purge.zxid = zxid)), write()]);
      expect(purge.writes).toBeGreaterThan(1);

      cluster.startReplica(absent);
      await until('the restarted replica begins its purge', WAIT_MS, () => cluster.readLog(absent).includes('purging the history'));
      await cluster.kill(absent);
      cluster.startReplica(absent);
      await cluster.waitReady();
      for (const id of cluster.ids) {
        await until(`replica ${id} has purged, and records again`, WAIT_MS, async () => {
          const { purgedZxid, ranges } = await historyInfo(cluster.endpoint(id));
          return purgedZxid === purge.zxid && ranges.length > 0;
        });
        expect({ id, files: filesWith(cluster, id, markers) }).toEqual({ id, files: [] });
      }

      await expect(client.history.getData('/kept', before)).rejects.toMatchObject({ code: ErrorCode.COMPACTED });
      const { zxid } = await client.setData('/kept', 'after the purge');
      await client.setData('/kept', 'latest');
      expect(Buffer.from((await client.history.getData('/kept', zxid)).data).toString()).toBe('after the purge');
      await cluster.waitSameDigest();
    } finally {
      await client.close(0);
    }
  });
}, 120_000);
