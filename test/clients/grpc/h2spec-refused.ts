/** h2spec cases that a replica intentionally fails, by section and title, with the reason. */
export const refused: ReadonlyMap<string, string> = new Map([
  [
    'http2/4.2: Sends a large size HEADERS frame that exceeds the SETTINGS_MAX_FRAME_SIZE',
    'the frame that the case sends is not longer than the 65,536 bytes that are allowed here',
  ],
  ['http2/5.3.1: Sends HEADERS frame that depend on itself', 'priorities are not read: RFC 9113, section 5.3.2, has taken them out'],
  ['http2/5.3.1: Sends PRIORITY frame that depend on itself', 'the same'],
  [
    'http2/8.1.2.6: Sends a HEADERS frame with the "content-length" header field which does not equal the DATA frame payload length',
    'nobody reads that field: each message of gRPC says its own length',
  ],
  [
    'http2/8.1.2.6: Sends a HEADERS frame with the "content-length" header field which does not equal the sum of the multiple DATA frames payload length',
    'the same',
  ],
]);
