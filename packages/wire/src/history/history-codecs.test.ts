import { grove } from '../../src/generated/grove';
import * as wire from '../index';
import type { Change, PastZnode, RestoreAction, Stat } from '../index';

const v1 = grove.v1;

interface Generated {
  decode(bytes: Uint8Array): unknown;
  encode(message: never): { finish(): Uint8Array };
}

/** Converts a message of the generated code to plain values: a Long becomes a number, and bytes become an array. */
function plain(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (ArrayBuffer.isView(value) || Array.isArray(value)) return Array.from(value as ArrayLike<unknown>, plain);
  if ('low' in value) return Number(value);
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plain(field)]));
}

/** Checks that the generated code reads `bytes` as `fields`, and that `decode` reads both encodings as `value`. */
function expectCodec(type: Generated, bytes: Uint8Array, fields: object, decode: (bytes: Uint8Array) => unknown, value: object): void {
  const message = type.decode(bytes) as never;
  expect(plain(message)).toMatchObject(fields);
  expect(decode(bytes)).toMatchObject(value);
  expect(decode(Uint8Array.from(type.encode(message).finish()))).toMatchObject(value);
  expect(decode(Uint8Array.of(0x7a, 9))).toBeNull();
}

const call = { sessionId: 7, sessionSecret: Uint8Array.of(1), linearizable: false, minZxid: 0, allowReadOnly: true };
const callFields = { call: { sessionId: 7, allowReadOnly: true } };
const range = { first: { zxid: 0, timeMs: 5 }, last: { zxid: 2 ** 40, timeMs: Date.UTC(2026, 1) } };
const rangeFields = { first: { timeMs: 5 }, last: range.last };
const stat = wire.readStat(
  new wire.ByteReader(Uint8Array.from(v1.Stat.encode({ czxid: 3, version: 2, kind: v1.NodeKind.NODE_KIND_PERSISTENT }).finish())),
) satisfies Stat;
const acl = [{ rights: 1, identity: { scheme: 'digest', id: 'ada:x' } }];
const znode: PastZnode = { path: '/a', data: Uint8Array.of(1, 2), noData: false, stat, acl };
const znodeFields = { path: '/a', data: [1, 2], stat: { czxid: 3, version: 2 }, acl };
const nullData: PastZnode = { ...znode, data: new Uint8Array(0), noData: true };
const unreadable: PastZnode = { path: '/b', data: new Uint8Array(0), noData: false, stat: null, acl: [] };

describe('requests', () => {
  test('GetHistoryInfo and PurgeHistory carry their call options', () => {
    expectCodec(
      v1.GetHistoryInfoRequest,
      wire.messageCodec.encode('GetHistoryInfoRequest', { call }),
      callFields,
      wire.decodeGetHistoryInfoRequest,
      { call },
    );
    expectCodec(
      v1.PurgeHistoryRequest,
      wire.messageCodec.encode('PurgeHistoryRequest', { call }),
      callFields,
      wire.decodePurgeHistoryRequest,
      { call },
    );
  });

  test('ListChanges keeps every field', () => {
    const scalars = { path: '/é', recursive: true, since: { zxid: 4 }, until: { timeMs: 2 ** 41 }, limit: 9, withoutData: true };
    const request = { ...scalars, beforeCursor: Uint8Array.of(3) };
    const fields = { ...scalars, beforeCursor: [3], ...callFields };
    expectCodec(v1.ListChangesRequest, wire.encodeListChangesRequest(request, call), fields, wire.decodeListChangesRequest, {
      request,
      call,
    });
  });

  test.each([{ zxid: 0 }, { timeMs: 0 }, { timeMs: -1 }, null])('ReadAt keeps the moment %j and a negative depth', (at) => {
    const request = { path: '/a', at, depth: -1, withoutData: true };
    const fields = { path: '/a', depth: -1, withoutData: true, ...(at === null ? {} : { at }) };
    expectCodec(v1.ReadAtRequest, wire.encodeReadAtRequest(request, call), fields, wire.decodeReadAtRequest, { request, call });
  });

  test('an empty Moment is the current state', () => {
    expect(wire.decodeReadAtRequest(v1.ReadAtRequest.encode({ at: {} }).finish())?.request.at).toBeNull();
  });

  test('Diff keeps every field', () => {
    const request = { path: '/a', recursive: true, from: { zxid: 0 }, to: { timeMs: 8 }, withoutData: true };
    expectCodec(v1.DiffRequest, wire.encodeDiffRequest(request, call), request, wire.decodeDiffRequest, { request, call });
  });

  test.each(['dryRun', 'overwrite', 'deleteNewer', 'withoutDescendants'])('Restore keeps %s apart from its other flags', (flag) => {
    const fields = { path: '/a', at: { zxid: 1 }, previewedZxid: 2 ** 40, [flag]: true };
    const request = { dryRun: false, overwrite: false, deleteNewer: false, withoutDescendants: false, ...fields };
    expectCodec(v1.RestoreRequest, wire.encodeRestoreRequest(request, call), fields, wire.decodeRestoreRequest, { request, call });
  });
});

describe('responses', () => {
  test('GetHistoryInfo and PurgeHistory keep every field', () => {
    const info = {
      replica: 2,
      ranges: [range, range],
      bytes: 2 ** 33,
      maxBytes: 2 ** 34,
      retentionMs: 5,
      inactiveReason: 'x',
      purgedZxid: 6,
    };
    const fields = { ...info, ranges: [rangeFields, rangeFields] };
    expectCodec(v1.GetHistoryInfoResponse, wire.encodeGetHistoryInfoResponse(info), fields, wire.decodeGetHistoryInfoResponse, info);
    const purge = { zxid: 2 ** 40 };
    expectCodec(
      v1.PurgeHistoryResponse,
      wire.encodePurgeHistoryResponse(purge),
      purge,
      (bytes: Uint8Array) => wire.messageCodec.decode('PurgeHistoryResponse', bytes),
      purge,
    );
  });

  test.each([
    ['created', 'CREATED', 'write', 'WRITE'],
    ['deleted', 'DELETED', 'sessionClosed', 'SESSION_CLOSED'],
    ['dataChanged', 'DATA_CHANGED', 'sessionExpired', 'SESSION_EXPIRED'],
    ['aclChanged', 'ACL_CHANGED', 'cluster', 'CLUSTER'],
    ['sequenceAdvanced', 'SEQUENCE_ADVANCED', 'write', 'WRITE'],
  ] as const)('ListChanges keeps a change of type %s', (type, typeName, cause, causeName) => {
    const scalars = { zxid: 9, timeMs: 2 ** 41, path: '/a', sessionId: 2 ** 42, identities: [{ scheme: 'ip', id: '10.0.0.1' }] };
    const change: Change = { ...scalars, type, cause, before: znode, after: nullData, cursor: Uint8Array.of(4) };
    const response = { changes: [change, { ...change, before: null, after: null }], range, hasMore: true };
    const first = {
      ...scalars,
      type: v1.ChangeType[`CHANGE_TYPE_${typeName}`],
      cause: v1.ChangeCause[`CHANGE_CAUSE_${causeName}`],
      cursor: [4],
    };
    const fields = { changes: [{ ...first, before: znodeFields, after: { noData: true } }, first], range: rangeFields, hasMore: true };
    expectCodec(v1.ListChangesResponse, wire.encodeListChangesResponse(response), fields, wire.decodeListChangesResponse, response);
  });

  test('ReadAt marks a znode without a Stat as unreadable', () => {
    const response = { at: range.last, znodes: [znode, unreadable] };
    const fields = { at: range.last, znodes: [znodeFields, { path: '/b', unreadable: true }] };
    expectCodec(v1.ReadAtResponse, wire.encodeReadAtResponse(response), fields, wire.decodeReadAtResponse, response);
  });

  test('Diff keeps every field', () => {
    const differences = [
      { path: '/a', before: znode, after: null, dataDiffers: true, aclDiffers: false },
      { path: '/a', before: null, after: znode, dataDiffers: false, aclDiffers: true },
    ];
    const fields = {
      range: rangeFields,
      differences: [
        { path: '/a', before: znodeFields, dataDiffers: true },
        { after: znodeFields, aclDiffers: true },
      ],
    };
    expectCodec(v1.DiffResponse, wire.encodeDiffResponse({ range, differences }), fields, wire.decodeDiffResponse, { range, differences });
  });

  test('Restore keeps every action', () => {
    const actions: RestoreAction[] = ['create', 'overwrite', 'delete', 'keepChanged', 'keepNewer', 'skipEphemeral', 'conflict', 'failed'];
    const steps = actions.map((action) => ({ path: '/a', action, reason: 'r' }));
    const numbers = new Map<string, unknown>(Object.entries(v1.RestoreAction));
    const named = steps.map((step) => ({
      ...step,
      action: numbers.get(`RESTORE_ACTION_${step.action.replace(/[A-Z]/, '_$&').toUpperCase()}`),
    }));
    const fields = { range: rangeFields, steps: named };
    expectCodec(v1.RestoreResponse, wire.encodeRestoreResponse({ range, steps }), fields, wire.decodeRestoreResponse, { range, steps });
  });

  test('an unknown enum value is not mistaken for a known one', () => {
    expect(wire.decodeRestoreResponse(Uint8Array.of(0x12, 2, 0x10, 99))).toBeNull();
    expect(wire.decodeListChangesResponse(Uint8Array.of(0x0a, 4, 0x18, 99, 0x28, 1))).toBeNull();
  });
});
