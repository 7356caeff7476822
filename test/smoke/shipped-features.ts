import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { Client, credentials } from '@grpc/grpc-js';
import { FakeEnsemble } from '@grove/migration/testing/fake-ensemble';
import { WORKER_ARGUMENT } from '@grove/replica/internal/workers/worker-protocol';
import { callConsole } from '../browser/running-console';
import { KerberosRealm, REALM, SERVICE_PRINCIPALS, whyNoKdc } from '../clients/zookeeper/kerberos-realm';
import { runProgram } from '../clients/zookeeper/run-program';
import { GroveCluster } from '../cluster/grove-cluster';
import { freePorts } from '../cluster/ports';
import { newDataDirectory, repositoryRoot } from '../cluster/repository';
import { ServerProcess } from '../cluster/server-process';
import { superuser } from '../cluster/superuser';
import { writeCertificates, type CertificateFiles } from '../cluster/test-certificates';
import { FatalProbeError, until } from '../cluster/until';
import { untilBackedUp } from '../integration/backup/backup-age';
import { startExternalServices, type ExternalServices } from './external-services';

/** Grove as a user has installed it. It must be outside the repository, where it cannot find a file that it lacks. */
export interface Installation {
  /** The directory of `grove` and `grove-replica`. */
  readonly bin: string;
  /** The Node.js binary that the commands must run on. */
  readonly node: string;
}

const WAIT_MS = 50_000;
const BACKUP_URL = 's3://backups/grove';
const PYTHON = '/usr/bin/python3';
const hasGrpcurl = spawnSync('grpcurl', ['-version']).status === 0;
const hasKerberos = whyNoKdc() === null && spawnSync(PYTHON, ['-c', 'import kazoo, puresasl, kerberos']).status === 0;

/** Writes a new age identity to `file`, and returns its recipient. Jest cannot load age-encryption, which is an ES module. */
function writeAgeIdentity(file: string): string {
  const script = `import * as age from 'age-encryption';
    const identity = await age.generateIdentity();
    console.log(identity, await age.identityToRecipient(identity));`;
  const options = { cwd: join(repositoryRoot, 'packages', 'backup'), encoding: 'utf8' } as const;
  const output = execFileSync(process.execPath, ['--no-warnings', '--input-type=module', '--eval', script], options);
  const [identity = '', recipient = ''] = output.trim().split(' ');
  writeFileSync(file, identity);
  return recipient;
}

/**
 * Declares one test for each feature that loads a file, a native module, a worker thread or a child program at run time. Such a feature
 * can work in a clone and still be broken in the shipped files. The tests share one replica, which starts empty and is recovered last.
 */
export function testShippedFeatures(installation: () => Installation): void {
  let directory: string;
  let certificates: CertificateFiles;
  let services: ExternalServices;
  let realm: KerberosRealm | null;
  let cluster: GroveCluster;
  let env: Readonly<Record<string, string>>;

  const command = (name: string): string => join(installation().bin, name);
  const identity = (): string[] => ['--identity', join(directory, 'identity')];

  async function succeed(file: string, args: readonly string[], more: { input?: string; env?: typeof env } = {}): Promise<string> {
    const { code, output } = await runProgram({ file, args, ...more, env: { ...env, ...more.env } });
    if (code !== 0) throw new Error(`${[file, ...args].join(' ')} exited with ${code}: ${output}`);
    return output.trim();
  }

  /** Runs `grove` as the superuser. The words of `line` come first, and then `args`, which can contain spaces. */
  const grove = (line: string, ...args: readonly string[]): Promise<string> =>
    succeed(command('grove'), [...superuser.args, ...line.split(' '), ...args]);
  const nodes = (path: string, init: RequestInit = {}): Promise<Response> => fetch(`http://${cluster.endpoint(1)}/v1/nodes${path}`, init);
  const read = async (path: string): Promise<string> => (await nodes(path)).text();
  const write = async (path: string, body: string): Promise<void> => expect((await nodes(path, { method: 'PUT', body })).ok).toBe(true);

  async function callJson(method: string, body: object, headers: Readonly<Record<string, string>> = {}): Promise<string> {
    const init = { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body: JSON.stringify(body) };
    return (await fetch(`http://${cluster.endpoint(1)}/grove.v1.CoordinationService/${method}`, init)).text();
  }

  beforeAll(async () => {
    directory = newDataDirectory('shipped');
    certificates = writeCertificates(directory, 'CN=ann');
    services = await startExternalServices(certificates);
    realm = hasKerberos ? await KerberosRealm.start(join(directory, 'realm')) : null;
    const PATH = `${dirname(installation().node)}${delimiter}${process.env['PATH'] ?? ''}`;
    const { ca, cert, key } = certificates;
    cluster = await GroveCluster.start({
      name: 'shipped-replica',
      replicas: 1,
      zooKeeper: true,
      command: command('grove-replica'),
      env: {
        ...services.env,
        ...services.proxyEnv,
        ...(realm !== null && { ...realm.env('replica'), GROVE_KERBEROS_KEYTAB: realm.keytab('keytab', ...SERVICE_PRINCIPALS) }),
        PATH,
        GROVE_CLIENT_ALLOW_PLAINTEXT: 'true',
        GROVE_ZOOKEEPER_ALLOW_PLAINTEXT: 'true',
      },
      flags: {
        ...superuser.flags,
        'client-tls-ca': ca,
        'client-tls-cert': cert,
        'client-tls-key': key,
        'client-workers': 1,
        'slow-request-ms': 1,
        'backup-url': BACKUP_URL,
        'backup-interval-ms': 200,
        'backup-recipients': writeAgeIdentity(join(directory, 'identity')),
      },
    });
    env = { ...services.env, PATH, GROVE_ENDPOINTS: cluster.endpoint(1) };
  });

  afterAll(async () => {
    services.close();
    await realm?.stop();
    await cluster.close();
    rmSync(directory, { recursive: true });
  });

  test('the replica and a client worker run on the given Node.js, with the native modules of the installation', async () => {
    const pid = cluster.pid(1);
    const maps = readFileSync(`/proc/${pid}/maps`, 'utf8');
    for (const file of [installation().node, '/koffi.node', '/rocksdb/prebuilds/']) expect(maps).toContain(file);
    // The Node.js that runs the tests may itself be cached in the checkout's node_modules.
    expect(maps.replaceAll(installation().node, '')).not.toContain(join(repositoryRoot, 'node_modules'));
    await until('a client worker runs', WAIT_MS, () =>
      readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')
        .match(/\d+/g)
        ?.some((child) => readFileSync(`/proc/${child}/cmdline`, 'utf8').includes(WORKER_ARGUMENT)),
    );
    const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { readonly version: string };
    expect((await cluster.status(1)).version).toBe(version);
  });

  test("ZooKeeper's files are migrated through `grove migrate serve`", async () => {
    const ensemble = new FakeEnsemble({ size: 1, directory });
    ensemble.write([{ type: 'create', path: '/migrated', data: Buffer.from('value') }]);
    ensemble.snapshot('.snappy');
    const source = ['--via', ': {}; exec', '--remote-grove', `'${command('grove')}'`, `zk1:${ensemble.dataDirs.join()}`];
    await grove('migrate run --offline --skip-port-check --drop-sessions --allow unfenced --watch-restart 0', ...source);
    expect(await read('/migrated')).toBe('value');
  });

  test('`grove tls` loads its X.509 library', async () => {
    expect(await grove('tls init host1 --dir', join(directory, 'grove-tls'))).toContain('GROVE_PEER_TLS_CA=');
  });

  test.each(['v1', 'v1alpha'])('reflection %s lists the services', async (version) => {
    const client = new Client(cluster.endpoint(1), credentials.createInsecure());
    const same = (bytes: Buffer): Buffer => bytes;
    try {
      const stream = client.makeBidiStreamRequest(`/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`, same, same);
      // An empty `list_services`, which is field 7.
      const response = (await buffer(stream.end(Buffer.of((7 << 3) | 2, 0)))).toString();
      for (const name of ['grove.v1.CoordinationService', 'grpc.health.v1.Health']) expect(response).toContain(name);
    } finally {
      client.close();
    }
  });

  (hasGrpcurl ? test : test.skip)('grpcurl describes the services, checks health, and decodes an error (needs grpcurl)', async () => {
    const target = ['-plaintext', cluster.endpoint(1)];
    expect(await succeed('grpcurl', [...target, 'describe'])).toContain('rpc GetData');
    expect(JSON.parse(await succeed('grpcurl', [...target, 'grpc.health.v1.Health/Check']))).toEqual({ status: 'SERVING' });
    const args = ['-d', '{"path": "/missing"}', ...target, 'grove.v1.CoordinationService/GetData'];
    expect((await runProgram({ file: 'grpcurl', args })).output).toContain('"reason": "NONODE"');
  });

  test('a write to the nodes API is read with a JSON call, and traced', async () => {
    await write('/http', 'value');
    expect(JSON.parse(await callJson('GetData', { path: '/http' }))).toMatchObject({ data: btoa('value') });
    // Only a request that takes longer than --slow-request-ms is traced.
    await until('a trace arrives', WAIT_MS, async () => {
      await write('/http', 'x'.repeat(10_000));
      return services.traces.some((trace) => trace.includes('"/http"'));
    });
  });

  test('a certificate, a password and a token each authenticate a client', async () => {
    const { ca, cert, key } = certificates;
    expect(await grove('whoami', '--tls-ca', ca, '--tls-cert', cert, '--tls-key', key)).toContain('CN=ann');
    const password = /^[0-9a-f]{32}$/m.exec(await grove('access init bob --open'))?.[0];
    expect(await callJson('WhoAmI', {}, { authorization: `Basic ${btoa(`bob:${password}`)}` })).toContain('"bob"');
    const bearer = await callJson('WhoAmI', {}, { authorization: `Bearer ${services.token('cy')}` });
    // A failure to load the keys has its cause only in the log.
    expect([bearer, ...(cluster.readLog(1).match(/.*failed to load token issuer keys.*/g) ?? [])].join('\n')).toContain('"cy"');
    expect(services.tunnels()).toBeGreaterThan(0);
  });

  test('a subtree is copied through the ZooKeeper port', async () => {
    await write('/source/leaf', 'value');
    await grove(`import --from zookeeper://${cluster.zooKeeperEndpoints().join()}/source /copy --once --from-auth digest:super:secret`);
    expect(await read('/copy/leaf')).toBe('value');
  });

  (hasKerberos ? test : test.skip)('kazoo logs in with Kerberos (needs a KDC, and kazoo with Kerberos)', async () => {
    const client = join(repositoryRoot, 'test', 'clients', 'zookeeper', 'kerberos_client.py');
    const args = [client, cluster.zooKeeperEndpoints().join(), '{}', 'own:/kerberos'];
    expect(await succeed(PYTHON, args, { env: realm?.login('dee') ?? {} })).toBe(`sasl:dee@${REALM}`);
  });

  test('the shell runs commands, and a lock runs a program', async () => {
    expect(await succeed(command('grove'), ['shell'], { input: 'create /shell typed\nget /shell\n' })).toMatch(/^typed$/m);
    expect(await grove('lock /lock -- echo held')).toMatch(/^held$/m);
    expect(await grove('register /service x --check true -- echo served')).toMatch(/^served$/m);
    expect(await grove('watch /shell --count 1 -- cat')).toMatch(/^typed/m);
  });

  test('the history undoes a deletion', async () => {
    await write('/undo/leaf', 'value');
    const zxid = /\d+/.exec(await grove('sync'))?.[0];
    await nodes('/undo?recursive', { method: 'DELETE' });
    await grove(`restore /undo --at ${zxid} --yes`);
    expect(await read('/undo/leaf')).toBe('value');
  });

  test('a backup file is saved, and passes a drill', async () => {
    await write('/saved', 'value');
    await grove('backup save', join(directory, 'saved.backup'));
    expect(await grove('backup drill', join(directory, 'saved.backup'))).toMatch(/passed/i);
  });

  test('`grove start` serves clients and the console, and stops on Ctrl-C', async () => {
    const [port = 0] = await freePorts(40);
    const ports = ['--base-port', String(port - 11), '--console-port', String(port + 39)];
    const args = ['start', '--replicas', '1', '--no-zookeeper', ...ports, '--data', join(directory, 'start')];
    const logFile = join(directory, 'start.log');
    const start = new ServerProcess({ name: 'grove start', file: command('grove'), args, env: { PATH: env['PATH'] ?? '' }, logFile });
    try {
      await until('the cluster is ready', WAIT_MS, () => {
        if (start.exitStatus !== null) throw new FatalProbeError(start.logTail());
        return readFileSync(logFile, 'utf8').includes('Grove is ready');
      });
      expect(await grove(`--endpoints 127.0.0.1:${port} create /started`)).toContain('/started');
      for (const name of ['', 'main.js', 'style.css', 'NOTICES.txt'])
        expect([name, (await fetch(`http://127.0.0.1:${port + 39}/${name}`)).status]).toEqual([name, 200]);
      const [consoleUrl = ''] = /http:\S+#\S+/.exec(readFileSync(logFile, 'utf8')) ?? [];
      expect(await callConsole(consoleUrl, '/grove.v1.MaintenanceService/Status')).toMatchObject({ role: 'leader' });
    } finally {
      await start.stop('SIGINT', WAIT_MS);
    }
    expect(start.exitStatus).toEqual({ code: 0, signal: null });
  });

  test('an encrypted continuous backup in S3 is read by the CLI, and recovers a replica that lost its data', async () => {
    await write('/last', 'value');
    await untilBackedUp(cluster);
    expect(await grove(`backup inspect ${BACKUP_URL} /last`, ...identity())).toContain('value');
    await cluster.kill(1);
    rmSync(cluster.dataDirectory(1), { recursive: true });
    await succeed(command('grove-replica'), ['recover', '--from', BACKUP_URL, ...identity(), ...cluster.settings(1)]);
    cluster.startReplica(1);
    await cluster.waitReady();
    expect(await read('/last')).toBe('value');
    expect(await cluster.stopReplica(1)).toEqual({ code: 0, signal: null });
  });
}
