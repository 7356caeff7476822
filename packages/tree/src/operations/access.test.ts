import { encodeOperation, EntryKind, ErrorCode, type Operation } from '@grove/wire';
import { Feature } from '../feature-level';
import { utf8Bytes } from '../memory/utf8';
import { DECODED_BYTES_MAX } from '../state/acl-table';
import { IDENTITIES_MAX } from '../state/identity';
import { TreeState } from '../state/tree-state';
import { loadSnapshot, TEST_LIMITS, TreeDriver } from '../testing/tree-driver';
import { Tree } from '../tree';
import type { ReadCaller } from '../types';
import { ACL_EVALUATED_BYTES_MAX } from './access-check';

/** The output of ZooKeeper's DigestAuthenticationProvider for `bob:secret` and `eve:secret`. */
const BOB = 'digest:bob:fyVmFCwVbTJYrznoSu1koqYEYF0=';
const EVE = 'digest:eve:vcGMCUlWFMiXiG/KAGnEJMiG2ww=';
const CERTIFICATE = 'x509:CN=carol,O=Grove';
const READ = 1;
const WRITE = 2;
const CREATE = 4;
const DELETE = 8;
const ADMIN = 16;

interface Entry {
  rights: number;
  identity: { scheme: string; id: string };
}

function grant(permissions: number, identity: string): Entry {
  const colon = identity.indexOf(':');
  return { rights: permissions, identity: { scheme: identity.slice(0, colon), id: identity.slice(colon + 1) } };
}

const set = (path: string, ...acl: Entry[]): Operation => ({ type: 'setAcl', path, acl, aversion: null });
const get = (path: string): Operation => ({ type: 'getAcl', path });
const as = (...identities: string[]): ReadCaller => ({ sessionId: 0, identities });
const by = (...caller: string[]) => ({ caller });
const data = (path: string): Operation => ({ type: 'setData', path, data: utf8Bytes('x'), version: null });
const remove = (path: string) => ({ type: 'delete', path, version: null }) as const;
const create = (path: string, ...acl: Entry[]) =>
  ({ type: 'create', path, data: new Uint8Array(0), kind: 'persistent', sequential: false, ...(acl.length > 0 && { acl }) }) as const;

function aclOf(driver: TreeDriver, path: string, caller = as('super:')): string[] {
  const { result } = driver.read(get(path), caller);
  if (result?.type !== 'getAcl') throw new Error('no list');
  return result.acl.map(({ rights, identity }) => `${rights} ${identity.scheme}:${identity.id}`);
}

function audit(driver: TreeDriver): void {
  expect(driver.tree.recomputeDigest()).toBe(driver.tree.digest());
}

describe('permissions', () => {
  const OPERATIONS: [string, number, (driver: TreeDriver, identities: string[]) => number][] = [
    ['getData', READ, (driver, identities) => driver.read({ type: 'getData', path: '/p', watch: false }, as(...identities)).code],
    ['exists', READ, (driver, identities) => driver.read({ type: 'exists', path: '/p', watch: false }, as(...identities)).code],
    ['getChildren', READ, (driver, identities) => driver.read({ type: 'getChildren', path: '/p', watch: false }, as(...identities)).code],
    ['getAcl', READ | ADMIN, (driver, identities) => driver.read(get('/p'), as(...identities)).code],
    ['setData', WRITE, (driver, identities) => driver.write(data('/p'), by(...identities)).code],
    ['create', CREATE, (driver, identities) => driver.write(create('/p/new'), by(...identities)).code],
    ['delete', DELETE, (driver, identities) => driver.write(remove('/p/c'), by(...identities)).code],
    ['setAcl', ADMIN, (driver, identities) => driver.write(set('/p', grant(1, 'world:anyone')), by(...identities)).code],
    ['check', READ, (driver, identities) => multi(driver, identities, { type: 'check', path: '/p', version: -1 })],
    ['create in a multi', CREATE, (driver, identities) => multi(driver, identities, create('/p/new'))],
    ['setData in a multi', WRITE, (driver, identities) => multi(driver, identities, data('/p'))],
    ['delete in a multi', DELETE, (driver, identities) => multi(driver, identities, remove('/p/c'))],
    ['getData in a multi', READ, (driver, identities) => multi(driver, identities, { type: 'getData', path: '/p' })],
    ['getChildren in a multi', READ, (driver, identities) => multi(driver, identities, { type: 'getChildren', path: '/p' })],
    ['exists in a multi', READ, (driver, identities) => multi(driver, identities, { type: 'exists', path: '/p' })],
    ['checkNotExists in a multi', READ, (driver, identities) => multi(driver, identities, { type: 'checkNotExists', path: '/p/none' })],
    ['getData in a multiRead', READ, (driver, identities) => multiRead(driver, identities, 'getData')],
    ['getChildren in a multiRead', READ, (driver, identities) => multiRead(driver, identities, 'getChildren')],
    ['exists in a multiRead', READ, (driver, identities) => multiRead(driver, identities, 'exists')],
  ];

  /** Runs a multiRead of `/` and `/p`. Checks that the read of `/` succeeds, and returns the result code of the read of `/p`. */
  function multiRead(driver: TreeDriver, identities: string[], type: 'getData' | 'getChildren' | 'exists'): number {
    const parts = [{ type: 'exists', path: '/' } as const, { type, path: '/p' }];
    const { result } = driver.read({ type: 'multiRead', parts }, as(...identities));
    if (result?.type !== 'multiRead') throw new Error('no results');
    expect(result.results[0]?.code).toBe(0);
    return result.results[1]?.code ?? NaN;
  }

  function multi(driver: TreeDriver, identities: string[], part: unknown): number {
    const parts = [create('/side'), part] as Extract<Operation, { type: 'multi' }>['parts'];
    const { code } = driver.write({ type: 'multi', parts }, by(...identities));
    // If one operation of a multi is denied, the operations before it are rolled back (S47).
    expect(driver.tree.lookup('/side') !== null).toBe(code === 0);
    return code;
  }

  it.each([
    [0, ErrorCode.INVALIDACL],
    [Feature.emptyPermissions, ErrorCode.OK],
  ])('an ACL entry without permissions grants nothing and may be the only entry of an ACL: feature level %i', (level, code) => {
    const driver = new TreeDriver();
    driver.raiseFeatureLevel(level);
    driver.create('/p');
    expect(driver.write(create('/sealed', grant(0, 'world:anyone')), by(BOB)).code).toBe(code);
    expect(driver.write(set('/p', grant(0, 'auth:'), grant(READ, 'world:anyone')), by(BOB)).code).toBe(code);
    if (code === ErrorCode.OK) {
      expect(driver.write(data('/sealed'), by(BOB)).code).toBe(ErrorCode.NOAUTH);
      expect(driver.read(get('/sealed'), as(BOB)).code).toBe(ErrorCode.NOAUTH);
      expect(driver.write(data('/p'), by(BOB)).code).toBe(ErrorCode.NOAUTH);
      expect(aclOf(driver, '/sealed')).toEqual(['0 world:anyone']);
      expect(aclOf(driver, '/p')).toEqual([`0 ${BOB}`, '1 world:anyone']);
      expect(loadSnapshot(driver.tree.beginSnapshot()).digest()).toBe(driver.tree.digest());
    }
    // An ACL entry that omits its permissions is invalid. An entry that deliberately grants none must set `no_rights`.
    const forgotten = encodeOperation(create('/forgotten', grant(0, 'world:anyone')));
    const flag = forgotten.lastIndexOf(1);
    expect(flag).toBeGreaterThan(0);
    forgotten[flag] = 0;
    expect(driver.entry(EntryKind.command, forgotten).code).toBe(ErrorCode.INVALIDACL);
    // Permission bits that are out of range are invalid at every feature level.
    expect(driver.write(create('/more', grant(32, 'world:anyone'))).code).toBe(ErrorCode.INVALIDACL);
    audit(driver);
  });

  const GRANTED: [string, string[]][] = [
    ['world:anyone', []],
    [BOB, [BOB]],
    ['ip:10.0.0.0/8', ['ip:10.2.3.4']],
    ['ip:2001:db8::/32', ['ip:2001:db8::7']],
    [CERTIFICATE, [CERTIFICATE]],
  ];

  it.each(OPERATIONS)('S47 %s requires its permission under every scheme, except for a superuser', (_, needed, attempt) => {
    for (const [granted, subject] of GRANTED) {
      for (const right of [READ, WRITE, CREATE, DELETE, ADMIN, 31]) {
        const fresh = (): TreeDriver => {
          const driver = new TreeDriver();
          driver.create('/p', { acl: [grant(right, granted)] }, by(...subject));
          driver.write(create('/p/c'), by('super:'));
          return driver;
        };
        const driver = fresh();
        // A refused attempt changes nothing, so the next attempt can use the same tree.
        if (granted !== 'world:anyone') {
          expect(attempt(driver, ['ip:11.0.0.1', 'ip:2001:db9::1', EVE, 'x509:CN=other'])).toBe(ErrorCode.NOAUTH);
          expect(attempt(driver, [])).toBe(ErrorCode.NOAUTH);
        }
        // /p/c exists even if the ACL under test does not grant CREATE, because a superuser created it.
        const isGranted = (right & needed) !== 0;
        expect(attempt(driver, ['x509:CN=other', EVE, ...subject])).toBe(isGranted ? 0 : ErrorCode.NOAUTH);
        expect(attempt(isGranted ? fresh() : driver, ['super:'])).toBe(0);
        audit(driver);
      }
    }
  });

  it('are not inherited', () => {
    const driver = new TreeDriver();
    driver.create('/p', { acl: [grant(CREATE, 'world:anyone')] });
    driver.create('/p/c');
    expect(driver.read({ type: 'getData', path: '/p', watch: false }).code).toBe(ErrorCode.NOAUTH);
    expect(driver.read({ type: 'getData', path: '/p/c', watch: false }).code).toBe(0);
    expect(aclOf(driver, '/p/c')).toEqual(['31 world:anyone']);
  });

  it('/zookeeper/config is readable by everyone and writable by no one', () => {
    const driver = new TreeDriver();
    for (const operation of [data('/zookeeper/config'), create('/zookeeper/config/x'), remove('/zookeeper/config/x')]) {
      expect(driver.write(operation, by('super:')).code).toBe(ErrorCode.NOAUTH);
    }
    expect(driver.write(set('/zookeeper/config', grant(31, 'world:anyone')), by('super:')).code).toBe(ErrorCode.NOAUTH);
    expect(aclOf(driver, '/zookeeper/config', as())).toEqual(['1 world:anyone']);
  });

  it("NOAUTH is checked after NONODE (for the znode whose ACL applies) and before the operation's other errors", () => {
    const driver = new TreeDriver();
    driver.create('/p', { acl: [grant(READ, 'world:anyone')] });
    expect(driver.write(create('/none/x')).code).toBe(ErrorCode.NONODE);
    expect(driver.write(create('/p/x', grant(0, 'world:anyone'))).code).toBe(ErrorCode.INVALIDACL);
    expect(driver.write(create('/none/x', grant(0, 'world:anyone'))).code).toBe(ErrorCode.INVALIDACL);
    expect(driver.write(remove('/p/none')).code).toBe(ErrorCode.NOAUTH);
    expect(driver.write({ type: 'setData', path: '/p', data: new Uint8Array(0), version: 9 }).code).toBe(ErrorCode.NOAUTH);
    expect(driver.write({ type: 'setAcl', path: '/p', acl: [grant(31, 'world:anyone')], aversion: 9 }).code).toBe(ErrorCode.NOAUTH);
    expect(driver.write(set('/none', grant(31, 'world:anyone'))).code).toBe(ErrorCode.NONODE);
    expect(driver.write(set('/none', grant(31, 'sasl:x'))).code).toBe(ErrorCode.INVALIDACL);
    expect(driver.write(set('bad', grant(31, 'sasl:x'))).code).toBe(ErrorCode.BADARGUMENTS);
  });

  it('a denied read sets no watch, but exists on a missing znode does', () => {
    const driver = new TreeDriver();
    driver.create('/p', { acl: [grant(WRITE, 'world:anyone')] });
    expect(driver.read({ type: 'getData', path: '/p', watch: true }).watch).toBeNull();
    expect(driver.read({ type: 'exists', path: '/p', watch: true }).watch).toBeNull();
    expect(driver.read({ type: 'exists', path: '/none', watch: true }).watch).not.toBeNull();
  });
});

describe('ACLs', () => {
  it.each<[string, Entry[]]>([
    ['no permissions', [grant(0, 'world:anyone')]],
    ['unknown permission bits', [grant(32, 'world:anyone')]],
    ['negative permissions', [grant(-1, 'world:anyone')]],
    ['unknown scheme', [grant(1, 'sasl:bob')]],
    ['the super scheme', [grant(1, 'super:')]],
    ['world with an ID other than anyone', [grant(1, 'world:bob')]],
    ['a digest without its hash', [grant(1, 'digest:bob')]],
    ['a malformed IP address', [grant(1, 'ip:10.0.0')]],
    ['one invalid entry among two', [grant(1, 'world:anyone'), grant(1, 'ip:10.0.0.0/40')]],
    ['auth without an authenticated identity', [grant(1, 'auth:')]],
    ['too many entries', Array.from({ length: 257 }, (_, n) => grant(1, `ip:10.0.${n >> 8}.${n & 255}`))],
    ['an oversized ACL', Array.from({ length: 40 }, (_, n) => grant(1, `x509:${n}${'x'.repeat(1000)}`))],
    ['an oversized identity', [grant(1, `x509:${'x'.repeat(1020)}`)]],
  ])('INVALIDACL: %s', (_, acl) => {
    const driver = new TreeDriver();
    driver.create('/p');
    // An IP address is not an authenticated identity.
    const caller = by('ip:10.0.0.1');
    expect(driver.create('/x', { acl }, caller).code).toBe(ErrorCode.INVALIDACL);
    expect(driver.write(set('/p', ...acl), caller).code).toBe(ErrorCode.INVALIDACL);
    expect(driver.write(set('/p')).code).toBe(ErrorCode.INVALIDACL);
    audit(driver);
  });

  it.each<[string, number[]]>([
    ['half of a surrogate pair', [0xed, 0xa0, 0x80]],
    ['an invalid lead byte', [0x41, 0xff, 0x41]],
    ['a truncated character', [0x41, 0x41, 0xe2]],
    ['an overlong encoding', [0x41, 0xc1, 0x81]],
  ])('INVALIDACL: an ID that is not valid UTF-8: %s', (_, bytes) => {
    const driver = new TreeDriver();
    const encoded = encodeOperation(create('/x', grant(1, 'x509:ABC')));
    const at = encoded.findIndex((byte, i) => byte === 0x41 && encoded[i + 1] === 0x42 && encoded[i + 2] === 0x43);
    expect(driver.entry(0, encoded).code).toBe(0);
    driver.write(remove('/x'));
    encoded.set(bytes, at);
    expect(driver.entry(0, encoded).code).toBe(ErrorCode.INVALIDACL);
  });

  it('auth expands to the distinct authenticated identities of the session and the call', () => {
    const driver = new TreeDriver();
    const sessionId = driver.open(1, 10_000, ['ip:10.0.0.1', CERTIFICATE]);
    driver.authenticate(sessionId, BOB);
    driver.create(
      '/x',
      { acl: [grant(3, 'auth:whatever'), grant(1, 'ip:10.0.0.1'), grant(3, BOB)] },
      { sessionId, caller: [EVE, BOB, 'super:'] },
    );
    expect(aclOf(driver, '/x')).toEqual([`3 ${CERTIFICATE}`, `3 ${BOB}`, `3 ${EVE}`, '1 ip:10.0.0.1']);
  });

  it('a digest hash is masked for callers without ADMIN', () => {
    const driver = new TreeDriver();
    driver.create('/x', { acl: [grant(READ, 'world:anyone'), grant(31, BOB)] });
    expect(aclOf(driver, '/x', as())).toEqual(['1 world:anyone', '31 digest:bob:x']);
    expect(aclOf(driver, '/x', as(EVE))).toEqual(['1 world:anyone', '31 digest:bob:x']);
    expect(aclOf(driver, '/x', as(BOB))).toEqual(['1 world:anyone', `31 ${BOB}`]);
    driver.create('/y', { acl: [grant(ADMIN, EVE), grant(1, BOB)] });
    expect(aclOf(driver, '/y', as(EVE))).toEqual([`16 ${EVE}`, `1 ${BOB}`]);
    expect(driver.read(get('/y')).code).toBe(ErrorCode.NOAUTH);
  });

  it('setACL increments aversion, changes nothing else and triggers no watch', () => {
    const driver = new TreeDriver();
    driver.create('/x');
    const { result: before } = driver.read({ type: 'exists', path: '/x', watch: false });
    const applied = driver.write({ type: 'setAcl', path: '/x', acl: [grant(17, BOB)], aversion: 0 });
    expect(applied.answer?.result).toEqual({
      type: 'setAcl',
      stat: { ...(before?.type === 'exists' ? before.stat : null), aversion: 1 },
    });
    expect(driver.write({ type: 'setAcl', path: '/x', acl: [grant(17, BOB)], aversion: 0 }, by(BOB)).code).toBe(ErrorCode.BADVERSION);
    expect(driver.changes().at(-1)).toEqual({ zxid: applied.zxid, ordinal: 0, kind: 'aclChanged', path: '/x' });
    expect(driver.write(set('/x', grant(31, 'world:anyone')), by(BOB)).code).toBe(0);
    expect(aclOf(driver, '/x', as())).toEqual(['31 world:anyone']);
    audit(driver);
  });

  it('a change record keeps the ACLs that the znode and its parent had at the time', () => {
    const driver = new TreeDriver();
    driver.create('/p', { acl: [grant(31, BOB)] });
    driver.write(create('/p/c', grant(31, EVE)), by(BOB));
    driver.write(remove('/p/c'), by(BOB));
    driver.write(set('/p', grant(31, CERTIFICATE)), by(BOB));
    driver.write(create('/p/d'), by(CERTIFICATE));
    driver.write(remove('/p/d'), by('super:'));
    driver.write(remove('/p'), by());
    const { tree } = driver;
    const readers = (acl: number): string[] => [BOB, EVE, CERTIFICATE, 'ip:1.2.3.4'].filter((one) => tree.mayRead(acl, as(one)));
    const all = [BOB, EVE, CERTIFICATE, 'ip:1.2.3.4'];
    const expected = [
      ['created /p', [BOB], all],
      ['created /p/c', [EVE], [BOB]],
      ['deleted /p/c', [EVE], [BOB]],
      ['aclChanged /p', [CERTIFICATE], all],
      ['created /p/d', all, [CERTIFICATE]],
      ['deleted /p/d', all, [CERTIFICATE]],
      ['deleted /p', [CERTIFICATE], all],
    ];
    const seen = (from: TreeDriver): unknown[] =>
      from.records().map(({ kind, path, acl, parentAcl }) => [`${kind} ${path}`, readers(acl), readers(parentAcl)]);
    expect(seen(driver)).toEqual(expected);
    audit(driver);
    const loaded = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot()));
    expect(loaded.records()).toEqual(driver.records());
    audit(loaded);
  });
});

describe('the limit on ACL evaluation per operation', () => {
  /** Returns a distinct ACL of maximum size, whose last entry grants all permissions to carol's certificate. */
  const longList = (n: number): Entry[] => [
    ...Array.from({ length: 31 }, (_, k) => grant(31, `x509:CN=${n}-${k}-${'x'.repeat(990)}`)),
    grant(31, CERTIFICATE),
  ];
  /** The number of maximum-size ACLs that is enough to exceed the limit on ACL bytes evaluated per operation. */
  const LISTS = Math.ceil(ACL_EVALUATED_BYTES_MAX / (31 * 1000)) + 2;
  const driver = new TreeDriver(new Tree({ ...TEST_LIMITS, maxMultiParts: 10_000 }));
  driver.create('/deep');
  driver.create('/flat');
  for (let n = 0; n < LISTS; n += 1) {
    driver.create(`/deep/${n}`, { acl: longList(n) });
    driver.create(`/deep/${n}/c`, {}, { caller: [CERTIFICATE] });
    driver.create(`/flat/${n}`, { acl: longList(n), data: utf8Bytes('x') });
  }
  const subtree = { ...remove('/deep'), subtree: true };

  it('rejects a subtree deletion that involves too many ACLs, but allows the same deletion in smaller parts', () => {
    expect(driver.write(subtree, by(CERTIFICATE)).code).toBe(ErrorCode.BADARGUMENTS);
    audit(driver);
    expect(driver.write({ ...remove('/deep/0'), subtree: true }, by(CERTIFICATE)).code).toBe(ErrorCode.OK);
    expect(driver.write({ ...remove('/deep/1'), subtree: true }, by(EVE)).code).toBe(ErrorCode.NOAUTH);
  });

  it('rejects a multi at the part that exceeds the limit, counting repeated ACLs once', () => {
    const check = (n: number) => ({ type: 'check', path: `/flat/${n}`, version: null }) as const;
    const parts = Array.from({ length: LISTS }, (_, n) => check(n));
    const refused = driver.write({ type: 'multi', parts }, by(CERTIFICATE));
    expect(refused.code).toBe(ErrorCode.BADARGUMENTS);
    const alternating = Array.from({ length: 4 * LISTS }, (_, n) => check(n % 2));
    expect(driver.write({ type: 'multi', parts: alternating }, by(CERTIFICATE)).code).toBe(ErrorCode.OK);
  });

  it('fails each part of a multiRead beyond the limit', () => {
    const parts = Array.from({ length: LISTS }, (_, n) => ({ type: 'getData', path: `/flat/${n}` }) as const);
    const { result } = driver.read({ type: 'multiRead', parts }, as(CERTIFICATE));
    if (result?.type !== 'multiRead') throw new Error('no result');
    expect(result.results[0]?.code).toBe(ErrorCode.OK);
    expect(result.results.at(-1)?.code).toBe(ErrorCode.BADARGUMENTS);
    expect(result.results.filter(({ code }) => code === ErrorCode.NOAUTH)).toEqual([]);
  });

  it('shortens pages of children with data, and does not affect a list of names', () => {
    const read = { type: 'getChildren', path: '/flat', watch: false, withData: true } as const;
    expect(driver.read(read, as(CERTIFICATE)).code).toBe(ErrorCode.LISTTOOLONG);
    const names: string[] = [];
    let pages = 0;
    for (
      let pageToken: Uint8Array | undefined = new Uint8Array(0);
      pageToken !== undefined && (pages === 0 || pageToken.length > 0);
      pages += 1
    ) {
      const { result } = driver.read({ ...read, pageSize: 1000, pageToken }, as(CERTIFICATE));
      if (result?.type !== 'getChildren') throw new Error('no result');
      for (const entry of result.entries ?? []) {
        names.push(entry.name);
        expect(entry.data).toEqual(utf8Bytes('x'));
      }
      pageToken = result.nextPageToken;
    }
    expect(pages).toBe(2);
    expect(names.sort()).toEqual(Array.from({ length: LISTS }, (_, n) => String(n)).sort());
  });
});

describe('S48 ACL memory', () => {
  it('stays small after an ACL is replaced many times', () => {
    const state = new TreeState({ ...TEST_LIMITS, historyMaxBytes: 2000 });
    const driver = new TreeDriver(new Tree({ ...TEST_LIMITS, historyMaxBytes: 2000 }, state));
    driver.create('/x');
    const { acls, arena } = state.store;
    const bytes = new Uint8Array(64);
    let reserved = 0;
    for (let n = 0; n < 1_000_000; n += 1) {
      bytes[0] = n;
      bytes[1] = n >> 8;
      bytes[2] = n >> 16;
      acls.release(acls.intern(bytes, 64));
      if (n === 1000) reserved = arena.reservedBytes;
    }
    expect([acls.limit, acls.size, arena.reservedBytes]).toEqual([3, 1, reserved]);
    driver.create('/p');
    driver.create('/p/c');
    for (let n = 0; n < 3000; n += 1) {
      driver.write(set('/x', grant(31, `x509:CN=${n}`)), by('super:'));
      // A child's change record also references the parent's ACL.
      driver.write(set('/p', grant(31, `x509:CN=parent ${n}`)), by('super:'));
      driver.write(data('/p/c'));
    }
    // An unused ACL is retained only while the change history references it, and the history is short in this test.
    expect(acls.size).toBeLessThan(100);
    audit(driver);
    for (const path of ['/x', '/p/c', '/p']) driver.write(remove(path), by('super:'));
    for (let n = 0; n < 100; n += 1) driver.write(data('/'), by());
    expect(acls.size).toBe(1);
    audit(driver);
  });

  it('stores each of many ACLs once and finds it again after the table grows', () => {
    const { acls } = new TreeState(TEST_LIMITS).store;
    const bytesOf = (n: number): Uint8Array => new Uint8Array(Int32Array.of(n, n * 7).buffer);
    const refs = Array.from({ length: 20_000 }, (_, n) => acls.intern(bytesOf(n), 8));
    expect(new Set(refs).size).toBe(20_000);
    refs.forEach((ref, n) => expect(acls.intern(bytesOf(n), 8)).toBe(ref));
    refs.forEach((ref) => acls.release(ref));
    expect(acls.size).toBe(20_001);
    refs.forEach((ref) => acls.release(ref));
    expect(acls.size).toBe(1);
  });

  it('is bounded for the cache of decoded ACLs', () => {
    const { acls } = new TreeState(TEST_LIMITS).store;
    const identity = `x509:CN=${'x'.repeat(1000)}`;
    const list = (n: number): Uint8Array => {
      const entries = Array.from({ length: 30 }, (_, at) => {
        const id = Buffer.from(`${identity}${n}-${at}`);
        return Buffer.concat([Buffer.of(31, id.length & 0xff, id.length >> 8), id]);
      });
      return new Uint8Array(Buffer.concat(entries));
    };
    const refs = Array.from({ length: 300 }, (_, n) => acls.intern(list(n), list(n).length));
    let peak = 0;
    for (const ref of refs) {
      expect(acls.entries(ref)).toHaveLength(30);
      peak = Math.max(peak, acls.decodedBytes);
    }
    expect(peak).toBeGreaterThan(DECODED_BYTES_MAX / 2);
    expect(peak).toBeLessThanOrEqual(DECODED_BYTES_MAX);
    for (const ref of refs) acls.release(ref);
    expect(acls.decodedBytes).toBe(0);
  });

  it('keeps no ACL reference from a failed multi', () => {
    const driver = new TreeDriver();
    driver.create('/x', { acl: [grant(31, BOB)] });
    const before = driver.tree.digest();
    const parts = [create('/a', grant(31, EVE)), create('/a2', grant(31, EVE)), remove('/x'), remove('/none')];
    expect(driver.write({ type: 'multi', parts }).code).toBe(ErrorCode.NONODE);
    audit(driver);
    expect(aclOf(driver, '/x')).toEqual([`31 ${BOB}`]);
    expect(driver.write({ type: 'multi', parts: parts.slice(0, 3) }).code).toBe(0);
    audit(driver);
    expect(driver.tree.digest()).not.toBe(before);
  });
});

describe('session identities', () => {
  const whoAmI = (driver: TreeDriver, caller: ReadCaller): string[] => {
    const { result } = driver.read({ type: 'whoAmI' }, caller);
    if (result?.type !== 'whoAmI') throw new Error('no identities');
    return result.identities.map(({ scheme, id }) => `${scheme}:${id}`);
  };

  it('are replaced on attach if they came from the connection, and kept if they were added', () => {
    const driver = new TreeDriver();
    const sessionId = driver.open(1, 10_000, ['ip:10.0.0.1', CERTIFICATE]);
    expect(driver.authenticate(sessionId, BOB, BOB).code).toBe(0);
    const session: ReadCaller = { sessionId, identities: [] };
    expect(whoAmI(driver, session)).toEqual(['ip:10.0.0.1', CERTIFICATE, 'digest:bob']);
    expect(whoAmI(driver, { sessionId, identities: [EVE, 'ip:10.0.0.1'] })).toEqual([
      'ip:10.0.0.1',
      CERTIFICATE,
      'digest:bob',
      'digest:eve',
    ]);
    driver.attach(sessionId, 1, ['ip:10.0.0.2']);
    expect(whoAmI(driver, session)).toEqual(['ip:10.0.0.2', 'digest:bob']);
    expect(whoAmI(driver, as())).toEqual([]);
    driver.create('/x', { acl: [grant(31, BOB)] });
    expect(driver.write(data('/x'), { sessionId }).code).toBe(0);
    expect(driver.write(data('/x')).code).toBe(ErrorCode.NOAUTH);
    audit(driver);
    driver.expire(sessionId);
    expect(whoAmI(driver, session)).toEqual([]);
    expect(driver.read({ type: 'getData', path: '/x', watch: false }, session).code).toBe(ErrorCode.NOAUTH);
  });

  it('are limited in number, and an addition that exceeds the limit adds nothing', () => {
    const driver = new TreeDriver();
    const sessionId = driver.open(1, 10_000, ['ip:10.0.0.1']);
    const many = Array.from({ length: IDENTITIES_MAX - 1 }, (_, n) => `digest:u${n}:h`);
    expect(driver.authenticate(sessionId, ...many, EVE).code).toBe(ErrorCode.BADARGUMENTS);
    expect(whoAmI(driver, { sessionId, identities: [] })).toEqual(['ip:10.0.0.1']);
    expect(driver.authenticate(sessionId, ...many).code).toBe(0);
    expect(driver.authenticate(sessionId, 'digest:u0:h').code).toBe(0);
    expect(driver.authenticate(sessionId, EVE).code).toBe(ErrorCode.BADARGUMENTS);
    driver.attach(sessionId, 1, ['ip:1.1.1.1', 'ip:1.1.1.2', 'ip:1.1.1.3']);
    expect(whoAmI(driver, { sessionId, identities: [] })).toHaveLength(IDENTITIES_MAX);
    audit(driver);
  });

  it('include superuser status from addAuth only if the replica that the session is attached to has that superuser configured', () => {
    const driver = new TreeDriver();
    const sessionId = driver.open();
    const isRoot = (): boolean => {
      audit(driver);
      return driver.write({ type: 'setAcl', path: '/x', acl: [grant(31, EVE)], aversion: null }, { sessionId }).code === 0;
    };
    driver.create('/x', { acl: [grant(31, EVE)] });
    driver.authenticate(sessionId, BOB, 'super:');
    expect(isRoot()).toBe(true);
    driver.attach(sessionId);
    expect(isRoot()).toBe(true);
    driver.attach(sessionId, 1, [], BOB);
    expect(isRoot()).toBe(true);
    driver.attach(sessionId, 1, [], EVE);
    expect(isRoot()).toBe(false);
    expect(whoAmI(driver, { sessionId, identities: [] })).toEqual(['digest:bob']);
    driver.attach(sessionId, 1, [], '');
    expect(isRoot()).toBe(false);
    driver.attach(sessionId, 1, [], BOB);
    expect(isRoot()).toBe(true);
    expect(whoAmI(driver, { sessionId, identities: [] })).toEqual(['digest:bob', 'super:']);
    // Superuser status that comes from a client certificate is an identity of the connection, not of the session.
    driver.attach(sessionId, 1, ['super:'], '');
    expect(isRoot()).toBe(true);
  });

  it('cannot be added to a closed session or from an older connection', () => {
    const driver = new TreeDriver();
    const sessionId = driver.open();
    driver.attach(sessionId);
    expect(driver.authenticate(99, BOB).code).toBe(ErrorCode.SESSIONEXPIRED);
    const old = driver.entry(7, new Uint8Array(0), { sessionId, generation: 1 });
    expect(old.code).toBe(ErrorCode.SESSIONMOVED);
  });

  it('S50 affect the digest', () => {
    const digests = [BOB, EVE].map((identity) => {
      const driver = new TreeDriver();
      const sessionId = driver.open(1, 10_000, ['ip:10.0.0.1']);
      expect(driver.authenticate(sessionId, identity).code).toBe(0);
      return driver.tree.digest();
    });
    expect(new Set(digests).size).toBe(2);
  });

  it.each([
    ['with a history that references the ACLs', TEST_LIMITS.historyMaxBytes],
    ['without a history, so only the snapshot references them', 0],
  ])('S50 are captured in a snapshot along with all ACLs while both keep changing, %s', (_, historyMaxBytes) => {
    const driver = new TreeDriver(new Tree({ ...TEST_LIMITS, historyMaxBytes }));
    const sessionId = driver.open(1, 10_000, ['ip:10.0.0.1']);
    driver.authenticate(sessionId, BOB);
    for (let n = 0; n < 50; n += 1) driver.create(`/n${n}`, { acl: [grant(31, `x509:CN=${n % 7}`), grant(1, `ip:10.0.0.${n}`)] });
    const cursor = driver.tree.beginSnapshot();
    const digest = driver.tree.digest();
    const first = [cursor.next(40), cursor.next(40)].filter((chunk) => chunk !== null);
    driver.authenticate(sessionId, EVE);
    for (let n = 0; n < 50; n += 1)
      driver.write(n % 2 === 0 ? remove(`/n${n}`) : set(`/n${n}`, grant(31, `x509:CN=new${n}`)), by('super:'));
    const loaded = new TreeDriver(loadSnapshot(cursor, first, { ...TEST_LIMITS, historyMaxBytes }));
    expect(loaded.tree.digest()).toBe(digest);
    audit(loaded);
    audit(driver);
    expect(whoAmI(loaded, { sessionId, identities: [] })).toEqual(['ip:10.0.0.1', 'digest:bob']);
    expect(aclOf(loaded, '/n8')).toEqual(['31 x509:CN=1', '1 ip:10.0.0.8']);
  });
});
