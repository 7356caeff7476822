/** An external resource that is protected by a lock and checks fencing tokens. It also records the order of the lock's grants. */
export class FencedResource {
  /** The token of each grant, in the order in which the holders reported them. */
  readonly grants: number[] = [];
  readonly accepted: number[] = [];
  readonly refused: number[] = [];
  /** The longest interval between two grants since this field was last reset, in milliseconds. */
  longestGapMs = 0;
  private lastGrantMs = performance.now();

  granted(token: number): void {
    const nowMs = performance.now();
    this.longestGapMs = Math.max(this.longestGapMs, nowMs - this.lastGrantMs);
    this.lastGrantMs = nowMs;
    this.grants.push(token);
  }

  /** Accepts a write unless a greater token has been seen. Returns true if the write was accepted. */
  write(token: number): boolean {
    const isCurrent = token >= (this.accepted.at(-1) ?? 0);
    (isCurrent ? this.accepted : this.refused).push(token);
    return isCurrent;
  }

  /** Returns the grants whose token was not greater than the token of the previous grant. */
  get grantsOutOfOrder(): number[] {
    return this.grants.filter((token, index) => token <= (this.grants[index - 1] ?? 0));
  }
}
