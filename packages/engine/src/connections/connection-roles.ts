import type { ReadCaller } from '@grove/tree';
import type { RequestView } from '@grove/wire';
import type { Caller } from '../api';
import type { SharedEvent } from '../watches/encoded-events';
import type { SessionConnection } from './session-connection';

// Narrow interfaces to `SessionConnection`, used by its components and by the replica's services.

/** A connection's identity and lifecycle. */
export interface ClientConnection {
  readonly sessionId: number;
  readonly generation: number;
  readonly caller?: Caller | undefined;
  readonly reader: ReadCaller;
  readonly isStarting: boolean;
  readonly isServed: boolean;
  readonly isEnded: boolean;
  end(code: number, message: string): void;
}

/** A connection whose output is buffered until the end of the tick. */
export type BufferedConnection = Pick<SessionConnection, 'dirty' | 'endOfTurn'>;

/** A connection that owns watches and receives their events. */
export interface SessionWatcher extends ClientConnection {
  event(event: SharedEvent, inParts: boolean): void;
  bookmark(zxid: number, cursor: Uint8Array, accessChanged: boolean): void;
}

/** A connection on which reads are executed and answered. */
export interface ReadingConnection extends SessionWatcher, BufferedConnection {
  /** The identity to which the connection's requests are charged. */
  readonly identity: string;
  /** True if the client has requested a cursor with every event. */
  readonly hasEventCursors: boolean;
  /** False for a read-only connection, whose client allows stale reads. */
  readonly isLive: boolean;
  flush(): void;
  sendBuffered(): void;
  endAfter(id: number): void;
}

/**
 * A connection that authenticates its client. Its requests are queued while a credential is verified, and are then passed back to the
 * connection.
 */
export interface AuthenticatingConnection extends ClientConnection {
  takeRequest(frame: Uint8Array, request: RequestView): void;
}
