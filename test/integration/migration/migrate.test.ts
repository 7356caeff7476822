import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { cpSync, existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectTcp, type Socket } from 'node:net';
import { join } from 'node:path';
import { connect, status } from '@grove/typescript';
import type { ConnectRequest, ConnectResponse } from '@grove/zookeeper-wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { GroveCluster } from '../../cluster/grove-cluster';
import { groveProcess, type CommandResult } from '../../cluster/grove-command';
import { freePorts } from '../../cluster/ports';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { installedZooKeeper } from '../../cluster/zookeeper-jars';
import { ZooKeeperServer } from '../../cluster/zookeeper-server';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const WAIT_MS = 60_000;
const TEST_MS = 180_000;
const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];
const Flags = { persistent: 0, ephemeral: 1, sequential: 2 } as const;

const found = installedZooKeeper();
const suite = 'missing' in found ? describe.skip : describe;

// The tests share one ZooKeeper, and depend on their order.
suite(`grove migrate with a real ZooKeeper${'missing' in found ? ` (${found.missing})` : ''}`, () => {
  const sockets: Socket[] = [];
  const children: ChildProcessWithoutNullStreams[] = [];
  let directory: string;
  let dataDir: string;
  let config: string;
  let port: number;
  let zooKeeper: ZooKeeperServer;
  let cluster: GroveCluster;
  let spare: GroveCluster;
  let owner: Awaited<ReturnType<typeof openSession>>;

  async function openSession(request: Partial<ConnectRequest> = {}): Promise<{ client: TestConnection; response: ConnectResponse }> {
    const socket = connectTcp(port, '127.0.0.1');
    sockets.push(socket);
    const client = new TestConnection((bytes) => socket.write(bytes));
    socket.on('data', (piece: Buffer) => client.take(piece));
    socket.on('error', () => undefined);
    socket.on('close', () => client.closed());
    const response = await client.connect({ timeoutMs: 40_000, ...request });
    const heartbeat = setInterval(() => void client.request({ type: 'ping' }), 5_000);
    socket.on('close', () => clearInterval(heartbeat));
    return { client, response };
  }

  async function create(path: string, flags: number = Flags.persistent): Promise<void> {
    expect(await owner.client.request({ type: 'create', path, data: Buffer.from(path), acl: OPEN, flags })).toMatchObject({ error: 0 });
  }

  const migrate = (target: GroveCluster, ...args: string[]): Promise<CommandResult> =>
    groveProcess(target.endpoints(), ...superuser.args, 'migrate', ...args);
  const convert = (target: GroveCluster, ...args: string[]): Promise<CommandResult> =>
    migrate(target, 'run', '--offline', '--allow', 'unfenced', '--watch-restart', '0', ...args);
  const failure = (message: RegExp): unknown => expect.objectContaining({ code: 1, err: expect.stringMatching(message) as string });

  /** Reaches the files through a child process, which records its pid so that a test can drop the connection. */
  const remotely = (): string[] => [
    ...['--via', `echo $$ > '${directory}/{}.pid'; exec`, '--remote-grove', `'${process.execPath}' '${GROVE}'`],
    `zk1:${config}`,
  ];

  function startRun(...args: string[]): {
    readonly child: ChildProcessWithoutNullStreams;
    readonly exited: Promise<number | null>;
    readonly event: (name: string) => Promise<unknown>;
  } {
    const child = spawn(process.execPath, [
      GROVE,
      '--endpoints',
      cluster.endpoint(1),
      ...superuser.args,
      '--json',
      'migrate',
      'run',
      '--fence',
      ...args,
    ]);
    children.push(child);
    let out = '';
    child.stdout.on('data', (piece) => (out += String(piece)));
    const event = (name: string): Promise<unknown> =>
      until(`the event ${name}`, WAIT_MS, () => {
        const line = out.split('\n').find((each) => each.startsWith(`{"event":"${name}"`));
        return line === undefined ? Promise.reject(new Error(out)) : Promise.resolve(JSON.parse(line) as unknown);
      });
    return { child, event, exited: new Promise((resolve) => child.once('close', resolve)) };
  }

  function copyFiles(name: string): string {
    cpSync(join(dataDir, 'version-2'), join(directory, name, 'version-2'), { recursive: true });
    return join(directory, name);
  }

  beforeAll(async () => {
    directory = newDataDirectory('migrate');
    // A shell would alter this name.
    dataDir = join(directory, `zk $HOME 'a'`);
    config = join(dataDir, 'zoo.cfg');
    zooKeeper = await ZooKeeperServer.start(dataDir, 'classPath' in found ? found.classPath : '');
    port = Number(zooKeeper.endpoint.split(':')[1]);
    const env = { GROVE_ZOOKEEPER: 'true', GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true', GROVE_ZOOKEEPER_PORT: String(port) };
    cluster = await GroveCluster.start({ name: 'migrate-live', replicas: 1, flags: superuser.flags, env });
    spare = await GroveCluster.start({ name: 'migrate-offline', replicas: 1, flags: superuser.flags });
    owner = await openSession();
    for (const path of ['/app', '/app/watched', '/app/deleted']) await create(path);
    await create('/app/item-', Flags.sequential);
    await create('/app/lock', Flags.ephemeral);
  }, TEST_MS);

  afterAll(async () => {
    for (const socket of sockets) socket.destroy();
    for (const child of children) child.kill('SIGKILL');
    await Promise.all([zooKeeper.stop(), cluster.close(), spare.close()]);
    rmSync(directory, { recursive: true, force: true });
  }, TEST_MS);

  test(
    "check reads zoo.cfg, the data and the running server's JVM properties",
    async () => {
      const { code, out } = await migrate(cluster, 'check', '--json', ...remotely());
      const { settings, findings, data } = JSON.parse(out) as { settings: unknown[]; findings: { topic: string }[]; data: unknown };
      expect([code, data]).toEqual([0, expect.objectContaining({ znodes: 8, sessions: 1 })]);
      expect(settings).toContainEqual({ flag: '--zookeeper-port', value: String(port), reason: 'clientPort' });
      expect(findings.map(({ topic }) => topic)).toContain(existsSync('/proc/self/fd') ? 'force-sync' : 'jvm-properties');
    },
    TEST_MS,
  );

  test(
    'run refuses unsafe sources and targets before it changes the cluster',
    async () => {
      expect(await migrate(spare, 'run', config, '--fence', '--switch-when-ready', '--stop-command', 'false')).toEqual(
        failure(/protocol is not enabled.*--zookeeper-await-migration/),
      );
      expect(await convert(spare, config)).toEqual(failure(/ZooKeeper is still running: .* accepts connections.* still authoritative/));
      expect(await groveProcess(spare.endpoints(), 'migrate', 'run', config, '--fence')).toEqual(failure(/requires a superuser/));

      const minority = copyFiles('minority');
      writeFileSync(join(minority, 'myid'), '1');
      const members = (await freePorts(3)).map((each, at) => `server.${at + 1}=127.0.0.1:${each}:${each}`);
      writeFileSync(join(minority, 'zoo.cfg'), [`dataDir=${minority}`, ...members].join('\n'));
      expect(await convert(spare, join(minority, 'zoo.cfg'))).toEqual(failure(/acknowledged write/));

      const logs = join(copyFiles('damaged'), 'version-2');
      const log = join(logs, readdirSync(logs).find((name) => name.startsWith('log.')) ?? '');
      const bytes = readFileSync(log);
      writeFileSync(log, bytes.fill(0x78, bytes.indexOf('/app/watched'), bytes.indexOf('/app/watched') + 4));
      expect(await convert(spare, '--skip-port-check', logs)).toEqual(failure(/damaged\/version-2\/log\.\w+.*offset \d+/));

      const client = await connect({ endpoints: spare.endpoints() });
      await client.create('/own', Buffer.from(''));
      expect(await convert(spare, config)).toEqual(failure(/the cluster is not empty/));
      await client.delete('/own');
      await client.close();
      expect((await status(spare.endpoint(1))).importPhase).toBeUndefined();
    },
    TEST_MS,
  );

  test(
    'a copy converts offline without its sessions, and verify finds what ZooKeeper wrote later',
    async () => {
      const copy = copyFiles('copy');
      expect(await convert(spare, '--skip-port-check', '--drop-sessions', copy)).toMatchObject({
        code: 0,
        out: expect.stringContaining('Switched: Grove is authoritative, with 7 znodes and 0 sessions') as string,
      });
      expect(await migrate(spare, 'verify', '--drop-sessions', copy)).toMatchObject({ code: 0 });
      await create('/app/later');
      const differing = await migrate(spare, 'verify', '--drop-sessions', config);
      expect([differing.code, differing.out]).toEqual([
        1,
        expect.stringContaining('/app/later: ZooKeeper has created it after the switch'),
      ]);
    },
    TEST_MS,
  );

  test(
    'a second run takes over from the first, and does not finish while ZooKeeper runs',
    async () => {
      const first = startRun(config);
      await first.event('ready');
      const second = await migrate(
        cluster,
        'run',
        config,
        '--fence',
        '--switch-when-ready',
        '--stop-command',
        'true',
        '--stop-timeout',
        '200ms',
      );
      expect(second).toEqual(failure(/not confirmed as stopped.*accepts connections.*Start ZooKeeper/));
      expect(await groveProcess(cluster.endpoints(), 'put', '/early', 'x')).toEqual(failure(/NOTREADONLY.*see grove migrate run\n/));
      expect(await first.event('failed')).toMatchObject({ authoritative: 'unknown' });
      expect([await first.exited, (await status(cluster.endpoint(1))).importPhase]).toEqual([1, 'importing']);
    },
    TEST_MS,
  );

  test(
    'a resumed run switches, and a session keeps its ephemeral znode and its watch',
    async () => {
      await owner.client.request({ type: 'delete', path: '/app/deleted', version: -1 });
      const run = startRun('--verify', '--watch-restart', '0', ...remotely());
      expect(await run.event('imported')).toMatchObject({ changes: 2 });
      await run.event('ready');
      process.kill(Number(readFileSync(join(directory, 'zk1.pid'), 'utf8')), 'SIGKILL');
      await create('/app/last');
      const before = await owner.client.request({ type: 'exists', path: '/app/lock', watch: false });
      await owner.client.request({ type: 'getData', path: '/app/watched', watch: true });

      // A crash is no instruction: the run keeps waiting, and reads what it has missed through a new connection.
      await zooKeeper.stop();
      await until(
        'the cluster has the last znode',
        WAIT_MS,
        async () => (await groveProcess(cluster.endpoints(), 'exists', '/app/last')).code === 0,
      );
      expect((await status(cluster.endpoint(1))).importPhase).toBe('importing');
      run.child.stdin.end('switch\n');
      expect(await run.event('finished')).toMatchObject({ authoritative: 'grove', znodes: 9, sessions: 1, sourceZxid: before?.zxid });
      expect(await run.exited).toBe(0);

      const { sessionId, password } = owner.response;
      const lastZxidSeen = before?.zxid ?? 0;
      owner = await until('the session resumes', WAIT_MS, () =>
        openSession({ sessionId, password: Uint8Array.from(password), lastZxidSeen }),
      );
      expect(owner.response).toMatchObject({ sessionId, timeoutMs: 40_000 });
      expect((await owner.client.request({ type: 'exists', path: '/app/lock', watch: false }))?.result).toEqual(before?.result);
      await owner.client.request({ type: 'setWatches', relativeZxid: lastZxidSeen, data: ['/app/watched'], exists: [], child: [] });
      const written = await owner.client.request({ type: 'setData', path: '/app/watched', data: Buffer.from('new'), version: 0 });
      expect(written?.zxid).toBeGreaterThan(lastZxidSeen);
      expect(owner.client.received.filter(({ kind }) => kind === 'event')).toMatchObject([{ path: '/app/watched', zxid: written?.zxid }]);
    },
    TEST_MS,
  );

  test(
    "after the switch, verify counts Grove's changes separately, and another run is refused",
    async () => {
      const { code, out } = await migrate(cluster, 'verify', '--json', config);
      expect([code, JSON.parse(out)]).toMatchObject([0, { equal: true, changedSince: { created: 0, modified: 1, deleted: 0 } }]);
      expect(await convert(cluster, config)).toEqual(failure(/already finished a migration.*Grove is authoritative/));
    },
    TEST_MS,
  );
});
