/**
 * A program that follows the documentation of 0.6.0. It uses the checks of writes and restores, the closing of sessions, and the server's
 * queues and barriers. Never edit it: it must keep compiling against the current types, and run unchanged.
 *
 * `grove` holds the exports of `grovekeeper`, either the current or the released ones.
 */
import { deepEqual, equal, ok, rejects } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type * as Client from '@grove/typescript';
import type { GroveClient, TerminateOptions } from '@grove/typescript';
import type * as RecipesPackage from '@grove/typescript/recipes';

type Grove = typeof Client & typeof RecipesPackage;

export interface Cluster {
  /** The endpoints of three replicas. */
  readonly endpoints: readonly string[];
  /** `user:password` of the superuser. */
  readonly superuser: string;
}

export async function everyCall(grove: Grove, { endpoints, superuser }: Cluster): Promise<void> {
  const [endpoint = ''] = endpoints;
  const auth = [{ scheme: 'digest', credential: superuser }];
  await using admin = await grove.connect({ endpoints: endpoint, auth, sessionTimeoutMs: 20_000 });
  equal((await grove.initializeCluster(endpoint, { auth })).bootstrapped, false);
  await checkedWrites(grove, admin);
  await closedSession(grove, admin, endpoint, { auth });
  await servedRecipes(admin, endpoint);
}

async function checkedWrites(grove: Grove, admin: GroveClient): Promise<void> {
  const { zxid } = await admin.put('/checked', 'first');
  await rejects(admin.put('/checked', 'secret', { acl: [{ rights: grove.Right.all, identity: grove.caller }] }), { name: 'INVALIDACL' });
  await admin.put('/checked', 'second');
  await rejects(admin.history.restore('/checked', zxid), { code: grove.ErrorCode.INCOMPLETE });
  equal((await admin.history.restore('/checked', zxid, { allowPartial: true })).counts.keepChanged, 1);
  equal((await admin.history.info({}, '/checked', '/copy')).liftedDenials, 0);
}

async function closedSession(grove: Grove, admin: GroveClient, endpoint: string, options: TerminateOptions): Promise<void> {
  await using owner = await grove.connect({ endpoints: endpoint, sessionTimeoutMs: 20_000 });
  await owner.create('/owned/ephemeral', '', { ephemeral: true, parents: true });
  const { sessionId } = owner;
  const { nodes } = await admin.getSubtree('/owned', { ephemeralOnly: true });
  deepEqual(
    nodes.map(({ path }) => path),
    ['/owned/ephemeral'],
  );

  const write = { path: '/owned', data: btoa('locked'), call: { lockSessionId: sessionId } };
  await post(endpoint, 'CoordinationService/SetData', write);
  ok((await grove.terminateSession(endpoint, sessionId, { ...options, noWait: true })).waitMs > 0);
  equal((await grove.terminateSession(endpoint, sessionId, { ...options, force: true })).waitMs, 0);
  await rejects(post(endpoint, 'CoordinationService/SetData', write), /LOCKEXPIRED/);
}

async function servedRecipes(admin: GroveClient, endpoint: string): Promise<void> {
  await post(endpoint, 'RecipeService/PutItem', { path: '/queue', id: randomUUID(), data: btoa('work') });
  const worker = { path: '/queue', id: randomUUID() };
  const { state, token, item, data, attempt } = await post(endpoint, 'RecipeService/TakeItem', { ...worker, waitMs: 5_000 });
  deepEqual([state, data, attempt], ['HOLD_STATE_HELD', btoa('work'), 1]);
  await post(endpoint, 'RecipeService/CompleteItem', { ...worker, token, item, parts: [{ create: { path: '/done', data } }] });
  equal((await admin.getData('/done')).text, 'work');

  const member = { path: '/round', id: randomUUID(), waitMs: 5_000 };
  const entered = await post(endpoint, 'RecipeService/EnterBarrier', { ...member, members: 1 });
  equal(entered['state'], 'HOLD_STATE_HELD');
  equal((await post(endpoint, 'RecipeService/LeaveBarrier', { ...member, group: entered['group'] }))['remaining'], 0);
}

async function post(endpoint: string, method: string, request: object): Promise<Readonly<Record<string, unknown>>> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`http://${endpoint}/grove.v1.${method}`, { method: 'POST', headers, body: JSON.stringify(request) });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Record<string, unknown>;
}
