import { ErrorCode, GroveError, type GroveClient } from '@grove/typescript';
import { Planner, SubtreeError, Transfer, deletePart, relativePath, type Cluster } from '@grove/subtree';
import { parentOf } from '@grove/wire';
import type { Context } from '../../client/context';
import { createChroot } from '../../client/missing-chroot';
import { suggestedCommand } from '../../client/suggested-command';
import { Progress } from '../../output/progress';
import { checkPermissions, checkQuotas } from './check-plan';
import { changedPaths, isChange, loadSteps, type ImportPlan } from './import-plan';
import { deleteUnchanged } from './surplus-znodes';

const UNDO_COMMANDS_MAX = 20;

export interface Applied {
  readonly atomic: boolean;
  readonly lowCounters: readonly string[];
  /** Null if nothing was changed, if the replica records no history, or if no command would undo only the import. */
  readonly undo: string | null;
}

/** Writes a plan in one transaction if it fits. Otherwise, checks it first, and deletes last, so that a renamed file is never missing. */
export async function applyPlan(
  context: Context,
  cluster: Cluster,
  client: GroveClient,
  root: string,
  planned: ImportPlan,
  skipsHidden: boolean,
): Promise<Applied> {
  const { terminal } = context;
  if (planned.writes.length + planned.deletions.length === 0) return { atomic: true, lowCounters: [], undo: null };
  const plan = await withChroot(cluster, client, planned);
  const { writes, deletions } = plan;
  const hasHistory = await recordsHistory(client);
  const progress = new Progress(terminal, 'imported', { total: writes.length });
  const { transfer, atomic } = transferOf(cluster, plan, ({ written }) => progress.reach(written));
  let earlierZxid = client.lastZxid;
  const undo = (separator: string): string | null => {
    const until = transfer.committedZxid ?? client.lastZxid;
    const commands = hasHistory ? undoCommands(context, root, plan, earlierZxid, until, skipsHidden) : [];
    // `grove shell` takes one command per line.
    return commands.length === 0 ? null : commands.join(context.withShellClient === undefined ? separator : '\n  ');
  };
  try {
    if (!atomic) {
      await checkQuotas(context, client, root, plan, atomic);
      await checkPermissions(cluster, plan, atomic);
      earlierZxid = client.lastZxid;
    }
    const { lowCounters } = await transfer.run(loadSteps(cluster, writes));
    if (transfer.committedZxid === null)
      await deleteUnchanged(cluster, deletions, new Progress(terminal, 'deleted', { total: deletions.length }));
    else earlierZxid = transfer.committedZxid - 1;
    return { atomic: transfer.committedZxid !== null, lowCounters, undo: undo(' && ') };
  } catch (error) {
    if (transfer.stage === 'copying') {
      // The restore of a path that was not reached fails.
      const command = undo('; ');
      const remedy = 'To finish it, repeat it; --expect then needs a new dry run';
      terminal.note(
        `grove: the import stopped after some of its transactions. ${remedy}${command === null ? '' : `. To undo it, run: ${command}`}`,
      );
    }
    throw transfer.stage === 'reading' ? asRefusal(error) : error;
  }
}

/** Throws if a permission or a quota would stop the plan. Changes nothing. */
export async function rehearsePlan(context: Context, cluster: Cluster, client: GroveClient, root: string, plan: ImportPlan): Promise<void> {
  if (changedPaths(plan).length === 0) return;
  const { atomic } = transferOf(cluster, plan);
  try {
    await checkQuotas(context, client, root, plan, atomic);
    await checkPermissions(cluster, plan, atomic);
  } catch (error) {
    throw asRefusal(error);
  }
}

function transferOf(
  cluster: Cluster,
  { writes, deletions }: ImportPlan,
  onProgress: (transfer: Transfer) => void = () => undefined,
): { transfer: Transfer; atomic: boolean } {
  const atomicPrefix = deletions.map(({ path, stat }) => deletePart(path, stat)).reverse();
  const transfer = new Transfer(cluster, { moved: null, atomicPrefix, onProgress });
  return { transfer, atomic: writes.every(({ file }) => file === undefined) && transfer.isAtomic(writes.map(({ step }) => step)) };
}

/** Completes an error that occurred before the first write. A multi reports an exceeded quota without a message. */
function asRefusal(error: unknown): unknown {
  if (!(error instanceof SubtreeError)) return error;
  const { code, path, detail } = error;
  if (code !== ErrorCode.QUOTAEXCEEDED) return new SubtreeError(code, path, `${detail}; nothing was changed`);
  const remedy = 'Import less, or raise the limit with `grove quota set`; `grove quota list` shows the usage';
  return new SubtreeError(code, path, `${detail || 'the import would exceed a quota'}; nothing was changed. ${remedy}`);
}

/** Creates a missing chroot, whose ancestors no step can name. A step that would have created it is planned again. */
async function withChroot(cluster: Cluster, client: GroveClient, plan: ImportPlan): Promise<ImportPlan> {
  await createChroot(client);
  const [first, ...others] = plan.writes;
  if (first?.step.path !== '/' || first.step.existing !== null) return plan;
  const steps = await new Planner(cluster, 'data').plan([first.step.znode]);
  return { ...plan, writes: [...steps.map((step) => ({ ...first, step })), ...others] };
}

async function recordsHistory({ history }: GroveClient): Promise<boolean> {
  const info = await history.info().catch((error: unknown) => {
    if (!(error instanceof GroveError)) throw error;
  });
  return info?.inactiveReason === '';
}

/**
 * Returns the restores that undo the writes after zxid `at`, up to `until`. Each names a znode that the import has changed. If those are
 * too many, one restore names their common ancestor, but only if the period has no other client's write. Parents that were created above
 * `root` stay, because other imports may use them.
 */
function undoCommands(context: Context, root: string, plan: ImportPlan, at: number, until: number, skipsHidden: boolean): string[] {
  // Deleted znodes come first, because a replica undoes the destination of a rename only after its source is back.
  const changed = [...new Set([...plan.deletions.map(({ path }) => path), ...changedPaths(plan)])].filter(
    (path) => relativePath(root, path) !== null,
  );
  const updated = new Set(plan.writes.flatMap(({ step }) => (isChange(step) && step.existing !== null ? step.path : [])));
  const subtrees = new Set(changed.filter((path) => !updated.has(path)));
  const paths = changed.filter((path) => path === root || !subtrees.has(parentOf(path)));
  const restore = (path: string, ...options: readonly string[]): string =>
    suggestedCommand(context, ['restore', path, '--at', String(at), '--until', String(until), '--overwrite', ...options]);
  const whole = ['--delete-newer', '--exact', ...(skipsHidden ? ['--skip-hidden'] : [])];
  if (paths.length <= UNDO_COMMANDS_MAX)
    return paths.map((path) => (updated.has(path) ? restore(path, '--no-recursive') : restore(path, ...whole)));
  let [ancestor = root] = paths;
  for (const path of paths) while (relativePath(ancestor, path) === null) ancestor = parentOf(ancestor);
  return until === at + 1 ? [restore(ancestor, ...whole)] : [];
}
