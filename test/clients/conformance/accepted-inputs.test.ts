/** Every library accepts the endpoints, files and credentials that `grove` accepts. */
import { createPrivateKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { TestAuthority, writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { Driver } from './driver';
import { driverPrograms } from './driver-programs';

jest.setTimeout(120_000);

type Files = Readonly<Record<'ca' | 'cert' | 'key' | 'auth' | 'token', string>>;
type Input = Readonly<Partial<Record<keyof Files, string | Buffer>>>;

const authority = new TestAuthority('CN=root');
const signer = new TestSigner('https://login.example');
const server = authority.issue('CN=grove');
const issue = (keys?: { publicKey: KeyObject; privateKey: KeyObject }): Pick<Files, 'cert' | 'key'> => {
  const { cert, key } = authority.issue('CN=di', undefined, undefined, undefined, keys);
  return { cert: cert.toString(), key: key.toString() };
};
const clean: Files = {
  ca: authority.cert.toString(),
  ...issue(),
  auth: 'digest:ann:pä:ss word\n',
  token: `${signer.token({ sub: 'bo' })}\n`,
};
const rsa = issue(generateKeyPairSync('rsa', { modulusLength: 2048 }));
const traditional = (key: string, type: 'pkcs1' | 'sec1'): string => createPrivateKey(key).export({ type, format: 'pem' });
const ED25519 = 'an Ed25519 key';
const EC_PARAMETERS = '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n';

const changing = (names: readonly (keyof Files)[], change: (text: string) => string | Buffer): Input =>
  Object.fromEntries(names.map((name) => [name, change(clean[name])]));
const pems = (change: (text: string) => string): Input => changing(['ca', 'cert', 'key'], change);
const everyFile = (change: (text: string) => string | Buffer): Input => changing(['ca', 'cert', 'key', 'auth', 'token'], change);

const inputs: Readonly<Record<string, Input>> = {
  'clean files': {},
  CRLF: everyFile((text) => text.replaceAll('\n', '\r\n')),
  CR: everyFile((text) => text.replaceAll('\n', '\r')),
  'no final newline': everyFile((text) => text.trimEnd()),
  'blank lines around the content': everyFile((text) => `\n\n${text}\n\n`),
  'indented lines with trailing spaces': everyFile((text) => text.replaceAll(/^.+$/gm, '    $& \t')),
  'UTF-8 with a byte order mark': everyFile((text) => `\uFEFF${text}`),
  'UTF-16LE': everyFile((text) => Buffer.from(`\uFEFF${text}`, 'utf16le')),
  'UTF-16BE': everyFile((text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()),
  'quoted credentials': changing(['auth', 'token'], (text) => `"${text.trim()}"\n`),
  'a token between invisible spaces': { token: `\u200B${clean.token.trim()}\u00A0` },
  'a digest with an empty password': { auth: 'digest:ann:\n' },
  'text around the PEM blocks': pems((text) => `Bag Attributes\n    friendlyName: Zoë\n${text}# End\n`),
  'base64 in one line': pems((text) => text.replaceAll(/(?<=[^-])\n(?=[^-])/g, '')),
  'a bundle of CAs': { ca: new TestAuthority('CN=other').cert.toString() + clean.ca },
  'a CA file that also has a key': { ca: clean.key + clean.ca },
  'a certificate with its issuer': { cert: clean.cert + clean.ca },
  'one file with the certificate, then the key': { cert: clean.cert + clean.key, key: clean.cert + clean.key },
  'one file with the key, then the certificate': { cert: clean.key + clean.cert, key: clean.key + clean.cert },
  'a key from `openssl ecparam`': { key: EC_PARAMETERS + traditional(clean.key, 'sec1') },
  'a P-384 key': issue(generateKeyPairSync('ec', { namedCurve: 'P-384' })),
  [ED25519]: issue(generateKeyPairSync('ed25519')),
  'an RSA key': rsa,
  'an RSA key in PKCS #1': { ...rsa, key: traditional(rsa.key, 'pkcs1') },
};

const endpoints = ['localhost:PORT', 'LOCALHOST:PORT', ' 127.0.0.1:PORT , localhost:PORT,', '127.0.0.1:PORT/'];

const files = writeTempFiles({ ...clean, keys: signer.keySet, root: authority.cert, 'server-cert': server.cert, 'server-key': server.key });
const { file } = files;
const tls = { caFile: file('ca'), certFile: file('cert'), keyFile: file('key') };
let cluster: GroveCluster;

beforeAll(async () => {
  const flags = { 'client-tls-cert': file('server-cert'), 'client-tls-key': file('server-key'), 'client-tls-ca': file('root') };
  const tokenFlags = { 'token-issuer': signer.issuer, 'token-keys': file('keys') };
  cluster = await GroveCluster.start({ name: 'accepted-inputs', replicas: 1, flags: { ...flags, ...tokenFlags } });
});
afterAll(async () => {
  await cluster.close();
  files.remove();
});

function write(input: Input): void {
  for (const [name, content] of Object.entries({ ...clean, ...input })) writeFileSync(file(name as keyof Files), content);
}

/** Connects with the files, and returns a text with the identities. With an endpoint, it may omit the credentials' files. */
type WhoAmI = (endpoint?: string) => Promise<string>;

function acceptsAll(whoAmI: WhoAmI, except?: string): void {
  test.each(Object.entries(inputs).filter(([name]) => name !== except))('accepts %s', async (_, input) => {
    write(input);
    const identities = await whoAmI();
    for (const identity of [/x509\W+CN=di/, /digest\W+ann/, /oidc\W+bo/]) expect(identities).toMatch(identity);
  });

  test.each(endpoints)('accepts the endpoints "%s"', async (endpoint) => {
    write({});
    expect(await whoAmI(endpoint.replaceAll('PORT', cluster.endpoint(1).replace(/.*:/, '')))).toMatch(/x509\W+CN=di/);
  });
}

describe('grove', () => {
  acceptsAll(async (endpoint = cluster.endpoint(1)) => {
    const flags = ['--tls-ca', tls.caFile, '--tls-cert', tls.certFile, '--tls-key', tls.keyFile];
    const { out, err } = await grove([endpoint], ...flags, '--auth-file', file('auth'), '--token-file', file('token'), 'whoami');
    return out + err;
  });
});

describe.each(driverPrograms().filter(({ name }) => name !== 'asyncio'))('the $name client', (program) => {
  let driver: Driver;
  beforeAll(() => {
    const variables = {
      GROVE_ENDPOINTS: ` "${cluster.endpoint(1)}"\r`,
      GROVE_TLS_CA: tls.caFile,
      GROVE_TLS_CERT: tls.certFile,
      GROVE_TLS_KEY: tls.keyFile,
      GROVE_AUTH_FILE: file('auth'),
      GROVE_TOKEN_FILE: file('token'),
    };
    driver = new Driver({ ...program, env: { ...program.env, ...variables } });
  });
  afterAll(() => driver.end());
  const whoAmI: WhoAmI = async (endpoint) => {
    const client = await driver.connect(endpoint === undefined ? { endpoints: [] } : { endpoints: [endpoint], tls });
    const { identities } = await client.call('whoAmI', {});
    await driver.request('close', { client: client.id });
    return identities.map(({ scheme, id }) => `${scheme}:${id}`).join();
  };
  acceptsAll(whoAmI, program.name === 'python' ? ED25519 : undefined);
  if (program.name !== 'python') return;
  test('rejects an Ed25519 key at once, because grpcio cannot use it', async () => {
    write(inputs[ED25519] ?? {});
    await expect(whoAmI()).rejects.toThrow('use an ECDSA or RSA key');
  });
});
