import type { Client, Handle } from '../driver';
import {
  AT_ONCE_MS,
  OPEN,
  PRIVATE,
  SHORT_SESSION_MS,
  childCount,
  ephemeralsIn,
  eventually,
  failure,
  type ScenarioContext,
  type Scenarios,
} from '../scenario';
import { ANN } from '../test-clusters';

/** Long enough for a busy machine to connect and to begin the waits. */
const TOKEN_LIFETIME_MS = 6_000;
const READ_AND_CREATE = 5;
/** How long a leader's function continues after the loss. A close waits longer than this. */
const LINGER_MS = 500;

/** Checks that a successor does not start before the function of a leader that `depose` has interrupted has ended. */
async function expectNoOverlap(
  { admin, connect, root: path }: ScenarioContext,
  depose: (leader: Client) => Promise<unknown>,
): Promise<void> {
  const [leader, other] = [await connect(), await connect(ANN)];
  const campaign = await leader.open('lead', { path, data: '', lingerMs: LINGER_MS });
  await campaign.awaitEvents('leading');
  const successor = other.open('lock', { path, kind: 'leader' }).then(() => campaign.received('ended').length);
  await eventually(() => childCount(admin, path), 2);
  expect((await Promise.all([successor, depose(leader)]))[0]).toBe(1);
}

export const lockLossScenarios: Scenarios = {
  'P12: writes fail while a lost lock, leadership or membership is unreleased': async ({ admin, connect, root }) => {
    const client = await connect();
    const holds: Record<string, (path: string) => Promise<Handle>> = {
      read: (path) => client.open('lock', { path, kind: 'read' }),
      semaphore: (path) => client.open('lock', { path, kind: 'semaphore', permits: 2 }),
      leader: (path) => client.open('lock', { path, kind: 'leader' }),
      member: (path) => client.open('doubleBarrier', { path, count: 1 }),
    };
    const write = (): Promise<string> => client.call('put', { path: root, data: '' }).then(() => 'applied', String);
    for (const [name, hold] of Object.entries(holds)) {
      const path = `${root}/${name}`;
      const held = await hold(path);
      await admin.multi((await ephemeralsIn(admin, path)).map((each) => ({ type: 'delete', path: each })));
      await eventually(async () => [name, await write()], [name, expect.stringContaining('LOCKEXPIRED')]);
      await client.call('getData', { path: root });
      await failure(held.ask('release'), 'LOCKLOST');
      expect([name, await write()]).toEqual([name, 'applied']);
    }
  },

  'P12: a lock is lost if its lock node becomes unreadable': async ({ admin, connect, root: path }) => {
    const lock = await (await connect()).open('lock', { path });
    await admin.sync();
    await admin.setAcl(lock.result.znode, PRIVATE);
    await lock.awaitEvents('lost');
    await failure(lock.ask('release'), 'LOCKLOST');
    await eventually(() => childCount(admin, path), 0, AT_ONCE_MS);
  },

  'P12: after a fixed token has expired, a lock is lost and waiting calls fail': async ({ admin, clusters, connect, root }) => {
    const [path, barrier] = [`${root}/lock`, `${root}/barrier`];
    await admin.create(barrier, '');
    await (await connect()).open('lock', { path });
    const token = clusters.signer.token({ sub: 'brief', exp: Math.ceil((Date.now() + TOKEN_LIFETIME_MS) / 1_000) });
    const [holder, waiter] = await Promise.all([connect({ token, sessionTimeoutMs: SHORT_SESSION_MS }), connect({ token })]);
    const waits = [waiter.open('lock', { path }), waiter.call('barrierWait', { path: barrier })];
    const lock = await holder.open('lock', { path: `${root}/held` });
    await lock.awaitEvents('lost');
    for (const wait of waits) await expect(wait).rejects.toMatchObject({ report: { name: 'AUTHFAILED' } });
  },

  'a release reports a lock node that was just deleted, but not its own repeated deletion': async (context) => {
    const { admin, connect, network, root: path } = context;
    const proxies = await network();
    const client = await connect({ endpoints: proxies.endpoints });
    const deleted = await client.open('lock', { path });
    await admin.delete(deleted.result.znode);
    await failure(deleted.ask('release'), 'LOCKLOST');
    const lock = await client.open('lock', { path });
    void proxies.loseResponseTo(path);
    const releasing = lock.ask('release');
    await eventually(() => childCount(admin, path), 0);
    proxies.cut();
    await releasing;
  },

  'P12: a lock is lost if another znode takes the name of its lock node': async ({ admin, connect, root }) => {
    const lock = await (await connect()).open('lock', { path: root });
    const path = lock.result.znode;
    await admin.multi([
      { type: 'delete', path },
      { type: 'create', path, data: 'foreign', kind: 'ephemeral' },
    ]);
    await lock.awaitEvents('lost');
    await failure(lock.ask('release'), 'LOCKLOST');
    expect(await admin.getData(path, { consistency: 'linearizable' })).toMatchObject({ text: 'foreign' });
  },

  'a release needs no permission': async ({ admin, connect, root: path }) => {
    const lock = await (await connect()).open('lock', { path });
    await admin.setAcl(
      path,
      OPEN.map((entry) => ({ ...entry, rights: READ_AND_CREATE })),
    );
    await lock.ask('release');
    expect(await childCount(admin, path)).toBe(0);
  },

  'P12: a closed client keeps its leadership until the function has ended': (context) =>
    expectNoOverlap(context, (leader) => leader.call('close', {})),

  'P12: a lost leadership passes on only after the function has ended': (context) =>
    expectNoOverlap(context, async () => {
      const [znode = ''] = await ephemeralsIn(context.admin, context.root);
      await context.admin.setAcl(znode, PRIVATE);
    }),
};
