import { createHash } from 'node:crypto';
import { ErrorCode, type ListSessionsRequest, type SessionsPage } from '@grove/wire';
import type { DiagnosisApi, DiagnosisCaller } from '../api';
import { TestClient } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const ALL: ListSessionsRequest = { sessionId: 0, owningBelow: '', limit: 0, afterSessionId: 0 };
const ANONYMOUS_CALLER: DiagnosisCaller = { sessionId: 0, sessionSecret: new Uint8Array(0) };

function running(replicas: number, options = {}): { cluster: TestCluster; diagnosisOf: (id: number) => DiagnosisApi } {
  const cluster = TestCluster.started(replicas, options);
  const diagnosisOf = (id: number): DiagnosisApi => {
    const engine = cluster.replica(id).running;
    return engine.diagnosis;
  };
  return { cluster, diagnosisOf };
}

function create(client: TestClient, path: string, kind: 'persistent' | 'ephemeral' = 'ephemeral'): void {
  expect(client.do({ type: 'create', path, data: new Uint8Array(0), kind, sequential: false }).code).toBe(0);
}

/** Fetches all pages, as a client would. */
function allPages(
  diagnosis: DiagnosisApi,
  query: Partial<ListSessionsRequest>,
): { sessions: SessionsPage['sessions'][number][]; pages: number } {
  const sessions: SessionsPage['sessions'][number][] = [];
  for (let afterSessionId = 0, pages = 1; ; pages += 1) {
    const page = diagnosis.sessions({ ...ALL, ...query, afterSessionId });
    sessions.push(...page.sessions);
    if (page.nextAfter === 0) return { sessions, pages };
    expect(page.nextAfter).toBeGreaterThan(afterSessionId);
    afterSessionId = page.nextAfter;
  }
}

test('lists sessions with their ephemeral znodes and the connection details known to each replica', () => {
  const { cluster, diagnosisOf } = running(3);
  const [one, other] = [new TestClient(cluster).open(1), new TestClient(cluster).open(2)];
  create(one, '/locks', 'persistent');
  for (const path of ['/locks/a', '/locks-too', '/b']) create(one, path);
  one.do({ type: 'exists', path: '/w', watch: true });
  cluster.untilConverged();
  const paths = ['/locks/a', '/locks-too', '/b'];
  expect(diagnosisOf(1).sessions(ALL)).toMatchObject({
    sessions: [
      { sessionId: one.sessionId, protocol: 'grpc', watches: 1, outstandingRequests: 0, ephemerals: 3, paths },
      { sessionId: other.sessionId, protocol: '', silentMs: null, watches: 0, ephemerals: 0, paths: [] },
    ],
    nextAfter: 0,
  });
  expect(diagnosisOf(1).sessions(ALL).sessions[0]?.silentMs).toBeLessThan(500);
  expect(diagnosisOf(2).sessions({ ...ALL, sessionId: one.sessionId }).sessions).toMatchObject([{ protocol: '', silentMs: null, paths }]);
  // The filter matches whole path segments, not string prefixes.
  const below = (owningBelow: string): unknown =>
    diagnosisOf(3)
      .sessions({ ...ALL, owningBelow })
      .sessions.map((each) => each.paths);
  expect(below('/locks')).toEqual([['/locks/a']]);
  expect(below('/locks/a')).toEqual([['/locks/a']]);
  expect(below('/')).toEqual([paths]);
  expect(below('/none')).toEqual([]);
  expect(diagnosisOf(1).largestWatchCount()).toBe(1);
});

test('paginates a long session list in order, without duplicates', () => {
  const { cluster, diagnosisOf } = running(1);
  const clients = Array.from({ length: 25 }, () => new TestClient(cluster).open(1));
  cluster.clock.run(500);
  const ids = clients.map(({ sessionId }) => sessionId).sort((one, other) => one - other);
  const { sessions, pages } = allPages(diagnosisOf(1), { limit: 10 });
  expect(sessions.map(({ sessionId }) => sessionId)).toEqual(ids);
  expect(pages).toBe(3);
  const [owner] = clients;
  if (owner === undefined) throw new Error('no client');
  for (let at = 0; at < 150; at += 1) create(owner, `/e${at}`);
  const [found] = diagnosisOf(1).sessions({ ...ALL, owningBelow: '/' }).sessions;
  expect(found).toMatchObject({ sessionId: owner.sessionId, ephemerals: 150 });
  expect(found?.paths).toHaveLength(100);
});

function refusalOf(diagnosis: DiagnosisApi, call: DiagnosisCaller): { readonly code: number } | null | undefined {
  let result;
  diagnosis.authorize(call, 'examine', (refusal) => (result = refusal));
  return result;
}

test('requires a superuser if one is configured', () => {
  expect(refusalOf(running(1).diagnosisOf(1), ANONYMOUS_CALLER)).toBeNull();
  const credential = Buffer.from('super:secret');
  const superuserDigest = `super:${createHash('sha1').update(credential).digest('base64')}`;
  const { cluster, diagnosisOf } = running(1, { superuserDigest });
  const diagnosis = diagnosisOf(1);
  expect(refusalOf(diagnosis, ANONYMOUS_CALLER)?.code).toBe(ErrorCode.NOAUTH);
  expect(refusalOf(diagnosis, { ...ANONYMOUS_CALLER, credentials: [{ scheme: 'digest', credential }] })).toBeNull();
  const wrong = [{ scheme: 'digest', credential: Buffer.from('super:guess') }];
  const done = jest.fn();
  diagnosis.authorize({ ...ANONYMOUS_CALLER, credentials: wrong }, 'examine', done);
  cluster.clock.run(200);
  expect(done).not.toHaveBeenCalled();
  cluster.clock.run(100);
  expect(done.mock.calls).toMatchObject([[{ code: ErrorCode.NOAUTH }]]);
});

test('lists all quotas with their usage, regardless of ACLs', () => {
  const { cluster, diagnosisOf } = running(1);
  const client = new TestClient(cluster).open(1);
  create(client, '/q', 'persistent');
  const quota = { countHard: 5, countSoft: -1, bytesHard: -1, bytesSoft: -1 };
  expect(client.do({ type: 'setQuota', path: '/q', quota }).code).toBe(0);
  expect(diagnosisOf(1).quotas()).toEqual([{ path: '/q', quota, count: 1, bytes: 0 }]);
});
