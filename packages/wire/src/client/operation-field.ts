import { operationSpecs } from './operation-table';
import type { OperationTable, OperationType } from './operation-table';

export * from './operation-table';

/** The field numbers of Request.operation and Answer.result. */
export const OperationField = Object.fromEntries(operationSpecs.map(({ type, field }) => [type, field])) as {
  readonly [Type in OperationType]: OperationTable[Type]['field'];
};

/** Returns an array with one value per operation, indexed by field number, for lookups on the hot path. */
export function byOperationField<Value>(
  valueOf: (spec: (typeof operationSpecs)[number]) => Value | undefined,
  fallback: Value,
): readonly Value[] {
  const values = Array.from({ length: 64 }, () => fallback);
  for (const spec of operationSpecs) values[spec.field] = valueOf(spec) ?? fallback;
  return values;
}

/** Returns the name of an operation's unary RPC. */
export function rpcNameOf(type: OperationType): string {
  return type.charAt(0).toUpperCase() + type.slice(1);
}
