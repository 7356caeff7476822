import { visitSessionResponseFrom } from '@grove/wire';
import type { ItemHold, SessionResponseVisitor } from '@grove/wire';
import type { ClientClock } from './ports';

/**
 * How a response reaches the application: through a callback; through a promise returned directly from a client method (all such promises
 * take the same number of microtasks to settle); or later, through a generator or chained promise.
 * @internal
 */
export type AnswerTaker = 'callback' | 'promise' | 'generator';

/** Sentinel for deliveries that span several zxids. It equals no real zxid. */
const MULTIPLE_ZXIDS = -1;

/**
 * Preserves zxid order for programs that use `await`. A callback runs immediately but a promise continuation runs later, so an event could
 * overtake a response that precedes it in the same frame. To prevent that, an event waits for the continuations of earlier items, and later
 * items wait for the continuations of the event.
 *
 * Promise responses keep their relative order without help, and callback responses have no continuations, so frames without events are
 * never delayed.
 */
export class DeliveryOrder implements ItemHold {
  isHeld = false;
  /** The zxid of delivered items whose continuations may still be pending; null if there are none. */
  private awaitedZxid: number | null = null;
  /** True if all delivered items with pending continuations are responses to promises returned directly from a client method. */
  private isSameDepth = true;
  /** Queued delivery steps. Only the first has started. Each step returns true when it is complete. */
  private readonly waiting: (() => boolean)[] = [];

  constructor(private readonly clock: ClientClock) {}

  /** Returns true if delivery of an item must wait; the item is then visited again later. Events use `callback`. */
  holds(zxid: number, taker: AnswerTaker): boolean {
    this.isHeld = this.awaitedZxid !== null && this.awaitedZxid !== zxid && !(this.isSameDepth && taker !== 'callback');
    return this.isHeld;
  }

  /** Records the delivery of an item that the program may await. */
  markDelivered(zxid: number, isSameDepth: boolean): void {
    // A clock without `afterContinuations` implies that all consumers are callbacks, so there is nothing to wait for.
    if (this.clock.afterContinuations === undefined) return;
    this.awaitedZxid = this.awaitedZxid === null || this.awaitedZxid === zxid ? zxid : MULTIPLE_ZXIDS;
    if (!isSameDepth) this.isSameDepth = false;
  }

  /**
   * Delivers the items of a frame in order. `isWanted` is checked each time reading resumes. `done` receives false if the frame is
   * malformed.
   */
  read(frame: Uint8Array, visitor: SessionResponseVisitor, isWanted: () => boolean, done: (isValid: boolean) => void): void {
    let position = 0;
    this.inOrder(() => {
      if (!isWanted()) return true;
      position = visitSessionResponseFrom(frame, position, visitor, this);
      if (this.isHeld) return false;
      done(position === frame.length);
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
