import { operations } from '../generated/operations';

export interface OperationSpec {
  /** The field number in Request.operation and Answer.result. */
  readonly field: number;
  /** True if the operation has no unary RPC. */
  readonly streamOnly?: true;
  /** The feature level below which a write is refused with UNIMPLEMENTED, both on admission and when it is applied. */
  readonly featureLevel?: number;
  /** The fields of the request, except `call`. */
  readonly request: Readonly<Record<string, readonly [number: number, protobufType: string]>>;
}

/**
 * Every operation of proto/grove/v1/coordination.proto. The state machine decodes committed entries by this table, so a new write, or a new
 * field of a write, requires a new feature level.
 */
export const operationTable = {
  ...operations,
  put: { ...operations.put, featureLevel: 4 },
  advanceSequence: { ...operations.advanceSequence, featureLevel: 4 },
} as const satisfies Record<string, OperationSpec>;

export type OperationTable = typeof operationTable;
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

/** Returns the name of an operation's unary RPC. */
export function rpcNameOf(type: OperationType): string {
  return type.charAt(0).toUpperCase() + type.slice(1);
}

/** Returns the name of an operation's request or result message. */
export function messageNameOf<Kind extends 'Request' | 'Response'>(type: OperationType, kind: Kind): `${Capitalize<OperationType>}${Kind}` {
  return `${rpcNameOf(type) as Capitalize<OperationType>}${kind}`;
}
