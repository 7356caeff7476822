import type { Context } from '../context';
import { OperatorError } from '../../operator-error';

/** Waits for a leader within --timeout. Returns the cluster's ID, and a context whose calls no other cluster accepts. */
export async function identifyCluster(context: Context): Promise<{ readonly clusterId: string; readonly context: Context }> {
  const clusterId = await context.withClient((client) => Promise.resolve(client.clusterId));
  if (clusterId === null)
    throw new OperatorError('the cluster is below feature level 4; upgrade the replicas and run `grove member raise`');
  return { clusterId, context: context.boundTo(clusterId) };
}
