import type { Clock } from '@grove/engine';
import { ErrorCode } from '@grove/wire';
import type { Failure, Result } from './ports';

/** Starts an operation. Only its first call of `resume` counts. */
type Step<T> = (resume: (value: T) => void) => void;

/** A call that is written as a generator. Unlike an async function, it needs no microtasks, so the simulator decides when it runs. */
export type Task<T> = Generator<Step<unknown>, T, unknown>;

export class TaskFailure extends Error {
  constructor(readonly failure: Failure) {
    super(failure.message);
  }
}

/** Ends the call with an error. */
export function fail({ code, message, retryAfterMs, operation }: Omit<Failure, 'ok'>): never {
  throw new TaskFailure({ ok: false, code, message, retryAfterMs, operation });
}

export function check(condition: boolean, message: string): void {
  if (!condition) fail({ code: ErrorCode.BADARGUMENTS, message });
}

/** Ends the call with BADARGUMENTS, unless `problem` is null. */
export function refuse(problem: string | null): void {
  check(problem === null, problem ?? '');
}

export function* awaiting<T>(step: Step<T>): Task<T> {
  return (yield step) as T;
}

/** Returns the value of an operation, or ends the call with its error. */
export function* valueOf<T>(start: (done: (result: Result<T>) => void) => void): Task<T> {
  const result = yield* awaiting<Result<T>>(start);
  return result.ok ? result.value : fail(result);
}

/** Returns the result of an operation, or null after `limitMs`. Without an operation, it sleeps. */
export function* within<T>(clock: Clock, limitMs: number, start?: (done: (result: T) => void) => void): Task<T | null> {
  let resume: (result: T | null) => void = () => undefined;
  const timer = clock.setTimer(Math.max(0, limitMs), () => resume(null));
  try {
    return yield* awaiting<T | null>((done) => {
      resume = done;
      start?.(done);
    });
  } finally {
    clock.clearTimer(timer);
  }
}

/** Runs a task and replies with its result. Cancelling runs the task's `finally` blocks, which must not yield. */
export function runTask<T>(task: Task<T>, reply: (result: Result<T>) => void): { cancel(): void } {
  let steps = 0;
  const resume = (value?: unknown): void => {
    steps += 1;
    let next: IteratorResult<Step<unknown>, T>;
    try {
      next = task.next(value);
    } catch (error) {
      if (!(error instanceof TaskFailure)) throw error;
      return reply(error.failure);
    }
    if (next.done === true) reply({ ok: true, value: next.value });
    else {
      const step = steps;
      next.value((result) => step === steps && resume(result));
    }
  };
  resume();
  return {
    cancel: () => {
      steps += 1;
      task.return(undefined as T);
    },
  };
}
