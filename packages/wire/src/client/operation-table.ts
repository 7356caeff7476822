import type { FieldType } from './table-codec';

/**
 * A field's number and type. The property of an `omitEmpty` field is optional, and decoding omits it if the field has its zero value. Only
 * hand-written codecs support `NodeKind`.
 */
type Field = readonly [number: number, type: FieldType | 'NodeKind', presence?: 'omitEmpty'];

export interface OperationSpec {
  /** The field number in Request.operation and Answer.result. */
  readonly field: number;
  /** True if the operation has no unary RPC. */
  readonly streamOnly?: true;
  /** The feature level below which a write is refused with UNIMPLEMENTED, both on admission and when it is applied. */
  readonly featureLevel?: number;
  /** The fields of the request, except `call`. Absent if only hand-written codecs read the message. */
  readonly request?: Readonly<Record<string, Field>>;
  /** The fields of the response, except `zxid`. Absent if only hand-written codecs read the message. */
  readonly result?: Readonly<Record<string, Field>>;
}

const path = [1, 'string'] as const;
const stat = [1, 'Stat'] as const;

/**
 * Every operation of proto/grove/v1/coordination.proto; operation-table.test.ts checks that the two agree. The state machine decodes
 * committed entries by this table, so a new write, or a new field of a write, requires a new feature level.
 */
export const operationTable = {
  create: {
    field: 16,
    request: {
      path,
      data: [2, 'bytes'],
      kind: [3, 'NodeKind'],
      sequential: [4, 'bool'],
      ttlMs: [5, 'int64', 'omitEmpty'],
      acl: [6, 'repeated Acl', 'omitEmpty'],
      parents: [7, 'bool', 'omitEmpty'],
      noData: [8, 'bool', 'omitEmpty'],
      nextSequence: [9, 'int32', 'omitEmpty'],
    },
  },
  delete: {
    field: 17,
    request: {
      path,
      version: [2, 'version'],
      subtree: [3, 'bool', 'omitEmpty'],
      expectedMzxid: [4, 'optional int64', 'omitEmpty'],
      expectedAversion: [5, 'optional int32', 'omitEmpty'],
    },
  },
  setData: { field: 18, request: { path, data: [2, 'bytes'], version: [3, 'version'], noData: [4, 'bool', 'omitEmpty'] } },
  multi: { field: 19 },
  close: { field: 20, streamOnly: true, request: {}, result: {} },
  setAcl: {
    field: 21,
    request: { path, acl: [2, 'repeated Acl'], aversion: [3, 'version'], expectedCzxid: [4, 'optional int64', 'omitEmpty'] },
    result: { stat },
  },
  setQuota: { field: 22, request: { path, quota: [2, 'Quota'] }, result: {} },
  removeQuota: { field: 23, request: { path }, result: {} },
  addAuth: { field: 24, streamOnly: true, request: { credential: [1, 'Credential'] }, result: {} },
  put: {
    field: 25,
    featureLevel: 4,
    request: {
      path,
      data: [2, 'bytes'],
      acl: [3, 'repeated Acl', 'omitEmpty'],
      parents: [4, 'bool', 'omitEmpty'],
      expectedMzxid: [5, 'optional int64', 'omitEmpty'],
    },
  },
  advanceSequence: { field: 26, featureLevel: 4, request: { path, next: [2, 'int32'] }, result: { stat } },

  exists: { field: 32, request: { path, watch: [2, 'bool'] } },
  getData: { field: 33, request: { path, watch: [2, 'bool'] } },
  getChildren: {
    field: 34,
    request: {
      path,
      watch: [2, 'bool'],
      pageSize: [3, 'int32', 'omitEmpty'],
      pageToken: [4, 'bytes', 'omitEmpty'],
      withData: [5, 'bool', 'omitEmpty'],
      withStat: [6, 'bool', 'omitEmpty'],
    },
  },
  sync: { field: 35, request: { path }, result: {} },
  addWatch: { field: 36, streamOnly: true, result: {} },
  removeWatches: { field: 37, streamOnly: true, result: {} },
  setWatches: { field: 38, streamOnly: true, result: {} },
  getAcl: { field: 39, request: { path }, result: { acl: [1, 'repeated Acl'], stat: [2, 'Stat'] } },
  getAllChildrenNumber: { field: 40, request: { path }, result: { count: [1, 'int64'] } },
  getEphemerals: { field: 41, request: { prefix: [1, 'string'] }, result: { paths: [1, 'repeated string'] } },
  multiRead: { field: 42 },
  checkWatches: { field: 43, streamOnly: true, result: {} },
  whoAmI: { field: 44, request: {}, result: { identities: [1, 'repeated Identity'] } },
  listQuotas: { field: 45, request: { path }, result: { quotas: [1, 'repeated QuotaUse'] } },
  getSubtree: {
    field: 46,
    request: {
      path,
      pageSize: [2, 'int32', 'omitEmpty'],
      pageToken: [3, 'bytes', 'omitEmpty'],
      withoutData: [4, 'bool', 'omitEmpty'],
      maxDepth: [5, 'int32', 'omitEmpty'],
    },
  },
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
