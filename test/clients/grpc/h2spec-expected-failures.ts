/** h2spec cases that a replica intentionally fails, by section and title, with the reason. */
export const refused: ReadonlyMap<string, string> = new Map([
  [
    'http2/4.2: Sends a large size HEADERS frame that exceeds the SETTINGS_MAX_FRAME_SIZE',
    'the test frame does not exceed the 65,536 bytes that Grove allows',
  ],
  ['http2/5.3.1: Sends HEADERS frame that depend on itself', 'priorities are ignored: RFC 9113, section 5.3.2, deprecates them'],
  ['http2/5.3.1: Sends PRIORITY frame that depend on itself', 'priorities are ignored'],
  [
    'http2/8.1.2.6: Sends a HEADERS frame with the "content-length" header field which does not equal the DATA frame payload length',
    'content-length is ignored: each gRPC message carries its own length',
  ],
  [
    'http2/8.1.2.6: Sends a HEADERS frame with the "content-length" header field which does not equal the sum of the multiple DATA frames payload length',
    'content-length is ignored',
  ],
]);
