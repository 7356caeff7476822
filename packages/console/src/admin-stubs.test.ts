import { encodeExamination, encodeMembership, encodeSessionsPage, encodeStatusResponse, encodeTraffic } from '@grove/wire';
import type { ClusterMember, Examination, Membership, ReplicaStatus, SessionDetails, SessionsPage, Traffic } from '@grove/wire';
import { stubOf } from './admin-stubs';

// The samples have the types that the page assumes. `Required` makes the compiler demand a sample for each new field.
const large = Number.MAX_SAFE_INTEGER;
const status: ReplicaStatus = {
  ...{ replica: 2, role: 'follower', term: 3, leader: 0, commitIndex: large, appliedIndex: 0, digest: '', digestZxid: 0 },
  ...{
    historyFirstZxid: 0,
    znodes: 0,
    watches: 0,
    sessions: 0,
    connections: 0,
    version: '0.4.0',
    pid: 9,
    featureLevel: 1,
    observer: false,
  },
};
const fullStatus: Required<ReplicaStatus> = {
  ...status,
  role: 'learner',
  observer: true,
  clusterId: 'id',
  importPhase: 'finished',
  returnedZxid: 5,
};
const member: Required<ClusterMember> = {
  replica: 1,
  voter: false,
  peerAddress: 'a:1',
  clientAddress: '',
  incarnation: '',
  observer: true,
  replaced: false,
};
const membership: Membership = { members: [member], version: large, featureLevel: 6 };
const examination: Examination = { status, findings: [], clockMs: 0, figures: {}, members: [], inStep: [], featureLevelSupported: 0 };
const fullExamination: Required<Examination> = {
  ...examination,
  status: fullStatus,
  findings: (['note', 'warning', 'problem'] as const).map((severity) => ({
    severity,
    name: 'a',
    problem: 'é',
    remedy: '',
    ofCluster: false,
  })),
  figures: { 'zero-count': 0, 'negative-ms': -large },
  members: [member],
  inStep: [2, 3],
  settings: { flag: '' },
};
const session: SessionDetails = {
  sessionId: large,
  timeoutMs: 0,
  address: '',
  protocol: '',
  silentMs: null,
  outstandingRequests: 0,
  watches: 0,
  ephemerals: 0,
  paths: [],
};
const fullSession: Required<SessionDetails> = { ...session, silentMs: 0, clientName: 'app', identities: ['user:bob'], paths: ['/a'] };
const sessions: SessionsPage = { sessions: [session, fullSession], nextAfter: 0 };
const total = { name: '', reads: 0, writes: 0, requestBytes: 0, error: 0, sessionIds: [] };
const traffic: Traffic = { periodMs: 0, clients: [], paths: [], total };
const fullTraffic: Required<Traffic> = {
  ...traffic,
  clients: [{ ...total, sessionIds: [1, large], clientName: 'app' }],
  identities: [{ name: 'user:bob', sessions: 1, delayed: 0, rejected: large }],
};

const decode = (service: string, method: string, bytes: Uint8Array): unknown =>
  stubOf(`grove.v1.${service}`, method).decode(Buffer.from(bytes));

test.each<[string, string, string, object, Uint8Array]>([
  ['Status', 'without', 'MaintenanceService', status, encodeStatusResponse(status)],
  ['Status', 'with', 'MaintenanceService', fullStatus, encodeStatusResponse(fullStatus)],
  ['ListMembers', 'with', 'MaintenanceService', membership, encodeMembership(membership)],
  ['Examine', 'without', 'DiagnosticsService', examination, encodeExamination(examination)],
  ['Examine', 'with', 'DiagnosticsService', fullExamination, encodeExamination(fullExamination)],
  ['ListSessions', 'with and without', 'DiagnosticsService', sessions, encodeSessionsPage(sessions)],
  ['ListTraffic', 'without', 'DiagnosticsService', traffic, encodeTraffic(traffic)],
  ['ListTraffic', 'with', 'DiagnosticsService', fullTraffic, encodeTraffic(fullTraffic)],
])('the %s response %s optional fields decodes to the value that the replica encoded', (method, _, service, value, bytes) => {
  expect(decode(service, method, bytes)).toStrictEqual(value);
});

test('a severity that a newer replica adds counts as a problem', () => {
  const findingWithSeverity9 = Uint8Array.of(0x12, 2, 0x08, 9);
  expect(decode('DiagnosticsService', 'Examine', findingWithSeverity9)).toMatchObject({ findings: [{ severity: 'problem' }] });
});
