import { rmSync, writeFileSync } from 'node:fs';
import { connect as connectTcp, type Socket } from 'node:net';
import { join } from 'node:path';
import { connect, createPolicy, newUser } from '@grove/typescript';
import type { ConnectRequest, ConnectResponse } from '@grove/zookeeper-wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { GroveCluster } from '../../cluster/grove-cluster';
import { groveProcess } from '../../cluster/grove-command';
import { newDataDirectory } from '../../cluster/repository';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { installedZooKeeper } from '../../cluster/zookeeper-jars';
import { ZooKeeperEnsemble } from '../../migration/ensemble';
import { MigrateProcess } from '../../migration/migrate-process';

const WAIT_MS = 60_000;
const TEST_MS = 180_000;
const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];

const found = installedZooKeeper();
const suite = 'missing' in found ? describe.skip : describe;

// The tests share one ZooKeeper and one cluster, and depend on their order.
suite(`grove migrate run and ZooKeeper's clients${'missing' in found ? ` (${found.missing})` : ''}`, () => {
  const sockets: Socket[] = [];
  const lines: string[] = [];
  let directory: string;
  let ensemble: ZooKeeperEnsemble;
  let cluster: GroveCluster;
  let config: string;
  let port: number;
  let run: MigrateProcess | undefined;
  let returning: Partial<ConnectRequest>;
  let isMisconfigured = true;

  async function openSession(request: Partial<ConnectRequest>): Promise<{ client: TestConnection; response: ConnectResponse }> {
    const socket = connectTcp(port, '127.0.0.1');
    sockets.push(socket);
    const client = new TestConnection((bytes) => socket.write(bytes));
    socket.on('data', (piece: Buffer) => client.take(piece));
    socket.on('error', () => undefined);
    socket.on('close', () => client.closed());
    const response = await client.connect(request);
    const heartbeat = setInterval(() => void client.request({ type: 'ping' }), 200);
    socket.on('close', () => clearInterval(heartbeat));
    return { client, response };
  }

  async function holdLock(path: string, timeoutMs: number): Promise<Partial<ConnectRequest>> {
    const { client, response } = await openSession({ timeoutMs });
    expect(await client.request({ type: 'create', path, data: null, acl: OPEN, flags: 1 })).toMatchObject({ error: 0 });
    return { sessionId: response.sessionId, password: Uint8Array.from(response.password) };
  }

  async function restartSecondReplica(misconfigured: boolean): Promise<void> {
    isMisconfigured = misconfigured;
    await cluster.stopReplica(2);
    cluster.startReplica(2);
    await cluster.waitReady();
  }

  beforeAll(async () => {
    directory = newDataDirectory('clients-after-switch');
    const jaas = join(directory, 'jaas.conf');
    writeFileSync(jaas, 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_ann="secret"; };\n');
    ensemble = await ZooKeeperEnsemble.start({
      classPath: 'classPath' in found ? found.classPath : '',
      size: 1,
      jvmOptions: () => [`-Djava.security.auth.login.config=${jaas}`],
    });
    config = ensemble.members[0]?.configFile ?? '';
    port = Number(ensemble.members[0]?.endpoint.split(':')[1]);
    returning = await holdLock('/returning', WAIT_MS);
    cluster = await GroveCluster.start({
      name: 'clients-after-switch',
      replicas: 2,
      flags: superuser.flags,
      envOf: (_directory, id) => ({
        GROVE_ZOOKEEPER: 'true',
        GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true',
        GROVE_ZOOKEEPER_PORT: String(id === 2 && !isMisconfigured ? port : 0),
      }),
    });
  }, TEST_MS);

  afterAll(async () => {
    for (const socket of sockets) socket.destroy();
    await run?.kill();
    await Promise.all([ensemble.close(), cluster.close()]);
    rmSync(directory, { recursive: true, force: true });
  }, TEST_MS);

  test(
    'a wrong port and a missing user of the JAAS file are blockers',
    async () => {
      const args = ['migrate', 'run', config, '--fence', '--switch-when-ready', '--stop-command', 'false'];
      const { code, err } = await groveProcess([cluster.endpoint(1)], ...superuser.args, ...args);
      expect([code, err]).toEqual([
        1,
        expect.stringMatching(`${cluster.endpoint(2)} has .*--zookeeper-port ${port} .*--allow zookeeper-port`),
      ]);
      expect(err).toMatch(/DIGEST-MD5 users.*\(ann\).*--allow sasl-users/);
    },
    TEST_MS,
  );

  test(
    'a member that is not among the endpoints is checked again just before the stop',
    async () => {
      await restartSecondReplica(false);
      const root = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
      const rules = [{ path: '/', who: 'world:anyone', allow: ['read' as const] }];
      await createPolicy(root, {
        anonymous: true,
        users: [await newUser('ann', 'secret', { sasl: true })],
        roles: [{ name: 'admin', members: ['user:ann'] }],
        rules,
      });
      await root.close();
      run = new MigrateProcess([cluster.endpoint(1)], ['run', config, '--fence', '--watch-restart', '1ms'], (line) => lines.push(line));
      await run.event('ready');
      await restartSecondReplica(true);
      run.type('switch');
      while (!lines.some((line) => line.includes('not switching'))) await run.event('warning');
      expect(lines.at(-1)).toContain(`--zookeeper-port ${port}`);
      await restartSecondReplica(false);
    },
    TEST_MS,
  );

  test(
    'after the switch, the run names the znodes of a dead client, and fails because another client is refused',
    async () => {
      await holdLock('/dead', 4_000);
      run?.requestSwitch();
      await run?.event('awaiting-stop');
      await ensemble.stopAll();
      await run?.event('finished');
      await until('the session resumes', WAIT_MS, () => openSession(returning));
      const { client } = await openSession({ timeoutMs: WAIT_MS });
      await client.request({ type: 'auth', scheme: 'unknown', proof: new Uint8Array(0) });
      expect(await run?.event('sessions')).toMatchObject({
        sessions: 2,
        returned: 1,
        expired: 1,
        lostPaths: ['/dead'],
      });
      expect(await run?.event('failed')).toMatchObject({
        authoritative: 'grove',
        message: expect.stringContaining('refused 1 connection') as unknown,
      });
    },
    TEST_MS,
  );
});
