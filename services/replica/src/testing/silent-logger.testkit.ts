import type { Logger } from '../telemetry';

export interface LoggedLine {
  readonly level: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Records log lines instead of printing them. */
export class SilentLogger implements Logger {
  readonly lines: LoggedLine[] = [];

  log(level: string, message: string, fields: Readonly<Record<string, unknown>> = {}): void {
    this.lines.push({ level, message, fields });
  }

  failure(message: string, error: Error): void {
    this.lines.push({ level: 'error', message, fields: { error: error.message } });
  }

  writeLines(text: string): boolean {
    this.log('info', text);
    return true;
  }
}
