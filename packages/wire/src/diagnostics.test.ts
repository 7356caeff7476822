import { grove } from '../src/generated/grove';
import * as wire from './index';
import type { Examination, SessionsPage } from './index';

const v1 = grove.v1;

/** Decodes and re-encodes the bytes with the generated code. */
function reencode(
  type: { decode(bytes: Uint8Array): unknown; encode(message: never): { finish(): Uint8Array } },
  encoded: Uint8Array,
): Uint8Array {
  return Uint8Array.from(type.encode(type.decode(encoded) as never).finish());
}

const call = { sessionId: 7, sessionSecret: Uint8Array.of(1), linearizable: false, minZxid: 0, credentials: [] };
const status = {
  replica: 2,
  role: 'leader',
  term: 4,
  leader: 2,
  commitIndex: 2 ** 40,
  appliedIndex: 9,
  digest: 'ab',
  digestZxid: 1_024,
  historyFirstZxid: 1,
  znodes: 5,
  watches: 3,
  sessions: 2,
  connections: 1,
  version: '1',
  pid: 77,
  featureLevel: 2,
} as const;

test('ListSessions messages round-trip, including through the generated code', () => {
  const query = { sessionId: 0, owningBelow: '/locks', limit: 10, afterSessionId: 2 ** 40 };
  const encoded = wire.messageCodec.encode('ListSessionsRequest', { ...query, call });
  for (const bytes of [encoded, reencode(v1.ListSessionsRequest, encoded)]) {
    expect(wire.decodeListSessionsRequest(bytes)).toMatchObject({ query, call: { sessionId: 7 } });
  }
  expect(wire.decodeListSessionsRequest(Uint8Array.of())?.call.credentials).toEqual([]);
  expect(wire.decodeListSessionsRequest(Uint8Array.of(0x12, 9))).toBeNull();
  const session = {
    sessionId: 2 ** 41,
    timeoutMs: 10_000,
    address: '10.0.0.1:5',
    protocol: 'grpc',
    silentMs: 0,
    outstandingRequests: 1,
    watches: 2,
    ephemerals: 3,
    paths: ['/a', '/b'],
  };
  const page: SessionsPage = { sessions: [session, { ...session, address: '', protocol: '', silentMs: null, paths: [] }], nextAfter: 9 };
  const response = wire.messageCodec.encode('ListSessionsResponse', page);
  for (const bytes of [response, reencode(v1.ListSessionsResponse, response)])
    expect(wire.messageCodec.decode('ListSessionsResponse', bytes)).toEqual(page);
  expect(wire.messageCodec.decode('ListSessionsResponse', Uint8Array.of(0x0a, 9))).toBeNull();
});

test('ExamineResponse round-trips, including through the generated code', () => {
  const examination: Examination = {
    status,
    findings: [
      { severity: 'note', name: 'a', problem: 'b', remedy: 'c', ofCluster: false },
      { severity: 'problem', name: 'd', problem: 'e', remedy: 'f', ofCluster: true },
    ],
    clockMs: Date.UTC(2026, 1),
    figures: { 'x-ms': -5, 'y-bytes': 2 ** 42, 'z-count': 0 },
    members: [{ replica: 1, voter: true, peerAddress: 'h:1', clientAddress: 'h:2', incarnation: 'i' }],
    inStep: [1, 3],
    featureLevelSupported: 3,
    settings: { 'listen-host': '::' },
  };
  const encoded = wire.encodeExamination(examination);
  for (const bytes of [encoded, reencode(v1.ExamineResponse, encoded)]) expect(wire.decodeExamination(bytes)).toEqual(examination);
  expect(wire.decodeExamination(Uint8Array.of())).toBeNull();
  expect(v1.Severity.SEVERITY_PROBLEM).toBe(3);
});
