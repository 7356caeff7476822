import { ErrorCode, Right, type Stat } from '@grove/wire';
import { plain, sequential } from '../workload';
import { check } from './check';
import { History, type EventType, type Line, type Operation, type Outcome } from './history';
import { Model } from './model';
import type { Rule } from './report';

/** Builds a history by hand. Used to test edge cases that the checker's rules must allow, and similar cases that they must reject. */
class Script {
  readonly lines: Line[] = [];
  private nextId = 1;
  private atMs = 0;

  open(client: number, session: number): this {
    this.lines.push({ type: 'open', client, session, timeoutMs: 4_000, atMs: this.atMs });
    return this;
  }

  call(client: number, operation: Operation, more: Partial<Extract<Line, { readonly type: 'call' }>> = {}): number {
    const id = this.nextId++;
    this.lines.push({ type: 'call', client, id, operation, linearizable: false, minZxid: 0, atMs: (this.atMs += 10), ...more });
    return id;
  }

  answer(client: number, id: number, zxid: number, outcome: Outcome = {}, code = 0): this {
    this.lines.push({ type: 'answer', client, id, code, zxid, outcome, atMs: (this.atMs += 10) });
    return this;
  }

  done(client: number, operation: Operation, zxid: number, outcome: Outcome = {}, code = 0): this {
    return this.answer(client, this.call(client, operation), zxid, outcome, code);
  }

  change(zxid: number, event: EventType, path: string, data: string | null = ''): this {
    this.lines.push({ type: 'change', zxid, event, path, data: event === 'deleted' ? null : data, atMs: this.atMs });
    return this;
  }

  event(client: number, watch: number, zxid: number, event: EventType, path: string): this {
    this.lines.push({ type: 'event', client, watch, event, path, zxid });
    return this;
  }

  state(client: number, state: string): this {
    this.lines.push({ type: 'state', client, state, endpoint: 'one' });
    return this;
  }

  /** Adds the root znode `/r`, created by client 1 at zxid 10. */
  withRoot(): this {
    return this.open(1, 1).done(1, create('/r'), 10).change(10, 'created', '/r');
  }

  get broken(): Rule[] {
    return [...new Set(check(new History(this.lines)).map(({ rule }) => rule))];
  }
}

function create(path: string, data = '', kind: 'persistent' | 'ephemeral' = 'persistent'): Operation {
  return { type: 'create', path, data, kind, sequential: false };
}

function set(path: string, data: string): Operation {
  return { type: 'setData', path, data, version: null };
}

const read = (path: string, watch = false): Operation => ({ type: 'getData', path, watch });

describe('reconnecting to another replica', () => {
  test.each([
    ['a resent read must not show a later write', read('/r'), true, 21, ['session order']],
    ['a resent read must not show a later write at the zxid of that write', read('/r'), true, 20, ['session order']],
    ['a resent sync may have a higher zxid than a later write', { type: 'sync', path: '/' }, true, 21, []],
    ['without a reconnect, a sync must precede a later write', { type: 'sync', path: '/' }, false, 21, ['session order']],
  ] as const)('%s', (_, operation, hasMoved, zxid, broken) => {
    const script = new Script().withRoot();
    const before = script.call(1, operation);
    const write = script.call(1, set('/r', 'a'));
    if (hasMoved) script.state(1, 'dialling');
    script.change(20, 'dataChanged', '/r', 'a').change(21, 'created', '/other');
    script.lines.push({ type: 'call', client: 2, id: 99, operation: create('/other'), linearizable: false, minZxid: 0, atMs: 0 });
    script
      .answer(2, 99, 21)
      .answer(1, before, zxid, operation.type === 'sync' ? {} : { data: 'a' })
      .answer(1, write, 20);
    expect(script.broken).toEqual(broken);
  });

  test.each<[string, Operation, boolean, Rule[]]>([
    ['a resent listQuotas may fail as overtaken', { type: 'listQuotas', path: '/r' }, true, []],
    ['a resent page may fail as overtaken', { type: 'getChildren', path: '/r', pageSize: 2 }, true, []],
    ['a listQuotas must not fail as overtaken without a reconnect', { type: 'listQuotas', path: '/r' }, false, ['reads']],
    ['a resent getData must not fail as overtaken', read('/r'), true, ['reads']],
    ['a resent getEphemerals must not fail as overtaken', { type: 'getEphemerals', prefix: '/r' }, true, ['reads']],
  ])('%s', (_, operation, hasMoved, broken) => {
    const script = new Script().withRoot();
    const [before, write] = [script.call(1, operation), script.call(1, set('/r', 'a'))];
    if (hasMoved) script.state(1, 'dialling');
    script.change(20, 'dataChanged', '/r', 'a').answer(1, before, 19, {}, ErrorCode.READOVERTAKEN).answer(1, write, 20);
    expect(script.broken).toEqual(broken);
  });

  test.each([
    [true, []],
    [false, ['watches']],
  ])("a read's one-shot watch may report a later change than the first only if the read was resent (%p)", (hasMoved, broken) => {
    const script = new Script().withRoot().open(2, 2);
    const [before, write] = [script.call(1, read('/r', true)), script.call(1, set('/r', 'a'))];
    if (hasMoved) script.state(1, 'dialling');
    script.change(20, 'dataChanged', '/r', 'a').change(21, 'dataChanged', '/r', 'b').done(2, set('/r', 'b'), 21);
    script.answer(1, before, 19).event(1, before, 21, 'dataChanged', '/r').answer(1, write, 20);
    expect(script.broken).toEqual(broken);
  });

  const remove: Operation = { type: 'delete', path: '/r', version: null };
  const newStat = { mzxid: 21, pzxid: 10 } as Stat;
  test.each<[string, Operation, Operation, Outcome, number, Rule[]]>([
    ['must not return NONODE after its own later delete', remove, create('/b'), {}, ErrorCode.NONODE, ['session order']],
    ['must not return a Stat that is newer than its own later write', create('/b'), set('/r', ''), { stat: newStat }, 0, ['session order']],
    ['must have an earlier zxid even for an unchanged znode', create('/b'), create('/c'), { data: '' }, 0, ['session order']],
    ["must not show another client's reaction to its write", create('/b'), remove, {}, ErrorCode.NONODE, ['session order']],
  ])('a resent read %s', (_, own, other, outcome, code, broken) => {
    const script = new Script().withRoot();
    const [before, write] = [script.call(1, read('/r')), script.call(1, own)];
    script.state(1, 'dialling');
    for (const [at, operation] of [own, other].entries()) {
      const event = operation.type === 'create' ? 'created' : operation.type === 'delete' ? 'deleted' : 'dataChanged';
      if ('path' in operation) script.change(20 + at, event, operation.path);
    }
    script.done(2, other, 21).answer(1, before, 21, outcome, code).answer(1, write, 20);
    expect(script.broken).toEqual(broken);
  });

  test.each([
    ['a restored one-shot watch may report the latest change', true, []],
    ['without a reconnect, a one-shot watch must report the first change', false, ['watches']],
  ] as const)('%s', (_, hasMoved, broken) => {
    const script = new Script().withRoot().open(2, 2);
    const watch = script.call(1, read('/r', true));
    script.answer(1, watch, 10);
    script.done(2, set('/r', 'a'), 20).change(20, 'dataChanged', '/r', 'a');
    script.done(2, set('/r', 'b'), 21).change(21, 'dataChanged', '/r', 'b');
    if (hasMoved) script.state(1, 'dialling');
    expect(script.event(1, watch, 21, 'dataChanged', '/r').broken).toEqual(broken);
  });
});

describe('session expiry and close', () => {
  function twoWithEphemerals(): Script {
    return new Script()
      .open(1, 1)
      .open(2, 2)
      .done(1, create('/a', '', 'ephemeral'), 10)
      .change(10, 'created', '/a')
      .done(2, create('/b', '', 'ephemeral'), 11)
      .change(11, 'created', '/b');
  }

  test('several sessions may expire at the same zxid', () => {
    const script = twoWithEphemerals();
    script.lines.push({ type: 'note', text: 'a long time', atMs: 60_000 });
    for (const path of ['/a', '/b']) script.lines.push({ type: 'change', zxid: 12, event: 'deleted', path, data: null, atMs: 60_000 });
    expect(script.broken).toEqual([]);
  });

  test.each([
    ['a close without a response does not count as an early expiry', true, []],
    ['a session that ends early without a close is a violation', false, ['ephemerals']],
  ] as const)('%s', (_, isClosed, broken) => {
    const script = twoWithEphemerals();
    if (isClosed) script.call(1, { type: 'close' });
    script.change(12, 'deleted', '/a');
    if (isClosed) script.state(1, 'CLOSED');
    expect(script.broken).toEqual(broken);
  });

  test.each([
    ['is suspended', ['SUSPENDED', 'dialling'], []],
    ['is paused', ['pause'], []],
    ['is connected', [], ['ephemerals']],
    ['has left the suspended state', ['SUSPENDED', 'CONNECTED'], ['ephemerals']],
    ['has resumed without being suspended', ['pause', 'resume'], ['ephemerals']],
  ] as const)('a session expires while its client %s', (_, steps, broken) => {
    const script = twoWithEphemerals().state(1, 'CONNECTED');
    for (const step of steps) {
      if (step === 'pause' || step === 'resume') script.lines.push({ type: 'pause', client: 1, isPaused: step === 'pause' });
      else script.state(1, step);
    }
    script.lines.push({ type: 'change', zxid: 12, event: 'deleted', path: '/a', data: null, atMs: 60_000 });
    expect(script.broken).toEqual(broken);
  });

  test('an unknown outcome is a violation if the session goes on, even if the session ends later', () => {
    const script = new Script().withRoot().done(1, set('/r', 'a'), 0, {}, ErrorCode.OUTCOMEUNKNOWN);
    expect(script.done(1, read('/r'), 10).state(1, 'CLOSED').broken).toEqual(['unknown outcomes']);
  });
});

describe('changes received by the observer', () => {
  test('a change whose data is no longer retained is not a lost write', () => {
    expect(new Script().withRoot().done(1, set('/r', 'a'), 20).change(20, 'dataChanged', '/r', null).broken).toEqual([]);
  });

  test('a skipped session write cannot be applied later, but a unary write can', () => {
    const late = (isUnary: boolean): Script => {
      const script = new Script().withRoot();
      const more = isUnary ? ({ unary: true } as const) : {};
      script.call(3, set('/r', 'a'), more);
      script.call(3, set('/r', 'b'), more);
      return script.state(3, 'EXPIRED').change(20, 'dataChanged', '/r', 'b').change(21, 'dataChanged', '/r', 'a');
    };
    expect(late(true).broken).toEqual([]);
    expect(late(false).broken).toContain('changes');
  });
});

describe('pagination', () => {
  function withChildren(): Script {
    const script = new Script().withRoot();
    for (const [at, name] of ['a', 'b', 'c'].entries())
      script.done(1, create(`/r/${name}`), 11 + at).change(11 + at, 'created', `/r/${name}`);
    return script;
  }
  const page = (pageToken?: string): Operation => ({
    type: 'getChildren',
    path: '/r',
    watch: false,
    pageSize: 2,
    ...(pageToken !== undefined && { pageToken }),
  });

  test('two concurrent listings that share a page token are checked separately', () => {
    const script = withChildren();
    for (let n = 0; n < 2; n++) script.done(1, page(), 13, { children: ['c', 'b'], nextPageToken: 'after b' });
    for (let n = 0; n < 2; n++) script.done(1, page('after b'), 13, { children: ['a'] });
    expect(script.broken).toEqual([]);
  });

  test('a unary page from a lagging replica may omit children that did not exist at its zxid', () => {
    const unary = { unary: true } as const;
    const script = withChildren();
    script.answer(3, script.call(3, page(), unary), 13, { children: ['c', 'b'], nextPageToken: 'after b' });
    // The second page is empty because it is read at zxid 10, before any of the children were created.
    script.answer(3, script.call(3, page('after b'), unary), 10, { children: [] });
    expect(script.broken).toEqual([]);
    script.done(1, page(), 13, { children: ['c', 'b'], nextPageToken: 'after b' }).done(1, page('after b'), 13, { children: [] });
    expect(script.broken).toEqual(['pages']);
  });
});

describe('request IDs', () => {
  test('a retry does not count as a separate write or sequential znode', () => {
    const script = new Script().withRoot();
    const more = { unary: true, requestId: 'x' } as const;
    const operation: Operation = { type: 'create', path: '/r/n-', data: 'u', ...sequential };
    const outcome = { path: '/r/n-0000000000' };
    script.answer(3, script.call(3, operation, more), 11, outcome).change(11, 'created', '/r/n-0000000000', 'u');
    script.done(1, { ...operation, data: 'v' }, 12, { path: '/r/n-0000000001' }).change(12, 'created', '/r/n-0000000001', 'v');
    script.answer(3, script.call(3, operation, more), 11, outcome);
    expect(script.broken).toEqual([]);
  });
});

test.each([
  ['rejecting a malformed credential is allowed', 'knows', ErrorCode.AUTHFAILED, []],
  ['rejecting a valid credential is a violation', 'alice:secret', ErrorCode.AUTHFAILED, ['access']],
  ['accepting a malformed credential is a violation', 'knows', 0, ['total order']],
] as const)('%s', (_, credential, code, broken) => {
  const script = new Script().withRoot();
  script.done(1, { type: 'addAuth', credential: { scheme: 'digest', credential } }, 20, {}, code);
  expect(script.broken).toEqual(broken);
});

describe('a quota change without a response', () => {
  const limits = '/zookeeper/quota/r/zookeeper_limits';
  const quota = { countHard: 3, countSoft: -1, bytesHard: -1, bytesSoft: -1 };
  const text = 'count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=3';
  const withUnansweredCall = (operation: Operation, set = false): Script => {
    const script = new Script().withRoot();
    if (set) {
      script.done(1, { type: 'setQuota', path: '/r', quota }, 11).change(11, 'created', '/zookeeper/quota/r');
      script.change(11, 'created', limits, text).change(11, 'created', '/zookeeper/quota/r/zookeeper_stats', 'count=1,bytes=0');
    }
    script.call(1, operation);
    return script.state(1, 'CLOSED');
  };
  const withQuotaCreated = (script: Script, data: string): Script =>
    script
      .change(12, 'created', '/zookeeper/quota/r')
      .change(12, 'created', limits, data)
      .change(12, 'created', '/zookeeper/quota/r/zookeeper_stats', 'count=1,bytes=0');

  test('may have set the quota, but only as requested', () => {
    const set = { type: 'setQuota', path: '/r', quota } as const;
    expect(withQuotaCreated(withUnansweredCall(set), text).broken).toEqual([]);
    expect(withQuotaCreated(withUnansweredCall(set), text.replace('3', '4')).broken).toEqual(['changes']);
    expect(withQuotaCreated(new Script().withRoot(), text).broken).toEqual(['changes']);
  });

  test('may have removed the quota', () => {
    const gone = (script: Script): Script =>
      script
        .change(12, 'deleted', limits)
        .change(12, 'deleted', '/zookeeper/quota/r/zookeeper_stats')
        .change(12, 'deleted', '/zookeeper/quota/r');
    expect(check(new History(gone(withUnansweredCall({ type: 'removeQuota', path: '/r' }, true)).lines))).toEqual([]);
  });
});

test('the model can reap TTL znodes repeatedly', () => {
  const model = new Model();
  for (let zxid = 1; zxid < 6; zxid += 2) {
    model.apply({ type: 'create', path: '/t', data: '', kind: 'ttl', sequential: false, ttlMs: 300 }, zxid, { session: 0 });
    model.reap(['/t'], zxid + 1);
    expect(model.read({ type: 'exists', path: '/t', watch: false }, { session: 0 }).code).toBe(ErrorCode.NONODE);
  }
});

test('the spontaneous deletion of a znode without a TTL is a violation', () => {
  const script = new Script().open(1, 1).done(1, { type: 'create', path: '/r', data: '', ...plain }, 10);
  expect(script.change(10, 'created', '/r').change(11, 'deleted', '/r').broken).toEqual(['changes']);
});

test.each([
  ['b', []],
  ['a', ['reads']],
])('an unanswered multi is identified by all of its parts, and a read then returns %s', (data, broken) => {
  const script = new Script().withRoot().open(2, 2).open(3, 3);
  const take = (by: string): Operation => ({
    type: 'multi',
    parts: [
      { type: 'delete', path: '/r', version: null },
      { type: 'create', path: '/taken', data: by, ...plain },
    ],
  });
  script.call(2, take('a'));
  script.call(3, take('b'));
  script.state(2, 'EXPIRED').state(3, 'EXPIRED');
  script.change(20, 'deleted', '/r').change(20, 'created', '/taken', 'b').done(1, read('/taken'), 20, { data });
  expect(script.broken).toEqual(broken);
});

test.each([
  ['grants', 0, Right.write, []],
  ['revokes', Right.write, 0, ['changes']],
] as const)('an observed write follows an unanswered ACL change of its session that %s the permission', (_, before, after, broken) => {
  const setAcl = (permissions: number): Operation => ({
    type: 'setAcl',
    path: '/r',
    acl: [{ rights: Right.read + Right.admin + permissions, identity: { scheme: 'world', id: 'anyone' } }],
    aversion: null,
  });
  const script = new Script().withRoot().done(1, setAcl(before), 11);
  const unanswered = [script.call(1, setAcl(after)), script.call(1, set('/r', 'new'))];
  script.change(13, 'dataChanged', '/r', 'new').state(1, 'EXPIRED');
  for (const id of unanswered) script.answer(1, id, 0, {}, ErrorCode.OUTCOMEUNKNOWN);
  expect(script.broken).toEqual(broken);
});
