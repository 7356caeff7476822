import type { ErrorCause } from '@grove/wire';

/** A failure that is reported to the caller of a query. `code` is an ErrorCode. */
export class HistoryError extends Error {
  constructor(
    readonly code: number,
    message: string,
    readonly causeName?: ErrorCause,
  ) {
    super(message);
    this.name = 'HistoryError';
  }
}
