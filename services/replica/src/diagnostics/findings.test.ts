import { FakeEngine } from '../testing/fake-engine.testkit';
import { buildFigures } from './figures';
import { evaluateFindings, type HealthInputs } from './findings';
import { countsBetween, type Counts } from './recent-counts';

const gibibyte = 1024 ** 3;
const day = 86_400_000;
const nowMs = Date.parse('2026-03-01T00:00:00Z');

const healthy: HealthInputs = {
  unboundZooKeeperPorts: [],
  status: {
    ...new FakeEngine().state,
    diskFreeBytes: 50 * gibibyte,
    memoryBytes: 2 * gibibyte,
    memoryMaxBytes: 8 * gibibyte,
    sessions: 5_000,
    connections: 2_000,
  },
  missingInitialMembers: [],
  nowMs,
  recent: { syncs: 40_000, slowSyncs: 12, stalledSyncs: 0, syncP99Ms: 20, leaderChanges: 9, leaderTransfers: 6, sessionsExpired: 10 },
  differences: 0,
  loopLateMs: 40,
  openFiles: 2_100,
  openFilesMax: 524_288,
  diskReserveBytes: gibibyte / 2,
  certificates: [{ certificate: 'client', endMs: nowMs + 60 * day, lifetimeMs: 90 * day }],
  exposures: [],
  quotas: [{ path: '/q', quota: { countHard: 100, countSoft: 70, bytesHard: -1, bytesSoft: -1 }, count: 70, bytes: 1e9 }],
  largestWatchCount: 300,
  maxWatchesPerSession: 100_000,
  maxSessions: 100_000,
  maxConnections: 50_000,
  sinceStart: {
    uptimeMs: 5_000,
    reads: 70,
    writes: 30,
    writeSeconds: [
      { labels: { le: 0.0005 }, value: 10 },
      { labels: { le: 10 }, value: 30 },
      { labels: { le: '+Inf' }, value: 30 },
      { labels: {}, value: 0.2 },
    ],
  },
};

type Changes = Partial<Omit<HealthInputs, 'status'>> & { readonly status?: Partial<HealthInputs['status']> };

function found({ status = {}, ...changes }: Changes): string[] {
  const merged = { ...healthy, ...changes, status: { ...healthy.status, ...status } };
  return evaluateFindings(merged).map(({ severity, name }) => `${severity} ${name}`);
}

test('a healthy replica under load has no findings', () => {
  expect(found({})).toEqual([]);
  expect(found({ status: { role: 'follower', leader: 2 } })).toEqual([]);
});

test.each<[string, Changes]>([
  ['warning bootstrap-waiting', { missingInitialMembers: [{ id: 3, peerAddress: 'h3:7420' }] }],
  ['problem disk-hangs', { status: { diskWaitingMs: 5_000 } }],
  ['warning disk-slow', { recent: { ...healthy.recent, slowSyncs: 1, stalledSyncs: 1 } }],
  ['warning disk-slow', { status: { diskWaitingMs: 1_500 } }],
  ['warning disk-slow', { recent: { ...healthy.recent, syncs: 400, slowSyncs: 5 } }],
  ['warning leader-unstable', { recent: { ...healthy.recent, leaderChanges: 10 } }],
  ['note sessions-expired', { recent: { ...healthy.recent, sessionsExpired: 11 } }],
  ['problem replicas-differ', { differences: 1 }],
  ['problem disk-full', { status: { diskFreeBytes: gibibyte / 4, diskLow: true } }],
  ['warning disk-filling', { status: { diskFreeBytes: 2.9 * gibibyte } }],
  ['warning processor-busy', { loopLateMs: 300 }],
  ['warning no-tls', { exposures: [{ name: 'no-tls', problem: 'no TLS', remedy: 'enable TLS' }] }],
  ['warning certificate-ends', { certificates: [{ certificate: 'peer', endMs: nowMs + 20 * day, lifetimeMs: 90 * day }] }],
  ['problem certificate-ends', { certificates: [{ certificate: 'peer', endMs: nowMs - day, lifetimeMs: 90 * day }] }],
  ['warning connections-near-limit', { status: { connections: 40_001 } }],
  ['warning files-near-limit', { openFiles: 700, openFilesMax: 1_024 }],
  ['warning watch-limit-reached', { status: { watchLimitReached: true } }],
  ['warning watches-near-limit', { largestWatchCount: 80_001 }],
  ['warning sessions-near-limit', { status: { sessions: 80_001 } }],
  ['warning memory-filling', { status: { memoryBytes: 7 * gibibyte } }],
  ['problem writes-refused', { status: { refusedForMemory: true, memoryBytes: 8 * gibibyte, shortReplicas: [2] } }],
  ['problem export-unfinished', { status: { importPhase: 'exporting' } }],
  ['warning import-unfinished', { status: { importPhase: 'importing' } }],
  ['problem zookeeper-port-unbound', { unboundZooKeeperPorts: [2181] }],
  ['problem state-differs', { status: { ready: false, diverged: true } }],
])('%s', (expected, changes) => {
  expect(found(changes)).toEqual([expected]);
});

test('a few slow fsyncs are not reported, even if they are a large share of all fsyncs', () => {
  expect(found({ recent: { ...healthy.recent, syncs: 20, slowSyncs: 4 } })).toEqual([]);
});

test('lists the ten fullest quotas and counts the rest', () => {
  const quota = { countHard: 100, countSoft: -1, bytesHard: 1_000, bytesSoft: 10 };
  const use = { path: '/a', quota, count: 81, bytes: 1_000 };
  const problems = (quotas: HealthInputs['quotas']): string[] => evaluateFindings({ ...healthy, quotas }).map(({ problem }) => problem);
  expect(problems([use])).toEqual([
    '/a has 1000 bytes; its hard quota is 1000; writes that exceed the quota are rejected',
    '/a has 81 znodes; its hard quota is 100',
  ]);
  expect(problems([{ ...use, count: 1, bytes: 11 }])).toEqual(['/a has 11 bytes, above its soft quota of 10']);
  expect(problems(Array.from({ length: 6 }, () => use))).toHaveLength(11);
});

test('cluster-wide findings come from the leader, or from every replica if there is no leader', () => {
  const status = { sessions: 90_000, role: 'follower' } as const;
  expect(found({ status: { ...status, leader: 2 } })).toEqual([]);
  expect(found({ status: { ...status, leader: 0 } })).toEqual(['warning sessions-near-limit']);
});

test('figures are integers', () => {
  const figures = buildFigures({ ...healthy, loopLateMs: 1.23456 });
  expect(figures).toMatchObject({ 'event-loop-late-p99-us': 1_235, 'client-certificate-left-s': 60 * 86_400, 'fsync-p99-us': 20_000 });
  expect(figures).toMatchObject({ 'uptime-ms': 5_000, 'reads-total-count': 70, 'writes-within-500-us-count': 10 });
  expect(Object.values(figures).every((value) => Number.isSafeInteger(value))).toBe(true);
});

test('recent counts are differences between samples, not totals since startup', () => {
  const counts = (leaderChanges: number, sessionsExpired: number, ...syncs: number[]): Counts => ({
    syncs: [0.01, 0.1, 1, '+Inf'].map((le, at) => ({ labels: { le }, value: syncs[at] ?? 0 })),
    leaderChanges,
    leaderTransfers: 0,
    sessionsExpired,
  });
  const none = { syncs: 0, slowSyncs: 0, stalledSyncs: 0, syncP99Ms: 0, leaderChanges: 0, leaderTransfers: 0, sessionsExpired: 0 };
  expect(countsBetween(counts(0, 0), counts(0, 0))).toEqual(none);
  const before = counts(5, 7, 990, 995, 1_000, 1_000);
  expect(countsBetween(counts(5, 7), before)).toEqual({ ...none, syncs: 1_000, slowSyncs: 5, syncP99Ms: 10 });
  const after = counts(6, 9, 990, 1_000, 1_010, 1_020);
  expect(countsBetween(before, after)).toEqual({
    ...none,
    syncs: 20,
    slowSyncs: 15,
    stalledSyncs: 10,
    syncP99Ms: 1_000,
    leaderChanges: 1,
    sessionsExpired: 2,
  });
});

test.each([
  [7_200_000, "cluster time is 7200 s ahead of the replicas' clocks"],
  [-60_000, "cluster time is 60 s behind the replicas' clocks"],
])('the leader reports a cluster time offset of %i ms', (clusterTimeOffsetMs, text) => {
  const facts: HealthInputs = { ...healthy, status: { ...healthy.status, role: 'leader', featureLevel: 3, clusterTimeOffsetMs } };
  expect(evaluateFindings(facts)).toMatchObject([{ name: 'cluster-time-offset', ofCluster: true }]);
  expect(evaluateFindings(facts)[0]?.problem).toContain(text);
  expect(buildFigures(facts)['cluster-time-offset-ms']).toBe(clusterTimeOffsetMs);
});
