import type { ChangeBatch } from '../history-source';
import { pathEndOf, pathStartOf } from './batch-columns';
import type { PathScope } from './path-scope';
import type { QueryState } from './query-state';
import { Replay, type CapturedChange } from './replay';
import { ValueLoader } from './value-loader';

/**
 * A long list of changes is processed in windows, so that memory stays bounded. Each window costs one scan of a base snapshot and one
 * replay. The first window is small, so that the first response is quick, and each later one is this many times larger.
 */
export const WINDOW_GROWTH = 32;
export const FIRST_WINDOW_CHANGES = 1024;
/** The share of a query's memory that the changes of one window may take before their states are computed. */
const WINDOW_SHARE = 1 / 4;
/** The memory that a change takes as an object, without its path. */
const CHANGE_BYTES = 256;

/** Consecutive selected changes, for which the znodes' states are computed together. */
export class ChangeWindow<Details> {
  /** The changes, in the order in which they were added. */
  readonly changes: (CapturedChange & { readonly details: Details })[] = [];

  constructor(
    readonly query: QueryState,
    private readonly scope: PathScope,
    private readonly changesMax: number,
  ) {}

  get isFull(): boolean {
    const { usedBytes, maxBytes } = this.query.budget;
    return this.changes.length >= this.changesMax || (this.changes.length > 0 && usedBytes >= maxBytes * WINDOW_SHARE);
  }

  /** Returns the ID of the change's path. */
  add(batch: ChangeBatch, index: number, details: Details): number {
    const { paths, budget } = this.query;
    budget.charge(CHANGE_BYTES);
    const path = paths.add(batch.paths, pathStartOf(batch, index), pathEndOf(batch, index));
    this.changes.push({
      zxid: batch.zxids[index] ?? 0,
      ordinal: batch.ordinals[index] ?? 0,
      path,
      before: 0,
      after: 0,
      isHidden: false,
      details,
    });
    return path;
  }

  /** Computes `before` and `after` of each change. `order` is the order of the changes, of which there must be at least one. */
  async replay(order: 'oldestFirst' | 'newestFirst'): Promise<ValueLoader> {
    const { query } = this;
    const changes = order === 'oldestFirst' ? this.changes : this.changes.slice().reverse();
    const replay = await Replay.at(query, (changes[0]?.zxid ?? 0) - 1, this.scope, 'listed');
    await replay.advance(changes.at(-1)?.zxid ?? 0, changes);
    return new ValueLoader(query, replay.base);
  }
}
