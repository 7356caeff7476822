import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { repositoryRoot, RUN_SOURCES } from '../../cluster/repository';
import { ServerProcess } from '../../cluster/server-process';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import type { LoadReport } from './saturating-clients';

const CLIENTS_PROGRAM = join(repositoryRoot, 'test', 'integration', 'server', 'saturating-clients.ts');
const LOAD_SECONDS = 75;
const KILL_AFTER_MS = 30_000;
const CONTAINER_MIB = 1024;
/** Node.js derives this heap limit from the container's size. */
const NODE_ARGS = ['--max-heap-size=515', '--require', join(repositoryRoot, 'test', 'cluster', 'container-size.cjs')];

(process.platform === 'linux' ? test : test.skip)(
  'no replica or client crashes while 1,000 clients keep 100 writes in flight each, and the leader is killed (needs Linux)',
  async () => {
    const env = { GROVE_TEST_CONTAINER_MIB: String(CONTAINER_MIB) };
    await withCluster({ name: 'saturating-load', nodeArgs: NODE_ARGS, env }, async (cluster) => {
      const logFile = join(cluster.directory, 'clients.log');
      const args = [...RUN_SOURCES, CLIENTS_PROGRAM, String(LOAD_SECONDS), ...cluster.endpoints()];
      const clients = new ServerProcess({ name: 'the clients', file: process.execPath, args, logFile });
      await until('the load begins', 60_000, () => clients.logTail() === 'started');
      await pause(KILL_AFTER_MS);
      const leader = await cluster.leader();
      await cluster.kill(leader);
      cluster.startReplica(leader);
      if ((await clients.ended).code !== 0) throw new Error(clients.unexpectedExit ?? '');

      await cluster.waitReady(cluster.ids);
      await cluster.waitSameDigest();
      const { acknowledged, failures } = JSON.parse(clients.logTail(1)) as LoadReport;
      const client = await connect({ endpoints: cluster.endpoints() });
      const versions = await Promise.all(
        Object.keys(acknowledged).map(async (path) => [path, (await client.getData(path, { consistency: 'linearizable' })).stat.version]),
      ).finally(() => client.close());
      const peaks = cluster.pids.map((pid) => /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]).map(Number);
      const writes = Object.values(acknowledged).reduce((sum, count) => sum + count);
      console.log(`${writes} writes, peaks ${peaks.map((kib) => Math.round(kib / 1024)).join(', ')} MiB`);
      expect(failures).toEqual({});
      expect(versions).toHaveLength(1_000);
      expect(Object.fromEntries(versions)).toEqual(acknowledged);
      expect(Math.max(...peaks) / 1024).toBeLessThan(CONTAINER_MIB);
    });
  },
  300_000,
);
