import { ErrorCode, type OperationType, type ResultOf } from '@grove/wire';
import { onAbort } from './abort-listeners';
import { abortedWriteError } from './aborted-write';
import type { ReadOptions } from './client-options';
import { detachResult } from './data';
import { MultiError } from './multi-error';
import { GroveError, PendingRequest, ReadOvertakenError, type Answer, type ResponseHandler, type SessionCore } from './session';

/** Maps a response to the value returned to the caller. */
export interface ResultMapper<Type extends OperationType, Value> {
  /**
   * Converts the result. This method is called synchronously, before the next item in the frame is processed, because that item may be a
   * watch event that relates to this response.
   */
  of(result: ResultOf<Type>, zxid: number, path: string): Value;
  /**
   * If the response has this error code, the promise resolves with `value` instead of rejecting. For example, `exists` maps NONODE to null.
   */
  readonly unless?: { readonly code: number; readonly value: Value };
}

/** Called once with the response code, before the promise is settled. A request that is dropped unsent reports CONNECTIONLOSS. */
export type ResponseHook = (code: number, isAborted: boolean) => void;

const ABORT_ADVICE = 'a later read by this client shows the final outcome';

/** A request whose response settles a promise. */
export class PromisedRequest<Type extends OperationType, Value> extends PendingRequest {
  onResponse: ResponseHook | null = null;

  constructor(
    type: Type,
    isWrite: boolean,
    options: ReadOptions,
    deliveryMode: ResponseHandler,
    protected readonly path: string,
    private readonly outcome: ResultMapper<Type, Value>,
    private readonly resolve: (value: Value) => void,
    protected readonly reject: (error: Error) => void,
  ) {
    super(type, isWrite, options.consistency === 'linearizable' ? 2 : 0, options.minZxid ?? 0, deliveryMode);
  }

  answered(response: Answer): void {
    const { code } = response;
    this.onResponse?.(code, this.isAborted());
    if (code !== 0) {
      this.failed(response);
      return;
    }
    const result = response.resultToKeep();
    if (result === null || result.type !== this.type) {
      this.reject(new GroveError(ErrorCode.MARSHALLINGERROR, this.path, 'the response could not be decoded'));
      return;
    }
    if (!response.isKept) detachResult(result);
    this.resolve(this.outcome.of(result as ResultOf<Type>, response.zxid, this.path));
  }

  protected isAborted(): boolean {
    return false;
  }

  private failed(response: Answer): void {
    if (response.code === ErrorCode.READOVERTAKEN) {
      this.reject(new ReadOvertakenError(this.path));
      return;
    }
    const { unless } = this.outcome;
    if (unless?.code === response.code) {
      this.resolve(unless.value);
      return;
    }
    const detail = response.chroot?.explain(response.code, this.path, response.message) ?? response.message;
    const error = new GroveError(response.code, this.path, detail, response.zxid, response.retryAfterMs, response.cause);
    const result = response.result();
    this.reject(result?.type === 'multi' ? new MultiError(error, result.results) : error);
  }
}

/**
 * A request with an abort signal. An abort rejects the promise immediately. A write that has a sequence number stays queued and is resent
 * like any other, because the session's later writes cannot be applied without it.
 */
export class AbortableRequest<Type extends OperationType, Value> extends PromisedRequest<Type, Value> {
  private hasAborted = false;
  private stopListening: (() => void) | null = null;

  listen(signal: AbortSignal, core: SessionCore): void {
    this.stopListening = onAbort(signal, () => {
      this.stopListening?.();
      this.hasAborted = true;
      this.reject(this.sequence === 0 ? (signal.reason as Error) : abortedWriteError(this.path, signal, ABORT_ADVICE));
      if (this.isWithdrawn()) core.onWithdrawn();
    });
  }

  override isWithdrawn(): boolean {
    return this.hasAborted && this.sequence === 0;
  }

  override dropped(): void {
    this.onResponse?.(ErrorCode.CONNECTIONLOSS, true);
  }

  override answered(response: Answer): void {
    this.stopListening?.();
    super.answered(response);
  }

  protected override isAborted(): boolean {
    return this.hasAborted;
  }
}
