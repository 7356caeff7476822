import { ErrorCode, decodeUnaryAnswer, encodeOperation, isWrite, type Operation, type UnaryResponse, type UnaryKind } from '@grove/wire';
import type { RecipeServicePorts, CallerAuth, SessionKey } from './ports';
import { awaiting, fail, type Task } from './task';

export interface CallDetails {
  readonly session?: SessionKey;
  readonly requestId?: Uint8Array;
  readonly zxidBeforeFirstAttempt?: number;
  readonly minZxid?: number;
  readonly linearizable?: boolean;
  readonly allowReadOnly?: boolean;
  readonly isExempt?: boolean;
  readonly isOwn?: boolean;
  readonly lockSessionId?: number;
  readonly isForTake?: boolean;
  readonly isCoordination?: boolean;
  /** Sent in place of the operation's own encoding. */
  readonly operation?: Uint8Array;
  /** Receives the encoded response, which has the results of a failed multi. */
  readonly onAnswer?: (bytes: Uint8Array) => void;
}

const NO_BYTES = new Uint8Array(0);

/** Executes tree operations on behalf of a caller and decodes the responses. */
export class TreeCalls {
  constructor(private readonly ports: RecipeServicePorts) {}

  do<Kind extends UnaryKind>(
    operation: Operation & { readonly type: Kind },
    { session: own, ...auth }: CallerAuth,
    done: (response: UnaryResponse<Kind>) => void,
    { session = own, onAnswer, ...details }: CallDetails = {},
  ): void {
    const { engine, clock } = this.ports;
    const call = {
      operation: encodeOperation(operation),
      sessionId: session?.sessionId ?? 0,
      sessionSecret: session?.sessionSecret ?? NO_BYTES,
      linearizable: false,
      // Without a zxid, a read in a session would first catch up with the leader.
      minZxid: own === undefined ? 0 : engine.appliedZxid,
      ...details,
      ...auth,
    };
    const isDeferred = isWrite(operation.type);
    engine.call(call, (bytes) => {
      onAnswer?.(bytes);
      const response = decodeUnaryAnswer(operation.type, bytes) ?? unreadable;
      // A write completes while the rest of its batch of log entries is still being applied. Defer the callback, so that it cannot observe
      // a partly applied batch.
      if (isDeferred) clock.defer(() => done(response));
      else done(response);
    });
  }

  /** Like `do`, for a task. Ends the task if the operation fails, except with one of the `expected` codes. */
  *run<Kind extends UnaryKind>(
    operation: Operation & { readonly type: Kind },
    auth: CallerAuth,
    expected: readonly number[] | 'any',
    details?: CallDetails,
  ): Task<UnaryResponse<Kind>> {
    const response = yield* awaiting<UnaryResponse<Kind>>((resume) => this.do(operation, auth, resume, details));
    return response.code === ErrorCode.OK || expected === 'any' || expected.includes(response.code) ? response : fail(response);
  }

  /** Waits until this replica has applied `zxid`. It does so by reading `path` and ignoring the result. */
  *waitForZxid(minZxid: number, path: string, auth: CallerAuth, details: CallDetails = {}): Task<void> {
    if (minZxid !== 0)
      yield* this.run({ type: 'exists', path, watch: false }, auth, [ErrorCode.NONODE, ErrorCode.NOAUTH], { ...details, minZxid });
  }
}

const unreadable = { zxid: 0, code: ErrorCode.OUTCOMEUNKNOWN, message: 'the response could not be decoded', retryAfterMs: 0, result: null };
