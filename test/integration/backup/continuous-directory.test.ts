import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { groveProcess } from '../../cluster/grove-command';
import { recover } from '../../cluster/recover-command';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { untilBackedUp } from './backup-age';

jest.setTimeout(120_000);

/** Generates a key in another process, because age-encryption is published only as ES modules. */
function newKey(): { readonly identity: string; readonly recipient: string } {
  const script = `import * as age from 'age-encryption';
    const identity = await age.generateIdentity();
    console.log(JSON.stringify({ identity, recipient: await age.identityToRecipient(identity) }));`;
  const cwd = join(repositoryRoot, 'packages', 'backup');
  const out = execFileSync(process.execPath, ['--no-warnings', '--input-type=module', '--eval', script], { cwd, encoding: 'utf8' });
  return JSON.parse(out) as ReturnType<typeof newKey>;
}

describe('encrypted continuous backup to a directory', () => {
  let directory: string;
  let url: string;
  let identityFile: string;
  let recipient: string;
  let cluster: GroveCluster;
  let createdZxid: number;
  let lastZxid: number;

  beforeAll(async () => {
    directory = newDataDirectory('continuous');
    url = join(directory, 'backup');
    identityFile = join(directory, 'key.txt');
    const key = newKey();
    recipient = key.recipient;
    // The encoding of a file that Windows PowerShell has written.
    writeFileSync(identityFile, `\ufeff# public key: ${recipient}\r\n ${key.identity} \r\n`, 'utf16le');
    const flags = { 'backup-url': url, 'backup-recipients': recipient, 'backup-interval-ms': 1_000 };
    cluster = await GroveCluster.start({ name: 'continuous-directory', replicas: 1, flags });
    await untilBackedUp(cluster);
  });

  afterAll(async () => {
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test('a subtree is restored from an exported moment within a block', async () => {
    const client = await connect({ endpoints: cluster.endpoints() });
    await client.create('/app', Buffer.from('confidential'));
    const created = await Promise.all(Array.from({ length: 50 }, (_, n) => client.create(`/app/${n}`, Buffer.from(`value ${n}`))));
    createdZxid = created[19]?.stat.czxid ?? 0;
    await Promise.all(created.map((_, n) => client.delete(`/app/${n}`)));
    await client.delete('/app');
    await untilBackedUp(cluster);

    const file = join(directory, 'moment.backup');
    const exported = await groveProcess(
      cluster.endpoints(),
      'backup',
      'export',
      url,
      file,
      '--at',
      String(createdZxid),
      '--identity',
      identityFile,
    );
    expect(exported).toMatchObject({ code: 0, err: '' });
    expect(await groveProcess(cluster.endpoints(), 'backup', 'restore', file, '/app')).toMatchObject({ code: 0 });
    const moment = ['--at', String(createdZxid), '--identity', identityFile];
    expect(await groveProcess(cluster.endpoints(), 'backup', 'restore', url, '/app', '/direct', ...moment)).toMatchObject({ code: 0 });
    for (const path of ['/app', '/direct']) expect((await client.getChildren(path)).children).toHaveLength(20);
    await client.close();
  });

  test('a leader deletes the heads of earlier terms, which would hide the loss of its own head and log', async () => {
    const heads = (): string[] => readdirSync(url, { recursive: true, encoding: 'utf8' }).filter((key) => /\/heads\/\d+\.json$/.test(key));
    const [before] = heads();
    await cluster.kill(1);
    cluster.startReplica(1);
    await cluster.waitReady();
    await until('only the new head remains', 10_000, () => heads().length === 1 && heads()[0] !== before);
  });

  test('a directory without its marker counts as unmounted until the marker is back', async () => {
    const marker = join(url, '.grove-backup');
    await until('the directory is recorded', 10_000, () => readdirSync(cluster.dataDirectory(1)).includes('backup-directory'));
    rmSync(marker);
    const client = await connect({ endpoints: cluster.endpoints() });
    await client.put('/unmounted', 'x');
    await until('the failure is logged', 10_000, () => cluster.readLog(1).includes('the backup directory is not mounted'));
    writeFileSync(marker, '');
    await client.delete('/unmounted');
    await client.close();
    await untilBackedUp(cluster);
  });

  test('a graceful shutdown stores the last writes', async () => {
    const client = await connect({ endpoints: cluster.endpoints() });
    await untilBackedUp(cluster);
    lastZxid = (await client.create('/last', Buffer.from('x'))).stat.czxid;
    await client.close();
    expect(await cluster.stopReplica(1)).toMatchObject({ code: 0 });
    const { out } = await groveProcess(cluster.endpoints(), 'backup', 'list', url);
    expect(Number(/zxid \d+ to (\d+)/.exec(out)?.[1])).toBeGreaterThanOrEqual(lastZxid);
  });

  test('the objects can be read only with the right identity', async () => {
    const keys = readdirSync(url, { recursive: true, encoding: 'utf8' }).filter((key) => /\/(full|logs)\//.test(key));
    expect(new Set(keys.map((key) => readFileSync(join(url, key), 'latin1').split('\n')[0]))).toEqual(new Set(['age-encryption.org/v1']));
    expect(await recover(cluster, 1, '--from', url)).toMatchObject({ code: 1, output: expect.stringContaining('--identity') as string });
    const other = join(directory, 'other.txt');
    writeFileSync(other, newKey().identity);
    const verified = await groveProcess(cluster.endpoints(), 'backup', 'verify', url, '--identity', other);
    expect(verified).toMatchObject({ code: 1, out: expect.stringContaining('none of the given identities decrypts') as string });
    expect(verified.out.match(/^error/gm)).toHaveLength(1);
    const recovered = await recover(cluster, 1, '--from', url, '--identity', other);
    expect(recovered).toMatchObject({ code: 1, output: expect.stringContaining('none of the given identities decrypts') as string });
  });

  test('a cluster is recovered to an earlier moment, with zxids above the old ones', async () => {
    expect(await recover(cluster, 1, '--from', url, '--at', String(createdZxid), '--identity', identityFile)).toMatchObject({ code: 0 });
    cluster.startAll();
    await cluster.waitReady();
    const client = await connect({ endpoints: cluster.endpoints() });
    expect(Buffer.from((await client.getData('/app/19')).data).toString()).toBe('value 19');
    await expect(client.getData('/app/20')).rejects.toThrow();
    expect((await client.create('/last', Buffer.from('x'))).stat.czxid).toBeGreaterThan(lastZxid);
    await client.close();
  });

  test('the recovered cluster has a timeline of its own', async () => {
    await untilBackedUp(cluster);
    const { out } = await groveProcess(cluster.endpoints(), 'backup', 'list', url, '--json');
    expect(JSON.parse(out)).toMatchObject({ timelines: [{ faults: [] }, { faults: [] }] });
  });

  test('a drill restores the newest timeline, and adds none', async () => {
    const before = readdirSync(url);
    const { code, out } = await groveProcess(cluster.endpoints(), 'backup', 'drill', url, '--identity', identityFile, '--json');
    const report = JSON.parse(out) as { readonly passed: boolean; readonly zxid: number };
    expect([code, report.passed, report.zxid > lastZxid, readdirSync(url)]).toEqual([0, true, true, before]);
  });

  test('a timeline is not listed as encrypted while it has a plaintext object', async () => {
    await cluster.killAll();
    const list = async (...args: string[]): Promise<string> =>
      (await groveProcess(cluster.endpoints(), 'backup', 'list', url, ...args)).out;
    const key = readdirSync(url, { recursive: true, encoding: 'utf8' }).find((name) => name.includes('.initial/logs/')) ?? '';
    renameSync(join(url, key), join(url, key.replace(/\.age$/, '')));
    expect(await list()).toMatch(/, 1 of \d+ not encrypted/);
    expect(JSON.parse(await list('--json'))).toMatchObject({
      timelines: [{ encrypted: false, unencryptedObjects: 1 }, { encrypted: true }],
    });
  });

  test('a mistyped public key fails at startup', async () => {
    const mistyped = recipient.slice(0, -1) + (recipient.endsWith('q') ? 'p' : 'q');
    const flags = { 'backup-url': url, 'backup-recipients': mistyped };
    const refusing = await GroveCluster.make({ name: 'continuous-key', replicas: 1, flags });
    refusing.startAll();
    await refusing.waitExit(1, 30_000);
    expect(refusing.readLog(1)).toContain('key 1 of --backup-recipients is not a valid age public key');
    await refusing.close();
  });
});
