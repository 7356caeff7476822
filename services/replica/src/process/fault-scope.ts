import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';

/** Minimum interval between exception reports, because a client could flood the log by repeating a request that causes an exception. */
const REPORT_GAP_MS = 1_000;

/** `suppressed` is the number of unreported exceptions since the last report. */
export type FaultListener = (error: Error, suppressed: number) => void;

let listener: FaultListener = (error) => process.emitWarning(error);
let reportedMs = -Infinity;
let suppressed = 0;
/** The innermost scope that is currently executing `run`, or null. */
let active: FaultScope | null = null;

/** Sets the function that logs contained exceptions in this process. */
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

  /** `abort` ends the connection or call. The engine may be on the stack, so `abort` must not call it synchronously. */
  constructor(private readonly abort: () => void) {}

  /** Returns undefined if `work` throws. Still runs `work` after a failure, so that cleanup happens. */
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
