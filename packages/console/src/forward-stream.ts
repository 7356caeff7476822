import type { IncomingMessage, ServerResponse } from 'node:http';

/** Maximum length of the error line that can end a stream. */
const refusalBytesMax = 8_192;

/**
 * Forwards a replica's streaming response to the browser, with backpressure. Resolves when the stream ends; the result is false if the
 * caller should fail over to another replica. If the replica disconnects or times out, the browser's connection is destroyed too, because
 * the last message may be truncated.
 */
export function forwardStream(stream: IncomingMessage, response: ServerResponse, silenceMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    let timer: NodeJS.Timeout | undefined;
    let last = '';
    const resetIdleTimer = (): void => {
      clearTimeout(timer);
      timer = setTimeout(() => stream.destroy(new Error('the stream timed out')), silenceMs);
    };
    const end = (isComplete: boolean): void => {
      clearTimeout(timer);
      // The stream also ends if the browser disconnects, which must not count as a failure of the replica.
      const hasLeft = response.destroyed;
      if (isComplete) response.end();
      else response.destroy();
      resolve(hasLeft || (isComplete && !endsWithUnavailable(last)));
    };
    resetIdleTimer();
    // Send the headers now, because the first message may take a long time.
    response.flushHeaders();
    stream.on('data', (piece: Buffer) => {
      resetIdleTimer();
      last = piece.toString('latin1', Math.max(0, piece.length - refusalBytesMax));
      if (response.write(piece)) return;
      // Suspend the idle timeout while the stream is paused for backpressure.
      clearTimeout(timer);
      stream.pause();
      response.once('drain', () => {
        stream.resume();
        resetIdleTimer();
      });
    });
    stream.once('end', () => end(true));
    stream.on('error', () => end(false));
  });
}

/** Returns true if a stream ends with an `unavailable` error. A replica sends this error when it has no leader or is shutting down. */
function endsWithUnavailable(last: string): boolean {
  return /(?:^|\n)\{"error":\s*\{"code":\s*"unavailable"[^\n]*\n?$/.test(last);
}
