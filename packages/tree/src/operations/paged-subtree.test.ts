import { SeededRandom } from '@grove/test-kit';
import { ErrorCode, encodeUtf8, type Acl, type GetSubtreeRequest, type GetSubtreeResponse } from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, encodePolicy, type AccessRule } from '@grove/access-policy';
import { RecordWriter } from '../memory/record-codec';
import { TreeDriver, loadSnapshot } from '../testing/tree-driver';
import { Tree } from '../tree';
import { PAGE_SEARCH_STEPS_MAX } from '../tree-limits';
import { readSubtreeToken, writeSubtreeToken } from './subtree-token';

const LIMITS = { maxDataBytes: 1 << 20, maxMultiParts: 100_000, historyMaxBytes: 1 << 20 };
const ANN = { sessionId: 0, identities: ['x509:CN=ann'] };
const NO_READ: Acl[] = [{ rights: 30, identity: { scheme: 'world', id: 'anyone' } }];
const NO_BYTES = new Uint8Array(0);
type Request = Partial<GetSubtreeRequest>;

function treeOf(...paths: string[]): TreeDriver {
  const driver = new TreeDriver(new Tree(LIMITS));
  for (const path of paths) driver.create(path, { parents: true, data: encodeUtf8(path) });
  return driver;
}

function page(driver: TreeDriver, request: Request): GetSubtreeResponse {
  const { code, result } = driver.read({ type: 'getSubtree', path: '/r', ...request }, ANN);
  if (result?.type !== 'getSubtree') throw new Error(`getSubtree failed with code ${code}`);
  // The token is a view of a buffer that the next operation overwrites.
  return result.nextPageToken === undefined ? result : { ...result, nextPageToken: result.nextPageToken.slice() };
}

function pages(driver: TreeDriver, request: Request = {}): GetSubtreeResponse[] {
  const all = [page(driver, request)];
  for (let pageToken = all[0]?.nextPageToken; pageToken !== undefined; pageToken = all.at(-1)?.nextPageToken) {
    all.push(page(driver, { ...request, pageToken }));
  }
  return all;
}

/** Returns the paths of all pages. An unreadable znode is marked with `!`. */
const listed = (driver: TreeDriver, request: Request = {}): string[] =>
  pages(driver, request).flatMap(({ nodes }) => nodes.map(({ path, unreadable }) => (unreadable === true ? `${path}!` : path)));
const tokenAfter = (driver: TreeDriver, pageSize: number): Uint8Array => page(driver, { pageSize }).nextPageToken ?? NO_BYTES;
const remove = (driver: TreeDriver, path: string): unknown => driver.write({ type: 'delete', path, version: null, subtree: true });

function setRules(driver: TreeDriver, rules: readonly Omit<AccessRule, 'who'>[]): void {
  driver.raiseFeatureLevel(3);
  const roles = [{ name: 'admin', members: ['x509:CN=boss'] }];
  const data = encodePolicy({ anonymous: false, users: [], roles, rules: rules.map((rule) => ({ ...rule, who: 'x509:CN=ann' })) });
  expect(driver.create(POLICY_PATH, { data, acl: POLICY_ACL }, { caller: ['super:'] }).code).toBe(ErrorCode.OK);
}

/** Returns a token with the root of `pageToken` and the given position. */
function forged(pageToken: Uint8Array, path: string, ...czxids: number[]): Uint8Array {
  const token = readSubtreeToken(pageToken);
  if (token === null) throw new Error('the token is malformed');
  const out = new RecordWriter(64);
  writeSubtreeToken(out, { ...token, path: encodeUtf8(path), keys: czxids.map((czxid) => ({ czxid, ordinal: 0 })) });
  return out.take();
}

test.each([0, 1, 2])('returns parents before children, and honours the depth limit, with page size %i', (pageSize) => {
  const driver = treeOf('/r/a/x', '/r/b', '/rest');
  expect(listed(driver, { pageSize })).toEqual(['/r', '/r/b', '/r/a', '/r/a/x']);
  expect(listed(driver, { pageSize, maxDepth: 1 })).toEqual(['/r', '/r/b', '/r/a']);
  expect(listed(driver, { pageSize, maxDepth: 1, path: '/' })).toEqual(['/', '/rest', '/r', '/zookeeper']);
  expect(listed(driver, { pageSize, path: '/none' })).toEqual([]);
});

test('omits the data on request', () => {
  expect(page(treeOf('/r'), { withoutData: true }).nodes).toMatchObject([{ data: NO_BYTES, stat: { dataLength: 2 } }]);
});

test('returns a znode of the maximum size on a page of its own', () => {
  const driver = treeOf('/r/a');
  driver.create('/r/large', { data: new Uint8Array(LIMITS.maxDataBytes) });
  expect(pages(driver).map(({ nodes }) => nodes.map(({ path }) => path))).toEqual([['/r'], ['/r/large'], ['/r/a']]);
});

test('bounds the search for a deleted position, and continues it on the next page', () => {
  const driver = treeOf('/r/old', '/r/next');
  const pageToken = tokenAfter(driver, 1);
  const create = { type: 'create', path: '/r/n', data: NO_BYTES, kind: 'persistent', sequential: true } as const;
  driver.write({ type: 'multi', parts: new Array<typeof create>(PAGE_SEARCH_STEPS_MAX + 10).fill(create) });
  remove(driver, '/r/next');
  expect(pages(driver, { pageToken }).map(({ nodes }) => nodes.map(({ path }) => path))).toEqual([[], ['/r/old']]);
});

test('ephemeralOnly returns ephemeral and unreadable znodes, and bounds the search of a page', () => {
  const driver = treeOf('/r/a', '/r/private');
  const sessionId = driver.open();
  for (const path of ['/r/a/e', '/r/private/e']) driver.create(path, { kind: 'ephemeral' }, { sessionId });
  driver.write({ type: 'setAcl', path: '/r/private', acl: NO_READ, aversion: null });
  const create = { type: 'create', path: '/r/n', data: NO_BYTES, kind: 'persistent', sequential: true } as const;
  driver.write({ type: 'multi', parts: new Array<typeof create>(PAGE_SEARCH_STEPS_MAX + 10).fill(create) });
  expect(pages(driver, { ephemeralOnly: true }).map(({ nodes }) => nodes.length)).toEqual([0, 2]);
  expect(listed(driver, { ephemeralOnly: true })).toEqual(['/r/private!', '/r/a/e']);
});

describe('permissions', () => {
  test('a znode whose ACL denies READ is listed without its data, Stat and descendants', () => {
    const driver = treeOf('/r/a', '/r/private/x');
    driver.write({ type: 'setAcl', path: '/r/private', acl: NO_READ, aversion: null });
    expect(listed(driver, { pageSize: 1 })).toEqual(['/r', '/r/private!', '/r/a']);
    expect(page(driver, {}).nodes[1]).toEqual({ path: '/r/private', data: NO_BYTES, stat: null, unreadable: true });
  });

  test.each([0, 1])('the policy hides znodes, but not the ancestors of readable znodes, with page size %i', (pageSize) => {
    const driver = treeOf('/r/h0', '/r/a/y', '/r/a/h', '/r/a/x/ok', '/r/a/x/denied/below', '/r/a/h2', '/r/h1', '/r/b', '/r/h2');
    const readable = ['/r/a/x', '/r/a/y', '/r/b'].map((path) => ({ path, allow: ['read'] as const }));
    setRules(driver, [...readable, { path: '/r/a/x/denied', deny: ['read'] }]);
    expect(listed(driver, { pageSize })).toEqual(['/r!', '/r/b', '/r/a!', '/r/a/x', '/r/a/x/ok', '/r/a/y']);
  });

  test.each(['ACL', 'policy'])('a token does not continue below a znode that the %s has made unreadable', (deniedBy) => {
    const driver = treeOf('/r/a', '/r/private/x', '/r/private/y');
    const pageToken = tokenAfter(driver, 2);
    if (deniedBy === 'ACL') driver.write({ type: 'setAcl', path: '/r/private', acl: NO_READ, aversion: null });
    else
      setRules(driver, [
        { path: '/r', allow: ['read'] },
        { path: '/r/private', deny: ['read'] },
      ]);
    expect(listed(driver, { pageToken })).toEqual(['/r/a']);
  });
});

describe('an invalid token', () => {
  const codeOf = (driver: TreeDriver, pageToken: Uint8Array, path = '/r'): number =>
    driver.read({ type: 'getSubtree', path, pageToken }).code;

  test('is rejected if it is truncated, belongs to another path, or comes from a later state', () => {
    const driver = treeOf('/r/a', '/s/a');
    const token = tokenAfter(driver, 1);
    for (let length = 1; length < token.length; length += 1) expect(codeOf(driver, token.subarray(0, length))).toBe(ErrorCode.BADARGUMENTS);
    expect(codeOf(driver, token, '/s')).toBe(ErrorCode.BADARGUMENTS);
    expect(codeOf(treeOf('/r/a'), token)).toBe(ErrorCode.BADARGUMENTS);
  });

  test('cannot leave the root', () => {
    const driver = treeOf('/rest', '/r/a', '/secret');
    const token = tokenAfter(driver, 1);
    expect(codeOf(driver, forged(token, 'est', 1))).toBe(ErrorCode.BADARGUMENTS);
    expect(listed(driver, { pageToken: forged(token, '/../secret', 3, 3) })).toEqual(['/r/a']);
  });
});

test.each([...Array(30).keys()])('returns each lasting znode once, despite deletions and changes of replica: seed %i', (seed) => {
  const random = new SeededRandom(seed);
  const randomPath = (): string => `/r${Array.from({ length: 1 + random.below(4) }, () => `/n${random.below(4)}`).join('')}`;
  let driver = treeOf(...Array.from({ length: 60 }, randomPath));
  const lasting = new Set(listed(driver));
  const seen: string[] = [];
  let pageToken: Uint8Array | undefined = NO_BYTES;
  while (pageToken !== undefined) {
    const result = page(driver, { pageSize: 1 + random.below(4), pageToken });
    seen.push(...result.nodes.map(({ path }) => path));
    pageToken = result.nextPageToken;
    // Delete the token's znode or one of its ancestors, or another znode.
    const next = `/r${new TextDecoder().decode(readSubtreeToken(pageToken ?? NO_BYTES)?.path)}`;
    const victim = random.chance(0.5) ? next.split('/', 4 + random.below(3)).join('/') : randomPath();
    if (random.chance(0.5)) {
      remove(driver, victim);
      for (const path of lasting) if (`${path}/`.startsWith(`${victim}/`)) lasting.delete(path);
    }
    driver.create(random.pick([next, randomPath()]), { parents: true });
    if (random.chance(0.2)) driver = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot(), [], LIMITS));
  }
  expect(new Set(seen).size).toBe(seen.length);
  expect([...lasting].filter((path) => !seen.includes(path))).toEqual([]);
});
