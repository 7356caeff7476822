import { pause } from '../../../cluster/until';
import type { Client, Pending } from '../driver';
import { SETTLING_MS } from '../healing/stage';
import {
  AT_ONCE_MS,
  PRIVATE,
  SHORT_SESSION_MS,
  childCount,
  ephemeralsIn,
  eventually,
  failure,
  type ScenarioContext,
  type Scenarios,
} from '../scenario';

const GAVE_UP = ['TIMEOUT', 'OPERATIONTIMEOUT', 'CONNECTIONLOSS', 'OUTCOMEUNKNOWN'];
/** No lock node expires during a scenario in a session of this length. */
const LONG_SESSION_MS = 40_000;

/** Begins one wait of each kind, and returns once the waits that have a znode have created it. */
async function beginWaits({ admin, root }: ScenarioContext, client: Client): Promise<Pending<unknown>[]> {
  const waits = [
    client.call('barrierWait', { path: `${root}/barrier` }),
    client.open('lock', { path: `${root}/lock`, kind: 'leader' }),
    client.open('queueTake', { path: `${root}/queue` }),
    client.open('doubleBarrier', { path: `${root}/group`, count: 2 }),
  ];
  await eventually(async () => (await ephemeralsIn(admin, root)).length, waits.length);
  return waits;
}

export const waitScenarios: Scenarios = {
  'a wait of 0 ms takes a free lock, and leaves no lock node behind a holder': async ({ admin, connect, root: path }) => {
    const [holder, client] = [await connect(), await connect()];
    await holder.open('lock', { path, waitMs: 0 });
    await failure(client.open('lock', { path, waitMs: 0 }), 'TIMEOUT');
    await eventually(() => childCount(admin, path), 1, AT_ONCE_MS);
  },

  'a cancellation or a close ends every kind of wait, and leaves no znode': async (context) => {
    const { admin, connect, driver, root } = context;
    const [holder, client] = [await connect(), await connect({ sessionTimeoutMs: LONG_SESSION_MS })];
    await holder.call('barrierCreate', { path: `${root}/barrier` });
    const { znode } = (await holder.open('lock', { path: `${root}/lock`, kind: 'leader' })).result;
    if (driver.name !== 'python') {
      for (const wait of await beginWaits(context, client)) {
        await driver.request('cancel', { request: wait.id });
        await failure(wait, 'CANCELLED');
      }
      await eventually(() => ephemeralsIn(admin, root), [znode], AT_ONCE_MS);
    }
    const waits = await beginWaits(context, client);
    await client.call('close', {});
    for (const wait of waits) await failure(wait, 'CLOSED');
    expect(await ephemeralsIn(admin, root)).toEqual([znode]);
  },

  'a new recipe fails at once while the cluster refuses it': async ({ admin, connect, root: path }) => {
    await admin.setAcl(path, PRIVATE);
    const client = await connect();
    await client.call('sync', { path: '/' });
    const requests = {
      cache: client.open('cache', { path }),
      discover: client.open('discover', { path }),
      register: client.open('register', { path, data: '' }),
      campaign: client.open('lock', { path, kind: 'leader' }),
      leader: client.call('leader', { path }),
      observeLeader: client.open('observeLeader', { path }),
      queuePut: client.call('queuePut', { path, data: '' }),
      queueTake: client.open('queueTake', { path }),
      doubleBarrier: client.open('doubleBarrier', { path, count: 1 }),
    };
    const outcomes = Object.entries(requests).map(([name, request]) =>
      failure(request, 'NOAUTH').then(
        () => [],
        (error: unknown) => [`${name}: ${String(error)}`],
      ),
    );
    expect((await Promise.all(outcomes)).flat()).toEqual([]);
  },

  'P12: a waiter whose lock node is deleted joins the queue again': async ({ admin, connect, driver, root: path }) => {
    const [holder, client] = [await connect(), await connect()];
    const held = await holder.open('lock', { path });
    const waiting = client.open('lock', { path });
    await eventually(() => childCount(admin, path), 2);
    const [, deleted = ''] = await ephemeralsIn(admin, path);
    await admin.delete(deleted);
    // A client may notice the deletion only when its turn comes.
    expect(driver.isPending(waiting)).toBe(true);
    await held.ask('release');
    const lock = await waiting;
    expect(await ephemeralsIn(admin, path)).toEqual([lock.result.znode]);
    expect(await lock.ask('held')).toMatchObject({ held: true });
  },

  'a waiter that gives up leaves no lock node, although its request or the response was lost': async (context) => {
    const { admin, connect, network, root } = context;
    const proxies = await network();
    const client = await connect({ endpoints: proxies.endpoints, sessionTimeoutMs: LONG_SESSION_MS });
    const [unanswered, delayed] = [`${root}/unanswered`, `${root}/delayed`];
    const giveUp = (path: string): Promise<void> =>
      client.open('lock', { path, timeoutMs: 300 }).then(
        // A client may find another connection in time.
        async (lock) => {
          await lock.ask('release');
        },
        (error: unknown) => expect(error).toMatchObject({ report: { name: expect.stringMatching(GAVE_UP.join('|')) as unknown } }),
      );
    await client.open('lock', { path: `${root}/other` });
    void proxies.loseResponseTo(unanswered);
    await giveUp(unanswered);
    await (await client.open('lock', { path: unanswered })).ask('release');
    const deliver = proxies.delayRequest(delayed);
    await giveUp(delayed);
    await (await client.open('lock', { path: delayed })).ask('release');
    await deliver();
    await eventually(async () => [await childCount(admin, unanswered), await childCount(admin, delayed)], [0, 0], AT_ONCE_MS);
  },

  'a waiter keeps its place, and a release and a watch continue, through an outage beyond the retry timeout': async (context) => {
    const { admin, connect, network, root } = context;
    const [path, released] = [`${root}/lock`, `${root}/released`];
    const proxies = await network();
    const other = await connect();
    const client = await connect({ endpoints: proxies.endpoints, sessionTimeoutMs: LONG_SESSION_MS, retryTimeoutMs: SHORT_SESSION_MS });
    const watch = await client.open('watch', { path: `${root}/config` });
    const [held, own] = [await other.open('lock', { path }), await client.open('lock', { path: released })];
    const waiting = client.open('lock', { path });
    await eventually(() => childCount(admin, path), 2);
    const [, znode] = await ephemeralsIn(admin, path);
    // A wait is established once the client has received its position, which no driver reports.
    await pause(SETTLING_MS);
    proxies.partition();
    const releasing = own.ask('release');
    // The TypeScript client has no retry timeout.
    const limit = context.driver.name === 'typescript' && { timeoutMs: SHORT_SESSION_MS };
    await expect(client.call('getData', { path, ...limit })).rejects.toThrow(new RegExp(GAVE_UP.join('|')));
    await Promise.all([held.ask('release'), admin.create(`${root}/config`, 'new'), releasing]);
    proxies.heal();
    expect((await waiting).result.znode).toBe(znode);
    expect(await watch.awaitEvents('change')).toMatchObject([{ data: 'new' }]);
    await eventually(() => childCount(admin, released), 0);
  },
};
