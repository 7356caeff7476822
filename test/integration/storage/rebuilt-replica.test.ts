import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import { missingWrites } from '../../cluster/acknowledged-writes';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { REPLICA_MODULES } from '../../cluster/replica-program';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const PRELOAD = join(repositoryRoot, 'test', 'integration', 'storage', 'planted-difference.cjs');
/** The number of writes. It exceeds the interval at which replicas compute and compare state checksums. */
const WRITES = 1_100;
const WRITES_WITHOUT = 100;
const NOTICED_MS = 20_000;

const plantFile = (dataDir: string): string => `${dataDir}.plant`;

async function injectDivergence(cluster: GroveCluster, id: number): Promise<void> {
  const file = plantFile(cluster.dataDirectory(id));
  writeFileSync(file, '');
  await until('the divergence is injected', NOTICED_MS, () => !existsSync(file));
}

/** Issues all writes concurrently. */
async function write(client: GroveClient, prefix: string, count: number, acknowledged: Map<string, string>): Promise<void> {
  await Promise.all(
    Array.from({ length: count }, async (_, n) => {
      const path = `${prefix}${n}`;
      await client.create(path, Buffer.from(path));
      acknowledged.set(path, path);
    }),
  );
}

test('P11 a diverged follower or leader exits and is rebuilt on restart without data loss; the leader first transfers leadership', async () => {
  await withCluster(
    {
      name: 'rebuilt',
      program: REPLICA_MODULES,
      nodeArgs: ['--require', PRELOAD],
      envOf: (dataDir) => ({ GROVE_TEST_PLANT: plantFile(dataDir) }),
    },
    async (cluster) => {
      const acknowledged = new Map<string, string>();
      for (const role of ['follower', 'leader'] as const) {
        const leader = await cluster.leader();
        const wrong = role === 'leader' ? leader : await cluster.follower();
        const others = cluster.ids.filter((id) => id !== wrong);
        const client = await connect({ endpoints: cluster.endpoints(others) });
        await injectDivergence(cluster, wrong);
        await write(client, `/${role}-`, WRITES, acknowledged);
        await cluster.waitExit(wrong, NOTICED_MS);
        expect(readFileSync(cluster.logFile(wrong), 'utf8')).toContain('state diverged from the majority');
        // The other replicas keep serving, and none of them is reported as diverged.
        const next = await cluster.leader();
        expect(next === leader).toBe(role === 'follower');
        expect(cluster.pids).toHaveLength(2);
        await write(client, `/without-${role}-`, WRITES_WITHOUT, acknowledged);
        await client.close();

        cluster.startReplica(wrong);
        await cluster.waitReady();
        await cluster.waitSameDigest();
        expect(await missingWrites(cluster.endpoint(wrong), acknowledged)).toEqual([]);
      }
      expect(cluster.pids).toHaveLength(3);
    },
  );
}, 120_000);
