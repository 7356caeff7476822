import { EntryKind, type RequestView } from '@grove/wire';
import type { Refusal } from '../admission/admission';
import type { Context } from '../context';
import { slotsOf } from '../fairness/identity-share';
import { NO_OWNER, NOOP_ENTRY } from '../log/forwarder';
import type { RequestGate } from './request-gate';
import { QueuedKind, type RequestQueue } from './request-queue';
import type { SessionConnection } from './session-connection';
import { hasTooManyStoredResponses } from './stored-responses';

/**
 * Maximum bytes of in-flight writes per session. Further frames wait outside the forwarding queue that all sessions share, so that a busy
 * session does not delay the others. The limit fits two blocks (batches of entries): one block fills while the other is replicated.
 */
const WRITE_WINDOW_BYTES = 2 * 1024 * 1024;
/** An idle session keeps stored responses of up to this size, which are not worth a log entry. */
const IDLE_RESPONSE_BYTES_MAX = 1024;
const NO_BYTES = new Uint8Array(0);

/** Tracks one session's in-flight writes and the responses that its client has acknowledged. */
export class SessionWrites {
  private acknowledgedSequence = 0;
  /** The last acknowledgement that an entry has carried. */
  private loggedSequence = 0;
  /** Bytes forwarded but not yet applied. */
  private inFlightBytes = 0;

  constructor(
    private readonly context: Context,
    private readonly owner: SessionConnection,
    private readonly queue: RequestQueue,
    private readonly gate: RequestGate,
    private readonly quotaWarnsOnly: boolean,
  ) {}

  get isWindowFull(): boolean {
    return this.inFlightBytes >= WRITE_WINDOW_BYTES || this.gate.isBackedUp;
  }

  acknowledge(sequence: number): void {
    if (sequence > this.acknowledgedSequence) this.acknowledgedSequence = sequence;
  }

  /** Called periodically. An acknowledgement normally travels with the next write, so an idle session would keep its stored responses. */
  logAcknowledgement(): void {
    const { acknowledgedSequence, context, owner } = this;
    if (acknowledgedSequence <= this.loggedSequence) return;
    this.loggedSequence = acknowledgedSequence;
    if ((context.tree.session(owner.sessionId)?.storedResponseBytes ?? 0) <= IDLE_RESPONSE_BYTES_MAX) return;
    const entry = { ...NOOP_ENTRY, sessionId: owner.sessionId, generation: owner.generation, acknowledgedSequence };
    context.forwarder.add(NO_OWNER, 0, entry, NO_BYTES, 0, 0);
  }

  /** True if the session has too many stored responses. Responses remain in the replicated state until the client acknowledges them. */
  get keepsTooManyResponses(): boolean {
    const session = this.context.tree.session(this.owner.sessionId);
    return session !== undefined && hasTooManyStoredResponses(session, this.acknowledgedSequence);
  }

  /** Forwards a write. A write rejected at admission is logged as a no-op so that it still consumes its sequence number (P8). */
  forward(kind: number, refusal: Refusal | null, request: RequestView, buffer: Uint8Array, start: number, end: number): void {
    const { owner } = this;
    // A rejected write has no payload.
    const bytes = refusal === null ? end - start : 0;
    this.inFlightBytes += bytes;
    this.gate.onWriteForwarded(slotsOf(bytes));
    const ticket = this.queue.push(QueuedKind.write, request.id, 0, null, request.operationField, 0, bytes);
    if (refusal !== null) this.queue.refuse(ticket, refusal);
    const { budget } = this.context;
    this.loggedSequence = Math.min(this.acknowledgedSequence, Math.max(0, request.sequence - 1));
    this.context.forwarder.add(
      owner,
      request.id,
      {
        kind: refusal === null ? kind : EntryKind.noop,
        sessionId: owner.sessionId,
        generation: owner.generation,
        sequence: request.sequence,
        acknowledgedSequence: this.loggedSequence,
        refusalCode: refusal?.code ?? 0,
        quotaWarnsOnly: this.quotaWarnsOnly || (refusal === null && this.context.admission.mayExceedQuota),
        lockSessionId: request.lockSessionId,
        responseBytesMax: budget.responseBytesMaxOf(request.operationField),
      },
      buffer,
      start,
      refusal === null ? end : start,
      refusal === null && kind === EntryKind.command ? budget.lastChargeBytes : 0,
    );
  }

  /** Removes the applied write from the head of the queue. */
  popApplied(): void {
    const bytes = this.queue.headEnd();
    this.inFlightBytes -= bytes;
    this.gate.onWriteApplied(slotsOf(bytes));
    this.queue.pop();
  }
}
