/**
 * Markers are identities that record a fact about a session. No ACL or rule can name their schemes, so they grant no permissions, and a
 * version that does not know them applies log entries with the same results.
 */

/** An operator has closed the session. It is no longer served or renewed, and keeps its ephemeral znodes until it expires. */
export const CLOSING_MARKER = 'state:closing';
/** The session's client uses the ZooKeeper port. */
export const ZOOKEEPER_MARKER = 'protocol:zookeeper';

export function isMarker(identity: string): boolean {
  return identity === CLOSING_MARKER || identity === ZOOKEEPER_MARKER;
}
