import {
  NodeKindNumber,
  WatchEventTypeNumber,
  WatcherTypeNumber,
  isClusterId,
  type Acl,
  type MembershipChange,
  type OperationType,
} from '@grove/wire';
import { checkOptions, numberOf, oneOf, optionTypes, type OptionType, type OptionTypes } from './argument-checks';
import type {
  AbortOptions,
  AddWatchOptions,
  ChildrenOptions,
  ClientPutOptions,
  CloseOptions,
  ConnectOptions,
  CreateOptions,
  DeleteOptions,
  FreshnessOptions,
  QuotaLimits,
  ReadOptions,
  RemoveWatchesOptions,
  SubtreeOptions,
  UpdateOptions,
  VersionOption,
} from './client-options';
import type { TlsOptions } from './tls-options';

/** Maps each option in `Options` to the validator that checks its type at run time. */

type TypesOf<Options> = Record<keyof Options, OptionType>;

const { unchecked, flag, number, int32, list, bytes, callback, signal } = optionTypes;
const eventType = oneOf(...Object.keys(WatchEventTypeNumber));
const types: OptionType = {
  expected: `an array in which each element is ${eventType.expected}`,
  accepts: (value) => Array.isArray(value) && value.every((type) => eventType.accepts(type)),
};
const acl: OptionType = {
  expected: 'an array of entries such as { rights, identity: { scheme, id } }',
  accepts: (value) =>
    Array.isArray(value)
      ? value.every((entry: Partial<Acl> | null) => entry?.rights !== undefined && 'identity' in entry)
      : list.accepts(value),
};
const clusterId: OptionType = { expected: 'a UUID', accepts: (value) => typeof value === 'string' && isClusterId(value) };
const count: OptionType = { expected: 'a non-negative 32-bit integer', accepts: (value) => int32.accepts(value) && numberOf(value) >= 0 };
const mzxid: OptionType = {
  expected: 'the mzxid of a Stat, or -1',
  accepts: (value) => Number.isSafeInteger(numberOf(value)) && numberOf(value) >= -1,
};
const consistency = oneOf('local', 'linearizable');

const chroot: OptionType = { expected: 'a path, such as /app', accepts: (value) => typeof value === 'string' };
const text: OptionType = { expected: 'a string', accepts: (value) => typeof value === 'string' };
const auth: OptionType = {
  expected: 'an array of { scheme, credential }',
  accepts: (value) => {
    for (const entry of Array.isArray(value) ? (value as unknown[]) : []) {
      if (typeof entry !== 'object' || entry === null) return false;
      checkOptions(entry, { scheme: text, credential: unchecked });
    }
    return list.accepts(value);
  },
};
/** The options of every function that opens its own connection. */
const connectionTypes = { clusterId, clientName: text, tls: unchecked, credentials: unchecked, signal };

export const abortTypes: TypesOf<AbortOptions> = { signal };
export const closeTypes: TypesOf<CloseOptions> = { timeoutMs: number, signal };
export const tlsTypes: TypesOf<TlsOptions> = {
  ca: unchecked,
  cert: unchecked,
  key: unchecked,
  caFile: text,
  certFile: text,
  keyFile: text,
  serverName: text,
};
export const connectTypes: TypesOf<ConnectOptions> = {
  endpoints: unchecked,
  chroot,
  ...connectionTypes,
  skipOtherClusters: flag,
  sessionTimeoutMs: number,
  connectTimeoutMs: number,
  auth,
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
  acl,
  parents: flag,
  forRecipe: flag,
  signal,
};
export const updateTypes: TypesOf<UpdateOptions> = { acl, parents: flag, signal };
export const putTypes: TypesOf<ClientPutOptions> = { ...updateTypes, expectedMzxid: mzxid };
export const subtreeTypes: TypesOf<SubtreeOptions> = {
  pageSize: count,
  ephemeralOnly: flag,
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
  endpoints: unchecked,
  chroot,
  ...connectionTypes,
  recursive: flag,
  types,
  withData: flag,
  withPreviousData: flag,
  startCursor: bytes,
  minZxid: number,
  auth,
  silenceMsMax: number,
  giveUpAfterMs: number,
};
export const unaryTypes = { ...connectionTypes, timeoutMs: number, auth };
export const initializeTypes = { ...unaryTypes, replicas: list };
export const terminateTypes = { ...unaryTypes, force: flag, noWait: flag };
export const snapshotTypes = { ...connectionTypes, auth, silenceMsMax: number };
export const writeOnceTypes = {
  ...connectionTypes,
  chroot,
  timeoutMs: number,
  attemptTimeoutMs: number,
  requestId: bytes,
  session: unchecked,
  identities: auth,
};
export const sessionsFilterTypes = { sessionId: number, owningBelow: text };
export const membershipChangeTypes: TypesOf<MembershipChange> = {
  version: number,
  joining: list,
  leaving: list,
  members: list,
  featureLevel: number,
  observing: list,
  promoting: list,
  replacing: list,
  dryRun: flag,
};

const versionedTypes: TypesOf<VersionOption> = { version: int32, signal };
const deleteTypes: TypesOf<DeleteOptions> = { ...versionedTypes, subtree: flag, breakLocks: flag, asOwner: flag, expectedMzxid: mzxid };
const freshnessTypes: TypesOf<FreshnessOptions> = { consistency, minZxid: number, signal };
const readTypes: TypesOf<ReadOptions> = { watch: callback, ...freshnessTypes };
export const childrenTypes: TypesOf<ChildrenOptions> = {
  ...readTypes,
  createdUpTo: {
    expected: 'a zxid (an integer from 0 to 2^53 - 2)',
    accepts: (value) => typeof value === 'number' && Number.isSafeInteger(value + 1) && value >= 0,
  },
  pageSize: number,
  withData: flag,
  withStat: flag,
  skipTag: text,
};
const typesOfRead: Partial<Record<OperationType, OptionTypes>> = {
  exists: readTypes,
  getData: readTypes,
  getChildren: readTypes,
  getSubtree: subtreeTypes,
  getAcl: freshnessTypes,
  getAllChildrenNumber: freshnessTypes,
  getEphemerals: freshnessTypes,
  listQuotas: freshnessTypes,
  multiRead: freshnessTypes,
  whoAmI: freshnessTypes,
};
const readPartNames = ['getData', 'getChildren', 'exists'];
const readPartTypes = { type: oneOf(...readPartNames), path: unchecked };
const anyPart = { type: oneOf('create', 'delete', 'setData', 'check', 'checkNotExists', ...readPartNames), path: unchecked };
const dataPart = { ...anyPart, data: unchecked, noData: flag };
/** The fields of each operation that has more than a path. */
const fieldsOfPart: Readonly<Record<string, OptionTypes | undefined>> = {
  create: {
    ...dataPart,
    kind: oneOf(...Object.keys(NodeKindNumber)),
    sequential: flag,
    ttlMs: number,
    acl,
    parents: flag,
    forRecipe: flag,
  },
  delete: { ...anyPart, version: int32, subtree: flag, breakLocks: flag, expectedMzxid: mzxid },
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
 * Validates the options with which a request is sent. In place of the options object, it also accepts `false` (no watch, as in ZooKeeper)
 * and a number (the index that `Array.map` passes to its callback).
 */
export function checkRequestOptions(options: unknown, type: OperationType): void {
  if (options !== false && typeof options !== 'number') checkOptions(options, typesOfRead[type] ?? abortTypes);
}

export function checkPart(part: { readonly type: string; readonly ephemeral?: unknown }): void {
  if (part.ephemeral === true) throw new TypeError("in an operation of a multi, use kind: 'ephemeral' instead of ephemeral: true");
  checkOptions(part, fieldsOfPart[part.type] ?? anyPart);
}

export function checkReadParts<Part>(parts: readonly Part[]): readonly Part[] {
  return Array.from(parts, (part) => {
    checkOptions(part, readPartTypes);
    return part;
  });
}
