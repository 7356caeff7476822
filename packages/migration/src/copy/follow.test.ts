import { ErrorCode, GroveError, Right, anyone, readOnlyAcl, type Acl } from '@grove/typescript';
import { Interrupted } from '../operator-error';
import { credentialFiles } from './credential-file';
import { follow, type FollowOptions } from './follow';
import { MemoryTree, memoryCredentials, openAcl } from './memory-side.testkit';

const never = new Promise<void>(() => undefined);
const bob: readonly Acl[] = [{ rights: 31, identity: { scheme: 'digest', id: 'bob:hash' } }];

let source: MemoryTree;
let target: MemoryTree;
let notes: string[];
let stored: Map<string, string>;

beforeEach(() => {
  source = new MemoryTree({ '': 'root', '/a': '1', '/a/b': '2', '/c': '' });
  target = new MemoryTree();
  notes = [];
  stored = new Map();
});

function options(more: Partial<FollowOptions> = {}): FollowOptions {
  return {
    openSource: source.open,
    openTarget: target.open,
    acl: null,
    deletes: false,
    once: true,
    credentials: memoryCredentials(stored),
    interrupted: never,
    note: (line) => notes.push(line),
    progress: () => undefined,
    onCaughtUp: () => undefined,
    onBehind: () => undefined,
    skipsHidden: false,
    onShortfall: (problem) => notes.push(`shortfall: ${problem}`),
    ...more,
  };
}

/**
 * Starts a copy that follows changes. The returned `inStep` function waits until the next time that the target catches up with the source.
 */
function following(more: Partial<FollowOptions> = {}): {
  readonly ended: ReturnType<typeof follow>;
  readonly inStep: () => Promise<void>;
  readonly interrupt: () => void;
} {
  const { promise: interrupted, resolve: interrupt } = Promise.withResolvers<void>();
  let count = 0;
  let seen = 0;
  let wake = (): void => undefined;
  const ended = follow(options({ once: false, interrupted, onCaughtUp: () => (count++, wake()), ...more }));
  ended.catch(() => undefined);
  return {
    ended,
    interrupt,
    inStep: async () => {
      seen++;
      while (count < seen) await Promise.race([ended, new Promise<void>((resolve) => (wake = resolve))]);
    },
  };
}

describe('sequence counters', () => {
  /** Set up a queue in which most items have already been consumed. */
  beforeEach(() => {
    for (let n = 0; n < 30; n++) source.create(`/c/job-${n}`);
    for (let n = 0; n < 27; n++) source.delete(`/c/job-${n}`);
  });

  const same = (): void =>
    expect([...target.znodes.keys()].map((path) => [path, target.countOf(path)])).toEqual(
      [...target.znodes.keys()].map((path) => [path, source.countOf(path)]),
    );

  test("raises the target's sequence counters to match the source, in several writes if needed; a second run changes nothing", async () => {
    target.raisesAtOnce = 10;
    await follow(options());
    same();
    expect(target.raised).toEqual(['/c by 10', '/c by 10', '/c by 7']);
    await follow(options());
    expect(target.raised).toHaveLength(3);
    expect(target.contents).toEqual(source.contents);
  });

  test('keeps raising sequence counters while following changes, even for children created and deleted between two reads', async () => {
    const copy = following();
    await copy.inStep();
    for (let n = 0; n < 5; n++) source.create(`/c/next-${n}`);
    source.create('/c/short');
    source.delete('/c/short');
    source.create('/c/alive', '', 'ephemeral');
    while (target.countOf('/c') < 37) await new Promise((resolve) => setImmediate(resolve));
    source.lose();
    source.create('/c/short');
    source.delete('/c/short');
    await copy.inStep();
    same();
    source.create('/c/short');
    source.delete('/c/short');
    copy.interrupt();
    await copy.ended;
    same();
    expect(target.countOf('/c')).toBe(39);
  });

  test('never lowers a sequence counter, handles wraparound, and reports a shortfall if permission to raise a counter is denied', async () => {
    target = new MemoryTree({ '': 'root', '/a': '1', '/c': '' });
    target.counts.set('/c', 100);
    source.counts.set('/a', 3);
    target.counts.set('/a', 2 ** 31 - 5);
    await follow(options());
    expect([target.countOf('/c'), target.countOf('/a')]).toEqual([103, 3]);
    target.raisesAtOnce = 0;
    source.counts.set('/a', 9);
    await follow(options());
    expect(notes).toEqual([expect.stringContaining('shortfall: the sequence counter of /app/a in the target remains 6 lower')]);
  });
});

describe('ACLs that deny the caller', () => {
  const acls = (tree: MemoryTree): unknown => Object.fromEntries([...tree.znodes].map(([path, { acl }]) => [path, acl]));
  const expectSame = (): void => {
    expect([target.contents, acls(target), target.counts]).toEqual([source.contents, acls(source), source.counts]);
    expect([...stored]).toEqual([]);
  };

  beforeEach(() => {
    target.identities = [];
    for (const path of ['', '/a', '/c']) source.setAcl(path, readOnlyAcl);
    source.setAcl('/a/b', bob);
    source.counts.set('/a', 7);
  });

  test('children and sequence counters are copied under a read-only parent, and a second run writes nothing', async () => {
    await follow(options());
    expectSame();
    target.writes.length = 0;
    await follow(options());
    expect([target.writes, notes]).toEqual([[], []]);
  });

  test('later creates, deletes, data changes and ACL changes are copied', async () => {
    const copy = following();
    await copy.inStep();
    source.create('/c/new', 'n', 'persistent', readOnlyAcl);
    source.delete('/a/b');
    source.set('/a', 'changed');
    source.setAcl('/c', bob);
    target.lose();
    await copy.inStep();
    source.setAcl('/c/new', bob);
    copy.interrupt();
    const { tally } = await copy.ended;
    expect([...tally.diverged('changed'), ...tally.diverged('unreadable')]).toEqual([]);
    expectSame();
  });

  test.each([1, 2, 3, 4, 5, 6, 7, 8])(
    'a run that fails at write %i grants no other client anything, and can be resumed',
    async (failing) => {
      let writes = 0;
      target.beforeWrite = () => {
        if (++writes >= failing) throw new Error('killed');
      };
      await expect(follow(options())).rejects.toThrow('killed');
      expect(notes).toEqual([expect.stringContaining('Run the command again')]);
      for (const [path, { acl }] of target.znodes) {
        expect(acl.filter(({ identity }) => !identity.id.startsWith('grove-copy-'))).toEqual(source.znodes.get(path)?.acl);
      }
      target.beforeWrite = () => undefined;
      await follow(options());
      expectSame();
    },
  );

  test('resuming also removes the temporary entry from a znode that has left the source', async () => {
    const copy = following();
    await copy.inStep();
    source.lose();
    copy.interrupt();
    await expect(copy.ended).rejects.toThrow('later changes may be missing');
    source.delete('/a');
    await follow(options());
    expect(acls(target)).toEqual({ '': readOnlyAcl, '/a': readOnlyAcl, '/a/b': bob, '/c': readOnlyAcl });
  });

  test('a caller with the admin permission of the access policy can use temporary entries', async () => {
    target.policy = { grantsAdmin: true };
    await follow(options());
    expectSame();
  });

  test('without the admin permission of the access policy, the copy fails before it adds an entry', async () => {
    target.policy = { grantsAdmin: false };
    await expect(follow(options())).rejects.toThrow(/^cannot copy \/app: .* access policy's admin permission/);
    expect([target.writes, notes, [...stored]]).toEqual([[], [], []]);
  });

  test('without the admin permission of the access policy, znodes that need no entry are copied', async () => {
    target.policy = { grantsAdmin: false };
    for (const path of ['', '/a']) source.setAcl(path, [{ rights: Right.create | Right.delete | Right.read, identity: anyone }]);
    await follow(options());
    expectSame();
  });

  test('a copy whose first create is rejected leaves no note and no credential', async () => {
    target.beforeWrite = () => {
      throw new GroveError(ErrorCode.DATATOOLARGE, '/app');
    };
    await expect(follow(options())).rejects.toThrow('DATATOOLARGE');
    expect([notes, [...stored]]).toEqual([[], []]);
  });

  test('entries that cannot be removed fail the copy, and a later run removes them', async () => {
    const copy = following();
    await copy.inStep();
    target.policy = { grantsAdmin: false };
    copy.interrupt();
    await expect(copy.ended).rejects.toThrow('cannot remove the temporary ACL entry from /app');
    expect(notes).toEqual([expect.stringContaining('may still have a temporary ACL entry')]);
    await expect(follow(options())).rejects.toThrow('cannot remove the temporary ACL entry from /app');
    target.policy = null;
    await follow(options());
    expectSame();
  });

  test('a later run changes a read-only znode with the admin permission, and otherwise asks for a superuser', async () => {
    const readAndAdmin = [{ rights: Right.read | Right.admin, identity: anyone }];
    for (const path of ['/a', '/c']) source.setAcl(path, readAndAdmin);
    await follow(options());
    source.set('/c', 'changed');
    source.delete('/a/b');
    source.create('/a/new');
    await follow(options({ deletes: true }));
    expectSame();
    source.set('', 'changed');
    await expect(follow(options())).rejects.toThrow(/^cannot set the data of \/app in the tree: .* as a superuser with --auth/);
    target.identities = [{ scheme: 'super', id: '' }];
    await follow(options());
    expect(target.contents).toEqual(source.contents);
  });

  const bobReads: Acl = { rights: Right.read, identity: { scheme: 'digest', id: 'bob:fyVmFCwVbTJYrznoSu1koqYEYF0=' } };
  test.each<[string, string, readonly Acl[], readonly Acl[]]>([
    ['public', 'secret', openAcl, [bobReads]],
    ['secret', 'public', [bobReads, { rights: Right.admin, identity: anyone }], readOnlyAcl],
  ])('a change from %s to %s data, with its ACL, never exposes the secret', async (oldData, newData, oldAcl, newAcl) => {
    source = new MemoryTree();
    source.create('', newData, 'persistent', newAcl);
    target.create('', oldData, 'persistent', oldAcl);
    const exposed: unknown[] = [];
    target.beforeWrite = () => {
      const { data, acl = [] } = target.znodes.get('') ?? {};
      if (acl.some(({ rights, identity }) => identity.scheme === 'world' && (rights & Right.read) !== 0)) exposed.push(data);
    };
    await follow(options());
    expect(exposed).not.toContain('secret');
    expectSame();
  });
});

describe('reports of catching up', () => {
  const pause = (ms: number): Promise<void> => jest.advanceTimersByTimeAsync(ms);
  const settle = async (): Promise<void> => {
    for (let turn = 0; turn < 30; turn++) await new Promise((resolve) => setImmediate(resolve));
  };

  beforeEach(() => void jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] }));
  afterEach(() => void jest.useRealTimers());

  test('follow every burst of changes, only when the target is complete, and at most once in 5 s', async () => {
    const reports: string[] = [];
    const onCaughtUp = (zxid: string): void => {
      expect([zxid, target.contents]).toEqual([String(source.zxid), source.contents]);
      reports.push('caught up');
    };
    const copy = following({ onCaughtUp, onBehind: () => reports.push('behind') });
    const idle = async (ms: number): Promise<void> =>
      settle()
        .then(() => pause(ms))
        .then(settle);
    await idle(60_000);
    expect(reports.splice(0)).toEqual(['caught up']);
    for (let change = 0; change < 20; change++) {
      source.set('/a', String(change));
      await idle(900);
    }
    expect(reports.splice(0)).toEqual(['behind']);
    await idle(200);
    expect(reports.splice(0)).toEqual(['caught up']);
    source.delete('/c');
    await idle(4_000);
    expect(reports.splice(0)).toEqual(['behind']);
    await idle(1_000);
    expect(reports.splice(0)).toEqual(['caught up']);
    copy.interrupt();
    await copy.ended;
  });
});

describe('following', () => {
  test('copies data, ACLs and kinds, and skips ephemeral znodes and reserved paths', async () => {
    source.create('/a/mine', 'x', 'persistent', bob);
    source.create('/box', '', 'container');
    source.create('/a/alive', '', 'ephemeral');
    source.create('/zookeeper', 'own');
    const { tally, zxid } = await follow(options());
    expect(target.contents).toEqual({
      '': 'root',
      '/a': '1',
      '/a/b': '2',
      '/a/mine': 'x digest:bob:hash',
      '/box': 'container: ',
      '/c': '',
    });
    expect(zxid).toBe(String(source.zxid));
    expect(tally).toMatchObject({ znodes: 6, bytes: 7, written: 6, ephemerals: 1, leftAlone: 0 });
  });

  test('reports a znode that cannot be copied because the target has an ephemeral znode at the same path', async () => {
    target.create('', 'root');
    target.create('/a', 'alive', 'ephemeral');
    expect((await follow(options())).tally.occupied).toEqual(['/a']);
    target.delete('/a');
    expect((await follow(options())).tally.occupied).toEqual([]);
  });

  test('distinguishes null data from empty data on create and on update', async () => {
    source.create('/none', null);
    source.create('/empty', '');
    await follow(options());
    expect(target.contents).toMatchObject({ '/none': 'null', '/empty': '' });
    source.set('/none', '');
    source.set('/empty', null);
    await follow(options());
    expect(target.contents).toMatchObject({ '/none': '', '/empty': 'null' });
  });

  test('a second run writes only the differences', async () => {
    await follow(options());
    target.writes.length = 0;
    source.set('/a/b', 'new');
    source.setAcl('/c', bob);
    source.create('/d', '4');
    source.delete('/a');
    source.create('/a', '1');
    target.create('/a/b/theirs');
    const { tally } = await follow(options());
    expect(target.writes.sort()).toEqual(['create /d', 'setAcl /c']);
    // The znode is kept in the target, because this run never saw it in the source.
    expect(tally.leftAlone).toBe(1);
    expect(target.contents['/a/b']).toBe('2');
    expect((await follow(options({ deletes: true }))).tally).toMatchObject({ written: 0, deleted: 2, leftAlone: 0 });
    expect(target.contents).toEqual(source.contents);
  });

  test('includes changes made during the initial copy', async () => {
    const reads: string[] = [];
    source.beforeRead = (path) => {
      reads.push(path);
      if (reads.length !== 3) return;
      source.set('', 'other');
      source.create('/a/new', 'n');
      source.create('/a/new/deep', 'd');
      source.delete('/c');
      source.create('/e/f', 'without its parent as yet');
      source.create('/e', 'parent');
    };
    const { tally } = await follow(options());
    expect(target.contents).toEqual(source.contents);
    expect(tally.znodes).toBe(source.znodes.size);
  });

  test('follows updates, creates, deletes and recreated subtrees until stopped', async () => {
    const copy = following();
    await copy.inStep();
    source.set('/a', 'set');
    source.delete('/c');
    source.create('/c/x', 'x');
    source.create('/c', 'again');
    source.delete('/a/b');
    source.create('/short', '');
    source.delete('/short');
    source.create('/alive', '', 'ephemeral');
    copy.interrupt();
    const { zxid, tally } = await copy.ended;
    expect(zxid).toBe(String(source.zxid));
    source.delete('/alive');
    expect(target.contents).toEqual(source.contents);
    expect(tally).toMatchObject({ znodes: 4, bytes: 13, deleted: 1 });
  });

  test('catches up on changes that it missed while a session was lost', async () => {
    const copy = following();
    await copy.inStep();
    source.lose();
    source.set('/a', 'meanwhile');
    source.delete('/c');
    source.create('/d', 'new');
    await copy.inStep();
    expect(target.contents).toEqual(source.contents);
    expect(notes).toEqual(['lost; reconnecting and comparing all znodes again']);
    target.lose();
    source.delete('/a');
    await copy.inStep();
    expect(target.contents).toEqual(source.contents);
    copy.interrupt();
    await copy.ended;
  });

  test('preserves writes by migrated clients in the target, even after a session loss', async () => {
    const copy = following();
    await copy.inStep();
    target.create('/moved', 'by a client');
    target.create('/a/alive', '', 'ephemeral');
    target.set('/c', 'newer');
    target.delete('/a/b');
    source.lose();
    await copy.inStep();
    expect(target.contents).toEqual({ '': 'root', '/a': '1', '/a/alive': 'ephemeral: ', '/c': 'newer', '/moved': 'by a client' });
    source.delete('/a');
    copy.interrupt();
    await copy.ended;
    expect(target.contents['/a/alive']).toBe('ephemeral: ');
  });

  test('the final comparison reports what other clients changed in the target, and the next run overwrites it', async () => {
    for (const path of ['/acl', '/ephemeral', '/secret', '/both']) source.create(path);
    const copy = following();
    await copy.inStep();
    target.delete('/a');
    target.set('/c', 'newer');
    target.setAcl('/acl', bob);
    target.delete('/ephemeral');
    target.create('/ephemeral', '', 'ephemeral');
    target.unreadable.add('/secret');
    target.set('/both', 'theirs');
    source.set('/both', 'ours');
    copy.interrupt();
    const { tally } = await copy.ended;
    expect(tally).toMatchObject({ znodes: 8, bytes: 10, occupied: [] });
    expect(tally.diverged('changed')).toEqual(['/a', '/a/b', '/acl', '/c', '/ephemeral']);
    expect(tally.diverged('unreadable')).toEqual(['/secret']);
    expect(target.contents['/c']).toBe('newer');
    target.unreadable.clear();
    target.delete('/ephemeral');
    await follow(options());
    expect(target.contents).toEqual(source.contents);
  });

  test.each<[string, boolean, () => void, string[]]>([
    ['a deleted root', false, () => target.delete(''), ['', '/a', '/a/b', '/c']],
    ['an added znode with --delete', true, () => target.create('/a/new'), ['/a/new']],
    ['no added znode without --delete', false, () => target.create('/a/new'), []],
    ['no added ephemeral znode', true, () => target.create('/a/new', '', 'ephemeral'), []],
  ])('the final comparison reports %s', async (_name, deletes, change, changed) => {
    const copy = following({ deletes });
    await copy.inStep();
    change();
    copy.interrupt();
    expect((await copy.ended).tally.diverged('changed')).toEqual(changed);
  });

  test.each(['source', 'target'])('a denied read names the %s and advises a superuser', async (role) => {
    (role === 'source' ? source : target).unreadable.add('');
    await expect(follow(options())).rejects.toThrow(new RegExp(`^the ${role} denied access: cannot read /app .* as a superuser`));
  });

  test('restores a subtree that was deleted in the target if the source changes below it', async () => {
    const copy = following();
    await copy.inStep();
    target.delete('/a');
    source.create('/a/b/new');
    source.create('/a/b/other');
    copy.interrupt();
    expect((await copy.ended).tally.diverged('changed')).toEqual([]);
    expect(target.contents).toEqual(source.contents);
  });

  test('fails before the first write if an access policy may hide znodes of the source, unless they are to be skipped', async () => {
    source.policy = { grantsAdmin: true };
    await expect(follow(options())).rejects.toThrow(/can hide part of \/app .* --skip-hidden$/);
    await expect(follow(options({ skipsHidden: true, deletes: true }))).rejects.toThrow('--skip-hidden without --delete');
    expect(target.writes).toEqual([]);
    await follow(options({ skipsHidden: true }));
    expect(target.contents).toEqual(source.contents);
  });

  test('fails if such a policy is created during the copy', async () => {
    const copy = following();
    await copy.inStep();
    source.policy = { grantsAdmin: true };
    copy.interrupt();
    await expect(copy.ended).rejects.toThrow('--skip-hidden');
  });

  test('submits its deletions for approval before the first write, and cannot delete what the target hides', async () => {
    target = new MemoryTree({ '': 'other', '/team': '', '/team/config': 'x' });
    const checkDeletions = (deleted: readonly string[], lost: number, kept: number): void => {
      throw new Error(`${deleted.join()} loses ${lost}, keeps ${kept}`);
    };
    await expect(follow(options({ deletes: true, checkDeletions }))).rejects.toThrow('/team,/team/config loses 1, keeps 0');
    target.policy = { grantsAdmin: true };
    await expect(follow(options({ deletes: true }))).rejects.toThrow('can hide part of');
    expect(target.writes).toEqual([]);
  });

  test('adds no temporary entry if its credential cannot be saved', async () => {
    target.identities = [];
    source.setAcl('', readOnlyAcl);
    await expect(follow(options({ credentials: credentialFiles('/dev/null/state') }))).rejects.toThrow('XDG_STATE_HOME');
    expect(target.writes).toEqual([]);
  });

  test('completes despite concurrent deletes and creates in the target', async () => {
    let writes = 0;
    target.beforeWrite = (path) => {
      writes++;
      if (path === '/a/b' && writes < 6) target.znodes.delete('/a');
      if (path === '/c' && !target.znodes.has('/c')) target.create('/c', 'theirs');
    };
    await follow(options());
    expect(target.contents).toEqual(source.contents);
  });

  test('gives up if another client keeps modifying the target', async () => {
    target.beforeWrite = (path) => {
      if (path === '/a/b') target.znodes.delete('/a');
    };
    await expect(follow(options())).rejects.toThrow('keeps being modified by another client');
  });

  test('fails without deleting anything if the source znode does not exist', async () => {
    await follow(options());
    source.delete('');
    await expect(follow(options({ deletes: true }))).rejects.toThrow('does not exist in the tree; the target was not changed');
    expect(Object.keys(target.contents)).toHaveLength(4);
  });

  test('rejects an ACL with a masked hash unless a replacement ACL is given', async () => {
    source.setAcl('/c', [{ rights: 31, identity: { scheme: 'digest', id: 'bob:x' } }]);
    await expect(follow(options())).rejects.toThrow('requires the admin permission (--auth digest:USER:PASSWORD)');
    await follow(options({ acl: openAcl }));
    expect(target.contents['/c']).toBe('');
  });

  test('if the source has no recursive watches, a one-time copy repeats the comparison until nothing differs', async () => {
    source.hasWatches = false;
    await expect(follow(options({ once: false }))).rejects.toThrow('requires recursive watches (ZooKeeper 3.6 or later)');
    let reads = 0;
    source.beforeRead = () => {
      if (++reads === 5) source.set('', 'late');
    };
    await follow(options());
    expect(target.contents).toEqual(source.contents);
  });

  test('reports an error if interrupted before catching up, and reports the last copied zxid if the source fails during shutdown', async () => {
    source.beforeRead = () => copy.interrupt();
    const copy = following();
    await expect(copy.ended).rejects.toThrow(Interrupted);
    source.beforeRead = () => undefined;
    const other = following();
    await other.inStep();
    const zxid = source.zxid;
    source.lose();
    other.interrupt();
    await expect(other.ended).rejects.toThrow(`in sync at zxid ${zxid}, and later changes may be missing`);
  });

  test('gives up after repeated session losses before catching up', async () => {
    target.beforeWrite = () => target.lose();
    await expect(follow(options())).rejects.toThrow('lost, 11 times in a row');
    expect(target.opened).toBe(11);
  });
});
