import { ErrorCode, encodeOperationInto, isWrite, type Operation, type OperationType } from '@grove/wire';
import type { ReadOptions } from './client-options';
import type { OperationOf } from './operations';
import { checkRequestOptions } from './option-types';
import { AbortableRequest, PromisedRequest, type ResponseHook, type ResultMapper } from './promised-request';
import { RequestedWatches } from './requested-watches';
import { GroveError, type ResponseHandler, type SessionCore, type WatchListener } from './session';

/** Shared placeholder for calls without options. */
export const noOptions: ReadOptions = {};

/**
 * Holds `resolve` and `reject` of the most recently created promise, so that all promises can share one executor function. Allocating an
 * executor closure per promise would cost as much as all the other work for a request.
 */
const settlers = { resolve: (_value: unknown): void => undefined, reject: (_error: Error): void => undefined };
const captureSettlers = (resolve: (value: never) => void, reject: (error: Error) => void): void => {
  settlers.resolve = resolve as (value: unknown) => void;
  settlers.reject = reject;
};

/** Returns only the signal of a call's options. Tolerates any value, because the options are validated later. */
export function signalOf(options: unknown): ReadOptions {
  const signal = (options as ReadOptions | null | undefined)?.signal;
  return signal ? { signal } : noOptions;
}

/** Turns operations into requests of a session, and their responses into promises. */
export class RequestSender {
  readonly requestedWatches: RequestedWatches;
  /** `isUnknown` is true once a write has failed with OUTCOMEUNKNOWN for another reason than an abort. */
  readonly writeOutcome: { isUnknown: boolean };
  /** Throws to refuse a write to the tree before it is queued. The unordered counterpart does not share it. */
  checkWrite: (path: string) => void = () => undefined;
  private readonly isOrdered: boolean;
  private readonly noteOutcome: ResponseHook = (code) => {
    if (code === ErrorCode.OUTCOMEUNKNOWN) this.writeOutcome.isUnknown = true;
  };

  /** With `ordered`, builds the counterpart of that sender whose reads are unordered. */
  constructor(
    private readonly core: SessionCore,
    ordered?: RequestSender,
  ) {
    this.requestedWatches = ordered?.requestedWatches ?? new RequestedWatches(core);
    this.writeOutcome = ordered?.writeOutcome ?? { isUnknown: false };
    this.isOrdered = ordered === undefined;
  }

  /**
   * Sends an operation. If `operation` is a function that throws, the returned promise rejects. Public methods should return that promise
   * directly. Chaining a second promise onto it would change the order in which callers resume (see `delivery-order.ts`), and would cost as
   * much as decoding the response.
   *
   * `register` adds the listener of an addWatch operation.
   */
  call<Type extends OperationType, Value>(
    operation: OperationOf<Type> | (() => OperationOf<Type>),
    path: string,
    options: ReadOptions,
    outcome: ResultMapper<Type, Value>,
    mode: ResponseHandler = 'promise',
    register?: () => void,
  ): Promise<Value> {
    const promise = new Promise<Value>(captureSettlers);
    const resolve = settlers.resolve as (value: Value) => void;
    const { reject } = settlers;
    try {
      if (typeof (path as unknown) !== 'string') throw new TypeError(`the path must be a string, not ${typeof path}`);
      const resolved = typeof operation === 'function' ? operation() : operation;
      const { type } = resolved;
      if (options !== noOptions) checkRequestOptions(options, type);
      const { watch, signal } = options;
      signal?.throwIfAborted();
      const Request = signal ? AbortableRequest : PromisedRequest;
      const request = new Request(type, isWrite(type), options, mode, path, outcome, resolve, reject);
      if (request.isWrite && type !== 'addAuth') this.checkWrite(path);
      request.isOrdered = this.isOrdered;
      const { chroot } = this.core;
      encodeOperationInto(chroot === null ? resolved : chroot.operationToServer<Operation>(resolved), request);
      if (typeof watch === 'function') request.onResponse = this.oneShotHook(type, path, watch);
      else if (register !== undefined) request.onResponse = this.persistentHook(resolved, register);
      else if (request.isWrite) request.onResponse = this.noteOutcome;
      if (request.isWrite) this.core.noteWrite(resolved);
      if (signal && request instanceof AbortableRequest) request.listen(signal, this.core);
      this.core.request(request);
    } catch (error) {
      reject(error as Error);
    }
    return promise;
  }

  /** Returns the result of `work`, or rejects if the session ends before `work` settles. */
  whileOpen<T>(work: T | Promise<T>): Promise<T> {
    let stop = (): void => undefined;
    return new Promise<T>((resolve, reject) => {
      const check = (): void => {
        const { ending } = this.core;
        if (ending !== null) reject(new GroveError(ending.code, '', ending.message, 0, 0, ending.cause));
      };
      stop = this.core.onState(check);
      check();
      Promise.resolve(work).then(resolve, reject);
    }).finally(stop);
  }

  /** Listeners are registered synchronously with the response, because the next item in the same frame may be the watch's event. */
  private oneShotHook(type: OperationType, path: string, listener: WatchListener): ResponseHook {
    const end = this.requestedWatches.begin(type === 'getChildren' ? 'children' : 'data', path);
    return (code, isAborted) => {
      const isMissing = type === 'exists' && code === ErrorCode.NONODE;
      const isSet = code === 0 || isMissing;
      if (isSet && !isAborted)
        this.core.watches.addOneShot(isMissing ? 'exists' : type === 'getChildren' ? 'child' : 'data', path, listener);
      end(isSet && isAborted);
    };
  }

  private persistentHook(operation: Operation, register: () => void): ResponseHook | null {
    if (operation.type !== 'addWatch') return null;
    const end = this.requestedWatches.begin(operation.mode, operation.path);
    return (code, isAborted) => {
      if (code === 0 && !isAborted) register();
      end(code === 0 && isAborted);
    };
  }
}
