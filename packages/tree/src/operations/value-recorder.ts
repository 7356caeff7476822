import { NO_DATA, type ValueRing } from '../memory/value-ring';
import { Field } from '../memory/znode-columns';
import { ChangeNumber } from '../state/change-history';
import type { ZnodeStore } from '../state/znode-store';
import type { ResponseEncoder } from './response-encoder';

const NO_WORDS = new Int32Array(0);

/** Copies the Stat and data of each changed znode into a ring buffer for watchers, before a later change overwrites them. */
export class ValueRecorder {
  constructor(
    readonly ring: ValueRing,
    private readonly store: ZnodeStore,
    private readonly encoder: ResponseEncoder,
  ) {}

  /** Saves the znode's current data as the previous value. Must be called before the data is replaced or the znode is deleted. */
  beforeReplacement(row: number): void {
    const { columns, arena } = this.store;
    const length = columns.get(row, Field.dataLength);
    if (length === 0) {
      this.ring.keepPrevious(NO_WORDS, 0, columns.hasNoData(row) ? NO_DATA : 0);
      return;
    }
    // Once the data is gone from the tree, no verification would find that it was corrupted. The event then marks it as absent.
    if (!this.store.isDataIntact(row)) return;
    const ref = columns.get(row, Field.dataRef) >>> 0;
    this.ring.keepPrevious(arena.wordsOf(ref), arena.offsetOf(ref) >>> 2, length);
  }

  /** Records the znode's Stat and data after a change. Must be called once for each record in the change history, in history order. */
  changed(change: number, row: number): void {
    const { columns, arena } = this.store;
    if (change === ChangeNumber.deleted) {
      this.beforeReplacement(row);
      this.ring.append(NO_WORDS, 0, null, 0, 0);
      return;
    }
    const stat = this.encoder.encodedStatWords(row);
    const length = columns.get(row, Field.dataLength);
    if (length === 0) {
      this.ring.append(stat, this.encoder.encodedStatLength, NO_WORDS, 0, columns.hasNoData(row) ? NO_DATA : 0);
      return;
    }
    const ref = columns.get(row, Field.dataRef) >>> 0;
    this.ring.append(stat, this.encoder.encodedStatLength, arena.wordsOf(ref), arena.offsetOf(ref) >>> 2, length);
  }
}
