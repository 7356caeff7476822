/** The I/O interfaces of the session logic. The simulator and tests provide their own implementations. */
import type { MethodName } from '@grove/wire';
import type { GroveError } from './grove-error';

/**
 * An opaque handle returned by `setTimer`.
 * @internal
 */
export type TimerHandle = object | number;

/**
 * The time source and scheduler of a session.
 * @internal
 */
export interface ClientClock {
  /** Returns monotonic time in milliseconds. It keeps advancing while the process is paused or the machine sleeps. */
  nowMs(): number;
  setTimer(delayMs: number, fire: () => void): TimerHandle;
  clearTimer(timer: TimerHandle): void;
  /** Runs `fire` at the end of this event loop iteration, so that all requests submitted during the iteration are sent in one frame. */
  defer(fire: () => void): void;
  /**
   * Runs `fire` after all pending promise continuations and before any new I/O. An implementation may omit this method if all responses and
   * events are delivered to callbacks rather than promises.
   */
  afterContinuations?(fire: () => void): void;
}

/**
 * The random source of a session.
 * @internal
 */
export interface ClientRandom {
  /** Returns a random number that is uniformly distributed in [0, 1). */
  next(): number;
}

/**
 * Receives the encoded response of a unary call, its error with the cluster's paths, or null if the call was lost.
 * @internal
 */
export type CallCallback = (outcome: Uint8Array | GroveError | null) => void;

/**
 * A Session stream to one replica.
 * @internal
 */
export interface ClientConnection {
  /** Sends a complete SessionRequest. The connection takes ownership of the bytes. */
  send(frame: Uint8Array): void;
  /**
   * Returns true if the replica has sent anything since its last complete frame and since the last call: a part of a large frame, or flow
   * control credit for a large request.
   */
  takeProgress?(): boolean;
  /** Makes a unary call on the stream's connection. Returns a function that cancels the call. Never calls `done` synchronously. */
  call?(method: MethodName, request: Uint8Array, done: CallCallback): () => void;
  /** Closes the stream. No further events are delivered. */
  close(): void;
}

/**
 * The callbacks of a Session stream.
 * @internal
 */
export interface ConnectionEvents {
  /** Called with a complete SessionResponse. */
  onFrame(frame: Uint8Array): void;
  /**
   * Called once if the stream ends or cannot be opened. Never called synchronously from `connect`. `foreignClusterId` is the replica's
   * cluster ID if the replica rejected the stream with WRONGCLUSTER.
   */
  onClosed(reason: string, foreignClusterId?: string): void;
}

/**
 * Opens Session streams.
 * @internal
 */
export interface ClientTransport {
  /**
   * Starts a stream to `endpoint` (host:port). The caller may send frames immediately, without waiting for the connection. If `clusterId`
   * is given, a replica of another cluster rejects the stream.
   */
  connect(endpoint: string, events: ConnectionEvents, clusterId?: string): ClientConnection;
  /**
   * Opens a separate connection for KeepAlive calls. Each `send` makes one call with an encoded KeepAliveRequest, `onFrame` receives its
   * KeepAliveResponse, and `onClosed` reports a failed call or a lost connection. Without this method, only pongs confirm the session.
   */
  connectForKeepAlive?(endpoint: string, events: ConnectionEvents, clusterId?: string): ClientConnection;
}
