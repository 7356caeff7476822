import { ErrorCode } from '@grove/wire';
import type { OperationType, ResultOf } from '@grove/wire';
import type { ReadOptions } from './client-options';
import { detachResult } from './data';
import { MultiError } from './multi-error';
import { GroveError, PendingRequest } from './session';
import type { Answer, ResponseHandler } from './session';

/** Maps a response to the value returned to the caller. */
export interface ResultMapper<Type extends OperationType, Value> {
  /**
   * Converts the result. This method is called synchronously, before the next item in the frame is processed, because that item may be a
   * watch event that relates to this response.
   */
  of(result: ResultOf<Type>, zxid: number): Value;
  /**
   * If the response has this error code, the promise resolves with `value` instead of rejecting. For example, `exists` maps NONODE to null.
   */
  readonly unless?: { readonly code: number; readonly value: Value };
}

/** A request whose response settles a promise. */
export class PromisedRequest<Type extends OperationType, Value> extends PendingRequest {
  constructor(
    type: Type,
    isWrite: boolean,
    options: ReadOptions,
    deliveryMode: ResponseHandler,
    private readonly path: string,
    private readonly outcome: ResultMapper<Type, Value>,
    private readonly resolve: (value: Value) => void,
    private readonly reject: (error: Error) => void,
    /** Called with the response code before the promise is settled. */
    private readonly onResponseCode: ((code: number) => void) | null,
  ) {
    super(type, isWrite, options.consistency === 'linearizable' ? 2 : 0, options.minZxid ?? 0, deliveryMode);
  }

  answered(response: Answer): void {
    const { code } = response;
    this.onResponseCode?.(code);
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
    this.resolve(this.outcome.of(result as ResultOf<Type>, response.zxid));
  }

  private failed(response: Answer): void {
    const { unless } = this.outcome;
    if (unless?.code === response.code) {
      this.resolve(unless.value);
      return;
    }
    const error = new GroveError(response.code, this.path, response.message, response.zxid, response.retryAfterMs);
    const result = response.result();
    this.reject(result?.type === 'multi' ? new MultiError(error, result.results) : error);
  }
}
