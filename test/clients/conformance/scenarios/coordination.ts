import { pause } from '../../../cluster/until';
import { childCount, eventually, failure, type Scenarios } from '../scenario';

/** How long a request is observed in order to conclude that it waits. */
const WAITING_MS = 300;

export const coordinationScenarios: Scenarios = {
  'a queue delivers items by priority and delay, and again after a failure': async ({ client, connect, root: path }) => {
    await client.call('queuePut', { path, data: 'delayed', priority: 0, delayMs: 600_000 });
    await client.call('queuePut', { path, data: 'second' });
    await client.call('queuePut', { path, data: 'first', priority: 1 });
    const worker = await connect();
    const first = await worker.open('queueTake', { path });
    const second = await client.open('queueTake', { path });
    expect([first.result, second.result]).toMatchObject([
      { data: 'first', attempt: 1 },
      { data: 'second', attempt: 1 },
    ]);
    await second.ask('release');
    await first.ask('reject');
    expect((await worker.open('queueTake', { path })).result).toMatchObject({ data: 'first', attempt: 2 });
    await worker.call('close', {});
    const last = await client.open('queueTake', { path });
    expect(last.result).toMatchObject({ data: 'first', attempt: 2 });
    await last.ask('release');
    await failure(client.open('queueTake', { path, timeoutMs: WAITING_MS }), 'TIMEOUT');
    const waiting = client.open('queueTake', { path });
    await client.call('queuePut', { path, data: 'due', delayMs: 100 });
    expect((await waiting).result.data).toBe('due');
    await (await waiting).ask('release');
  },

  'a barrier blocks its waiters until it is removed': async ({ client, driver, root }) => {
    const path = `${root}/a/barrier`;
    await client.call('barrierWait', { path });
    await client.call('barrierCreate', { path });
    await client.call('barrierCreate', { path });
    const waiting = client.call('barrierWait', { path });
    await failure(client.call('barrierWait', { path, timeoutMs: WAITING_MS }), 'TIMEOUT');
    expect(driver.isPending(waiting)).toBe(true);
    await client.call('barrierRemove', { path });
    await waiting;
  },

  'a double barrier starts a complete group, and ends after its members have left or crashed': async (context) => {
    const { client, connect, driver, root: path } = context;
    const other = await connect();
    await failure(other.open('doubleBarrier', { path, count: 2, timeoutMs: WAITING_MS }), 'TIMEOUT');
    await eventually(() => childCount(context.admin, path), 0);
    const first = client.open('doubleBarrier', { path, count: 2 });
    await pause(WAITING_MS);
    expect(driver.isPending(first)).toBe(true);
    await other.open('doubleBarrier', { path, count: 2 });
    const leaving = (await first).ask('release');
    await pause(WAITING_MS);
    expect(driver.isPending(leaving)).toBe(true);
    await other.call('close', {});
    await leaving;
  },

  'a leader campaigns again after a loss, and an observer follows it': async ({ admin, client, root: path }) => {
    const observer = await client.open('observeLeader', { path });
    const observed = (): unknown => observer.received('leader').at(-1)?.leader;
    await eventually(observed, null);
    const campaign = await client.open('lead', { path, data: 'host-a' });
    const [first] = await campaign.awaitEvents('leading');
    await eventually(observed, { data: 'host-a', token: first?.token });
    await admin.sync();
    await admin.delete(`${path}/${(await admin.getChildren(path)).children.join()}`);
    const [, second] = await campaign.awaitEvents('leading', 2);
    expect(campaign.received('lost')).toHaveLength(1);
    expect(second?.token).toBeGreaterThan(first?.token ?? Infinity);
    await eventually(observed, { data: 'host-a', token: second?.token });
    await campaign.ask('stop');
    await eventually(observed, null);
    await observer.ask('stop');
  },

  'the leader is the first candidate of any naming, and never another child': async ({ admin, client, root: path }) => {
    await client.call('create', { path: `${path}/a-note`, data: 'not a candidate' });
    const first = await client.open('lock', { path, kind: 'leader', naming: 'kazoo', data: 'first' });
    const next = client.open('lock', { path, kind: 'leader', data: 'next' });
    await eventually(() => childCount(admin, path), 3);
    const observer = await client.open('observeLeader', { path });
    const leaders = async (): Promise<unknown> => [
      (await client.call('leader', { path })).leader?.data,
      observer.received('leader').at(-1)?.leader?.data,
    ];
    await eventually(leaders, ['first', 'first']);
    await first.ask('release');
    await eventually(leaders, ['next', 'next']);
    await (await next).ask('release');
    await eventually(leaders, [undefined, undefined]);
    await observer.ask('stop');
  },

  'all clients share a double barrier': async ({ admin, client, names, sharedRoot: path }) => {
    await client.call('put', { path: `${path}/barrier`, data: '' });
    const member = await client.open('doubleBarrier', { path: `${path}/barrier`, count: names.length });
    await member.ask('release');
    expect(await childCount(admin, `${path}/barrier`)).toBe(0);
  },

  'all clients share a queue': async ({ client, driver, names, together, sharedRoot }) => {
    const path = `${sharedRoot}/queue`;
    // The clients take turns in the opposite order of the priorities, so each receives an item that another client has put.
    const turn = names.indexOf(driver.name);
    await client.call('queuePut', { path, data: driver.name, priority: names.length - turn });
    await together();
    for (const name of names) {
      if (name === driver.name) {
        const item = await client.open('queueTake', { path });
        expect(item.result).toMatchObject({ data: names.at(-1 - turn), attempt: 1 });
        await item.ask('release');
      }
      await together();
    }
  },
};
