import { NO_DATA, type ValueRing } from '../memory/value-ring';
import { Field } from '../memory/znode-columns';
import { ChangeNumber } from '../state/change-history';
import type { ZnodeStore } from '../state/znode-store';
import type { AnswerEncoder } from './answer-encoder';

const NO_WORDS = new Int32Array(0);

/** Copies the Stat and data of each change into the value ring while the row still holds them. */
export class ValueRecorder {
  constructor(
    readonly ring: ValueRing,
    private readonly store: ZnodeStore,
    private readonly encoder: AnswerEncoder,
  ) {}

  /** Must be called before a row's data is replaced or the row is deleted. */
  beforeReplacement(row: number): void {
    const { columns, arena } = this.store;
    const length = columns.get(row, Field.dataLength);
    if (length === 0) {
      this.ring.keepPrevious(NO_WORDS, 0, columns.hasNoData(row) ? NO_DATA : 0);
      return;
    }
    const ref = columns.get(row, Field.dataRef) >>> 0;
    this.ring.keepPrevious(arena.wordsOf(ref), arena.offsetOf(ref) >>> 2, length);
  }

  /** Must be called once per history record, in the same order. */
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
