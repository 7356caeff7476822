import { writeSync } from 'node:fs';
import pino from 'pino';

export type LogLevelName = 'debug' | 'info' | 'warn' | 'error';
export type LogFields = Readonly<Record<string, string | number | boolean | null>>;

/** Structured logging, one JSON object per line. */
export interface Logger {
  log(level: LogLevelName, message: string, fields?: LogFields): void;
  /** Logs an error with its stack trace. */
  failure(message: string, error: Error, fields?: LogFields): void;
  /** Writes complete, preformatted lines to the same destination. Returns false if they were dropped because the buffer is full. */
  writeLines(text: string): boolean;
  /**
   * Flushes the buffer synchronously, for use before the process exits. A line whose write is already in progress may appear after the
   * flushed lines; use the timestamps to order them.
   */
  flush(): void;
}

/** Maximum log output buffered for a slow reader. Further lines are dropped. */
const backlogBytesMax = 4 * 1024 * 1024;

/**
 * Creates a logger that writes to `fd` (default: stdout). Writes are asynchronous, so that a stalled terminal or log collector cannot stall
 * the leader. Every line includes the fields of `base`.
 */
export function createLogger(level: LogLevelName, base: LogFields, fd = 1): Logger {
  const destination = pino.destination({ dest: fd, sync: false, minLength: 0, maxLength: backlogBytesMax });
  // Keep serving if the reader closes the pipe (EPIPE).
  let isFailing = false;
  destination.on('error', () => (isFailing = true));
  destination.on('write', () => (isFailing = false));
  // flushSync, which pino also calls at exit, retries a failed write forever. After its terminal has closed, the process would never exit.
  const flushSync = destination.flushSync.bind(destination);
  destination.flushSync = () => {
    if (!isFailing && isWritable(fd)) flushSync();
  };
  let drops = 0;
  destination.on('drop', () => (drops += 1));
  const logger = pino(
    {
      level,
      base,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      messageKey: 'message',
      errorKey: 'error',
    },
    destination,
  );
  return {
    log: (at, message, fields) => logger[at](fields ?? {}, message),
    failure: (message, error, fields) => logger.error({ ...fields, error }, message),
    writeLines: (text) => {
      const before = drops;
      destination.write(text);
      return drops === before;
    },
    flush: () => {
      try {
        destination.flushSync();
      } catch {
        // Ignore the error. The log destination is not open yet or has been closed, so there is nowhere to report it.
      }
    },
  };
}

/** Returns false if even an empty write fails, as it does on a terminal that has closed. */
function isWritable(fd: number): boolean {
  try {
    writeSync(fd, '');
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN';
  }
}
