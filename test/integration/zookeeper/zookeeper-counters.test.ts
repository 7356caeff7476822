import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { run } from '@grove/cli/internal/program';
import { ZooKeeperConnection } from '@grove/migration/zookeeper-client/connection';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { ZooKeeperServer } from '../../cluster/zookeeper-server';
import { withCluster } from '../../cluster/with-cluster';

const found = fetchedZooKeeper();
const testIfAvailable = 'classPath' in found ? test : test.skip;

testIfAvailable(
  "a queue exported to a real ZooKeeper continues with the source's next sequence number (needs Java and Maven)",
  async () => {
    if (!('classPath' in found)) return;
    await withCluster({ name: 'zookeeper-counters', replicas: 1 }, async (cluster) => {
      const server = await ZooKeeperServer.start(join(cluster.directory, 'zookeeper'), found.classPath);
      const client = await connect({ endpoints: cluster.endpoints() });
      try {
        await client.create('/queue', '');
        const jobs = await Promise.all(Array.from({ length: 6_000 }, () => client.create('/queue/job-', '', { sequential: true })));
        await Promise.all(jobs.slice(0, -2).map(({ path }) => client.delete(path)));
        const terminal = {
          out: () => undefined,
          note: () => undefined,
          progress: () => undefined,
          isInteractive: false,
          readStdin: () => Promise.resolve(new Uint8Array(0)),
          interrupted: new Promise<void>(() => undefined),
        };
        const args = ['--endpoints', cluster.endpoint(1), 'export', '--to', `zookeeper://${server.endpoint}/queue`, '/queue', '--once'];
        expect(await run(args, {}, terminal)).toBe(0);
        const [host = '', port = ''] = server.endpoint.split(':');
        const connection = await ZooKeeperConnection.open({ host, port: Number(port), openTimeoutMs: 10_000, lastZxidSeen: 0 });
        const acl = [{ rights: 31, scheme: 'world', id: 'anyone' }];
        const next = await connection.request({ type: 'create', path: '/queue/job-', data: null, acl, flags: 2 });
        expect(next.result).toEqual({ type: 'create', path: '/queue/job-0000006000' });
        await connection.close();
      } finally {
        await client.close();
        await server.stop();
      }
    });
  },
  120_000,
);
