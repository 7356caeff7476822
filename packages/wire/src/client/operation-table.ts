import { operations } from '../generated/tables';

export interface OperationSpec {
  /** The field number in Request.operation and Answer.result. */
  readonly field: number;
  /** True if the operation has no unary RPC. */
  readonly streamOnly?: true;
  /** The feature level below which a write is refused with UNIMPLEMENTED, both on admission and when it is applied. */
  readonly featureLevel?: number;
  /** True if field 1 of the request is a path, or the prefix of paths. */
  readonly hasPath: boolean;
}

/**
 * Every operation of proto/grove/v1/coordination.proto. A new write, or a new
 * field of a write, requires a new feature level.
 */
export const operationTable = {
  ...operations,
  put: { ...operations.put, featureLevel: 4 },
  advanceSequence: { ...operations.advanceSequence, featureLevel: 4 },
} as const satisfies Record<string, OperationSpec>;

type OperationTable = typeof operationTable;
export type OperationType = keyof OperationTable;

/** The operations whose row in the table matches `Row`. */
export type OperationsWith<Row> = { [Type in OperationType]: OperationTable[Type] extends Row ? Type : never }[OperationType];

/** The rows of the table. */
export const operationSpecs = Object.entries<OperationSpec>(operationTable).map(([type, spec]) => ({
  type: type as OperationType,
  ...spec,
}));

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

const typeByField = byOperationField<OperationType | undefined>(({ type }) => type, undefined);

/** Returns the operation type for a field number of Request.operation or Answer.result. */
export function operationTypeOf(field: number): OperationType | undefined {
  return typeByField[field];
}

/** Returns the name of an operation's unary RPC. The names of its messages begin with it. */
export function rpcNameOf<Type extends string>(type: Type): Capitalize<Type> {
  return (type.charAt(0).toUpperCase() + type.slice(1)) as Capitalize<Type>;
}
