/** Records when each zxid was first applied by any replica. Staleness is measured from that time. */
export class CommitTimes {
  /** Indexed by zxid. */
  private readonly timesMs: number[] = [0];

  onApplied(zxid: number, nowMs: number): void {
    while (this.timesMs.length <= zxid) this.timesMs.push(nowMs);
  }

  /** Returns when the first replica applied `zxid`, or Infinity if none has. */
  appliedMs(zxid: number): number {
    return this.timesMs[zxid] ?? Infinity;
  }

  /** Returns for how long the state at `zxid` had been outdated at `atMs`, or 0 if it was current. */
  stalenessMs(zxid: number, atMs: number): number {
    return Math.max(0, atMs - this.appliedMs(zxid + 1));
  }
}
