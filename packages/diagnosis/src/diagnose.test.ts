import type { Examination, ReplicaStatus } from '@grove/wire';
import type { ProbedReplica, ProbeFailure } from './probed-replica';
import { diagnoseCluster } from './diagnose';
import { overviewOf, type ClusterFinding, type Lag } from './cluster-overview';

const status: ReplicaStatus = {
  replica: 1,
  role: 'follower',
  term: 3,
  leader: 1,
  commitIndex: 90,
  appliedIndex: 90,
  digest: '',
  digestZxid: 0,
  historyFirstZxid: 0,
  znodes: 5,
  watches: 0,
  sessions: 0,
  connections: 0,
  version: '1.0.0',
  pid: 1,
  featureLevel: 2,
};

function members(count: number): Examination['members'] {
  return Array.from({ length: count }, (_, at) => ({
    replica: at + 1,
    voter: true,
    peerAddress: `h${at + 1}:7420`,
    clientAddress: `h${at + 1}:7410`,
    incarnation: 'i',
  }));
}

interface Changes extends Partial<ReplicaStatus> {
  readonly examination?: Partial<Examination>;
  readonly aheadMs?: number;
}

function responding(replica: number, { examination, aheadMs = 0, ...changes }: Changes = {}): ProbedReplica {
  const own = { ...status, replica, role: replica === 1 ? ('leader' as const) : status.role, ...changes };
  const inStep = replica === 1 ? [2, 3] : [];
  const defaults = { status: own, findings: [], clockMs: 0, figures: {}, members: members(3), inStep, featureLevelSupported: 2 };
  return {
    endpoint: `h${replica}:7410`,
    replica,
    status: own,
    examination: { ...defaults, ...examination },
    silence: null,
    clockAheadMs: { least: aheadMs - 10, most: aheadMs + 10 },
  };
}

function silent(replica: number | null, kind: ProbeFailure['kind'] = 'down', known: ReplicaStatus | null = null): ProbedReplica {
  return {
    endpoint: `h${replica ?? 9}:7410`,
    replica,
    status: known,
    examination: null,
    silence: { kind, reason: 'why' },
    clockAheadMs: null,
  };
}

function diagnose(probed: readonly ProbedReplica[], behind: readonly Lag[] = []): readonly ClusterFinding[] {
  return diagnoseCluster(overviewOf(probed, behind));
}

const found = (...[asked, behind]: Parameters<typeof diagnose>): string[] =>
  diagnose(asked, behind).map(({ severity, name, replicas }) => [severity, name, ...replicas].join(' '));

test('a healthy cluster has no findings', () => {
  expect(found([responding(1), responding(2), responding(3)])).toEqual([]);
  // Clock skew below the threshold is not reported.
  expect(found([responding(1), responding(2, { aheadMs: 1_900 }), responding(3)])).toEqual([]);
});

const withoutThird = (): ProbedReplica[] => [responding(1, { examination: { inStep: [2] } }), responding(2)];

test.each<[string, readonly ProbedReplica[], readonly string[]]>([
  ['a replica is down', [...withoutThird(), silent(3)], ['problem replica-down 3', 'warning no-spare']],
  ['a replica hangs', [...withoutThird(), silent(3, 'hangs')], ['problem replica-hangs 3', 'warning no-spare']],
  ['a replica is unreachable from the client', [responding(1), responding(2), silent(3, 'hangs')], ['warning not-reached 3']],
  ['an endpoint is dead', [responding(1), responding(2), responding(3), silent(null)], ['warning endpoint-dead']],
  ['the leader is unreachable from the client', [silent(1), responding(2), responding(3)], ['problem replica-down 1', 'warning no-spare']],
  [
    'no replica responds',
    [silent(null), silent(null, 'hangs')],
    ['problem nobody-answers', 'problem replica-down', 'problem replica-hangs'],
  ],
  [
    'no quorum',
    [responding(1, { role: 'candidate', leader: 0, examination: { inStep: [] } }), silent(2), silent(3, 'hangs')],
    ['problem no-leader', 'problem replica-down 2', 'problem replica-hangs 3'],
  ],
  ['a replica is partitioned', [...withoutThird(), responding(3, { leader: 0 })], ['problem cut-off 3', 'warning no-spare']],
  ['a replica is not a member', [responding(1), responding(2), responding(3), responding(4, { leader: 0 })], ['warning no-member 4']],
  ['clock skew', [responding(1), responding(2, { aheadMs: 5_000 }), responding(3)], ['warning clocks-apart 1 2']],
  ['mixed versions', [responding(1), responding(2, { version: '2.0.0' }), responding(3)], ['note versions-mixed']],
  ['a replica has no health checks', [responding(1), responding(2), silent(3, 'old', { ...status, replica: 3 })], ['note not-examined 3']],
  [
    'a replica has a different superuser',
    [responding(1), responding(2), silent(3, 'refuses', { ...status, replica: 3 })],
    ['warning superuser-differs 3'],
  ],
])('%s', (_, probed, expected) => {
  expect(found(probed)).toEqual(expected);
});

test('reports too few voters and a feature level that can be raised', () => {
  const two = { members: members(2), inStep: [2] };
  expect(found([responding(1, { examination: two }), responding(2, { examination: two })])).toEqual(['warning no-spare']);
  expect(found([responding(1, { examination: { members: members(1), inStep: [] } })])).toEqual(['note single-replica']);
  const newer = { examination: { featureLevelSupported: 3 } };
  expect(found([responding(1, newer), responding(2, newer), responding(3, newer)])).toEqual(['note level-not-raised']);
  expect(found([responding(1, newer), responding(2, newer), responding(3)])).toEqual([]);
  const [one, another, third] = members(3);
  if (one === undefined || another === undefined || third === undefined) throw new Error('no members');
  const awaited = { members: [one, another, third, { ...third, replica: 4, voter: false, incarnation: '' }], inStep: [2, 3] };
  expect(found([responding(1, { examination: awaited }), responding(2), responding(3), silent(4)])).toEqual(['warning member-awaited 4']);
});

test('reports lagging replicas and merges identical findings', () => {
  expect(found([responding(1), responding(2), responding(3)], [{ replica: 2, entries: 7 }])).toEqual(['warning replica-behind 2']);
  const finding = { severity: 'warning', name: 'disk-slow', problem: 'slow', remedy: 'faster', ofCluster: false } as const;
  const same = { examination: { findings: [finding] } };
  const other = {
    examination: {
      findings: [
        { ...finding, problem: 'slower' },
        { ...finding, name: 'quota', ofCluster: true },
      ],
    },
  };
  expect(found([responding(1, same), responding(2, same), responding(3, other)])).toEqual([
    'warning disk-slow 1 2',
    'warning disk-slow 3',
    'warning quota',
  ]);
});
