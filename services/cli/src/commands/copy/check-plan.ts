/** Finds the permission or quota that would stop an import, for a dry run or before the first of several transactions. */
import { ErrorCode, type GroveClient } from '@grove/typescript';
import { SubtreeError, batchesOf, checkDeletable, deletePart, relativePath, type Cluster, type Part } from '@grove/subtree';
import { fullPath } from '../../client/chroot';
import type { Context } from '../../client/context';
import { retryThrottled } from '../../client/retry-throttled';
import { withWholeTree } from '../../client/session';
import { hasCode } from '../../errors/cli-error';
import { isChange, type ImportPlan } from './import-plan';

const NO_DATA = new Uint8Array(0);
const PROBE_PATH_CHARACTERS = 64 * 1024;

/** Rehearses every operation without its data. Each multi repeats its last operation, so it always fails, and changes nothing. */
export async function checkPermissions(cluster: Cluster, { writes, deletions }: ImportPlan, atomic: boolean): Promise<void> {
  const steps = writes.map(({ step }) => step).filter(isChange);
  const parts = [
    ...steps.map(({ path, existing }): Part => {
      if (existing !== null) return { type: 'setData', path, data: NO_DATA, version: existing.stat.version };
      return { type: 'create', path, data: NO_DATA, kind: 'persistent', sequential: false, parents: true };
    }),
    ...deletions.filter(({ stat }) => stat.numChildren === 0).map(({ path, stat }) => deletePart(path, stat)),
  ];
  const share = PROBE_PATH_CHARACTERS / Math.max(1, cluster.partsMax - 1);
  for (const batch of batchesOf(parts, ({ path }) => Math.max(share, path.length), PROBE_PATH_CHARACTERS)) {
    const repeated = batch.slice(-1).map((part) => ({ ...part }));
    const outcome = await cluster.write({ type: 'multi', parts: [...batch, ...repeated] });
    if (typeof outcome === 'number' || (outcome.action === 'conflict' && outcome.part === repeated[0])) continue;
    // One transaction deletes first, which frees capacity that this rehearsal lacks.
    if (outcome.code === ErrorCode.QUOTAEXCEEDED && atomic && deletions.length > 0) continue;
    throw new SubtreeError(outcome.code, 'path' in outcome.part ? outcome.part.path : '', outcome.reason);
  }
  const parents = deletions.filter(({ stat }) => stat.numChildren > 0);
  await cluster.map(parents, ({ path }) => checkDeletable(cluster, path));
}

/**
 * In several transactions, deletions come last, and updates in any order, so only growth counts. Quotas that the caller may not read cannot
 * be checked.
 */
export async function checkQuotas(
  context: Context,
  client: GroveClient,
  root: string,
  { writes, deletions }: ImportPlan,
  atomic: boolean,
): Promise<void> {
  const quotas = await withWholeTree(context, client, (whole) =>
    retryThrottled(() => whole.listQuotas(fullPath(context, root)), whole),
  ).catch((error: unknown) => {
    if (!hasCode(error, ErrorCode.NOAUTH)) throw error;
    return [];
  });
  for (const { path, quota, count, bytes } of quotas) {
    const isInside = (znode: { readonly path: string }): boolean => relativePath(path, fullPath(context, znode.path)) !== null;
    const inside = writes.filter(({ step }) => isChange(step) && isInside(step));
    const deleted = deletions.filter(isInside);
    const znodeChanges = [...inside.map(({ step }) => (step.existing === null ? 1 : 0)), ...deleted.map(() => -1)];
    const byteChanges = [
      ...inside.map((write) => write.bytes - (write.step.existing?.stat.dataLength ?? 0)),
      ...deleted.map(({ stat }) => -stat.dataLength),
    ];
    for (const [unit, used, changes, limit] of [
      ['znodes', count, znodeChanges, quota.countHard],
      ['bytes', bytes, byteChanges, quota.bytesHard],
    ] as const) {
      const added = changes.reduce((sum, change) => sum + (atomic ? change : Math.max(0, change)), 0);
      if (limit < 0 || !changes.some((change) => change > 0) || used + added <= limit) continue;
      throw new SubtreeError(
        ErrorCode.QUOTAEXCEEDED,
        path,
        `the import needs a quota of ${used + added} ${unit}, but the limit is ${limit}`,
      );
    }
  }
}
