import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newCliFixture, type CliFixture } from './run-grove.testkit';
import { readAuthorities } from './tls/certificate-directory';
import { issue } from './tls/certificates';

let fixture: CliFixture;
const file = (name: string): string => join(fixture.directory, 'tls', name);
const tls = (...args: string[]): ReturnType<CliFixture['run']> =>
  fixture.run(['tls', ...args, '--dir', file('')], { environment: { GROVE_TLS_CA: file('clients/admin/ca.crt') } });
const certificate = (name: string): X509Certificate => new X509Certificate(readFileSync(file(`${name}.crt`)));

beforeEach(async () => (fixture = await newCliFixture()));
afterEach(() => fixture.stop());

test('each certificate has its own CA, names and usages, and only the owner can read its key', async () => {
  expect((await tls('init', 'Host1,10.0.0.2', '[fd00:0::7]', '--name', '*.example.com')).code).toBe(0);
  const [server, client] = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];
  for (const [name, ca, usages, names] of [
    ['hosts/host1/peer', 'peer', [server, client], 'DNS:host1, DNS:*.example.com'],
    ['hosts/fd00::7/peer', 'peer', [server, client], 'IP Address:FD00:0:0:0:0:0:0:7, DNS:*.example.com'],
    ['hosts/10.0.0.2/server', 'client', [server], expect.stringMatching(/^IP Address:10.0.0.2, .*DNS:localhost, .*DNS:grove.internal$/)],
    ['clients/admin/client', 'client', [client], undefined],
  ] as const) {
    const issued = certificate(name);
    expect(['peer', 'client'].filter((each) => issued.verify(certificate(`ca/${each}-ca`).publicKey))).toEqual([ca]);
    expect([issued.keyUsage, issued.subjectAltName, issued.ca]).toEqual([usages, names, false]);
    expect(statSync(file(`${name}.key`)).mode & 0o777).toBe(0o600);
  }
});

test('nothing is overwritten without --force', async () => {
  await tls('init', 'a');
  const keys = (): Buffer[] => ['ca/peer-ca', 'hosts/a/peer', 'clients/admin/client'].map((name) => readFileSync(file(`${name}.key`)));
  const before = keys();
  for (const args of [
    ['init', 'b'],
    ['host', 'b', 'a'],
    ['client', 'admin'],
  ])
    expect((await tls(...args)).code).toBe(1);
  expect([keys(), existsSync(file('hosts/b'))]).toEqual([before, false]);
  expect((await tls('host', 'a', '--force')).code).toBe(0);
  expect(keys()[1]).not.toEqual(before[1]);
});

test('new and replaced hosts inherit the further names and the settings, and a renewal the lifetime', async () => {
  await tls('init', 'a', '--name', 'lb,10.0.0.9', '--install-dir', '/opt/my tls', '--days', '2');
  await tls('host', 'a', 'b', '--force');
  for (const host of ['a', 'b']) {
    expect(certificate(`hosts/${host}/peer`).subjectAltName).toBe(`DNS:${host}, DNS:lb, IP Address:10.0.0.9`);
    expect(readFileSync(file(`hosts/${host}/grove.env`), 'utf8')).toContain("GROVE_PEER_TLS_CA='/opt/my tls/peer-ca.crt'\n");
  }
  await tls('renew');
  const daysLeft = (name: string): number => Math.round((Date.parse(certificate(name).validTo) - Date.now()) / 86_400_000);
  expect([daysLeft('clients/admin/client'), daysLeft('hosts/a/peer')]).toEqual([2, 365]);
});

test('a renewal keeps the key and the names, cannot outlast its CA, and reads files that an editor has saved', async () => {
  await tls('init', 'a', 'b', '--name', 'lb', '--days', '1');
  for (const name of ['ca/peer-ca.key', 'hosts/a/peer.crt'])
    writeFileSync(file(name), `\ufeff${readFileSync(file(name), 'utf8').replaceAll('\n', ' \r\n')}`, 'utf16le');
  const [before, other] = [certificate('hosts/a/server'), certificate('hosts/b/peer')];
  for (const command of [
    ['renew', 'a'],
    ['host', 'c'],
    ['client', 'c'],
  ])
    expect(await tls(...command, '--days', '3651')).toMatchObject({ code: 1, err: expect.stringContaining('pass --days 3650') as string });
  expect([certificate('hosts/a/server').validTo, existsSync(file('hosts/c'))]).toEqual([before.validTo, false]);
  expect((await tls('renew', 'a', '--days', '3650')).code).toBe(0);
  const after = certificate('hosts/a/server');
  expect([after.subjectAltName, after.publicKey.equals(before.publicKey)]).toEqual([before.subjectAltName, true]);
  expect([after.validTo, certificate('hosts/b/peer').validTo]).toEqual([certificate('ca/client-ca').validTo, other.validTo]);
});

test('a renewal adds grove.internal to a server certificate that lacks it, and to no other certificate', async () => {
  await tls('init', 'a');
  const { cert } = await issue(readAuthorities(file('')).client, { commonName: 'a', names: ['a', '::1'], usages: ['serverAuth'], days: 1 });
  writeFileSync(file('hosts/a/server.crt'), cert);
  await tls('renew');
  expect(['hosts/a/server', 'hosts/a/peer', 'clients/admin/client'].map((name) => certificate(name).subjectAltName)).toEqual([
    'DNS:a, IP Address:0:0:0:0:0:0:0:1, DNS:localhost, IP Address:127.0.0.1, DNS:grove.internal',
    'DNS:a',
    undefined,
  ]);
});

test.each([
  ['init', 'a:7420'],
  ['init', '1=a'],
  ['init', '../a'],
  ['init', '*.a'],
  ['init', 'a', '--name', '*.internal'],
  ['init', 'a', '--name', 'a*.example.com'],
  ['init', '10.0.0.256'],
  ['init', ','],
  ['client', 'a,O=b'],
])('%s %s is a usage error', async (...args) => {
  expect([(await tls(...args)).code, existsSync(file(''))]).toEqual([2, false]);
});
