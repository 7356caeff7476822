/**
 * Builds the error for an invalid row, bucket or reference. It is a separate function because V8 may otherwise hoist the number-to-string
 * conversion out of several inlined `throw` sites and onto the hot path.
 */
export function invalidReference(what: string, number: number): RangeError {
  return new RangeError(`${what} ${number} does not exist`);
}
