import { TestAuthority, writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { connect } from '@grove/typescript';
import { GroveCluster } from '../cluster/grove-cluster';
import { grove, type CommandResult } from '../cluster/grove-command';

const inDays = (days: number): Date => new Date(Math.floor(Date.now() / 1_000) * 1_000 + days * 86_400_000);
const authority = new TestAuthority('CN=clients');
const soon = inDays(10);
const issued = {
  server: authority.issue('CN=server'),
  admin: authority.issue('CN=admin'),
  aging: authority.issue('CN=aging', authority.cert, { from: inDays(-355), until: soon }),
  daily: authority.issue('CN=daily', authority.cert, { from: inDays(-0.9), until: inDays(0.1) }),
  expired: authority.issue('CN=aging', authority.cert, { from: inDays(-366), until: inDays(-1) }),
  foreign: new TestAuthority('CN=other').issue('CN=aging'),
};
const pairs = Object.entries(issued).flatMap(([name, { cert, key }]) => [[name, cert] as const, [`${name}.key`, key] as const]);
const { file, remove } = writeTempFiles<string>({ ca: authority.cert, ...Object.fromEntries(pairs) });
afterAll(remove);

describe.each([0, 1])('with %i client workers', (workers) => {
  let cluster: GroveCluster;
  const tlsOf = (name: string) => ({ caFile: file('ca'), certFile: file(name), keyFile: file(`${name}.key`) });
  const as = (name: keyof typeof issued, ...args: string[]): Promise<CommandResult> =>
    grove(cluster.endpoints(), '--tls-ca', file('ca'), '--tls-cert', file(name), '--tls-key', file(`${name}.key`), ...args);

  beforeAll(async () => {
    const tls = { 'client-tls-cert': file('server'), 'client-tls-key': file('server.key'), 'client-tls-ca': file('ca') };
    const flags = { ...tls, 'superuser-x509': 'CN=admin', 'client-workers': workers };
    cluster = await GroveCluster.start({ name: 'certificate-expiry', replicas: 1, flags });
    await as('admin', 'access', 'init', 'x509:CN=admin');
    await as('admin', 'access', 'grant', '/', 'auth:', 'read');
  }, 60_000);
  afterAll(() => cluster.close());

  test.each([
    ['expired', /certificate was rejected; it expired at \d{4}-.*grove tls renew/],
    ['foreign', /certificate was rejected; it cannot be verified .*--client-tls-ca/],
  ] as const)(
    'a caller learns why its %s certificate was rejected',
    async (name, reason) => {
      for (const command of ['get /', 'create /a', 'access show', 'watch /', 'sessions', 'check', 'member raise'])
        expect([command, await as(name, ...command.split(' '))]).toMatchObject([
          command,
          { code: 1, err: expect.stringMatching(reason) as string },
        ]);
      await using client = await connect({ endpoints: cluster.endpoints(), tls: tlsOf(name) });
      await expect(client.getData('/')).rejects.toThrow(reason);
    },
    60_000,
  );

  test("a finding and a metric show the connected client's certificate that is due, but not to other teams", async () => {
    const metric = async (): Promise<string | undefined> =>
      /^grove_caller_certificate_expiry_timestamp_seconds\S* (.*)$/m.exec(await (await fetch(cluster.httpUrl(1, '/metrics'))).text())?.[1];
    await as('daily', 'get', '/');
    expect((await as('admin', 'check')).out).not.toContain('client-certificate-ends');
    await using _client = await connect({ endpoints: cluster.endpoints(), tls: tlsOf('aging') });
    expect(await metric()).toBe(String(soon.getTime() / 1_000));
    for (const name of ['admin', 'aging'] as const)
      expect((await as(name, 'check')).out).toMatch(/client-certificate-ends\n.*x509:CN=aging/);
    expect((await as('daily', 'check')).out).not.toContain('aging');
  }, 60_000);
});
