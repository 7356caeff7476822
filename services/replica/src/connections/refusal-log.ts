import type { Logger } from '@grove/telemetry';

const WARNING_INTERVAL_MS = 60_000;

/** Logs the refusals of one limit, at most once a minute. */
export class RefusalLog {
  private warnedAtMs = -Infinity;

  constructor(private readonly logger: Pick<Logger, 'log'>) {}

  warn(message: string, fields?: Parameters<Logger['log']>[2]): void {
    if (performance.now() - this.warnedAtMs < WARNING_INTERVAL_MS) return;
    this.warnedAtMs = performance.now();
    this.logger.log('warn', message, fields);
  }
}
