import { OPERATION_LEVELS } from '@grove/tree';
import {
  ErrorCode,
  FIRST_READ_FIELD,
  OperationField,
  OperationReader,
  byOperationField,
  decodeUtf8,
  type OperationView,
} from '@grove/wire';
import type { Context } from '../context';
import { fixedLimits } from '../defaults';
import { CoordinationReserve, type Exemption } from './coordination-reserve';
import { grows } from './growth';

/** Why a request was rejected before it was logged or executed. The message states the cause, and then the remedy. */
export interface Refusal {
  readonly code: number;
  readonly message: string;
}

/** ZooKeeper's code for a failure of the server. */
const SYSTEMERROR = -1;

/** Range of the retry delay returned with THROTTLEDOP. The maximum applies when the pending queue is full. */
const RETRY_AFTER_MS_MIN = 100;
const RETRY_AFTER_MS_MAX = 1000;
/** Lower bound for the limit on the number of pending session opens and attaches. It applies if `maxSessions` is small. */
const STARTS_PENDING_MIN = 1_000;
/** Retry delay under memory or disk pressure. It is longer because such pressure clears more slowly than a full queue. */
const RETRY_AFTER_PRESSURE_MS = 5000;

const CALL_OPTIONS = invalid(
  'only a unary call accepts `call` options; remove them from stream requests and from the operations of a multi',
);
const TOO_MANY_ACL_ENTRIES: Refusal = {
  code: ErrorCode.INVALIDACL,
  message: `an ACL can have at most ${fixedLimits.maxAclEntries} entries; use a role of the access policy for many identities`,
};
/** The queue of forwarded writes is full. */
const TOO_MANY_PENDING =
  'too many writes are waiting for the leader (--pending-max-bytes); retry later, or run `grove check` if this persists';
/** The message for a request that `RequestMemory` does not admit. */
export const REQUEST_MEMORY_FULL = 'the requests that are queued on this replica use too much memory; retry later or on another replica';
/** The message for a unary call that finds too many others waiting. */
export const TOO_MANY_CALLS = 'too many calls are waiting on this replica (--outstanding-max-requests); send fewer calls at a time';

const NO_EXEMPTION: Exemption = {};
const readReader = new OperationReader();
const OPERATION_NAMES = byOperationField(({ type }): string => type, '');

/** Number of digits that a sequential create appends to its path. */
const SEQUENCE_BYTES = 10;

/** Returns true if the operation changes replicated state. Such an operation is forwarded to the leader and consumes a sequence number. */
export function isWrite(field: number): boolean {
  return field >= OperationField.create && field < FIRST_READ_FIELD;
}

/**
 * Admission control. Limits are checked on the replica that receives the request, never when an entry is applied: replicas may be
 * configured differently, and an entry must have the same effect on all of them.
 */
export class Admission {
  /** The write that `refusal` has last admitted, so that the other checks need not read it again. */
  readonly write = new OperationReader();
  /** True if that write may exceed a hard quota. */
  mayExceedQuota = false;
  readonly reserve = new CoordinationReserve(this.context);
  /** The message for a request of a session that has too many unanswered requests. */
  readonly tooManyOutstanding = `too many outstanding requests: the limit per session is ${this.context.options.maxOutstandingRequests} (--outstanding-max-requests); wait for responses before sending more`;

  constructor(private readonly context: Context) {}

  /** True if the queue of writes that are forwarded to the leader has capacity for another write. */
  get hasCapacity(): boolean {
    return this.context.forwarder.pendingBytes < this.context.options.maxPendingBytes;
  }

  /**
   * Checks a write before it is logged. Returns null to admit the write. The operation is buffer[start, end),
   * including its tag. Malformed operations are admitted and fail when applied. `outstanding` counts the session's unanswered requests.
   *
   * `waits` is set for front ends that use backpressure (`waitsForCapacity`). Under resource pressure these front ends get SYSTEMERROR,
   * because THROTTLEDOP would make their clients retry for a long time, and QUOTAEXCEEDED is fatal to older ones.
   *
   * A stream request or an operation inside a multi is rejected with BADARGUMENTS if it has `call` options. These options contain secrets,
   * and an admitted operation is written to the log verbatim.
   */
  refusal(
    field: number,
    buffer: Uint8Array,
    start: number,
    end: number,
    outstanding: number,
    waits = false,
    exemption = NO_EXEMPTION,
  ): Refusal | null {
    const { options, pressure, tree } = this.context;
    const level = OPERATION_LEVELS[field] ?? 0;
    if (level !== 0 && this.context.tree.featureLevel < level) return this.levelTooLow(OPERATION_NAMES[field] ?? '', level);
    if (outstanding >= options.maxOutstandingRequests) return throttled(this.tooManyOutstanding);
    if (!(waits || this.hasCapacity)) return throttled(TOO_MANY_PENDING);
    const { write } = this;
    write.decode(buffer, start, end, options.maxMultiParts);
    if (pressure.refused !== 0 && grows(pressure.refused, field, buffer, write, tree) && !this.reserve.admits(buffer, write, exemption))
      return { code: waits ? SYSTEMERROR : ErrorCode.THROTTLEDOP, message: pressure.reason };
    if (end - start > options.maxFrameBytes)
      return tooLarge(
        `the request has ${end - start} bytes, but the limit is ${options.maxFrameBytes}; send less at a time, or raise --frame-max-bytes`,
      );
    if (write.hasCallOptions) return CALL_OPTIONS;
    if (write.operation.partsCount > options.maxMultiParts) return this.tooManyParts();
    this.mayExceedQuota = this.reserve.mayExceedQuota(buffer, write, exemption);
    let refusal = this.contentRefusal(buffer, write.operation);
    for (const part of write.eachPart()) refusal ??= this.contentRefusal(buffer, part);
    return refusal;
  }

  /** Returns the reason why an import batch cannot be logged now, or null if it can. */
  importRefusal(addsData: boolean): string | null {
    if (!this.hasCapacity) return TOO_MANY_PENDING;
    return addsData && this.context.pressure.refused !== 0 ? this.context.pressure.reason : null;
  }

  /**
   * Returns the reason why a session cannot be opened or attached now, or null if it can. The number of pending open and attach requests is
   * limited, because even a request that its client has abandoned keeps its sequence number until a leader is elected.
   *
   * Attach requests are exempt from the `maxPendingBytes` limit, so that other clients' writes cannot cause a session to expire.
   */
  startRefusal(kind: 'open' | 'attach'): string | null {
    const { forwarder, options } = this.context;
    const startsMax = Math.max(STARTS_PENDING_MIN, options.maxSessions);
    const isFull = kind === 'open' && forwarder.pendingBytes >= options.maxPendingBytes;
    if (isFull || forwarder.withdrawablePending >= startsMax)
      return `too many sessions are waiting for the leader; retry in ${this.retryAfterMs()} ms`;
    return null;
  }

  /** Returns null to admit a read. Only multiRead is subject to a limit. */
  readRefusal(field: number, buffer: Uint8Array, start: number, end: number): Refusal | null {
    const { maxMultiParts } = this.context.options;
    if (field !== OperationField.multiRead || end - start <= 2 * maxMultiParts) return null;
    readReader.decode(buffer, start, end, 0);
    return readReader.operation.partsCount > maxMultiParts ? this.tooManyParts() : null;
  }

  private contentRefusal(buffer: Uint8Array, operation: OperationView): Refusal | null {
    const { maxDataBytes, maxPathBytes } = this.context.options;
    const { field, pathStart, pathEnd, sequential } = operation;
    const length = operation.dataEnd - operation.dataStart;
    if (length > maxDataBytes)
      return tooLarge(`the data has ${length} bytes, but the limit is ${maxDataBytes}; store less per znode, or raise --data-max-bytes`);
    if (operation.aclCount > fixedLimits.maxAclEntries) return TOO_MANY_ACL_ENTRIES;
    if (field !== OperationField.create && field !== OperationField.put) return null;
    const pathBytes = pathEnd - pathStart + (sequential ? SEQUENCE_BYTES : 0);
    if (pathBytes <= maxPathBytes) return null;
    // The path is too long. If the znode already exists, admit the write anyway: a create fails with NODEEXISTS, and a put updates the
    // znode. Any parents that the write adds have shorter paths, so they need no check.
    if (!sequential && this.context.tree.lookup(decodeUtf8(buffer, pathStart, pathEnd) ?? '') !== null) return null;
    return invalid(`the path has ${pathBytes} bytes, but the limit is ${maxPathBytes}; use a shorter path, or raise --path-max-bytes`);
  }

  private tooManyParts(): Refusal {
    return invalid(`a multi can have at most ${this.context.options.maxMultiParts} operations; split it, or raise --multi-max-parts`);
  }

  private levelTooLow(name: string, level: number): Refusal {
    const message = `${name} requires feature level ${level}; upgrade all replicas, then run grove member raise`;
    return { code: ErrorCode.UNIMPLEMENTED, message };
  }

  /** Returns how long a throttled client should wait before retrying. The delay grows with the pending queue and is never 0. */
  retryAfterMs(): number {
    if (this.context.pressure.refused !== 0) return RETRY_AFTER_PRESSURE_MS;
    const full = Math.min(1, this.context.forwarder.pendingBytes / Math.max(1, this.context.options.maxPendingBytes));
    return Math.round(RETRY_AFTER_MS_MIN + full * (RETRY_AFTER_MS_MAX - RETRY_AFTER_MS_MIN));
  }
}

function invalid(message: string): Refusal {
  return { code: ErrorCode.BADARGUMENTS, message };
}

function tooLarge(message: string): Refusal {
  return { code: ErrorCode.DATATOOLARGE, message };
}

export function throttled(message: string): Refusal {
  return { code: ErrorCode.THROTTLEDOP, message };
}
