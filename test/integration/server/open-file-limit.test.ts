import { readFileSync } from 'node:fs';
import { connect as dial, type Socket } from 'node:net';
import { connect } from '@grove/typescript';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { refusals } from './plaintext-probes';

const FILE_LIMIT = 256;
const CONNECTIONS_PER_PORT = 300;
const BATCH = 50;
const launcher = ['sh', '-c', `ulimit -n ${FILE_LIMIT} && exec "$@"`, 'sh'];
const onLinux = process.platform === 'linux' ? test : test.skip;

function silentConnections(address: string): Socket[] {
  return Array.from({ length: CONNECTIONS_PER_PORT }, () =>
    dial(Number(address.split(':').pop()), '127.0.0.1')
      .on('error', () => undefined)
      .resume(),
  );
}

onLinux.each([0, 1])(
  'a replica with %i workers keeps writing while clients open more connections than its open-file limit (needs Linux)',
  async (workers) => {
    const flags = { 'client-workers': workers, 'snapshot-every-entries': 100 };
    const options = { name: 'open-files', replicas: 1, zooKeeper: true, flags, hostOf: () => ({ address: '127.0.0.1', launcher }) };
    await withCluster(options, async (cluster) => {
      const client = await connect({ endpoints: cluster.endpoints() });
      const addresses = [cluster.endpoint(1), ...cluster.zooKeeperEndpoints(), cluster.peerAddress(1), cluster.httpUrl(1, '')];
      const sockets: Socket[] = [];
      const open = (): number => sockets.filter(({ destroyed }) => !destroyed).length;
      try {
        // Write enough to create new log segments and snapshots, which need file descriptors. The replica closes a silent connection after
        // a few seconds, so each batch of writes starts with new connections that take the free descriptors again.
        for (let first = 0; first < 250; first += BATCH) {
          sockets.push(...addresses.flatMap(silentConnections));
          await until('the excess connections are closed', 10_000, () => open() < FILE_LIMIT);
          expect(open()).toBeGreaterThan(50);
          for (let n = first; n < first + BATCH; n++) await client.create(`/n${n}`, Buffer.alloc(100_000, n));
        }
      } finally {
        for (const socket of sockets) socket.destroy();
        await client.close();
      }
      const later = await connect({ endpoints: cluster.endpoints() });
      expect((await later.getData('/n249').finally(() => later.close())).data).toHaveLength(100_000);
      for (const port of ['client', 'zookeeper', 'peer', 'http']) expect(await refusals(cluster, port, 'open_files')).toBeGreaterThan(0);
      const log = readFileSync(cluster.logFile(1), 'utf8');
      expect(log).not.toMatch(/EMFILE|Too many open files|fatal/);
      expect(log).toMatch(/"openFileLimit":256,"configured":\d+,"allowed":88/);
    });
  },
  60_000,
);
