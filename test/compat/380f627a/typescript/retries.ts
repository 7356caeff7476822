/**
 * A program that follows the documentation of 0.6.0. It uses request IDs, conditional HTTP requests and the writer filter.
 * Never edit it: it must keep compiling against the current types, and run unchanged.
 *
 * `grove` holds the exports of `grovekeeper`, either the current or the released ones.
 */
import { deepEqual, equal, match, rejects } from 'node:assert/strict';
import type * as Client from '@grove/typescript';
import type { GroveClient, WriteOnceOptions } from '@grove/typescript';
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
  await using admin = await grove.connect({ endpoints, auth, sessionTimeoutMs: 20_000 });
  await requestIds(grove, endpoints);
  await writerFilter(grove, admin, endpoints);
  await conditionalReads(endpoint);
  await election(grove, endpoint);
  await grove.recordBackup(endpoint, { auth });
  await rejects(grove.recordBackup(endpoint), { name: 'NOAUTH' });
}

async function requestIds(grove: Grove, endpoints: readonly string[]): Promise<void> {
  const create = { type: 'create', path: '/once-', data: 'x', kind: 'persistent', sequential: true } as const;
  const options: WriteOnceOptions = { requestId: new Uint8Array(16).fill(1) };
  const first = await grove.writeOnce(endpoints, create, options);
  deepEqual(await grove.writeOnce(endpoints, create, options), first);
}

async function writerFilter(grove: Grove, admin: GroveClient, endpoints: readonly string[]): Promise<void> {
  await using other = await grove.connect({ endpoints, sessionTimeoutMs: 20_000 });
  await other.put('/written', 'by the other');
  await admin.put('/written', 'by the admin');
  const texts: (string | null | undefined)[] = [];
  for await (const change of admin.history.changes('/written', { writer: String(other.sessionId) })) texts.push(change.after?.text);
  deepEqual(texts, ['by the other']);
}

async function conditionalReads(endpoint: string): Promise<void> {
  const url = `http://${endpoint}/v1/nodes/plain`;
  equal((await fetch(url, { method: 'PUT', body: 'one' })).status, 201);
  const etag = (await fetch(url)).headers.get('etag') ?? '';
  equal((await fetch(url, { headers: { 'if-none-match': `"1", ${etag}` } })).status, 304);
  equal((await fetch(url, { method: 'PUT', body: 'two', headers: { 'if-match': `W/${etag}` } })).status, 412);
  equal((await fetch(url, { method: 'PUT', body: 'two', headers: { 'if-match': `"1", ${etag}` } })).ok, true);
}

async function election(grove: Grove, endpoint: string): Promise<void> {
  const recipes = await grove.connectRecipes({ endpoints: endpoint, sessionTimeoutMs: 20_000 });
  try {
    const hold = await recipes.campaign('/election');
    match((await recipes.client.getChildren('/election')).children.join(), /-latch--lock-\d+$/);
    await hold.release();
  } finally {
    await recipes.close();
  }
}
