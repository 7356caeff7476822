import type { LogFields, Logger } from '../telemetry';

/** Logs at most one warning per cause and interval, because refused clients retry. The field `suppressed` counts the omitted warnings. */
export class RefusalLog {
  private readonly byCause = new Map<string, { readonly loggedMs: number; suppressed: number }>();

  constructor(
    private readonly logger: Pick<Logger, 'log'> | undefined,
    private readonly intervalMs = 60_000,
  ) {}

  /** `cause` must come from a fixed set. */
  warn(message: string, fields: LogFields = {}, cause = ''): void {
    const last = this.byCause.get(cause);
    if (last !== undefined && performance.now() - last.loggedMs < this.intervalMs) last.suppressed += 1;
    else {
      this.byCause.set(cause, { loggedMs: performance.now(), suppressed: 0 });
      this.logger?.log('warn', message, { ...fields, suppressed: last?.suppressed ?? 0 });
    }
  }
}
