import { CallError, stream } from '../calls';
import type { Acl, Stat } from '../tree/znode';

/** The messages of HistoryService in proto3 JSON. proto/grove/v1/history.proto documents each field. */

export interface HistoryPoint {
  readonly zxid?: string;
  readonly timeMs?: string;
}

export interface HistoryRange {
  readonly first?: HistoryPoint;
  readonly last?: HistoryPoint;
}

export interface PastZnode {
  readonly data?: string;
  readonly noData?: boolean;
  readonly stat?: Stat;
  readonly acl?: readonly Acl[];
  readonly unreadable?: boolean;
}

export type ChangeType = `CHANGE_TYPE_${'CREATED' | 'DELETED' | 'DATA_CHANGED' | 'ACL_CHANGED' | 'SEQUENCE_ADVANCED'}`;

export interface Change {
  readonly zxid: string;
  readonly timeMs?: string;
  readonly type: ChangeType;
  readonly path: string;
  readonly cause: `CHANGE_CAUSE_${'WRITE' | 'SESSION_CLOSED' | 'SESSION_EXPIRED' | 'CLUSTER'}`;
  readonly sessionId?: string;
  readonly identities?: readonly NonNullable<Acl['identity']>[];
  readonly before?: PastZnode;
  readonly after?: PastZnode;
  readonly cursor: string;
}

/**
 * Calls a streaming RPC of HistoryService. Resolves after the last message, or after `onMessage` has returned `'stop'`. Rejects with a
 * CallError, also if `signal` is aborted, which cancels the call.
 */
// eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- the caller knows the message type
export function readHistory<T>(
  method: string,
  request: object,
  signal: AbortSignal,
  onMessage: (message: T) => 'stop' | 'more',
): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = (error: CallError | null): void => {
      cancel();
      signal.removeEventListener('abort', onAbort);
      if (error === null) resolve();
      else reject(error);
    };
    const onAbort = (): void => end(new CallError('canceled', '', 'the request was canceled'));
    const receive = (message: T): void => {
      if (onMessage(message) === 'stop') end(null);
    };
    const cancel = stream<T>(method, request, receive, { service: 'HistoryService', onEnd: end });
    signal.addEventListener('abort', onAbort);
    if (signal.aborted) onAbort();
  });
}
