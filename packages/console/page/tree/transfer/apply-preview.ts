import { ErrorCode, SubtreeError, Transfer, type Cluster } from '@grove/subtree';
import { CallError } from '../../calls';
import { countText } from '../../count-text';
import { formatCount } from '../../human';
import { omissionsIn, type Notice } from './notice';
import type { Preview } from './previews';
import { shownError, type Task } from './task';

export interface Report {
  readonly isComplete: boolean;
  readonly summary: string;
  readonly notices: readonly Notice[];
  readonly error?: unknown;
}

const conflictCodes: readonly number[] = [ErrorCode.BADVERSION, ErrorCode.NOTEMPTY, ErrorCode.NONODE, ErrorCode.NODEEXISTS];

/** Writes a preview's steps and, for a move, deletes its source. It reports a failure or a stop instead of throwing. `verb` is a past participle. */
export async function applyPreview(verb: string, cluster: Cluster, preview: Preview, task: Task): Promise<Report> {
  const { ancestors, steps, destination, moved } = preview;
  const onProgress = ({ stage, written, deleted }: Transfer): void => {
    task.signal.throwIfAborted();
    const isDeleting = stage === 'deleting';
    task.report({
      label: isDeleting ? 'Deleting the source' : 'Writing znodes',
      done: isDeleting ? deleted : written,
      total: steps.length,
    });
  };
  const transfer = new Transfer(cluster, { moved, onProgress });
  try {
    const { lowCounters, kept, stale } = await transfer.run([[...ancestors, ...steps]]);
    const notices = [
      {
        text: 'New sequential children of these znodes may reuse earlier numbers, because their counters could not be raised',
        paths: lowCounters,
      },
      { text: 'Kept in the source, because they changed or appeared during the move. Move the subtree again to include them', paths: kept },
      { text: 'Stale copies, whose originals another client deleted during the move', paths: stale },
    ].map((notice) => ({ ...notice, isWarning: true }));
    if (kept.length + stale.length > 0)
      return { isComplete: false, summary: `${moved ?? ''} changed during the move to ${destination}.`, notices };
    if (lowCounters.length > 0)
      return { isComplete: false, summary: `All znodes were written to ${destination}, but not all sequence counters.`, notices };
    const count = (action: string): number => steps.filter((step) => step.action === action).length;
    const [created, overwritten, unchanged] = [count('create'), count('overwrite'), count('unchanged') + count('complete')].map(
      formatCount,
    );
    const details =
      steps[0]?.action === 'create' ? '' : `: ${created ?? ''} created, ${overwritten ?? ''} overwritten, ${unchanged ?? ''} unchanged`;
    const isComplete = omissionsIn(preview.notices).length === 0;
    const summary = `${verb} ${countText(steps.length, 'znode')} to ${destination}${details}.`;
    return { isComplete, summary: isComplete ? summary : `${summary} The result may be incomplete.`, notices };
  } catch (error) {
    const isStop = task.signal.aborted && (error === task.signal.reason || (error instanceof CallError && error.code === 'canceled'));
    const isConflict = error instanceof SubtreeError && conflictCodes.includes(error.code);
    const isUnknown = error instanceof CallError && error.reason === 'OUTCOMEUNKNOWN';
    const cause = isStop ? 'Stopped.' : isConflict ? 'Another client changed the source or the destination.' : 'Failed.';
    return {
      isComplete: false,
      summary: `${cause} ${stateLeft(preview, transfer, isUnknown)}`,
      notices: [],
      ...(!isStop && { error: shownError(error) }),
    };
  }
}

function stateLeft({ destination, ancestors, steps, moved }: Preview, { stage, written, deleted }: Transfer, isUnknown: boolean): string {
  const count = (done: number): string => `${isUnknown ? 'at least ' : ''}${formatCount(done)} of ${countText(steps.length, 'znode')}`;
  const resume = 'To continue, run it again with the same destination.';
  if (stage === 'deleting')
    return `All znodes were copied to ${destination}, and ${count(deleted)} were deleted from the source. ${resume}`;
  if (stage === 'numbering') return `All znodes were written to ${destination}, but new sequential children may reuse earlier numbers.`;
  const source = moved === null ? '' : ` ${moved} is unchanged.`;
  if (stage === 'copying')
    return `${destination} is incomplete, with ${count(Math.max(0, written - ancestors.length))}.${source} ${resume}`;
  return isUnknown && stage === 'committing'
    ? `The write to ${destination} takes effect completely or not at all, possibly later.`
    : 'Nothing was changed.';
}
