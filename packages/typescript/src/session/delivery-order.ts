import { SessionResponseReader, type ItemHold, type SessionResponseVisitor } from '@grove/wire';
import type { ClientClock } from './ports';

/**
 * How a response reaches the application:
 *
 * - `callback`: through a callback.
 * - `promise`: through a promise that a client method returned directly. All such promises take the same number of microtasks to settle.
 * - `generator`: through a generator or a chained promise, which takes more microtasks.
 * @internal
 */
export type ResponseHandler = 'callback' | 'promise' | 'generator';

/**
 * The value of `awaitedZxid` if the delivered responses and events do not all have the same zxid. This sentinel never equals a real zxid.
 */
const MULTIPLE_ZXIDS = -1;

/**
 * Preserves zxid order for programs that use `await`. A callback runs immediately but a promise continuation runs later, so an event could
 * overtake a response that precedes it in the same frame. To prevent that, an event waits for the continuations of earlier items (responses
 * and events), and later items wait for the continuations of the event.
 *
 * Responses that are delivered through promises already keep their relative order, and responses that are delivered through callbacks have
 * no continuations. Frames without events are therefore never delayed.
 */
export class DeliveryOrder implements ItemHold {
  isHeld = false;
  /** The zxid of the delivered responses and events whose promise continuations may not have run yet; null if there are no such items. */
  private awaitedZxid: number | null = null;
  /**
   * True if every delivered item with pending continuations is a response that settled a promise returned directly by a client method. All
   * such promises take the same number of microtasks to settle.
   */
  private isSameDepth = true;
  /** The queue of delivery steps. Only the step at the head has started. Each step returns true when it is complete. */
  private readonly waiting: (() => boolean)[] = [];

  constructor(private readonly clock: ClientClock) {}

  /**
   * Returns true if the delivery of a response or event must be postponed. The frame reader offers a postponed item again later. For
   * events, `deliveryMode` is `callback`.
   */
  holds(zxid: number, deliveryMode: ResponseHandler): boolean {
    this.isHeld = this.awaitedZxid !== null && this.awaitedZxid !== zxid && !(this.isSameDepth && deliveryMode !== 'callback');
    return this.isHeld;
  }

  /** Records the delivery of a response or event that may trigger promise continuations in the application. */
  markDelivered(zxid: number, isSameDepth: boolean): void {
    // A clock without `afterContinuations` implies that all consumers are callbacks, so there is nothing to wait for.
    if (this.clock.afterContinuations === undefined) return;
    this.awaitedZxid = this.awaitedZxid === null || this.awaitedZxid === zxid ? zxid : MULTIPLE_ZXIDS;
    if (!isSameDepth) this.isSameDepth = false;
  }

  /**
   * Delivers the items of a frame in order. Each time delivery starts or resumes, this method calls `shouldContinue`, and discards the rest
   * of the frame if that call returns false. `done` receives false if the frame is malformed.
   */
  read(frame: Uint8Array, visitor: SessionResponseVisitor, shouldContinue: () => boolean, done: (isValid: boolean) => void): void {
    const reader = new SessionResponseReader(frame);
    this.inOrder(() => {
      if (!shouldContinue()) return true;
      const result = reader.visit(visitor, this);
      if (result === 'held') return false;
      done(result === 'complete');
      return true;
    });
  }

  /** Runs `step` after everything received earlier has been delivered. */
  inOrder(step: () => boolean): void {
    if (this.waiting.length === 0 && step()) return;
    this.waiting.push(step);
    if (this.waiting.length === 1) this.clock.afterContinuations?.(this.resume);
  }

  private readonly resume = (): void => {
    this.isHeld = false;
    this.awaitedZxid = null;
    this.isSameDepth = true;
    for (let step = this.waiting[0]; step !== undefined; step = this.waiting[0]) {
      if (!step()) {
        this.clock.afterContinuations?.(this.resume);
        return;
      }
      this.waiting.shift();
    }
  };
}
