import { join } from 'node:path';
import type { LockKind } from '../../clients/conformance/protocol';
import { pause, until } from '../../cluster/until';
import { DATA, PERMITS, type Connection, type Operations } from './interfaces';
import type { Stage } from './stage';

export const WAIT_MS_MAX = 120_000;
const BATCH = 1_000;
/** The size of a result that does not depend on N. */
const FEW = 10;
const LOOK_UP_CPU_MS = 20;

/** One run of a case, at one size and through one interface. */
export interface Run extends Stage {
  readonly n: number;
  /** The parent of the N znodes that all interfaces share, if the case has `znodes`. */
  readonly tree: string;
  /** The zxid before `tree` was filled. */
  readonly zxid: number;
  /** A path for this run alone, which does not exist yet. */
  readonly own: string;
  readonly clientCpuMs: () => number;
  /** Opens another client of the same interface. */
  readonly open: () => Promise<Connection>;
  /** Registers a function to call after the run. */
  readonly defer: (close: () => unknown) => void;
  /** Adds the cost of `work` to the run. The unrelated writer is measured after the first call. */
  readonly measure: (units: number, work: () => Promise<unknown>) => Promise<void>;
  /** Measures repeated calls, each of which is one unit. */
  readonly repeat: (call: () => Promise<unknown>) => Promise<void>;
}

export interface Case {
  readonly name: string;
  /** The usual N. */
  readonly size: number;
  /** The case runs through each interface that has this operation. */
  readonly needs: keyof Operations;
  /** The unit of work, if the work is proportional to N. Otherwise, the unit is one call. */
  readonly per?: string;
  /** If true, `tree` has N children. The child `0` has a few children of its own. */
  readonly znodes?: boolean;
  readonly sizeMax?: number;
  /** If true, the N objects cost something while nothing happens, such as heartbeats. That cost is not the work's. */
  readonly hasUpkeep?: boolean;
  readonly run: (client: Operations, run: Run) => Promise<unknown>;
}

const times = <T>(count: number, start: (index: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, (_, index) => start(index)));

/** Creates `count` children. Their names are 0, 1 and so on, unless they are sequential znodes with a `prefix`. */
export async function fill({ fixture }: Stage, parent: string, count: number, prefix?: string): Promise<void> {
  const create = { type: 'create', data: DATA, parents: true, sequential: prefix !== undefined } as const;
  for (let from = 0; from < count; from += BATCH) {
    const length = Math.min(BATCH, count - from);
    await fixture.multi(Array.from({ length }, (_, index) => ({ ...create, path: `${parent}/${prefix ?? from + index}` })));
  }
}

/** Calls `start` N times, and resolves once that has created N znodes below `own`. A watch counts them, because polls would be measured. */
async function enqueue({ fixture, own, n }: Run, start: () => Promise<unknown>): Promise<{ finished: Promise<unknown> }> {
  let created = 0;
  const watch = await fixture.addWatch(own, () => created++, { recursive: true, types: ['created'] });
  const finished = times(n, start);
  await Promise.race([finished, until('all callers are queued', WAIT_MS_MAX, () => created >= n)]);
  await watch.remove();
  return { finished };
}

function waiters(name: string, kind: LockKind, blockers: readonly LockKind[] = [kind]): Case {
  const run: Case['run'] = async ({ hold }, run) => {
    const releases = await Promise.all(blockers.map((blocker) => hold(run.own, blocker)));
    let finished: Promise<unknown> | undefined;
    await run.measure(run.n, async () => ({ finished } = await enqueue(run, async () => (await hold(run.own, kind))())));
    await run.measure(0, () => Promise.all([...releases.map((release) => release()), finished]));
  };
  return { name: `N waiters of ${name}`, size: 20, needs: 'hold', per: 'waiter', run };
}

/** Local reads differ in cost by orders of magnitude, so their number rises until they are measurable. */
async function lookUps({ library }: Operations, run: Run, op: 'cache' | 'discover', fields: object): Promise<void> {
  const view = await library.open(op, { path: run.tree });
  const lookUp = async (count: number): Promise<number> => {
    const startMs = run.clientCpuMs();
    if ((await view.ask('lookUp', { ...fields, count })).found !== count) throw new Error('a lookup found nothing');
    return run.clientCpuMs() - startMs;
  };
  let count = 16;
  while ((await lookUp(count)) < LOOK_UP_CPU_MS) count *= 4;
  await run.measure(count, () => lookUp(count));
}

/** A case that handles each of N znodes once. */
function perZnode(name: string, size: number, needs: Case['needs'], work: Case['run']): Case {
  return { name, size, needs, per: 'znode', znodes: true, run: (client, run) => run.measure(run.n, () => work(client, run)) };
}

/** A case whose calls should not notice N znodes. */
function among(name: string, needs: Case['needs'], call: Case['run']): Case {
  return { name: `${name} among N znodes`, size: 1_000, needs, znodes: true, run: (client, run) => run.repeat(() => call(client, run)) };
}

export const CASES: readonly Case[] = [
  among('read', 'get', ({ get }, { tree }) => get(`${tree}/1`)),
  among('create and delete', 'create', ({ create, remove }, { tree }) => create(`${tree}/new`).then(() => remove(`${tree}/new`))),
  among('list 10 children', 'children', ({ children }, { tree }) => children(`${tree}/0`)),
  among('list the changes of a znode', 'changes', ({ changes }, { tree }) => changes(`${tree}/1`)),
  perZnode('list N children', 2_000, 'children', ({ children }, { tree }) => children(tree)),
  perZnode('read a subtree of N', 1_000, 'subtree', ({ subtree }, { tree }) => subtree(tree)),
  perZnode('load a cache of N', 1_000, 'library', ({ library }, { tree }) => library.open('cache', { path: tree })),
  perZnode('diff N znodes', 500, 'diff', ({ diff }, { tree, zxid }) => diff(tree, zxid)),
  perZnode('read N past znodes', 500, 'readAt', async ({ readAt }, { tree, fixture }) => readAt(tree, (await fixture.sync('/')).zxid)),
  perZnode('copy N znodes', 500, 'command', ({ command }, { tree, own }) => command('cp', '-r', tree, own)),
  perZnode('export and import N znodes', 300, 'command', async ({ command }, { tree, own, directory }) => {
    await command('export', tree, join(directory, own));
    await command('import', join(directory, own), own);
  }),
  {
    name: 'move and restore N znodes',
    size: 300,
    needs: 'command',
    per: 'znode',
    run: async ({ command }, run) => {
      await fill(run, `${run.own}/from`, run.n);
      const { zxid } = await run.fixture.sync('/');
      await run.measure(run.n, () => command('mv', `${run.own}/from`, `${run.own}/to`));
      await run.measure(0, () => command('restore', `${run.own}/from`, '--at', String(zxid)));
    },
  },
  {
    name: 'delete a subtree of N',
    size: 500,
    sizeMax: 999,
    needs: 'removeSubtree',
    per: 'znode',
    run: (client, run) => fill(run, run.own, run.n).then(() => run.measure(run.n, () => client.removeSubtree(run.own))),
  },
  {
    name: 'list 10 ephemerals among N znodes',
    size: 3_000,
    needs: 'ephemerals',
    znodes: true,
    run: async (client: Partial<Operations>, { tree, connect, defer, repeat }) => {
      const owner = await connect();
      defer(() => owner.close());
      // The command lists those of all sessions, and the call only its own.
      const create = client.createEphemeral ?? ((path: string) => owner.create(path, '', { ephemeral: true }));
      await times(FEW, (index) => create(`${tree}/ephemeral-${index}`));
      await repeat(async () => client.ephemerals?.(tree));
    },
  },
  {
    name: 'list N sessions',
    size: 20,
    needs: 'sessions',
    per: 'session',
    run: async ({ sessions }, { n, connect, defer, measure }) => {
      for (const client of await times(n, connect)) defer(() => client.close());
      await measure(n, () => sessions('/'));
    },
  },
  {
    name: 'an event among N watches on other paths',
    size: 300,
    needs: 'watch',
    hasUpkeep: true,
    znodes: true,
    run: async ({ watch, idleWatch = watch }, { n, tree, own, fixture, measure }) => {
      await fixture.create(own, '');
      await times(n, (index) => idleWatch(`${tree}/${index}`));
      const events = await watch(own);
      await measure(FEW, () => publish(fixture, own, events));
    },
  },
  {
    name: 'N watches on one path',
    size: 60,
    needs: 'watch',
    per: 'event',
    run: async ({ watch }, { n, own, fixture, measure }) => {
      await fixture.create(own, '');
      const watches = await times(n, () => watch(own));
      await measure(n * FEW, () => publish(fixture, own, () => Math.min(...watches.map((events) => events()))));
    },
  },
  {
    name: 'update a cache of N',
    size: 1_000,
    needs: 'library',
    znodes: true,
    run: async ({ library }, { tree, fixture, measure }) => {
      const cache = await library.open('cache', { path: tree });
      await measure(FEW, () => publish(fixture, `${tree}/1`, () => cache.received('cacheChange').length));
    },
  },
  {
    name: 'read a cache of N',
    size: 1_000,
    needs: 'library',
    znodes: true,
    run: (c, run) => lookUps(c, run, 'cache', { path: `${run.tree}/0` }),
  },
  { name: 'choose one of N instances', size: 100, needs: 'library', znodes: true, run: (c, run) => lookUps(c, run, 'discover', {}) },
  {
    name: 'register and discover N instances',
    size: 50,
    needs: 'register',
    per: 'instance',
    run: async (client: Pick<Operations, 'register'> & Partial<Operations>, { n, own, measure }) => {
      await client.library?.open('discover', { path: own });
      await measure(n, () => times(n, () => client.register(own)));
    },
  },
  waiters('a lock', 'exclusive'),
  waiters('a read lock', 'read', ['write']),
  waiters('a semaphore', 'semaphore', Array<LockKind>(PERMITS).fill('semaphore')),
  waiters('an election', 'leader'),
  {
    name: 'N waiters of a barrier',
    size: 30,
    needs: 'library',
    per: 'waiter',
    run: async ({ library }, { n, own: path, measure }) => {
      await library.call('barrierCreate', { path });
      let finished: Promise<unknown> | undefined;
      // These waiters leave no trace in the tree. One that starts late passes at once, and only costs less.
      await measure(n, () => Promise.race([(finished = times(n, () => library.call('barrierWait', { path }))), pause(100 + n)]));
      await measure(0, () => Promise.all([library.call('barrierRemove', { path }), finished]));
    },
  },
  {
    name: 'N members of a double barrier',
    size: 20,
    needs: 'enterBarrier',
    per: 'member',
    run: ({ enterBarrier }, { n, own, measure }) => measure(n, () => times(n, async () => (await enterBarrier(own, n))())),
  },
  {
    name: 'N contenders of a counter',
    size: 5,
    needs: 'counterAdd',
    per: 'addition',
    run: async (_, { n, own, open, measure }) => {
      const add = async ({ counterAdd }: Connection): Promise<void> => {
        for (let round = 0; round < FEW; round++) await counterAdd?.(own);
      };
      const clients = await times(n, open);
      await measure(n * FEW, () => Promise.all(clients.map(add)));
    },
  },
  {
    name: 'put and take among N queued items',
    size: 500,
    needs: 'takeItem',
    run: async ({ putItem, takeItem }, run) => {
      await fill(run, `${run.own}/entries`, run.n, 'entry-100-');
      await run.repeat(() => putItem(run.own).then(async () => (await takeItem(run.own))()));
    },
  },
  {
    name: 'N waiting workers of a queue',
    size: 20,
    needs: 'takeItem',
    per: 'item',
    run: async ({ putItem, takeItem }, run) => {
      let finished: Promise<unknown> | undefined;
      await run.measure(run.n, () =>
        Promise.race([(finished = times(run.n, async () => (await takeItem(run.own))())), pause(100 + 2 * run.n)]),
      );
      await run.measure(0, async () => {
        for (let item = 0; item < run.n; item++) await putItem(run.own);
        await finished;
      });
    },
  },
];

/** Changes a znode a few times, each time after `received` has counted the previous change. */
async function publish(fixture: Stage['fixture'], path: string, received: () => number): Promise<void> {
  const before = received();
  for (let change = 1; change <= FEW; change++) {
    await fixture.setData(path, DATA);
    await until('the change is reported', WAIT_MS_MAX, () => received() >= before + change);
  }
}
