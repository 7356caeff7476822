/** Tracks the highest zxid that the session has seen, and the position from which its watches resume after a reconnect. */
export class WatchPosition {
  /** The highest zxid received in any response or event. */
  lastZxid = 0;
  /** Watches have received every change up to this zxid. Lags behind `lastZxid` while watches are being restored. */
  watchedZxid = 0;
  /** True while the replica replays the events that the watches missed. */
  isReplaying = false;
  /** The last delivered event of the next zxid after `watchedZxid`, if more events of that zxid may still arrive. Otherwise null. */
  private partial: { readonly zxid: number; readonly cursor: Uint8Array } | null = null;

  /** The position within a partially delivered zxid, if there is one. */
  get cursor(): Uint8Array | undefined {
    return this.partial?.cursor;
  }

  observe(zxid: number): void {
    if (zxid > this.lastZxid) this.lastZxid = zxid;
    if (this.isReplaying || (this.partial !== null && zxid < this.partial.zxid)) return;
    this.partial = null;
    this.watchedZxid = this.lastZxid;
  }

  /** Records an event. If it has a cursor, further events with the same zxid may follow, so watches must resume from that cursor. */
  observeEvent(zxid: number, cursor: Uint8Array | undefined): void {
    if (cursor === undefined || this.isReplaying) {
      this.observe(zxid);
      return;
    }
    if (zxid > this.lastZxid) this.lastZxid = zxid;
    this.watchedZxid = Math.max(this.watchedZxid, zxid - 1);
    this.partial = { zxid, cursor: new Uint8Array(cursor) };
  }

  endReplay(): void {
    this.isReplaying = false;
    this.watchedZxid = this.lastZxid;
    this.partial = null;
  }
}
