import { latin1Bytes } from './latin1';
import { errorCode, ProtocolError } from './protocol-error';

/** Frame types (RFC 9113, section 6). */
export const frameType = {
  data: 0x0,
  headers: 0x1,
  priority: 0x2,
  rstStream: 0x3,
  settings: 0x4,
  pushPromise: 0x5,
  ping: 0x6,
  goaway: 0x7,
  windowUpdate: 0x8,
  continuation: 0x9,
} as const;

export const flag = { ack: 0x1, endStream: 0x1, endHeaders: 0x4, padded: 0x8, priority: 0x20 } as const;

/** SETTINGS parameters (RFC 9113, section 6.5.2). */
export const setting = {
  headerTableSize: 0x1,
  enablePush: 0x2,
  maxConcurrentStreams: 0x3,
  initialWindowSize: 0x4,
  maxFrameSize: 0x5,
  maxHeaderListSize: 0x6,
} as const;

export const FRAME_HEAD_BYTES = 9;
/** The client connection preface, sent before the first frame. */
export const PREFACE = latin1Bytes('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
/** Default window and frame sizes, in effect until SETTINGS changes them. */
export const INITIAL_WINDOW_BYTES = 65_535;
export const INITIAL_FRAME_BYTES_MAX = 16_384;
export const WINDOW_BYTES_MAX = 2 ** 31 - 1;
/** Size limit for frames other than DATA, in bytes. Larger frames are rejected before they are buffered. */
const CONTROL_FRAME_BYTES_MAX = 65_536;

/** Writes the 9-byte frame header. */
export function writeFrameHead(into: Buffer, at: number, length: number, type: number, flags: number, stream: number): void {
  into[at] = length >>> 16;
  into[at + 1] = length >>> 8;
  into[at + 2] = length;
  into[at + 3] = type;
  into[at + 4] = flags;
  into.writeUInt32BE(stream, at + 5);
}

/** Builds a frame in a new buffer, copying the payload. */
export function smallFrame(type: number, flags: number, stream: number, payload: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(FRAME_HEAD_BYTES + payload.length);
  writeFrameHead(frame, 0, payload.length, type, flags, stream);
  frame.set(payload, FRAME_HEAD_BYTES);
  return frame;
}

/** Builds a frame whose payload is one 32-bit integer: RST_STREAM or WINDOW_UPDATE. */
export function numberFrame(type: number, stream: number, value: number): Buffer {
  const payload = Buffer.allocUnsafe(4);
  payload.writeUInt32BE(value, 0);
  return smallFrame(type, 0, stream, payload);
}

export interface FrameEvents {
  /** Called at the start of a DATA frame. `bytes` is the length of the frame including padding, because flow control counts the padding. */
  onDataHead(stream: number, bytes: number): void;
  /** Receives a piece of a DATA frame's payload, which may be empty. `isEnd` is true for the last piece of the stream. */
  onData(stream: number, part: Buffer, isEnd: boolean): void;
  /** Receives a complete frame of any type other than DATA. */
  onFrame(type: number, flags: number, stream: number, payload: Buffer): void;
}

const noBytes = Buffer.alloc(0);

/**
 * Splits a connection's bytes into frames. Unpadded DATA payloads are passed on in pieces, without copying. Other frames are reassembled
 * first.
 */
export class FrameReader {
  /**
   * Buffer for a partially received frame header or frame, or null if there is none. The buffer is allocated at its full size up front,
   * because a frame may arrive in many small pieces.
   */
  private held: Buffer | null = null;
  private heldBytes = 0;
  /** True if `onDataHead` has already been called for the buffered frame. */
  private isHeadReported = false;
  /** Number of bytes remaining in the current DATA frame, or -1 if no DATA frame is being read. */
  private dataLeft = -1;
  private dataStream = 0;
  private dataEnds = false;

  constructor(
    private readonly events: FrameEvents,
    /** The advertised SETTINGS_MAX_FRAME_SIZE. */
    private readonly frameBytesMax: number,
  ) {}

  /**
   * Parses input while `shouldContinue` returns true. Returns the number of bytes consumed.
   * @throws ProtocolError
   */
  take(chunk: Buffer, shouldContinue: () => boolean): number {
    let at = 0;
    while (at < chunk.length && shouldContinue()) {
      if (this.dataLeft >= 0) {
        at += this.passData(chunk, at);
      } else if (this.held !== null) {
        const { held } = this;
        at += this.hold(held, chunk.subarray(at, at + held.length - this.heldBytes));
        if (this.heldBytes === held.length) this.parseFrame(held, 0);
      } else {
        at += this.parseFrame(chunk, at);
      }
    }
    return at;
  }

  /** Parses the frame at offset `at`, or buffers it if it is incomplete. Returns the number of bytes consumed. */
  private parseFrame(bytes: Buffer, at: number): number {
    if (bytes.length - at < FRAME_HEAD_BYTES) return this.hold(Buffer.allocUnsafe(FRAME_HEAD_BYTES), bytes.subarray(at));
    const length = lengthOf(bytes, at);
    const type = bytes[at + 3] ?? 0;
    const flags = bytes[at + 4] ?? 0;
    const stream = bytes.readUInt32BE(at + 5) & 0x7fffffff;
    if (length > this.frameBytesMax) throw new ProtocolError(errorCode.frameSizeError, `frame is too large: ${length} bytes`);
    if (type === frameType.data && (flags & flag.padded) === 0) {
      this.release();
      this.events.onDataHead(stream, length);
      this.dataLeft = length;
      this.dataStream = stream;
      this.dataEnds = (flags & flag.endStream) !== 0;
      if (length === 0) this.passData(noBytes, 0);
      return FRAME_HEAD_BYTES;
    }
    if (type !== frameType.data && length > CONTROL_FRAME_BYTES_MAX)
      throw new ProtocolError(errorCode.enhanceYourCalm, `frame of type ${type} is too large: ${length} bytes`);
    const end = FRAME_HEAD_BYTES + length;
    if (type === frameType.data && !this.isHeadReported) this.events.onDataHead(stream, length);
    if (bytes.length - at < end) {
      this.isHeadReported = true;
      this.heldBytes = 0;
      return this.hold(Buffer.allocUnsafeSlow(end), bytes.subarray(at));
    }
    this.release();
    const payload = bytes.subarray(at + FRAME_HEAD_BYTES, at + end);
    if (type === frameType.data) this.events.onData(stream, withoutPadding(payload), (flags & flag.endStream) !== 0);
    else this.events.onFrame(type, flags, stream, payload);
    return end;
  }

  private passData(bytes: Buffer, at: number): number {
    const part = at > 0 || bytes.length > this.dataLeft ? bytes.subarray(at, at + this.dataLeft) : bytes;
    this.dataLeft -= part.length;
    const isLast = this.dataLeft === 0;
    if (isLast) this.dataLeft = -1;
    this.events.onData(this.dataStream, part, isLast && this.dataEnds);
    return part.length;
  }

  private hold(held: Buffer, bytes: Buffer): number {
    this.held = held;
    held.set(bytes, this.heldBytes);
    this.heldBytes += bytes.length;
    return bytes.length;
  }

  private release(): void {
    this.held = null;
    this.heldBytes = 0;
    this.isHeadReported = false;
  }
}

function lengthOf(bytes: Buffer, at: number): number {
  return ((bytes[at] ?? 0) << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
}

/**
 * Strips the padding from a DATA or HEADERS payload (RFC 9113, section 6.1).
 * @throws ProtocolError
 */
export function withoutPadding(payload: Buffer): Buffer {
  const padding = payload[0];
  if (padding === undefined || padding >= payload.length)
    throw new ProtocolError(errorCode.protocolError, 'padding exceeds the frame payload');
  return payload.subarray(1, payload.length - padding);
}
