/** Number of reset streams to remember. If data arrives on a stream that has been forgotten, the only cost is another RST_STREAM frame. */
const REMEMBERED_MAX = 1_000;

/**
 * Streams that this side of the connection reset recently. Frames that arrive on these streams are not an error, because the peer may keep
 * sending until it receives the RST_STREAM (RFC 9113, section 5.1).
 */
export class ResetStreams {
  private readonly streams = new Set<number>();

  add(stream: number): void {
    this.streams.add(stream);
    if (this.streams.size <= REMEMBERED_MAX) return;
    for (const oldest of this.streams) {
      this.streams.delete(oldest);
      return;
    }
  }

  has(stream: number): boolean {
    return this.streams.has(stream);
  }
}
