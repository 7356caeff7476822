/**
 * A protocol invariant was violated. The caller must exit the process, because a replica with inconsistent state cannot safely vote or
 * acknowledge writes.
 */
export class InvariantError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'InvariantError';
  }
}

/** Throws an InvariantError. The message should include the conflicting values. */
export function fail(message: string): never {
  throw new InvariantError(message);
}
