/** Why a copied znode is not known to match the source. `changed` includes deleted znodes and, with `deletes`, added znodes. */
export type Divergence = 'changed' | 'unreadable';

/** The state and statistics of a copy between ZooKeeper and Grove. They are kept when a session is lost and the copy reconnects. */
export class CopyState {
  /**
   * The znodes that have been copied and that still existed when the source was last read. `round` is the number of the most recent pass
   * over the source in which the znode was found.
   */
  private readonly known = new Map<string, { readonly bytes: number; readonly mark: string; round: number }>();
  private readonly skippedEphemerals = new Set<string>();
  private readonly left = new Set<string>();
  private readonly occupiedPaths = new Set<string>();
  private readonly divergences = new Map<string, Divergence>();
  private round = 0;
  /** True after the first complete pass over the source. */
  private hasCompletedRound = false;
  bytes = 0;
  /** Number of znodes that were created or had their data or ACL updated. */
  written = 0;
  deleted = 0;

  /** If `deletes` is true, znodes that were never seen in the source are also deleted from the target. */
  constructor(readonly deletes: boolean) {}

  get hasStarted(): boolean {
    return this.round > 0;
  }

  get znodes(): number {
    return this.known.size;
  }

  /** Number of ephemeral znodes skipped in the source. */
  get ephemerals(): number {
    return this.skippedEphemerals.size;
  }

  /** Number of znodes that exist only in the target and were kept. */
  get leftAlone(): number {
    return this.left.size;
  }

  /** Source subtrees that were skipped because the target has an ephemeral znode at the same path. */
  get occupied(): readonly string[] {
    return [...this.occupiedPaths];
  }

  /** Returns the copied znodes that the final comparison found in this state in the target, in order. */
  diverged(kind: Divergence): string[] {
    return [...this.divergences].flatMap(([path, each]) => (each === kind ? [path] : [])).sort();
  }

  recordDiverged(path: string, kind: Divergence): void {
    this.divergences.set(path, kind);
  }

  occupy(path: string): void {
    this.recordAbsent(path, false);
    this.occupiedPaths.add(path);
  }

  /** Starts a complete pass over the source. */
  beginRound(): void {
    this.round++;
    this.skippedEphemerals.clear();
    this.occupiedPaths.clear();
  }

  /** Ends a pass over the source. Returns the paths that earlier passes found but this pass did not. */
  endRound(): Set<string> {
    this.hasCompletedRound = true;
    return new Set([...this.known].filter(([, { round }]) => round !== this.round).map(([path]) => path));
  }

  recordCopied(path: string, byteLength: number, mark: string): void {
    this.bytes += byteLength - (this.known.get(path)?.bytes ?? 0);
    this.known.set(path, { bytes: byteLength, mark, round: this.round });
    this.skippedEphemerals.delete(path);
    this.left.delete(path);
    this.divergences.delete(path);
    this.occupiedPaths.delete(path);
  }

  /**
   * Returns true if the source znode is unchanged since it was copied. The caller then leaves the target znode alone, which preserves
   * writes by clients that have already migrated to the target.
   */
  isCopied(path: string, mark: string): boolean {
    const known = this.known.get(path);
    if (!this.hasCompletedRound || known?.mark !== mark) return false;
    known.round = this.round;
    return true;
  }

  /** Records that the source znode is missing or ephemeral. */
  recordAbsent(path: string, isEphemeral: boolean): void {
    this.bytes -= this.known.get(path)?.bytes ?? 0;
    this.known.delete(path);
    this.divergences.delete(path);
    this.occupiedPaths.delete(path);
    if (isEphemeral) this.skippedEphemerals.add(path);
    else this.skippedEphemerals.delete(path);
  }

  /**
   * Returns true if a znode that exists only in the target may be deleted. That is the case if this run saw the znode in the source
   * earlier, or if `deletes` is set. Other znodes are kept, because they may belong to clients that have already migrated to the target.
   */
  mayDelete(path: string): boolean {
    if (this.deletes || this.known.has(path)) return true;
    this.left.add(path);
    return false;
  }
}
