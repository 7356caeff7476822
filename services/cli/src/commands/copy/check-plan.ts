/** Finds the permission or quota that would stop an import of several transactions halfway. */
import { ErrorCode } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { SubtreeError, batchesOf, checkDeletable, deletePart, relativePath } from '@grove/subtree';
import type { Cluster, Part } from '@grove/subtree';
import { fullPath } from '../../client/chroot';
import { withWholeTree } from '../../client/context';
import type { Context } from '../../client/context';
import { retryThrottled } from '../../client/retry-throttled';
import { hasCode } from '../../errors/cli-error';
import { isChange } from './import-plan';
import type { ImportPlan } from './import-plan';

const NO_DATA = new Uint8Array(0);
const PROBE_PATH_CHARACTERS = 64 * 1024;

/** Rehearses every operation without its data. Each multi repeats its last operation, so it always fails, and changes nothing. */
export async function checkPermissions(cluster: Cluster, { writes, deletions }: ImportPlan): Promise<void> {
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
    throw new SubtreeError(outcome.code, 'path' in outcome.part ? outcome.part.path : '', outcome.reason);
  }
  const parents = deletions.filter(({ stat }) => stat.numChildren > 0);
  await cluster.map(parents, ({ path }) => checkDeletable(cluster, path));
}

/** Deletions come last, and updates in any order, so only growth counts. Quotas that the caller may not read cannot be checked. */
export async function checkQuotas(context: Context, client: GroveClient, root: string, { writes }: ImportPlan): Promise<void> {
  const quotas = await withWholeTree(context, client, (whole) =>
    retryThrottled(() => whole.listQuotas(fullPath(context, root)), whole),
  ).catch((error: unknown) => {
    if (!hasCode(error, ErrorCode.NOAUTH)) throw error;
    return [];
  });
  for (const { path, quota, count, bytes } of quotas) {
    const inside = writes.filter(({ step }) => isChange(step) && relativePath(path, fullPath(context, step.path)) !== null);
    const addedZnodes = inside.filter(({ step }) => step.existing === null).length;
    const addedBytes = inside.reduce((sum, write) => sum + Math.max(0, write.bytes - (write.step.existing?.stat.dataLength ?? 0)), 0);
    for (const [unit, used, added, limit] of [
      ['znodes', count, addedZnodes, quota.countHard],
      ['bytes', bytes, addedBytes, quota.bytesHard],
    ] as const) {
      if (limit < 0 || added === 0 || used + added <= limit) continue;
      throw new SubtreeError(
        ErrorCode.QUOTAEXCEEDED,
        path,
        `the import needs a quota of ${used + added} ${unit}, but the limit is ${limit}`,
      );
    }
  }
}
