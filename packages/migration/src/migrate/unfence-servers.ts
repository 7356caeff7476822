import type { Context } from './context';
import { OperatorError } from '../operator-error';
import { whyNotReturnedTo } from './source/returned-files';
import { identifyCluster } from './cluster/identity';
import { ImportRun, Superseded } from './cluster/import-run';
import { interruptibly } from './interruption';
import { returnedZxidAt } from './run/cluster-checks';
import { foreignFence, listFences, removeFences, type PlacedFence } from './source/fences';
import { listAll, withSource, type Source, type SourceOptions } from './source/source';

export interface UnfenceOptions extends SourceOptions {
  readonly force?: boolean;
}

const IF_DELETED = 'If that cluster has been deleted for good, pass --force';

/** Removes the fences, unless Grove has taken over. Returns the labels of the servers that had one. */
export function unfenceServers(context: Context, servers: readonly string[], options: UnfenceOptions): Promise<string[]> {
  const { terminal } = context;
  return interruptibly(terminal, (signal) =>
    withSource(context, servers, { ...options, writes: true }, signal, async (source) => {
      const placed = await listFences(source);
      if (placed.length > 0 && options.force !== true) await requireZooKeeperAuthoritative(context, source, placed, signal);
      await removeFences(placed);
      return [...new Set(placed.map(({ server }) => server.files.label))];
    }),
  );
}

/** Also ends any run in progress, whose finish could otherwise be applied after ZooKeeper has started. */
async function requireZooKeeperAuthoritative(
  context: Context,
  source: Source,
  placed: readonly PlacedFence[],
  signal: AbortSignal,
): Promise<void> {
  const { clusterId, context: bound } = await identifyCluster(context).catch((error: unknown) => {
    throw new OperatorError(
      `only the cluster can tell whether Grove has taken over: ${context.explain(error).replace(/\.$/, '')}. ${IF_DELETED}`,
    );
  });
  const foreign = foreignFence(placed, clusterId);
  if (foreign !== null) throw new OperatorError(`${foreign}; pass its --endpoints. ${IF_DELETED}`);
  const run = new ImportRun(bound, signal);
  try {
    const lost = whyNotReturnedTo(await listAll(source, signal), await returnedZxidAt(bound, await run.commit(), signal));
    if (lost !== null) throw new OperatorError(lost);
  } catch (error) {
    if (!(error instanceof Superseded)) throw error;
    throw new OperatorError("Grove has taken over, so ZooKeeper's files are outdated; return to ZooKeeper with `grove migrate back`");
  } finally {
    run.close();
  }
}
