import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readSecurity, type SecurityOptions } from './security';

const directory = mkdtempSync(join(tmpdir(), 'grove-security-'));
let files = 0;

function fileWith(content: string | Buffer): string {
  const file = join(directory, String(++files));
  writeFileSync(file, content);
  return file;
}

afterAll(() => rmSync(directory, { recursive: true }));

const pem = fileWith('-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n');

test.each<[string, Partial<SecurityOptions>]>([
  ['--to-tls-cert and --to-tls-key must be used together', { tlsCert: pem }],
  ['must be a certificate and its unencrypted private key', { tlsCert: pem, tlsKey: pem }],
  ['is not a PEM file', { tlsCa: fileWith('JKS') }],
  ['--to-sasl must be digest-md5 or gssapi', { sasl: 'plain' }],
  ['a SASL user or password requires --to-sasl digest-md5', { saslUser: 'bob' }],
  ['--to-sasl digest-md5 requires --to-sasl-user and --to-sasl-password-file', { sasl: 'digest-md5', saslUser: 'bob' }],
  ['must contain the password on a single line', { sasl: 'digest-md5', saslUser: 'bob', saslPasswordFile: fileWith('one\ntwo\n') }],
  ['--to-sasl-service requires --to-sasl gssapi', { saslService: 'zk/_HOST' }],
  ['is empty; write one SCHEME:CREDENTIAL per line', { authFile: fileWith('\n') }],
])('usage error: %s', (message, options) => {
  expect(() => readSecurity('--to', { auth: [], ...options })).toThrow(message);
});

test('a credential file may be in UTF-16 and have spaces in a password', () => {
  const authFile = fileWith(Buffer.from('\ufeffdigest:bob:two words \r\n', 'utf16le'));
  expect(readSecurity('--from', { auth: [], authFile }).auth).toEqual([{ scheme: 'digest', credential: 'bob:two words' }]);
});

test.each([
  ['sends no challenge', [], 'no valid challenge'],
  ['does not know the password', ['nonce="abc",qop="auth"', 'rspauth=0123'], 'did not confirm'],
])('DIGEST-MD5 fails if the server %s', async (_name, tokens, message) => {
  const { sasl } = readSecurity('--from', { auth: [], sasl: 'digest-md5', saslUser: 'bob', saslPassword: 'secret' });
  const responses = tokens.map((token) => Buffer.from(token));
  await expect(sasl?.authenticate(() => Promise.resolve(responses.shift() ?? null), 'host')).rejects.toThrow(message);
});
