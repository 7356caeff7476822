import type { ZnodeRecord } from './znode-record';

/** A truncated tail holds only transactions that a leader had in flight, which ZooKeeper limits to 1,000 by default. */
export const JOURNAL_TRANSACTIONS_MAX = 50_000;
const JOURNAL_BYTES_MAX = 256 * 1024 * 1024;

/** A value from before a transaction. */
export type Undo =
  | { readonly path: Uint8Array; readonly record: ZnodeRecord | null }
  | { readonly session: bigint; readonly timeoutMs: number | null };

interface Entry<Position> {
  /** The position that undoing the transaction restores. */
  readonly position: Position;
  readonly undos: readonly Undo[];
  readonly bytes: number;
}

/** Holds what is needed to undo the most recent transactions. */
export class UndoJournal<Position extends { readonly zxid: number }> {
  /** The entries before `first` have been dropped. */
  private entries: (Entry<Position> | null)[] = [];
  private first = 0;
  private bytes = 0;

  push(position: Position, undos: readonly Undo[]): void {
    let bytes = 0;
    for (const undo of undos) if ('path' in undo) bytes += undo.path.length + (undo.record?.length ?? 0);
    this.entries.push({ position, undos, bytes });
    this.bytes += bytes;
    while (this.entries.length - this.first > JOURNAL_TRANSACTIONS_MAX || this.bytes > JOURNAL_BYTES_MAX) {
      this.bytes -= this.entries[this.first]?.bytes ?? 0;
      this.entries[this.first++] = null;
    }
    if (this.first >= JOURNAL_TRANSACTIONS_MAX) {
      this.entries = this.entries.slice(this.first);
      this.first = 0;
    }
  }

  pop(): Entry<Position> | null {
    const entry = this.entries.length > this.first ? (this.entries.pop() ?? null) : null;
    this.bytes -= entry?.bytes ?? 0;
    return entry;
  }

  /** Returns the newest restorable position that is not after `zxid`. */
  atOrBefore(zxid: number): Position | null {
    for (let at = this.entries.length - 1; at >= this.first; at -= 1) {
      const position = this.entries[at]?.position;
      if (position !== undefined && position.zxid <= zxid) return position;
    }
    return null;
  }
}
