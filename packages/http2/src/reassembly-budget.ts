import { errorCode, ProtocolError } from './protocol-error';

/** Memory budget for partially received messages and header blocks, shared by several connections. */
export interface ReassemblyBudget {
  bytes: number;
  readonly bytesMax: number;
}

/** When the reassembly budget is exhausted, a connection that uses more than this fraction of the budget is closed. */
const SHARE = 1 / 64;

/** One connection's share of the reassembly budget. */
export class ReassemblyShare {
  private bytes = 0;

  /** If `budget` is null, reservations are unlimited. */
  constructor(private readonly budget: ReassemblyBudget | null) {}

  /**
   * Reserves `bytes` from the budget. Returns false if the budget is exhausted.
   * @throws ProtocolError if the budget is exhausted and this connection uses too large a share of the budget
   */
  take(bytes: number): boolean {
    const { budget: all } = this;
    if (all === null) return true;
    if (all.bytes + bytes > all.bytesMax) {
      if (this.bytes > all.bytesMax * SHARE)
        throw new ProtocolError(errorCode.enhanceYourCalm, 'too much memory held by partially received messages');
      return false;
    }
    this.bytes += bytes;
    all.bytes += bytes;
    return true;
  }

  release(bytes: number): void {
    if (this.budget === null) return;
    this.bytes -= bytes;
    this.budget.bytes -= bytes;
  }
}
