import { readFileSync } from 'node:fs';
import { connect } from '@grove/client';
import { ErrorCode } from '@grove/wire';
import { processUsage } from '../cluster/server-process';
import { until } from '../cluster/until';
import { withCluster } from '../cluster/with-cluster';

const onLinux = process.platform === 'linux' ? test : test.skip;

const childrenOf = (pid: number): number[] => (readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []).map(Number);
const allEnd = (pids: readonly number[]) =>
  until('the workers end', 5_000, () => pids.every((pid) => (processUsage(pid)?.residentBytes ?? 0) === 0));

onLinux(
  'a session outlives killed workers, and no worker outlives its replica',
  async () => {
    await withCluster({ name: 'client-workers', replicas: 1, flags: { 'client-workers': 2 } }, async (cluster) => {
      const client = await connect({ endpoints: cluster.endpoints() });
      cluster.closed.addEventListener('abort', () => void client.close().catch(() => undefined));
      const large = Buffer.alloc(900_000, 'abcdefg');
      await client.create('/large', large);
      const first = childrenOf(cluster.pid(1));
      expect(first).toHaveLength(2);

      const writes = Array.from({ length: 500 }, () => client.setData('/', 'x'));
      await writes[0];
      for (const pid of first) process.kill(pid, 'SIGKILL');
      expect((await Promise.all(writes)).map(({ stat }) => stat.version)).toEqual(writes.map((_, n) => n + 1));
      expect(large.equals((await client.getData('/large')).data)).toBe(true);
      await expect(client.getData('/none')).rejects.toMatchObject({ code: ErrorCode.NONODE });
      await client.close();

      const second = childrenOf(cluster.pid(1));
      expect(second.filter((pid) => !first.includes(pid))).toHaveLength(2);
      expect(await cluster.stopReplica(1)).toEqual({ code: 0, signal: null });
      await allEnd(second);

      cluster.startReplica(1);
      await cluster.waitReady();
      const third = childrenOf(cluster.pid(1));
      await cluster.kill(1);
      await allEnd(third);
    });
  },
  60_000,
);
