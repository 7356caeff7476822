import { ErrorCode, OperationField, PressureFlag } from '@grove/wire';
import type { Context } from '../context';
import { throttled, type Refusal } from './admission';
import { grows } from './growth';
import { WriteCost } from './write-cost';

/** An entry is applied in one step, and so is the end of a session. These limits keep that step below an election timeout. */
export const CHANGES_PER_WRITE_MAX = 50_000;
export const EPHEMERALS_PER_SESSION_MAX = 100_000;
/** The share of the memory limit for the stored results of reads in multis, and the amount that remains for them in a full cluster. */
const RESPONSE_SHARE = 1 / 8;
const RESPONSE_BYTES_MIN = 4 * 1024 * 1024;
const MIB = 1024 * 1024;

const NOT_NOW = throttled('the writes in flight could fill the remaining memory; retry later');
const TOO_MANY_EPHEMERALS: Refusal = {
  code: ErrorCode.QUOTAEXCEEDED,
  message: `a session can own at most ${EPHEMERALS_PER_SESSION_MAX} ephemeral znodes; delete some, or use several sessions`,
};

/**
 * Charges each write the most that it can add to the state, before it is logged. The charge lasts until a measurement of the memory
 * includes the write's real effect. Every member admits writes on its own, so each may use only its share of the free memory.
 */
export class WriteBudget {
  /** The charge for the last admitted write, which its submitter passes to the forwarder. */
  lastChargeBytes = 0;
  /** The charges of the writes that the last measurement does not include. */
  private chargedBytes = 0;
  private freeBytes = Infinity;
  private storedResponseBytes = 0;
  private readonly cost = new WriteCost();

  constructor(private readonly context: Context) {}

  /** Called with each measurement of the state. */
  onMeasured(freeBytes: number, storedResponseBytes: number): void {
    this.freeBytes = Math.max(0, freeBytes);
    this.storedResponseBytes = storedResponseBytes;
    this.chargedBytes = this.context.forwarder.chargedBytes;
  }

  get isSpent(): boolean {
    return this.chargedBytes > this.shareOf(this.freeBytes);
  }

  /**
   * Charges the write that admission has just accepted, or returns why it does not fit. `identities` are those of the call, beyond its session's. A front end that `waits`
   * for `isSpent` to end is not throttled.
   */
  charge(
    field: number,
    buffer: Uint8Array,
    start: number,
    end: number,
    sessionId: number,
    identities: readonly string[],
    waits = false,
  ): Refusal | null {
    const { cost } = this;
    const { options, tree } = this.context;
    const { write } = this.context.admission;
    cost.measure(buffer, end - start, write);
    if (cost.usesIdentities) cost.addIdentities([...identities, ...(tree.session(sessionId)?.identities ?? [])]);
    if (cost.changes > CHANGES_PER_WRITE_MAX)
      return tooLarge(
        `the write can create or change ${cost.changes} znodes, including missing parents, but the limit is ${CHANGES_PER_WRITE_MAX}; split it`,
      );
    if (cost.ephemerals > 0 && cost.ephemerals + (tree.session(sessionId)?.ephemeralCount ?? 0) > EPHEMERALS_PER_SESSION_MAX)
      return TOO_MANY_EPHEMERALS;
    const fitsNow = this.chargedBytes + cost.bytes <= this.shareOf(this.freeBytes);
    if (!fitsNow && grows(PressureFlag.memory, field, buffer, write, tree)) {
      const bytesMax = this.shareOf(options.memoryMaxBytes);
      if (cost.bytes > bytesMax)
        return tooLarge(
          `the write can add ${Math.ceil(cost.bytes / MIB)} MiB of data, but the limit for one write is ${Math.floor(bytesMax / MIB)} MiB; split it, or give the replicas more memory (--memory-max-bytes)`,
        );
      if (!waits) return NOT_NOW;
    }
    this.lastChargeBytes = Math.ceil(cost.bytes);
    this.chargedBytes += this.lastChargeBytes;
    return null;
  }

  /**
   * Returns the limit on stored responses that a write's entry carries, or 0 for none. The result of a read depends on the state, and
   * charging its maximum would throttle ordinary multis.
   */
  responseBytesMaxOf(field: number): number {
    const { options } = this.context;
    if (field !== OperationField.multi || options.memoryMaxBytes === 0) return 0;
    const availableBytes = Math.min(options.memoryMaxBytes * RESPONSE_SHARE, this.storedResponseBytes + this.freeBytes / 4);
    return Math.floor(Math.max(RESPONSE_BYTES_MIN, availableBytes));
  }

  /** The share includes space for a znode of the maximum size, so that the data can reach the limit. */
  private shareOf(bytes: number): number {
    const { options, raft } = this.context;
    return bytes / raft.config.members.length + 2 * options.maxDataBytes;
  }
}

function tooLarge(message: string): Refusal {
  return { code: ErrorCode.DATATOOLARGE, message };
}
