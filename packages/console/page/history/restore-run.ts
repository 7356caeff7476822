import { readHistory, type HistoryRange } from './history-calls';

/** A report keeps this many steps of each action for display, and counts the others. */
const STEPS_KEPT = 500;

/** The znode or subtree to restore, and the zxid of the state to return to. */
export interface RestoreTarget {
  readonly path: string;
  readonly zxid: number;
  readonly withDescendants: boolean;
}

export interface RestoreChoices {
  readonly withDescendants: boolean;
  readonly overwrite: boolean;
  readonly deleteNewer: boolean;
}

/** The actions, in the order in which they are shown. */
export const actions = ['FAILED', 'CONFLICT', 'OVERWRITE', 'DELETE', 'KEEP_CHANGED', 'KEEP_NEWER', 'CREATE', 'SKIP_EPHEMERAL'] as const;
export type Action = (typeof actions)[number];

export interface RestoreStep {
  readonly path: string;
  readonly action: string;
  readonly reason?: string;
}

/** The steps of a restore or of its preview, so far. */
export class RestoreReport {
  /** `first` is the state to restore, and `last` is the state with which it was compared. */
  range: HistoryRange = {};
  total = 0;
  private readonly groups = new Map<string, { count: number; readonly kept: RestoreStep[] }>();

  add(step: RestoreStep): void {
    const group = this.groups.get(step.action) ?? { count: 0, kept: [] };
    this.groups.set(step.action, group);
    group.count += 1;
    if (group.kept.length < STEPS_KEPT) group.kept.push(step);
    this.total += 1;
  }

  count(...counted: readonly Action[]): number {
    return counted.reduce((sum, action) => sum + (this.groups.get(`RESTORE_ACTION_${action}`)?.count ?? 0), 0);
  }

  steps(action: Action): readonly RestoreStep[] {
    return this.groups.get(`RESTORE_ACTION_${action}`)?.kept ?? [];
  }

  /** The number of znodes that are, or would be, written. */
  get written(): number {
    return this.count('CREATE', 'OVERWRITE', 'DELETE');
  }
}

/** The state of one call of Restore. */
export interface RestoreRun {
  readonly state: 'running' | 'done' | 'failed' | 'canceled';
  readonly report: RestoreReport;
  readonly error?: unknown;
}

/**
 * Calls Restore, and calls `onChange` at once and after each response. Without `preview`, the call is a dry run. With it, znodes that have
 * changed since that preview are left alone. Returns a function that cancels the call.
 */
export function startRestore(
  { path, zxid }: RestoreTarget,
  { withDescendants, overwrite, deleteNewer }: RestoreChoices,
  preview: RestoreReport | null,
  onChange: (run: RestoreRun) => void,
): () => void {
  const report = new RestoreReport();
  const ending = new AbortController();
  const mode = preview === null ? { dryRun: true } : { previewedZxid: preview.range.last?.zxid };
  const request = { path, at: { zxid: String(zxid) }, overwrite, deleteNewer, withoutDescendants: !withDescendants, ...mode };
  onChange({ state: 'running', report });
  readHistory<{ readonly range?: HistoryRange; readonly steps?: readonly RestoreStep[] }>('Restore', request, ending.signal, (response) => {
    report.range = response.range ?? report.range;
    for (const step of response.steps ?? []) report.add(step);
    onChange({ state: 'running', report });
    return 'more';
  }).then(
    () => onChange({ state: 'done', report }),
    (error: unknown) => onChange(ending.signal.aborted ? { state: 'canceled', report } : { state: 'failed', report, error }),
  );
  return () => ending.abort();
}
