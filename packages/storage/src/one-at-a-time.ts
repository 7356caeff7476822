/** Runs jobs in the order of the calls, each when the one before has called `end`. */
export class OneAtATime {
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
