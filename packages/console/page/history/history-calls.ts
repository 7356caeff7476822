import { CallError, stream, type RequestOf, type ResponseOf } from '../calls';

/**
 * Calls a streaming RPC of HistoryService. Resolves after the last message, or after `onMessage` has returned `'stop'`. Rejects with a
 * CallError, also if `signal` is aborted, which cancels the call.
 */
export function readHistory<M extends 'ListChanges' | 'ReadAt' | 'Diff' | 'Restore'>(
  method: M,
  request: RequestOf<M>,
  signal: AbortSignal,
  onMessage: (message: ResponseOf<M>) => 'stop' | 'more',
): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = (error: CallError | null): void => {
      cancel();
      signal.removeEventListener('abort', onAbort);
      if (error === null) resolve();
      else reject(error);
    };
    const onAbort = (): void => end(new CallError('canceled', '', 'the request was canceled'));
    const receive = (message: ResponseOf<M>): void => {
      if (onMessage(message) === 'stop') end(null);
    };
    const cancel = stream(method, request, receive, { service: 'HistoryService', onEnd: end });
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) onAbort();
  });
}
