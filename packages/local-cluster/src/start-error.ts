/** Thrown if a local cluster or replica cannot be started. The message gives the cause and the remedy. */
export class StartError extends Error {
  override readonly name: string = 'StartError';
}
