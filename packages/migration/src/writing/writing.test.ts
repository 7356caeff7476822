import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { newFenceName } from '../files/file-names';
import { localServerFiles } from '../local-server-files';
import { FakeEnsemble } from '../testing/fake-ensemble';
import { FakeLeader } from '../testing/fake-leader';
import { ZooKeeperState } from '../zookeeper-state';
import { zxidOf } from '../zxid';
import { listDirectories, snapshotZxidFor } from './directory-listing';
import { ServerDirectories } from './server-directories';
import { encodeSnapshot } from './snapshot-encoder';

const ZXID = zxidOf(9, 77);
const root = mkdtempSync(join(tmpdir(), 'grove-writing-'));
afterAll(() => rmSync(root, { recursive: true }));

async function fencedServer() {
  const ensemble = new FakeEnsemble({ directory: mkdtempSync(join(root, 'ensemble-')) });
  ensemble.write([{ type: 'create', path: '/old' }]);
  const [dataDir = ''] = ensemble.dataDirs;
  chmodSync(join(dataDir, 'version-2', 'snapshot.0'), 0o600);
  const files = await localServerFiles({ dataDir });
  const directories = new ServerDirectories(files);
  const fence = { name: newFenceName(), clusterId: 'c1' };
  await directories.apply({ type: 'fence', fence });

  const leader = new FakeLeader();
  const acl = [{ rights: 3, identity: { scheme: 'x509', id: 'CN=é' } }];
  leader.propose({ type: 'createSession', id: -5n, timeoutMs: 4_000 });
  leader.propose({ type: 'create', path: '/a', data: null, acl, container: true });
  leader.propose({ type: 'create', path: '/a/lock', owner: -5n, acl });
  // The snapshot has several pieces.
  for (let n = 0; n < 3; n += 1) leader.propose({ type: 'create', path: `/a/${n}`, data: Buffer.alloc(1_000_000, n), ttlMs: 9_000 });
  const znodes = [...leader.znodes.values()].filter(({ path }) => path !== '/zookeeper/config');
  const hash = createHash('sha256');
  let offset = 0;
  for (const bytes of encodeSnapshot({ sessions: () => [...leader.sessions.values()], znodes: () => znodes })) {
    await directories.apply({ type: 'upload', fence, offset, bytes });
    hash.update(bytes);
    offset += bytes.length;
  }
  const install = { type: 'install', fence, zxid: ZXID, sha256: hash.digest('hex') } as const;
  return { files, directories, fence, install, znodes, directory: join(dataDir, 'version-2') };
}

test('a fence is listed with its cluster, is not read as a log, and takes its upload with it', async () => {
  const { files, directories, fence, directory } = await fencedServer();
  expect(await directories.fences()).toEqual([fence]);
  expect((await ZooKeeperState.load([files])).znode('/old')).not.toBeNull();
  await directories.apply({ type: 'unfence', fence });
  expect(readdirSync(directory).sort()).toEqual(['acceptedEpoch', 'currentEpoch', 'log.100000001', 'snapshot.0']);
});

test('an installed snapshot replaces the old files and has every field, also if the request is repeated', async () => {
  const { files, directories, install, znodes, directory } = await fencedServer();
  await directories.apply(install);
  await directories.apply(install);
  expect((await files.list()).map(({ name }) => name).sort()).toEqual(['log.90000004b', 'log.90000004c', 'myid', 'snapshot.90000004d']);
  expect(readdirSync(join(directory, 'replaced-90000004d'))).toHaveLength(4);
  const state = await ZooKeeperState.load([files]);
  expect([state.lastZxid, state.sessions()]).toEqual([ZXID, [{ id: -5n, timeoutMs: 4_000 }]]);
  const comparable = (znode: (typeof znodes)[number] | null) =>
    znode && { ...znode, data: znode.data && Buffer.from(znode.data).toString('hex') };
  expect(znodes.map(({ path }) => comparable(state.znode(path)))).toEqual(znodes.map(comparable));
});

test('an installed snapshot is as private as the one that it replaces', async () => {
  const { directories, install, directory } = await fencedServer();
  await directories.apply(install);
  expect(statSync(join(directory, 'snapshot.90000004d')).mode & 0o777).toBe(0o600);
});

test('nothing is installed from a corrupted upload, or without the fence', async () => {
  const { directories, install, fence, directory } = await fencedServer();
  await expect(directories.apply({ ...install, sha256: '00' })).rejects.toThrow('corrupted');
  rmSync(join(directory, fence.name));
  await expect(directories.apply(install)).rejects.toThrow('ZooKeeper may be running');
  await expect(directories.apply({ type: 'unfence', fence: { ...fence, name: 'snapshot.0' } })).rejects.toThrow('not the name of a fence');
  expect(existsSync(join(directory, 'snapshot.0'))).toBe(true);
});

test("a snapshot's zxid is in a later epoch than Grove's and the servers'", async () => {
  const listing = await listDirectories((await fencedServer()).files, new AbortController().signal);
  expect(listing).toEqual({ id: 1, logs: ['log.100000001'], snapshotZxid: 0, acceptedEpoch: 1, epoch: 1 });
  expect([snapshotZxidFor(zxidOf(2, 5), [listing]), snapshotZxidFor(zxidOf(2, 5), [{ ...listing, acceptedEpoch: 7 }])]).toEqual([
    zxidOf(3, 5),
    zxidOf(8, 5),
  ]);
});
