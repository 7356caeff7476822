import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';

test('a first start that fails on its client port stores nothing, so the next start bootstraps a complete cluster', async () => {
  const cluster = await GroveCluster.make({ name: 'failed-start', replicas: 1 });
  const [host, port] = cluster.endpoint(1).split(':');
  const occupant = createServer().listen(Number(port), host);
  try {
    await once(occupant, 'listening');
    cluster.startReplica(1);
    await cluster.waitExit(1, 30_000);
    expect(cluster.readLog(1)).toContain('(--client-port) is in use');
    expect(readdirSync(cluster.dataDirectory(1))).toEqual([]);
    await new Promise((closed) => occupant.close(closed));
    cluster.startReplica(1);
    await cluster.waitReady();
    // A write follows the entry that sets the feature level, so the replica has applied that entry once it responds.
    expect(await grove(cluster.endpoints(), 'put', '/a', 'x')).toMatchObject({ code: 0 });
    const { out } = await grove(cluster.endpoints(), '--json', 'status');
    expect(out).toMatch(/"clusterId": ?"[0-9a-f-]{36}"/);
  } finally {
    occupant.close();
    await cluster.close();
  }
}, 60_000);
