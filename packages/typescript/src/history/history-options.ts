import type { Moment, RestoreStep } from '@grove/wire';
import { checkOptions, isDate, optionTypes, type OptionType } from '../argument-checks';
import type { AbortOptions } from '../client-options';

/** A past state of the tree. A Date selects the state after the last write at or before that time. A number is the zxid of a write. */
export type HistoryMoment = Date | number;

/** Options for {@link GroveHistory.changes}. */
export interface ChangesOptions extends AbortOptions {
  /** Also list the changes to all descendants. Default: false. */
  readonly recursive?: boolean;
  /** List only the changes after this moment. Default: as far back as the history is continuous. */
  readonly since?: HistoryMoment;
  /** List only the changes up to this moment. Default: now. */
  readonly until?: HistoryMoment;
  /** The maximum number of changes. Default: no limit. */
  readonly limit?: number;
  /** List only the changes before the one with this `cursor`. */
  readonly beforeCursor?: Uint8Array;
  /**
   * List only the changes of this writer: a session ID in decimal, or an identity such as `digest:ann`. An identity matches only on znodes
   * for which the caller had the admin permission. Default: all writers.
   */
  readonly writer?: string;
  /** Include the znodes' data. Default: true. */
  readonly withData?: boolean;
}

/** Options for {@link GroveHistory.getChildren}. */
export interface PastChildrenOptions extends AbortOptions {
  /** Include the children's data. Default: false. */
  readonly withData?: boolean;
}

/** Options for {@link GroveHistory.subtree}. */
export interface PastSubtreeOptions extends AbortOptions {
  /** The number of levels to return below the root. Default: 0, which returns all levels. */
  readonly maxDepth?: number;
  /** Include the znodes' data. Default: true. */
  readonly withData?: boolean;
}

/** Options for {@link GroveHistory.diff}. */
export interface DiffOptions extends AbortOptions {
  /** The later moment. Default: now. */
  readonly to?: HistoryMoment;
  /** Also compare all descendants. Default: true. */
  readonly recursive?: boolean;
  /** Include the znodes' data. Default: true. */
  readonly withData?: boolean;
}

/** Options for {@link GroveHistory.restore}. */
export interface RestoreOptions extends AbortOptions {
  /** Only report what the restore would do. Default: false. */
  readonly dryRun?: boolean;
  /** Also restore the data and ACL of znodes that have changed since the moment. Default: false. */
  readonly overwrite?: boolean;
  /** Also delete znodes that were created since the moment, except ephemeral znodes and their ancestors. Default: false. */
  readonly deleteNewer?: boolean;
  /** Resolve even if znodes stay unrestored or may be hidden. Then check `counts.keepChanged`, `conflict` and `failed`. Default: false. */
  readonly allowPartial?: boolean;
  /** The `range.last.zxid` of a dry run. A znode that has changed since then is kept and reported as a conflict. Default: now. */
  readonly previewedZxid?: number;
  /** Also restore the descendants. Default: true. */
  readonly recursive?: boolean;
  /**
   * Called with each batch of completed steps. Each znode is reported once. A returned promise is awaited. If the function throws or the
   * promise rejects, the restore stops with that error.
   */
  readonly onProgress?: (steps: readonly RestoreStep[]) => unknown;
}

type TypesOf<Options> = Record<keyof Options, OptionType>;

const { bytes, signal } = optionTypes;
const flag: OptionType = { expected: 'true or false', accepts: (value) => typeof value === 'boolean' };
const callback: OptionType = { expected: 'a function', accepts: (value) => typeof value === 'function' };
const zxid: OptionType = { expected: 'a zxid', accepts: (value) => Number.isSafeInteger(value) && (value as number) >= 0 };
const integerFrom = (min: number): OptionType => ({
  expected: `a 32-bit integer of at least ${min}`,
  accepts: (value) => typeof value === 'number' && (value | 0) === value && value >= min,
});
const moment: OptionType = {
  expected: 'a valid Date from 1970 on, or a zxid',
  accepts: (value) => zxid.accepts(value) || (isDate(value) && Number(value) >= 0),
};

export const changesTypes: TypesOf<ChangesOptions> = {
  recursive: flag,
  since: moment,
  until: moment,
  limit: integerFrom(1),
  beforeCursor: bytes,
  writer: { expected: 'a non-empty string', accepts: (value) => typeof value === 'string' && value !== '' },
  withData: flag,
  signal,
};
export const pastChildrenTypes: TypesOf<PastChildrenOptions> = { withData: flag, signal };
export const pastSubtreeTypes: TypesOf<PastSubtreeOptions> = { maxDepth: integerFrom(0), withData: flag, signal };
export const diffTypes: TypesOf<DiffOptions> = { to: moment, recursive: flag, withData: flag, signal };
const restoreTypes: TypesOf<RestoreOptions> = {
  dryRun: flag,
  overwrite: flag,
  deleteNewer: flag,
  allowPartial: flag,
  previewedZxid: zxid,
  recursive: flag,
  onProgress: callback,
  signal,
};

/** Elsewhere, null counts as absent. Here, that would turn a dry run into a write, or drop the protection of a preview. */
export function checkRestoreOptions(options: RestoreOptions): void {
  checkOptions(options, restoreTypes);
  for (const key of ['dryRun', 'previewedZxid'] as const) {
    if ((options[key] as unknown) === null) throw new TypeError(`${key} must be ${restoreTypes[key].expected}, not null`);
  }
}

export function momentOf(value: HistoryMoment): Moment {
  if (!moment.accepts(value)) throw new TypeError(`the moment must be ${moment.expected}`);
  return typeof value === 'number' ? { zxid: value } : { timeMs: value.getTime() };
}

export function optionalMomentOf(value: HistoryMoment | null | undefined): Moment | null {
  return value === undefined || value === null ? null : momentOf(value);
}

export function checkPathType(path: unknown): void {
  if (typeof path !== 'string') throw new TypeError(`the path must be a string, not ${typeof path}; check the order of the arguments`);
}
