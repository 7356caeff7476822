/** Runs jobs in call order. Each job starts after the previous one has called `end`. */
export class SerialQueue {
  private readonly waiting: ((end: () => void) => void)[] = [];
  private isBusy = false;

  run(job: (end: () => void) => void): void {
    this.waiting.push(job);
    if (!this.isBusy) this.next();
  }

  private readonly next = (): void => {
    const job = this.waiting.shift();
    this.isBusy = job !== undefined;
    job?.(this.next);
  };
}
