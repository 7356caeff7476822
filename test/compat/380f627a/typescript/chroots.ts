/**
 * A program that follows the documentation of 0.6.0. It uses chroots, client names, kazoo naming and leader observers.
 * Never edit it: it must keep compiling against the current types, and run unchanged.
 *
 * `grove` holds the exports of `grovekeeper`, either the current or the released ones.
 */
import { deepEqual, equal, match, ok, rejects } from 'node:assert/strict';
import type * as Client from '@grove/typescript';
import type { GroveClient, WriteOnceOptions } from '@grove/typescript';
import type * as RecipesPackage from '@grove/typescript/recipes';
import type { LeaderObserver } from '@grove/typescript/recipes';

type Grove = typeof Client & typeof RecipesPackage;

export interface Cluster {
  /** The endpoints of three replicas. */
  readonly endpoints: readonly string[];
  /** `user:password` of the superuser. */
  readonly superuser: string;
}

const SOON = { timeoutMs: 20_000 };

export async function everyCall(grove: Grove, { endpoints, superuser }: Cluster): Promise<void> {
  const [endpoint = ''] = endpoints;
  const auth = [{ scheme: 'digest', credential: superuser }];
  await using admin = await grove.connect({ endpoints: endpoint, auth, clientName: 'report worker', sessionTimeoutMs: 20_000 });
  const [session] = await grove.listSessions(endpoint, { sessionId: admin.sessionId }, { auth });
  equal(session?.clientName, 'report worker');
  await chroot(grove, admin, endpoint);
  await retriedFailure(grove, endpoints);
  await recipes(grove, endpoint);

  const overtaken = new grove.ReadOvertakenError('/tenant');
  ok(overtaken instanceof grove.GroveError);
  deepEqual([overtaken.code, overtaken.path], [grove.ErrorCode.CONNECTIONLOSS, '/tenant']);
}

async function chroot(grove: Grove, admin: GroveClient, endpoint: string): Promise<void> {
  await admin.create('/tenant', '');
  await using byOption = await grove.connect({ endpoints: endpoint, chroot: '/tenant', sessionTimeoutMs: 20_000 });
  await using bySuffix = await grove.connect({ endpoints: `${endpoint}/tenant`, sessionTimeoutMs: 20_000 });
  deepEqual([byOption.chroot, bySuffix.chroot], ['/tenant', '/tenant']);
  const stream = bySuffix.watchStream('/', { recursive: true });
  await stream.live();
  equal((await byOption.create('/config', 'one')).path, '/config');
  equal((await stream.next()).value?.path, '/config');
  await stream.return();
  equal((await admin.getData('/tenant/config')).text, 'one');
  await rejects(bySuffix.getData('/tenant'), { name: 'NONODE', path: '/tenant' });

  await grove.writeOnce(endpoint, { type: 'delete', path: '/config', version: 0 }, { chroot: '/tenant', clientName: 'cleaner' });
  equal(await admin.exists('/tenant/config'), null);
}

/** The retry of a failed write returns the original error code, although the write would now succeed. */
async function retriedFailure(grove: Grove, endpoints: readonly string[]): Promise<void> {
  const options: WriteOnceOptions = { requestId: new Uint8Array(16).fill(6) };
  const remove = { type: 'delete', path: '/late', version: null } as const;
  await rejects(grove.writeOnce(endpoints, remove, options), { name: 'NONODE' });
  await grove.writeOnce(endpoints, { type: 'create', path: '/late', data: '', kind: 'persistent', sequential: false });
  await rejects(grove.writeOnce(endpoints, remove, options), { name: 'NONODE' });
}

async function recipes(grove: Grove, endpoint: string): Promise<void> {
  const connected = await grove.connectRecipes({ endpoints: endpoint, chroot: '/tenant', sessionTimeoutMs: 20_000 });
  try {
    const lock = await connected.lock('/lock', { naming: 'kazoo' });
    match(lock.znode, /^\/lock\/.*__lock__\d+$/);
    await rejects(connected.lock('/lock', { naming: 'curator', timeoutMs: 0 }), grove.WaitTimeoutError);
    await lock.release();

    await using observer: LeaderObserver = await connected.observeLeader('/election', SOON);
    deepEqual([observer.leader, observer.isLive], [null, true]);
    const hold = await connected.campaign('/election', { data: 'host-a', naming: 'kazoo' });
    const leader = await observer.elected(SOON);
    deepEqual([leader.text, leader.token], ['host-a', hold.token]);
    const changed = new Promise((resolve) => observer.onChange(resolve));
    await hold.release();
    equal(await changed, null);
  } finally {
    await connected.close();
  }
}
