import { identityBytes, isLogin } from '@grove/tree';
import type { Credential } from '../api';
import { headerBytes } from '../authentication/caller';
import type { Context } from '../context';

const MIB = 1024 * 1024;
/**
 * The default limit on watch memory is this fraction of the replica's memory limit. The result is clamped so that the watches fit in the
 * JavaScript heap.
 */
const DEFAULT = { share: 1 / 4, minBytes: 16 * MIB, maxBytes: 1024 * MIB };
/**
 * Once watch memory reaches this fraction of the limit, clients that already have many watches cannot add more. The remaining memory is
 * reserved so that locks and leader elections can still set their watches.
 */
const LARGE_CLIENT_SHARE = 0.9;
const SMALL_CLIENT = { watches: 100, requestBytes: 10 * 1024 };
const WARNING_INTERVAL_MS = 60_000;
const RECENT_MS = 5 * 60_000;

/**
 * Limits the memory of all watches, Watch streams and waiting calls on this replica. They are not part of the replicated state, so they
 * never cause writes to be rejected.
 */
export class WatchBudget {
  readonly maxBytes: number;
  /** The memory of the open streams and waiting calls, without their unread responses. */
  callBytes = 0;
  private readonly callsByIdentity = new Map<string, number>();
  /** The number of calls that use each login and each `authorization` header. Those are charged once. */
  private readonly sharers = new Map<string | Credential, number>();
  /** Bytes reserved for setWatches requests that span several ticks. */
  private reservedBytes = 0;
  private readonly reservations = new Map<unknown, number>();
  private warnedAtMs = -Infinity;
  private refusedAtMs = -Infinity;

  constructor(private readonly context: Context) {
    const { maxWatchBytes, memoryMaxBytes } = context.options;
    const share = memoryMaxBytes === 0 ? Infinity : Math.floor(memoryMaxBytes * DEFAULT.share);
    this.maxBytes = maxWatchBytes > 0 ? maxWatchBytes : Math.min(DEFAULT.maxBytes, Math.max(DEFAULT.minBytes, share));
  }

  get refusal(): string {
    return `this replica has reached its watch memory limit of ${this.maxBytes} bytes: remove some watches or waiting calls, use a recursive watch, or increase --watches-max-bytes`;
  }

  /**
   * True if a watch was rejected in the last five minutes. Current memory usage is no reliable sign that the limit was reached, because a
   * rejected client may lose all its watches, which frees their memory.
   */
  get hasRefusedRecently(): boolean {
    return this.context.nowMs() - this.refusedAtMs < RECENT_MS;
  }

  get hasReservations(): boolean {
    return this.reservations.size > 0;
  }

  /**
   * Returns true if a client that already has `ownWatches` watches may use `bytes` more bytes of watch memory. Rejections are logged
   * because ZooKeeper clients receive no error message.
   */
  admits(bytes: number, ownWatches: number, identity?: string): boolean {
    const isSmall = ownWatches < SMALL_CLIENT.watches && bytes <= SMALL_CLIENT.requestBytes;
    const limit = isSmall ? this.maxBytes : this.maxBytes * LARGE_CLIENT_SHARE;
    if (bytes === 0 || this.context.watches.bytes + this.callBytes + this.reservedBytes + bytes <= limit) return true;
    const nowMs = this.context.nowMs();
    this.refusedAtMs = nowMs;
    if (nowMs - this.warnedAtMs >= WARNING_INTERVAL_MS) {
      this.warnedAtMs = nowMs;
      this.context.host.log('warn', this.refusal, {
        maxBytes: this.maxBytes,
        ...(identity !== undefined && { identity, watches: ownWatches }),
      });
    }
    return false;
  }

  /** Charges an open call and what its caller keeps to `identity`. Returns the function that releases the charge, or null if it is refused. */
  charge(bytes: number, identities: readonly string[], header: Credential | undefined, identity: string): (() => void) | null {
    const ownBytes = bytes + identityBytes(identities.filter((each) => !isLogin(each)));
    const add = (calls: 1 | -1): number => {
      let sum = ownBytes + (header !== undefined && count(this.sharers, header, calls) ? headerBytes(header) : 0);
      for (const each of identities) if (isLogin(each) && count(this.sharers, each, calls)) sum += identityBytes([each]);
      count(this.callsByIdentity, identity, calls);
      return calls * sum;
    };
    const ownCalls = this.callsByIdentity.get(identity) ?? 0;
    const addedBytes = add(1);
    const isAdmitted = this.admits(addedBytes, ownCalls, identity);
    this.callBytes += isAdmitted ? addedBytes : addedBytes + add(-1);
    return isAdmitted ? () => void (this.callBytes += add(-1)) : null;
  }

  /** Reserves `bytes` of the watch budget for `owner`. An owner has at most one reservation. */
  reserve(owner: unknown, bytes: number): void {
    this.release(owner);
    this.reservations.set(owner, bytes);
    this.reservedBytes += bytes;
  }

  release(owner: unknown): void {
    this.reservedBytes -= this.reservations.get(owner) ?? 0;
    this.reservations.delete(owner);
  }
}

/** Changes the count of a key. Returns true if that has added or removed the key. */
function count<Key>(counts: Map<Key, number>, key: Key, change: number): boolean {
  const before = counts.get(key) ?? 0;
  if (before + change === 0) return counts.delete(key);
  counts.set(key, before + change);
  return before === 0;
}
