/**
 * Percent-encodes a status message for the `grpc-message` header (see "Status-Message" in the gRPC over HTTP/2 specification). An unpaired
 * surrogate becomes U+FFFD.
 */
export function encodeStatusMessage(words: string): string {
  let text = '';
  for (const byte of Buffer.from(words)) {
    const isPlain = byte >= 0x20 && byte <= 0x7e && byte !== PERCENT;
    text += isPlain ? String.fromCharCode(byte) : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  }
  return text;
}

const PERCENT = 0x25;
