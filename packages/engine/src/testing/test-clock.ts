export interface Due {
  readonly atMs: number;
  readonly order: number;
  readonly fire: () => void;
}

/** A virtual clock that runs timers in deadline order. */
export class TestClock {
  nowMs = 1000;
  private order = 0;
  private readonly due: Due[] = [];

  after(delayMs: number, fire: () => void): Due {
    const entry = { atMs: this.nowMs + delayMs, order: (this.order += 1), fire };
    let at = this.due.length;
    while (at > 0 && (this.due[at - 1]?.atMs ?? 0) > entry.atMs) at -= 1;
    this.due.splice(at, 0, entry);
    return entry;
  }

  cancel(entry: Due): void {
    const at = this.due.indexOf(entry);
    if (at >= 0) this.due.splice(at, 1);
  }

  /** Runs until the condition holds; throws after `limitMs` of virtual time. */
  until(condition: () => boolean, limitMs = 10_000): void {
    const endMs = this.nowMs + limitMs;
    while (!condition()) {
      const next = this.due.shift();
      if (next === undefined || next.atMs > endMs) throw new Error(`the condition was not met within ${limitMs} ms`);
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.fire();
    }
  }

  run(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    for (let next = this.due[0]; next !== undefined && next.atMs <= endMs; next = this.due[0]) {
      this.due.shift();
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.fire();
    }
    this.nowMs = endMs;
  }
}
