import { createServer as createTlsServer } from 'node:https';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { connect, createPolicy, digestIdentity, newUser, openAcl, readOnlyAcl, type GroveClient } from '@grove/typescript';
import { TestAuthority, writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { TestSigner } from '@grove/replica/testing/signer.testkit';
import { GroveCluster } from '../cluster/grove-cluster';
import { superuser } from '../cluster/superuser';
import { pause } from '../cluster/until';
import { areas, expected, rules, table, unaryTable, visibleAreas, type CallerKind } from './matrix';
import { protocolClients, type TestCredential } from './protocol-clients';

jest.setTimeout(60_000);

const authority = new TestAuthority('CN=root');
const own = authority.issue('CN=grove');
const oidc = new TestSigner('https://login.example');
const kubernetes = new TestSigner('https://kubernetes.default.svc');
const bearer = (credential: string): TestCredential => ({ scheme: 'bearer', credential });

const callers: readonly { name: string; peerStatus: CallerKind; proof?: TestCredential; certificate?: typeof own }[] = [
  { name: 'a password', peerStatus: 'team', proof: { scheme: 'password', credential: 'ann:of ann' } },
  { name: 'SASL', peerStatus: 'team', proof: { scheme: 'sasl', credential: 'ann:of ann' } },
  { name: "a token's subject", peerStatus: 'team', proof: bearer(oidc.token({ sub: 'bo' })) },
  { name: "a token's group", peerStatus: 'team', proof: bearer(oidc.token({ sub: 'cy', groups: ['other', 'dev'] })) },
  { name: 'a service account', peerStatus: 'team', proof: bearer(kubernetes.token({ sub: 'system:serviceaccount:shop:cart' })) },
  { name: "a certificate's subject", peerStatus: 'team', certificate: authority.issue('CN=di') },
  { name: 'a SPIFFE id', peerStatus: 'team', certificate: authority.issue('O=SPIRE', authority.cert, {}, ['spiffe://example.org/ed']) },
  { name: 'a digest in the policy', peerStatus: 'team', proof: { scheme: 'digest', credential: 'flo:of flo' } },
  { name: 'an administrator', peerStatus: 'admin', proof: bearer(oidc.token({ sub: 'boss' })) },
  {
    name: "another issuer's service account",
    peerStatus: 'unauthorized',
    proof: bearer(oidc.token({ sub: 'system:serviceaccount:shop:cart' })),
  },
  { name: 'nobody', peerStatus: 'anonymous' },
  { name: 'any other digest', peerStatus: 'anonymous', proof: { scheme: 'digest', credential: 'flo:guess' } },
  { name: 'an expired token', peerStatus: 'refused', proof: bearer(oidc.token({ sub: 'bo', exp: Date.now() / 1000 - 1 })) },
  { name: 'a wrong password by SASL', peerStatus: 'refused', proof: { scheme: 'sasl', credential: 'ann:guess' } },
];
const members = [
  'user:ann',
  'oidc:bo',
  'group:dev',
  'k8s:shop/cart',
  'x509:CN=di',
  'spiffe://example.org/ed',
  `digest:${digestIdentity('flo', 'of flo').id}`,
];

const files = writeTempFiles({ cert: own.cert, key: own.key, 'ca.crt': authority.cert, token: 'of-the-pod\n', keys: oidc.keySet });
const servers: Server[] = [];
let cluster: GroveCluster;
let root: GroveClient;

async function listening(server: Server): Promise<number> {
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

/**
 * Starts a plaintext proxy that connects upstream over TLS with the given certificate, so that every protocol's client can use a client
 * certificate.
 */
async function relayTo(endpoint: string, certificate?: typeof own): Promise<string> {
  const to = { host: '127.0.0.1', port: Number(endpoint.split(':')[1]), ca: authority.cert, ...certificate };
  const relay = createServer({ noDelay: true }, (socket) => pipeline(socket, connectTls(to).setNoDelay(), socket, () => undefined));
  return `127.0.0.1:${await listening(relay)}`;
}

beforeAll(async () => {
  const api = createTlsServer(own, ({ url, headers }, response) => {
    if (headers.authorization !== 'Bearer of-the-pod') response.writeHead(401).end();
    else response.end(url === '/openid/v1/jwks' ? kubernetes.keySet : JSON.stringify({ issuer: kubernetes.issuer }));
  });
  cluster = await GroveCluster.start({
    name: 'access-matrix',
    zooKeeper: true,
    env: { GROVE_TOKEN_KUBERNETES: 'true', KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(await listening(api)) },
    flags: {
      ...superuser.flags,
      'client-tls-cert': files.file('cert'),
      'client-tls-key': files.file('key'),
      'client-tls-ca': files.file('ca.crt'),
      'token-issuer': oidc.issuer,
      'token-keys': files.file('keys'),
      'kubernetes-account-dir': dirname(files.file('token')),
    },
  });
  root = await connect({ endpoints: [cluster.endpoint(1)], tls: { ca: authority.cert }, auth: superuser.auth });
  const roles = [
    { name: 'admin', members: ['oidc:boss'] },
    { name: 'team', members },
  ];
  await createPolicy(root, { anonymous: false, users: [await newUser('ann', 'of ann', { sasl: true })], roles, rules });
});

afterAll(async () => {
  await root.close();
  await cluster.close();
  for (const server of servers) server.close();
  files.remove();
});

describe.each(Object.entries(protocolClients))('over %s', (protocol, open) => {
  const fitting = callers.filter(({ proof }) => proof?.scheme !== 'sasl' || protocol === 'zookeeper');
  test.each(fitting)('S47 $name is authorized as $standing', async ({ name, peerStatus, proof, certificate }) => {
    const pathOf = (area: string, row: number): string => `/m/${area}/in/${protocol} ${name} ${row}`;
    const createZnode = (area: string, row: number) =>
      root.create(pathOf(area, row), '', { parents: true, acl: area === 'listed' ? readOnlyAcl : openAcl });
    await Promise.all([...table, ...unaryTable].flatMap(([, exists], row) => (exists ? areas.map((area) => createZnode(area, row)) : [])));
    const [endpoint = ''] = protocol === 'zookeeper' ? cluster.zooKeeperEndpoints() : cluster.endpoints();
    const protocolClient = await open(await relayTo(endpoint, certificate), proof);
    try {
      for (const [row, [subcommand, exists, ...responses]] of table.entries()) {
        const got = await Promise.all(areas.map((area) => protocolClient.do(subcommand, pathOf(area, row))));
        expect([subcommand, exists, ...got]).toEqual([
          subcommand,
          exists,
          ...expected(peerStatus, ['stream', 'zookeeper'].includes(protocol), responses),
        ]);
      }
      const { doUnary } = protocolClient;
      for (const [row, [operation, exists, ...responses]] of unaryTable.entries()) {
        if (doUnary === undefined) break;
        const got = await Promise.all(areas.map((area) => doUnary(operation, pathOf(area, table.length + row))));
        expect([operation, exists, ...got]).toEqual([operation, exists, ...expected(peerStatus, false, responses)]);
      }
      if (peerStatus !== 'team') return;
      const [children, count] = await protocolClient.list('/m');
      expect([children.toSorted(), count]).toEqual([visibleAreas, visibleAreas.length]);
    } finally {
      await protocolClient.close();
    }
  });
});

test('a session whose token expires while it is disconnected resumes with a new token', async () => {
  const expiresAtMs = Date.now() + 3_000;
  let token = oidc.token({ sub: 'bo', exp: expiresAtMs / 1000 });
  const auth = [{ scheme: 'bearer', credential: () => token }] as const;
  const client = await connect({ endpoints: [cluster.endpoint(2)], tls: { ca: authority.cert }, sessionTimeoutMs: 30_000, auth });
  await cluster.kill(2);
  token = oidc.token({ sub: 'bo' });
  await pause(expiresAtMs - Date.now());
  cluster.startReplica(2);
  expect(await client.whoAmI().finally(() => client.close())).toContainEqual({ scheme: 'oidc', id: 'bo' });
});

test('all replicas end with the same digest', async () => {
  expect((await cluster.waitSameDigest()).digestZxid).toBeGreaterThan(0);
});
