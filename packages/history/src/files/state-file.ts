import { FrameType, encodeFrame, fieldsOf, frameAt, frameBytes } from './frame';

/** What the writer remembers across restarts, apart from the history itself. */
export interface WriterState {
  /** The ID of the data directory whose log the history describes. */
  readonly incarnation: string;
  /** The replica's accumulated running time, by which the history ages. */
  readonly uptimeMs: number;
}

const FIELDS = ['uptimeMs', 'incarnationBytes'] as const;

export function encodeState({ incarnation, uptimeMs }: WriterState): Uint8Array {
  const text = Buffer.from(incarnation);
  return encodeFrame(FrameType.state, [uptimeMs, text.length], text.length, (frame, offset) => frame.set(text, offset));
}

/** Returns null unless `bytes` is an intact state. */
export function decodeState(bytes: Uint8Array): WriterState | null {
  const frame = frameAt(bytes, 0);
  if (frame?.type !== FrameType.state) return null;
  const { uptimeMs, incarnationBytes } = fieldsOf(frame, FIELDS);
  const start = frameBytes(FIELDS.length);
  return { uptimeMs, incarnation: Buffer.from(bytes.subarray(start, start + incarnationBytes)).toString() };
}
