import pino from 'pino';
import { LogOutput } from './log-output';

export type LogLevelName = 'debug' | 'info' | 'warn' | 'error';
export type LogFields = Readonly<Record<string, string | number | boolean | null>>;

/** Structured logging, one JSON object per line. */
export interface Logger {
  log(level: LogLevelName, message: string, fields?: LogFields): void;
  /** Logs an error with its stack trace. */
  failure(message: string, error: Error, fields?: LogFields): void;
  /** Writes complete, preformatted lines to the same destination. Returns false if they were dropped because the buffer is full. */
  writeLines(text: string): boolean;
}

/** The logger of a process, whose buffer must be written before the process exits. */
export interface ProcessLogger extends Logger {
  readonly output: Pick<LogOutput, 'drain' | 'flush'>;
}

/**
 * Creates a logger that writes to `fd` (default: stdout). Writes are asynchronous, so that a stalled terminal or log collector cannot stall
 * the leader. Every line includes the fields of `base`.
 */
export function createLogger(level: LogLevelName, base: LogFields, fd = 1): ProcessLogger {
  const output: LogOutput = new LogOutput(fd, (lines) => logger.error({ lines }, 'dropped log lines that could not be written in time'));
  const logger = pino(
    {
      level,
      base,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      messageKey: 'message',
      errorKey: 'error',
    },
    output,
  );
  return {
    log: (at, message, fields) => logger[at](fields ?? {}, message),
    failure: (message, error, fields) => logger.error({ ...fields, error }, message),
    writeLines: (text) => output.write(text),
    output,
  };
}
