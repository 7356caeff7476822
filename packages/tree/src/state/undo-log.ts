import { Field, NumberField } from '../memory/znode-columns';
import { ChangeNumber, type ChangeHistory } from './change-history';
import type { ZnodeStore } from './znode-store';

/** Marks a data change that produces no history record or watch event. */
const REWRITTEN = -1;

interface Step {
  change: number;
  row: number;
  part: number;
  ordinal: number;
  /**
   * `version` and `zxid` hold the values to restore on rollback. For a data change, they are the znode's version and mzxid. For a creation
   * or deletion, they are the parent's count of created children and its pzxid.
   */
  version: number;
  zxid: number;
  /** This field and the following fields hold the changed znode's previous mtime, data and kind, to be restored on rollback. */
  mtimeMs: number;
  dataRef: number;
  dataLength: number;
  dataLow: number;
  dataHigh: number;
  /** The owner field of an implicit container, or -1 for any other znode. */
  implicitOwner: number;
}

/**
 * Records the changes made by the operations of a multi. A commit writes the changes to the history and frees the deleted znodes and
 * replaced data. A rollback undoes the changes in reverse order, so a failed multi leaves no trace.
 */
export class UndoLog {
  /** Index, within the multi, of the operation being applied. */
  part = 0;
  private readonly steps: Step[] = [];
  private count = 0;

  constructor(private readonly store: ZnodeStore) {}

  /** Records the creation of a znode. Must be called before the parent is changed and the znode is attached. */
  created(row: number, parent: number, ordinal: number): void {
    this.structural(ChangeNumber.created, row, parent, ordinal);
  }

  /** Records the deletion of a znode. Must be called before the parent is changed and the znode is detached. */
  deleted(row: number, parent: number, ordinal: number): void {
    this.structural(ChangeNumber.deleted, row, parent, ordinal);
  }

  /** Records a data change. Must be called before the znode is changed. The old data stays allocated until the multi commits. */
  dataChanged(row: number, ordinal: number): void {
    this.data(ChangeNumber.dataChanged, row, ordinal);
  }

  /** Records that the sequence counter of a znode that this multi has created is raised. A rollback has nothing to restore. */
  sequenceAdvanced(row: number, ordinal: number): void {
    this.next(ChangeNumber.sequenceAdvanced, row, ordinal);
  }

  /** Like `dataChanged`, for a change that is not recorded in the history. */
  rewritten(row: number): void {
    this.data(REWRITTEN, row, 0);
  }

  private data(change: number, row: number, ordinal: number): void {
    const columns = this.store.columns;
    const step = this.next(change, row, ordinal);
    step.version = columns.get(row, Field.version);
    step.zxid = columns.getNumber(row, NumberField.mzxid);
    step.mtimeMs = columns.getNumber(row, NumberField.mtimeMs);
    step.dataRef = columns.get(row, Field.dataRef) >>> 0;
    step.dataLength = columns.get(row, Field.dataLength);
    step.dataLow = columns.get(row, Field.dataLow);
    step.dataHigh = columns.get(row, Field.dataHigh);
    step.implicitOwner = this.store.isImplicitContainer(row) ? columns.getNumber(row, NumberField.owner) : -1;
  }

  commit(zxid: number, history: ChangeHistory): void {
    const { columns, arena } = this.store;
    for (let i = 0; i < this.count; i += 1) {
      const step = this.steps[i];
      if (step === undefined) {
        break;
      }
      if (step.change === REWRITTEN) {
        arena.free(step.dataRef, step.dataLength);
        continue;
      }
      const pathRef = columns.get(step.row, Field.pathRef) >>> 0;
      history.record(
        zxid,
        step.ordinal,
        step.change,
        step.part,
        columns.get(step.row, Field.acl),
        this.store.parentAcl(step.row),
        arena.bytesOf(pathRef),
        arena.offsetOf(pathRef),
        columns.get(step.row, Field.pathLength),
      );
      if (step.change === ChangeNumber.deleted) {
        this.store.release(step.row);
      } else if (step.change === ChangeNumber.dataChanged) {
        arena.free(step.dataRef, step.dataLength);
      }
    }
    this.count = 0;
  }

  rollBack(): void {
    const { columns, arena } = this.store;
    for (let i = this.count - 1; i >= 0; i -= 1) {
      const step = this.steps[i];
      if (step === undefined || step.change === ChangeNumber.sequenceAdvanced) {
        continue;
      }
      const row = step.row;
      if (step.change === ChangeNumber.dataChanged || step.change === REWRITTEN) {
        arena.free(columns.get(row, Field.dataRef) >>> 0, columns.get(row, Field.dataLength));
        columns.set(row, Field.version, step.version);
        columns.setNumber(row, NumberField.mzxid, step.zxid);
        columns.setNumber(row, NumberField.mtimeMs, step.mtimeMs);
        columns.set(row, Field.dataRef, step.dataRef);
        const moreBytes = step.dataLength - columns.get(row, Field.dataLength);
        columns.set(row, Field.dataLength, step.dataLength);
        columns.set(row, Field.dataLow, step.dataLow);
        columns.set(row, Field.dataHigh, step.dataHigh);
        if (step.implicitOwner >= 0 && step.change !== REWRITTEN) this.store.restoreImplicitContainer(row, step.implicitOwner);
        this.store.dataChanged(row, moreBytes);
        this.store.endChange(row);
        continue;
      }
      const parent = columns.get(row, Field.parent);
      if (step.change === ChangeNumber.created) {
        this.store.detach(row);
        this.store.release(row);
      } else {
        this.store.reattach(row);
      }
      columns.set(parent, Field.creations, step.version);
      columns.setNumber(parent, NumberField.pzxid, step.zxid);
      this.store.endChange(parent);
    }
    this.count = 0;
  }

  private structural(change: number, row: number, parent: number, ordinal: number): void {
    const step = this.next(change, row, ordinal);
    step.version = this.store.columns.get(parent, Field.creations);
    step.zxid = this.store.columns.getNumber(parent, NumberField.pzxid);
  }

  private next(change: number, row: number, ordinal: number): Step {
    let step = this.steps[this.count];
    if (step === undefined) {
      step = {
        change,
        row,
        part: 0,
        ordinal,
        version: 0,
        zxid: 0,
        mtimeMs: 0,
        dataRef: 0,
        dataLength: 0,
        dataLow: 0,
        dataHigh: 0,
        implicitOwner: -1,
      };
      this.steps.push(step);
    }
    step.change = change;
    step.row = row;
    step.part = this.part;
    step.ordinal = ordinal;
    this.count += 1;
    return step;
  }
}
