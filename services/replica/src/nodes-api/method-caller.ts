import {
  GrpcStatus,
  decodeUnaryResponse,
  decodeWatchResponse,
  encodeMessage,
  encodeUnaryRequest,
  type CallOptions,
  type Operation,
  type ResultOf,
  type UnaryKind,
  type WatchRequest,
} from '@grove/wire';
import { asBuffer } from '../connections/as-buffer';
import { clientServices, methodPath } from '../grpc/client-protocol';
import type { CallHandler } from '../grpc/grpc-call';
import type { NonGrpcRequest } from '../grpc/grpc-server';
import { httpErrorOf, refusal } from './http-error';

const withoutSession = { sessionId: 0, sessionSecret: new Uint8Array(0), minZxid: 0 };

/** A result, and the zxid of the write or of the state that was read. */
export interface Answered<Kind extends UnaryKind> {
  readonly zxid: number;
  readonly result: ResultOf<Kind>;
}

/**
 * Calls the methods of CoordinationService on behalf of one HTTP request, one call at a time. These are the methods that gRPC clients
 * call, so authentication, the cluster check, limits, metrics, the audit log and the relay of a worker process apply unchanged.
 */
export class MethodCaller {
  /** False after `onInputClosed`. */
  mayWait = true;
  private endWait: (() => void) | null = null;
  private handler: CallHandler | null = null;
  private isClosed = false;
  private cancel: (() => void) | null = null;

  constructor(private readonly request: Pick<NonGrpcRequest, 'call' | 'caller' | 'methodOf'>) {}

  /** @throws HttpError if the call fails */
  async call<Kind extends UnaryKind>(
    operation: Extract<Operation, { readonly type: UnaryKind }> & { readonly type: Kind },
    options: Partial<CallOptions>,
  ): Promise<Answered<Kind>> {
    const { type } = operation;
    const request = encodeUnaryRequest(operation, { ...withoutSession, linearizable: false, ...options });
    const response = await this.invoke(`${type.charAt(0).toUpperCase()}${type.slice(1)}`, request, () => true, null);
    const answer = response === null ? null : decodeUnaryResponse(type, response);
    if (answer === null) throw new Error(`malformed ${type} response`);
    return answer as Answered<Kind>;
  }

  /**
   * Resolves after the first event of a watch, after `timeoutMs`, or after `onInputClosed`.
   * @throws HttpError if the watch fails
   */
  async firstEvent(
    { allowReadOnly, ...watch }: Pick<WatchRequest, 'path' | 'recursive' | 'types' | 'startCursor'> & { readonly allowReadOnly?: boolean },
    timeoutMs: number,
  ): Promise<void> {
    const hasEvent = (response: Uint8Array): boolean => decodeWatchResponse(response)?.events.length !== 0;
    if (this.mayWait) await this.invoke('Watch', encodeMessage('WatchRequest', { ...watch, call: { allowReadOnly } }), hasEvent, timeoutMs);
  }

  /** Ends the current wait for an event, and skips all later waits, because the client may have exited. */
  onInputClosed(): void {
    this.mayWait = false;
    this.handler?.onInputClosed?.();
    this.endWait?.();
  }

  /** Cancels the current call and fails all later ones. */
  close(): void {
    this.isClosed = true;
    this.cancel?.();
  }

  /** Returns the first response that `matches` accepts, or null if the call ends or times out without one. */
  private async invoke(
    name: string,
    request: Uint8Array,
    matches: (response: Uint8Array) => boolean,
    timeoutMs: number | null,
  ): Promise<Uint8Array | null> {
    const { call, caller, methodOf } = this.request;
    const method = methodOf(methodPath(clientServices[0], name));
    if (method === undefined) throw refusal(501, 'UNIMPLEMENTED', `the server does not implement the method ${name}`);
    let timer: NodeJS.Timeout | undefined;
    try {
      return await new Promise<Uint8Array | null>((resolve, reject) => {
        const cancel = (): void => reject(httpErrorOf({ code: GrpcStatus.UNAVAILABLE, details: 'the call was cancelled' }));
        if (this.isClosed) return cancel();
        this.cancel = cancel;
        if (timeoutMs !== null) {
          this.endWait = (): void => resolve(null);
          timer = setTimeout(this.endWait, timeoutMs);
        }
        this.handler = method({
          caller,
          write: (response, written) => {
            if (matches(response)) resolve(response);
            if (written !== undefined) queueMicrotask(written);
          },
          end: () => resolve(null),
          fail: (failure) => reject(httpErrorOf(failure)),
          abort: cancel,
          drainConnection: () => call.drainConnection(),
        });
        if (!this.mayWait) this.handler.onInputClosed?.();
        this.handler.onMessage(asBuffer(request));
        this.handler.onEnd();
      });
    } finally {
      // This runs in a microtask, so the engine is not on the call stack.
      this.cancel = null;
      this.endWait = null;
      clearTimeout(timer);
      this.handler?.onClose();
      this.handler = null;
    }
  }
}
