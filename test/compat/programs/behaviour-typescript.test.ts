/** Behaviour that programs written for the latest release rely on, with that release's TypeScript client and with the current one. */
import * as clientNow from '@grove/typescript';
import * as recipesNow from '@grove/typescript/recipes';
import { ClientNetwork } from '../../clients/conformance/client-network';
import { until } from '../../cluster/until';
import { shareCluster } from '../../cluster/with-cluster';
import { releasedLibrary, type Library } from '../release';

const withReplica = shareCluster({ name: 'behaviour-typescript', replicas: 1 });

describe.each([
  ['current', (): Library => ({ ...clientNow, ...recipesNow })],
  ['released', releasedLibrary],
])('with the %s client', (name, library) => {
  test(
    'a read survives a reconnect, although an independent task has written another znode',
    () =>
      withReplica(async (cluster) => {
        const [config, heartbeat] = [`/${name}-config`, `/${name}-heartbeat`];
        const network = await ClientNetwork.start(cluster.endpoints());
        const admin = await library().connect({ endpoints: cluster.endpoints() });
        const client = await library().connect({ endpoints: network.endpoints });
        try {
          await admin.put(config, 'old');
          const sent = network.loseResponseTo(config);
          const calls = Promise.all([client.getData(config), client.put(heartbeat, 'alive')]);
          await sent;
          await until('the write is applied', 10_000, async () => (await admin.exists(heartbeat)) !== null);
          await admin.put(config, 'new');
          network.cut();
          expect((await calls)[0].text).toBe('old');
        } finally {
          await Promise.all([client.close(), admin.close()]);
          network.close();
        }
      }),
    60_000,
  );
});
