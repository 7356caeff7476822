import { StateImporter } from '@grove/typescript/state-importer';
import type { ImportBatch } from '@grove/wire';
import { GroveCluster } from '../../cluster/grove-cluster';
import { NO_REAPER } from '../../cluster/replica-program';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { readClientView, type ClientView } from './client-view';
import { Session } from './session';

const READ_MS = 30_000;

/** Imports the batches into a new one-replica cluster, and returns what a client of its ZooKeeper port sees. */
export async function viewThroughGrove(batches: readonly ImportBatch[]): Promise<ClientView> {
  const cluster = await GroveCluster.start({
    name: 'histories',
    replicas: 1,
    zooKeeper: true,
    flags: superuser.flags,
    nodeArgs: NO_REAPER,
  });
  const importer = new StateImporter(cluster.endpoints(), { auth: superuser.auth });
  try {
    for (const batch of batches) await importer.send({ ...batch, finish: batch === batches.at(-1) });
    const [endpoint = ''] = cluster.zooKeeperEndpoints();
    const session = await until('the ZooKeeper port has reopened after the import', READ_MS, () => Session.open(endpoint, READ_MS));
    try {
      return (await until("Grove's tree is unchanged during a read", READ_MS, () => readClientView(session))).view;
    } finally {
      session.disconnect();
    }
  } finally {
    importer.close();
    await cluster.close();
  }
}
