import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import { TestAuthority, writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { ClientError, Driver } from './driver';
import { driverPrograms } from './driver-programs';
import type { ConnectArguments } from './protocol';

jest.setTimeout(120_000);

const authority = new TestAuthority('CN=root');
const other = new TestAuthority('CN=other');
const lastWeek = { until: new Date(Date.now() - 7 * 86_400_000) };
const [server, user] = [authority.issue('CN=grove'), authority.issue('CN=di')];
const [foreignUser, expired] = [other.issue('CN=di'), authority.issue('CN=di', authority.cert, lastWeek)];
const files = writeTempFiles({
  ca: authority.cert,
  'other-ca': other.cert,
  cert: server.cert,
  key: server.key,
  'user-cert': user.cert,
  'user-key': user.key,
  'foreign-cert': foreignUser.cert,
  'foreign-key': foreignUser.key,
  'expired-cert': expired.cert,
  'expired-key': expired.key,
});
const { file } = files;
const trusting = { caFile: file('ca') };
const withCertificate = (name: 'user' | 'foreign' | 'expired'): Tls => ({
  ...trusting,
  certFile: file(`${name}-cert`),
  keyFile: file(`${name}-key`),
});

type Tls = NonNullable<ConnectArguments['tls']>;
type Replica = 'plain' | 'secure' | 'mutual';
type Port = 'client' | 'peer' | 'metrics' | 'ZooKeeper';
type Address = readonly [Replica, Port] | 'expired' | 'down';

/** The endpoint, the client's TLS settings, and the message. `PORT` stands for the replica's client port. */
const mistakes: readonly (readonly [Address, Tls | undefined, string])[] = [
  ...(['peer', 'metrics', 'ZooKeeper'] as const).flatMap((port) =>
    (['plain', 'mutual'] as const).flatMap((replica) =>
      [undefined, withCertificate('user')].map(
        (tls) => [[replica, port], tls, `this is Grove's ${port} port; use the replica's client port, PORT`] as const,
      ),
    ),
  ),
  [['plain', 'client'], trusting, 'the port does not use TLS; remove '],
  [['secure', 'client'], undefined, 'the replica requires TLS; '],
  [['mutual', 'client'], undefined, 'the replica requires TLS and a client certificate; '],
  [['secure', 'client'], { caFile: file('other-ca') }, "the replica's certificate is not trusted; "],
  [['secure', 'client'], { ...trusting, serverName: 'other.example' }, "the replica's certificate is for another name"],
  ['expired', trusting, "the replica's certificate has expired or is not valid yet; "],
  [['mutual', 'client'], trusting, 'the replica requires a client certificate; '],
  [['mutual', 'client'], withCertificate('foreign'), 'the replica rejected the client certificate; '],
  [['mutual', 'client'], withCertificate('expired'), 'the replica rejected the client certificate; '],
];

let replicas: Readonly<Record<Replica, GroveCluster>>;
const expiredServer = createServer({ cert: expired.cert, key: expired.key, ALPNProtocols: ['h2'] });

function endpointOf(address: Address): string {
  if (address === 'down') return '127.0.0.1:1';
  if (address === 'expired') return `127.0.0.1:${(expiredServer.address() as AddressInfo).port}`;
  const replica = replicas[address[0]];
  const [ZooKeeper = ''] = address[1] === 'ZooKeeper' ? replica.zooKeeperEndpoints() : [];
  return { client: replica.endpoint(1), peer: replica.peerAddress(1), metrics: new URL(replica.httpUrl(1, '/')).host, ZooKeeper }[
    address[1]
  ];
}

function expected(address: Address, message: string): string {
  const port = typeof address === 'string' ? '' : (endpointOf([address[0], 'client']).split(':')[1] ?? '');
  return `${endpointOf(address)}: ${message.replace('PORT', port)}`;
}

beforeAll(async () => {
  const clientTls = { 'client-tls-cert': file('cert'), 'client-tls-key': file('key'), 'client-tls-ca': file('ca') };
  const peerTls = { 'peer-tls-cert': file('foreign-cert'), 'peer-tls-key': file('foreign-key'), 'peer-tls-ca': file('other-ca') };
  const start = (name: string, flags: Record<string, string>, env = {}): Promise<GroveCluster> =>
    GroveCluster.start({ name: `wrong-endpoints-${name}`, replicas: 1, zooKeeper: true, flags, env });
  const [plain, secure, mutual] = await Promise.all([
    start('plain', {}),
    start('secure', clientTls),
    start('mutual', { ...clientTls, ...peerTls }, { GROVE_CLIENT_TLS_REQUIRE: 'true' }),
    once(expiredServer.listen(0, '127.0.0.1'), 'listening'),
  ]);
  replicas = { plain, secure, mutual };
});

afterAll(async () => {
  expiredServer.close();
  await Promise.all(Object.values(replicas).map((replica) => replica.close()));
  files.remove();
});

/** Connects, and returns the error message, or `connected`. */
type Attempt = (endpoints: string[], tls: Tls | undefined, timeoutMs: number) => Promise<string>;

function flagsOf(tls: Tls | undefined): string[] {
  const values = { '--tls-ca': tls?.caFile, '--tls-cert': tls?.certFile, '--tls-key': tls?.keyFile, '--tls-server-name': tls?.serverName };
  return Object.entries(values).flatMap(([flag, value]) => (value === undefined ? [] : [flag, value]));
}

function command(...args: string[]): Attempt {
  return async (endpoints, tls, timeoutMs) => {
    const { code, err } = await grove(endpoints, '--timeout', `${timeoutMs}ms`, ...flagsOf(tls), ...args);
    return code === 0 ? 'connected' : code === 1 ? err : `exit code ${code}`;
  };
}

/** A client that retries until this timeout reports another message. */
const TIMEOUT_MS = 20_000;

function namesMistakes(attempt: Attempt, concurrency = 4): void {
  test('names a wrong port or wrong TLS settings without waiting for the timeout', async () => {
    const messages: string[] = [];
    while (messages.length < mistakes.length) {
      const batch = mistakes.slice(messages.length, messages.length + concurrency);
      messages.push(...(await Promise.all(batch.map(([address, tls]) => attempt([endpointOf(address)], tls, TIMEOUT_MS)))));
    }
    // `grove status` prints the error code after the endpoint.
    expect(messages.map((message) => message.replace(/(:\d+: )[A-Z]+: /, '$1'))).toEqual(
      mistakes.map(([address, , message]): unknown => expect.stringContaining(expected(address, message))),
    );
  });
}

test('the command line says when a client certificate expired', async () => {
  const message = await command('ls', '/')([endpointOf(['mutual', 'client'])], withCertificate('expired'), TIMEOUT_MS);
  expect(message).toMatch(/rejected the client certificate; it expired at \d{4}-/);
});

function toleratesMistakes(attempt: Attempt): void {
  test('connects if one endpoint is right', async () => {
    for (const [replica, tls] of [
      ['plain', undefined],
      ['mutual', withCertificate('user')],
    ] as const) {
      const wrong = (['peer', 'metrics', 'ZooKeeper'] as const).map((port) => endpointOf([replica, port]));
      expect(await attempt([...wrong, endpointOf('expired'), endpointOf([replica, 'client'])], tls, TIMEOUT_MS)).toBe('connected');
    }
  });

  test('waits if one endpoint is merely down', async () => {
    const startMs = performance.now();
    expect(await attempt([endpointOf(['plain', 'metrics']), endpointOf('down')], undefined, 1_500)).not.toBe('connected');
    expect(performance.now() - startMs).toBeGreaterThan(1_400);
  });
}

describe.each(driverPrograms().filter(({ name }) => name !== 'asyncio'))('the $name client', (program) => {
  let driver: Driver;
  beforeAll(() => void (driver = new Driver(program, [], 2 * TIMEOUT_MS)));
  afterAll(() => driver.end());
  const attempt: Attempt = (endpoints, tls, connectTimeoutMs) =>
    driver.request('connect', { endpoints, tls, connectTimeoutMs }).then(
      () => 'connected',
      (error: unknown) =>
        error instanceof ClientError && error.report.name !== 'TIMEOUT' ? error.report.message : String(error).replaceAll('; ', ', '),
    );
  namesMistakes(attempt);
  toleratesMistakes(attempt);
});

describe('grove ls', () => {
  namesMistakes(command('ls', '/'));
  toleratesMistakes(command('ls', '/'));
});
describe('grove member list', () => {
  namesMistakes(command('member', 'list'), 1);
  toleratesMistakes(command('member', 'list'));
});
describe('grove status', () => namesMistakes(command('status'), 1));
describe('grove watch', () => namesMistakes(command('watch', '/')));

test.each(['peer', 'metrics', 'ZooKeeper'] as const)('the %s port identifies itself to an HTTP client', async (port) => {
  const response = await fetch(`http://${endpointOf(['plain', port])}/v1/nodes/`);
  const [, clientPort] = endpointOf(['plain', 'client']).split(':');
  expect(await response.text()).toContain(
    `This is Grove's ${port} port. Grove's clients and the HTTP API use the client port, ${clientPort}.`,
  );
});

test('a client port with TLS says so to a plaintext HTTP client', async () => {
  const response = await fetch(`http://${endpointOf(['secure', 'client'])}/v1/nodes/`);
  expect([response.status, await response.text()]).toEqual([400, expect.stringContaining('requires TLS. Use https://')]);
});
