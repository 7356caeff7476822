import type { Tree } from '@grove/tree';
import { OperationField, PressureFlag, decodeUtf8, type OperationReader, type OperationView } from '@grove/wire';

/** Operations that never increase resource usage, whatever their arguments. */
const NEVER_GROWS: ReadonlySet<number> = new Set([
  OperationField.delete,
  OperationField.close,
  OperationField.addAuth,
  OperationField.removeQuota,
]);

/**
 * Returns true if a write would increase the use of an exhausted resource (`exhausted` is a bit set). Replacing data with data of the same
 * or a smaller size uses no more memory, but does use disk space until the log is compacted.
 */
export function grows(
  exhausted: number,
  field: number,
  buffer: Uint8Array,
  write: OperationReader,
  tree: Pick<Tree, 'dataLength' | 'lookup'>,
): boolean {
  if (NEVER_GROWS.has(field)) return false;
  const pathOf = ({ pathStart, pathEnd }: OperationView): string => decodeUtf8(buffer, pathStart, pathEnd) ?? '';
  const replaces = (operation: OperationView): boolean =>
    (exhausted & PressureFlag.disk) === 0 && operation.dataEnd - operation.dataStart <= tree.dataLength(pathOf(operation));
  if (field === OperationField.setData) return !replaces(write.operation);
  if (field === OperationField.put) return tree.lookup(pathOf(write.operation)) === null || !replaces(write.operation);
  if (field !== OperationField.multi) return true;
  return write
    .eachPart()
    .some((part) => part.field === OperationField.create || (part.field === OperationField.setData && !replaces(part)));
}
