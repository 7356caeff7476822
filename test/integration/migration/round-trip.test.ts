import { cpSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectTcp, type Socket } from 'node:net';
import { join } from 'node:path';
import { status } from '@grove/typescript';
import type { ConnectRequest, ConnectResponse } from '@grove/zookeeper-wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { GroveCluster } from '../../cluster/grove-cluster';
import { groveProcess, type CommandResult } from '../../cluster/grove-command';
import { freePorts } from '../../cluster/ports';
import { repositoryRoot } from '../../cluster/repository';
import { ServerProcess } from '../../cluster/server-process';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { installedZooKeeper } from '../../cluster/zookeeper-jars';
import { ZooKeeperEnsemble, type EnsembleMember } from '../../migration/ensemble';
import { MigrateProcess } from '../../migration/migrate-process';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const WAIT_MS = 60_000;
const TEST_MS = 180_000;
const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];
const Flags = { persistent: 0, ephemeral: 1, sequential: 2, container: 4, ttl: 5 } as const;

const found = installedZooKeeper();
const classPath = 'classPath' in found ? found.classPath : '';
const suite = 'missing' in found ? describe.skip : describe;

interface Session {
  readonly client: TestConnection;
  readonly response: ConnectResponse;
}

// The tests share one ZooKeeper and one cluster, and depend on their order.
suite(`a migration and its return${'missing' in found ? ` (${found.missing})` : ''}`, () => {
  const sockets: Socket[] = [];
  const commands: MigrateProcess[] = [];
  let ensemble: ZooKeeperEnsemble;
  let server: EnsembleMember;
  let cluster: GroveCluster;
  let rehearsalPort: number;
  let holder: Session;

  async function openSession(request: Partial<ConnectRequest> = {}): Promise<Session> {
    const socket = connectTcp(Number(server.endpoint.split(':')[1]), '127.0.0.1');
    sockets.push(socket);
    const client = new TestConnection((bytes) => socket.write(bytes));
    socket.on('data', (piece: Buffer) => client.take(piece));
    socket.on('error', () => undefined);
    socket.on('close', () => client.closed());
    const response = await client.connect({ timeoutMs: 120_000, ...request });
    const heartbeat = setInterval(() => void client.request({ type: 'ping' }), 500);
    socket.on('close', () => clearInterval(heartbeat));
    return { client, response };
  }

  const resume = ({ response: { sessionId, password, timeoutMs } }: Session, lastZxidSeen = 0): Promise<Session> =>
    until('a server answers', WAIT_MS, () => openSession({ sessionId, password: Uint8Array.from(password), timeoutMs, lastZxidSeen }));

  async function create(path: string, flags: number = Flags.persistent, { client } = holder, acl = OPEN): Promise<void> {
    const type = flags === Flags.container ? 'createContainer' : flags === Flags.ttl ? 'createTtl' : 'create';
    expect(await client.request({ type, path, data: Buffer.from(path), acl, flags, ttlMs: 3_600_000 } as never)).toMatchObject({
      error: 0,
    });
  }

  /** Everything that a client can read, except the membership. */
  async function dump(): Promise<Record<string, unknown>> {
    const znodes: Record<string, unknown> = {};
    const paths = ['/'];
    for (const path of paths) {
      const data = await holder.client.request({ type: 'getData', path, watch: false });
      const acl = await holder.client.request({ type: 'getAcl', path });
      const listing = (await holder.client.request({ type: 'getChildren', path, watch: false }))?.result;
      znodes[path] = [data?.result, acl?.result];
      const names = listing?.type === 'getChildren' ? listing.children.filter((name) => name !== 'config') : [];
      paths.push(...names.map((name) => `${path === '/' ? '' : path}/${name}`));
    }
    return znodes;
  }

  const migrate = (...args: string[]): Promise<CommandResult> => groveProcess(cluster.endpoints(), ...superuser.args, 'migrate', ...args);
  const failure = (message: RegExp): unknown => expect.objectContaining({ code: 1, err: expect.stringMatching(message) as string });
  const fences = (): string[] => readdirSync(join(server.dataLogDir, 'version-2')).filter((name) => name.startsWith('log.7fff'));
  const phase = async (): Promise<unknown> => (await status(cluster.endpoint(1))).importPhase;
  const remotely = (): string[] => [
    '--via',
    ': {}; exec',
    '--remote-grove',
    `'${process.execPath}' '${GROVE}'`,
    `zk1:${server.configFile}`,
  ];

  function start(...args: string[]): MigrateProcess {
    const command = new MigrateProcess(cluster.endpoints(), args, () => undefined);
    commands.push(command);
    return command;
  }

  /** Starts another server, on a port of its own, on these directories. */
  async function expectStartToFail(dataDir: string): Promise<void> {
    const [port] = await freePorts(1);
    const configFile = join(ensemble.directory, 'other.cfg');
    const args = ['-cp', classPath, 'org.apache.zookeeper.server.ZooKeeperServerMain', configFile];
    const config = [`dataDir=${dataDir}`, `dataLogDir=${server.dataLogDir}`, 'clientPortAddress=127.0.0.1', `clientPort=${port}`];
    writeFileSync(configFile, [...config, 'admin.enableServer=false'].join('\n'));
    const other = new ServerProcess({ name: 'ZooKeeper', file: 'java', args, logFile: join(ensemble.directory, 'other.log') });
    try {
      expect(await until('ZooKeeper exits', WAIT_MS, () => other.exitStatus)).toMatchObject({ code: 1 });
    } finally {
      await other.stop('SIGKILL', WAIT_MS);
    }
  }

  beforeAll(async () => {
    ensemble = await ZooKeeperEnsemble.start({ classPath, size: 1, separatesLogs: () => true });
    [server] = ensemble.members as [EnsembleMember];
    [rehearsalPort = 0] = await freePorts(1);
    const env = {
      ...{ GROVE_ZOOKEEPER: 'true', GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true', GROVE_ZOOKEEPER_PORT: server.endpoint.split(':')[1] ?? '' },
      ...{
        GROVE_ZOOKEEPER_REHEARSAL_PORT: String(rehearsalPort),
        GROVE_SESSION_TIMEOUT_MIN_MS: '1000',
        GROVE_SESSION_TIMEOUT_MAX_MS: '600000',
      },
    };
    cluster = await GroveCluster.start({ name: 'round-trip', replicas: 1, flags: superuser.flags, env });
    holder = await openSession();
    await create('/app');
    await create('/app/lock', Flags.ephemeral);
  }, TEST_MS);

  afterAll(async () => {
    for (const socket of sockets) socket.destroy();
    await Promise.all(commands.map((command) => command.kill()));
    await Promise.all([ensemble.close(), cluster.close()]);
  }, TEST_MS);

  test(
    'a rehearsal reports the blockers and the pause, and leaves ZooKeeper alone',
    async () => {
      const blocked = await start('rehearse', server.configFile, '--follow', '0').outcome();
      expect([blocked.code, blocked.events.at(-1)]).toMatchObject([1, { event: 'rehearsed', blockers: ['unfenced'] }]);
      const clean = start('rehearse', server.configFile, '--fence', '--stop-command', ensemble.killCommand);
      await clean.event('verified-port');
      const { predictedSwitchMs, ...report } = await clean.event('rehearsed');
      expect(report).toMatchObject({ authoritative: 'zookeeper', blockers: [], ports: [`127.0.0.1:${rehearsalPort}`] });
      expect(predictedSwitchMs).toBeGreaterThan(0);
      await create('/app/followed');
      await until(
        'the cluster follows',
        WAIT_MS,
        async () => (await groveProcess(cluster.endpoints(), 'exists', '/app/followed')).code === 0,
      );
      process.kill(clean.pid, 'SIGINT');
      await clean.succeeded();
      expect([fences(), await phase()]).toEqual([[], 'importing']);
    },
    TEST_MS,
  );

  test(
    'a copy of the files is not taken for the running server',
    async () => {
      const copy = join(ensemble.directory, 'copy');
      cpSync(join(ensemble.directory, 'zk1'), copy, { recursive: true });
      await create('/app/after-copy');
      const args = ['--config', server.configFile, '--fence', '--allow', 'jvm-properties', '--switch-when-ready', '--stop-command', 'true'];
      expect(await migrate('run', `${copy}/data,${copy}/logs`, ...args)).toEqual(failure(/instead of copies.*still authoritative/));
    },
    TEST_MS,
  );

  test(
    'a killed run leaves its fence, which unfence removes',
    async () => {
      const run = start('run', server.configFile, '--fence');
      await run.event('ready');
      run.requestSwitch();
      await run.event('awaiting-stop');
      await run.kill();
      expect(await migrate('check', server.configFile)).toMatchObject({
        code: 1,
        out: expect.stringContaining('blocker [fenced]') as string,
      });
      expect(await migrate('unfence', server.configFile)).toMatchObject({
        code: 0,
        out: expect.stringContaining('Unfenced 1 server') as string,
      });
      expect(fences()).toEqual([]);
    },
    TEST_MS,
  );

  test(
    'a failed stop command removes the fence and can be tried again, and ZooKeeper then cannot start',
    async () => {
      const marker = join(ensemble.directory, 'tried');
      const stop = `test -e '${marker}' || { touch '${marker}'; exit 3; }; ${ensemble.killCommand}`;
      const run = start('run', ...remotely(), '--fence', '--watch-restart', '0', '--stop-command', stop);
      await run.event('ready');
      run.requestSwitch();
      expect(await run.event('stop-failed')).toMatchObject({ authoritative: 'zookeeper', message: '--stop-command exited with code 3' });
      expect(fences()).toEqual([]);
      await create('/app/between-attempts');
      const before = await dump();
      run.requestSwitch();
      await run.event('finished');
      holder = await resume(holder);
      await run.succeeded();
      expect(await dump()).toEqual(before);
      await expectStartToFail(server.dataDir);
      expect(await migrate('unfence', server.configFile)).toEqual(failure(/Grove has taken over/));
    },
    TEST_MS,
  );

  test(
    'the return lists what ZooKeeper cannot represent, and then keeps every field and the imported sessions',
    async () => {
      const own = await openSession({ timeoutMs: 5_000 });
      await create('/app/own-lock', Flags.ephemeral, own);
      await create('/app/ttl', Flags.ttl);
      await create('/app/container', Flags.container);
      await create('/app/container/item-', Flags.sequential, holder, [{ rights: 19, scheme: 'ip', id: '127.0.0.0/8' }]);
      await holder.client.request({ type: 'delete', path: '/app/followed', version: -1 });
      await holder.client.request({ type: 'setAcl', path: '/app', acl: [...OPEN, { rights: 1, scheme: 'x509', id: 'CN=é' }], version: 0 });
      expect(await groveProcess(cluster.endpoints(), ...superuser.args, 'quota', 'set', '/app', '--count-soft', '100')).toMatchObject({
        code: 0,
      });
      const written = await holder.client.request({ type: 'setData', path: '/app', data: null, version: 0 });
      const before = await dump();

      const refused = await migrate('back', server.configFile, '--dry-run');
      expect(refused).toEqual(failure(/--allow ttl --allow grove-sessions.*still authoritative/));
      expect(refused.out).toMatch(/blocker \[ttl\].*\/app\/ttl.*\nblocker \[grove-sessions\].*\/app\/own-lock/);

      const back = start('back', ...remotely(), '--allow', 'ttl', '--allow', 'grove-sessions');
      await back.event('ready');
      back.requestSwitch();
      await back.event('awaiting-start');
      await ensemble.stop(server);
      ensemble.launch(server);
      await ensemble.untilServing();
      holder = await resume(holder, written?.zxid);
      const lock = await holder.client.request({ type: 'exists', path: '/app/own-lock', watch: false });
      expect([lock?.error, await dump()]).toEqual([0, before]);
      expect(await back.event('verified-port')).toMatchObject({ authoritative: 'zookeeper', differences: 0 });
      await back.succeeded();
      expect((await resume(own)).response.timeoutMs).toBe(0);
      const isReleased = async (): Promise<boolean> =>
        (await holder.client.request({ type: 'exists', path: '/app/own-lock', watch: false }))?.error !== 0;
      await until("the lock of Grove's own session is released", WAIT_MS, isReleased);
      const next = await holder.client.request({ type: 'setData', path: '/app', data: null, version: 1 });
      expect([next?.error, (next?.zxid ?? 0) > (written?.zxid ?? Infinity), await phase()]).toEqual([0, true, 'importing']);
    },
    TEST_MS,
  );

  test(
    'a server that loaded the old snapshot cannot start after the return, and the old files are not imported again',
    async () => {
      const directory = join(server.dataDir, 'version-2');
      const replaced = join(directory, readdirSync(directory).find((name) => name.startsWith('replaced-')) ?? '');
      const stale = join(ensemble.directory, 'stale');
      cpSync(replaced, join(stale, 'version-2'), { recursive: true });
      await expectStartToFail(stale);
      const copy = join(ensemble.directory, 'copy');
      expect(await migrate('run', '--offline', '--skip-port-check', `${copy}/data,${copy}/logs`)).toEqual(
        failure(/only 0 of these 1 servers have it.*do not start them/),
      );
    },
    TEST_MS,
  );

  test(
    'without a fence, verify and the return report what ZooKeeper acknowledged after the switch',
    async () => {
      const args = ['--allow', 'unfenced', '--watch-restart', '0', '--switch-when-ready', '--stop-command', ensemble.killCommand];
      const run = start('run', server.configFile, ...args);
      await run.event('finished');
      holder = await resume(holder);
      await run.succeeded();
      await holder.client.request({ type: 'setData', path: '/app', data: Buffer.from('Grove'), version: -1 });
      expect(await migrate('verify', server.configFile)).toMatchObject({ code: 0 });

      await cluster.killAll();
      await ensemble.stop(server);
      ensemble.launch(server);
      await ensemble.untilServing();
      holder = await resume(holder);
      // Grove has changed the same znode, which hides the difference.
      expect(await holder.client.request({ type: 'setData', path: '/app', data: Buffer.from('ZooKeeper'), version: -1 })).toMatchObject({
        error: 0,
      });
      await ensemble.stop(server);
      cluster.startAll();
      await cluster.waitReady();
      const verified = await migrate('verify', server.configFile);
      expect([verified.code, verified.out]).toEqual([1, expect.stringContaining('/app: ZooKeeper has changed its data after the switch')]);
      expect(await migrate('back', server.configFile, '--dry-run', '--allow', 'ttl')).toEqual(failure(/--allow later-writes/));
    },
    TEST_MS,
  );

  test(
    'a resumed return starts only servers that have the returned state, and can write it again if they are lost',
    async () => {
      const args = [
        'back',
        server.configFile,
        '--allow',
        'ttl',
        '--allow',
        'later-writes',
        '--switch-when-ready',
        '--start-command',
        'false',
      ];
      expect(await migrate(...args)).toEqual(failure(/--start-command exited.*ZooKeeper is authoritative/));
      for (const directory of [server.dataDir, server.dataLogDir].map((each) => join(each, 'version-2')))
        for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true });
      expect(await migrate(...args)).toEqual(failure(/only 0 of these 1 servers have it.*--allow lost-return/));
      const fence = join(server.dataLogDir, 'version-2', 'log.7fff000000000000');
      writeFileSync(fence, `cluster=${(await status(cluster.endpoint(1))).clusterId}\n`);
      expect(await migrate('unfence', server.configFile)).toEqual(failure(/only 0 of these 1 servers have it/));
      expect(await migrate(...args, '--allow', 'lost-return')).toEqual(failure(/--start-command exited.*ZooKeeper is authoritative/));
      // As with a TLS-only server, only the files can show the start, and no client writes to them.
      const resumed = start('back', server.configFile, '--skip-port-check');
      await resumed.event('awaiting-start');
      ensemble.launch(server);
      await resumed.succeeded();
      holder = await resume(holder);
      const reply = await holder.client.request({ type: 'getData', path: '/app', watch: false });
      expect(reply?.result?.type === 'getData' && Buffer.from(reply.result.data ?? []).toString()).toBe('Grove');
    },
    TEST_MS,
  );
});
