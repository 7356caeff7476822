import type { EarlierDeletions } from '@grove/diagnosis';
import type { Json } from '@grove/wire';
import { CallError } from '../calls';
import { ancestorsOf } from '../tree/paths';
import { mayHideZnodes } from '../tree/policy-restriction';
import { readEarlierDeletions } from './earlier-deletions';
import { readHistory } from './history-calls';
import { unrelatedPathsOf, type RestoreTarget } from './restore-target';

/** A report keeps this many steps of each action for display, and counts the others. */
const STEPS_KEPT = 500;

export interface RestoreChoices {
  readonly withDescendants: boolean;
  readonly overwrite: boolean;
  readonly deleteNewer: boolean;
}

/** The actions, in the order in which they are shown. */
export const actions = ['FAILED', 'CONFLICT', 'OVERWRITE', 'DELETE', 'KEEP_CHANGED', 'KEEP_NEWER', 'CREATE', 'SKIP_EPHEMERAL'] as const;
export type Action = (typeof actions)[number];

const WRITES = ['CREATE', 'OVERWRITE', 'DELETE'] as const;

/** The steps of a restore or of its preview, so far. */
export class RestoreReport {
  /** `first` is the state to restore, and `last` is the state with which it was compared. */
  range: Json.HistoryRange = {};
  /** The zxid of the state with which each root was compared, by path. */
  readonly comparedZxids = new Map<string, string | undefined>();
  /** The deletions just before the state to restore, which remain in effect. */
  earlier: EarlierDeletions | null = null;
  /** True if the access policy can hide a part of the subtrees from the user. */
  mayBeIncomplete = false;
  total = 0;
  private readonly groups = new Map<string, { count: number; readonly kept: Json.RestoreStep[] }>();

  add(step: Json.RestoreStep): void {
    const group = this.groups.get(step.action) ?? { count: 0, kept: [] };
    this.groups.set(step.action, group);
    group.count += 1;
    if (group.kept.length < STEPS_KEPT) group.kept.push(step);
    this.total += 1;
  }

  count(...counted: readonly Action[]): number {
    return counted.reduce((sum, action) => sum + (this.groups.get(`RESTORE_ACTION_${action}`)?.count ?? 0), 0);
  }

  steps(action: Action): readonly Json.RestoreStep[] {
    return this.groups.get(`RESTORE_ACTION_${action}`)?.kept ?? [];
  }

  /** The number of znodes that are, or would be, written. */
  get written(): number {
    return this.count(...WRITES);
  }
}

/** The state of a restore or of its preview. */
export interface RestoreRun {
  readonly state: 'running' | 'done' | 'failed' | 'canceled';
  readonly report: RestoreReport;
  readonly error?: unknown;
}

/**
 * Calls Restore for one root after another, and calls `onChange` at once and after each response. Without `preview`, the calls are dry
 * runs. With it, znodes that have changed since that preview are left alone. Returns a function that cancels the calls.
 */
export function startRestore(
  target: RestoreTarget,
  { withDescendants, overwrite, deleteNewer }: RestoreChoices,
  preview: RestoreReport | null,
  onChange: (run: RestoreRun) => void,
): () => void {
  const { roots, zxid } = target;
  const isUnrelated = unrelatedPathsOf(target);
  let unrelated: string | undefined;
  const report = new RestoreReport();
  report.earlier = preview?.earlier ?? null;
  const ending = new AbortController();
  // Each call reports the missing ancestors of its root, but a shared ancestor is recreated only once.
  const ancestors = new Set(roots.flatMap(({ path }) => ancestorsOf(path)));
  const reportedAncestors = new Set<string>();
  const restoreAll = async (): Promise<void> => {
    const paths = roots.map(({ path }) => path);
    report.mayBeIncomplete = preview?.mayBeIncomplete ?? (withDescendants && (await mayHideZnodes(paths, ending.signal)));
    for (const { path, isSubtree } of roots) {
      ending.signal.throwIfAborted();
      const mode = preview === null ? { dryRun: true } : { previewedZxid: preview.comparedZxids.get(path) };
      // The preview has warned of hidden znodes.
      const partial = preview?.mayBeIncomplete === true && { allowPartial: true };
      // A single znode is extended to its descendants only if it is the only root, because roots must not overlap.
      const withoutDescendants = !withDescendants || (!isSubtree && roots.length > 1);
      const request = { path, at: { zxid }, overwrite, deleteNewer, withoutDescendants, ...mode, ...partial };
      const mayRestoreSource = report.count('CREATE', 'OVERWRITE') > 0;
      await readHistory('Restore', request, ending.signal, ({ range, steps }) => {
        if (range !== undefined) {
          report.range = range;
          report.comparedZxids.set(path, range.last?.zxid);
        }
        for (const step of steps) {
          const isWrite = WRITES.some((action) => step.action === `RESTORE_ACTION_${action}`);
          if (isWrite && isUnrelated(step.path, step.action === 'RESTORE_ACTION_CREATE')) unrelated ??= step.path;
          if (!reportedAncestors.has(step.path)) report.add(step);
          if (ancestors.has(step.path)) reportedAncestors.add(step.path);
        }
        onChange({ state: 'running', report });
        return 'more';
      }).catch((error: unknown) => {
        // The report lists the znodes that were not restored.
        const isListed = report.count('FAILED', 'CONFLICT', 'KEEP_CHANGED') > 0 && report.comparedZxids.has(path);
        // A dry run is refused at the destination of a move, because the earlier roots have not yet brought back its source.
        const isExpected = preview === null ? mayRestoreSource : isListed;
        if (!(isExpected && error instanceof CallError && error.reason === 'INCOMPLETE')) throw error;
      });
    }
    if (unrelated !== undefined)
      throw new Error(
        `This restore would also change ${unrelated}, which is not part of this change. Restore each path from its own History tab, or use grove restore.`,
      );
    if (preview !== null || !withDescendants) return;
    const subtrees = roots.filter(({ isSubtree }) => isSubtree || roots.length === 1).map(({ path }) => path);
    report.earlier = await readEarlierDeletions(subtrees, report.range.first, ending.signal);
  };
  onChange({ state: 'running', report });
  restoreAll().then(
    () => onChange({ state: 'done', report }),
    (error: unknown) => onChange(ending.signal.aborted ? { state: 'canceled', report } : { state: 'failed', report, error }),
  );
  return () => ending.abort();
}
