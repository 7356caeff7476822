import type { HeaderField, Headers } from './header-fields';
import type { MessageFault } from './message-reader';
import type { ErrorCode } from './protocol-error';

/** Callbacks for the events of a call. No callback runs after both directions of the stream have ended, or after `onLost`. */
export interface CallEvents {
  /** Receives the response headers or trailers. Client only. */
  onHeaders?(headers: Headers): void;
  /**
   * Called whenever `bytes` bytes of the stream's data arrive, before any message that they complete is delivered. `isContinuation` is true
   * if they continue an incomplete message.
   */
  onProgress?(bytes: number, isContinuation: boolean): void;
  /** Receives a complete message. The buffer may share memory with other data from the same socket read. */
  onMessage(message: Buffer): void;
  /** Receives a compressed message. If this callback is not set, a compressed message resets the stream. */
  onCompressed?(message: Buffer): void;
  /**
   * Called if a message of `bytes` bytes is rejected. No further messages are read after that. If this callback is not set, a rejected
   * message resets the stream.
   */
  onFault?(fault: MessageFault, bytes: number): void;
  /** Called when the peer has half-closed the stream. */
  onEnd(): void;
  /**
   * HTTP/1 only: called after `onEnd` if the client has closed its side of the connection. TCP does not reveal whether the client still
   * reads or has exited, so the call should respond, but stop waiting for events.
   */
  onInputClosed?(): void;
  /** Called if the peer resets the stream or the connection closes. */
  onLost(): void;
}

/** A call on one HTTP/2 stream, with raw byte messages in both directions. */
export interface ByteCall {
  /** Sends the headers that start a request or response. */
  sendHeaders(fields: readonly HeaderField[]): void;
  /**
   * Sends a length-prefixed message. `bytes` must not be modified until the `written` callback runs. The `written` callbacks run in message
   * order, each after its message has left the process or been discarded.
   */
  sendMessage(bytes: Uint8Array, written?: () => void): void;
  /** Like `sendMessage`, but without a length prefix, for plain HTTP bodies. `bytes` must not be empty. */
  sendBytes(bytes: Buffer, written?: () => void): void;
  /** Writes buffered output to the socket now, unless the connection has other calls whose output could be batched into the same write. */
  flushIfAlone?(): void;
  /** Treats the incoming data as one plain HTTP body instead of length-prefixed messages. Must be called before any data arrives. */
  takeBody(): void;
  /**
   * Half-closes the stream after the queued data has been sent. The `sent` callback runs once the final frame is being sent.
   *
   * On a server, this method ends the call and sends `trailers`. If no headers were sent, the trailers form the entire response. If the
   * client has not half-closed the stream, the server resets the stream so that the client stops sending (RFC 9113, section 8.1).
   */
  end(trailers?: readonly HeaderField[], sent?: () => void): void;
  /**
   * Applies backpressure: pauses reading from the connection until the returned function is called. Messages in the data that is currently
   * being processed are still delivered.
   */
  hold(): () => void;
  /** On a server, makes the client use a new connection for later calls (see `Connection.drainPaced`). Open calls continue. */
  drainConnection(): void;
  /** Resets the stream with `code` (default CANCEL) and drops any data blocked by flow control. */
  cancel(code?: ErrorCode): void;
}
