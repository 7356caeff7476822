/** A connection that holds less is never paused, so that small messages do not wait for large ones. */
const PAUSED_BYTES_MIN = 16 * 1024;
/** A paused connection reads once after this long, so that a sender that has stalled cannot hold up the others. */
const PAUSE_MS_MAX = 250;

/**
 * Memory budget for partially received messages and header blocks, shared by several connections. Once half of it is used, the connections
 * take turns: one completes a message while the others stop reading. Only if the budget runs out anyway is a message refused.
 */
export class ReassemblyBudget {
  bytes = 0;
  /** The connections that hold memory, in the order of their turns. */
  readonly holders = new Set<ReassemblyShare>();

  constructor(readonly bytesMax: number) {}

  get isScarce(): boolean {
    return this.bytes > this.bytesMax / 2;
  }

  get first(): ReassemblyShare | undefined {
    return this.holders.values().next().value;
  }
}

/** One connection's share of the reassembly budget. */
export class ReassemblyShare {
  private bytes = 0;
  private pause: { readonly end: () => void; readonly timer: NodeJS.Timeout } | null = null;

  /** If `budget` is null, reservations are unlimited. `hold` stops reading from the connection until its result is called. */
  constructor(
    private readonly budget: ReassemblyBudget | null,
    private readonly hold: () => () => void,
  ) {}

  /** True if a buffer should not be allocated ahead of its bytes, because the connection is about to be paused. */
  get mustWait(): boolean {
    return this.budget?.isScarce === true && this.budget.first !== this;
  }

  /** Reserves `bytes` from the budget. Returns false if the budget is exhausted. */
  take(bytes: number): boolean {
    const { budget } = this;
    if (budget === null) return true;
    if (budget.bytes + bytes > budget.bytesMax) return false;
    this.bytes += bytes;
    budget.bytes += bytes;
    if (this.bytes < PAUSED_BYTES_MIN) return true;
    budget.holders.add(this);
    if (this.mustWait) this.pause ??= { end: this.hold(), timer: setTimeout(() => this.resume(), PAUSE_MS_MAX).unref() };
    return true;
  }

  /** Returns the memory of a message that is complete or dropped, which ends this connection's turn. */
  release(bytes: number): void {
    const { budget } = this;
    if (budget === null) return;
    this.bytes -= bytes;
    budget.bytes -= bytes;
    if (!budget.holders.delete(this)) return;
    if (this.bytes >= PAUSED_BYTES_MIN) budget.holders.add(this);
    else this.resume();
    budget.first?.resume();
  }

  private resume(): void {
    const { pause } = this;
    if (pause === null) return;
    this.pause = null;
    clearTimeout(pause.timer);
    pause.end();
  }
}
