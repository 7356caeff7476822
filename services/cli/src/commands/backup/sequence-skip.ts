import { CREATIONS_MAX, LOST_NUMBERS, skipForAge, type SavedState } from '@grove/backup';
import { counterOf, type Step } from '@grove/subtree';
import { CliError } from '../../errors/cli-error';

/**
 * Advances the counters of a restore past the numbers that were issued after the backup, by the rule of a recovery. Three kinds of znodes
 * need no skip: one that was never deleted, one that an earlier run has advanced, and a container, whose numbers start again anyway.
 */
export async function* skipLostNumbers(batches: AsyncIterable<Step[]>, state: SavedState, nowMs: number): AsyncGenerator<Step[]> {
  const skip = LOST_NUMBERS + skipForAge(nowMs - state.header.timeMs);
  const advanced = (step: Step): Step => {
    const { path, znode, existing } = step;
    const { counter = 0, lifetime } = znode;
    if (lifetime?.kind === 'container') return step;
    if (existing !== null && (existing.stat.czxid === state.stat(path)?.czxid || counterOf(existing.stat) >= counter + LOST_NUMBERS))
      return step;
    if (counter + skip > CREATIONS_MAX)
      throw new CliError(
        `the sequence counter of ${path} is too near its maximum to advance; pass --keep-sequences to accept repeated numbers`,
      );
    return { ...step, znode: { ...znode, counter: counter + skip } };
  };
  for await (const batch of batches) yield batch.map(advanced);
}
