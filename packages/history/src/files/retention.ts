import type { Run } from './catalog';

/**
 * The rules for taking and deleting bases. History is deleted one base at a time, together with the changes up to the next base, so bases
 * determine how closely the limits are followed.
 */

/** The number of bases per retention period, and per size limit of changes, if the bases are small. */
const BASES_PER_LIMIT = 4;
/** The changes between two bases fill at least this share of the size limit, unless the bases are due by age. */
const DUE_SHARE_MIN = 1 / 16;
/** A query scans the changes since the nearest base. */
const SCANNED_CHANGES_MAX = 5_000_000;
/** A query reads one change file at a time. */
const CHANGE_FILE_BYTES_MAX = 4 * 1024 * 1024;
/** A first base may take this share of the size limit. */
const FIRST_BASE_SHARE = 0.75;

export interface Limits {
  readonly retentionMs: number;
  readonly maxBytes: number;
}

/** Returns the size at which a change file is closed. Only whole files are deleted. */
export function changeFileBytes(maxBytes: number): number {
  return Math.min(CHANGE_FILE_BYTES_MAX, maxBytes * DUE_SHARE_MIN);
}

/** Returns true if a range can begin with a base of this size. */
export function fitsFirstBase(baseBytes: number, maxBytes: number): boolean {
  return baseBytes <= maxBytes * FIRST_BASE_SHARE;
}

/** Returns what a run has recorded since its last base. */
function sinceLastBase({ bases, files }: Run): { readonly bytes: number; readonly changes: number } {
  const zxid = bases.at(-1)?.zxid ?? 0;
  let bytes = 0;
  let changes = 0;
  for (const { span, bytes: fileBytes } of files) {
    const share = Math.min(1, Math.max(0, (span.last - zxid) / (span.last - span.after)));
    bytes += share * (fileBytes + span.logBytes);
    changes += share * span.count;
  }
  return { bytes, changes };
}

/** Returns true if another base fits without deleting the run's last base. */
export function fitsNextBase(run: Run, baseBytes: number, maxBytes: number): boolean {
  return (run.bases.at(-1)?.bytes ?? 0) + sinceLastBase(run).bytes + baseBytes <= maxBytes;
}

/** Returns why the run that is being recorded needs another base, or null. */
export function whyBaseIsDue(run: Run, baseBytes: number, uptimeMs: number, { retentionMs, maxBytes }: Limits): 'age' | 'size' | null {
  const base = run.bases.at(-1);
  if (base === undefined || base.zxid === run.last.zxid || !fitsNextBase(run, baseBytes, maxBytes)) return null;
  // Large bases are taken less often, so that those of one period fill at most half of the size limit.
  const perPeriod = Math.min(BASES_PER_LIMIT, Math.max(1, Math.floor(maxBytes / 2 / Math.max(1, baseBytes)) - 1));
  if (uptimeMs - base.uptimeMs >= retentionMs / perPeriod) return 'age';
  const since = sinceLastBase(run);
  // A large base is replaced earlier, while two bases still fit.
  const dueBytes = Math.max(maxBytes * DUE_SHARE_MIN, Math.min(maxBytes / BASES_PER_LIMIT, (maxBytes - 2 * baseBytes) / 2));
  return since.bytes >= dueBytes || (since.changes >= SCANNED_CHANGES_MAX && since.bytes >= baseBytes) ? 'size' : null;
}

/** Returns true if the run's last base is old enough to be replaced, but the run has no change after it. */
export function isIdleSinceOldBase({ bases, last }: Run, uptimeMs: number, retentionMs: number): boolean {
  const base = bases.at(-1);
  return base?.zxid === last.zxid && uptimeMs - base.uptimeMs >= retentionMs / BASES_PER_LIMIT;
}

/** Returns true if the oldest base describes no state of the retention period, or if it cannot be replaced and is far too old. */
export function isOldestBaseExpired(runs: readonly Run[], uptimeMs: number, retentionMs: number, canBeReplaced: boolean): boolean {
  const [oldest, next] = runs.flatMap(({ bases }) => bases);
  if (next !== undefined) return uptimeMs - next.uptimeMs >= retentionMs;
  return oldest !== undefined && !canBeReplaced && uptimeMs - oldest.uptimeMs >= 2 * retentionMs;
}
