import { clientDrainedBytes, type ClientSink, type EngineApi, type SessionStream } from '@grove/engine';
import { ErrorCode } from '@grove/wire';
import type { Metrics } from '../telemetry';
import { WriteBacklog, type DrainListener, type TotalBacklog } from '../connections/write-backlog';
import { callFailure } from './call-failure';
import { ClusterIdAnnouncer } from './cluster-check';
import { noopHandler, type Call, type CallHandler, type Method } from './grpc-call';
import type { StreamLimit } from './stream-limit';

/** Time allowed to deliver the remaining frames after the engine ends a stream. */
const endGraceMs = 5_000;
/** After the client half-closes a stream, the stream ends once no response has been sent for this long. */
const halfClosedIdleMs = 1_000;

/** Implements the Session RPC. Frames pass between the client and the engine as unmodified bytes. */
export function sessionMethod(engine: EngineApi, limit: StreamLimit, metrics: Metrics): Method {
  const unwritten: TotalBacklog = { bytes: 0 };
  return (call) => {
    const release = limit.tryAcquire(call.caller);
    if (release !== null) return new ClientStream(call, engine, metrics, unwritten, release);
    call.fail(callFailure({ code: ErrorCode.THROTTLEDOP, message: limit.refusal }));
    return noopHandler;
  };
}

class ClientStream implements CallHandler, ClientSink, DrainListener {
  readonly below = clientDrainedBytes;
  private readonly backlog: WriteBacklog;
  private readonly announcer: ClusterIdAnnouncer;
  private readonly stream: SessionStream;
  private isAttached = true;
  private timer: NodeJS.Timeout | null = null;
  private framesSent = 0;

  constructor(
    private readonly call: Call,
    private readonly engine: EngineApi,
    private readonly metrics: Metrics,
    private readonly unwritten: TotalBacklog,
    private readonly closed: () => void,
  ) {
    this.announcer = new ClusterIdAnnouncer(engine);
    this.backlog = new WriteBacklog(call, unwritten, this);
    this.metrics.sessionStreams.inc();
    this.stream = engine.openStream(this, call.caller);
  }

  onMessage(frame: Buffer): void {
    this.metrics.framesReceivedTotal.inc();
    this.metrics.frameReceivedBytesTotal.inc(frame.length);
    if (this.isAttached) this.stream.receive(frame);
    if (this.isAttached) this.stream.respondIfAlone?.();
  }

  /** Called when the backlog has drained. */
  notify(): void {
    if (this.isAttached) this.stream.drained?.();
  }

  send(frame: Uint8Array): void {
    if (!this.isAttached) return;
    this.framesSent += 1;
    this.metrics.framesSentTotal.inc();
    this.metrics.frameSentBytesTotal.inc(frame.length);
    this.backlog.write(this.announcer.stamp(frame));
    this.call.flush?.();
  }

  backlogBytes(): number {
    return this.backlog.bytes;
  }

  backlogOfAllBytes(): number {
    return this.unwritten.bytes;
  }

  end(): void {
    if (!this.isAttached) return;
    this.isAttached = false;
    // A Session stream reports its error in a frame and ends with OK, which `RedirectingCall` does not recognize.
    if (!this.engine.isReady) this.call.drainConnection();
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
    if (!this.isAttached) return;
    const seen = this.framesSent;
    this.clearTimer();
    this.timer = setTimeout(() => {
      if (this.framesSent !== seen) {
        this.onEnd();
        return;
      }
      this.detach();
      this.finish();
    }, halfClosedIdleMs);
  }

  onClose(): void {
    this.detach();
    this.clearTimer();
    this.backlog.release();
    this.metrics.sessionStreams.dec();
    this.closed();
  }

  private detach(): void {
    if (!this.isAttached) return;
    this.isAttached = false;
    this.stream.disconnected();
  }

  private clearTimer(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
  }
}
