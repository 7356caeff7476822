import { ErrorCode, OperationField, type RequestView } from '@grove/wire';
import { isWrite } from '../admission/admission';
import type { Context } from '../context';
import { rateLimitMessage } from '../fairness/fair-scheduler';
import type { IdentityShare, ShareWaiter } from '../fairness/identity-share';
import type { SessionConnection } from './session-connection';

/** Number of requests that a session may start before the identity's next waiter has its turn. */
const REQUESTS_PER_TICK = 64;
/** If this many requests are waiting, further frames can wait undecoded. */
const BACKED_UP_REQUESTS = 1_024;
const NO_FRAME = new Uint8Array(0);

interface Waiting {
  readonly frame: Uint8Array;
  readonly request: RequestView;
  /** The memory that is released when this request starts. The last waiting request of a frame accounts for that frame. */
  bytes: number;
}

/** Shared empty array, because most sessions never wait. It must not be modified. */
const NONE: Waiting[] = [];

/**
 * Delays a session's requests, in order, while its identity has used up its share of the replica. Pings and acknowledgements do not pass
 * through the gate, so a delayed session stays alive.
 */
export class RequestGate implements ShareWaiter {
  private identity: IdentityShare | null = null;
  private waiting = NONE;
  private head = 0;
  private bytes = 0;
  private slotsInFlight = 0;
  /** The frame of the previous request, if that was a setWatches. */
  private setWatchesFrame: Uint8Array | null = null;

  constructor(
    private readonly context: Context,
    private readonly connection: SessionConnection,
  ) {}

  get share(): IdentityShare | null {
    return this.identity;
  }

  get length(): number {
    return this.waiting.length - this.head;
  }

  /** The message for a request that the gate has rejected. */
  get refusal(): string {
    const share = this.identity;
    return share === null || share.rate === Infinity ? this.context.admission.tooManyOutstanding : rateLimitMessage(share);
  }

  /** Always false under a rate limit, which could delay the pings in undecoded frames until the session is suspended. */
  get isBackedUp(): boolean {
    return this.length >= BACKED_UP_REQUESTS && this.identity?.rate === Infinity;
  }

  /** Moves the session to another share, or to none when its stream ends. */
  setShare(share: IdentityShare | null): void {
    const before = this.identity;
    if (share === before) return;
    this.identity = share;
    if (before !== null) {
      before.connections -= 1;
      before.forget(this);
      before.removeInFlight(this.slotsInFlight);
    }
    if (share === null) {
      this.context.requestMemory.bytes -= this.bytes;
      this.waiting = NONE;
      this.head = this.bytes = 0;
      return;
    }
    share.connections += 1;
    share.addInFlight(this.slotsInFlight);
    if (this.length > 0) share.wait(this, false);
  }

  onWriteForwarded(slots: number): void {
    this.slotsInFlight += slots;
    this.identity?.addInFlight(slots);
  }

  onWriteApplied(slots: number): void {
    this.slotsInFlight -= slots;
    this.identity?.removeInFlight(slots);
  }

  /** Starts the request now or later. */
  take(frame: Uint8Array, request: RequestView): void {
    const share = this.identity;
    if (share === null || (this.length === 0 && this.tryStart(share, frame, request))) this.connection.takeRequest(frame, request);
    else this.hold(share, frame, request);
  }

  private tryStart(share: IdentityShare, frame: Uint8Array, { operationField: field }: RequestView): boolean {
    const isSetWatches = field === OperationField.setWatches;
    // Consecutive setWatches requests must see the same state, so they are not separated.
    if (!(isSetWatches && frame === this.setWatchesFrame) && !share.tryStart(isWrite(field))) return false;
    this.setWatchesFrame = isSetWatches ? frame : null;
    return true;
  }

  private hold(share: IdentityShare, frame: Uint8Array, request: RequestView): void {
    const { options, requestMemory } = this.context;
    const last = this.length > 0 ? this.waiting.at(-1) : undefined;
    const moreBytes = last?.frame === frame ? 0 : frame.length;
    const fits = (): boolean =>
      this.length === 0 || (this.bytes + moreBytes <= options.maxClientBacklogBytes && requestMemory.admits(this.bytes, moreBytes));
    // Without a rate limit, make space by starting the oldest requests out of turn. Admission control then rejects the excess.
    if (moreBytes > 0 && share.rate === Infinity) while (!fits()) this.startOldest();
    if (this.connection.isEnded) return;
    const isRejected = this.length + this.connection.outstanding >= options.maxOutstandingRequests || (moreBytes > 0 && !fits());
    // Clients do not report a failure to restore one-shot watches, and a credential cannot be skipped.
    if (isRejected && (request.operationField === OperationField.setWatches || request.operationField === OperationField.addAuth)) {
      this.connection.end(ErrorCode.THROTTLEDOP, this.refusal);
      return;
    }
    share.count(isRejected ? 'rejected' : 'delayed');
    if (this.length === 0) {
      this.waiting = [];
      share.wait(this, isWrite(request.operationField));
    }
    if (isRejected) {
      this.waiting.push({ frame: NO_FRAME, request: { ...request }, bytes: 0 });
      return;
    }
    if (last !== undefined && moreBytes === 0) last.bytes = 0;
    this.waiting.push({ frame, request: { ...request }, bytes: frame.length });
    this.bytes += moreBytes;
    requestMemory.bytes += moreBytes;
  }

  resume(): void {
    for (let started = 0; ; started += 1) {
      const share = this.identity;
      const next = this.waiting[this.head];
      if (share === null || next === undefined) return;
      const hasTurn = started < REQUESTS_PER_TICK || next.frame === this.setWatchesFrame;
      if (hasTurn && (wasRejected(next.frame) || this.tryStart(share, next.frame, next.request))) this.startOldest();
      else {
        share.wait(this, isWrite(next.request.operationField));
        return;
      }
    }
  }

  private startOldest(): void {
    const oldest = this.waiting[this.head];
    if (oldest === undefined) return;
    this.head += 1;
    if (this.head * 2 >= this.waiting.length) {
      this.waiting = this.waiting.slice(this.head);
      this.head = 0;
    }
    this.bytes -= oldest.bytes;
    this.context.requestMemory.bytes -= oldest.bytes;
    // A ZooKeeper client such as kazoo sends no pings while it receives responses, and takes each response as proof that its session is alive.
    if (this.connection.caller?.protocol === 'zookeeper') this.context.reports.recordActivity(this.connection.sessionId);
    this.connection.takeRequest(oldest.frame, oldest.request);
  }
}

/** Returns true if `takeRequest` was called for a request that the gate has rejected. The request must fail with THROTTLEDOP. */
export function wasRejected(frame: Uint8Array): boolean {
  return frame === NO_FRAME;
}
