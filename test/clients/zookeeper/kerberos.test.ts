import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { connect as dial } from 'node:net';
import { join } from 'node:path';
import { connect, createPolicy, newUser, type GroveClient } from '@grove/typescript';
import { StateImporter } from '@grove/typescript/state-importer';
import { ErrorCode } from '@grove/wire';
import { rightNames } from '@grove/access-policy';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { GroveCluster } from '../../cluster/grove-cluster';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { FOREIGN_REALM, KerberosRealm, REALM, SERVICE_PRINCIPALS, whyNoKdc } from './kerberos-realm';
import { runProgram } from './run-program';

type Environment = Readonly<Record<string, string>>;

const HERE = join(repositoryRoot, 'test', 'clients', 'zookeeper');
const PYTHON = '/usr/bin/python3';
const TEST_MS = 120_000;
const LOG_MS = 10_000;
/** Replica 1 keeps full principals. The other replicas remove the host and the realm. */
const FULL_NAMES = 1;
/** This replica has no default realm, and accepts only one service principal. */
const SHORT_NAMES = 2;
/** This replica tolerates a clock skew of only one second. */
const STRICT_CLOCK = 3;
const SHORT_TICKET_SECONDS = 4;
const IMPORTED_SESSION = { id: 0x100_0000_0000_0001n, timeoutMs: TEST_MS };

const missing =
  whyNoKdc() ??
  (spawnSync(PYTHON, ['-c', 'import kazoo, puresasl, kerberos']).status === 0
    ? null
    : 'no kazoo with Kerberos: apt-get install python3-kazoo python3-pure-sasl python3-kerberos');
const java = missing === null ? fetchedZooKeeper() : { missing };

let realm: KerberosRealm;
let cluster: GroveCluster;
let root: GroveClient;
let alice: Environment;
let hbase: Environment;
/** Tokens that are made at the start, so that they have aged by the time they are used. */
let aging: { readonly expired: Uint8Array; readonly old: Uint8Array; readonly usableFromMs: number };

const keytabOf = (id: number): string => join(realm.directory, `replica-${id}.keytab`);
const endpointOf = (id: number): string => cluster.zooKeeperEndpoints()[id - 1] ?? '';

async function python(env: Environment, ...args: string[]): Promise<string[]> {
  const { code, output } = await runProgram({ file: PYTHON, args: [join(HERE, 'kerberos_client.py'), ...args], env });
  if (code !== 0) throw new Error(`the client exited with ${code}:\n${output}`);
  return output.trim().split('\n');
}

const kazoo = (env: Environment, id: number, ...steps: string[]): Promise<string[]> => python(env, endpointOf(id), '{}', ...steps);
const tokenOf = async (env: Environment): Promise<Uint8Array> => Buffer.from((await python(env, 'token')).join(''), 'base64');

/** Sends the first token of a login, and returns the reply's error code. */
async function present(id: number, token: Uint8Array): Promise<number | undefined> {
  const socket = dial(Number(endpointOf(id).split(':')[1]), '127.0.0.1');
  const client = new TestConnection((bytes) => socket.write(bytes));
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined);
  socket.on('close', () => client.closed());
  try {
    await client.connect();
    return (await client.request({ type: 'sasl', token }))?.error;
  } finally {
    socket.destroy();
  }
}

/** Waits for the log entry about a failed login. */
function failureIn(id: number, cause: string): Promise<unknown> {
  return until(`replica ${id} logs "${cause}"; log: ${cluster.logFile(id)}`, LOG_MS, () => {
    const lines = cluster.readLog(id).split('\n');
    const line = lines.find((each) => each.includes('Kerberos login failed') && each.includes(cause));
    return line === undefined ? undefined : (JSON.parse(line) as unknown);
  });
}

function replaceKeytab(id: number, source: string): void {
  copyFileSync(source, `${keytabOf(id)}.new`);
  renameSync(`${keytabOf(id)}.new`, keytabOf(id));
}

(missing === null ? describe : describe.skip)(`Kerberos${missing === null ? '' : ` (${missing})`}`, () => {
  beforeAll(async () => {
    realm = await KerberosRealm.start(newDataDirectory('kerberos-realm'));
    const keytab = realm.keytab('service.keytab', 'hbase/127.0.0.1', ...SERVICE_PRINCIPALS);
    for (const id of [FULL_NAMES, SHORT_NAMES, STRICT_CLOCK]) replaceKeytab(id, keytab);
    alice = realm.login('alice');
    hbase = realm.login('hbase/region-1');
    const expired = await tokenOf(realm.login('brief', '-l', `${SHORT_TICKET_SECONDS}s`));
    aging = { expired, old: await tokenOf(alice), usableFromMs: Date.now() + (SHORT_TICKET_SECONDS + 2) * 1000 };
    const short = { GROVE_KERBEROS_REMOVE_HOST: 'true', GROVE_KERBEROS_REMOVE_REALM: 'true' };
    const envs: Record<number, Environment> = {
      [FULL_NAMES]: realm.env('replica-1'),
      [SHORT_NAMES]: { ...realm.env('replica-2', { default_realm: null }), ...short, GROVE_KERBEROS_PRINCIPAL: 'zookeeper/127.0.0.1' },
      [STRICT_CLOCK]: { ...realm.env('replica-3', { clockskew: '1' }), ...short },
    };
    cluster = await GroveCluster.start({
      name: 'kerberos',
      zooKeeper: true,
      flags: { ...superuser.flags, 'audit-log': 'audit.log', 'kerberos-superusers': 'operator, other' },
      envOf: (_dataDir, id) => ({ ...envs[id], GROVE_KERBEROS_KEYTAB: keytabOf(id) }),
    });
    const importer = new StateImporter(cluster.endpoints(), { auth: superuser.auth });
    await importer.send({ runId: 1, sequence: 1, sourceZxid: 1, changes: [{ session: IMPORTED_SESSION }], finish: true });
    importer.close();
    root = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
    await root.create('/hbase', '', { acl: [{ rights: 31, identity: { scheme: 'sasl', id: 'hbase' } }] });
  }, TEST_MS);

  afterAll(async () => {
    await realm.stop();
    await cluster.close();
    await root.close();
    rmSync(realm.directory, { recursive: true, force: true });
  }, TEST_MS);

  jest.setTimeout(TEST_MS);

  ('missing' in java ? test.skip : test)(
    `the Java client logs in with default settings, and again after reconnecting or migrating${'missing' in java ? ` (${java.missing})` : ''}`,
    async () => {
      const jaas = join(realm.directory, 'jaas.conf');
      const options = `useKeyTab=true keyTab="${realm.keytab('java.keytab', 'solr/node-1')}" principal="solr/node-1@${REALM}"`;
      writeFileSync(jaas, `Client { com.sun.security.auth.module.Krb5LoginModule required ${options}; };\n`);
      const env = realm.env('java');
      const args = [
        ...['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', 'classPath' in java ? java.classPath : ''],
        ...[`-Djava.security.auth.login.config=${jaas}`, `-Djava.security.krb5.conf=${env['KRB5_CONFIG'] ?? ''}`],
        ...[join(HERE, 'java', 'kerberos-client.java'), endpointOf(FULL_NAMES), '/solr', '/hbase', String(IMPORTED_SESSION.id)],
      ];
      const { code, output } = await runProgram({ file: 'java', args, env });
      expect({ code, output, oks: output.split('\n').filter((line) => line.startsWith('ok ')) }).toMatchObject({
        code: 0,
        oks: [
          `ok acl sasl:solr/node-1@${REALM}`,
          'ok whoami ip:127.0.0.1',
          `ok whoami kerberos:solr/node-1@${REALM}`,
          `ok whoami sasl:solr/node-1@${REALM}`,
          'ok denied',
          'ok watch after reconnecting',
          `ok imported session ${IMPORTED_SESSION.id}`,
        ],
      });
    },
  );

  test('kazoo logs in, sasl ACLs are enforced, and the audit log names the principal', async () => {
    expect(await kazoo(hbase, SHORT_NAMES, 'get:/hbase', 'own:/hbase/region')).toEqual(['ok', 'sasl:hbase']);
    expect(await kazoo(alice, SHORT_NAMES, 'get:/hbase')).toEqual(['NoAuthError']);
    const audit = join(cluster.dataDirectory(SHORT_NAMES), 'audit.log');
    await until('the write is audited', LOG_MS, () => /"identity":\["sasl:hbase"\].*"\/hbase\/region"/.test(readFileSync(audit, 'utf8')));
  });

  test("a foreign realm's principal keeps its full name, and a superuser bypasses ACLs", async () => {
    const foreign = realm.login(`hbase@${FOREIGN_REALM}`);
    expect(await kazoo(foreign, SHORT_NAMES, 'get:/hbase', 'own:/foreign')).toEqual(['NoAuthError', `sasl:hbase@${FOREIGN_REALM}`]);
    expect(await kazoo(realm.login('operator'), SHORT_NAMES, 'get:/hbase', 'get:/foreign')).toEqual(['ok', 'ok']);
  });

  test("the name comes from the ticket, whatever the authorization ID is, such as the principal's alias", async () => {
    const options = JSON.stringify({ authorization_id: 'hbase' });
    expect(await python(alice, endpointOf(SHORT_NAMES), options, 'get:/hbase', 'own:/alias')).toEqual(['NoAuthError', 'sasl:alice']);
  });

  test('a ticket for another service in the keytab is refused', async () => {
    expect(await python(alice, endpointOf(STRICT_CLOCK), JSON.stringify({ service: 'hbase' }), 'get:/')).toEqual(['AuthFailed']);
    expect(await failureIn(STRICT_CLOCK, 'no key that matches')).toMatchObject({ detail: expect.stringContaining('hbase/') as unknown });
  });

  test('a replayed token, a malformed token and a ticket for another service principal are refused', async () => {
    const token = await tokenOf(alice);
    expect([await present(FULL_NAMES, token), await present(FULL_NAMES, token)]).toEqual([0, ErrorCode.AUTHFAILED]);
    await failureIn(FULL_NAMES, 'has been used before');
    expect(existsSync(join(cluster.dataDirectory(FULL_NAMES), 'kerberos-replay-cache'))).toBe(true);
    expect(await present(FULL_NAMES, token.subarray(0, 100))).toBe(ErrorCode.AUTHFAILED);
    expect(await present(SHORT_NAMES, token)).toBe(ErrorCode.AUTHFAILED);
    await failureIn(SHORT_NAMES, 'no key that matches');
  });

  test("policy rules name a principal as kerberos:NAME, and the policy's user of the same name gives it nothing", async () => {
    for (const path of ['/by-user', '/by-principal']) await root.create(path, '');
    await createPolicy(root, {
      anonymous: false,
      users: [await newUser('alice', 'password')],
      roles: [{ name: 'admin', members: ['sasl:alice', 'user:alice'] }],
      rules: [
        { path: '/by-user', who: 'sasl:alice', allow: rightNames },
        { path: '/by-principal', who: 'kerberos:alice', allow: rightNames },
      ],
    });
    expect(await kazoo(alice, SHORT_NAMES, 'get:/by-user', 'get:/by-principal')).toEqual(['NoAuthError', 'ok']);
  });

  test('a wrong or missing keytab is reported, and its replacement takes effect without a restart', async () => {
    const rotated = realm.keytab('rotated.keytab', ...SERVICE_PRINCIPALS);
    const client = realm.login('operator');
    expect(await kazoo(client, FULL_NAMES, 'get:/zookeeper/config')).toEqual(['AuthFailed']);
    expect(await failureIn(FULL_NAMES, 'no key that matches')).toMatchObject({
      detail: expect.stringContaining('kvno') as unknown,
      remedy: expect.stringContaining('klist -k') as unknown,
      address: '127.0.0.1',
    });
    rmSync(keytabOf(FULL_NAMES));
    expect(await present(FULL_NAMES, await tokenOf(client))).toBe(ErrorCode.AUTHFAILED);
    await failureIn(FULL_NAMES, 'keytab is missing');
    replaceKeytab(FULL_NAMES, rotated);
    expect(await kazoo(client, FULL_NAMES, 'get:/zookeeper/config')).toEqual(['ok']);
  });

  test('an expired ticket and clock skew are reported', async () => {
    await until('the ticket has expired', TEST_MS, () => Date.now() > aging.usableFromMs);
    expect(await present(STRICT_CLOCK, aging.expired)).toBe(ErrorCode.AUTHFAILED);
    expect(await failureIn(STRICT_CLOCK, 'ticket has expired')).toMatchObject({ remedy: expect.stringContaining('kinit') as unknown });
    expect(await present(STRICT_CLOCK, aging.old)).toBe(ErrorCode.AUTHFAILED);
    await failureIn(STRICT_CLOCK, 'differ too much');
  });

  test('a replica shuts down gracefully, and does not start if the keytab lacks its principal', async () => {
    expect(await cluster.stopReplica(SHORT_NAMES)).toEqual({ code: 0, signal: null });
    replaceKeytab(SHORT_NAMES, realm.keytab('web.keytab', 'HTTP/web'));
    cluster.startReplica(SHORT_NAMES);
    cluster.allowExit(SHORT_NAMES);
    await expect(cluster.waitReady([SHORT_NAMES])).rejects.toThrow(`has no key for zookeeper/127.0.0.1, only for HTTP/web@${REALM}`);
  });
});
