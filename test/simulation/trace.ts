/** A line-by-line event log, recorded only if tracing is enabled. */
export class Trace {
  readonly lines: string[] = [];

  constructor(
    readonly enabled: boolean,
    private readonly nowMs: () => number,
  ) {}

  /**
   * Adds a line. `source` names the origin of the event, such as r1 for a replica or c2 for a client. Check `enabled` before building a
   * long message.
   */
  add(source: string, message: string): void {
    if (this.enabled) this.lines.push(`${this.nowMs().toFixed(2).padStart(10)} ${source.padEnd(8)} ${message}`);
  }
}
