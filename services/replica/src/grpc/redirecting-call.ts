import type { Caller, EngineApi } from '@grove/engine';
import { GrpcStatus } from '@grove/wire';
import { withRejection } from './call-failure';
import type { Call, CallFailure } from './grpc-call';

/** The statuses of CONNECTIONLOSS, OUTCOMEUNKNOWN and OPERATIONTIMEOUT, after which a client should try another replica. */
const unservedStatuses: readonly number[] = [GrpcStatus.UNAVAILABLE, GrpcStatus.UNKNOWN, GrpcStatus.DEADLINE_EXCEEDED];

/**
 * Drains the connection of a call that fails because the replica is not ready. A generic client keeps a working connection whatever its
 * calls return, so behind a load balancer it would never reach another replica. A ready replica drains nothing, because reconnects would
 * add to an overload.
 */
export class RedirectingCall implements Call {
  readonly caller: Caller;

  constructor(
    private readonly call: Call,
    private readonly engine: Pick<EngineApi, 'isReady'>,
  ) {
    this.caller = call.caller;
  }

  fail(failure: CallFailure): void {
    // GOAWAY precedes the status, so that the first retry already uses a new connection.
    if (unservedStatuses.includes(failure.code) && !this.engine.isReady) this.drainConnection();
    this.call.fail(withRejection(failure, this.caller.certificateRejection));
  }

  write(message: Uint8Array, written?: () => void): void {
    this.call.write(message, written);
  }

  flush(): void {
    this.call.flush?.();
  }

  end(): void {
    this.call.end();
  }

  abort(): void {
    this.call.abort();
  }

  drainConnection(): void {
    this.call.drainConnection();
  }
}
