import type { SavedState } from '@grove/backup';
import { ErrorCode } from '@grove/typescript';
import {
  Planner,
  absolutePath,
  copyOf,
  isProblem,
  isReserved,
  missingAncestors,
  planAll,
  relativePath,
  requireNoProblem,
  writeRestored,
  type Result,
  type Step,
  type Znode,
} from '@grove/subtree';
import { parentOf } from '@grove/wire';
import { checkPath } from '../../input/znode-path';
import type { SourceOptions } from './continuous-source';
import { loadBackup } from './load-backup';
import { skipLostNumbers } from './sequence-skip';
import type { Context } from '../../client/context';
import { checkDenials } from '../../client/policy-restriction';
import { withCluster } from '../../client/subtree-cluster';
import { CliError, usageError } from '../../errors/cli-error';
import { json, megabytes } from '../../output/format';
import { pathList } from '../../output/path-lists';
import { Progress } from '../../output/progress';

/** Implements `grove backup restore`. */

export interface RestoreCommandOptions extends SourceOptions {
  readonly force?: boolean;
  readonly missingOnly?: boolean;
  readonly dryRun?: boolean;
  readonly keepSequences?: boolean;
  readonly ignoreDenials?: boolean;
}

export async function restoreBackup(
  context: Context,
  file: string,
  path: string | undefined,
  targetPath: string | undefined,
  options: RestoreCommandOptions,
): Promise<void> {
  if (path === undefined) {
    throw usageError(
      `specify the subtree to restore: grove backup restore ${file} PATH. To restore the whole tree, including sessions and sequence numbers, into a new cluster, ` +
        `run grove-replica recover --from ${file} with the replica's settings`,
    );
  }
  const target = checkPath(targetPath ?? checkPath(path));
  if (isReserved(path) || isReserved(target)) throw usageError('/zookeeper is reserved by Grove; recreate quotas with `grove quota set`');
  if (options.force === true && options.missingOnly === true) throw usageError('--force and --missing-only cannot be used together');
  const { terminal } = context;
  const { state } = await loadBackup(context, file, options);
  const asOf = new Date(state.header.timeMs).toISOString();
  const kind = state.stat(path)?.kind;
  if (kind === undefined)
    throw new CliError(`${path} is not in ${file} (state as of ${asOf}); list its contents with grove backup inspect ${file}`);
  if (kind === 'ephemeral') throw new CliError(`${path} is ephemeral in ${file} and cannot be restored; its client must recreate it`);

  const isForced = options.force === true;
  const overwrite = isForced ? 'dataAndAcl' : 'nothing';
  /** Without --force, a znode of another kind is kept like any other. */
  const isKept = ({ code }: Pick<Step, 'code'>): boolean => !isForced && code === ErrorCode.NODEEXISTS;
  const counts = { created: 0, bytes: 0, overwritten: 0, kept: 0, ephemerals: 0 };
  let done = 0;
  try {
    await withCluster(context, async (cluster, client) => {
      if (client.state !== 'CONNECTED_READ_ONLY') await client.sync();
      if (!isForced && options.missingOnly !== true && (await client.exists(target)) !== null) {
        throw new CliError(
          `${target} already exists. Use --missing-only to create only missing znodes, use --force to also overwrite znodes that differ, or add a different target path after ${path}`,
        );
      }
      await checkDenials(client, { source: path, destination: target, ignoreDenials: options.ignoreDenials });
      const [missing] = await missingAncestors(cluster, target);
      if (missing !== undefined && target !== path)
        throw new CliError(`${missing} does not exist; create it first (grove create -p ${parentOf(target)})`);
      // The steps are made twice, so that they need not be held in memory.
      const steps = (onEphemeral: () => void): AsyncGenerator<Step[]> => {
        const planned = planAll(new Planner(cluster, overwrite, isForced), savedZnodes(state, missing ?? path, path, target, onEphemeral));
        return target === path && options.keepSequences !== true ? skipLostNumbers(planned, state, Date.now()) : planned;
      };
      let conflict: Result | undefined;
      for await (const batch of steps(() => (counts.ephemerals += 1))) {
        // A znode that a client has recreated as persistent is reported at the end, because it endangers no restored data.
        requireNoProblem(
          batch.filter((step) => !isKept(step) && !(step.action === 'conflict' && step.existing?.stat.kind === 'persistent')),
        );
        conflict ??= batch.find(({ existing }) => existing?.stat.kind === 'ephemeral');
        for (const { action, znode } of batch) {
          counts[action === 'create' ? 'created' : action === 'overwrite' ? 'overwritten' : 'kept'] += 1;
          if (action === 'create') counts.bytes += znode.data?.length ?? 0;
        }
      }
      if (context.output === 'table') terminal.note(describePlan(counts, path === target ? path : `${path} to ${target}`, asOf));
      if (options.dryRun === true) return;
      const progress = new Progress(terminal, 'restored', { total: counts.created + counts.overwritten });
      const lowCounters: string[] = [];
      for await (const results of writeRestored(
        cluster,
        steps(() => undefined),
        overwrite,
      )) {
        done += results.filter(({ action }) => action === 'create' || action === 'overwrite').length;
        progress.reach(done);
        requireNoProblem(results.filter(({ code }) => code !== ErrorCode.NODEEXISTS));
        conflict ??= results.find((result) => isProblem(result) && !isKept(result));
        lowCounters.push(...results.filter(({ hasLowCounter }) => hasLowCounter).map((result) => result.path));
      }
      if (conflict !== undefined) requireNoProblem([conflict]);
      if (lowCounters.length > 0 && options.keepSequences !== true)
        throw new CliError(
          `the sequence counter of ${pathList(lowCounters)} could not be advanced, so numbers can repeat; authenticate with the admin permission, or pass --keep-sequences`,
        );
    });
  } catch (error) {
    if (done > 0)
      terminal.note(`restored ${done} znodes so far; to resume, run the same command with ${isForced ? '--force' : '--missing-only'}`);
    throw error;
  }
  terminal.progress('');
  if (context.output === 'json') terminal.out(json({ file, path, target, time: asOf, dryRun: options.dryRun === true, ...counts }));
  else terminal.out(options.dryRun === true ? 'nothing was changed (--dry-run)\n' : `restored ${target}\n`);
}

/** Yields the subtree at `root` with its paths in the cluster, after the ancestors of `root` from `top` down. */
function* savedZnodes(state: SavedState, top: string, root: string, target: string, onEphemeral: () => void): Generator<Znode> {
  for (let end = top.length; end > 0 && end < root.length; end = root.indexOf('/', end + 1)) {
    const path = root.slice(0, end);
    const stat = state.stat(path);
    if (stat !== null) yield { ...copyOf(path, stat, state.data(path), state.acl(path)), children: 1 };
  }
  for (const { path, stat } of state.walk(root)) {
    if (isReserved(path)) continue;
    if (stat.kind === 'ephemeral') onEphemeral();
    else yield copyOf(absolutePath(target, relativePath(root, path) ?? ''), stat, state.data(path), state.acl(path));
  }
}

function describePlan(
  counts: Readonly<Record<'created' | 'bytes' | 'overwritten' | 'kept' | 'ephemerals', number>>,
  subject: string,
  asOf: string,
): string {
  const { created, bytes, overwritten, kept, ephemerals } = counts;
  const steps = [
    created > 0 && `create ${created} znodes with ${megabytes(bytes)} of data`,
    overwritten > 0 && `overwrite ${overwritten} znodes that differ`,
    kept > 0 && `keep ${kept} existing znodes`,
    ephemerals > 0 && `skip ${ephemerals} ephemeral znodes`,
  ];
  return `plan for ${subject}, as of ${asOf}: ${steps.filter((step) => step !== false).join('; ')}`;
}
