import type { Origin, Outcome } from '@grove/tree';
import type { Context } from '../context';

/**
 * Delivers an applied entry to clients: first its events, then its response (P6). To bound the buffered output, the apply loop is paused in
 * two cases: while delivering an entry's events takes several ticks, and while too many clients are waiting for their output to be sent.
 * The loop may pause in the middle of a block of entries.
 */
export class EntryDelivery {
  /** The last applied entry, kept while its events are being delivered over several ticks. */
  private held: { readonly zxid: number; readonly origin: Origin; readonly outcome: Outcome } | null = null;
  private isDelivering = false;

  constructor(private readonly context: Context) {}

  /** Drops pending deliveries after the state is replaced. */
  restart(): void {
    this.held = null;
    this.isDelivering = false;
    this.context.events.restart();
  }

  onEntry(zxid: number, origin: Origin, outcome: Outcome): void {
    const { context } = this;
    if (!context.events.dispatch()) {
      // Copy the outcome. Reads without a session keep running while the events are delivered, and they reuse the outcome's buffer.
      this.held = { zxid, origin: { ...origin }, outcome: { ...outcome, answer: outcome.answer.slice() } };
      this.hold();
      return;
    }
    context.writes.respond(zxid, origin, outcome);
    if (context.frames.isBehind) context.apply.hold(context.frames);
  }

  /** Delivers the watch events of a configuration change. Such a change has no response to deliver. */
  onOwnChange(): void {
    if (!this.context.events.dispatch()) this.hold();
  }

  private hold(): void {
    this.context.apply.hold(this);
    this.isDelivering = true;
    this.continueNextTick();
  }

  /** Called after frames are sent. Resumes the apply loop once few enough clients are still waiting for output. */
  onFramesSent(): void {
    const { frames } = this.context;
    if (!frames.isBehind) this.context.apply.release(frames);
  }

  private continueNextTick(): void {
    const { context } = this;
    context.requestFlush();
    context.defer(() => {
      context.busy.poll();
      if (this.isDelivering) this.resume();
      context.busy.poll();
    });
  }

  private resume(): void {
    const { context, held } = this;
    if (context.frames.isBehind || !context.events.dispatch()) {
      this.continueNextTick();
      return;
    }
    this.held = null;
    this.isDelivering = false;
    if (held !== null) context.writes.respond(held.zxid, held.origin, held.outcome);
    context.sessions.drainAll();
    context.requestFlush();
    context.apply.release(this);
  }
}
