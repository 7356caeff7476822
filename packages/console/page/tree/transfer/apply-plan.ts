import { CallError } from '../../calls';
import { countText } from '../../count-text';
import { formatCount } from '../../human';
import { callInOrder } from '../in-order';
import { deleteMoved, deleteUnchanged, findLeftovers, type MoveSource } from './delete-moved';
import { batchesOf, commit, isConflict, isOutcomeUnknown } from './multi-batches';
import { forEachParallel, type Task } from './task';
import type { WritePlan } from './write-plan';

/** A remark in a preview or a report. If `paths` is empty, the remark does not apply and is not shown. */
export interface Notice {
  readonly text: string;
  readonly paths?: readonly string[];
  readonly isWarning?: boolean;
}

export interface Report {
  readonly isComplete: boolean;
  readonly summary: string;
  readonly notices: readonly Notice[];
  readonly error?: unknown;
}

/** How far the writes have come, which determines the state that a failure leaves. */
interface State {
  stage: 'writing' | 'numbering' | 'deleting';
  written: number;
  readonly deleted: Set<string>;
}

/** Returns the operations of the whole copy or move if they fit in one multi, and null otherwise. */
export function atomicWritesOf(plan: WritePlan, source: MoveSource | null): readonly { readonly parts: readonly object[] }[] | null {
  // The deletes come first, so that a move within a quota needs no spare capacity.
  const deletes = source?.records.map((record) => ({ parts: [deleteUnchanged(source, record, plan)] })).reverse() ?? [];
  const [first = [], second] = batchesOf([...deletes, ...plan.steps], plan.limits);
  return second === undefined ? first : null;
}

/** Writes a plan and, for a move, deletes its source. It reports a failure or a stop instead of throwing. `verb` is a past participle. */
export async function applyPlan(verb: string, plan: WritePlan, source: MoveSource | null, task: Task): Promise<Report> {
  const { steps, destination } = plan;
  const state: State = { stage: 'writing', written: 0, deleted: new Set() };
  const atomic = atomicWritesOf(plan, source);
  const notices: Notice[] = [];
  try {
    for (const batch of atomic === null ? batchesOf(steps, plan.limits) : [atomic]) {
      task.signal.throwIfAborted();
      task.report({ label: 'Writing znodes', done: state.written, total: steps.length });
      await commit(batch);
      state.written = atomic === null ? state.written + batch.length : steps.length;
    }
    state.stage = 'numbering';
    const paths = await raiseCounters(plan, task);
    const text =
      'New sequential children of these znodes may reuse earlier numbers. Raising a sequence counter requires the admin permission and feature level 4';
    notices.push({ text, paths, isWarning: true });
    if (source !== null && atomic === null) {
      state.stage = 'deleting';
      await deleteMoved(source, plan, task, state.deleted);
      const { kept, stale } = await findLeftovers(source, destination, state.deleted, task);
      notices.push(
        {
          text: 'Kept in the source, because they changed or appeared during the move. Move the subtree again to include them',
          paths: kept,
          isWarning: true,
        },
        { text: 'Stale copies, whose originals another client deleted during the move', paths: stale, isWarning: true },
      );
      if (kept.length + stale.length > 0)
        return { isComplete: false, summary: `${source.path} changed during the move to ${destination}.`, notices };
    }
    const count = (action: string): string => formatCount(steps.filter((step) => step.action === action).length);
    const details =
      steps[0]?.action === 'create' ? '' : `: ${count('create')} created, ${count('overwrite')} overwritten, ${count('keep')} unchanged`;
    return { isComplete: true, summary: `${verb} ${countText(steps.length, 'znode')} to ${destination}${details}.`, notices };
  } catch (error) {
    const isStop = task.signal.aborted && (error === task.signal.reason || (error instanceof CallError && error.code === 'canceled'));
    const cause = isStop ? 'Stopped.' : isConflict(error) ? 'Another client changed the source or the destination.' : 'Failed.';
    const left = stateLeft(plan, atomic === null ? source : null, state, isOutcomeUnknown(error));
    return { isComplete: false, summary: `${cause} ${left}`, notices, ...(!isStop && { error }) };
  }
}

/** `undeleted` is the source of a move that deletes it in separate writes. */
function stateLeft(
  { destination, steps }: WritePlan,
  undeleted: MoveSource | null,
  { stage, written, deleted }: State,
  isUnknown: boolean,
): string {
  const count = (done: number): string => `${isUnknown ? 'at least ' : ''}${formatCount(done)} of ${countText(steps.length, 'znode')}`;
  const resume = 'To continue, run it again with the same destination.';
  if (stage === 'deleting')
    return `All znodes were copied to ${destination}, and ${count(deleted.size)} were deleted from the source. ${resume}`;
  const source = undeleted === null ? '' : ` ${undeleted.path} is unchanged.`;
  if (stage === 'numbering')
    return `All znodes were written to ${destination}, but new sequential children may reuse earlier numbers.${source}`;
  if (written > 0) return `${destination} is incomplete, with ${count(written)}.${source} ${resume}`;
  return isUnknown
    ? `The first write to ${destination} takes effect completely or not at all, possibly later.${source}`
    : 'Nothing was changed.';
}

/** Returns the paths whose sequence counter remains too low. */
async function raiseCounters({ counters }: WritePlan, task: Task): Promise<readonly string[]> {
  const refused: string[] = [];
  await forEachParallel(task, 'Raising sequence counters', counters, async (counter) => {
    try {
      await callInOrder('AdvanceSequence', counter);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.reason === 'NOAUTH' || error.code === 'unimplemented') refused.push(counter.path);
      else if (error.reason !== 'NONODE') throw error;
    }
  });
  return refused;
}
