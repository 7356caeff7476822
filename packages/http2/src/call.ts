import type { HeaderField, Headers } from './header-fields';
import type { MessageFault } from './message-reader';
import type { ErrorCode } from './protocol-error';

/** Events of a call. None are delivered after both directions have ended, or after `onLost`. */
export interface CallEvents {
  /** Receives the response headers or trailers. Client only. */
  onHeaders?(headers: Headers): void;
  /** Receives a complete message. The buffer may share memory with other data from the same read. */
  onMessage(message: Buffer): void;
  /** Receives a compressed message. If this is not set, a compressed message resets the stream. */
  onCompressed?(message: Buffer): void;
  /**
   * Reports a rejected message of `bytes` bytes; no further messages are read. If this is not set, a rejected message resets the stream.
   */
  onFault?(fault: MessageFault, bytes: number): void;
  /** The peer has half-closed the stream. */
  onEnd(): void;
  /** The peer reset the stream, or the connection closed. */
  onLost(): void;
}

/** A call on one HTTP/2 stream, with raw byte messages in both directions. */
export interface ByteCall {
  /** Sends the headers that start a request or response. */
  sendHeaders(fields: readonly HeaderField[]): void;
  /**
   * Sends a length-prefixed message. `bytes` must not be modified until `written` runs, which happens in message order once the bytes have
   * left the process or been discarded.
   */
  sendMessage(bytes: Uint8Array, written?: () => void): void;
  /** Like `sendMessage`, but without a length prefix, for plain HTTP bodies. `bytes` must not be empty. */
  sendBytes(bytes: Buffer, written?: () => void): void;
  /** Writes buffered output to the socket now, unless the connection has other calls whose output could be batched into the same write. */
  flushIfAlone?(): void;
  /** Treats the incoming data as one plain HTTP body instead of length-prefixed messages. Must be called before any data arrives. */
  takeBody(): void;
  /**
   * Half-closes the stream after the queued data. A server passes trailers, which form the entire response if no headers were sent. `sent`
   * runs once the final frame is on its way.
   * On a server this ends the call: a client that has not half-closed is told to stop sending (RFC 9113, section 8.1).
   */
  end(trailers?: readonly HeaderField[], sent?: () => void): void;
  /**
   * Applies backpressure: pauses reading from the connection until the returned function is called. Messages in the data being processed
   * are still delivered.
   */
  hold(): () => void;
  /** Resets the stream with `code` (default CANCEL) and drops any data blocked by flow control. */
  cancel(code?: ErrorCode): void;
}
