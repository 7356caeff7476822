/** Between this many and twice as many digests are kept, which covers several heartbeats at the highest rate of blocks. */
const KEPT_MIN = 4096;

/** This replica's state digests and change counts at the ends of recent log blocks. All replicas have the same blocks, so they can compare any of these. */
export class BlockDigests {
  private readonly zxids: number[] = [];
  private readonly digests: string[] = [];
  private readonly changeCounts: number[] = [];

  /** The zxid of the newest digest, or -1. */
  get newestZxid(): number {
    return this.zxids[this.zxids.length - 1] ?? -1;
  }

  /** Adds the digest at a new zxid, or replaces the newest digest. */
  record(zxid: number, digest: string, changeCount: number): void {
    const { zxids, digests, changeCounts } = this;
    if (zxid !== this.newestZxid) zxids.push(zxid);
    digests[zxids.length - 1] = digest;
    changeCounts[zxids.length - 1] = changeCount;
    if (zxids.length < 2 * KEPT_MIN) return;
    for (const column of [zxids, digests, changeCounts]) column.splice(0, KEPT_MIN);
  }

  at(zxid: number): string | undefined {
    return this.digests[this.indexOf(zxid)];
  }

  changeCountAt(zxid: number): number | undefined {
    return this.changeCounts[this.indexOf(zxid)];
  }

  /** Returns an index past the end if `zxid` is not a recent block end. */
  private indexOf(zxid: number): number {
    let low = 0;
    let high = this.zxids.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.zxids[middle] ?? 0) < zxid) low = middle + 1;
      else high = middle;
    }
    return this.zxids[low] === zxid ? low : this.zxids.length;
  }
}
