import { NodeKindNumber, WatchEventTypeNumber, WatcherTypeNumber, isClusterId } from '@grove/wire';
import { checkKnownOptions, checkOptions, numberOf, oneOf, optionTypes } from './argument-checks';
import type { OptionType, OptionTypes } from './argument-checks';
import type { AddWatchOptions, ChildrenOptions, ConnectOptions, CreateOptions, DeleteOptions } from './client-options';
import type { ClientPutOptions, QuotaLimits, RemoveWatchesOptions, SubtreeOptions, UpdateOptions } from './client-options';

/** Maps each option in `Options` to the validator that checks its type at run time. */

type TypesOf<Options> = Record<keyof Options, OptionType>;

const { unchecked, flag, number, int32, list, bytes, callback, signal } = optionTypes;
const eventType = oneOf(...Object.keys(WatchEventTypeNumber));
const types: OptionType = {
  expected: `an array in which each element is ${eventType.expected}`,
  accepts: (value) => Array.isArray(value) && value.every((type) => eventType.accepts(type)),
};
const clusterId: OptionType = { expected: 'a UUID', accepts: (value) => typeof value === 'string' && isClusterId(value) };
const count: OptionType = { expected: 'a non-negative 32-bit integer', accepts: (value) => int32.accepts(value) && numberOf(value) >= 0 };
const mzxid: OptionType = {
  expected: 'the mzxid of a Stat, or -1',
  accepts: (value) => Number.isSafeInteger(numberOf(value)) && numberOf(value) >= -1,
};
const noMzxid: OptionType = { expected: 'omitted, because only put and delete support it', accepts: () => false };
const consistency = oneOf('local', 'linearizable');

export const chroot: OptionType = { expected: 'a path, such as /app', accepts: (value) => typeof value === 'string' };
export const clientName: OptionType = { expected: 'a string', accepts: (value) => typeof value === 'string' };
export const clusterIdTypes = { clusterId, signal };
export const connectTypes: TypesOf<ConnectOptions> = {
  endpoints: unchecked,
  chroot,
  clusterId,
  clientName,
  skipOtherClusters: flag,
  sessionTimeoutMs: number,
  connectTimeoutMs: number,
  auth: list,
  tls: unchecked,
  credentials: unchecked,
  signal,
  shuffleEndpoints: flag,
  allowReadOnly: flag,
  attemptTimeoutMs: number,
  backoffMsMin: number,
  backoffMsMax: number,
  silenceMsMax: number,
  giveUpAfterMs: number,
  maxInFlight: number,
  maxInFlightBytes: number,
};
export const createTypes: TypesOf<CreateOptions> = {
  ephemeral: flag,
  sequential: flag,
  container: flag,
  ttlMs: number,
  acl: list,
  parents: flag,
  signal,
};
export const updateTypes: TypesOf<UpdateOptions> = { acl: list, parents: flag, signal };
export const putTypes: TypesOf<ClientPutOptions> = { ...updateTypes, expectedMzxid: mzxid };
export const subtreeTypes: TypesOf<SubtreeOptions> = {
  pageSize: count,
  maxDepth: count,
  withData: flag,
  consistency,
  minZxid: number,
  signal,
};
export const quotaTypes: TypesOf<QuotaLimits> = { countHard: number, countSoft: number, bytesHard: number, bytesSoft: number };
export const addWatchTypes: TypesOf<AddWatchOptions> = {
  recursive: flag,
  types,
  withData: flag,
  withPreviousData: flag,
  onLost: callback,
  signal,
};
export const removeWatchesTypes: TypesOf<RemoveWatchesOptions> = { type: oneOf(...Object.keys(WatcherTypeNumber)), local: flag, signal };
export const watchStreamTypes = {
  ...addWatchTypes,
  chroot,
  clusterId,
  startCursor: bytes,
  minZxid: number,
  auth: list,
  silenceMsMax: number,
  giveUpAfterMs: number,
};
export const unaryTypes = { timeoutMs: number, auth: list, clusterId, signal };
export const terminateTypes = { force: flag, noWait: flag };

const deleteTypes: TypesOf<DeleteOptions> = { version: int32, subtree: flag, expectedMzxid: mzxid, signal };
const versionedTypes = { ...deleteTypes, expectedMzxid: noMzxid };
const readTypes: TypesOf<ChildrenOptions> = {
  createdUpTo: {
    expected: 'a zxid (an integer from 0 to 2^53 - 2)',
    accepts: (value) => typeof value === 'number' && Number.isSafeInteger(value + 1) && value >= 0,
  },
  watch: callback,
  consistency,
  minZxid: number,
  pageSize: number,
  withData: flag,
  withStat: flag,
  signal,
};
const readPartNames = ['getData', 'getChildren', 'exists'];
const readPartTypes = { type: oneOf(...readPartNames), path: unchecked };
const partTypes = {
  ...createTypes,
  ...versionedTypes,
  type: oneOf('create', 'delete', 'setData', 'check', 'checkNotExists', ...readPartNames),
  path: unchecked,
  data: unchecked,
  kind: oneOf(...Object.keys(NodeKindNumber)),
};
const deletePartTypes = { ...partTypes, expectedMzxid: mzxid };
const anyPart = { type: unchecked, path: unchecked };
const dataPart = { ...anyPart, data: unchecked, noData: flag };
/** The fields of each operation that has optional fields. */
const fieldsOfPart: Readonly<Record<string, OptionTypes | undefined>> = {
  create: { ...dataPart, kind: unchecked, sequential: flag, ttlMs: number, acl: list, parents: flag },
  delete: { ...anyPart, version: int32, subtree: flag, expectedMzxid: mzxid },
  setData: { ...dataPart, version: int32 },
  check: { ...anyPart, version: int32 },
};

/**
 * Validates options that carry a version. As in ZooKeeper, the caller may pass -1 in place of the options object to mean any version. Any
 * other number is rejected, because it would otherwise be ignored and the version would not be checked.
 */
export function checkVersionedOptions(options: unknown): void {
  if (options !== -1) checkOptions(options, versionedTypes);
}

export function checkDeleteOptions(options: unknown): void {
  if (options !== -1) checkOptions(options, deleteTypes);
}

/**
 * Validates read options. In place of the options object, it also accepts `false` (no watch, as in ZooKeeper) and a number (the index that
 * `Array.map` passes to its callback).
 */
export function checkReadOptions(options: unknown): void {
  if (options !== false && typeof options !== 'number') checkOptions(options, readTypes);
}

export function checkPart(part: { readonly type: string; readonly kind?: string; readonly ephemeral?: unknown }): void {
  checkOptions(part, part.type === 'delete' ? deletePartTypes : partTypes);
  if (part.ephemeral === true && part.kind !== 'ephemeral')
    throw new TypeError("in an operation of a multi, use kind: 'ephemeral' instead of ephemeral: true");
  // If a field is left to its default, an unknown field may be a misspelling of it. Otherwise unknown fields are harmless, and allowed.
  const usesDefault = (part.type === 'create' ? ['kind', 'sequential'] : ['version']).some((field) => !(field in part));
  const fields = fieldsOfPart[part.type];
  if (usesDefault && fields !== undefined) checkKnownOptions(part, fields);
}

export function checkReadParts<Part>(parts: readonly Part[]): readonly Part[] {
  return Array.from(parts, (part) => {
    checkOptions(part, readPartTypes);
    return part;
  });
}
