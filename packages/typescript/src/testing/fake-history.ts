import * as wire from '@grove/wire';
import type { CallOptions, Change, HistoryPoint, HistoryRange, PastZnode } from '@grove/wire';

/** What a scripted method does: it sends responses, and then completes, fails with an error code, or stalls. */
export type FakeReply<Response> = readonly (Response | number | 'stall')[];

type Script<Request, Response> = (request: Request) => FakeReply<Response>;

interface Encoded {
  readonly call: CallOptions;
  readonly request: unknown;
  readonly reply: FakeReply<Uint8Array>;
}

const unimplemented = (): FakeReply<never> => [wire.ErrorCode.UNIMPLEMENTED];

function serve<Request, Response extends object>(method: wire.MethodName, bytes: Uint8Array, script: Script<Request, Response>): Encoded {
  const decoded = wire.decodeMessage(`${method}Request`, bytes);
  if (decoded === null) throw new Error('the client sent a malformed history request');
  const { call, ...request } = decoded as Request & { readonly call: CallOptions };
  const reply = script(request as Request).map((item) => (typeof item === 'object' ? wire.encodeMessage(`${method}Response`, item) : item));
  return { call, request, reply };
}

/** The HistoryService of a FakeServer. Tests assign a script to each method that they use. */
export class FakeHistory {
  readonly calls: { readonly method: string; readonly call: CallOptions; readonly request: unknown }[] = [];
  info: Script<void, wire.HistoryInfo> = unimplemented;
  changes: Script<wire.ListChangesRequest, wire.ListChangesResponse> = unimplemented;
  readAt: Script<wire.ReadAtRequest, wire.ReadAtResponse> = unimplemented;
  diff: Script<wire.DiffRequest, wire.DiffResponse> = unimplemented;
  restore: Script<wire.RestoreRequest, wire.RestoreResponse> = unimplemented;
  purge: Script<void, { readonly zxid: number }> = unimplemented;

  readonly methods: Readonly<Record<string, (bytes: Uint8Array) => Encoded>> = {
    GetHistoryInfo: (bytes) => serve('GetHistoryInfo', bytes, this.info),
    ListChanges: (bytes) => serve('ListChanges', bytes, this.changes),
    ReadAt: (bytes) => serve('ReadAt', bytes, this.readAt),
    Diff: (bytes) => serve('Diff', bytes, this.diff),
    Restore: (bytes) => serve('Restore', bytes, this.restore),
    PurgeHistory: (bytes) => serve('PurgeHistory', bytes, this.purge),
  };
}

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
