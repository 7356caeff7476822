import { SeededRandom } from '@grove/test-kit';
import {
  EntryKind,
  ErrorCode,
  encodeMessage,
  encodeUtf8,
  type Acl,
  type ExportStep,
  type ImportBatch,
  type ImportChange,
  type ImportedZnode,
} from '@grove/wire';
import { POLICY_PATH } from '@grove/access-policy';
import { Feature } from '../feature-level';
import { importedSecretHash } from '../state/imported-secret';
import { TreeDriver, loadSnapshot } from '../testing/tree-driver';
import { storedAcl, whyNotImportable } from './importable';

const SOURCE_ZXID = 14 * 2 ** 32 + 4_000;
const OWNER = -0x0123_4567_89ab_cdefn;
const acl = (rights: number, scheme: string, id: string): Acl => ({ rights, identity: { scheme, id } });

function znode(path: string, fields: Partial<ImportedZnode> = {}): ImportedZnode {
  const stat = { czxid: 10, mzxid: 20, pzxid: 30, ctimeMs: 1_000, mtimeMs: 2_000, version: 3, creations: 0, aversion: 5 };
  return { path, data: encodeUtf8('data'), acl: [], kind: 'persistent', owner: 0n, ttlMs: 0, ...stat, ...fields };
}
const put = (path: string, fields?: Partial<ImportedZnode>): ImportChange => ({ znode: znode(path, fields) });
const session = (id = OWNER, timeoutMs = 6_000): ImportChange => ({ session: { id, timeoutMs } });

class Importer extends TreeDriver {
  private sequence = 0;

  constructor(level = 4) {
    super();
    this.raiseFeatureLevel(level);
    this.zxid = 15 * 2 ** 32;
  }

  send(changes: readonly ImportChange[], fields: Partial<ImportBatch> = {}): string {
    this.sequence = fields.sequence ?? this.sequence + 1;
    const batch = { runId: 7, sequence: this.sequence, sourceZxid: SOURCE_ZXID, changes, finish: false, ...fields };
    const { code, answer } = this.entry(EntryKind.import, encodeMessage('ImportStateRequest', batch));
    return code === ErrorCode.OK ? 'ok' : answer?.message || String(code);
  }

  finish(changes: readonly ImportChange[] = []): string {
    return this.send(changes, { finish: true });
  }
}

test('an imported znode keeps its Stat, and later writes continue its version and sequence counter', () => {
  const importer = new Importer();
  expect(importer.finish([put('/a', { creations: 41 }), put('/a/b', { data: null })])).toBe('ok');
  expect(importer.read({ type: 'exists', path: '/a', watch: false }).result).toMatchObject({
    stat: { czxid: 10, mzxid: 20, pzxid: 30, ctimeMs: 1_000, mtimeMs: 2_000, version: 3, cversion: 81, aversion: 5, numChildren: 1 },
  });
  expect(importer.tree.currentValue('/a/b')?.noData).toBe(true);
  expect(importer.create('/a/n-', { sequential: true }).answer?.result).toMatchObject({ path: '/a/n-0000000041' });
  expect(importer.write({ type: 'setData', path: '/a', data: encodeUtf8('x'), version: 3 }).code).toBe(ErrorCode.OK);
});

test('until the finish, writes are refused, nothing is reaped and imported sessions do not expire', () => {
  const importer = new Importer();
  importer.send([session(), put('/lock', { kind: 'ephemeral', owner: OWNER }), put('/old', { kind: 'ttl', ttlMs: 5 })]);
  const id = importer.tree.imports.sessionOf(OWNER)?.id ?? 0;
  expect(importer.create('/mine').code).toBe(ErrorCode.NOTREADONLY);
  expect(importer.write({ type: 'close' }, { sessionId: id }).code).toBe(ErrorCode.NOTREADONLY);
  expect(importer.write({ type: 'close' }, { sessionId: importer.open() }).code).toBe(ErrorCode.OK);
  importer.expire(id);
  importer.reap([{ path: '/old', czxid: 10, mzxid: 20 }]);
  expect(importer.reapable()).toEqual([]);
  expect(importer.tree.znodeCount).toBe(6);

  importer.finish();
  importer.reap(importer.reapable());
  importer.expire(id);
  expect(importer.tree.znodeCount).toBe(4);
  expect(importer.tree.imports.sessionOf(OWNER)).toBeUndefined();
});

test('the retry of a refused write names the migration, although its message is not stored', () => {
  const importer = new Importer(Feature.unstoredMessages);
  importer.send([put('/a')]);
  const fields = { requestId: new Uint8Array(16) };
  const { answer } = importer.create('/mine', {}, fields);
  expect(answer?.message).toContain('see grove migrate run');
  expect(importer.create('/mine', {}, fields)).toMatchObject({ repeated: true, answer });
});

test("the finish ends the cluster's own sessions and its history, because their watches missed the import", () => {
  const importer = new Importer();
  const own = importer.open();
  importer.finish([session()]);
  expect(importer.tree.session(own)).toBeUndefined();
  expect(importer.tree.imports).toMatchObject({ phase: 'finished', finishedZxid: importer.zxid });
  expect(importer.tree.history.firstZxid).toBe(importer.zxid + 1);
  const imported = importer.tree.imports.sessionOf(OWNER);
  expect(imported).toMatchObject({ zookeeperId: OWNER, timeoutMs: 6_000 });
  expect(importer.tree.sessionSecretMatches(imported?.id ?? 0, importedSecretHash(OWNER))).toBe(true);
});

test("attaching to an imported session does not inherit the previous connection's identities", () => {
  const importer = new Importer();
  importer.finish([session()]);
  const sessionId = importer.tree.imports.sessionOf(OWNER)?.id ?? 0;
  importer.authenticate(sessionId, 'digest:owner:hash', 'super:');
  const attach = { sessionId, secretHash: importedSecretHash(OWNER), identities: ['ip:10.0.0.9'], generation: 0 };
  expect(importer.entry(EntryKind.sessionAttach, encodeMessage('peer.SessionAttached', attach)).code).toBe(ErrorCode.OK);
  expect(importer.tree.session(sessionId)?.identities).toEqual(['ip:10.0.0.9']);
});

test('an imported session does not take the ID of a session that is open', () => {
  const importer = new Importer();
  const { zxid } = importer;
  importer.zxid = 1;
  const own = importer.open();
  importer.zxid = zxid;
  importer.send([session(1n), session(2n), session(3n)]);
  expect(importer.tree.session(own)?.zookeeperId).toBeNull();
  expect(importer.tree.sessionCount).toBe(4);
});

test('imported quotas are enforced and count the imported znodes', () => {
  const importer = new Importer();
  importer.finish([
    put('/zookeeper/quota/a'),
    put('/zookeeper/quota/a/zookeeper_limits', { data: encodeUtf8('count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2') }),
    put('/zookeeper/quota/a/zookeeper_stats'),
    put('/a'),
    put('/a/b'),
  ]);
  expect(importer.tree.imports.znode('/zookeeper/quota/a/zookeeper_stats')?.data).toEqual(encodeUtf8('count=2,bytes=8'));
  expect(importer.create('/a/c').code).toBe(ErrorCode.QUOTAEXCEEDED);
});

test("Grove's own znodes are neither replaced nor deleted", () => {
  const importer = new Importer();
  const before = importer.tree.currentValue('/zookeeper/config');
  expect(importer.send([put('/zookeeper/config'), { deletedPath: '/zookeeper/quota' }])).toBe('ok');
  expect(importer.tree.currentValue('/zookeeper/config')).toEqual(before);
  expect([...importer.tree.imports.znodes()].map(({ path }) => path)).toEqual(['/', '/zookeeper', '/zookeeper/quota']);
});

describe('the order of batches', () => {
  test('a repeated batch has no effect, also after the finish', () => {
    const importer = new Importer();
    importer.send([put('/a')]);
    importer.finish([put('/a', { version: 4 })]);
    expect(importer.send([put('/a')], { sequence: 1 })).toBe('ok');
    expect(importer.send([], { sequence: 2, finish: true })).toBe('ok');
    expect(importer.tree.imports.znode('/a')?.version).toBe(4);
    expect(importer.send([], { runId: 8, sequence: 1 })).toMatch(/already finished an import/);
  });

  test('a new run takes over and keeps what was imported', () => {
    const importer = new Importer();
    importer.send([put('/a')]);
    expect(importer.send([put('/a/b')], { runId: 8, sequence: 1 })).toBe('ok');
    expect(importer.finish()).toMatch(/another run has taken over/);
  });

  test('a run cannot finish after a missing or failed batch', () => {
    const importer = new Importer();
    importer.send([]);
    expect(importer.send([], { sequence: 3 })).toBe('expected batch 2, but received batch 3');
    expect(importer.send([put('/no/parent')], { sequence: 2 })).not.toBe('ok');
    expect(importer.send([], { sequence: 2, finish: true })).toMatch(/an earlier batch of this run failed/);
  });
});

test('an import needs feature level 4, an empty cluster and a zxid above the source', () => {
  expect(new Importer(3).send([])).toBe(String(ErrorCode.UNIMPLEMENTED));
  expect(new Importer().send([], { sourceZxid: 16 * 2 ** 32 })).toMatch(/is not above ZooKeeper's zxid/);
  const used = new Importer();
  used.create('/mine');
  expect(used.send([])).toMatch(/not empty/);
  expect(used.create('/still-writable').code).toBe(ErrorCode.OK);
});

test.each<[string, ImportChange[], RegExp]>([
  ['a missing parent', [put('/a/b')], /"\/a\/b": its parent has not been imported/],
  ['an unknown owner', [put('/a', { kind: 'ephemeral', owner: OWNER })], /session that owns it/],
  ['an ephemeral parent', [session(), put('/a', { kind: 'ephemeral', owner: OWNER }), put('/a/b')], /parent is ephemeral/],
  ['an ephemeral with children', [session(), put('/a'), put('/a/b'), put('/a', { kind: 'ephemeral', owner: OWNER })], /has children/],
  ['a future zxid', [put('/a', { pzxid: 16 * 2 ** 32 })], /not below the cluster's zxid/],
  ['too much data', [put('/a', { data: new Uint8Array(1001) })], /larger than 1000 bytes/],
  ['deleting a parent', [put('/a'), put('/a/b'), { deletedPath: '/a' }], /cannot delete znode "\/a": it has children/],
  ['closing an owner', [session(), put('/a', { kind: 'ephemeral', owner: OWNER }), { closedSessionId: OWNER }], /still owns/],
  ['a changed timeout', [session(), session(OWNER, 1)], /session 0xfedcba9876543211 was imported with another timeout/],
])('%s is refused and leaves a consistent state', (_name, changes, message) => {
  const importer = new Importer();
  expect(importer.finish(changes)).toMatch(message);
  expect(importer.tree.imports.phase).toBe('importing');
  expect(importer.tree.recomputeDigest()).toBe(importer.tree.digest());
});

test.each<[ImportedZnode, RegExp]>([
  [znode('a'), /path is invalid/],
  [znode(POLICY_PATH), /access policy/],
  [znode('/', { kind: 'container' }), /must be persistent/],
  [znode('/a', { kind: 'ttl' }), /TTL of 0 ms/],
  [znode('/a', { ctimeMs: -1 }), /zxid or time -1/],
  [znode('/a', { acl: [acl(1, 'custom', 'x')] }), /scheme "custom"/],
  [znode('/a', { acl: [acl(1, 'sasl', 'x'.repeat(1024))] }), /identity of 1029 bytes/],
  [znode('/a', { acl: Array.from({ length: 257 }, () => acl(1, 'sasl', 'x')) }), /257 entries/],
  [znode('/a', { acl: Array.from({ length: 40 }, () => acl(1, 'sasl', 'x'.repeat(1000))) }), /ACL takes/],
])('whyNotImportable explains case %#', (refused, message) => {
  expect(whyNotImportable(refused)).toMatch(message);
});

test.each([1, 2, 3, 4, 5])('seed %i: random changes give the expected znodes, also in snapshots taken meanwhile', (seed) => {
  const random = new SeededRandom(seed);
  const below = (limit: number): number => random.below(limit);
  const pick = <T>(items: readonly T[]): T => items[below(items.length)] as T;
  const acls = [[], [acl(63, 'world', 'anyone')], [acl(1, 'sasl', 'é@X'), acl(0, 'ip', '10.0.0.0/8')], [acl(31, 'digest', 'a:b')]];
  const importer = new Importer();
  importer.send([session(OWNER), session(1n << 56n)]);
  const expected = new Map([...importer.tree.imports.znodes()].map((known) => [known.path, known]));
  const hasChildren = (path: string): boolean => [...expected.keys()].some((other) => other.startsWith(`${path}/`));

  for (let round = 0; round < 20; round += 1) {
    const cursor = importer.tree.beginSnapshot();
    const first = [cursor.next(200), cursor.next(200), cursor.next(200)].filter((chunk) => chunk !== null).map((chunk) => chunk.slice());
    for (let step = 0; step < 30; step += 1) {
      const parent = pick([...expected.values()].filter(({ path, kind }) => kind !== 'ephemeral' && path.length < 5)).path;
      const path = `${parent === '/' ? '' : parent}/${below(6)}`;
      if (below(4) === 0 && !hasChildren(path)) {
        expect(importer.send([{ deletedPath: path }])).toBe('ok');
        expected.delete(path);
        continue;
      }
      const kind = pick(['persistent', 'container', 'ttl', ...(hasChildren(path) ? [] : ['ephemeral'])] as ImportedZnode['kind'][]);
      const next = znode(path, {
        kind,
        owner: kind === 'ephemeral' ? pick([OWNER, 1n << 56n]) : 0n,
        ttlMs: kind === 'ttl' ? 1 + below(2) : 0,
        czxid: SOURCE_ZXID - below(4),
        data: pick([null, new Uint8Array(0), new Uint8Array(below(300)).fill(step)]),
        acl: pick(acls),
        version: below(9) - 4,
        creations: below(9) - 4,
      });
      expect(importer.send([{ znode: next }])).toBe('ok');
      expected.set(path, { ...next, acl: storedAcl(next.acl) });
    }
    expect(loadSnapshot(cursor, first).recomputeDigest()).toBe(cursor.digest);
    expect(importer.tree.recomputeDigest()).toBe(importer.tree.digest());
  }

  const reloaded = loadSnapshot(importer.tree.beginSnapshot());
  expect(new Map([...reloaded.imports.znodes()].map((found) => [found.path, found]))).toEqual(expected);
  expect(reloaded.imports.sessions()).toEqual(importer.tree.imports.sessions());
  // The order of the deletions shows that both replicas list each session's ephemeral znodes in the same order.
  const deletions = [importer, new TreeDriver(reloaded)].map((driver) => {
    const finish = { runId: 9, sequence: 1, sourceZxid: SOURCE_ZXID, changes: [], finish: true };
    driver.entry(EntryKind.import, encodeMessage('ImportStateRequest', finish));
    driver.expire(1, 2);
    return driver.changes();
  });
  expect(deletions[0]?.length).toBeGreaterThan(0);
  expect(deletions[1]).toEqual(deletions[0]);
});

describe('the return to ZooKeeper', () => {
  function switched(level = 5): { importer: Importer; step: (exportStep: ExportStep, sequence?: number, runId?: number) => string } {
    const importer = new Importer(level);
    importer.send([session(), put('/lock', { kind: 'ephemeral', owner: OWNER })], { finish: true, lastSourceZxid: SOURCE_ZXID });
    const step = (exportStep: ExportStep, sequence?: number, runId = 8): string =>
      importer.send([], { runId, sourceZxid: 0, exportStep, ...(sequence !== undefined && { sequence }) });
    return { importer, step };
  }

  test('a frozen cluster refuses writes and imports, keeps the imported sessions, and resumes after a cancellation', () => {
    const { importer, step } = switched();
    const id = importer.tree.imports.sessionOf(OWNER)?.id ?? 0;
    const own = importer.open();
    expect([step('claim', 1), step('freeze')]).toEqual(['ok', 'ok']);
    expect(importer.create('/a').code).toBe(ErrorCode.NOTREADONLY);
    expect(importer.send([put('/a')], { runId: 9, sequence: 1 })).toContain('returning its state');
    importer.expire(id);
    expect(loadSnapshot(importer.tree.beginSnapshot()).imports).toMatchObject({ phase: 'exporting', lastSourceZxid: SOURCE_ZXID });
    expect(step('cancel', 3)).toBe('ok');
    expect([importer.create('/a').code, importer.tree.session(id)?.id, importer.tree.session(own)?.id]).toEqual([ErrorCode.OK, id, own]);
  });

  test("the handover ends the cluster's own sessions, and another import can follow", () => {
    const { importer, step } = switched();
    const own = importer.open();
    expect([step('claim', 1), step('freeze')]).toEqual(['ok', 'ok']);
    expect(importer.send([], { runId: 8, sourceZxid: 0, exportStep: 'handOver', lastSourceZxid: 2 ** 40 })).toBe('ok');
    expect([importer.tree.session(own), importer.tree.imports.sessions().length]).toEqual([undefined, 1]);
    expect(importer.tree.imports).toMatchObject({ phase: 'importing', finishedZxid: 0, lastSourceZxid: 2 ** 40 });
    expect(step('cancel')).toContain('handed the state over');
    expect(importer.send([put('/a')], { runId: 9, sequence: 1, finish: true })).toBe('ok');
  });

  test('a delayed step of an earlier run has no effect', () => {
    const { importer, step } = switched();
    expect(step('freeze', 1)).toContain('must be a claim');
    expect([step('claim', 1, 5), step('handOver', 2, 5)]).toEqual(['ok', expect.stringContaining('must be frozen')]);
    expect([step('claim', 1), step('freeze'), step('claim', 1, 9)]).toEqual(['ok', 'ok', 'ok']);
    expect(step('handOver', 3)).toContain('another run has taken over');
    expect(step('cancel', 2, 9)).toBe('ok');
    expect([step('freeze', 2), importer.tree.imports.phase]).toEqual([expect.stringContaining('another run'), 'finished']);
  });

  test('below feature level 5, the new fields are ignored', () => {
    const { importer, step } = switched(4);
    expect([step('claim', 1), importer.tree.imports.lastSourceZxid]).toEqual([expect.stringContaining('already finished'), 0]);
  });
});
