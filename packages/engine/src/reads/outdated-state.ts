import type { Tree } from '@grove/tree';
import { ErrorCode, OperationField, pathOfOperation } from '@grove/wire';
import { POLICY_PATH } from '@grove/access-policy';
import type { Refusal } from '../ports';

const NOT_FINISHED =
  'ZooKeeper is authoritative until the migration has finished, so this cluster may lack its latest writes; read from ZooKeeper, or finish with grove migrate run';
const RETURNED =
  'ZooKeeper is authoritative since grove migrate back, so this cluster lacks its latest writes; read from ZooKeeper, or switch again with grove migrate run';

/**
 * Returns why this cluster cannot promise the latest state, or null. It must be called after the read barrier, because a lagging replica
 * may not have applied the switch.
 */
export function outdatedRefusal({ imports }: Tree): Refusal | null {
  if (imports.phase !== 'importing') return null;
  return { code: ErrorCode.NOTREADONLY, message: imports.lastSourceZxid === 0 ? NOT_FINISHED : RETURNED };
}

/** Like `outdatedRefusal`, for the linearizable read or sync in buffer[start, end). The access policy is always Grove's own. */
export function outdatedReadRefusal(tree: Tree, field: number, buffer: Uint8Array, start: number, end: number): Refusal | null {
  const refusal = outdatedRefusal(tree);
  return refusal !== null && field === OperationField.getData && pathOfOperation(field, buffer, start, end) === POLICY_PATH
    ? null
    : refusal;
}
