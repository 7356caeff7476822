import { createHash } from 'node:crypto';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { TestAuthority } from '../testing/certificates.testkit';
import { readConfiguration } from './configuration';

const [peers, clients] = [new TestAuthority('CN=Peers'), new TestAuthority('CN=Clients')];
const [peer, server] = [peers.issue('CN=peer'), clients.issue('CN=server', clients.cert, { isServerOnly: true })];
const secure = {
  'client-tls-cert': server.cert,
  'client-tls-key': server.key,
  'client-tls-ca': clients.cert,
  'peer-tls-cert': peer.cert,
  'peer-tls-key': peer.key,
  'peer-tls-ca': peers.cert,
};
const publicCa = Buffer.from(rootCertificates[0] ?? '');
const password = (text: string): string => `--superuser-digest=admin:${createHash('sha1').update(`admin:${text}`).digest('base64')}`;

interface Case {
  /** Replacements of the files of `secure`, and further files. */
  readonly files?: Readonly<Record<string, Buffer>>;
  readonly args?: readonly string[];
  readonly mode?: number;
}

function outcomeOf({ files, args = [], mode = 0o640 }: Case): string {
  // Every user can enter /tmp, unlike some values of TMPDIR.
  const directory = mkdtempSync('/tmp/grove-tls-');
  chmodSync(directory, 0o755);
  for (const [name, content] of Object.entries({ ...secure, ...files })) {
    writeFileSync(join(directory, name), content);
    chmodSync(join(directory, name), mode);
  }
  const flags = Object.keys(secure).map((flag) => `--${flag}=${join(directory, flag)}`);
  const replaced = jest.replaceProperty(process, 'env', {});
  const result = readConfiguration(['--replica=1', '--members=1=host:7420', '--data-dir=unused', ...flags, ...args], {}, '', '0');
  replaced.restore();
  rmSync(directory, { recursive: true });
  return result.type === 'mistake' ? result.message : result.type;
}

const caKey = { 'peer-tls-ca.key': peer.key };

test.each<[string, Case, RegExp]>([
  ['separate CAs and a random password', { args: [password('0123456789abcdef')] }, /^configuration$/],
  ['both CAs for peers', { files: { 'peer-tls-ca': Buffer.concat([peers.cert, clients.cert]) } }, /each client could act as a replica/],
  ['a client CA that the peer CA has signed', { files: { 'client-tls-ca': peers.issue('CN=Team').cert } }, /could act as a replica/],
  ['a public CA for peers', { files: { 'peer-tls-ca': publicCa } }, /^--peer-tls-ca includes a public CA/],
  ['a public CA for clients', { files: { 'client-tls-ca': publicCa } }, /^--client-tls-ca includes a public CA/],
  [
    'a peer certificate that is only for servers',
    { files: { 'peer-tls-cert': server.cert, 'peer-tls-key': server.key } },
    /^--peer-tls-cert: .*serverAuth and clientAuth/,
  ],
  ['a key that every user can read', { mode: 0o644 }, /^--client-tls-key: every local user can read/],
  ["a CA's key beside its certificate", { files: caKey }, /peer-tls-ca.key' is a CA's private key/],
  ["the manual's placeholder", { args: [password('PASSWORD')] }, /common password/],
  ['a common password', { args: [password('admin123')] }, /common password/],
  ['a trial on loopback', { files: caKey, args: [password('SECRET'), '--listen-host=127.0.0.1'] }, /^configuration$/],
  ["a superuser's subject in OpenSSL's format", { args: ['--superuser-x509=O = acme, CN = admin'] }, /"CN=admin,O=acme"/],
])('%s', (_name, given, expected) => {
  expect(outcomeOf(given)).toMatch(expected);
});
