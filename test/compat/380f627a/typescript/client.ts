/**
 * A program that follows the documentation of 0.6.0. It uses sessions, znodes, ACLs, quotas, multis, watches and membership.
 * Never edit it: it must keep compiling against the current types, and run unchanged.
 *
 * `grove` holds the exports of `grovekeeper`, either the current or the released ones.
 */
import { deepEqual, equal, ok, rejects } from 'node:assert/strict';
import type * as Grove from '@grove/typescript';
import type {
  Acl,
  AddWatchOptions,
  AuthOptions,
  Child,
  ChildrenOptions,
  ChildrenPage,
  ClusterMember,
  ConnectOptions,
  CreateOptions,
  DeleteOptions,
  FreshnessOptions,
  GroveClient,
  Identity,
  MemberAddress,
  Membership,
  MembershipChange,
  MembershipOptions,
  MultiPart,
  MultiPartResult,
  MultiReadPartResult,
  Quota,
  QuotaLimits,
  QuotaUse,
  ReadOptions,
  ReadPart,
  RemoveWatchesOptions,
  ReplicaStatus,
  ServerInfo,
  SessionState,
  SessionWatchEvent,
  Stat,
  TlsOptions,
  UnaryOptions,
  VersionOption,
  WatchEvent,
  WatchHandle,
  WatchStreamOptions,
  WriteOnceOptions,
} from '@grove/typescript';

const text = (value: string): Uint8Array => Buffer.from(value);
const plain = (value: Uint8Array): string => Buffer.from(value).toString();
const NOTHING = new Uint8Array(0);

/** A listener that can be waited for. */
class Seen {
  readonly events: SessionWatchEvent[] = [];
  private wake: (() => void) | null = null;

  readonly listener = (event: SessionWatchEvent): void => {
    this.events.push(event);
    this.wake?.();
  };

  async count(count: number): Promise<readonly SessionWatchEvent[]> {
    while (this.events.length < count) await new Promise<void>((resolve) => (this.wake = resolve));
    return this.events;
  }
}

export interface Cluster {
  /** Of three replicas. */
  readonly endpoints: readonly string[];
  /** `user:password` of the superuser. */
  readonly superuser: string;
  /** Of a fourth, which is never started. */
  readonly spare: MemberAddress;
}

export async function everyCall(grove: typeof Grove, cluster: Cluster): Promise<void> {
  const { ErrorCode, GroveError } = grove;
  const { endpoints } = cluster;
  const refused = (code: number) => (error: unknown) => error instanceof GroveError && error.code === code;

  const options: ConnectOptions = {
    endpoints,
    connectTimeoutMs: 20_000,
    sessionTimeoutMs: 20_000,
    shuffleEndpoints: false,
    auth: [{ scheme: 'digest', credential: 'anna:secret' }],
  };
  const client: GroveClient = await grove.connect(options);
  try {
    await session(client);
    await znodes(client, refused);
    await children(client);
    await lists(grove, client, endpoints, refused);
    await quotas(client, refused);
    await together(grove, client, refused);
    await watches(client, refused);
    await streams(grove, client, endpoints);
    await withoutSession(grove, client, cluster, refused);
    const tls: TlsOptions = {};
    ok(typeof grove.tlsCredentials(tls) === 'object');
  } finally {
    await client.close(10_000);
  }
  equal(client.state, 'CLOSED');
  await rejects(client.getData('/program'), GroveError);
  equal(grove.errorName(ErrorCode.NONODE), 'NONODE');
}

type Refused = (code: number) => (error: unknown) => boolean;

async function session(client: GroveClient): Promise<void> {
  const states: SessionState[] = [];
  const stop: () => void = client.onState((state, previous) => states.push(previous, state));
  stop();
  equal(client.state, 'CONNECTED');
  ok(client.sessionId > 0);
  equal(client.sessionTimeoutMs, 20_000);
  ok(client.endpoint !== null);
  equal(client.credentials.sessionId, client.sessionId);
  ok(client.credentials.sessionSecret.length > 0);
  const { zxid } = await client.sync();
  ok(zxid > 0 && client.lastZxid >= zxid);
  deepEqual(states, []);
}

async function znodes(client: GroveClient, refused: Refused): Promise<void> {
  const made = await client.create('/program', text('one'));
  equal(made.path, '/program');
  ok(made.zxid > 0);
  const { stat }: { readonly stat: Stat } = made;
  deepEqual(stat, {
    czxid: made.zxid,
    mzxid: made.zxid,
    pzxid: made.zxid,
    ctimeMs: stat.ctimeMs,
    mtimeMs: stat.ctimeMs,
    version: 0,
    cversion: 0,
    aversion: 0,
    kind: 'persistent',
    ownerSessionId: 0,
    ttlMs: 0,
    dataLength: 3,
    numChildren: 0,
  });
  ok(Math.abs(Date.now() - stat.ctimeMs) < 600_000);
  await rejects(client.create('/program', NOTHING), refused(-110));

  const version: VersionOption = { version: 0 };
  equal((await client.setData('/program', text('two'), version)).stat.version, 1);
  await rejects(client.setData('/program', text('three'), version), refused(-103));
  equal((await client.setData('/program', text('four'))).stat.version, 2);
  const fresh: FreshnessOptions = { consistency: 'linearizable' };
  const read = await client.getData('/program', fresh);
  equal(plain(read.data), 'four');
  equal(read.stat.version, 2);
  equal(plain((await client.getData('/program', { minZxid: read.zxid, consistency: 'local' })).data), 'four');
  equal((await client.exists('/program'))?.version, 2);
  equal(await client.exists('/program/none'), null);

  const kinds: readonly (readonly [string, CreateOptions, Stat['kind']])[] = [
    ['ephemeral', { ephemeral: true }, 'ephemeral'],
    ['container', { container: true }, 'container'],
    ['ttl', { ttlMs: 1_000_000 }, 'ttl'],
    ['deep/er', { parents: true }, 'persistent'],
  ];
  for (const [name, kind, expected] of kinds) equal((await client.create(`/program/${name}`, NOTHING, kind)).stat.kind, expected);
  equal((await client.create('/program/job-', NOTHING, { sequential: true })).path, '/program/job-0000000004');
  await rejects(client.create('/program/both', NOTHING, { ephemeral: true, container: true }), refused(-8));
  equal((await client.getData('/program/ephemeral')).stat.ownerSessionId, client.sessionId);
  deepEqual((await client.getEphemerals()).paths, ['/program/ephemeral']);
  deepEqual((await client.getEphemerals('/other')).paths, []);
  equal((await client.getAllChildrenNumber('/program')).count, 6);

  const subtree: DeleteOptions = { subtree: true };
  await rejects(client.delete('/program/deep'), refused(-111));
  equal((await client.delete('/program/deep', subtree)).deleted, 2);
  const one = await client.delete('/program/ttl', { version: 0 });
  equal(one.deleted, 1);
  ok(one.zxid > 0);
}

async function children(client: GroveClient): Promise<void> {
  const names = ['container', 'ephemeral', 'job-0000000004'];
  const listed = await client.getChildren('/program');
  deepEqual([...listed.children].sort(), names);
  equal(listed.stat.numChildren, 3);
  const options: ChildrenOptions = { pageSize: 2, withData: true, withStat: true };
  const pages: ChildrenPage[] = [];
  for await (const page of client.getChildrenPages('/program', options)) pages.push(page);
  deepEqual(pages.flatMap((page) => page.children.map(({ name }) => name)).sort(), names);
  ok(pages.length >= 2 && pages.every((page) => page.zxid > 0 && page.stat.numChildren === 3));
  const found: Child[] = [];
  for await (const child of client.children('/program')) found.push(child);
  deepEqual(
    found.map(({ name, stat, data }) => [name, stat, data.length]).sort(),
    names.map((name) => [name, null, 0]),
  );
}

async function lists(grove: typeof Grove, client: GroveClient, endpoints: readonly string[], refused: Refused): Promise<void> {
  const identities: readonly Identity[] = await client.whoAmI();
  ok(identities.some(({ scheme, id }) => scheme === 'digest' && id === 'anna'));
  await client.addAuth('digest', Buffer.from('bert:secret'));
  deepEqual(grove.anyone, { scheme: 'world', id: 'anyone' });
  deepEqual(grove.caller, { scheme: 'auth', id: '' });
  equal(grove.digestIdentity('anna', 'secret').id, 'anna:Wap/fLaD11BLJBT+7fkDcVxaT7c=');
  deepEqual(grove.openAcl, [{ rights: 31, identity: grove.anyone }]);
  deepEqual(grove.readOnlyAcl, [{ rights: 1, identity: grove.anyone }]);
  deepEqual(grove.ownAcl, [{ rights: 31, identity: grove.caller }]);
  deepEqual(grove.Right, { read: 1, write: 2, create: 4, delete: 8, admin: 16, all: 31 });

  await client.create('/program/mine', text('secret'), { acl: grove.ownAcl });
  const mine: readonly Acl[] = (await client.getAcl('/program/mine')).acl;
  deepEqual(mine.map(({ rights, identity }) => [rights, identity.scheme, identity.id.split(':')[0]]).sort(), [
    [31, 'digest', 'anna'],
    [31, 'digest', 'bert'],
  ]);
  const other = await grove.connect({ endpoints });
  try {
    await rejects(other.getData('/program/mine'), refused(-102));
    equal((await client.setAcl('/program/mine', grove.readOnlyAcl, { version: 0 })).stat.aversion, 1);
    equal(plain((await other.getData('/program/mine', { consistency: 'linearizable' })).data), 'secret');
    // The server ends the connection of one that could not prove who it is.
    await rejects(other.addAuth('nobody', 'knows'), refused(-115));
  } finally {
    await other.close(1_000);
  }
}

async function quotas(client: GroveClient, refused: Refused): Promise<void> {
  await client.create('/program/limited', NOTHING);
  const limits: QuotaLimits = { countHard: 2 };
  ok((await client.setQuota('/program/limited', limits)).zxid > 0);
  await client.create('/program/limited/a', text('12345'));
  await rejects(client.create('/program/limited/b', NOTHING), refused(-125));
  const quota: Quota = { countHard: 2, countSoft: -1, bytesHard: -1, bytesSoft: -1 };
  const used: readonly QuotaUse[] = await client.listQuotas('/program');
  deepEqual(
    used.map((use) => ({ ...use })),
    [{ path: '/program/limited', quota, count: 2, bytes: 5 }],
  );
  await client.removeQuota('/program/limited');
  deepEqual(await client.listQuotas('/program'), []);
}

async function together(grove: typeof Grove, client: GroveClient, refused: Refused): Promise<void> {
  const parts: readonly MultiPart[] = [
    { type: 'create', path: '/program/m', data: text('m'), kind: 'persistent', sequential: false },
    { type: 'setData', path: '/program/m', data: text('mm'), version: 0 },
    { type: 'check', path: '/program/m', version: 1 },
    { type: 'checkNotExists', path: '/program/n' },
    { type: 'getData', path: '/program/m' },
    { type: 'delete', path: '/program/m', version: null },
  ];
  const done: { readonly results: readonly MultiPartResult[]; readonly zxid: number } = await client.multi(parts);
  deepEqual(
    done.results.map(({ code, result }) => [code, result?.type]),
    [
      [0, 'create'],
      [0, 'setData'],
      [0, undefined],
      [0, undefined],
      [0, 'getData'],
      [0, 'delete'],
    ],
  );
  const failed = client.multi([
    { type: 'create', path: '/program/m', data: NOTHING, kind: 'persistent', sequential: false },
    { type: 'check', path: '/none', version: null },
  ]);
  await rejects(failed, (error: unknown) => {
    ok(error instanceof grove.MultiError && refused(-101)(error));
    deepEqual(
      error.results.map(({ code }) => code),
      [0, -101],
    );
    return true;
  });
  const reads: readonly ReadPart[] = [
    { type: 'getData', path: '/program' },
    { type: 'getChildren', path: '/program' },
    { type: 'exists', path: '/none' },
  ];
  const read: readonly MultiReadPartResult[] = (await client.multiRead(reads)).results;
  deepEqual(
    read.map(({ code, result }) => [code, result?.type]),
    [
      [0, 'getData'],
      [0, 'getChildren'],
      [-101, undefined],
    ],
  );
}

async function watches(client: GroveClient, refused: Refused): Promise<void> {
  const once = new Seen();
  const watched: ReadOptions = { watch: once.listener };
  await client.getData('/program', watched);
  await client.exists('/program/later', watched);
  await client.getChildren('/program', watched);
  const always = new Seen();
  const options: AddWatchOptions = { recursive: true, types: ['created', 'dataChanged'], withData: true, withPreviousData: true };
  const handle: WatchHandle = await client.addWatch('/program', always.listener, options);
  equal(await client.checkWatches('/program', 'persistentRecursive'), true);
  equal(await client.checkWatches('/program/none'), false);

  await client.create('/program/later', text('new'));
  await client.setData('/program', text('five'));
  deepEqual((await once.count(3)).map(({ type, path }) => `${type} ${path}`).sort(), [
    'childrenChanged /program',
    'created /program/later',
    'dataChanged /program',
  ]);
  const [created, changed] = await always.count(2);
  deepEqual([created?.type, created?.path, plain(created?.data ?? NOTHING)], ['created', '/program/later', 'new']);
  deepEqual([changed?.type, plain(changed?.data ?? NOTHING), plain(changed?.previousData ?? NOTHING)], ['dataChanged', 'five', 'four']);
  await handle.remove();
  await client.getData('/program', watched);
  const type: RemoveWatchesOptions = { type: 'data', local: true };
  await client.removeWatches('/program', type);
  await rejects(client.removeWatches('/program'), refused(-121));
}

async function streams(grove: typeof Grove, client: GroveClient, endpoints: readonly string[]): Promise<void> {
  const stream = client.watchStream('/program', { recursive: true });
  await stream.live();
  const { zxid } = await client.setData('/program/later', text('again'));
  const first: IteratorResult<WatchEvent, undefined> = await stream.next();
  ok(first.done !== true);
  deepEqual([first.value.type, first.value.path, first.value.zxid], ['dataChanged', '/program/later', zxid]);
  const { cursor } = stream;
  await stream.return();
  await client.setData('/program/later', text('and again'));
  const options: WatchStreamOptions = {
    endpoints,
    recursive: true,
    startCursor: cursor,
    withData: true,
    withPreviousData: true,
    silenceMsMax: 10_000,
  };
  const resumed: Grove.WatchStream = grove.watchStream('/program', options);
  ok(resumed instanceof grove.WatchStream);
  for await (const event of resumed) {
    deepEqual([event.type, plain(event.data ?? NOTHING), plain(event.previousData ?? NOTHING)], ['dataChanged', 'and again', 'again']);
    break;
  }
}

async function withoutSession(
  grove: typeof Grove,
  client: GroveClient,
  { endpoints, superuser, spare }: Cluster,
  refused: Refused,
): Promise<void> {
  const [endpoint = ''] = endpoints;
  const unary: UnaryOptions = { timeoutMs: 10_000 };
  const status: ReplicaStatus = await grove.status(endpoint, unary);
  ok(['leader', 'follower'].includes(status.role) && status.term > 0 && status.digest.length === 16 && status.znodes > 4);
  const info: ServerInfo = await grove.serverInfo(endpoint, unary);
  ok(info.maxDataBytes === 1024 * 1024 - 1 && info.replica === status.replica && info.version !== '');

  const options: WriteOnceOptions = {
    session: client.credentials,
    attemptTimeoutMs: 5_000,
    identities: [{ scheme: 'digest', credential: text('cleo:secret') }],
  };
  const made = await grove.writeOnce(
    endpoints,
    { type: 'create', path: '/program/once', data: text('x'), kind: 'ephemeral', sequential: false },
    options,
  );
  ok(made.result.type === 'create' && made.result.path === '/program/once');
  await grove.writeOnce(endpoints, { type: 'delete', path: '/program/once', version: 0 });

  const auth: readonly AuthOptions[] = [{ scheme: 'digest', credential: superuser }];
  const asked: MembershipOptions = { auth, timeoutMs: 20_000 };
  const members: Membership = await grove.listMembers(endpoints, asked);
  deepEqual(
    members.members.map(({ replica, voter }: ClusterMember) => [replica, voter]),
    [
      [1, true],
      [2, true],
      [3, true],
    ],
  );
  const change: MembershipChange = { version: null, joining: [spare], leaving: [], members: null };
  await rejects(grove.changeMembers(endpoints, change), refused(-102));
  deepEqual(
    (await grove.changeMembers(endpoints, change, asked)).members.map(({ replica }) => replica),
    [1, 2, 3, 4],
  );
  equal((await grove.changeMembers(endpoints, { ...change, joining: [], leaving: [4] }, asked)).members.length, 3);
}
