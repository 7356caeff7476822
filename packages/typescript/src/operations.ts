import { ErrorCode, type MultiPart, type Operation, type OperationType } from '@grove/wire';
import { checkOptions, numberOf } from './argument-checks';
import type { CreateOptions, DeleteOptions, ClientPutOptions, QuotaLimits, VersionOption } from './client-options';
import { dataOf, type DataInput, type MultiPartInput } from './data';
import { checkDeleteOptions, checkPart, checkVersionedOptions, createTypes, putTypes, quotaTypes } from './option-types';
import { GroveError } from './session';

/** Validates the arguments of writes, and builds their operations. */

export type OperationOf<Type extends OperationType> = Extract<Operation, { readonly type: Type }>;

const NO_LIMITS = { countHard: -1, countSoft: -1, bytesHard: -1, bytesSoft: -1 } as const;

export function versionOf(options: VersionOption): number | null {
  checkVersionedOptions(options);
  return options.version === undefined || options.version === -1 ? null : options.version;
}

export function createOperation(path: string, data: DataInput | null, options: CreateOptions): OperationOf<'create'> {
  // Accept 0 in place of the options object. In ZooKeeper, 0 is the flag for a persistent znode, and Grove creates a persistent znode by
  // default.
  if ((options as unknown) !== 0) checkOptions(options, createTypes);
  const { ephemeral = false, container = false, ttlMs } = options;
  if (Number(ephemeral) + Number(container) + Number(ttlMs !== undefined) > 1) {
    throw new GroveError(ErrorCode.BADARGUMENTS, path, 'ephemeral, container and ttlMs are mutually exclusive; set at most one');
  }
  return {
    type: 'create',
    path,
    ...dataOf(path, data),
    kind: ephemeral ? 'ephemeral' : container ? 'container' : ttlMs !== undefined ? 'ttl' : 'persistent',
    sequential: options.sequential ?? false,
    ...(ttlMs !== undefined && { ttlMs }),
    ...(options.acl !== undefined && { acl: options.acl }),
    ...(options.parents === true && { parents: true }),
    ...(options.forRecipe === true && { forRecipe: true }),
  };
}

export function quotaOperation(path: string, limits: QuotaLimits): OperationOf<'setQuota'> {
  checkOptions(limits, quotaTypes);
  return { type: 'setQuota', path, quota: { ...NO_LIMITS, ...limits } };
}

export function advanceOperation(path: string, next: number): OperationOf<'advanceSequence'> {
  if (!Number.isInteger(next) || next < 0 || next >= 2 ** 31) throw new TypeError('next must be a non-negative 32-bit integer');
  return { type: 'advanceSequence', path, next };
}

function mzxidCondition({ expectedMzxid }: { readonly expectedMzxid?: number | null }): { readonly expectedMzxid?: number } {
  return expectedMzxid === undefined || expectedMzxid === null ? {} : { expectedMzxid: numberOf(expectedMzxid) };
}

export function deleteOperation(path: string, options: DeleteOptions): OperationOf<'delete'> {
  checkDeleteOptions(options);
  const version = options.version === undefined || options.version === -1 ? null : options.version;
  const { subtree, breakLocks, asOwner } = options;
  return {
    type: 'delete',
    path,
    version,
    ...(subtree && { subtree }),
    ...(breakLocks && { breakLocks }),
    ...(asOwner && { asOwner }),
    ...mzxidCondition(options),
  };
}

export function putOperation(path: string, data: DataInput, options: ClientPutOptions): OperationOf<'put'> {
  checkOptions(options, putTypes);
  const { acl, parents } = options;
  if ((data as unknown) === null) throw new TypeError(`put cannot store null data in ${path}; pass '' for empty data, or use setData`);
  return { type: 'put', path, ...dataOf(path, data), ...(acl && { acl }), ...(parents && { parents: true }), ...mzxidCondition(options) };
}

function partOf(part: MultiPartInput): MultiPart {
  checkPart(part);
  switch (part.type) {
    case 'create': {
      const kind = part.kind ?? ((part.ttlMs ?? 0) > 0 ? 'ttl' : 'persistent');
      return { ...part, ...dataOf(part.path, part.data), kind, sequential: part.sequential ?? false };
    }
    case 'setData':
      return { ...part, ...dataOf(part.path, part.data), version: part.version ?? null };
    case 'delete':
      return {
        type: 'delete',
        path: part.path,
        version: part.version ?? null,
        subtree: part.subtree ?? false,
        ...(part.breakLocks && { breakLocks: true }),
        ...mzxidCondition(part),
      };
    case 'check':
      return { ...part, version: part.version ?? null };
    default:
      return part;
  }
}

export function multiOperation(parts: readonly MultiPartInput[]): OperationOf<'multi'> {
  return { type: 'multi', parts: parts.map(partOf) };
}
