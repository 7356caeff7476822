import type { EngineApi, WatchSink } from '@grove/engine';
import { ErrorCode, GrpcStatus, WatchEventTypeNumber, decodeMessage, type RequestOf } from '@grove/wire';
import type { Metrics } from '../telemetry';
import { WriteBacklog } from '../connections/write-backlog';
import { callFailure } from './call-failure';
import { ClusterIdAnnouncer } from './cluster-check';
import { singleRequest, type Call, type CallFailure, type Method } from './grpc-call';
import type { StreamLimit } from './stream-limit';

/** Time allowed to deliver the remaining responses after a stream is ended. */
const endGraceMs = 5_000;

/** Implements the Watch RPC, which streams changes to any gRPC client. */
export function watchMethod(engine: EngineApi, limit: StreamLimit, metrics: Metrics): Method {
  return singleRequest((bytes, call) => {
    const request = decodeMessage('WatchRequest', bytes);
    const release = request === null ? null : limit.tryAcquire(call.caller);
    if (request !== null && release !== null) return new WatchStream(call, request, engine, metrics, release);
    const failure =
      request === null
        ? endStatus(ErrorCode.MARSHALLINGERROR, 'malformed Watch request', '', 0)
        : endStatus(ErrorCode.THROTTLEDOP, limit.refusal, '', 0);
    call.fail(failure);
    return null;
  });
}

class WatchStream implements WatchSink {
  private readonly backlog: WriteBacklog;
  private readonly announcer: ClusterIdAnnouncer;
  private readonly watch: { cancel(): void };
  private readonly path: string;
  private hasBegun = false;
  private ended = false;
  private timer: NodeJS.Timeout | null = null;

  constructor(
    private readonly call: Call,
    // The unused request ID is a view of the request, which the stream must not keep in memory.
    { call: { requestId: _unused, ...options }, ...request }: RequestOf<'Watch'>,
    engine: EngineApi,
    private readonly metrics: Metrics,
    private readonly closed: () => void,
  ) {
    this.path = request.path;
    this.announcer = new ClusterIdAnnouncer(engine);
    this.backlog = new WriteBacklog(call);
    metrics.watchStreams.inc();
    const types = request.types.map((type) => WatchEventTypeNumber[type]);
    this.watch = engine.openWatch({ ...request, ...options, types, caller: call.caller }, this);
  }

  send(response: Uint8Array): void {
    this.hasBegun = true;
    if (!this.ended) this.backlog.write(this.announcer.stamp(response));
  }

  backlogBytes(): number {
    return this.backlog.bytes;
  }

  end(code: number, message: string, waitMs = 0): void {
    if (this.ended) return;
    this.ended = true;
    this.timer = setTimeout(() => this.call.abort(), endGraceMs);
    this.timer.unref();
    this.call.fail(endStatus(code, message, this.path, waitMs, this.hasBegun));
  }

  onClose(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    this.metrics.watchStreams.dec();
    this.closed();
    if (this.ended) return;
    this.ended = true;
    this.watch.cancel();
  }
}

function endStatus(code: number, message: string, path: string, waitMs: number, hasBegun = false): CallFailure {
  // A shutdown is not a watch error. UNAVAILABLE makes the client resume from its cursor on another replica.
  if (code === ErrorCode.OK) return { code: GrpcStatus.UNAVAILABLE, details: message === '' ? 'this replica is shutting down' : message };
  return callFailure({ code, message, path, retryAfterMs: waitMs, hasBegun });
}
