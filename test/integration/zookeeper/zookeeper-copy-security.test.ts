import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, readOnlyAcl, type Acl, type GroveClient } from '@grove/typescript';
import { KerberosRealm, REALM, whyNoKdc } from '../../clients/zookeeper/kerberos-realm';
import { GroveCluster } from '../../cluster/grove-cluster';
import { freePorts } from '../../cluster/ports';
import { ServerProcess } from '../../cluster/server-process';
import { writeCertificates, type CertificateFiles } from '../../cluster/test-certificates';
import { until } from '../../cluster/until';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { sendFourLetterWord } from '../../cluster/zookeeper-server';
import { startCopy } from './copy-command';

const START_MS = 90_000;
const TEST_MS = 120_000;
const PASSWORD = 'pass word';
const jars = fetchedZooKeeper();
const noZooKeeper = 'missing' in jars ? jars.missing : null;
const noKerberos = noZooKeeper ?? whyNoKdc();
const titleOf = (name: string, missing: string | null): string => (missing === null ? name : `${name} (skipped: ${missing})`);

type Environment = Readonly<Record<string, string>>;

let cluster: GroveCluster;
let client: GroveClient;
let files: CertificateFiles;
let realm: KerberosRealm | undefined;
const servers: ServerProcess[] = [];

/** Starts a ZooKeeper with a plaintext port and a TLS port that requires a client certificate. `login` is its JAAS login module. */
async function startZooKeeper(name: string, login: string, properties: readonly string[]): Promise<{ port: number; tlsPort: number }> {
  const [port = 0, tlsPort = 0] = await freePorts(2);
  const write = (suffix: string, ...lines: readonly string[]): string => {
    const file = join(cluster.directory, `${name}.${suffix}`);
    writeFileSync(file, `${lines.join('\n')}\n`);
    return file;
  };
  const config = write(
    'cfg',
    ...[`dataDir=${join(cluster.directory, name)}`, 'forceSync=no', 'admin.enableServer=false', 'tickTime=2000'],
    ...[`clientPort=${port}`, 'clientPortAddress=127.0.0.1', `secureClientPort=${tlsPort}`, 'secureClientPortAddress=127.0.0.1'],
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    `ssl.keyStore.location=${write('pem', readFileSync(files.key, 'utf8'), readFileSync(files.cert, 'utf8'))}`,
    `ssl.trustStore.location=${files.ca}`,
  );
  const args = [
    ...['-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Dzookeeper.fips-mode=false', ...properties],
    `-Djava.security.auth.login.config=${write('jaas', `Server { ${login}; };`)}`,
    ...['-cp', 'classPath' in jars ? jars.classPath : '', 'org.apache.zookeeper.server.ZooKeeperServerMain', config],
  ];
  const logFile = join(cluster.directory, `${name}.log`);
  servers.push(new ServerProcess({ name: 'ZooKeeper', file: 'java', args, logFile }));
  await until(`ZooKeeper is serving; log: ${logFile}`, START_MS, async () =>
    (await sendFourLetterWord(`127.0.0.1:${port}`, 'srvr')).includes('Mode:'),
  );
  return { port, tlsPort };
}

/** Runs a one-time copy and returns its exit code and error output. */
async function copy(args: readonly string[], env: Environment = {}): Promise<[number | null, string]> {
  const state = { XDG_STATE_HOME: join(cluster.directory, 'state') };
  const command = startCopy(['--endpoints', cluster.endpoint(1), ...args, '--once'], { ...state, ...env }, cluster.closed);
  return [await command.code, command.errors()];
}

const failure = (message: string): unknown => [1, expect.stringContaining(message)];
const textOf = async (path: string): Promise<string> => Buffer.from((await client.getData(path)).data).toString();
const aclOf = async (path: string): Promise<readonly Acl[]> => (await client.getAcl(path)).acl;

(noZooKeeper === null ? describe : describe.skip)(titleOf('copying from and to a secured ZooKeeper', noZooKeeper), () => {
  let port: number;
  let tlsPort: number;

  beforeAll(async () => {
    cluster = await GroveCluster.start({ name: 'zookeeper-copy-security', replicas: 1 });
    files = writeCertificates(join(cluster.directory, 'tls'), 'CN=localhost');
    const login = `org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="${PASSWORD}"`;
    ({ port, tlsPort } = await startZooKeeper('digest', login, []));
    client = await connect({ endpoints: cluster.endpoints() });
    await client.create('/app/config/value', 'secret', { parents: true });
    await client.delete((await client.create('/app/config/job-', '', { sequential: true })).path);
    for (const path of ['/app', '/app/config']) await client.setAcl(path, readOnlyAcl);
  }, 2 * START_MS);

  afterAll(async () => {
    await Promise.all([...servers.map((server) => server.stop('SIGKILL', START_MS)), realm?.stop(), client.close()]);
    await cluster.close();
  });

  test(
    'an anonymous caller copies read-only parents and their sequence counters in both directions',
    async () => {
      const url = `zookeeper://127.0.0.1:${port}/open`;
      expect(await copy(['export', '--to', url, '/app'])).toEqual([0, '']);
      expect(await copy(['import', '--from', url, '/back'])).toEqual([0, '']);
      expect([await textOf('/back/config/value'), await aclOf('/back'), await aclOf('/back/config')]).toEqual([
        'secret',
        readOnlyAcl,
        readOnlyAcl,
      ]);
      expect((await client.exists('/back/config'))?.cversion).toBe((await client.exists('/app/config'))?.cversion);
    },
    TEST_MS,
  );

  test(
    'TLS with a client certificate and SASL DIGEST-MD5 give access to protected znodes',
    async () => {
      const url = `zookeeper://127.0.0.1:${tlsPort}/bob`;
      const passwordFile = join(cluster.directory, 'password');
      writeFileSync(passwordFile, `${PASSWORD}\r\n`);
      const to = ['--to-tls-ca', files.ca, '--to-tls-cert', files.cert, '--to-tls-key', files.key];
      const sasl = ['--to-sasl', 'digest-md5', '--to-sasl-user', 'bob', '--to-sasl-password-file', passwordFile];
      expect(await copy(['export', '--to', url, '/app', '--acl', 'sasl:bob:cdrwa', ...to, ...sasl])).toEqual([0, '']);

      const from = ['import', '--from', url, '/bob', '--acl', 'world:anyone:cdrwa'];
      const tls = { GROVE_FROM_TLS_CA: files.ca, GROVE_FROM_TLS_CERT: files.cert, GROVE_FROM_TLS_KEY: files.key };
      const bob = { ...tls, GROVE_FROM_SASL: 'digest-md5', GROVE_FROM_SASL_USER: 'bob', GROVE_FROM_SASL_PASSWORD: PASSWORD };
      expect(await copy(from, tls)).toEqual(failure('NOAUTH'));
      expect(await copy(from, { ...bob, GROVE_FROM_SASL_PASSWORD: 'wrong' })).toEqual(failure('check --from-sasl-user and the password'));
      expect(await copy([...from, '--from-tls'])).toEqual(failure('its certificate failed verification'));
      expect(await copy([...from, '--from-tls-server-name', 'other.test'], bob)).toEqual(failure('Host: other.test. is not in'));
      expect(await copy(from, bob)).toEqual([0, '']);
      expect(await textOf('/bob/config/value')).toBe('secret');
    },
    TEST_MS,
  );

  (noKerberos === null ? test : test.skip)(
    titleOf("SASL GSSAPI uses the user's ticket cache", noKerberos),
    async () => {
      realm = await KerberosRealm.start(join(cluster.directory, 'kerberos'));
      const keytab = realm.keytab('zookeeper.keytab', 'zookeeper/127.0.0.1');
      const login =
        'com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true useTicketCache=false ' +
        `keyTab="${keytab}" principal="zookeeper/127.0.0.1@${REALM}"`;
      const server = await startZooKeeper('gssapi', login, [`-Djava.security.krb5.conf=${realm.env('zookeeper')['KRB5_CONFIG'] ?? ''}`]);
      const url = `zookeeper://127.0.0.1:${server.port}/alice`;
      const alice = realm.login('alice');
      expect(await copy(['export', '--to', url, '/app', '--to-sasl', 'gssapi', '--acl', `sasl:alice@${REALM}:r`], alice)).toEqual([0, '']);

      const from = ['import', '--from', url, '/alice', '--from-sasl', 'gssapi', '--acl', 'world:anyone:cdrwa'];
      expect(await copy(from, realm.login('mallory'))).toEqual(failure('NOAUTH'));
      expect(await copy(from, realm.env('no-ticket'))).toEqual(failure('Get a ticket with kinit'));
      expect(await copy(from, alice)).toEqual([0, '']);
      expect(await textOf('/alice/config/value')).toBe('secret');
    },
    2 * TEST_MS,
  );
});
