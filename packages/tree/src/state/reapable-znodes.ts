import { Field, NumberField, RowKind, type ZnodeColumns } from '../memory/znode-columns';
import { UNUSED_CONTAINER_MS_MAX } from '../tree-limits';
import { ClockOffsets } from './clock-offsets';

/** Maximum number of znodes visited per `collect` call. */
const ROWS_PER_CALL = 10_000;

/**
 * A linked list of all container and TTL znodes, used to find the expired ones. The list uses the same link fields as the lists of
 * ephemeral znodes. The list order can differ between replicas, so expired znodes are deleted only through a log entry, never directly.
 */
export class ReapableZnodes {
  readonly clockOffsets = new ClockOffsets();
  count = 0;
  /** No TTL znode expires before this log time. Changes can leave it too early, and each complete scan corrects it. */
  nextExpiryMs = Infinity;
  /** The same bound for the znodes that the current scan has visited, or that have changed during it. */
  private nextExpiryInScanMs = Infinity;
  private first = 0;
  /** Row of the znode at which the next `collect` resumes, or 0 to start at the head of the list. */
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
    this.noteExpiry(row);
  }

  /** Must be called if a znode may expire sooner than before, such as after the deletion of a child. */
  noteExpiry(row: number): void {
    if (this.columns.get(row, Field.kind) !== RowKind.ttl || this.columns.get(row, Field.childCount) !== 0) return;
    const logTimeMs = this.expiryMs(row) - this.clockOffsets.currentMs;
    this.nextExpiryMs = Math.min(this.nextExpiryMs, logTimeMs);
    this.nextExpiryInScanMs = Math.min(this.nextExpiryInScanMs, logTimeMs);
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
   * Returns true if the znode has expired at `timeMs`. Only a znode without children can expire. A TTL znode expires once it has been
   * unmodified for its TTL. An empty container expires immediately if it has ever had a child, and otherwise after a grace period (compare
   * ZooKeeper's ContainerManager).
   */
  isDue(row: number, timeMs: number): boolean {
    const columns = this.columns;
    if (columns.get(row, Field.childCount) !== 0) {
      return false;
    }
    switch (columns.get(row, Field.kind)) {
      case RowKind.ttl:
        return this.expiryMs(row) <= timeMs;
      case RowKind.container:
        return (
          columns.get(row, Field.creations) !== 0 ||
          this.timestampMs(row, NumberField.ctimeMs, NumberField.czxid) + UNUSED_CONTAINER_MS_MAX <= timeMs
        );
      default:
        return false;
    }
  }

  private expiryMs(row: number): number {
    return this.timestampMs(row, NumberField.mtimeMs, NumberField.mzxid) + this.columns.getNumber(row, NumberField.owner);
  }

  /** Returns one of the znode's timestamps, adjusted for the clock corrections made since that timestamp was written. */
  private timestampMs(row: number, timeField: number, zxidField: number): number {
    return this.columns.getNumber(row, timeField) + this.clockOffsets.shiftSince(this.columns.getNumber(row, zxidField));
  }

  /** Passes up to `max` expired znodes to `found`, resuming where the previous call stopped. The work per call is bounded. */
  collect(timeMs: number, max: number, withContainers: boolean, found: (row: number) => void): void {
    if (this.cursor === 0) this.nextExpiryInScanMs = Infinity;
    let row = this.cursor === 0 ? this.first : this.cursor;
    let left = max;
    for (let visited = 0; row !== 0 && left > 0 && visited < ROWS_PER_CALL; visited += 1) {
      this.noteExpiry(row);
      if (this.isDue(row, timeMs) && (withContainers || this.columns.get(row, Field.kind) === RowKind.ttl)) {
        found(row);
        left -= 1;
      }
      row = this.columns.get(row, Field.nextEphemeral);
    }
    this.cursor = row;
    if (row === 0) this.nextExpiryMs = this.nextExpiryInScanMs;
  }
}
