import { ByteReader, ErrorCode, SessionResponseBuilder } from '@grove/wire';
import { isWrite } from '../admission/admission';
import type { Caller } from '../api';
import type { Context } from '../context';

const ZXID_KEY = 2 << 3;
const CODE_KEY = 3 << 3;
const NOT_TIMED = -1;
/** Shared by the sessions that have sent no request. It is never modified. */
const NO_FIELDS: number[] = [];

/**
 * Builds a session's frames, and reports the result of every request to the observer. Responses leave in request order (P2), so each one
 * belongs to the oldest unanswered request.
 *
 * One read at a time is timed, from its arrival until its frame is taken. It stands for all reads that were answered since the previous one.
 */
export class CountedResponses extends SessionResponseBuilder {
  /** The operation fields of the unanswered requests, as a ring buffer whose length is a power of two. */
  private fields = NO_FIELDS;
  private head = 0;
  private tail = 0;
  private isStartReported = false;
  /** The position of the read that is being timed. */
  private timed = NOT_TIMED;
  private timedSinceMs = 0;
  private untimedReads = 0;

  constructor(
    private readonly context: Context,
    private readonly protocol: Caller['protocol'],
  ) {
    super();
  }

  /** Must be called for each request when it arrives. */
  expect(field: number): void {
    const { fields } = this;
    // After a ring is repeated twice, every position still maps to its own value.
    if (this.tail - this.head === fields.length) this.fields = fields === NO_FIELDS ? [0] : fields.concat(fields);
    if (this.timed === NOT_TIMED && !isWrite(field)) {
      this.timed = this.tail;
      this.timedSinceMs = this.context.nowMs();
    }
    this.fields[this.tail & (this.fields.length - 1)] = field;
    this.tail += 1;
  }

  override started(item: Parameters<SessionResponseBuilder['started']>[0]): void {
    super.started(item);
    this.reportStart(ErrorCode.OK);
  }

  override answer(id: number, response: Uint8Array): void {
    super.answer(id, response);
    this.report(codeOf(response));
  }

  override failure(id: number, zxid: number, code: number, message: string, retryAfterMs: number): void {
    super.failure(id, zxid, code, message, retryAfterMs);
    this.report(code);
  }

  override ended(code: number, message: string): void {
    super.ended(code, message);
    this.abandon(code === ErrorCode.OK ? ErrorCode.CONNECTIONLOSS : code);
  }

  /** Reports everything that is still unanswered as failed, because the stream has ended. */
  abandon(code: number): void {
    this.reportStart(code);
    if (this.timed >= this.head) this.timed = NOT_TIMED;
    const { untimedReads } = this;
    while (this.head < this.tail) this.report(code);
    this.untimedReads = untimedReads;
  }

  override take(): Uint8Array {
    if (this.timed !== NOT_TIMED && this.timed < this.head) {
      this.context.host.observe.sessionReadsAnswered?.(this.untimedReads, this.context.nowMs() - this.timedSinceMs);
      this.timed = NOT_TIMED;
      this.untimedReads = 0;
    }
    return super.take();
  }

  private reportStart(code: number): void {
    if (!this.isStartReported) this.context.host.observe.sessionStarted?.(this.protocol, code);
    this.isStartReported = true;
  }

  private report(code: number): void {
    if (this.head === this.tail) return;
    const field = this.fields[this.head & (this.fields.length - 1)] ?? 0;
    this.head += 1;
    if (!isWrite(field)) this.untimedReads += 1;
    this.context.host.observe.sessionRequestEnded?.(this.protocol, field, code);
  }
}

const reader = new ByteReader();

/** Returns the code of an encoded `Answer`, in which it directly follows the zxid. */
function codeOf(response: Uint8Array): number {
  let at = 0;
  if (response[0] === ZXID_KEY) {
    at = 1;
    while ((response[at] ?? 0) >= 0x80) at += 1;
    at += 1;
  }
  return response[at] === CODE_KEY ? reader.reset(response, at + 1, response.length).int32() : ErrorCode.OK;
}
