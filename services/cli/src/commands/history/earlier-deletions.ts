import { ErrorCode, type GroveClient } from '@grove/typescript';
import type { ChangeReader, EarlierDeletions } from '@grove/diagnosis';
import { hasCode } from '../../errors/cli-error';
import { escapeControlsInLine } from '../../output/escape-controls';
import { plural } from '../../output/plural';
import { isoTime } from '../../output/times';

/** The maximum number of paths that a note lists. */
const LISTED_MAX = 5;

export function changeReaderOf({ history }: GroveClient): ChangeReader {
  return async ({ path, recursive, since, untilZxid }, visit) => {
    const period = { since: 'zxid' in since ? since.zxid : new Date(since.timeMs), ...(untilZxid !== null && { until: untilZxid }) };
    try {
      for await (const change of history.changes(path, { recursive, withData: false, ...period })) if (!visit(change)) return;
    } catch (error) {
      // The history begins within the period, and no older state can be restored.
      if (!hasCode(error, ErrorCode.COMPACTED)) throw error;
    }
  };
}

/** Describes what the moment before the deletions would also bring back. */
export function earlierLines({ burstRoot, zxid, timeMs, paths }: EarlierDeletions): string[] {
  const finding =
    burstRoot === null
      ? `note: this moment follows other deletions, which began at ${isoTime(timeMs)}`
      : `warning: this moment is in the middle of a recursive deletion of ${burstRoot}, which began at ${isoTime(timeMs)}`;
  return [
    finding,
    `  --at ${zxid} would also bring back ${plural(paths.length, 'znode')}:`,
    ...paths.slice(0, LISTED_MAX).map((path) => `    ${path}`),
    ...(paths.length > LISTED_MAX ? [`    and ${paths.length - LISTED_MAX} more`] : []),
  ].map((line) => escapeControlsInLine(line));
}
