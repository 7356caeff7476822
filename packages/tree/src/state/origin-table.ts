import type { Disposition, Origin } from '../types';
import type { ItemHasher } from './digest';

interface Position {
  epoch: number;
  number: number;
}

/**
 * Tracks the last applied log entry from each origin (the replica that received the entry from a client). A replica numbers its entries
 * starting at 1 in each epoch (process lifetime). The entries are applied exactly once and in that order, even if a leader change
 * duplicates or drops some of them.
 *
 * A replica that is removed from the cluster stays in the table, because it may rejoin in the same epoch and old copies of its entries may
 * still arrive. Replica IDs range from 1 to 9, so the table stays small.
 */
export class OriginTable {
  private readonly positions = new Map<number, Position>();

  /**
   * Classifies a log entry as the next expected entry, a duplicate, a gap or stale, using the number that its originating replica assigned.
   * Records the number only if the entry is the next expected entry.
   */
  admit(origin: Origin): Disposition {
    if (origin.replica === 0) {
      return 'applied';
    }
    const position = this.positions.get(origin.replica);
    if (position === undefined || origin.epoch > position.epoch) {
      if (origin.number !== 1) {
        return origin.number > 1 ? 'gap' : 'duplicate';
      }
      this.positions.set(origin.replica, { epoch: origin.epoch, number: 1 });
      return 'applied';
    }
    if (origin.epoch < position.epoch) {
      return 'stale';
    }
    if (origin.number !== position.number + 1) {
      return origin.number > position.number ? 'gap' : 'duplicate';
    }
    position.number += 1;
    return 'applied';
  }

  lastNumber(replica: number, epoch: number): number {
    const position = this.positions.get(replica);
    return position !== undefined && position.epoch === epoch ? position.number : 0;
  }

  /** Returns the epoch (process lifetime) of the last applied entry that `replica` originated, or 0 if there is none. */
  lastEpoch(replica: number): number {
    return this.positions.get(replica)?.epoch ?? 0;
  }

  restore(replica: number, epoch: number, number: number): void {
    this.positions.set(replica, { epoch, number });
  }

  /** Visits the last applied epoch and entry number of each replica. The order is by replica ID, so it is deterministic. */
  forEach(visit: (replica: number, epoch: number, number: number) => void): void {
    for (const [replica, { epoch, number }] of [...this.positions].sort(([a], [b]) => a - b)) {
      visit(replica, epoch, number);
    }
  }

  hashInto(hasher: ItemHasher): void {
    this.forEach((replica, epoch, number) => {
      hasher.number(replica);
      hasher.number(epoch);
      hasher.number(number);
    });
  }
}
