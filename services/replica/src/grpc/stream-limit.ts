/** Limits the number of open client streams on this replica. */
export class StreamLimit {
  private open = 0;

  constructor(private readonly max: number) {}

  /** Reserves a slot for one stream. Returns false if the limit has been reached. */
  tryAcquire(): boolean {
    if (this.open >= this.max) return false;
    this.open += 1;
    return true;
  }

  release(): void {
    this.open -= 1;
  }
}
