/** A failure that is reported to the caller of a query. `code` is an ErrorCode. */
export class HistoryError extends Error {
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
    this.name = 'HistoryError';
  }
}
