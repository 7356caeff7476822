import { ErrorCode } from '@grove/wire';
import type { DiffRequest, HistoryRange, RestoreRequest, RestoreResponse, RestoreStep } from '@grove/wire';
import { HistoryError } from '../history-error';
import { CallerAccess } from './caller-access';
import { NewerZnodes } from './newer-znodes';
import type { RestoreDeps } from './restore-deps';
import { isReserved, planStep } from './restore-plan';
import type { PlannedStep } from './restore-plan';
import { RestoreRun } from './restore-run';
import { RestoreWriter } from './restore-writer';

/**
 * Implements HistoryService.Restore. It compares the past state with the current one, and undoes each difference with a write that is
 * conditional on the compared state. Ending the iteration cancels the restore.
 */
export async function* restore(request: RestoreRequest, deps: RestoreDeps): AsyncGenerator<RestoreResponse> {
  if (request.at === null) throw new HistoryError(ErrorCode.BADARGUMENTS, 'a restore needs a moment: set `at`');
  if (isReserved(request.path)) {
    throw new HistoryError(ErrorCode.BADARGUMENTS, '/zookeeper cannot be restored; use grove access and grove quota to change it');
  }
  const comparison = {
    path: request.path,
    recursive: !request.withoutDescendants,
    from: request.at,
    to: null,
    withoutData: request.dryRun,
  };
  const changed = await changedSincePreview(request, comparison, deps);
  const writer = new RestoreWriter(deps);
  const run = request.dryRun ? null : new RestoreRun(writer, await accessOf(writer));
  const newer = new NewerZnodes();
  let range: HistoryRange | null = null;
  let differs = false;
  try {
    for await (const page of deps.diff(comparison)) {
      range = page.range;
      if (page.differences.length === 0) continue;
      differs = true;
      const plan = page.differences.flatMap((difference) => planStep(difference, request, changed.has(difference.path)) ?? []);
      const steps: RestoreStep[] = [];
      for (const planned of plan) {
        const { path, reason } = planned;
        if (planned.type === 'delete') newer.add(path, planned.mzxid);
        else if (planned.type === 'report' || run === null) {
          steps.push({ path, action: planned.type === 'create' ? 'create' : planned.action, reason });
          newer.keep(path);
        }
      }
      if (run !== null) for (const level of byDepth(plan)) steps.push(...(await run.restoreLevel(level)));
      yield { range, steps };
    }
    if (range === null) return;
    if (!differs) {
      // If the path was deleted since the preview, an earlier attempt of this restore may have done that.
      if (!changed.has(request.path)) await requireExists(request.path, range, deps);
      yield { range, steps: [] };
    }
    for await (const steps of newer.delete(run === null ? null : writer)) yield { range, steps };
    while (run?.hasUnfinished === true) yield { range, steps: await run.finishSome() };
  } finally {
    // Do not leave temporary ACLs behind after a cancellation or an error.
    while (run?.hasUnfinished === true) await run.finishSome();
  }
}

/** Returns the paths that have changed since the dry run. A Stat is not enough for this, because it has no zxid for the ACL. */
async function changedSincePreview(request: RestoreRequest, comparison: DiffRequest, deps: RestoreDeps): Promise<ReadonlySet<string>> {
  const paths = new Set<string>();
  if (request.previewedZxid === 0 || !(request.overwrite || request.deleteNewer)) return paths;
  for await (const { differences } of deps.diff({ ...comparison, from: { zxid: request.previewedZxid }, withoutData: true })) {
    for (const { path } of differences) paths.add(path);
  }
  return paths;
}

/**
 * Throws NONODE if a path without differences does not exist, because a mistyped path must not look like success. The check runs as the
 * caller, after the comparison has authorized the path, so it reveals nothing that the caller may not see.
 */
async function requireExists(path: string, { first }: HistoryRange, deps: RestoreDeps): Promise<void> {
  const { code, result } = await deps.execute({ type: 'exists', path, watch: false });
  if (code === ErrorCode.NONODE || (result?.type === 'exists' && result.stat === null)) {
    throw new HistoryError(
      ErrorCode.NONODE,
      `the znode did not exist at zxid ${first.zxid} and does not exist now; check the path and the moment`,
    );
  }
}

async function accessOf(writer: RestoreWriter): Promise<CallerAccess> {
  const { code, message, result } = await writer.execute({ type: 'whoAmI' });
  if (result?.type !== 'whoAmI') throw new HistoryError(code, message);
  return new CallerAccess(result.identities);
}

/** Groups steps by the depth of their paths, shallowest first. The order of siblings is kept. */
function byDepth(plan: readonly PlannedStep[]): PlannedStep[][] {
  const levels = new Map<number, PlannedStep[]>();
  for (const planned of plan) {
    const depth = planned.path === '/' ? 0 : planned.path.split('/').length;
    const level = levels.get(depth) ?? [];
    level.push(planned);
    levels.set(depth, level);
  }
  return [...levels].sort(([a], [b]) => a - b).map(([, level]) => level);
}
