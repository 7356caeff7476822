/** The messages that describe the result of a copy. `root` is the path of the subtree in the target. */
import type { CopyState } from '@grove/migration/copy/copy-state';
import { absolutePath } from '@grove/subtree';
import { plural } from '../../output/plural';

const PATHS_SHOWN = 5;

/** Returns the end of an "in sync" line: the size of the copy. */
export function summary({ znodes, bytes }: CopyState): string {
  return `${plural(znodes, 'znode')}, ${plural(bytes, 'byte')}`;
}

/** Returns the last line of a copy that was stopped with Ctrl-C. It says "in sync" only if the final comparison has confirmed that. */
export function stoppedLine(zxid: string, tally: CopyState): string {
  const changed = tally.diverged('changed').length;
  const unreadable = tally.diverged('unreadable').length;
  const problems = [
    ...(changed > 0 ? [`${plural(changed, 'znode differs', 'znodes differ')} in the target`] : []),
    ...(unreadable > 0 ? [`${plural(unreadable, 'znode')} could not be compared`] : []),
    ...(tally.occupied.length > 0 ? [`${plural(tally.occupied.length, 'subtree was', 'subtrees were')} not copied`] : []),
  ];
  return problems.length === 0
    ? `stopped in sync at zxid ${zxid}, ${summary(tally)}`
    : `stopped at zxid ${zxid}, ${summary(tally)}; ${problems.join(', and ')}`;
}

export function divergenceProblems(tally: CopyState, root: string): string[] {
  const changed = tally.diverged('changed');
  const unreadable = tally.diverged('unreadable');
  const notes: string[] = [];
  if (changed.length > 0) {
    notes.push(
      `${plural(changed.length, 'znode is', 'znodes are')} now ${tally.deletes ? 'missing, different or new' : 'missing or different'} in the target: ${listed(changed, root)}. ` +
        "The copy preserves other clients' writes. To overwrite them with the source, run the command again",
    );
  }
  if (unreadable.length > 0) {
    notes.push(
      `you may not read ${plural(unreadable.length, 'znode')} in the target, so changes by other clients would go unnoticed: ` +
        `${listed(unreadable, root)}. To overwrite any such changes, run the command again as a superuser`,
    );
  }
  return notes;
}

export function notCopied({ occupied }: CopyState, root: string): string {
  return (
    `${plural(occupied.length, 'subtree was', 'subtrees were')} not copied because the target has an ephemeral znode at the same path: ` +
    `${listed(occupied, root)}. Delete the ephemeral znodes, then run the command again`
  );
}

/** Returns notes about znodes that were not copied, or that were kept in the target. */
export function summaryNotes({ ephemerals, leftAlone }: CopyState): string[] {
  const notes: string[] = [];
  if (ephemerals > 0)
    notes.push(`skipped ${plural(ephemerals, 'ephemeral znode')}; clients must recreate their ephemeral znodes after migrating`);
  if (leftAlone > 0)
    notes.push(
      `kept ${plural(leftAlone, 'subtree that exists', 'subtrees that exist')} only in the target; use --delete to remove such subtrees`,
    );
  return notes;
}

function listed(paths: readonly string[], root: string): string {
  const shown = paths.slice(0, PATHS_SHOWN).map((path) => absolutePath(root, path));
  return shown.join(', ') + (paths.length > PATHS_SHOWN ? ` and ${paths.length - PATHS_SHOWN} more` : '');
}
