import { TreeDriver } from '@grove/tree/testing/tree-driver';
import { Tree } from '@grove/tree';
import { ErrorCode, Right, encodeUtf8, type Acl, type Difference, type Operation, type PastZnode, type RestoreRequest } from '@grove/wire';
import { Cluster, type Answer, type Request } from './cluster';
import { counterOf } from './counters';
import { restoreHistory, type Diff } from './restore-history';

const SUPERUSER = ['super:test'];
const ANN = ['x509:CN=ann', 'ip:10.0.0.1'];
const world = (rights: number): Acl => ({ rights, identity: { scheme: 'world', id: 'anyone' } });
const BOB: Acl = { rights: Right.all, identity: { scheme: 'digest', id: 'bob:c2VjcmV0' } };
const same = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** A real tree, with a copy of its znodes at each marked zxid in place of the history. */
class World {
  readonly driver = new TreeDriver(new Tree({ maxDataBytes: 1000, maxMultiParts: 1000, historyMaxBytes: 1 << 20 }));
  readonly executed: Request[] = [];
  beforeWrite: (operation: Operation) => void = () => undefined;
  private readonly states = new Map<number, Map<string, PastZnode>>();

  constructor(private readonly caller = ANN) {
    this.driver.raiseFeatureLevel(7);
  }

  expectSuccess(operation: Operation): void {
    expect(this.driver.write(operation, { caller: SUPERUSER }).code).toBe(ErrorCode.OK);
  }

  create(path: string, data = '', more: object = {}): void {
    this.expectSuccess({ type: 'create', path, data: encodeUtf8(data), kind: 'persistent', sequential: false, ...more });
  }

  set(path: string, data: string): void {
    this.expectSuccess({ type: 'setData', path, data: encodeUtf8(data), version: null });
  }

  deleteAll(path: string): void {
    this.expectSuccess({ type: 'delete', path, version: null, subtree: true });
  }

  mark(): number {
    const znodes = new Map<string, PastZnode>();
    const read = (operation: Operation) => this.driver.read(operation, { sessionId: 0, identities: SUPERUSER }).result;
    const visit = (path: string): void => {
      const value = read({ type: 'getData', path, watch: false });
      const data = this.driver.tree.currentValue(path)?.data ?? new Uint8Array(0);
      const acl = read({ type: 'getAcl', path });
      const children = read({ type: 'getChildren', path, watch: false });
      if (value?.type !== 'getData' || acl?.type !== 'getAcl' || children?.type !== 'getChildren') return;
      znodes.set(path, { path, data, noData: value.noData === true, stat: value.stat, acl: acl.acl });
      for (const name of [...children.children].reverse()) visit(`${path}/${name}`);
    };
    visit('/app');
    this.states.set(this.driver.tree.appliedZxid, znodes);
    return this.driver.tree.appliedZxid;
  }

  /** Returns what a restore must reproduce, in creation order. */
  content(zxid = this.mark()): unknown[] {
    return [...(this.states.get(zxid)?.values() ?? [])].map(({ stat, ...otherFields }) => ({
      ...otherFields,
      ...(stat && { kind: stat.kind, ttlMs: stat.ttlMs }),
    }));
  }

  counter(path: string, zxid = this.mark()): number {
    return counterOf(this.states.get(zxid)?.get(path)?.stat ?? { cversion: 0, numChildren: 0 });
  }

  start(zxid: number, options: Partial<RestoreRequest> = {}) {
    const now = this.mark();
    const { states } = this;
    const diff: Diff = async function* ({ from, to }) {
      const first = from !== null && 'zxid' in from ? from.zxid : 0;
      const [past, present] = [
        states.get(first) ?? new Map<string, PastZnode>(),
        states.get(to !== null && 'zxid' in to ? to.zxid : now) ?? new Map<string, PastZnode>(),
      ];
      const differences = [...new Set([...past.keys(), ...present.keys()])].flatMap((path): Difference[] => {
        const [before, after] = [past.get(path) ?? null, present.get(path) ?? null];
        const both = before !== null && after !== null;
        const dataDiffers = both && !same([before.data, before.noData], [after.data, after.noData]);
        const aclDiffers = both && !same(before.acl, after.acl);
        const differs = !both || dataDiffers || aclDiffers || before.stat?.czxid !== after.stat?.czxid;
        return differs ? [{ path, before, after, dataDiffers, aclDiffers }] : [];
      });
      const range = { first: { zxid: first, timeMs: 0 }, last: { zxid: now, timeMs: 0 } };
      do yield await Promise.resolve({ range, differences: differences.splice(0, 500) });
      while (differences.length > 0);
    };
    const cluster = new Cluster({
      limits: { maxDataBytes: 1000, maxFrameBytes: 1 << 22, maxMultiParts: 1000 },
      concurrency: 64,
      throttledMsMax: 0,
      sleep: () => Promise.resolve(),
      execute: (operation) => {
        this.executed.push(operation);
        this.beforeWrite(operation);
        const response =
          operation.type === 'whoAmI' || operation.type === 'exists'
            ? this.driver.read(operation, { sessionId: 0, identities: this.caller })
            : this.driver.write(operation, { caller: this.caller }).answer;
        return Promise.resolve({ retryAfterMs: 0, ...response } as Answer);
      },
    });
    const defaults = { path: '/app', dryRun: false, overwrite: false, deleteNewer: false, previewedZxid: 0, withoutDescendants: false };
    return restoreHistory(cluster, diff, { ...defaults, at: { zxid }, ...options });
  }

  async restore(zxid: number, options: Partial<RestoreRequest> = {}): Promise<string[]> {
    const steps: string[] = [];
    for await (const response of this.start(zxid, options)) steps.push(...response.steps.map(({ action, path }) => `${action} ${path}`));
    return steps.sort();
  }
}

test.each([
  ['an authenticated caller', ANN],
  ['an anonymous caller', ['ip:10.0.0.1']],
  ['a superuser', SUPERUSER],
])('%s restores data, kinds, ACLs, sibling order and sequence counters', async (_, caller) => {
  const w = new World(caller);
  w.create('/app', 'root', { acl: [world(Right.read), BOB] });
  w.create('/app/null', '', { noData: true });
  w.create('/app/ttl', 't', { kind: 'ttl', ttlMs: 60_000 });
  w.create('/app/drained', '', { acl: [world(Right.read)] });
  w.expectSuccess({ type: 'advanceSequence', path: '/app/drained', next: 70 });
  w.create('/app/queue', '', { kind: 'container' });
  w.expectSuccess({ type: 'advanceSequence', path: '/app/queue', next: 5_000_000 });
  for (let n = 0; n < 1_200; n += 1) w.create('/app/queue/job-', `job ${n}`, { sequential: true });
  const zxid = w.mark();
  w.deleteAll('/app');
  const preview = await w.restore(zxid, { dryRun: true });
  expect(w.executed).toEqual([]);
  expect(await w.restore(zxid)).toEqual(preview);
  expect(preview).toHaveLength(1_205);
  expect(w.content()).toEqual(w.content(zxid));
  expect([w.counter('/app/drained'), w.counter('/app/queue')]).toEqual([70, 5_001_200]);
  expect(w.executed.length).toBeLessThan(25);
});

test('a temporary ACL has no digest entry, and lets a cancelled restore be continued', async () => {
  const w = new World();
  w.create('/app', '', { acl: [world(Right.read), BOB] });
  for (let n = 0; n < 600; n += 1) w.create(`/app/${n}`);
  const zxid = w.mark();
  w.deleteAll('/app');
  const running = w.start(zxid);
  await running.next();
  expect(JSON.stringify(w.content()[0])).not.toContain('bob');
  await running.return(undefined);
  expect(await w.restore(zxid)).toHaveLength(102);
  expect(w.content()).toEqual(w.content(zxid));
});

describe('znodes that have changed in the meantime', () => {
  function changed(): [World, number] {
    const w = new World();
    for (const path of ['/app', '/app/edited', '/app/acl', '/app/gone']) w.create(path, 'old');
    const zxid = w.mark();
    w.set('/app/edited', 'new');
    w.expectSuccess({ type: 'setAcl', path: '/app/acl', acl: [world(Right.read | Right.admin)], aversion: null });
    w.deleteAll('/app/gone');
    w.create('/app/new/child', '', { parents: true });
    return [w, zxid];
  }

  test('are reported and kept by default', async () => {
    const [w, zxid] = changed();
    const kept = ['keepChanged /app/acl', 'keepChanged /app/edited', 'keepNewer /app/new', 'keepNewer /app/new/child'];
    expect(await w.restore(zxid)).toEqual(['create /app/gone', ...kept]);
    expect(await w.restore(zxid)).toEqual(kept);
  });

  test('are overwritten and deleted on request', async () => {
    const [w, zxid] = changed();
    const steps = ['create /app/gone', 'delete /app/new', 'delete /app/new/child', 'overwrite /app/acl', 'overwrite /app/edited'];
    expect(await w.restore(zxid, { overwrite: true, deleteNewer: true })).toEqual(steps);
    expect(w.content().slice(1)).toEqual(w.content(zxid).slice(1));
  });

  test('are conflicts if they change again after the preview', async () => {
    const [w, zxid] = changed();
    const previewedZxid = w.mark();
    w.expectSuccess({ type: 'setAcl', path: '/app/acl', acl: [world(Right.all), BOB], aversion: null });
    w.set('/app/new/child', 'in use');
    expect(await w.restore(zxid, { overwrite: true, deleteNewer: true, previewedZxid })).toEqual([
      'conflict /app/acl',
      'conflict /app/new/child',
      'create /app/gone',
      'keepNewer /app/new',
      'overwrite /app/edited',
    ]);
  });

  test('are conflicts if they change during the restore', async () => {
    const [w, zxid] = changed();
    w.beforeWrite = () => {
      w.beforeWrite = () => undefined;
      w.deleteAll('/app/edited');
      w.create('/app/edited', 'theirs');
      w.set('/app/edited', 'theirs');
      w.create('/app/gone', 'theirs');
      w.create('/app/new/child/more');
    };
    expect(await w.restore(zxid, { overwrite: true, deleteNewer: true })).toEqual([
      'conflict /app/edited',
      'conflict /app/gone',
      'conflict /app/new',
      'conflict /app/new/child',
      'overwrite /app/acl',
    ]);
    expect(w.driver.tree.currentValue('/app/edited')?.data).toEqual(encodeUtf8('theirs'));
  });
});

test('a parent that a client has recreated gets a counter that reuses no number', async () => {
  const w = new World();
  w.create('/app');
  w.expectSuccess({ type: 'advanceSequence', path: '/app', next: 40 });
  const zxid = w.mark();
  w.deleteAll('/app');
  w.create('/app');
  expect(await w.restore(zxid)).toEqual(['create /app']);
  expect(w.counter('/app')).toBe(40);
});

test('a queue item that is consumed after the preview is not recreated', async () => {
  const w = new World();
  for (const path of ['/app', '/app/lost', '/app/consumed']) w.create(path);
  const zxid = w.mark();
  w.deleteAll('/app/lost');
  const previewedZxid = w.mark();
  w.deleteAll('/app/consumed');
  expect(await w.restore(zxid, { previewedZxid })).toEqual(['conflict /app/consumed', 'create /app/lost']);
});

test('ephemeral znodes are neither recreated nor deleted, and keep their ancestors', async () => {
  const w = new World();
  const sessionId = w.driver.open();
  w.driver.create('/app/holder', { kind: 'ephemeral', parents: true }, { sessionId });
  const zxid = w.mark();
  w.deleteAll('/app/holder');
  w.driver.create('/app/new/holder', { kind: 'ephemeral', parents: true }, { sessionId });
  const steps = ['keepNewer /app/new', 'skipEphemeral /app/holder', 'skipEphemeral /app/new/holder'];
  expect(await w.restore(zxid, { deleteNewer: true })).toEqual(steps);
});

test('a znode that cannot be created fails with its descendants, and the others are restored', async () => {
  const w = new World();
  w.create('/app/closed/a/b', '', { parents: true });
  w.create('/app/open/a', '', { parents: true });
  w.expectSuccess({ type: 'setAcl', path: '/app/closed', acl: [world(Right.read)], aversion: null });
  const zxid = w.mark();
  w.deleteAll('/app/closed/a');
  w.deleteAll('/app/open/a');
  expect(await w.restore(zxid)).toEqual(['create /app/open/a', 'failed /app/closed/a', 'failed /app/closed/a/b']);
});

test.each([[{ path: '/zookeeper/access' }], [{ at: null }]])('%j is refused', async (options) => {
  await expect(new World().restore(1, options)).rejects.toMatchObject({ code: ErrorCode.BADARGUMENTS });
});

test('fails before any response if the path exists neither at the moment nor now', async () => {
  const world = new World();
  const zxid = world.mark();
  for (const dryRun of [true, false]) await expect(world.start(zxid, { dryRun }).next()).rejects.toMatchObject({ code: ErrorCode.NONODE });
  world.create('/app');
  expect(await world.restore(world.mark())).toEqual([]);
});

test('succeeds if it is repeated after it has deleted its root', async () => {
  const world = new World();
  const zxid = world.mark();
  world.create('/app');
  const options = { deleteNewer: true, previewedZxid: world.mark() };
  expect(await world.restore(zxid, options)).toEqual(['delete /app']);
  expect(await world.restore(zxid, options)).toEqual([]);
});
