import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';

/** Minimum interval between exception reports, because a client could flood the log by repeating a request that causes an exception. */
const REPORT_GAP_MS = 1_000;

/** Receives an exception that a FaultScope caught. `suppressed` is the number of exceptions that went unreported since the last report. */
export type FaultListener = (error: Error, suppressed: number) => void;

let listener: FaultListener = (error) => process.emitWarning(error);
let reportedMs = -Infinity;
let suppressed = 0;
/** The innermost scope that is currently executing `run`, or null. */
let active: FaultScope | null = null;

/** Sets the function that logs the exceptions caught by any FaultScope in this process. */
export function onContainedFault(report: FaultListener): void {
  listener = report;
  reportedMs = -Infinity;
}

export function reportFault(error: unknown): void {
  const nowMs = performance.now();
  if (nowMs - reportedMs < REPORT_GAP_MS) {
    suppressed += 1;
    return;
  }
  listener(error instanceof Error ? error : new Error(String(error)), suppressed);
  reportedMs = nowMs;
  suppressed = 0;
}

/**
 * Limits the effect of an exception to one connection or call. This does not apply to exceptions inside the engine: `engine-boundary.ts`
 * terminates the process before a scope can catch them.
 */
export class FaultScope {
  hasFailed = false;

  /**
   * @param abort Ends the connection or call after an exception. It must not call the engine synchronously, because the engine may already
   * be on the call stack.
   */
  constructor(private readonly abort: () => void) {}

  /**
   * Runs `work` in this scope and returns its result, or undefined if it throws. `work` runs even if the scope has already failed, so that
   * cleanup code still runs.
   */
  run<T>(work: () => T): T | undefined {
    const outer = active;
    // eslint-disable-next-line @typescript-eslint/no-this-alias -- recorded for activeScope()
    active = this;
    try {
      return work();
    } catch (error) {
      this.fail(error);
      return undefined;
    } finally {
      active = outer;
    }
  }

  fail(error: unknown): void {
    reportFault(error);
    if (this.hasFailed) return;
    this.hasFailed = true;
    this.run(this.abort);
  }

  /** Runs all listeners of the emitter in this scope. */
  cover(emitter: EventEmitter): void {
    const emit = emitter.emit.bind(emitter);
    emitter.emit = (name: string | symbol, ...values: unknown[]) => this.run(() => emit(name, ...values)) ?? true;
  }
}

export function activeScope(): FaultScope | null {
  return active;
}

/** Binds a callback to the active scope, if there is one. */
export function inActiveScope<Values extends unknown[]>(callback: (...values: Values) => void): (...values: Values) => void {
  const scope = active;
  return scope === null ? callback : (...values) => scope.run(() => callback(...values));
}

/** Returns a scope that covers the socket's listeners and destroys the socket after an exception. */
export function socketScope(socket: Socket): FaultScope {
  const scope = new FaultScope(() => socket.destroy());
  scope.cover(socket);
  return scope;
}
