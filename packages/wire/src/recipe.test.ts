import { grove } from '../src/generated/grove';
import * as wire from './index';
import * as codecs from './testing/codecs';
import type { HoldRequest, HoldResponse } from './index';

const v1 = grove.v1;
const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values);

/** Decodes and re-encodes the bytes with the generated code. */
function reencode(
  type: { decode(bytes: Uint8Array): unknown; encode(message: never): { finish(): Uint8Array } },
  encoded: Uint8Array,
): Uint8Array {
  return Uint8Array.from(type.encode(type.decode(encoded) as never).finish());
}

const request: HoldRequest = {
  path: '/locks/one',
  id: '0123456789abcdef',
  kind: 'semaphore',
  permits: 3,
  timeoutMs: 10_000,
  data: bytes(1, 2),
  token: 2 ** 40,
  waitMs: 500,
  election: true,
  release: true,
  credentials: [{ scheme: 'digest', credential: bytes(97, 58, 98) }],
};

test('Hold requests round-trip, including through the generated code', () => {
  const few: HoldRequest = {
    ...request,
    kind: 'exclusive',
    permits: 0,
    timeoutMs: 0,
    data: null,
    token: 0,
    waitMs: 0,
    release: false,
    credentials: [],
  };
  const inSession = { ...few, session: { sessionId: 6, sessionSecret: bytes(7) }, zxidBeforeFirstAttempt: 5 };
  for (const each of [request, few, { ...few, data: bytes() }, inSession]) {
    const encoded = codecs.encodeHoldRequest(each);
    expect(wire.decodeHoldRequest(encoded)).toEqual(each);
    expect(wire.decodeHoldRequest(reencode(v1.HoldRequest, encoded))).toEqual(each);
  }
  for (const kind of Object.keys(wire.HoldKindNumber) as wire.HoldKind[]) {
    expect(wire.decodeHoldRequest(codecs.encodeHoldRequest({ ...request, kind }))?.kind).toBe(kind);
    expect(v1.HoldKind[`HOLD_KIND_${kind.toUpperCase()}` as keyof typeof v1.HoldKind]).toBe(wire.HoldKindNumber[kind]);
  }
  // The default kind is exclusive. An unknown kind decodes as null.
  expect(wire.decodeHoldRequest(bytes())?.kind).toBe('exclusive');
  expect(wire.decodeHoldRequest(bytes(3 << 3, 99))?.kind).toBeNull();
  expect(wire.decodeHoldRequest(bytes(0x0a, 9))).toBeNull();
});

test('Hold responses round-trip, including through the generated code', () => {
  const responses: HoldResponse[] = [
    { state: 'queued', token: 7, ahead: 2, holder: bytes(5), znode: '/locks/one/x', sessionId: 6, zxid: 9 },
    { state: 'held', token: 7, validMs: 6_666, znode: '/locks/one/x', sessionId: 6, zxid: 9, nextCallMs: 1_000 },
    { state: 'lost', reason: 'gone' },
  ];
  for (const response of responses) {
    const encoded = wire.encodeHoldResponse(response);
    expect(codecs.decodeHoldResponse(encoded)).toEqual(response);
    expect(codecs.decodeHoldResponse(reencode(v1.HoldResponse, encoded))).toEqual(response);
  }
  expect(codecs.decodeHoldResponse(bytes())).toBeNull();
});

test('FollowHolders messages round-trip, including through the generated code', () => {
  const follow = { path: '/locks/one', limit: 5, minZxid: 9, credentials: request.credentials };
  const encoded = codecs.encodeFollowHoldersRequest(follow);
  expect(wire.decodeFollowHoldersRequest(encoded)).toEqual(follow);
  expect(wire.decodeFollowHoldersRequest(reencode(v1.FollowHoldersRequest, encoded))).toEqual(follow);
  const holder = { znode: '/locks/one/x', token: 7, holds: true, data: bytes(5), sinceMs: 1_700_000_000_000, sessionId: 2 ** 33 };
  const list = {
    holders: [holder, { ...holder, token: 0, holds: false, data: bytes(), sinceMs: 0, sessionId: 0 }],
    count: 9,
    zxid: 2 ** 33,
  };
  expect(codecs.decodeHoldersList(wire.encodeHoldersList(list))).toEqual(list);
  expect(codecs.decodeHoldersList(reencode(v1.FollowHoldersResponse, wire.encodeHoldersList(list)))).toEqual(list);
});
