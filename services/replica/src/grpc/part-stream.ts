import type { PartSink } from '@grove/engine';
import { ErrorCode, type ErrorCause } from '@grove/wire';
import { WriteBacklog } from '../connections/write-backlog';
import { callFailure } from './call-failure';
import type { Call } from './grpc-call';

/** Time allowed to deliver the remaining response messages after a call fails. */
const endGraceMs = 5_000;

/** Streams a large response as a sequence of messages (parts), with backpressure from the client. */
export class PartStream implements PartSink {
  private readonly backlog: WriteBacklog;
  private readonly source: { cancel(): void };
  private hasBegun = false;
  private hasEnded = false;
  private timer: NodeJS.Timeout | null = null;

  /** @param ended Called once with the result code when the stream ends, unless the client disconnects first. */
  constructor(
    private readonly call: Call,
    private readonly ended: (code: number) => void,
    open: (sink: PartSink) => { cancel(): void },
    private readonly path = '',
  ) {
    this.backlog = new WriteBacklog(call);
    this.source = open(this);
  }

  send(part: Uint8Array): void {
    this.hasBegun = true;
    if (!this.hasEnded) this.backlog.write(part);
  }

  backlogBytes(): number {
    return this.backlog.bytes;
  }

  end(code: number, message: string, retryAfterMs = 0, cause?: ErrorCause): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.ended(code);
    if (code === ErrorCode.OK) {
      this.call.end();
      return;
    }
    this.timer = setTimeout(() => this.call.abort(), endGraceMs);
    this.timer.unref();
    this.call.fail(callFailure({ code, message, path: this.path, hasBegun: this.hasBegun, retryAfterMs, cause }));
  }

  onClose(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.source.cancel();
  }
}
