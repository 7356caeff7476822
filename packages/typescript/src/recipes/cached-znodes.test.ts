import type { Stat } from '../index';
import { CachedZnodes } from './cached-znodes';

const stat = (mzxid: number, version: number): Stat => ({
  czxid: 1,
  mzxid,
  pzxid: 1,
  ctimeMs: 0,
  mtimeMs: 0,
  version,
  cversion: 0,
  aversion: 0,
  kind: 'persistent',
  ownerSessionId: 0,
  ttlMs: 0,
  dataLength: 1,
  numChildren: 0,
});
const put = (znodes: CachedZnodes, path: string, text: string, mzxid: number, version = 0) =>
  znodes.put(path, Buffer.from(text), stat(mzxid, version));

test('ignores an older read and applies both writes of one multi', () => {
  const znodes = new CachedZnodes();
  expect(put(znodes, '/a', 'new', 7, 3)).toMatchObject({ path: '/a', previous: null });
  expect(put(znodes, '/a', 'old', 5, 2)).toBeNull();
  expect(put(znodes, '/a', 'same', 7, 3)).toBeNull();
  expect(put(znodes, '/a', 'second', 7, 4)?.previous?.text).toBe('new');
  expect(znodes.get('/a')?.text).toBe('second');
});

test('indexes children by parent, including the root', () => {
  const znodes = new CachedZnodes();
  for (const path of ['/', '/a', '/a/b', '/a/c']) put(znodes, path, 'x', 1);
  const names = (path: string): string[] => znodes.children(path).map(({ name }) => name);
  expect([names('/'), names('/a'), names('/none')]).toEqual([['a'], ['b', 'c'], []]);
  expect(znodes.delete('/a/b')).toMatchObject({ path: '/a/b', znode: null });
  expect(znodes.delete('/a/b')).toBeNull();
  expect(names('/a')).toEqual(['c']);
});

test('does not confuse parents whose paths are similar', () => {
  const znodes = new CachedZnodes();
  for (const path of ['/a/1', '/ab', '/a/2', '/b/1', '/b/1/1']) put(znodes, path, 'x', 1);
  expect(['/', '/a', '/b', '/b/1', '/ab'].map((path) => znodes.childCount(path))).toEqual([1, 2, 1, 1, 0]);
});

test.each([1, 2, 7])('lists children oldest first if the list is read after every %i changes', (interval) => {
  const znodes = new CachedZnodes();
  let seed = 1;
  const random = (limit: number): number => (seed = (seed * 48_271) % 0x7fffffff) % limit;
  for (let zxid = 10; zxid < 500; zxid += 1) {
    const path = `/s/${random(8)}`;
    const czxid = (random(5) > 0 ? znodes.get(path)?.czxid : undefined) ?? zxid - random(4);
    if (random(3) === 0) znodes.delete(path);
    else znodes.put(path, Buffer.from('x'), { ...stat(zxid, 0), czxid });
    if (zxid % interval !== 0) continue;
    const list = znodes.childrenByAge('/s');
    expect(list).toEqual([...znodes.values()].sort((one, other) => one.czxid - other.czxid));
    // Readers share the list, so none may change it.
    expect([znodes.childrenByAge('/s') === list, Object.isFrozen(list)]).toEqual([true, true]);
  }
});

test('changesTo reports exactly the deleted, created and changed znodes', () => {
  const before = new CachedZnodes();
  const after = new CachedZnodes();
  for (const [path, mzxid] of [
    ['/gone', 1],
    ['/kept', 2],
    ['/changed', 3],
  ] as const)
    put(before, path, 'x', mzxid);
  for (const [path, mzxid] of [
    ['/kept', 2],
    ['/changed', 9],
    ['/new', 8],
  ] as const)
    put(after, path, 'y', mzxid);
  const changes = before.changesTo(after).map(({ path, znode, previous }) => `${path} ${previous?.mzxid} ${znode?.mzxid}`);
  expect(changes).toEqual(['/gone 1 undefined', '/changed 3 9', '/new undefined 8']);
});
