import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Feature } from '@grove/tree';
import { TreeDriver } from '@grove/tree/testing/tree-driver';
import { SavedState, openBackup, sizesOf, writeBackup } from './index';

const bob = [{ rights: 31, identity: { scheme: 'digest', id: `bob:${'a'.repeat(27)}=` } }];
const text = (data: string): Uint8Array => Buffer.from(data);

let directory: string;
let driver: TreeDriver;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'grove-backup-'));
  driver = new TreeDriver();
  driver.raiseFeatureLevel(Feature.absentData);
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function saved(digest?: string): Promise<SavedState> {
  const { tree } = driver;
  const cursor = tree.beginSnapshot();
  const header = {
    cluster: 'grove',
    timeMs: driver.timeMs,
    zxid: cursor.zxid,
    digest: digest ?? cursor.digest,
    znodes: tree.znodeCount,
    sessions: tree.sessionCount,
    featureLevel: tree.featureLevel,
    clusterId: '',
    earlierClusterIds: [],
    members: [],
    version: '9.9.9',
  };
  const chunks = (function* (): Generator<Uint8Array> {
    for (let chunk = cursor.next(500); chunk !== null; chunk = cursor.next(500)) yield chunk;
  })();
  await writeBackup(join(directory, 'file'), header, chunks, { replaces: true });
  return SavedState.load(await openBackup(join(directory, 'file')));
}

test('a backup preserves data, null data, ACLs with their hashes, znode kinds and creation order', async () => {
  const session = driver.open();
  driver.create('/a', { data: text('one') });
  driver.create('/a/z', { noData: true, acl: bob });
  driver.create('/a/b', { kind: 'ttl', ttlMs: 5000 });
  driver.create('/a/b/c', { kind: 'container' });
  driver.create('/e', { kind: 'ephemeral' }, { sessionId: session, sequence: 1 });

  const state = await saved();

  expect([...state.walk('/a')].map(({ path }) => path)).toEqual(['/a', '/a/z', '/a/b', '/a/b/c']);
  expect(state.acl('/a/z')).toEqual(bob);
  expect(state.acl('/a/b')).toEqual([{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }]);
  expect([state.data('/a'), state.data('/a/z'), state.data('/a/b')].map((data) => data && Buffer.from(data).toString())).toEqual([
    'one',
    null,
    '',
  ]);
  expect(state.stat('/a/b')).toMatchObject({ kind: 'ttl', ttlMs: 5000, numChildren: 1 });
  expect(state.stat('/e')).toMatchObject({ kind: 'ephemeral', ownerSessionId: session });
  expect(state.stat('/none')).toBeNull();
  expect([...state.walk('/none')]).toEqual([]);
});

test('lists all children across pages, oldest first', async () => {
  driver.create('/many');
  for (let n = 0; n < 12_000; n++) driver.create(`/many/${n}`);
  const state = await saved();
  expect(state.children('/many').map(({ path }) => path)).toEqual(Array.from({ length: 12_000 }, (_, n) => `/many/${n}`));
});

test('subtree sizes include all descendants', async () => {
  for (const path of ['/a', '/a/b', '/a/b/c', '/a/bc', '/d']) driver.create(path, { data: text(path) });
  const { kinds, bytes, subtrees } = sizesOf(await saved(), '/a');
  expect({ kinds, bytes }).toEqual({ kinds: { persistent: 4 }, bytes: 17 });
  expect(subtrees).toEqual([
    { path: '/a/b', znodes: 2, bytes: 10 },
    { path: '/a', znodes: 4, bytes: 17 },
  ]);
});

test('rejects a state that does not match its digest', async () => {
  driver.create('/a');
  await expect(saved('00000000000000ab')).rejects.toThrow(/file contains an invalid snapshot: .*digest: expected 00000000000000ab/);
});
