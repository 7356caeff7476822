import { until } from '../../../cluster/until';
import { Driver, type Client, type Lock } from '../driver';
import type { DriverProgram } from '../driver-programs';
import { childCount } from '../scenario';
import { blockLock, healed, leadsWithOnlyChild, newValue, replaceOnlyChild, type Check, type Service } from './service';
import { HEALING_MS, SESSION_TIMEOUT_MS, type Account, type Stage } from './stage';

/** A request waits through a whole disruption. */
const PENDING_MS_MAX = 10 * HEALING_MS;

interface Opening {
  readonly stage: Stage;
  /** The client that most objects share. */
  readonly client: Client;
  /** Connects a further client, whose recovery no other object can cause. */
  readonly connect: () => Promise<Client>;
  /** A znode that belongs to this object. */
  readonly path: string;
}

type Opener = (opening: Opening) => Promise<Check>;

/** Rejects if the request fails, or has no response in time. */
async function answered<T>(request: Promise<T>): Promise<T> {
  let isSettled = false;
  const settle = (): void => void (isSettled = true);
  request.then(settle, settle);
  await until('the waiting call returns', HEALING_MS, () => isSettled);
  return request;
}

/** Returns a check that finishes one wait, and then begins the next. */
async function repeatedWait(begin: () => Promise<() => Promise<void>>): Promise<Check> {
  let finish = await begin();
  return async () => {
    await finish();
    finish = await begin();
  };
}

/** Each entry opens an object, and returns its check. */
export const libraryObjects: Readonly<Record<string, Opener>> = {
  'the client': async ({ connect, path }) => {
    const client = await connect();
    return async () => {
      const data = newValue();
      await until('a write succeeds', HEALING_MS, () => client.call('put', { path, data }));
      await healed(() => client.call('getData', { path }), expect.objectContaining({ data }));
    };
  },

  'a state listener': async ({ connect, path }) => {
    const client = await connect();
    await client.call('sync', { path });
    let seen = 0;
    return async ({ endsSessions }) => {
      const states = (): string[] => client.received('state').map(({ state }) => state);
      const lastState = (): string | undefined => (endsSessions ? states().slice(seen) : ['CONNECTED', ...states()]).at(-1);
      await healed(lastState, 'CONNECTED');
      // A client can report CONNECTED briefly before its login is rejected, so the report must still hold once calls succeed.
      await until('a read succeeds', HEALING_MS, () => client.call('exists', { path }));
      await healed(lastState, 'CONNECTED');
      seen = states().length;
    };
  },

  'a watch': async ({ stage, client, path }) => {
    const watch = await client.open('watch', { path, resume: true });
    const written: string[] = [];
    return async () => {
      written.push(newValue());
      await stage.admin.setData(path, written.at(-1) ?? '');
      await healed(() => watch.received('change').map(({ data }) => data), written);
      expect(watch.received('failed').filter(({ error }) => error.name !== 'NOAUTH')).toEqual([]);
    };
  },

  'a cache': async ({ stage, client, path }) => {
    await stage.admin.create(`${path}/setting`, 'initial');
    const cache = await client.open('cache', { path });
    let seen = 0;
    return async () => {
      const data = newValue();
      await stage.admin.setData(`${path}/setting`, data);
      await healed(() => cache.ask('cached'), { nodes: { [path]: '', [`${path}/setting`]: btoa(data) } });
      const changes = cache.received('cacheChange').slice(seen);
      seen += changes.length;
      // Configuration must not appear deleted.
      expect(changes.filter((change) => change.data === null)).toEqual([]);
    };
  },

  'a registration': async ({ stage, client, path }) => {
    await client.open('register', { path, data: 'address' });
    return async () => {
      await replaceOnlyChild(stage, path);
    };
  },

  discovery: async ({ stage, client, path }) => {
    let instance = await stage.admin.create(`${path}/instance-`, 'first', { sequential: true });
    const discovery = await client.open('discover', { path });
    return async () => {
      const data = newValue();
      await stage.admin.delete(instance.path);
      instance = await stage.admin.create(`${path}/instance-`, data, { sequential: true });
      await healed(() => discovery.ask('instances'), { instances: [btoa(data)] });
    };
  },

  'an election': async ({ stage, client, path }) => {
    const election = await client.open('lead', { path, data: 'candidate' });
    await election.awaitEvents('leading');
    return async () => {
      await replaceOnlyChild(stage, path);
      await leadsWithOnlyChild(stage, path, () => election.received('leading').at(-1)?.token);
      // The term may end just after it was seen, if the disruption still ends its session. The candidate must then lead again.
      await healed(() => election.received('leading').length - election.received('lost').length, 1);
    };
  },

  'a leader observer': async ({ stage, client, path }) => {
    let node = await stage.admin.create(`${path}/_c_operator-latch-`, 'first', { sequential: true });
    const observer = await client.open('observeLeader', { path });
    return async () => {
      const data = newValue();
      await stage.admin.delete(node.path);
      node = await stage.admin.create(`${path}/_c_operator-latch-`, data, { sequential: true });
      await healed(() => observer.received('leader').at(-1)?.leader?.data, data);
    };
  },

  'a lock, which stays lost': async ({ client, path }) => {
    const acquire = (): Promise<Lock> => until('the lock is acquired', HEALING_MS, () => client.open('lock', { path }));
    let lock = await acquire();
    return async ({ endsSessions }) => {
      if (endsSessions) await lock.awaitEvents('lost');
      if (lock.received('lost').length > 0) expect(await lock.ask('held')).toMatchObject({ held: false });
      await lock.ask('release').catch((error: unknown) => expect(error).toMatchObject({ report: { name: 'LOCKLOST' } }));
      lock = await acquire();
    };
  },

  'a lock waiter': ({ stage, client, path }) =>
    repeatedWait(async () => {
      const unblock = await blockLock(stage, path);
      const waiting = client.open('lock', { path });
      await healed(() => childCount(stage.admin, path), 2);
      return async () => {
        await Promise.race([
          waiting.then(async () =>
            expect((await stage.admin.getChildren(path, { consistency: 'linearizable' })).children).not.toContainEqual(
              expect.stringContaining('_c_operator'),
            ),
          ),
          unblock(),
        ]);
        await (await answered(waiting)).ask('release');
      };
    }),

  'a queue worker': ({ stage, client, path }) =>
    repeatedWait(async () => {
      await healed(() => childCount(stage.admin, `${path}/line`), 0);
      const taking = client.open('queueTake', { path });
      await healed(() => childCount(stage.admin, `${path}/line`), 1);
      return async () => {
        const data = newValue();
        await stage.admin.create(`${path}/entries/entry-100-`, data, { sequential: true, parents: true });
        const item = await answered(taking);
        expect(item.result).toMatchObject({ data });
        await item.ask('release');
      };
    }),

  'a barrier': ({ stage, client, path }) =>
    repeatedWait(async () => {
      await stage.admin.create(`${path}/barrier`, null);
      const waiting = client.call('barrierWait', { path: `${path}/barrier` });
      return async () => {
        if (!client.driver.isPending(waiting)) throw new Error(`the wait has ended early: ${await waiting.then(() => 'success', String)}`);
        await stage.admin.delete(`${path}/barrier`);
        await answered(waiting);
      };
    }),
};

/** Starts a driver, and opens every object in it. */
export async function startLibraryService(stage: Stage, program: DriverProgram, { environment }: Account, root: string): Promise<Service> {
  const driver = new Driver({ ...program, env: { ...program.env, ...environment } }, [], PENDING_MS_MAX);
  const connect = (): Promise<Client> => driver.connect({ endpoints: [], states: true, sessionTimeoutMs: SESSION_TIMEOUT_MS });
  const client = await connect();
  const opened = Object.entries(libraryObjects).map(async ([name, open], index) => {
    const path = `${root}/${index}`;
    await client.call('create', { path, data: '', parents: true });
    await stage.admin.sync();
    return [name, await open({ stage, client, connect, path })] as const;
  });
  const checks = Object.fromEntries(await Promise.all(opened));
  return { pids: [driver.pid], checks, end: async () => expect(await driver.end()).toBe(0) };
}
