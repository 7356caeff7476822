import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import { listenerOptions } from '../configuration/tls';
import { writeTempFiles, TestAuthority } from '../testing/certificates.testkit';
import { callerOf } from './caller-identity';
import { ConnectionAcceptor } from './connection-acceptor';

const withOpenssl = spawnSync('openssl', ['version']).status === 0 ? test : test.skip;
const { file, remove } = writeTempFiles<string>({});
afterAll(remove);

function issue(name: string, subject: string, issuer: string | null): void {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', file(`${name}.key`)];
  const signer = issuer === null ? [] : ['-CA', file(issuer), '-CAkey', file(`${issuer}.key`)];
  const names = name === 'client' ? ['-addext', 'subjectAltName=critical,URI:spiffe://td/a'] : [];
  execFileSync('openssl', ['req', '-x509', ...key, ...signer, ...names, '-subj', subject, '-out', file(name)], { stdio: 'ignore' });
}

withOpenssl.each([
  ['no subject', '/', 'root', []],
  ['an intermediate CA alone', '/CN=a', 'intermediate', ['x509:CN=a']],
  ['an e-mail address', '/CN=a/emailAddress=a@b', 'root', ['x509:emailAddress=a@b,CN=a', 'x509:1.2.840.113549.1.9.1=#1603614062,CN=a']],
])('identifies a client with %s (needs openssl)', async (_name, subject, issuer, subjects) => {
  issue('root', '/CN=root', null);
  issue('intermediate', '/CN=intermediate', 'root');
  issue('client', subject, issuer);
  const authority = new TestAuthority('CN=server CA');
  const tls = listenerOptions(authority.issue('CN=server', readFileSync(file(issuer))), 'asked');
  const { promise: accepted, resolve: accept } = Promise.withResolvers<Socket>();
  const acceptor = new ConnectionAcceptor({ connectionsMax: 1, tls }, accept);
  const port = await acceptor.listen('127.0.0.1', 0);
  const client = connect({
    host: '127.0.0.1',
    port,
    ca: authority.cert,
    cert: readFileSync(file('client')),
    key: readFileSync(file('client.key')),
  });
  try {
    expect(callerOf(await accepted).identities).toEqual(['ip:127.0.0.1', ...subjects, expect.stringMatching(/^key:/), 'spiffe://td/a']);
  } finally {
    client.destroy();
    acceptor.stopListening();
    acceptor.destroyAll();
  }
});
