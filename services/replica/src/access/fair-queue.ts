import { RoundRobinQueue } from '@grove/engine';

/**
 * Runs credential checks one at a time, round-robin across client addresses. The checks share a thread pool with log writes, so they must
 * not fill the pool. With this queue, a flood of invalid credentials from one address occupies only one thread, and delays a client at
 * another address by only one check.
 */
export class FairQueue {
  private readonly tasks = new RoundRobinQueue<() => Promise<void>>();
  /** Includes the running task. */
  private waiting = 0;

  constructor(
    private readonly laneMax: number,
    private readonly waitingMax: number,
  ) {}

  isFull(address: string): boolean {
    const own = this.tasks.sizeOf(address);
    // Half of the queue's capacity is reserved for client addresses that have no tasks queued.
    return own >= this.laneMax || this.waiting >= (own === 0 ? this.waitingMax : this.waitingMax / 2);
  }

  /** Queues a task. Returns null if the queue is full. */
  run<Result>(address: string, work: () => Promise<Result>): Promise<Result> | null {
    if (this.isFull(address)) return null;
    return new Promise<Result>((resolve, reject) => {
      this.tasks.add(address, async () => {
        await work().then(resolve, reject);
        this.waiting -= 1;
        this.tasks.moveToBack(address);
        void this.tasks.shift()?.();
      });
      this.waiting += 1;
      if (this.waiting === 1) void this.tasks.shift()?.();
    });
  }
}
