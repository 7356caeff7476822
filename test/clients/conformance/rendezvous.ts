/** A reusable barrier whose participants may leave, so that one client's failure does not block the other clients. */
export class Rendezvous {
  private waiting: { readonly action: () => unknown; readonly resolve: (done: Promise<void>) => void }[] = [];

  constructor(private participants: number) {}

  /** Resolves after all participants have arrived and the first participant's `action` has finished. */
  arrive(action: () => unknown = () => undefined): Promise<void> {
    return new Promise((resolve) => {
      this.waiting.push({ action, resolve });
      this.openIfComplete();
    });
  }

  leave(): void {
    this.participants -= 1;
    this.openIfComplete();
  }

  private openIfComplete(): void {
    const [first] = this.waiting;
    if (first === undefined || this.waiting.length < this.participants) return;
    const done = (async (): Promise<void> => {
      await first.action();
    })();
    for (const { resolve } of this.waiting) resolve(done);
    this.waiting = [];
  }
}
