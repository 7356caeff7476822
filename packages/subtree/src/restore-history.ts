import type { DiffRequest, DiffResponse, Difference, HistoryRange, RestoreRequest, RestoreResponse, RestoreStep, Stat } from '@grove/wire';
import { parentOf } from '@grove/wire/client/znode-path';
import { isSameAcl } from './acls';
import { batchesOf } from './batches';
import { SubtreeError, type Cluster } from './cluster';
import { ErrorCode, errorName } from './codes';
import { deletePart } from './operations';
import { byDepth, isReserved, relativePath } from './paths';
import { planStep, type Existing, type Step } from './plan';
import { Writer, failure, type Result } from './writer';
import { copyOf, type Znode } from './znode';

/** Runs `HistoryQueries.diffForRestore` as the caller. All calls of one restore must use the same current state. */
export type Diff = (request: DiffRequest) => AsyncIterable<DiffResponse>;

const CHANGED_SINCE_PREVIEW = 'it was changed after the preview';
const OTHER_ACL =
  'its ACL was changed after that moment, so the old ACL could reveal its data; restore a later moment, or allow overwriting';
const STILL_CONTAINER =
  'a client has created it again as a container, which is deleted after its last child; stop that client, delete the znode, and restore again';
const HIDDEN_CHILDREN = 'the parent had children that the access policy hides from the caller; restore it as a superuser';

/**
 * Implements HistoryService.Restore. It compares the past state with the current one, and undoes each difference with a write that is
 * conditional on the compared state. Ending the iteration cancels the restore. Omitted hidden children are reported only after the caller
 * has recreated their parent, so a dry run reveals nothing about them.
 */
export async function* restoreHistory(
  cluster: Cluster,
  diff: Diff,
  request: RestoreRequest,
  hidesChildrenOf: (path: string) => boolean = () => false,
): AsyncGenerator<RestoreResponse> {
  const { path: root, at, dryRun } = request;
  if (at === null) throw new SubtreeError(ErrorCode.BADARGUMENTS, '', 'a restore needs a moment: set `at`');
  if (isReserved(root)) {
    throw new SubtreeError(ErrorCode.BADARGUMENTS, '', '/zookeeper cannot be restored; use grove access and grove quota to change it');
  }
  const comparison = { path: root, recursive: !request.withoutDescendants, from: at, to: null, withoutData: dryRun };
  const isUnconfirmed = await changesSincePreview(diff, comparison, request.previewedZxid);
  const writer = new Writer(cluster, { isLive: true });
  /** The znodes to delete, and those of them that must stay because a descendant does. */
  const newer = new Map<string, Stat>();
  const kept = new Set<string>();
  /** For each missing znode that may have had hidden children, the number of its children that the comparison has not listed. */
  const unlisted = new Map<string, number>();
  const recreated: string[] = [];
  /** The containers that must have become persistent. The Stat does not show whether a write has that effect. */
  const adopted: string[] = [];
  const written = (results: readonly Result[]): RestoreStep[] => {
    const done = stepsOf(results);
    for (const { path, action } of done) if (action === 'create' && unlisted.has(path)) recreated.push(path);
    return done;
  };
  let range: HistoryRange | null = null;
  let differs = false;
  for await (const page of diff(comparison)) {
    ({ range } = page);
    if (page.differences.length === 0) continue;
    differs = true;
    const reports: RestoreStep[] = [];
    const steps: Step[] = [];
    for (const difference of page.differences.filter(({ path }) => !isReserved(path))) {
      const { path, before, after } = difference;
      const siblings = unlisted.get(parentOf(path));
      if (siblings !== undefined && before !== null) unlisted.set(parentOf(path), siblings - 1);
      if (after === null && comparison.recursive && relativePath(root, path) !== null && hidesChildrenOf(path))
        unlisted.set(path, before?.stat?.numChildren ?? 0);
      const decision = decide(difference, request, isUnconfirmed(path));
      if ('czxid' in decision) newer.set(path, decision);
      else {
        if (!('znode' in decision)) reports.push({ path, ...decision });
        else if (dryRun) reports.push(...stepsOf([decision]));
        else steps.push(decision);
        if ('znode' in decision && !dryRun && decision.setsData && before?.stat?.kind !== after?.stat?.kind) adopted.push(path);
        for (let parent = parentOf(path); newer.has(parent) && !kept.has(parent); parent = parentOf(parent)) kept.add(parent);
      }
    }
    yield { range, steps: [...reports, ...written(await writer.write(steps))] };
  }
  if (range === null) return;
  if (!differs) {
    // A mistyped path must not look like success. If the path was deleted since the preview, an earlier attempt may have done that.
    const exists = isUnconfirmed(root) || ((await cluster.read({ type: 'exists', path: root, watch: false }))?.stat ?? null) !== null;
    const detail = `the znode did not exist at zxid ${range.first.zxid} and does not exist now; check the path and the moment`;
    if (!exists) throw new SubtreeError(ErrorCode.NONODE, '', detail);
    yield { range, steps: [] };
  }
  for await (const steps of deleteNewer(cluster, newer, kept, dryRun)) yield { range, steps };
  for await (const results of writer.finish()) yield { range, steps: written(results) };
  const kinds = await cluster.map(adopted, async (path) => (await cluster.read({ type: 'exists', path, watch: false }))?.stat?.kind);
  const containers = adopted.filter((_, index) => kinds[index] === 'container');
  if (containers.length > 0) yield { range, steps: containers.map((path) => ({ path, action: 'failed', reason: STILL_CONTAINER })) };
  const partial = recreated.filter((path) => (unlisted.get(path) ?? 0) > 0);
  if (partial.length > 0) yield { range, steps: partial.map((path) => ({ path: `${path}/*`, action: 'failed', reason: HIDDEN_CHILDREN })) };
}

/** Returns a step, a report of a znode that is left alone, or the Stat of a znode to delete. */
function decide(difference: Difference, request: RestoreRequest, isUnconfirmed: boolean): Step | Omit<RestoreStep, 'path'> | Stat {
  const { path, before, after, dataDiffers, aclDiffers } = difference;
  if ((before ?? after)?.stat?.kind === 'ephemeral') return { action: 'skipEphemeral', reason: '' };
  if (before === null && !request.deleteNewer) return { action: 'keepNewer', reason: '' };
  const stat = (before ?? after)?.stat ?? null;
  if (stat === null || after?.stat === null) {
    return { action: 'failed', reason: 'the caller has no READ permission for it; its descendants may be affected too' };
  }
  const conflict = { action: 'conflict', reason: CHANGED_SINCE_PREVIEW } as const;
  if (before === null) return isUnconfirmed ? conflict : stat;
  const znode = copyOf(path, stat, before.noData ? null : before.data, before.acl);
  const isDeleted = after?.stat.czxid !== stat.czxid;
  const existing = after && {
    stat: after.stat,
    acl: after.acl,
    dataDiffers,
    aclDiffers: isDeleted ? !isSameAcl(before.acl, after.acl) : aclDiffers,
  };
  const isVacant = isDeleted && (existing === null || isEmptyParent(existing.stat));
  if (isVacant && aclDiffers && !request.overwrite) return { action: 'failed', reason: OTHER_ACL };
  const step =
    isVacant && existing !== null ? adoption(znode, existing) : planStep(znode, existing, request.overwrite ? 'dataAndAcl' : 'nothing');
  // An earlier attempt may have made the change. What completes such an attempt replaces no client's data.
  return isUnconfirmed && (step.action === 'create' || step.action === 'overwrite') ? conflict : step;
}

/** Returns true for a container that nobody has written to, such as the parent that a running lock or registration creates again. */
function isEmptyParent({ kind, dataLength, version, aversion }: Stat): boolean {
  return kind === 'container' && dataLength === 0 && version === 0 && aversion === 0;
}

/** Plans the restore of a znode into an empty parent. Writing its data makes a recipe's container persistent. */
function adoption(znode: Znode, existing: Existing): Step {
  const kind = znode.lifetime?.kind === 'persistent' ? 'persistent' : 'container';
  const dataDiffers = kind === 'persistent' || (znode.data?.length ?? 0) > 0;
  const step = planStep(znode, { ...existing, stat: { ...existing.stat, kind }, dataDiffers }, 'dataAndAcl');
  return step.action === 'overwrite' ? { ...step, reason: 'a client has created it again as an empty parent' } : step;
}

/** Returns a function that tells whether a znode has changed since the preview, so that the caller has not confirmed a write to it. */
async function changesSincePreview(diff: Diff, comparison: DiffRequest, zxid: number): Promise<(path: string) => boolean> {
  const pathsOf = async (request: Partial<DiffRequest>): Promise<ReadonlySet<string>> => {
    const paths = new Set<string>();
    for await (const { differences } of diff({ ...comparison, ...request, withoutData: true }))
      for (const { path } of differences) paths.add(path);
    return paths;
  };
  if (zxid === 0) return () => false;
  const changed = await pathsOf({ from: { zxid } });
  // Only missing ancestors are restored, and they are not among the changes if the root was already missing at the preview.
  const previewed = await pathsOf({ to: { zxid }, recursive: false });
  return (path) => (relativePath(comparison.path, path) === null ? !previewed.has(path) : changed.has(path));
}

async function* deleteNewer(
  cluster: Cluster,
  newer: ReadonlyMap<string, Stat>,
  kept: ReadonlySet<string>,
  dryRun: boolean,
): AsyncGenerator<RestoreStep[]> {
  const units = [...newer].map(([path, stat]) => ({ path, parts: [deletePart(path, stat)] }));
  for (const level of byDepth(units).reverse()) {
    for (const batch of batchesOf(level, () => 1, cluster.partsMax)) {
      const deleted = batch.filter(({ path }) => !kept.has(path));
      const problems = new Map<string, Result>();
      for await (const outcomes of cluster.writeAll(dryRun ? [] : deleted)) {
        for (const [{ path }, outcome] of outcomes) if (typeof outcome !== 'number') problems.set(path, failure(path, outcome));
      }
      yield batch.flatMap(({ path }): RestoreStep[] => {
        const problem = problems.get(path);
        if (problem !== undefined) return stepsOf([problem]);
        return [
          kept.has(path)
            ? { path, action: 'keepNewer', reason: 'it has descendants that are kept' }
            : { path, action: 'delete', reason: '' },
        ];
      });
    }
  }
}

/** Converts plans or results to the steps of the Restore RPC, which omits unchanged znodes. */
export function stepsOf(results: readonly Result[]): RestoreStep[] {
  return results.flatMap((result): RestoreStep[] => {
    const { path, action, code, reason, hasLowCounter } = result;
    if (hasLowCounter === true) return [{ path, action: 'failed', reason: 'restoring its sequence counter requires the admin permission' }];
    if (action === 'failed' && code !== 0)
      return [{ path, action, reason: [errorName(code), reason].filter((part) => part !== '').join(': ') }];
    return action === 'unchanged' ? [] : [{ path, action: action === 'complete' ? 'create' : action, reason }];
  });
}
