import { clientDrainedBytes, type ClientSink, type EngineApi, type SessionStream } from '@grove/engine';
import { ErrorCode } from '@grove/wire';
import type { Metrics } from '@grove/telemetry';
import { WriteBacklog, type Drained, type TotalBacklog } from '../connections/write-backlog';
import { callFailure, retryAfterMs } from './call-failure';
import type { Call, CallHandler, Method } from './grpc-call';
import type { StreamLimit } from './stream-limit';

/** Time allowed to deliver the remaining frames after the engine ends a stream. */
const endGraceMs = 5_000;
/** After the client half-closes a stream, the stream ends once no response has been sent for this long. */
const halfClosedIdleMs = 1_000;

/** Implements the Session RPC. Frames pass between the client and the engine as unmodified bytes. */
export class ClientFrontEnd {
  private readonly unwritten: TotalBacklog = { bytes: 0 };

  constructor(
    private readonly engine: EngineApi,
    private readonly limit: StreamLimit,
    private readonly metrics: Metrics,
  ) {}

  readonly open: Method = (call) => {
    if (this.limit.enter()) return new ClientStream(call, this.engine, this.metrics, this.unwritten, () => this.limit.leave());
    call.fail(callFailure({ code: ErrorCode.THROTTLEDOP, message: 'too many streams on this replica', path: '', zxid: 0, retryAfterMs }));
    return refused;
  };
}

const refused: CallHandler = { onMessage: () => undefined, onEnd: () => undefined, onGone: () => undefined };

class ClientStream implements CallHandler, ClientSink, Drained {
  readonly below = clientDrainedBytes;
  private readonly backlog: WriteBacklog;
  private readonly stream: SessionStream;
  private engineKnows = true;
  private timer: NodeJS.Timeout | null = null;
  private framesSent = 0;

  constructor(
    private readonly call: Call,
    engine: EngineApi,
    private readonly metrics: Metrics,
    private readonly unwritten: TotalBacklog,
    private readonly closed: () => void,
  ) {
    this.backlog = new WriteBacklog(call, unwritten, this);
    this.metrics.sessionStreams.inc();
    this.stream = engine.openStream(this, call.caller);
  }

  onMessage(frame: Buffer): void {
    this.metrics.framesReceivedTotal.inc();
    this.metrics.frameReceivedBytesTotal.inc(frame.length);
    if (this.engineKnows) this.stream.receive(frame);
    if (this.engineKnows) this.stream.answerIfAlone?.();
  }

  /** Called when the backlog has drained. */
  tell(): void {
    if (this.engineKnows) this.stream.drained?.();
  }

  send(frame: Uint8Array): void {
    if (!this.engineKnows) return;
    this.framesSent += 1;
    this.metrics.framesSentTotal.inc();
    this.metrics.frameSentBytesTotal.inc(frame.length);
    this.backlog.write(frame);
    this.call.flush?.();
  }

  backlogBytes(): number {
    return this.backlog.bytes;
  }

  backlogOfAllBytes(): number {
    return this.unwritten.bytes;
  }

  end(): void {
    if (!this.engineKnows) return;
    this.engineKnows = false;
    this.finish();
  }

  /** Ends the stream after its pending frames, or aborts it if the client does not read them in time. */
  private finish(): void {
    this.clearTimer();
    this.timer = setTimeout(() => this.call.abort(), endGraceMs);
    this.timer.unref();
    this.call.end();
  }

  /**
   * Handles a half-close. The client may still be waiting for responses, because many generated clients half-close right after sending
   * their requests.
   */
  onEnd(): void {
    if (!this.engineKnows) return;
    const seen = this.framesSent;
    this.clearTimer();
    this.timer = setTimeout(() => {
      if (this.framesSent !== seen) {
        this.onEnd();
        return;
      }
      this.leaveEngine();
      this.finish();
    }, halfClosedIdleMs);
  }

  onGone(): void {
    this.leaveEngine();
    this.clearTimer();
    this.backlog.giveUp();
    this.metrics.sessionStreams.dec();
    this.closed();
  }

  private leaveEngine(): void {
    if (!this.engineKnows) return;
    this.engineKnows = false;
    this.stream.disconnected();
  }

  private clearTimer(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
  }
}
