import type { Json } from '@grove/wire';

/** Returns the stat of a persistent znode, in which the other fields are zero. */
export function statWith(fields: Partial<Json.Stat>): Json.Stat {
  const int64s = { czxid: '0', mzxid: '0', pzxid: '0', ctimeMs: '0', mtimeMs: '0', ownerSessionId: '0', ttlMs: '0' };
  return { ...int64s, kind: 'NODE_KIND_PERSISTENT', version: 0, cversion: 0, aversion: 0, dataLength: 0, numChildren: 0, ...fields };
}
