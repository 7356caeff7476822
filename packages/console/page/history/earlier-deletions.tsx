import { findEarlierDeletions, type EarlierDeletions } from '@grove/diagnosis';
import type { Json } from '@grove/wire';
import type { JSX } from 'preact';
import { countText } from '../count-text';
import { PathText } from '../user-text';
import { changeReaderOf } from './change-reader';
import { LocalTime } from './local-time';
import { PathList } from './path-list';

const PATHS_SHOWN = 3;

/** Returns the deletions below `paths` that lead up to a moment. A recursive deletion that spans the moment takes precedence. */
export async function readEarlierDeletions(
  paths: readonly string[],
  at: Json.HistoryPoint | undefined,
  signal: AbortSignal,
): Promise<EarlierDeletions | null> {
  let first: EarlierDeletions | null = null;
  for (const path of paths) {
    const found = await findEarlierDeletions(changeReaderOf(signal), path, {
      zxid: Number(at?.zxid ?? 0),
      timeMs: Number(at?.timeMs ?? 0),
    });
    if (found !== null && found.burstRoot !== null) return found;
    first ??= found;
  }
  return first;
}

interface Props {
  readonly earlier: EarlierDeletions;
  readonly onChoose: (zxid: number) => void;
}

/** Offers the moment before the deletions, with what it would also bring back. */
export function EarlierMoment({ earlier: { burstRoot, zxid, timeMs, paths }, onChoose }: Props): JSX.Element {
  return (
    <p class={burstRoot === null ? '' : 'warning'}>
      {burstRoot === null
        ? 'This moment follows other deletions'
        : ['This moment is in the middle of a recursive deletion of ', <PathText path={burstRoot} />]}
      , which began at <LocalTime ms={String(timeMs)} />. The state at zxid {zxid} would also bring back {countText(paths.length, 'znode')}:{' '}
      <PathList paths={paths} shownMax={PATHS_SHOWN} />.{' '}
      <button type="button" onClick={() => onChoose(zxid)}>
        Preview zxid {zxid}
      </button>
    </p>
  );
}
