import type { Change } from '../generated/messages';

/** Returns true if a change matches the `writer` of a ListChangesRequest. A digest identity matches with or without its redacted hash. */
export function isWrittenBy({ sessionId, identities }: Pick<Change, 'sessionId' | 'identities'>, writer: string): boolean {
  if (writer === '' || writer === String(sessionId)) return true;
  return identities.some(({ scheme, id }) => `${scheme}:${id}` === writer || (scheme === 'digest' && `digest:${id}` === `${writer}:x`));
}
