import { decodeUtf8, encodeUtf8 } from '@grove/wire';
import { Field } from '../memory/znode-columns';
import type { Session } from '../state/session-table';
import type { ZnodeStore } from '../state/znode-store';
import type { OwnedEphemerals } from '../types';

const SLASH = 0x2f;

/**
 * Counts the session's ephemeral znodes at or under the path `below`, and lists at most `max` of their paths. Implements
 * `Tree.ephemeralsOf`.
 */
export function ownedEphemerals({ columns, arena }: ZnodeStore, session: Session, below: string, max: number): OwnedEphemerals {
  const prefix = encodeUtf8(below === '/' ? '' : below);
  const paths: string[] = [];
  let count = 0;
  for (let row = session.firstEphemeral; row !== 0; row = columns.get(row, Field.nextEphemeral)) {
    const ref = columns.get(row, Field.pathRef) >>> 0;
    const length = columns.get(row, Field.pathLength);
    const bytes = arena.bytesOf(ref);
    const start = arena.offsetOf(ref);
    const isBelow = length === prefix.length || (length > prefix.length && bytes[start + prefix.length] === SLASH);
    if (!isBelow || !arena.equals(ref, prefix.length, prefix, 0)) continue;
    count += 1;
    if (count <= max) paths.push(decodeUtf8(bytes, start, start + length) ?? '');
    else if (prefix.length === 0) return { count: session.ephemeralCount, paths };
  }
  return { count, paths };
}
