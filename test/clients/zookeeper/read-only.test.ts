import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { withCluster } from '../../cluster/with-cluster';
import { pythonWith } from '../python-environment';
import { runProgram } from './run-program';

const HERE = join(repositoryRoot, 'test', 'clients', 'zookeeper');
const kazoo = pythonWith(join(HERE, 'requirements.txt'));

if ('missing' in kazoo) test.skip(`kazoo enters read-only mode (${kazoo.missing})`, () => undefined);
else {
  test.each(['leader', 'follower'] as const)(
    'P13 kazoo enters read-only mode within 6 s if only the %s remains',
    (role) =>
      withCluster({ name: `kazoo-read-only-${role}`, zooKeeper: true }, async (cluster) => {
        const survivor = await cluster[role]();
        // The script kills these replicas.
        const victims = cluster.ids.filter((id) => id !== survivor);
        for (const id of victims) cluster.allowExit(id);
        const pids = victims.map((id) => String(cluster.pid(id)));
        const args = [join(HERE, 'kazoo_read_only.py'), cluster.zooKeeperEndpoints()[survivor - 1] ?? '', ...pids];
        const ended = await runProgram({ file: kazoo.python, args });
        expect(ended).toMatchObject({ code: 0, output: expect.stringContaining('read-only after') as unknown });
      }),
    60_000,
  );
}
