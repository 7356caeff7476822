/**
 * Markers are identities that record a fact about a session or connection. No ACL or rule can name their schemes, so they grant no permissions, and a
 * version that does not know them applies log entries with the same results.
 */

/** An operator has closed the session. It is no longer served or renewed, and keeps its ephemeral znodes until it expires. */
export const CLOSING_MARKER = 'state:closing';
/** The session's client uses the ZooKeeper port. */
export const ZOOKEEPER_MARKER = 'protocol:zookeeper';
/** Precedes the SHA-256 of the public key of the connection's client certificate, by which the certificate can be revoked. */
export const KEY_MARKER_PREFIX = 'key:';

export function isMarker(identity: string): boolean {
  return identity === CLOSING_MARKER || identity === ZOOKEEPER_MARKER || identity.startsWith(KEY_MARKER_PREFIX);
}
