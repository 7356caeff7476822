const SLOTS = 1 << 16;

/** A number for each of the rows used lately, of something that follows from the row's path. Local, and never needed: it saves a look-up. */
export class RowNotes {
  /** Row and note, by the row's low bits. */
  private readonly slots = new Int32Array(2 * SLOTS);

  /** −1 for none. */
  get(row: number): number {
    const at = 2 * (row & (SLOTS - 1));
    return this.slots[at] === row ? (this.slots[at + 1] ?? -1) : -1;
  }

  set(row: number, note: number): void {
    const at = 2 * (row & (SLOTS - 1));
    this.slots[at] = row;
    this.slots[at + 1] = note;
  }

  /** The row may get another path. */
  forget(row: number): void {
    this.set(row, -1);
  }
}
