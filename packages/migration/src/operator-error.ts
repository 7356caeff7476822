/** An expected failure of a migration or a copy. Its message tells the operator the cause and the remedy. */
export class OperatorError extends Error {
  /** `isUsageError` is true if an argument is wrong. */
  constructor(
    message: string,
    readonly isUsageError = false,
  ) {
    super(message);
  }
}

export function usageError(message: string): OperatorError {
  return new OperatorError(message, true);
}

/** Thrown if the operator interrupts the work before it has finished. */
export class Interrupted extends OperatorError {
  constructor() {
    super('interrupted');
  }
}

/** Formats an error as one line, for use within another message. */
export function messageOf(error: unknown): string {
  if (error instanceof OperatorError) return error.message;
  const message = typeof error === 'object' && error !== null && 'message' in error ? error.message : error;
  return String(message)
    .trimEnd()
    .replaceAll(/\s*\n\s*/g, ' ');
}
