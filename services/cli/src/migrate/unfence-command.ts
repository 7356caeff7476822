import type { Context } from '../client/context';
import { CliError, formatError } from '../errors/cli-error';
import { json } from '../output/format';
import { listAll } from './back/destination';
import { whyNotReturnedTo } from './back/returned-files';
import { identifyCluster } from './cluster/identity';
import { ImportRun, Superseded } from './cluster/import-run';
import { interruptibly } from './interruption';
import { returnedZxidAt } from './run/cluster-checks';
import { foreignFence, listFences, removeFences } from './source/fences';
import type { PlacedFence } from './source/fences';
import { withSource } from './source/source';
import type { Source, SourceOptions } from './source/source';
import { counted } from './wording';

export interface UnfenceOptions extends SourceOptions {
  readonly force?: boolean;
}

const IF_DELETED = 'If that cluster has been deleted for good, pass --force';

/** Implements `grove migrate unfence`. */
export function unfenceServers(context: Context, servers: readonly string[], options: UnfenceOptions): Promise<void> {
  const { terminal } = context;
  return interruptibly(terminal, (signal) =>
    withSource(context, servers, { ...options, writes: true }, signal, async (source) => {
      const placed = await listFences(source);
      if (placed.length > 0 && options.force !== true) await requireZooKeeperAuthoritative(context, source, placed, signal);
      await removeFences(placed);
      const unfenced = [...new Set(placed.map(({ server }) => server.files.label))];
      if (context.output === 'json') terminal.out(json({ unfenced }));
      else if (unfenced.length === 0) terminal.out('None of these servers is fenced.\n');
      else terminal.out(`Unfenced ${counted(unfenced.length, 'server')}. ZooKeeper can be started.\n`);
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
    throw new CliError(`only the cluster can tell whether Grove has taken over: ${formatError(error).replace(/\.$/, '')}. ${IF_DELETED}`);
  });
  const foreign = foreignFence(placed, clusterId);
  if (foreign !== null) throw new CliError(`${foreign}; pass its --endpoints. ${IF_DELETED}`);
  const run = new ImportRun(bound, signal);
  try {
    const lost = whyNotReturnedTo(await listAll(source, signal), await returnedZxidAt(bound, await run.commit(), signal));
    if (lost !== null) throw new CliError(lost);
  } catch (error) {
    if (!(error instanceof Superseded)) throw error;
    throw new CliError("Grove has taken over, so ZooKeeper's files are outdated; return to ZooKeeper with `grove migrate back`");
  } finally {
    run.close();
  }
}
