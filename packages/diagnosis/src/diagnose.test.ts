import type { Examination, ReplicaStatus } from '@grove/wire';
import type { ProbedReplica, ProbeFailure } from './probed-replica';
import { diagnoseCluster } from './diagnose';
import { overviewOf, replicaCountText, type ClusterFinding, type Lag } from './cluster-overview';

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
    clockAheadMs: { min: aheadMs - 10, max: aheadMs + 10 },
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

const found = (...[probed, behind]: Parameters<typeof diagnose>): string[] =>
  diagnose(probed, behind).map(({ severity, name, replicas }) => [severity, name, ...replicas].join(' '));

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
  ['a deposed leader has not noticed yet', [responding(1), responding(2, { role: 'leader', leader: 2, term: 2 }), responding(3)], []],
  [
    'two clusters',
    [
      responding(1),
      responding(2, { role: 'leader', leader: 2, examination: { members: members(3).map((each) => ({ ...each, incarnation: 'j' })) } }),
      responding(3),
    ],
    ['problem split-brain 1 2'],
  ],
  ['clock skew', [responding(1), responding(2, { aheadMs: 5_000 }), responding(3)], ['warning clocks-apart 1 2']],
  ['mixed versions', [responding(1), responding(2, { version: '2.0.0' }), responding(3)], ['note versions-mixed']],
  [
    'a replica has a different superuser',
    [responding(1), responding(2), silent(3, 'refuses', { ...status, replica: 3 })],
    ['warning superuser-differs 3'],
  ],
])('%s', (_, probed, expected) => {
  expect(found(probed)).toEqual(expected);
});

test('the first finding names a wrong port or TLS setting', () => {
  const [first] = diagnose([{ ...silent(null), silence: { kind: 'down', reason: 'the replica requires TLS', isMistake: true } }]);
  expect(first).toMatchObject({ name: 'nobody-answers', problem: 'no replica responds at h9:7410 (the replica requires TLS)' });
});

test('names a version that does not support the feature level as the only reason why its replica is behind', () => {
  const older = responding(2, { version: '0.1.0', featureLevel: 0, notUpReason: 'catching up', examination: { featureLevelSupported: 1 } });
  const behind = [2, 3].map((replica) => ({ replica, entries: 7 }));
  expect(found([responding(1), older, responding(3)], behind)).toEqual([
    'problem level-unsupported 2',
    'problem replica-behind 3',
    'warning no-spare',
  ]);
});

test.each<[string, Changes, Lag[], string]>([
  ['is catching up', { notUpReason: 'catching up' }, [], 'catching-up'],
  ['lags without knowing it', {}, [{ replica: 3, entries: 3_800 }], 'replica-behind'],
  ['has no leader', { leader: 0 }, [], 'cut-off'],
])('a replica that %s is not up', (_, changes, behind, name) => {
  const probed = [responding(1), responding(2), responding(3, changes)];
  expect(found(probed, behind)).toEqual([`problem ${name} 3`, 'warning no-spare']);
  expect(replicaCountText(overviewOf(probed, behind))).toBe('2 of 3 replicas are up');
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
  expect(found([responding(1), responding(2), responding(3)], [{ replica: 2, entries: 7 }])).toEqual([
    'problem replica-behind 2',
    'warning no-spare',
  ]);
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

const leaderless = (figures: Examination['figures'] = {}): Changes => ({
  role: 'follower',
  leader: 0,
  examination: { inStep: [], figures },
});
const empty: Changes = { role: 'learner', leader: 0, term: 0, commitIndex: 0, appliedIndex: 0, examination: { members: [], inStep: [] } };
const absentFor = (ms: number): Changes => ({ examination: { inStep: [2], figures: { 'member-3-absent-ms': ms } } });

test.each<[string, readonly ProbedReplica[], readonly string[]]>([
  ['the cluster is bootstrapping', [responding(1, empty), silent(null), silent(null)], []],
  [
    'only one replica has finished bootstrapping',
    [responding(1, { ...empty, examination: { inStep: [] } }), responding(2, empty), responding(3, empty)],
    [],
  ],
  ['a majority is restarting', [responding(1, leaderless({ 'leaderless-ms': 20_000 })), silent(2), silent(3)], []],
  ['one voter has lost its data and another is restarting', [responding(1, leaderless()), responding(2, empty), silent(3)], []],
  ['a majority has been down for long', [responding(1, leaderless({ 'leaderless-ms': 600_000 })), silent(2), silent(3)], ['recover']],
  ['a majority has lost its data', [responding(1, leaderless()), responding(2, empty), responding(3, empty)], ['recover']],
  ['a member is restarting', [responding(1, absentFor(20_000)), responding(2), silent(3)], []],
  ['a member has been down for long', [responding(1, absentFor(600_000)), responding(2), silent(3)], ['member move']],
])('drastic advice if %s', (_, probed, expected) => {
  const remedies = diagnose(probed).map(({ remedy }) => remedy);
  expect(remedies.join('\n').match(/recover(?= --help)|member move/g) ?? []).toEqual(expected);
});

test('a member that cannot be queried is reported as down only if the leader has lost contact with it', () => {
  expect(found([silent(1, 'unrelayed'), responding(2), silent(3, 'unrelayed')])).toEqual([
    'warning not-reached 1',
    'warning not-reached 3',
  ]);
  expect(found([...withoutThird(), silent(3, 'unrelayed')])).toEqual(['problem replica-down 3', 'warning no-spare']);
});

test('reports a configured client address that fails, although its replica responds through a relay', () => {
  const relayed: ProbedReplica = { ...responding(3), via: 'h1:7410', clientPortFailure: { kind: 'down', reason: 'why' } };
  expect(found([responding(1), responding(2), relayed])).toEqual(['warning not-reached 3']);
});

test('during bootstrap, counts the initial members and advises neither a restart nor a higher feature level', () => {
  const figures = { 'initial-members-count': 3, 'initial-members-missing-count': 1 };
  const waiting = responding(1, { ...empty, featureLevel: 0, examination: { members: [], inStep: [], figures } });
  expect(found([waiting])).toEqual(['problem no-leader']);
  expect(replicaCountText(overviewOf([waiting]))).toBe('2 of 3 initial members have started');
  expect(replicaCountText(overviewOf([...withoutThird(), silent(3)]))).toBe('2 of 3 replicas are up');
  expect(diagnose([waiting, silent(null)]).find(({ name }) => name === 'replica-down')?.remedy).toMatch(/^start the replica/);
});

test.each([
  [2, false, /^start replica 3,/],
  [1, false, /^start replica 2, 3,/],
  [2, true, /grove member add/],
  [1, true, /grove member add/],
])('with %i voters, more voters are advised only if the other members are observers (%s)', (voters, observer, expected) => {
  const all = members(3).map((each) => (each.replica <= voters ? each : { ...each, voter: false, observer, incarnation: '' }));
  const probed = all.map(({ replica, voter }) =>
    voter ? responding(replica, { examination: { members: all, inStep: [] } }) : silent(replica),
  );
  expect(diagnose(probed).find(({ name }) => name === 'no-spare' || name === 'single-replica')?.remedy).toMatch(expected);
});

test.each([
  ['responds', responding(3, { role: 'leader', leader: 3, appliedIndex: 80 })],
  ['did not respond at first', silent(3)],
])('no remedy starts a new member that is the leader and %s', (_description, third) => {
  const all = members(3).map((each) => (each.replica < 3 ? each : { ...each, voter: false, incarnation: '' }));
  const followers = [1, 2].map((replica) => responding(replica, { role: 'follower', leader: 3, examination: { members: all } }));
  const remedies = diagnose([...followers, third]).map(({ remedy }) => remedy);
  expect(remedies).toContainEqual(expect.stringContaining('wait until the membership change'));
  expect(remedies.join()).not.toContain('start');
});

describe('backups', () => {
  const hourMs = 3_600_000;
  const limit = { 'scheduled-backup-max-age-ms': 26 * hourMs };
  const exposed = { 'exposed-hosts-count': 1 };
  const recorded = (hours: number): Examination['figures'] => ({ ...limit, 'scheduled-backup-age-ms': hours * hourMs });
  const waiting = (hours: number): Examination['figures'] => ({ ...limit, 'scheduled-backup-waiting-ms': hours * hourMs });
  const continuous = (count: number): Examination['figures'] => ({ 'continuous-backups-count': count });

  test.each([
    ['a first backup that is not due yet', [waiting(25), waiting(25), {}], []],
    ['replicas that missed the report', [recorded(49), waiting(49), recorded(1)], []],
    ['a backup that never ran, with a new leader', [waiting(0), waiting(27), {}], ['problem scheduled-backup-overdue']],
    ['a failed backup, with a new leader', [waiting(0), recorded(27), recorded(27)], ['problem scheduled-backup-overdue']],
    ['no continuous backup', [0, 0, 0].map(continuous), []],
    ['no backup beyond loopback', [exposed, exposed, exposed], ['warning no-backup']],
    ['a continuous backup beyond loopback', [1, 1, 1].map((count) => ({ ...exposed, ...continuous(count) })), []],
    ['a scheduled backup beyond loopback', [exposed, exposed, { ...exposed, ...recorded(1) }], []],
    ['a leader without --backup-url', [0, 1, 1].map(continuous), ['problem backup-not-configured 1']],
    ['a follower without --backup-url', [1, 0, 1].map(continuous), ['warning backup-not-configured 2']],
  ])('diagnoses %s', (_description, replicas, expected) => {
    expect(found(replicas.map((figures, at) => responding(at + 1, { examination: { figures } })))).toEqual(expected);
  });
});

test('a wrong port or TLS setting is not answered with advice to start a replica', () => {
  const silence: ProbeFailure = { kind: 'down', reason: 'the replica requires TLS; set --tls', isMistake: true };
  const remedies = diagnoseCluster(overviewOf([{ ...silent(null), silence }])).map(({ remedy }) => remedy);
  expect(new Set(remedies)).toEqual(new Set([expect.stringContaining('correct the port in --endpoints')]));
});
