/**
 * Builds the error for an invalid row, bucket or reference. This is a separate function for performance: with inline `throw` statements, V8
 * may move the number-to-string conversion onto the hot path.
 */
export function invalidReference(label: string, number: number): RangeError {
  return new RangeError(`${label} ${number} does not exist`);
}
