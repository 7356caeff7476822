import { SeededRandom } from '@grove/test-kit';
import { SnapshotLoader, Tree, type Outcome, type TreeOptions } from '@grove/tree';
import {
  ErrorCode,
  decodeUtf8,
  decodeWatchResponse,
  encodeCursor,
  encodeOperation,
  encodeUtf8,
  isWithin,
  parentOf,
  type Acl,
  type MultiPart,
  type Operation,
  type WatchResponse,
} from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, encodePolicy, type AccessRule } from '@grove/access-policy';
import type { WatchCall } from '../api';
import { Authenticator } from '../authentication/authenticator';
import { CallerIdentities } from '../authentication/caller';
import { defaultEngineOptions } from '../defaults';
import { ReadBarrier } from '../reads/read-barrier';
import { fakeContext } from '../testing/fake-context';
import { TestClient } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';
import { decodeMirrorCursor, encodeMirrorCursor } from './mirror-cursor';
import { WatchStreams } from './watch-streams';

const NO_BYTES: Uint8Array = new Uint8Array(0);
const ME = 'x509:CN=me';
const OTHER = 'x509:CN=other';
const TEAM = 'role:team';
const ANYONE = 'world:anyone';
const OPTIONS: TreeOptions = { maxDataBytes: 1 << 20, maxMultiParts: 10_000, historyMaxBytes: 1 << 22, valueHistoryMaxBytes: 1 << 22 };

/** A tree with Watch streams. A superuser applies the operations. */
class Replica {
  readonly streams: WatchStreams;

  constructor(readonly tree = new Tree(OPTIONS)) {
    const context = fakeContext({
      options: { maxBacklogBytes: Infinity },
      tree,
      callers: new CallerIdentities(defaultEngineOptions),
      watchBudget: { charge: () => () => undefined },
      fairness: { rateRefusal: () => null },
      lease: { allowsLocalReads: () => true },
      values: { activate: () => tree.keepValues() },
      commits: { onWatch: () => undefined },
    });
    this.streams = new WatchStreams(
      Object.assign(context, { barrier: new ReadBarrier(context), authenticator: new Authenticator(context) }),
    );
    if (tree.appliedZxid === 0) tree.applyLevel(1, 8, 'c0ffee00-0000-4000-8000-000000000000');
  }

  apply(operation: Operation): number {
    const buffer = encodeOperation(operation);
    const outcome: Outcome = { disposition: 'applied', code: 0, answer: NO_BYTES, repeated: false };
    const session = { sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0 };
    const entry = { ...session, kind: 0, refusalCode: 0, requestId: NO_BYTES, caller: ['super:'], buffer };
    const origin = { replica: 0, epoch: 0, number: 0 };
    this.tree.apply(this.tree.appliedZxid + 1, 1, origin, { ...entry, operationStart: 0, operationEnd: buffer.length }, outcome);
    return outcome.code;
  }

  do(...operations: Operation[]): this {
    for (const operation of operations) expect(this.apply(operation)).toBe(ErrorCode.OK);
    for (let turn = 0; turn < 20; turn += 1) this.streams.flush(0);
    return this;
  }

  /** Returns a replica that has loaded a snapshot, and so knows neither past values nor replaced ACLs. */
  restarted(options: TreeOptions): Replica {
    const loader = new SnapshotLoader(options);
    const cursor = this.tree.beginSnapshot();
    for (let chunk = cursor.next(1 << 20); chunk !== null; chunk = cursor.next(1 << 20)) loader.add(chunk);
    return new Replica(loader.finish(cursor.zxid, cursor.digest));
  }
}

/** A client that does only what the proto file says. */
class Client {
  readonly map = new Map<string, string | null>();
  responses: WatchResponse[] = [];
  endCode: number | null = null;
  /** The number of responses that the client reads before it stalls. */
  credit = Infinity;
  onConsistent: (zxid: number) => void = () => undefined;
  private cursor = NO_BYTES;
  private stream = { cancel: (): void => undefined };

  constructor(private readonly call: Partial<WatchCall> = {}) {}

  connect({ streams }: Replica): this {
    this.disconnect();
    this.endCode = null;
    const caller = { identities: [], authenticated: [ME] };
    this.stream = streams.open(
      { path: '/r', recursive: true, initialState: true, startCursor: this.cursor, types: [], minZxid: 0, caller, ...this.call },
      {
        send: (bytes) => this.onResponse(decodeWatchResponse(bytes.slice())),
        backlogBytes: () => (this.credit > 0 ? 0 : 2 ** 30),
        end: (code) => (this.endCode = code),
      },
    );
    return this;
  }

  disconnect(): void {
    this.stream.cancel();
  }

  /** Returns and forgets what was received: prefixes, events and consistent points. */
  take(): string[] {
    return this.responses
      .splice(0)
      .flatMap(({ clearPrefixes = [], events, consistent }) => [
        ...clearPrefixes.map((prefix) => `clear ${prefix}`),
        ...events.map(({ path, data, dataAbsent }) =>
          data === undefined ? `${dataAbsent === true ? 'revoke ' : '-'}${path}` : `${path}=${decodeUtf8(data)}`,
        ),
        ...(consistent === true ? ['consistent'] : []),
      ]);
  }

  private onResponse(response: WatchResponse | null): void {
    if (response === null) throw new Error('malformed response');
    const { map } = this;
    this.credit -= 1;
    this.responses.push(response);
    for (const prefix of response.clearPrefixes ?? []) for (const path of map.keys()) if (path.startsWith(prefix)) map.delete(path);
    for (const { type, path, data } of response.events) {
      if (type === 'deleted') map.delete(path);
      else map.set(path, data === undefined ? null : decodeUtf8(data));
    }
    this.cursor = response.cursor;
    if (response.consistent === true) this.onConsistent(response.zxid);
  }
}

function aclOf(reader: string): Acl[] {
  const [scheme = '', id = ''] = reader.split(':');
  return [{ rights: 31, identity: { scheme, id } }];
}

const create = (path: string, data = '', reader = ANYONE): Extract<Operation, { type: 'create' }> => ({
  type: 'create',
  path,
  data: encodeUtf8(data),
  kind: 'persistent',
  sequential: false,
  acl: aclOf(reader),
});
const set = (path: string, data: string): Extract<Operation, { type: 'setData' }> => ({
  type: 'setData',
  path,
  data: encodeUtf8(data),
  version: null,
});
const setAcl = (path: string, reader: string): Operation => ({ type: 'setAcl', path, acl: aclOf(reader), aversion: null });
const allow = (path: string, who = ME): AccessRule => ({ path, who, allow: ['read'] });
const deny = (path: string, who = ME): AccessRule => ({ path, who, deny: ['read'] });

function setPolicy(rules: readonly AccessRule[], team: readonly string[] = []): Operation {
  const roles = [
    { name: 'admin', members: ['x509:CN=root'] },
    { name: 'team', members: team },
  ];
  return { type: 'put', path: POLICY_PATH, data: encodePolicy({ anonymous: true, users: [], roles, rules }), acl: POLICY_ACL };
}

function watched(call: Partial<WatchCall> = {}): { replica: Replica; client: Client } {
  const replica = new Replica().do(setPolicy([allow('/r')]), create('/r', '0'), create('/r/a', '1'), create('/r/a/b', '2'));
  const client = new Client(call).connect(replica);
  replica.do();
  return { replica, client };
}

test.each([
  [{}, ['/r=0', '/r/a=1', '/r/a/b=2']],
  [{ maxDepth: 1 }, ['/r=0', '/r/a=1']],
  [{ recursive: false }, ['/r=0']],
  [{ path: '/r/missing' }, []],
])('sends the state, and then a consistent point: %j', (call, state) => {
  expect(watched(call).client.take()).toEqual(['clear /', ...state, 'consistent']);
});

test.each<[string, Operation[], string[]]>([
  ['each value', [set('/r/a', '3'), set('/r/a', '4')], ['/r/a=3', '/r/a=4', 'consistent']],
  ['a revoked leaf', [setAcl('/r/a/b', OTHER)], ['revoke /r/a/b', 'consistent']],
  ['a deletion', [{ type: 'delete', path: '/r/a/b', version: null }], ['-/r/a/b', 'consistent']],
  ['a revoked subtree', [setAcl('/r/a', OTHER)], ['clear /r/a/', 'revoke /r/a', 'consistent']],
  ['an ACL that still grants READ', [setAcl('/r/a', ME)], []],
  ['an ACL that still denies READ', [create('/r/x', '', OTHER), setAcl('/r/x', TEAM)], []],
  ['a granted subtree', [create('/r/x', '5', OTHER), create('/r/x/y', '6'), setAcl('/r/x', ME)], ['/r/x=5', '/r/x/y=6', 'consistent']],
  ['a denying rule', [setPolicy([allow('/r'), deny('/r/a')])], ['clear /r/a/', 'revoke /r/a', 'consistent']],
  ["another caller's rule", [setPolicy([allow('/r'), deny('/r/a', OTHER)])], []],
  ['a rule on another path', [setPolicy([allow('/r'), allow('/s')])], []],
  ['a role that no ACL names', [setPolicy([allow('/r')], [ME])], []],
])('sends only what has changed for the caller: %s', (_name, operations, expected) => {
  const { replica, client } = watched();
  client.take();
  replica.do(...operations);
  expect(client.take()).toEqual(expected);
});

test.each<[string, Operation, string[]]>([
  ["another caller's rule", setPolicy([allow('/r'), allow('/r', OTHER)]), ['consistent']],
  ['an ACL', setAcl('/r/a/b', OTHER), ['consistent', 'revoke /r/a/b', 'consistent']],
  ["the caller's rule", setPolicy([allow('/r'), deny('/r/a')]), ['clear /', '/r=0', 'consistent']],
])('resumes after a change of access while the stream was closed: %s', (_name, operation, expected) => {
  const { replica, client } = watched();
  client.disconnect();
  client.take();
  client.connect(replica.do(operation));
  replica.do();
  expect(client.take()).toEqual(expected);
});

test('fails with NOAUTH while the root is unreadable, instead of reporting an empty subtree', () => {
  const { replica, client } = watched();
  replica.do(setAcl('/r', OTHER));
  expect([client.endCode, client.map.size]).toEqual([ErrorCode.NOAUTH, 3]);
  expect(client.connect(replica).endCode).toBe(ErrorCode.NOAUTH);
  const sizes = new Set<number>();
  client.onConsistent = () => sizes.add(client.map.size);
  client.connect(replica.do(set('/r/a', 'new'), setAcl('/r', ME)));
  replica.do();
  expect([...sizes]).toEqual([3]);
  expect([client.endCode, Object.fromEntries(client.map)]).toEqual([null, { '/r': '0', '/r/a': 'new', '/r/a/b': '2' }]);
});

test.each([
  { types: [1] },
  { withPreviousData: true },
  { maxDepth: -1 },
  { maxDepth: 1, initialState: false },
  { startCursor: encodeCursor(1, 0) },
])('rejects %j', (call) => {
  expect(watched(call).client.endCode).toBe(ErrorCode.BADARGUMENTS);
});

test.each(['/r/hidden/a', '/outside', 'invalid'])('an edited cursor cannot list %s', (path) => {
  const { replica, client } = watched();
  const cursor = decodeMirrorCursor(client.responses.at(-1)?.cursor ?? NO_BYTES);
  if (cursor === null) throw new Error('no cursor');
  replica.do(setPolicy([allow('/')]), create('/outside'), create('/r/hidden', '', OTHER), create('/r/hidden/a'));
  const edited = new Client({ startCursor: encodeMirrorCursor({ ...cursor, listings: [{ path, pageToken: NO_BYTES }] }) }).connect(replica);
  replica.do();
  expect([edited.map.has(path), edited.take().at(-1)]).toEqual([false, 'consistent']);
});

test('a large state is sent in bounded turns, once, although the history is compacted and the client changes replica after each page', () => {
  const options = { ...OPTIONS, historyMaxBytes: 2_000 };
  const replica = new Replica(new Tree(options)).do(create('/r'), create('/elsewhere'));
  for (let batch = 0; batch < 3; batch += 1)
    replica.do({ type: 'multi', parts: Array.from({ length: 10_000 }, (_, n) => create(`/r/${batch}-${n}`)) });
  const fast = new Client().connect(replica);
  replica.streams.flush(0);
  expect(fast.map.size).toBe(12_000);
  fast.disconnect();

  const replicas = [replica, replica.restarted(options)];
  const slow = new Client();
  for (let turn = 0; slow.responses.at(-1)?.consistent !== true && turn < 100; turn += 1) {
    slow.credit = 2;
    slow.connect(replicas[turn % 2] ?? replica);
    for (const each of replicas) each.do(...Array.from({ length: 10 }, () => set('/elsewhere', '')));
  }
  expect([slow.map.size, slow.take().length]).toEqual([30_001, 1 + 30_001 + 1]);
});

test('reports no consistent point inside a multi that spans responses', () => {
  const { replica, client } = watched();
  const sizes: number[] = [];
  client.onConsistent = () => sizes.push(client.map.size);
  replica.do({ type: 'multi', parts: Array.from({ length: 2_500 }, (_, n) => create(`/r/${n}`)) }, create('/r/last'));
  expect(sizes).toEqual([2_503, 2_504]);
});

test.each([1, 7])(
  'a client that reads more slowly than the subtree is written becomes consistent again and again: multis of %i',
  (parts) => {
    const replica = new Replica(new Tree({ ...OPTIONS, valueHistoryMaxBytes: 1 << 27 })).do(create('/r'));
    const paths = Array.from({ length: 100 }, (_, n) => `/r/${n}`);
    const data = 'x'.repeat(30_000);
    replica.do(...paths.map((path) => create(path, data)));
    const client = new Client().connect(replica);
    const lags: number[] = [];
    client.onConsistent = (zxid) => lags.push((replica.tree.appliedZxid - zxid) * parts);
    // Each turn writes 1.3 MB, and reads one response of about 0.5 MB.
    for (let turn = 0, written = 0; turn < 60; turn += 1) {
      for (let n = 0; n < 42 / parts; n += 1)
        replica.apply({ type: 'multi', parts: Array.from({ length: parts }, () => set(paths[written++ % 100] ?? '', data)) });
      client.credit = 1;
      replica.streams.flush(1_000 * turn);
      client.responses = [];
    }
    expect(client.map.size).toBe(101);
    expect(lags.length).toBeGreaterThan(3);
    expect(Math.max(...lags)).toBeLessThan(600);
  },
);

type Model = ReadonlyMap<string, { readonly data: string; readonly reader: string }>;

test.each([...Array(20).keys()])('P7 the map equals the tree at each consistent point: seed %i', (seed) => {
  const random = new SeededRandom(seed);
  const options = {
    ...OPTIONS,
    historyMaxBytes: random.pick([400, 4_000, 1 << 20]),
    valueHistoryMaxBytes: random.pick([0, 1 << 16, 1 << 22]),
  };
  // Two large values fill a page, so that listings and multis span responses.
  const padding = random.chance(0.3) ? ' '.repeat(270_000) : '';
  const maxDepth = random.pick([0, 0, 2]);
  const replicas = [new Replica(new Tree(options)), new Replica(new Tree(options))];
  const states = new Map<number, Model>();
  let model: Model = new Map();
  let policy = { rules: [allow('/r')], team: [ME] };
  let written = 0;

  const apply = (operation: Operation, next = model): void => {
    for (const replica of replicas) {
      if (replica.apply(operation) === ErrorCode.OK) model = next;
      states.set(replica.tree.appliedZxid, model);
    }
  };
  const randomPath = (): string =>
    `/r${Array.from({ length: random.pick([0, 1, 1, 2, 2, 2, 3, 3]) }, () => `/${random.below(2)}`).join('')}`;
  const randomReader = (): string => random.pick([ANYONE, ANYONE, ANYONE, ME, ME, TEAM, OTHER]);
  const write = (): void => {
    const next = new Map(model);
    const parts = Array.from({ length: random.pick([1, 1, 2, 5]) }, (): MultiPart => {
      let path = randomPath();
      while (path !== '/r' && !next.has(parentOf(path))) path = parentOf(path);
      const old = next.get(path);
      if (old !== undefined && random.chance(path === '/r' ? 0.05 : 0.2)) {
        for (const each of next.keys()) if (isWithin(each, path)) next.delete(each);
        return { type: 'delete', path, version: null, subtree: true };
      }
      const znode = { data: String((written += 1)), reader: old?.reader ?? randomReader() };
      next.set(path, znode);
      return old === undefined ? create(path, znode.data + padding, znode.reader) : set(path, znode.data + padding);
    });
    apply({ type: 'multi', parts }, next);
  };
  const changeAcl = (path: string, reader: string): void => {
    apply(setAcl(path, reader), new Map(model).set(path, { data: model.get(path)?.data ?? '', reader }));
  };
  const changePolicy = (rules: AccessRule[], team: string[]): void => {
    apply(setPolicy(rules, team));
    const tree = replicas[0]?.tree;
    // A policy with an ineffective rule is rejected.
    if (tree?.callers.policy?.zxid === tree?.appliedZxid) policy = { rules, team };
  };
  /** The readable znodes of a state. As for every watch, the present policy applies. */
  const viewOf = (state: Model = new Map()): Record<string, string> => {
    const isListed = (path: string): boolean =>
      path === '/' ||
      ([ANYONE, ME, ...(policy.team.includes(ME) ? [TEAM] : [])].includes(state.get(path)?.reader ?? '') && isListed(parentOf(path)));
    const isReadable = (path: string): boolean => {
      const rules = policy.rules.filter((rule) => rule.who === ME && isWithin(path, rule.path));
      return isListed(path) && rules.length > 0 && rules.every((rule) => rule.deny === undefined);
    };
    const isWatched = (path: string): boolean => maxDepth === 0 || path.split('/').length - 2 <= maxDepth;
    return Object.fromEntries([...state].filter(([path]) => isWatched(path) && isReadable(path)).map(([path, { data }]) => [path, data]));
  };

  const client = new Client({ maxDepth });
  let consistentZxid = 0;
  client.onConsistent = (zxid) => {
    expect(zxid).toBeGreaterThanOrEqual(consistentZxid);
    consistentZxid = zxid;
    expect(Object.fromEntries([...client.map].map(([path, data]) => [path, data?.slice(0, 8).trim()]))).toEqual(viewOf(states.get(zxid)));
  };
  const reconnect = (): void => {
    expect([null, ErrorCode.NOAUTH]).toContain(client.endCode);
    client.connect(random.pick(replicas));
  };
  changePolicy(policy.rules, policy.team);
  reconnect();
  let nowMs = 0;
  for (let step = 0; step < (padding === '' ? 400 : 80); step += 1) {
    const choice = random.below(100);
    if (choice < 45) write();
    else if (choice < 60) changeAcl(randomPath(), randomReader());
    else if (choice < 65) {
      const rules = Array.from({ length: random.below(4) }, () =>
        random.pick([allow, allow, deny])(randomPath(), random.pick([ME, ME, OTHER])),
      );
      changePolicy(random.chance(0.7) ? [allow('/r'), ...rules] : rules, random.chance(0.8) ? policy.team : [random.pick([ME, OTHER])]);
    } else if (choice < 67) client.disconnect();
    else if (choice < 69) {
      client.disconnect();
      replicas[1] = replicas[0]?.restarted(options) ?? new Replica();
    } else if (choice < 77) reconnect();
    else {
      client.credit = random.pick([0, 1, 1, 2, 100]);
      nowMs += 300;
      for (const { streams } of replicas) streams.flush(nowMs);
    }
    client.responses = [];
  }
  changeAcl('/r', ME);
  changePolicy([allow('/r')], policy.team);
  client.credit = Infinity;
  reconnect();
  for (let turn = 0; turn < 20; turn += 1) for (const { streams } of replicas) streams.flush(nowMs + 1_000 * turn);
  expect(consistentZxid).toBe(Math.max(...states.keys()));
});

test('P9 a linearizable watch at a lagging replica begins with the last acknowledged write', () => {
  const cluster = TestCluster.started(3);
  const leader = cluster.leader?.id ?? 0;
  const follower = (leader % 3) + 1;
  const writer = new TestClient(cluster).open(leader);
  cluster.partition(leader, follower);
  writer.do(create('/r', 'new'));
  const responses: (WatchResponse | null)[] = [];
  cluster
    .replica(follower)
    .engine?.openWatch(
      { path: '/r', recursive: true, initialState: true, linearizable: true, startCursor: NO_BYTES, types: [], minZxid: 0 },
      { send: (bytes) => responses.push(decodeWatchResponse(bytes.slice())), backlogBytes: () => 0, end: () => undefined },
    );
  cluster.clock.run(20);
  cluster.heal();
  cluster.clock.until(() => responses.length >= 2);
  expect(responses[1]).toMatchObject({ events: [{ path: '/r' }], consistent: true });
});
