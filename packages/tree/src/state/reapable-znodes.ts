import { Field, NumberField, RowKind, type ZnodeColumns } from '../memory/znode-columns';
import { UNUSED_CONTAINER_MS_MAX } from '../tree-limits';
import { ClockOffsets } from './clock-offsets';

/** Maximum rows visited per `collect` call. */
const ROWS_PER_CALL = 10_000;

/**
 * A linked list of all container and TTL znodes, which reuses the link fields of ephemeral znodes. Its order is local to the replica, so
 * every resulting deletion goes through the log.
 */
export class ReapableZnodes {
  readonly clockOffsets = new ClockOffsets();
  count = 0;
  private first = 0;
  /** The row at which the next `collect` resumes, or 0 to start over. */
  private cursor = 0;

  constructor(private readonly columns: ZnodeColumns) {}

  static isKind(kind: number): boolean {
    return kind === RowKind.container || kind === RowKind.ttl;
  }

  /** True while a scan of the list is incomplete. */
  get passPending(): boolean {
    return this.cursor !== 0;
  }

  link(row: number): void {
    const columns = this.columns;
    columns.set(row, Field.previousEphemeral, 0);
    columns.set(row, Field.nextEphemeral, this.first);
    if (this.first !== 0) {
      columns.set(this.first, Field.previousEphemeral, row);
    }
    this.first = row;
    this.count += 1;
  }

  unlink(row: number): void {
    const columns = this.columns;
    const next = columns.get(row, Field.nextEphemeral);
    const previous = columns.get(row, Field.previousEphemeral);
    if (previous === 0) {
      this.first = next;
    } else {
      columns.set(previous, Field.nextEphemeral, next);
    }
    if (next !== 0) {
      columns.set(next, Field.previousEphemeral, previous);
    }
    if (this.cursor === row) {
      this.cursor = next;
    }
    this.count -= 1;
  }

  /**
   * Returns true if the znode has expired at `timeMs`. It must have no children. A TTL znode expires once it has been unmodified for its
   * TTL. A container expires once it has had a child, or after a grace period (compare ZooKeeper's ContainerManager).
   */
  isDue(row: number, timeMs: number): boolean {
    const columns = this.columns;
    if (columns.get(row, Field.childCount) !== 0) {
      return false;
    }
    switch (columns.get(row, Field.kind)) {
      case RowKind.ttl:
        return this.timestampMs(row, NumberField.mtimeMs, NumberField.mzxid) + columns.getNumber(row, NumberField.owner) <= timeMs;
      case RowKind.container:
        return (
          columns.get(row, Field.creations) !== 0 ||
          this.timestampMs(row, NumberField.ctimeMs, NumberField.czxid) + UNUSED_CONTAINER_MS_MAX <= timeMs
        );
      default:
        return false;
    }
  }

  /** Returns a timestamp of the row, adjusted by the clock corrections since the zxid that wrote it. */
  private timestampMs(row: number, timeField: number, zxidField: number): number {
    return this.columns.getNumber(row, timeField) + this.clockOffsets.shiftSince(this.columns.getNumber(row, zxidField));
  }

  /** Reports up to `max` expired rows, resuming where the previous call stopped. The work per call is bounded. */
  collect(timeMs: number, max: number, found: (row: number) => void): void {
    let row = this.cursor === 0 ? this.first : this.cursor;
    let left = max;
    for (let looked = 0; row !== 0 && left > 0 && looked < ROWS_PER_CALL; looked += 1) {
      if (this.isDue(row, timeMs)) {
        found(row);
        left -= 1;
      }
      row = this.columns.get(row, Field.nextEphemeral);
    }
    this.cursor = row;
  }
}
