/** Between this many and twice as many digests are kept, which covers several heartbeats at the highest rate of blocks. */
const KEPT_MIN = 4096;

/** This replica's state digests at the ends of recent log blocks. All replicas have the same blocks, so they can compare any of these. */
export class BlockDigests {
  private readonly zxids: number[] = [];
  private readonly digests: string[] = [];

  /** The zxid of the newest digest, or -1. */
  get newestZxid(): number {
    return this.zxids[this.zxids.length - 1] ?? -1;
  }

  /** Adds the digest at a new zxid, or replaces the newest digest. */
  record(zxid: number, digest: string): void {
    const { zxids, digests } = this;
    if (zxid !== this.newestZxid) zxids.push(zxid);
    digests[zxids.length - 1] = digest;
    if (zxids.length < 2 * KEPT_MIN) return;
    zxids.splice(0, KEPT_MIN);
    digests.splice(0, KEPT_MIN);
  }

  at(zxid: number): string | undefined {
    let low = 0;
    let high = this.zxids.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.zxids[middle] ?? 0) < zxid) low = middle + 1;
      else high = middle;
    }
    return this.zxids[low] === zxid ? this.digests[low] : undefined;
  }
}
