/**
 * Percent-encodes a status message for the `grpc-message` header (see "Status-Message" in the gRPC over HTTP/2 specification). An unpaired
 * surrogate becomes U+FFFD.
 */
export function encodeStatusMessage(words: string): string {
  return words.toWellFormed().replace(/[^ -$&-~]+/g, encodeURIComponent);
}
