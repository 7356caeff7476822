import { EntryKind, ErrorCode, type CreateRequest, type NodeKind } from '@grove/wire';
import { utf8Bytes } from '../memory/utf8';
import { loadSnapshot, TreeDriver } from '../testing/tree-driver';
import { TTL_MS_MAX, UNUSED_CONTAINER_MS_MAX } from '../tree-limits';

const create = (path: string, kind: NodeKind, more: Partial<CreateRequest> = {}): CreateRequest => ({
  type: 'create',
  path,
  data: new Uint8Array(0),
  kind,
  sequential: false,
  ...more,
});
const remove = (path: string) => ({ type: 'delete', path, version: null }) as const;
const touch = (path: string) => ({ type: 'setData', path, data: utf8Bytes('x'), version: null }) as const;

function due(driver: TreeDriver): string[] {
  return driver
    .reapable()
    .map(({ path }) => path)
    .sort();
}

describe('znode kinds', () => {
  // A create checks the znode kind and TTL first, then the session, then the path. To verify this order, each case fails its own check and
  // all later checks.
  it.each<[string, CreateRequest, string]>([
    ['a TTL znode without a TTL', create('bad', 'ttl'), 'the TTL must be from 1 to 1099511627775 ms'],
    ['a TTL of 0', create('bad', 'ttl', { ttlMs: 0 }), 'the TTL must be from 1 to 1099511627775 ms'],
    ['a negative TTL', create('bad', 'ttl', { ttlMs: -1 }), 'the TTL must be from 1 to 1099511627775 ms'],
    ['a TTL above the maximum', create('bad', 'ttl', { ttlMs: TTL_MS_MAX + 1 }), 'the TTL must be from 1 to 1099511627775 ms'],
    ['a TTL for another kind', create('bad', 'ephemeral', { ttlMs: 1 }), 'only a TTL znode can have a TTL'],
    ['a TTL for a container', create('bad', 'container', { ttlMs: 1 }), 'only a TTL znode can have a TTL'],
    ['a sequential container', create('bad', 'container', { sequential: true }), 'a container znode cannot be sequential'],
    ['an ephemeral without a session', create('bad', 'ephemeral'), 'an ephemeral znode needs a session'],
    ['an invalid path', create('bad', 'ttl', { ttlMs: 1 }), 'invalid path'],
  ])('%s is BADARGUMENTS', (_, operation, reason) => {
    const driver = new TreeDriver();
    driver.raiseFeatureLevel(4);
    const applied = driver.write(operation);
    expect(applied.code).toBe(ErrorCode.BADARGUMENTS);
    expect(applied.answer?.message).toBe(reason);
    expect(driver.tree.znodeCount).toBe(4);
  });

  it('appear in the Stat with the TTL and without an owner', () => {
    const driver = new TreeDriver();
    const stats = [
      create('/c', 'container'),
      create('/t', 'ttl', { ttlMs: 1 }),
      create('/s-', 'ttl', { ttlMs: TTL_MS_MAX, sequential: true }),
    ].map((operation) => driver.write(operation).answer?.result);
    expect(stats).toMatchObject([
      { path: '/c', stat: { kind: 'container', ttlMs: 0, ownerSessionId: 0 } },
      { path: '/t', stat: { kind: 'ttl', ttlMs: 1, ownerSessionId: 0 } },
      { path: '/s-0000000002', stat: { kind: 'ttl', ttlMs: TTL_MS_MAX, ownerSessionId: 0 } },
    ]);
    const loaded = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot()));
    expect(loaded.read({ type: 'exists', path: '/t', watch: false }).result).toMatchObject({ stat: { kind: 'ttl', ttlMs: 1 } });
    expect(loaded.tree.recomputeDigest()).toBe(driver.tree.digest());
  });

  it('TTLs affect the digest', () => {
    const digests = [1, 2].map((ttlMs) => {
      const driver = new TreeDriver();
      driver.write(create('/t', 'ttl', { ttlMs }));
      return driver.tree.digest();
    });
    expect(digests[0]).not.toBe(digests[1]);
  });
});

describe('expiry', () => {
  it('a childless TTL znode expires after its TTL, and changes to its children do not extend the TTL (as in ZooKeeper)', () => {
    const driver = new TreeDriver();
    driver.write(create('/t', 'ttl', { ttlMs: 1000 }));
    driver.write(create('/parent', 'ttl', { ttlMs: 1000 }));
    driver.write(create('/parent/c', 'persistent'));
    driver.timeMs += 990;
    expect(due(driver)).toEqual([]);
    driver.timeMs += 10;
    expect(due(driver)).toEqual(['/t']);
    driver.write(touch('/t'));
    expect(due(driver)).toEqual([]);
    driver.write(remove('/parent/c'));
    expect(due(driver)).toEqual(['/parent']);
    driver.timeMs += 1000;
    expect(due(driver)).toEqual(['/parent', '/t']);
  });

  it('a container expires after its last child is deleted, or after a grace period if it never had one', () => {
    const driver = new TreeDriver();
    ['/used', '/unused', '/full'].forEach((path) => driver.write(create(path, 'container')));
    driver.write(create('/used/c', 'persistent'));
    driver.write(create('/full/c', 'persistent'));
    expect(due(driver)).toEqual([]);
    driver.write(remove('/used/c'));
    expect(due(driver)).toEqual(['/used']);
    driver.timeMs += UNUSED_CONTAINER_MS_MAX;
    expect(due(driver)).toEqual(['/unused', '/used']);
  });

  it('is scanned in bounded steps that resume correctly after deletions', () => {
    const driver = new TreeDriver();
    for (let n = 0; n < 50; n += 1) driver.write(create(`/t${n}`, 'ttl', { ttlMs: n % 2 === 0 ? 1 : TTL_MS_MAX }));
    driver.timeMs += 10;
    const seen: string[] = [];
    do {
      const found = driver.tree.reapable(driver.timeMs, 3);
      expect(found.length).toBeLessThanOrEqual(3);
      seen.push(...found.map(({ path }) => path));
      // Delete a znode between calls to `reapable`. The deleted znode may be the one at which the scan for expired znodes would resume.
      driver.write(remove(`/t${49 - seen.length * 2}`));
    } while (driver.tree.reapPassPending);
    expect(new Set(seen).size).toBe(seen.length);
    expect(seen).toHaveLength(25);
  });

  it('is unaffected by a snapshot or a failed multi', () => {
    const driver = new TreeDriver();
    driver.write(create('/c', 'container'));
    driver.write(create('/t', 'ttl', { ttlMs: 1 }));
    driver.write({
      type: 'multi',
      parts: [remove('/c'), remove('/t'), create('/u', 'ttl', { ttlMs: 1 }), { type: 'check', path: '/none', version: null }],
    });
    const loaded = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot()));
    for (const each of [driver, loaded]) {
      each.timeMs = driver.timeMs + UNUSED_CONTAINER_MS_MAX;
      expect(due(each)).toEqual(['/c', '/t']);
    }
  });
});

describe('the reap entry', () => {
  function withThree(): TreeDriver {
    const driver = new TreeDriver();
    driver.write(create('/c', 'container'));
    driver.write(create('/c/t', 'ttl', { ttlMs: 5 }));
    driver.write(create('/u', 'ttl', { ttlMs: 5 }));
    driver.timeMs += 10;
    return driver;
  }

  it('deletes expired znodes under one zxid, with events and without a version check', () => {
    const driver = withThree();
    const applied = driver.reap(driver.reapable());
    expect(applied.code).toBe(0);
    expect(
      driver
        .changes()
        .filter(({ zxid }) => zxid === applied.zxid)
        .map(({ kind, path }) => `${kind} ${path}`)
        .sort(),
    ).toEqual(['deleted /c/t', 'deleted /u']);
    expect(due(driver)).toEqual(['/c']);
    driver.reap(driver.reapable());
    expect(driver.tree.znodeCount).toBe(4);
    expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
  });

  it.each<[string, (driver: TreeDriver) => void]>([
    ['modified', (driver) => driver.write(touch('/u'))],
    ['given a child', (driver) => driver.write(create('/u/x', 'persistent'))],
    [
      'recreated with the same kind',
      (driver) => {
        driver.write(remove('/u'));
        driver.write(create('/u', 'ttl', { ttlMs: 1 }));
        driver.timeMs += 10;
      },
    ],
    [
      'recreated as persistent',
      (driver) => {
        driver.write(remove('/u'));
        driver.write(create('/u', 'persistent'));
      },
    ],
  ])('skips a znode that was %s in the meantime', (_, meanwhile) => {
    const driver = withThree();
    const seen = driver.reapable();
    meanwhile(driver);
    driver.reap(seen);
    expect(driver.tree.lookup('/u')).not.toBeNull();
    expect(driver.tree.lookup('/c/t')).toBeNull();
    expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
  });

  it("skips a znode that has not expired by the entry's timestamp", () => {
    const driver = new TreeDriver();
    driver.write(create('/t', 'ttl', { ttlMs: 1000 }));
    driver.reap(driver.tree.reapable(driver.timeMs + 5000, 10));
    expect(driver.tree.lookup('/t')).not.toBeNull();
  });

  it('never deletes a persistent, ephemeral or unknown znode', () => {
    const driver = new TreeDriver();
    const session = driver.open();
    const zxids = [driver.create('/p'), driver.create('/e', { kind: 'ephemeral' }, { sessionId: session })].map(({ zxid }) => zxid);
    driver.timeMs += UNUSED_CONTAINER_MS_MAX;
    const named = ['/p', '/e', '/none', '/', 'bad'].map((path, i) => ({ path, czxid: zxids[i] ?? 0, mzxid: zxids[i] ?? 0 }));
    expect(driver.reap(named).code).toBe(0);
    expect(driver.tree.znodeCount).toBe(6);
  });

  it('does nothing if it is malformed', () => {
    const driver = withThree();
    const before = driver.tree.znodeCount;
    for (const bytes of [
      [0x0a, 0x05, 0x0a],
      [0x0a, 0x02, 0x0a, 0x05],
      [0x0a, 0x02, 0x10],
      [0x08, 0x01, 0x0a],
    ]) {
      expect(driver.entry(EntryKind.reap, Uint8Array.from(bytes)).code).toBe(ErrorCode.MARSHALLINGERROR);
    }
    expect(driver.tree.znodeCount).toBe(before);
  });
});
