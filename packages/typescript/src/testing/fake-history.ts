import type { Change, HistoryPoint, HistoryRange, PastZnode } from '@grove/wire';

/** Returns a state whose time is one second per zxid after 2026-01-01T00:00:00Z. */
export function fakePoint(zxid: number): HistoryPoint {
  return { zxid, timeMs: Date.UTC(2026, 0, 1) + zxid * 1_000 };
}

export function fakeRange(first: number, last: number): HistoryRange {
  return { first: fakePoint(first), last: fakePoint(last) };
}

export function fakePastZnode(path: string, content: string | Uint8Array = '', fields: Partial<PastZnode> = {}): PastZnode {
  const data = Buffer.from(content);
  const counters = { czxid: 1, mzxid: 1, pzxid: 1, ctimeMs: 0, mtimeMs: 0, version: 0, cversion: 0, aversion: 0, numChildren: 0 };
  const stat = { ...counters, kind: 'persistent', ownerSessionId: 0, ttlMs: 0, dataLength: data.length } as const;
  return { path, data, noData: false, stat, acl: [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }], ...fields };
}

export function fakeChange(zxid: number, fields: Partial<Change> = {}): Change {
  const path = fields.path ?? '/a';
  return {
    ...fakePoint(zxid),
    type: 'dataChanged',
    path,
    cause: 'write',
    sessionId: 7,
    identities: [],
    before: fakePastZnode(path, `v${zxid - 1}`),
    after: fakePastZnode(path, `v${zxid}`),
    cursor: Uint8Array.of(zxid),
    ...fields,
  };
}
