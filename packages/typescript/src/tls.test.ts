import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestServer } from '@grove/replica/testing/test-server.testkit';
import { ErrorCode, connect, serverInfo, tlsCredentials, watchStream, type TlsOptions } from './index';
import { decodeSniName, sniNameFor } from './tls';
import { currentPems } from './tls-options';

let directory: string;
const readPem = (name: string): Buffer => readFileSync(join(directory, name));
const openssl = (...args: string[]): void => {
  execFileSync('openssl', args, { cwd: directory, stdio: 'pipe' });
};

/** Generates a certificate, signed by `ca` if given and self-signed otherwise. */
function certificate(name: string, subject: string, ca?: string): void {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', `${name}.key`];
  const signer = ca === undefined ? [] : ['-CA', `${ca}.pem`, '-CAkey', `${ca}.key`];
  const names = ['-addext', `subjectAltName=DNS:${subject},IP:127.0.0.1`];
  openssl('req', '-x509', ...key, '-days', '2', '-subj', `/CN=${subject}`, '-out', `${name}.pem`, ...names, ...signer);
}

const hasOpenssl = spawnSync('openssl', ['version']).status === 0;

(hasOpenssl ? describe : describe.skip)('with certificates (needs openssl)', () => {
  let server: TestServer;
  let endpoint: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'grove-tls-'));
    certificate('authority', 'authority');
    certificate('untrusted', 'untrusted');
    certificate('intermediate', 'intermediate', 'authority');
    certificate('sibling', 'sibling', 'authority');
    certificate('replica', 'replica.test', 'intermediate');
    certificate('client', 'client.test', 'authority');
    const cert = Buffer.concat(['replica.pem', 'intermediate.pem'].map(readPem));
    server = await TestServer.start({ tls: { cert, key: readPem('replica.key'), ca: readPem('authority.pem') } });
    ({ endpoint } = server);
  });

  afterAll(async () => {
    await server.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  test("the error for an IP address that is not in the certificate lists the certificate's DNS names", async () => {
    const tls = { ca: readPem('authority.pem'), cert: readPem('client.pem'), key: readPem('client.key'), serverName: '127.0.0.2' };
    await expect(connect({ endpoints: [endpoint], tls })).rejects.toThrow('127.0.0.2 is not among its names: DNS:replica.test');
  });

  const trusted = (): TlsOptions => ({
    ca: readPem('authority.pem'),
    cert: readPem('client.pem'),
    key: readPem('client.key'),
    serverName: 'replica.test',
  });

  test('sessions, unary calls and watch streams use TLS', async () => {
    const tls = trusted();
    const client = await connect({ endpoints: [endpoint], tls });
    await client.create('/a', new Uint8Array(0));
    const stream = client.watchStream('/a');
    await stream.live();
    await stream.return();
    await client.close();
    expect(await serverInfo(endpoint, { tls })).toMatchObject({ replica: 1 });
    const alone = watchStream('/a', { endpoints: [endpoint], credentials: tlsCredentials(tls) });
    await alone.live();
    await alone.return();
  });

  test.each<[string, () => TlsOptions]>([
    ['bytes', () => ({ ca: readPem('intermediate.pem') })],
    ['a file', () => ({ caFile: join(directory, 'intermediate.pem') })],
  ])('trusts an intermediate CA without its root, given as %s', async (_, ca) => {
    const tls = { ...ca(), cert: readPem('client.pem'), key: readPem('client.key') };
    await (await connect({ endpoints: [endpoint], tls })).close();
    expect(await serverInfo(endpoint, { tls })).toMatchObject({ replica: 1 });
  });

  test('passes on the CA as plain PEM, the only form that Bun and Deno can parse', () => {
    const { ca } = currentPems({ caFile: join(directory, 'intermediate.pem') });
    expect(ca?.toString()).toBe(readPem('intermediate.pem').toString());
  });

  test('names an encrypted key that is given as bytes', () => {
    openssl('pkey', '-in', 'client.key', '-aes128', '-passout', 'pass:secret', '-out', 'encrypted.key');
    expect(() => tlsCredentials({ ...trusted(), key: readPem('encrypted.key') })).toThrow('remove its passphrase');
  });

  test('verifies the certificate against the IP address if there is no serverName', async () => {
    const { serverName: _left, ...tls } = trusted();
    expect(await serverInfo(endpoint, { tls })).toMatchObject({ replica: 1 });
  });

  test.each<[string, () => TlsOptions | null]>([
    ['a plaintext client', () => null],
    ['a client that trusts another CA', () => ({ ...trusted(), ca: readPem('untrusted.pem') })],
    ['a client that trusts another intermediate CA of the same root', () => ({ ...trusted(), ca: readPem('sibling.pem') })],
    ['a client that expects another server name', () => ({ ...trusted(), serverName: 'other.test' })],
    ['a client without the required certificate', () => ({ ca: readPem('authority.pem'), serverName: 'replica.test' })],
  ])('%s fails to connect', async (_, options) => {
    const tls = options();
    const attempt = connect({ endpoints: [endpoint], connectTimeoutMs: 700, ...(tls !== null && { tls }) });
    await expect(attempt).rejects.toMatchObject({ code: ErrorCode.CONNECTIONLOSS });
  });

  test.each<[string, 'caFile' | 'certFile' | 'keyFile', (file: string) => void]>([
    ['missing', 'keyFile', (file) => rmSync(file)],
    ['empty', 'certFile', (file) => writeFileSync(file, '')],
    ['partly written', 'caFile', (file) => writeFileSync(file, readPem('authority.pem').subarray(0, 200))],
    ['the key of another certificate', 'keyFile', (file) => writeFileSync(file, readPem('untrusted.key'))],
    ['a key of another type', 'keyFile', (file) => openssl('genpkey', '-algorithm', 'ed25519', '-out', file)],
  ])('a file that is %s is an error only at the first use', async (_, option, damage) => {
    const tls = { caFile: join(directory, 'own-ca'), certFile: join(directory, 'own-cert'), keyFile: join(directory, 'own-key') };
    writeFileSync(tls.caFile, readPem('authority.pem'));
    writeFileSync(tls.certFile, readPem('client.pem'));
    writeFileSync(tls.keyFile, readPem('client.key'));
    await serverInfo(endpoint, { tls });
    damage(tls[option]);
    await serverInfo(endpoint, { tls });
    await expect(serverInfo(endpoint, { tls: { ...tls } })).rejects.toThrow(tls[option]);
  });

  test('reads a pipe only once', () => {
    const tls = { caFile: join(directory, 'pipe') };
    execFileSync('mkfifo', [tls.caFile]);
    spawn('sh', ['-c', 'cat authority.pem > pipe'], { cwd: directory, stdio: 'ignore' });
    expect(currentPems(tls)).toBe(currentPems(tls));
  });

  test('rejects a certificate without a key', async () => {
    await expect(connect({ endpoints: [endpoint], tls: { cert: readPem('client.pem') } })).rejects.toThrow(TypeError);
  });
});

test.each([
  ['127.0.0.1:7410', '127.0.0.1'],
  ['[fd00::7]:7410', 'fd00::7'],
  ['[::ffff:10.0.0.1]:7410', '::ffff:10.0.0.1'],
])('does not send %s as the SNI name, but verifies the certificate against it', (address, host) => {
  const created = tlsCredentials({});
  const name = sniNameFor(address, created) ?? '';
  expect(isIP(name)).toBe(0);
  expect(decodeSniName(name)).toBe(host);
  expect(sniNameFor('replica.test:7410', created)).toBeUndefined();
  expect(sniNameFor(address, undefined)).toBeUndefined();
});
