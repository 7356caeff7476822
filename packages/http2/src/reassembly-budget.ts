import { errorCode, ProtocolError } from './protocol-error';

/** Memory budget for partially received messages and header blocks, shared by several connections. */
export interface ReassemblyBudget {
  bytes: number;
  readonly bytesMax: number;
}

/** When the budget is exhausted, a connection that holds more than this fraction of it is closed. */
const SHARE = 1 / 64;

/** One connection's share of the reassembly budget. */
export class ReassemblyShare {
  private bytes = 0;

  /** A null budget means no limit. */
  constructor(private readonly budget: ReassemblyBudget | null) {}

  /**
   * Reserves `bytes`. Returns false if the budget is exhausted.
   * @throws ProtocolError if the budget is exhausted and this connection holds too large a share of it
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
