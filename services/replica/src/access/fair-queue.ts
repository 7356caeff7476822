interface Task {
  readonly run: () => Promise<void>;
  readonly isAwaited: () => boolean;
}

/**
 * Runs a limited number of credential checks at once, round-robin across client addresses. A flood of invalid credentials from one address
 * therefore delays a client at another address by only one check.
 */
export class FairQueue {
  /** The queued tasks of each address, oldest first. The address whose turn is next comes first. No lane is empty. */
  private readonly lanes = new Map<string, Task[]>();
  private running = 0;
  /** Includes the running tasks. */
  private waiting = 0;

  constructor(
    private readonly laneMax: number,
    private readonly waitingMax: number,
    private readonly concurrency = 1,
  ) {}

  isFull(address: string): boolean {
    const own = this.lanes.get(address)?.length ?? 0;
    // Half of the queue's capacity is reserved for client addresses that have no tasks queued.
    return own >= this.laneMax || this.waiting >= (own === 0 ? this.waitingMax : this.waitingMax / 2);
  }

  /**
   * Queues a task. Returns null if the queue is full. A task that is no longer awaited runs after the other tasks of its address. It is not
   * dropped, because an attacker could then test guesses against the cache of valid credentials and abandon each miss at no cost.
   */
  run<Result>(address: string, work: () => Promise<Result>, isAwaited: () => boolean = () => true): Promise<Result> | null {
    if (this.isFull(address)) return null;
    return new Promise<Result>((resolve, reject) => {
      this.lanes.getOrInsert(address, []).push({ run: () => work().then(resolve, reject), isAwaited });
      this.waiting += 1;
      this.startNext();
    });
  }

  private startNext(): void {
    const [next] = this.lanes;
    if (next === undefined || this.running >= this.concurrency) return;
    const [address, lane] = next;
    const firstAwaited = lane.findIndex(({ isAwaited }) => isAwaited());
    const [task] = lane.splice(Math.max(0, firstAwaited), 1);
    this.moveToBack(address);
    this.running += 1;
    void task?.run().then(() => {
      this.running -= 1;
      this.waiting -= 1;
      // Addresses that arrived during the task come first.
      this.moveToBack(address);
      this.startNext();
    });
  }

  private moveToBack(address: string): void {
    const lane = this.lanes.get(address) ?? [];
    this.lanes.delete(address);
    if (lane.length > 0) this.lanes.set(address, lane);
  }
}
