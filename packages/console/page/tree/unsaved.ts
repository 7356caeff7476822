import type { Draft } from './editing/draft';
import type { Znode } from './znode';

/**
 * Identifies the znode data that an edit is based on. The data version alone is not enough, because the version restarts at 0 if the znode
 * is deleted and recreated.
 */
export interface EditBase {
  readonly version: number;
  readonly mzxid: string;
  readonly czxid: string;
}

/** An edit in progress. */
export interface Edited extends Draft, EditBase {
  /** The mzxid of the data that the draft was made from. It differs from `mzxid` if editing continued after a conflict. */
  readonly openedMzxid: string;
}

export function editBaseOf({ stat = {} }: Znode): EditBase {
  return { version: stat.version ?? 0, mzxid: stat.mzxid ?? '0', czxid: stat.czxid ?? '0' };
}

/** Unsaved edits by znode path. An edit is kept when the user navigates to another znode. */
export const unsaved = new Map<string, Edited>();

// Ask for confirmation before the page closes with unsaved edits.
addEventListener('beforeunload', (event) => {
  if (unsaved.size > 0) event.preventDefault();
});
