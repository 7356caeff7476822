import { ErrorCode, GrpcStatus } from '@grove/wire';
import { FaultScope } from '../connections/fault-scope';
import { verdictOf } from './call-failure';
import type { CallHandler, Method } from './grpc-call';

/** Time allowed for a failed call's error status to reach the client before the stream is reset. */
const FAILURE_GRACE_MS = 5_000;

const INTERNAL_FAILURE = {
  code: GrpcStatus.INTERNAL,
  details: "the replica failed while handling this call, which may or may not have taken effect; see the replica's log",
  verdict: verdictOf(ErrorCode.OUTCOMEUNKNOWN),
} as const;

/**
 * Wraps a method so that an exception fails only the current call, with status INTERNAL. The wrapper covers gRPC calls, JSON calls and
 * calls relayed by worker processes.
 */
export function containedMethod(method: Method): Method {
  return (call) => {
    const scope: FaultScope = new FaultScope(() => {
      process.nextTick(() => scope.run(() => call.fail(INTERNAL_FAILURE)));
      setTimeout(() => scope.run(() => call.abort()), FAILURE_GRACE_MS).unref();
    });
    return new ContainedHandler(
      scope,
      scope.run(() => method(call)),
    );
  };
}

class ContainedHandler implements CallHandler {
  constructor(
    private readonly scope: FaultScope,
    private readonly handler: CallHandler | undefined,
  ) {}

  onMessage(message: Buffer): void {
    if (!this.scope.hasFailed) this.scope.run(() => this.handler?.onMessage(message));
  }

  onEnd(): void {
    if (!this.scope.hasFailed) this.scope.run(() => this.handler?.onEnd());
  }

  onInputClosed(): void {
    this.scope.run(() => this.handler?.onInputClosed?.());
  }

  onClose(): void {
    this.scope.run(() => this.handler?.onClose());
  }
}
