import type { LockKind, LockRequest } from '../protocol';
import { childCount, eventually, failure, type Scenarios } from '../scenario';

/** Pairs of a held and a requested kind. A semaphore has one permit here. */
const CONFLICTS: readonly (readonly [LockKind, LockKind])[] = [
  ['exclusive', 'exclusive'],
  ['write', 'write'],
  ['write', 'read'],
  ['read', 'write'],
  ['semaphore', 'semaphore'],
  ['leader', 'leader'],
];

export const reentrancyScenarios: Scenarios = {
  'a holder that asks for a conflicting lock fails at once, and creates no lock node': async ({ admin, connect, root: path }) => {
    const client = await connect();
    const request = (kind: LockKind): LockRequest => ({ path, kind, ...(kind === 'semaphore' && { permits: 1 }) });
    const pairs = CONFLICTS.map(([outer, inner]) => ({ outer: request(outer), inner: request(inner) }));
    pairs.push({ outer: { path }, inner: { path, waitMs: 60_000 } });
    const childChanges = async (): Promise<number> => (await admin.getData(path, { consistency: 'linearizable' })).stat.cversion;
    await (await client.open('lock', { path })).ask('release');
    const changesPerLock = await childChanges();
    for (const pair of pairs) expect((await failure(client.call('nestedLock', pair), 'BADARGUMENTS')).message).toContain('not reentrant');
    expect(await childChanges()).toBe((1 + pairs.length) * changesPerLock);
  },

  'a reader that asks for a second read lock behind a writer fails at once': async ({ admin, connect, root: path }) => {
    const [client, other] = [await connect(), await connect()];
    const first = await other.open('lock', { path, kind: 'write' });
    const read = { path, kind: 'read' } as const;
    const nested = failure(client.call('nestedLock', { outer: read, inner: read }), 'BADARGUMENTS');
    await eventually(() => childCount(admin, path), 2);
    const writer = other.open('lock', { path, kind: 'write' });
    await eventually(() => childCount(admin, path), 3);
    await first.ask('release');
    expect((await nested).message).toContain('not reentrant');
    await (await writer).ask('release');
  },

  'a holder can try its own lock, and acquire any lock that would not wait for it': async ({ connect, root: path }) => {
    const client = await connect();
    await failure(client.call('nestedLock', { outer: { path }, inner: { path, waitMs: 0 } }), 'TIMEOUT');
    await client.call('nestedLock', { outer: { path }, inner: { path }, afterRelease: true });
    await client.call('nestedLock', { outer: { path: `${path}/a` }, inner: { path: `${path}/b` } });
    for (const shared of [{ path, kind: 'read' } as const, { path, kind: 'semaphore', permits: 2 } as const])
      await client.call('nestedLock', { outer: shared, inner: shared });
  },
};
