import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { ErrorCode } from '@grove/wire';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { newDataDirectory } from '../../cluster/repository';
import { processUsage } from '../../cluster/server-process';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { refusals } from './plaintext-probes';

const onLinux = process.platform === 'linux' ? test : test.skip;

const childrenOf = (pid: number): number[] => (readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []).map(Number);
const allEnd = (pids: readonly number[], ms = 5_000) =>
  until('the workers exit', ms, () => pids.every((pid) => (processUsage(pid)?.residentBytes ?? 0) === 0));

onLinux(
  'a session outlives killed workers, and no worker outlives its replica (needs Linux)',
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

const readsByJson = async (cluster: GroveCluster, id: number): Promise<boolean> => {
  const call = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"path":"/"}', signal: cluster.closed };
  const response = await fetch(`http://${cluster.endpoint(id)}/grove.v1.CoordinationService/GetData`, call);
  return 'stat' in ((await response.json()) as object);
};

onLinux(
  'a hung worker is replaced, and the worker of a hung replica disconnects its clients (needs Linux)',
  async () => {
    await withCluster({ name: 'silent-workers', flags: { 'client-workers': 1 } }, async (cluster) => {
      const [hung, orphaned, healthy] = [childrenOf(cluster.pid(1)), childrenOf(cluster.pid(2)), childrenOf(cluster.pid(3))];
      expect([...hung, ...orphaned]).toHaveLength(2);
      for (const pid of hung) process.kill(pid, 'SIGSTOP');
      cluster.pause(2);
      await allEnd([...hung, ...orphaned], 30_000).finally(() => {
        for (const pid of hung) if ((processUsage(pid)?.residentBytes ?? 0) > 0) process.kill(pid, 'SIGKILL');
      });
      cluster.resume(2);
      for (const id of [1, 2]) await until(`replica ${id} has a new worker`, 20_000, () => readsByJson(cluster, id));
      expect(childrenOf(cluster.pid(3))).toEqual(healthy);
    });
  },
  90_000,
);

onLinux(
  'the connection limit applies across all workers, and the replica exits if a worker cannot be replaced (needs Linux)',
  async () => {
    const directory = newDataDirectory('worker-preload');
    const preload = join(directory, 'preload.js');
    writeFileSync(preload, '');
    const flags = { 'client-workers': 2, 'client-connections-max': 2 };
    await withCluster({ name: 'full-workers', replicas: 1, flags, nodeArgs: ['--require', preload] }, async (cluster) => {
      // Remove the preload script's directory, so that no new worker thread can start. Worker threads inherit the replica's `--require`
      // option, and fail if the script is missing.
      rmSync(directory, { recursive: true });
      const [host = '', port] = cluster.endpoint(1).split(':');
      const sockets = [1, 2].map(() => createConnection(Number(port), host).on('error', () => undefined));
      await Promise.all(sockets.map((socket) => once(socket, 'connect')));
      await expect(readsByJson(cluster, 1)).rejects.toThrow('fetch failed');
      expect(await refusals(cluster, 'client', 'too_many')).toBeGreaterThan(0);
      for (const socket of sockets) socket.destroy();
      await until('connections are accepted again', 20_000, () => readsByJson(cluster, 1));

      for (const pid of childrenOf(cluster.pid(1)).slice(1)) process.kill(pid, 'SIGKILL');
      await cluster.waitExit(1, 20_000);
      expect(cluster.readLog(1)).toContain('set --client-workers 0 to run without workers');
    });
  },
  90_000,
);
