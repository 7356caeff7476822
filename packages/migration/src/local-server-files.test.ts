import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { localServerFiles } from './local-server-files';
import { FakeEnsemble } from './testing/fake-ensemble';
import { expectState, refusalOf } from './testing/copy.testkit';
import { ZooKeeperState } from './zookeeper-state';

const directory = mkdtempSync(join(tmpdir(), 'grove-migration-'));
afterAll(() => rmSync(directory, { recursive: true }));

test('a server is found by its dataDir, by its version-2 directory, and with a separate dataLogDir', async () => {
  const zk = new FakeEnsemble({ directory });
  zk.write([{ type: 'create', path: '/a' }]);
  const [first = '', second = '', third = ''] = zk.dataDirs;
  writeFileSync(join(first, 'version-2', 'snapshot.ffff.tmp'), '');
  mkdirSync(join(directory, 'logs', 'version-2'), { recursive: true });
  renameSync(join(third, 'version-2', 'log.100000001'), join(directory, 'logs', 'version-2', 'log.100000001'));
  const servers = await Promise.all([
    localServerFiles({ dataDir: first }),
    localServerFiles({ dataDir: join(second, 'version-2') }),
    localServerFiles({ dataDir: third, dataLogDir: join(directory, 'logs') }),
  ]);
  const state = await ZooKeeperState.load(servers);
  expectState(state, zk.leader);
  expect(state.servers).toMatchObject([1, 2, 3].map((id) => ({ id, currentEpoch: 1, lastZxid: zk.leader.zxid })));
  expect(await servers[0].read('log.5', 0, 1)).toBeNull();
});

test('a directory that is missing or holds no snapshot is refused', async () => {
  expect(await refusalOf(localServerFiles({ dataDir: join(directory, 'missing') }))).toMatchObject({ code: 'no-data' });
  expect(await refusalOf(ZooKeeperState.load([await localServerFiles({ dataDir: directory })]))).toMatchObject({ code: 'no-data' });
});
