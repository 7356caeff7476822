import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectTcp } from 'node:net';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { LONG_MS, signer, type CallOptions, type MeasuredReplica, type RawCall, type ReplicaOptions } from './measured-replica';

/** The default limits, less some room for the suffixes that recipes add. */
const PATH_BYTES = 16_000;
const QUOTA_PATH_BYTES = 4_000;
const DATA_BYTES = 1024 * 1024 - 1;
const ACL_ENTRIES = 256;
const DIGESTS = 60;

/** Something that a client can make a replica keep or run. */
export interface Kind extends ReplicaOptions {
  /** The RPCs and session operations that create it. */
  readonly createdBy: readonly string[];
  /** Enough to retain several MiB, which dwarfs compiled code and partly filled slabs. */
  readonly count: number;
  /** How many are created at a time. Default: 50. */
  readonly inFlight?: number;
  /** Creates the thing number `n`. If that is a waiting call, returns after it was sent. */
  readonly create: (replica: MeasuredReplica, n: number) => unknown;
  /** The znodes that `create` adds in the background. A call starts to wait after it has created them. */
  readonly znodes?: number;
  readonly prepare?: (replica: MeasuredReplica) => Promise<unknown>;
  /** Why the budgets are known to miscount this kind. */
  readonly expectedFailure?: string;
}

const times = <T>(count: number, make: (n: number) => T): T[] => Array.from({ length: count }, (_, n) => make(n));
const longPath = (n: number): string => `/${n}-`.padEnd(PATH_BYTES, 'p');
const OPEN = { rights: 31, identity: { scheme: 'world', id: 'anyone' } };
const largeAcl = (n: number) => [
  OPEN,
  ...times(ACL_ENTRIES - 1, (entry) => ({ rights: 1, identity: { scheme: 'digest', id: `${n}-${entry}:`.padEnd(100, 'h') } })),
];
const digests = (n: number) =>
  times(DIGESTS, (at) => ({ scheme: 'digest', credential: Buffer.from(`${`${n}-${at}`.padEnd(980, 'u')}:x`) }));
export const bearer = (token: string) => ({ scheme: 'bearer', credential: Buffer.from(token) });

const GUIDS = times(370, () => randomUUID());
export const tokenWithGuids = (n: number, groups: number): string => signer.token({ sub: `user-${n}`, groups: GUIDS.slice(0, groups) });
/** The most groups that fit in a login. */
const tokenWithShortGroups = (n: number): string => signer.token({ sub: `user-${n}`, groups: times(1_600, (at) => at.toString(36)) });
let sharedToken: string | undefined;
const oneToken = (): string => (sharedToken ??= tokenWithGuids(0, 200));

/** Reads a Session stream until `count` requests, or the start of the session, have succeeded. Any code but NONODE is a failure. */
async function awaitAnswers(session: RawCall, count: number): Promise<void> {
  for (let left = count; left > 0;) {
    for (const { started, answer, ended } of (await session.next()).items ?? []) {
      if (ended !== undefined || ![0, -101].includes(answer?.code ?? 0)) throw new Error(JSON.stringify(ended ?? answer));
      if (started !== undefined || answer !== undefined) left -= 1;
    }
  }
}

/** Opens a Session stream, and executes the operations, which are either all writes or all reads. Returns a function that executes more. */
export async function openSession(
  replica: MeasuredReplica,
  { writes = [], reads = [], ...options }: CallOptions & { readonly writes?: object[]; readonly reads?: object[] } = {},
): Promise<(requests: object[]) => Promise<void>> {
  const session = replica.open('Session', { open: { timeoutMs: LONG_MS } }, options);
  await awaitAnswers(session, 1);
  const requests = [...writes.map((write, n) => ({ sequence: n + 1, ...write })), ...reads].map((each, n) => ({ id: n + 1, ...each }));
  const execute = (more: object[]): Promise<void> => awaitAnswers(session.send({ requests: more }), more.length);
  if (requests.length > 0) await execute(requests);
  // A replica resolves a session's identities at their first use, or else at its next periodic check, which could follow the measurement.
  if (writes.length > 0 || options.token !== undefined) await execute([{ id: requests.length + 1, whoAmI: {} }]);
  return execute;
}

export const logIn = (replica: MeasuredReplica, token: string): Promise<unknown> =>
  openSession(replica, { writes: [{ addAuth: { credential: bearer(token) } }] });

export async function mirror(replica: MeasuredReplica, path: string, options: CallOptions = {}, call = {}): Promise<void> {
  const stream = replica.open('Watch', { path, recursive: true, initialState: true, bookmarkIntervalMs: 60_000, call }, options);
  while ((await stream.next()).consistent !== true);
}

export const waiting = (path: string) => ({ path, id: randomUUID(), timeoutMs: LONG_MS, waitMs: LONG_MS });
const holdLock = (replica: MeasuredReplica, path: string) => replica.call('Hold', waiting(path));
const BARRIER = { members: 5_000 };

/** The calls that wait for other clients, each on one shared path and at its largest. */
function waitingCalls(
  name: string,
  fields: object,
  block?: (replica: MeasuredReplica, path: string) => Promise<unknown>,
): [string, Kind][] {
  const common = { createdBy: [name], znodes: 1, prepare: async (replica: MeasuredReplica) => block?.(replica, '/shared') };
  const wait = (replica: MeasuredReplica, more: object, options?: CallOptions) =>
    replica.open(name, { ...waiting('/shared'), ...fields, ...more }, options);
  const onOwnPath = (pathOf: (n: number) => string) => async (replica: MeasuredReplica, n: number) => {
    await block?.(replica, pathOf(n));
    wait(replica, { path: pathOf(n) });
  };
  const alone = { ...common, znodes: name === 'EnterBarrier' ? 2 : 3 };
  return [
    [`a waiting ${name}`, { ...common, count: 800, create: (replica) => wait(replica, {}) }],
    [`a waiting ${name} on its own path`, { ...alone, count: 400, create: onOwnPath((n) => `/${n}`) }],
    [`a waiting ${name} on its own long path`, { ...alone, count: 60, create: onOwnPath(longPath) }],
    [
      `a waiting ${name} on a shared long path`,
      {
        ...common,
        count: 80,
        prepare: async (replica) => block?.(replica, longPath(0)),
        create: (replica) => wait(replica, { path: longPath(0) }),
      },
    ],
    [
      `a waiting ${name} with a large ACL and many credentials`,
      { ...common, count: 40, create: (replica, n) => wait(replica, { acl: largeAcl(0), call: { credentials: digests(n) } }) },
    ],
    [
      `a waiting ${name} with its own token of 370 groups`,
      { ...common, count: 200, create: (replica, n) => wait(replica, {}, { token: tokenWithGuids(n, 370) }) },
    ],
  ];
}

export const KINDS: [string, Kind][] = [
  [
    'an empty znode',
    {
      createdBy: ['Multi', 'multi'],
      count: 50,
      create: (replica, n) => replica.call('Multi', { parts: times(1_000, (at) => ({ create: { path: `/${n}-${at}` } })) }),
    },
  ],
  [
    'a znode with the longest path and the most data',
    {
      createdBy: ['Create', 'create', 'Put', 'put', 'SetData', 'setData'],
      count: 24,
      create: (replica, n) => replica.call('Put', { path: longPath(n), data: Buffer.alloc(DATA_BYTES) }),
    },
  ],
  [
    'a distinct ACL of 256 entries',
    {
      createdBy: ['SetAcl', 'setAcl'],
      count: 300,
      create: async (replica, n) => {
        await replica.call('Create', { path: `/${n}` });
        await replica.call('SetAcl', { path: `/${n}`, acl: largeAcl(n) });
        await replica.call('GetData', { path: `/${n}` });
      },
    },
  ],
  [
    'a quota on a long path',
    {
      createdBy: ['SetQuota', 'setQuota'],
      count: 400,
      create: async (replica, n) => {
        const path = longPath(n).slice(0, QUOTA_PATH_BYTES);
        await replica.call('Create', { path });
        await replica.call('SetQuota', { path, quota: { countHard: 1 } });
      },
    },
  ],
  [
    'a queue item, in a queue of its own',
    {
      createdBy: ['PutItem', 'ReleaseItem', 'CompleteItem'],
      count: 1_500,
      create: (replica, n) => replica.call('PutItem', { path: `/${n}`, id: randomUUID(), delayMs: LONG_MS }),
    },
  ],
  [
    'the result of a request ID',
    {
      createdBy: [],
      count: 100,
      prepare: (replica) => replica.call('Create', { path: '/read', data: Buffer.alloc(100_000) }),
      create: (replica) =>
        replica.call('Multi', {
          parts: [{ check: { path: '/read' } }, { getData: { path: '/read' } }],
          call: { requestId: randomBytes(16) },
        }),
    },
  ],
  [
    'a session without a stream',
    { createdBy: ['OpenSession'], count: 3_000, create: (replica) => replica.call('OpenSession', { timeoutMs: LONG_MS }) },
  ],
  ['a Session stream', { createdBy: ['Session'], count: 1_500, create: (replica) => openSession(replica) }],
  [
    'a session whose token has 200 groups',
    { createdBy: ['addAuth'], count: 400, create: (replica, n) => logIn(replica, tokenWithGuids(n, 200)) },
  ],
  [
    'a session whose token has 1,600 groups',
    { createdBy: [], count: 100, create: (replica, n) => logIn(replica, tokenWithShortGroups(n)) },
  ],
  [
    'a session with a token of 370 groups in its header',
    { createdBy: [], count: 200, create: (replica, n) => openSession(replica, { token: tokenWithGuids(n, 370) }) },
  ],
  [
    'a session with 60 long digest identities',
    {
      createdBy: [],
      count: 40,
      create: (replica, n) => openSession(replica, { writes: digests(n).map((credential) => ({ addAuth: { credential } })) }),
    },
  ],
  [
    'a watch',
    {
      createdBy: ['exists', 'getData', 'getChildren', 'multiRead', 'setWatches'],
      count: 20,
      create: (replica, n) => openSession(replica, { reads: times(1_000, (at) => ({ exists: { path: `/${n}-${at}`, watch: true } })) }),
    },
  ],
  [
    'a persistent watch on a long path',
    {
      createdBy: ['addWatch'],
      count: 20,
      create: (replica, n) => openSession(replica, { reads: times(20, (at) => ({ addWatch: { path: longPath(20 * n + at), mode: 2 } })) }),
    },
  ],
  ['a Watch stream', { createdBy: ['Watch'], count: 1_500, create: (replica, n) => replica.open('Watch', { path: `/${n}` }).next() }],
  [
    'a Watch stream through a client worker',
    {
      createdBy: [],
      count: 1_500,
      flags: { 'client-workers': 1 },
      create: (replica, n) => replica.open('Watch', { path: `/${n}` }).next(),
    },
  ],
  ['a mirror stream', { createdBy: [], count: 1_500, create: (replica, n) => mirror(replica, `/${n}`) }],
  ['a mirror stream on a long path', { createdBy: [], count: 300, create: (replica, n) => mirror(replica, longPath(n)) }],
  [
    'a mirror stream with many credentials',
    { createdBy: [], count: 80, create: (replica, n) => mirror(replica, '/', {}, { credentials: digests(n) }) },
  ],
  [
    'a mirror stream with its own token of 370 groups',
    { createdBy: [], count: 200, create: (replica, n) => mirror(replica, '/', { token: tokenWithGuids(n, 370) }) },
  ],
  ['a mirror stream with a shared token', { createdBy: [], count: 800, create: (replica) => mirror(replica, '/', { token: oneToken() }) }],
  [
    'a FollowHolders stream',
    { createdBy: ['FollowHolders'], count: 1_500, create: (replica) => replica.open('FollowHolders', { path: '/shared' }).next() },
  ],
  [
    'a FollowHolders stream on its own long path',
    { createdBy: [], count: 150, create: (replica, n) => replica.open('FollowHolders', { path: longPath(n) }).next() },
  ],
  ...waitingCalls('Hold', {}, holdLock),
  [
    'a waiting Hold that has seen a different queue than the others',
    {
      createdBy: [],
      count: 400,
      inFlight: 5,
      prepare: (replica) => holdLock(replica, '/shared'),
      create: async (replica) => {
        const request = waiting('/shared');
        const { token } = await replica.call('Hold', { ...request, waitMs: 1 });
        replica.open('Hold', { ...request, token });
      },
    },
  ],
  ...waitingCalls('TakeItem', {}),
  ...waitingCalls('EnterBarrier', BARRIER),
  [
    'a ZooKeeper connection with its session',
    {
      createdBy: [],
      count: 800,
      create: async (replica) => {
        const socket = connectTcp(Number(replica.cluster.zooKeeperEndpoints()[0]?.split(':')[1]), '127.0.0.1');
        const connection = new TestConnection((bytes) => socket.write(bytes));
        replica.sockets.push(socket.on('data', (piece: Buffer) => connection.take(piece)).on('error', () => connection.closed()));
        await connection.connect({ timeoutMs: LONG_MS });
      },
    },
  ],
  [
    'an idle HTTP/2 connection',
    {
      createdBy: [],
      count: 500,
      create: (replica) => once(replica.connect(), 'remoteSettings'),
      expectedFailure: 'only --client-connections-max limits connections',
    },
  ],
];

const RETURNS = 'returns at once; its request and its response count towards --clients-backlog-max-bytes until then';
const REMOVES = 'only removes or replaces state';
const OWN_PROCESS = 'runs in the query process, which measures its own heap and limits the number of queries';
const ADMINISTRATIVE = 'only a superuser may call it';

/** The RPCs and session operations that need no measurement, by reason. */
export const KEEPS_NOTHING: Record<string, readonly string[]> = {
  [RETURNS]: [
    ...['Exists', 'GetData', 'GetSubtree', 'GetChildren', 'Sync', 'GetAcl', 'GetAllChildrenNumber', 'GetEphemerals', 'MultiRead', 'WhoAmI'],
    ...['ListQuotas', 'GetServerInfo', 'DescribeQueue', 'Status', 'ListMembers', 'ListSessions', 'ListTraffic', 'ListRules', 'Examine'],
    ...['sync', 'getAcl', 'getAllChildrenNumber', 'getEphemerals', 'checkWatches', 'whoAmI', 'listQuotas', 'getSubtree'],
  ],
  [REMOVES]: [
    ...['Delete', 'AdvanceSequence', 'RemoveQuota', 'KeepAlive', 'CloseSession', 'TerminateSession', 'RemoveDeadLetter'],
    ...['delete', 'advanceSequence', 'removeQuota', 'removeWatches', 'close'],
  ],
  [OWN_PROCESS]: ['GetHistoryInfo', 'ListChanges', 'ReadAt', 'Diff', 'Restore'],
  [ADMINISTRATIVE]: [
    'InitializeCluster',
    'ChangeMembers',
    'TransferLeadership',
    'SaveSnapshot',
    'ImportState',
    'PurgeHistory',
    'RecordBackup',
  ],
  'is charged by the same code as EnterBarrier, but returns within 5 s, which is too soon for a reliable measurement': ['LeaveBarrier'],
  'passes one of the other calls to a peer': ['Relay'],
};
