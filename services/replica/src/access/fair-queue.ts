/**
 * Runs credential checks one at a time, round-robin across client addresses. The checks share a thread pool with log writes, so they must
 * not fill the pool. With this queue, a flood of invalid credentials from one address occupies only one thread, and delays a client at
 * another address by only one check.
 */
export class FairQueue {
  private readonly lanes = new Map<string, (() => Promise<void>)[]>();
  private waiting = 0;
  private isRunning = false;

  constructor(
    private readonly laneMax: number,
    private readonly waitingMax: number,
  ) {}

  isFull(address: string): boolean {
    const own = this.lanes.get(address)?.length ?? 0;
    // Half of the queue's capacity is reserved for client addresses that have no tasks queued.
    return own >= this.laneMax || this.waiting >= (own === 0 ? this.waitingMax : this.waitingMax / 2);
  }

  /** Queues a task. Returns null if the queue is full. */
  run<Result>(address: string, work: () => Promise<Result>): Promise<Result> | null {
    const lane = this.lanes.get(address) ?? [];
    if (this.isFull(address)) return null;
    this.lanes.set(address, lane);
    this.waiting += 1;
    const result = new Promise<Result>((resolve, reject) => lane.push(() => work().then(resolve, reject)));
    if (!this.isRunning) void this.drain();
    return result;
  }

  private async drain(): Promise<void> {
    this.isRunning = true;
    for (const [address, lane] of this.lanes) {
      await lane.shift()?.();
      this.waiting -= 1;
      this.lanes.delete(address);
      if (lane.length > 0) this.lanes.set(address, lane);
    }
    this.isRunning = false;
  }
}
