import { once } from 'node:events';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { connect, watchStream, type TlsOptions } from '@grove/typescript';
import { GroveCluster } from '../cluster/grove-cluster';
import { grove, type CommandResult } from '../cluster/grove-command';
import { recover } from '../cluster/recover-command';
import { newDataDirectory } from '../cluster/repository';
import { writeCertificates } from '../cluster/test-certificates';
import { until } from '../cluster/until';

jest.setTimeout(60_000);

const directory = newDataDirectory('revocation');
const file = (...names: string[]): string => join(directory, 'tls', ...names);
const tlsOf = (name: string) =>
  ({
    caFile: file('clients', name, 'ca.crt'),
    certFile: file('clients', name, 'client.crt'),
    keyFile: file('clients', name, 'client.key'),
  }) satisfies TlsOptions;
const peer = writeCertificates(join(directory, 'own-ca'), 'CN=replica-1');
let cluster: GroveCluster;

function as(name: string, ...args: string[]): Promise<CommandResult> {
  const { caFile, certFile, keyFile } = tlsOf(name);
  return grove(cluster.endpoints(), '--tls-ca', caFile, '--tls-cert', certFile, '--tls-key', keyFile, ...args);
}
const tls = (...args: string[]): Promise<CommandResult> => as('admin', 'tls', ...args, '--dir', file());
const failure = (text: string): object => ({ code: 1, err: expect.stringContaining(text) as unknown });

/** Requests a session on the ZooKeeper port. Returns the connection, and the granted timeout, which is 0 after a refusal. */
async function openZooKeeperSession(name: string): Promise<{ readonly closed: Promise<unknown>; readonly timeoutMs: number }> {
  const { caFile, certFile, keyFile } = tlsOf(name);
  const [host = '', port] = (cluster.zooKeeperEndpoints()[0] ?? '').split(':');
  const socket = connectTls({
    host,
    port: Number(port),
    ca: readFileSync(caFile),
    cert: readFileSync(certFile),
    key: readFileSync(keyFile),
  });
  const closed = new Promise((resolve) => socket.on('error', () => undefined).on('close', resolve));
  const request = Buffer.alloc(48);
  request.writeInt32BE(44, 0);
  request.writeInt32BE(40_000, 16);
  request.writeInt32BE(16, 28);
  socket.write(request);
  const timeoutMs = await Promise.race([once(socket, 'data').then(([bytes]) => (bytes as Buffer).readInt32BE(8)), closed.then(() => 0)]);
  return { closed, timeoutMs };
}

beforeAll(async () => {
  await grove(['unused:1'], 'tls', 'init', '127.0.0.1', '--dir', file());
  await grove(['unused:1'], 'tls', 'client', 'app', 'other', '--dir', file());
  const host = (name: string): string => file('hosts', '127.0.0.1', name);
  const flags = { 'client-tls-cert': host('server.crt'), 'client-tls-key': host('server.key'), 'client-tls-ca': host('client-ca.crt') };
  cluster = await GroveCluster.start({
    name: 'revocation',
    replicas: 1,
    zooKeeper: true,
    flags: { ...flags, 'superuser-x509': 'CN=admin', 'peer-tls-ca': peer.ca, 'peer-tls-cert': peer.cert, 'peer-tls-key': peer.key },
  });
  await as('admin', 'access', 'remove', '--force');
  expect(await tls('revoke', 'app')).toMatchObject(failure('grove access init'));
  await as('admin', 'access', 'init', 'x509:CN=admin');
  await as('admin', 'access', 'grant', '/', 'auth:', 'all');
});

afterAll(async () => {
  await cluster.close();
  rmSync(directory, { recursive: true });
});

test('a revocation ends the sessions and streams of a key on every port, and outlasts a renewal and a new policy', async () => {
  const options = { endpoints: cluster.endpoints(), tls: tlsOf('app') };
  const client = await connect(options);
  const stream = watchStream('/', options);
  await stream.live();
  const zooKeeper = await openZooKeeperSession('app');
  expect(zooKeeper.timeoutMs).toBeGreaterThan(0);
  const saved = join(directory, 'policy.json');
  writeFileSync(saved, (await as('admin', 'access', 'show', '--json')).out);

  expect(await tls('revoke', 'app')).toMatchObject({ code: 0, out: expect.stringContaining('CN=app') as unknown });
  await expect(stream.next()).rejects.toMatchObject({ name: 'AUTHFAILED' });
  await until('the session has ended', 10_000, () => client.state === 'AUTH_FAILED');
  await Promise.all([client.close(), zooKeeper.closed]);
  expect((await openZooKeeperSession('app')).timeoutMs).toBe(0);

  expect(await tls('renew', 'app')).toMatchObject({ code: 0 });
  expect(await as('admin', 'access', 'apply', saved)).toMatchObject({ code: 0 });
  expect(await as('app', 'ls', '/')).toMatchObject(failure('certificate was revoked'));
  expect(await as('other', 'ls', '/')).toMatchObject({ code: 0 });

  await tls('client', 'app', '--force');
  expect(await as('app', 'ls', '/')).toMatchObject({ code: 0 });
  const listed = JSON.parse((await tls('list', '--json')).out) as { subject: string; status: string }[];
  expect(listed.filter(({ subject }) => subject === 'CN=app').map(({ status }) => status)).toEqual(['valid', 'revoked']);
});

test("the superuser's certificate can be revoked after it has been replaced", async () => {
  expect(await tls('revoke', 'admin')).toMatchObject(failure('could lock you out'));
  cpSync(file('clients', 'admin'), file('clients', 'leaked'), { recursive: true });
  const [, replaced = ''] = /grove tls revoke (\S+)`/.exec((await tls('client', 'admin', '--force')).err) ?? [];
  expect(await as('leaked', 'access', 'show')).toMatchObject({ code: 0 });
  expect(await tls('revoke', replaced)).toMatchObject({ code: 0 });
  for (const command of [['access', 'show'], ['sessions']]) expect(await as('leaked', ...command)).toMatchObject(failure('revoked'));
  expect(await as('admin', 'access', 'show')).toMatchObject({ code: 0 });
});

test('a name with a replaced key that is still valid does not revoke the new key', async () => {
  await tls('client', 'jobs');
  cpSync(file('clients', 'jobs'), file('clients', 'old-jobs'), { recursive: true });
  await tls('client', 'jobs', '--force');
  const refused = await tls('revoke', 'jobs');
  expect(refused).toMatchObject(failure('jobs has 2 valid keys, so nothing was revoked'));
  expect(await tls('revoke', /grove tls revoke (\S+)`/.exec(refused.err)?.[1] ?? '')).toMatchObject({ code: 0 });
  expect(await as('old-jobs', 'ls', '/')).toMatchObject(failure('revoked'));
  expect(await as('jobs', 'ls', '/')).toMatchObject({ code: 0 });
  expect(await tls('revoke', 'jobs')).toMatchObject({ code: 0 });
  expect(await as('jobs', 'ls', '/')).toMatchObject(failure('revoked'));
});

test('a client certificate of another CA can be revoked, even if it also allows server authentication', async () => {
  expect(await tls('revoke', writeCertificates(join(directory, 'mesh'), 'CN=mesh').cert)).toMatchObject({ code: 0 });
});

test.each([
  ['127.0.0.1', 'is a host'],
  [file('hosts', '127.0.0.1', 'peer.crt'), 'belongs to a host'],
  [peer.cert, 'belongs to a host'],
  [file('ca', 'client-ca.crt'), 'belongs to a CA'],
  ['nobody', 'neither a client'],
])('refuses to revoke what is not a client certificate: %#', async (word, message) => {
  expect(await tls('revoke', word)).toMatchObject(failure(message));
});

test('a recovery from an older backup keeps the revocations of the data that it replaces, and warns of unknown ones', async () => {
  const backup = join(directory, 'backup');
  expect(await as('admin', 'backup', 'save', backup)).toMatchObject({ code: 0 });
  expect(await tls('revoke', 'other')).toMatchObject({ code: 0 });
  await cluster.kill(1);
  const { code, out } = await recover(cluster, 1, '--from', backup, '--keep-sequences');
  expect(code).toBe(0);
  expect(out).toMatch(/Revoked certificates: .*CN=other\. Any other certificate.* is valid again/);
  cluster.startReplica(1);
  await cluster.waitReady();
  expect(await as('other', 'ls', '/')).toMatchObject(failure('revoked'));
  expect(await as('app', 'ls', '/')).toMatchObject({ code: 0 });
});
