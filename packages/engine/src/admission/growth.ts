import type { Tree } from '@grove/tree';
import { OperationField, PressureFlag, decodeOperation } from '@grove/wire';

/** Operations that never increase resource usage, whatever their arguments. */
const NEVER_GROWS: ReadonlySet<number> = new Set([
  OperationField.delete,
  OperationField.close,
  OperationField.addAuth,
  OperationField.removeQuota,
]);
const MAY_GROW: ReadonlySet<number> = new Set([OperationField.setData, OperationField.put, OperationField.multi]);

/**
 * Returns true if a write would increase the use of an exhausted resource (`exhausted` is a bit set). Replacing data with data of the same
 * or a smaller size uses no more memory, but does use disk space until the log is compacted.
 *
 * This function is called only under resource pressure, so the cost of decoding the operation is acceptable.
 */
export function grows(exhausted: number, field: number, operation: Uint8Array, tree: Pick<Tree, 'dataLength' | 'lookup'>): boolean {
  if (NEVER_GROWS.has(field)) return false;
  const decoded = MAY_GROW.has(field) ? decodeOperation(operation) : null;
  const replaces = (path: string, data: Uint8Array): boolean =>
    (exhausted & PressureFlag.disk) === 0 && data.length <= tree.dataLength(path);
  if (decoded?.type === 'setData') return !replaces(decoded.path, decoded.data);
  if (decoded?.type === 'put') return tree.lookup(decoded.path) === null || !replaces(decoded.path, decoded.data);
  if (decoded?.type !== 'multi') return true;
  return decoded.parts.some((part) => part.type === 'create' || (part.type === 'setData' && !replaces(part.path, part.data)));
}
