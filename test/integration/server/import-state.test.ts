import { ErrorCode, connect, examine, serverInfo, status, writeOnce } from '@grove/typescript';
import { StateImporter } from '@grove/typescript/state-importer';
import { importedZnode } from '@grove/engine/testing/import-batches';
import type { ImportBatch, ImportChange } from '@grove/wire';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';

jest.setTimeout(120_000);

const EPOCH = 2 ** 19;
const SOURCE_ZXID = EPOCH * 2 ** 32 + 4_169;
const { auth } = superuser;
const create = (path: string) => ({ type: 'create', path, data: '', kind: 'persistent', sequential: false }) as const;
const batch = (sequence: number, changes: readonly ImportChange[], finish = false): ImportBatch => {
  return { runId: 1, sequence, sourceZxid: SOURCE_ZXID, changes, finish };
};

let cluster: GroveCluster;
let importer: StateImporter;

beforeAll(async () => {
  // With these limits, a batch with the largest znode exceeds the frame limit.
  const flags = { ...superuser.flags, 'data-max-bytes': 2_000_000, 'frame-max-bytes': 2_000_000 + 64 * 1024 };
  cluster = await GroveCluster.start({ name: 'import-state', replicas: 3, flags });
  const leader = await cluster.leader();
  importer = new StateImporter(cluster.endpoints([leader, ...cluster.ids.filter((id) => id !== leader)]), { auth });
}, 120_000);

afterAll(async () => {
  importer.close();
  await cluster.close();
});

test('only a superuser can import', async () => {
  const anonymous = new StateImporter(cluster.endpoints());
  await expect(anonymous.send(batch(1, []))).rejects.toMatchObject({ code: ErrorCode.NOAUTH });
  anonymous.close();
  expect(await status(cluster.endpoint(1))).not.toHaveProperty('importPhase');
});

test('a znode of the largest size fits together with a large ACL, and a larger one is refused by name', async () => {
  const { maxDataBytes } = await serverInfo(cluster.endpoint(1));
  const acl = Array.from({ length: 100 }, (_, at) => ({ rights: 1, identity: { scheme: 'digest', id: `${'u'.repeat(250)}${at}:hash` } }));
  acl.push({ rights: 31, identity: { scheme: 'world', id: 'anyone' } });
  const small = importedZnode('/small', 6, { data: new Uint8Array(60_000) });
  const withData = (bytes: number): ImportBatch =>
    batch(1, [small, importedZnode('/large', 7, { data: new Uint8Array(bytes), acl, version: 9 })]);
  await expect(importer.send(withData(maxDataBytes + 1))).rejects.toThrow(/\/large has .* --data-max-bytes/);
  expect(await importer.send(withData(maxDataBytes))).toBe((EPOCH + 1) * 2 ** 32 + 1);
});

test('an unfinished import is reported, and other writes are rejected with the reason', async () => {
  const leader = await cluster.leader();
  await expect(writeOnce(cluster.endpoints(), create('/early'))).rejects.toThrow(/NOTREADONLY.*ZooKeeper/);
  expect(await status(cluster.endpoint(leader))).toMatchObject({ importPhase: 'importing' });
  expect(await (await fetch(cluster.httpUrl(leader, '/status'))).json()).toMatchObject({ importPhase: 'importing' });
  expect((await examine(cluster.endpoint(leader), { auth })).findings.map(({ name }) => name)).toContain('import-unfinished');
});

test('the import continues on another replica after the leader is killed, and survives a restart', async () => {
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await expect(importer.send(batch(3, []))).rejects.toThrow('expected batch 2, but received batch 3');
  const finishedZxid = await importer.send(batch(2, [importedZnode('/last', SOURCE_ZXID)], true));
  cluster.startReplica(leader);
  await cluster.waitReady();
  expect(await status(cluster.endpoint(leader))).toMatchObject({ importPhase: 'finished' });
  const client = await connect({ endpoints: cluster.endpoint(leader) });
  expect(await client.exists('/large')).toMatchObject({ czxid: 7, version: 9, dataLength: 2_000_000 });
  await client.close();
  expect((await writeOnce(cluster.endpoints(), create('/after'))).zxid).toBeGreaterThan(finishedZxid);
});

test('a batch times out, and can be aborted, while the cluster is down', async () => {
  await cluster.killAll();
  const shortTimeoutImporter = new StateImporter(cluster.endpoints(), { auth, timeoutMs: 300 });
  await expect(shortTimeoutImporter.send(batch(3, []))).rejects.toMatchObject({ code: ErrorCode.OUTCOMEUNKNOWN });
  shortTimeoutImporter.close();
  const controller = new AbortController();
  const aborted = new StateImporter(cluster.endpoints(), { auth, signal: controller.signal, onRetry: () => controller.abort() });
  await expect(aborted.send(batch(3, []))).rejects.toMatchObject({ code: ErrorCode.OUTCOMEUNKNOWN });
  aborted.close();
});
