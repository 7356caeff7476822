import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Client, credentials } from '@grpc/grpc-js';
import type { EnginePorts } from '@grove/engine';
import { CallbackQueue, MemoryKeyValueStore, MemoryTailMarkerFile } from '@grove/storage';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { readConfiguration } from './configuration/configuration';
import type { Stores } from './disk/stores';
import { createFeatures } from './features';
import { Replica, type BoundPorts } from './lifecycle';
import type { ReplicaFeature } from './feature-hooks';
import { FakeEngine } from './testing/fake-engine.testkit';
import { SilentLogger } from './testing/silent-logger.testkit';
import { version } from './version';

/** Returns stores that the fake engine never uses. */
function idleStores(): Stores {
  const disk = { schedule: new CallbackQueue().schedule, random: () => 0 };
  return { log: new MemoryKeyValueStore(disk), snapshots: new MemoryKeyValueStore(disk), tailMarker: new MemoryTailMarkerFile(disk) };
}

describe('lifecycle', () => {
  const engine: { current: FakeEngine; ports: EnginePorts | null } = { current: new FakeEngine(), ports: null };
  let replica: Replica;
  let logger: SilentLogger;
  let exits: number[];
  let ports: BoundPorts;

  beforeEach(async () => {
    engine.current = new FakeEngine();
    logger = new SilentLogger();
    exits = [];
    replica = new Replica(
      configuration(),
      {
        openStores: () => Promise.resolve(idleStores()),
        createEngine: (_options, enginePorts) => {
          engine.ports = enginePorts;
          return engine.current;
        },
        createFeatures,
        exit: (code) => exits.push(code),
      },
      logger,
    );
    ports = await replica.start();
  });

  afterEach(() => replica.stop());

  function configuration() {
    const result = readConfiguration(
      [
        '--replica',
        '1',
        '--members',
        '1=127.0.0.1:7421',
        '--data-dir',
        'unused',
        '--client-port',
        '0',
        '--peer-port',
        '0',
        '--http-port',
        '0',
        '--zookeeper',
        '--zookeeper-port',
        '0',
      ],
      {},
      '',
      '0',
    );
    if (result.type !== 'configuration') throw new Error('configuration');
    return result.configuration;
  }

  async function get(path: string, method = 'GET') {
    const response = await fetch(`http://127.0.0.1:${ports.httpPort}${path}`, { method });
    return { code: response.status, type: response.headers.get('content-type'), text: await response.text() };
  }

  test('/status has the fields that tools depend on', async () => {
    const { code, type, text } = await get('/status');
    expect({ code, type }).toEqual({ code: 200, type: 'application/json; charset=utf-8' });
    expect(JSON.parse(text)).toMatchObject({
      replica: 1,
      role: 'leader',
      term: 3,
      leader: 1,
      commitIndex: 40,
      appliedIndex: 39,
      digest: '00ff00ff00ff00ff',
      digestZxid: 1024,
      historyFirstZxid: 5,
      znodes: 12,
      watches: 2,
      sessions: 4,
      connections: 3,
      version,
      pid: process.pid,
    });
  });

  test('/readyz follows the engine and reports why it is not ready', async () => {
    expect(await get('/readyz')).toMatchObject({ code: 200, text: 'ok\n' });
    engine.current.state = { ...engine.current.state, ready: false, leader: 0 };
    expect(await get('/readyz')).toMatchObject({ code: 503, text: 'no leader\n' });
    engine.current.state = { ...engine.current.state, leader: 2 };
    expect(await get('/readyz')).toMatchObject({ code: 503, text: 'catching up\n' });
    engine.current.state = { ...engine.current.state, diverged: true };
    expect((await get('/readyz')).text).toMatch(/^rebuilding/);
    engine.current.state = { ...engine.current.state, ready: true, diskWaitingMs: 9_000 };
    expect(await get('/readyz')).toMatchObject({ code: 200 });
    engine.current.state = { ...engine.current.state, diskWaitingMs: 11_000 };
    expect(await get('/readyz')).toMatchObject({ code: 503, text: 'the disk is not responding\n' });
    expect(await get('/livez')).toMatchObject({ code: 200 });
  });

  test('/readyz?verbose lists every check', async () => {
    const well = ['[+]disk ok', '[+]state ok', '[+]leader ok', '[+]log ok', 'readyz check passed', ''];
    expect(await get('/readyz?verbose')).toMatchObject({ code: 200, text: well.join('\n') });
    engine.current.state = { ...engine.current.state, limitation: 'writes are refused' };
    expect(await get('/readyz?verbose=1')).toMatchObject({
      code: 200,
      text: well.join('\n').replace('disk ok', 'disk ok, but writes are refused'),
    });
    expect(await get('/readyz?other')).toMatchObject({ code: 200, text: 'ok, but writes are refused\n' });
    engine.current.state = { ...engine.current.state, limitation: null, ready: false, leader: 0, diskWaitingMs: 11_000 };
    const failingChecks = [
      '[-]disk failed: the disk is not responding',
      '[+]state ok',
      '[-]leader failed: no leader',
      '[+]log ok',
      'readyz check failed',
      '',
    ];
    expect(await get('/readyz?verbose')).toMatchObject({ code: 503, text: failingChecks.join('\n') });
  });

  test('unknown paths and methods are rejected', async () => {
    expect(await get('/')).toMatchObject({ code: 404 });
    expect(await get('/status', 'POST')).toMatchObject({ code: 405 });
    expect(await get('/livez', 'HEAD')).toMatchObject({ code: 200, text: '' });
  });

  test('the metrics report what the engine observes', async () => {
    engine.ports?.host.observe.writesAnswered(10, 3);
    engine.ports?.host.observe.fsync(1.5, 4_096);
    engine.ports?.host.observe.snapshot(800, 1_000_000);
    const { code, text } = await get('/metrics');
    expect(code).toBe(200);
    expect(text).toContain('grove_term 3\n');
    expect(text).toContain('grove_is_leader 1\n');
    expect(text).toContain('grove_write_latency_seconds_bucket{le="0.005"} 10\n');
    expect(text).toContain('grove_snapshot_seconds_sum 0.8\n');
    expect(text).toContain('grove_zookeeper_connections_refused_total{reason="too_many"} 0\n');
  });

  const withPromtool = spawnSync('promtool', ['--version']).status === 0 ? test : test.skip;
  withPromtool('the metrics pass the Prometheus linter (needs promtool)', async () => {
    const { text } = await get('/metrics');
    const checked = spawnSync('promtool', ['check', 'metrics'], { input: text, encoding: 'utf8' });
    expect({ status: checked.status, output: checked.stdout + checked.stderr }).toEqual({ status: 0, output: '' });
  });

  test('a fatal error is logged and exits with code 1', () => {
    engine.ports?.host.fatal('fsync failed', new Error('EIO'));
    expect(exits).toEqual([1]);
    expect(logger.lines).toContainEqual({ level: 'error', message: 'fatal: fsync failed', fields: { error: 'EIO' } });
  });

  test('before the leadership transfer, ZooKeeper clients are drained and new ones are refused', async () => {
    const { zooKeeperPort } = ports;
    const dial = (): Socket => connect(zooKeeperPort ?? 0, '127.0.0.1');
    const old = dial().resume();
    void new TestConnection((bytes) => old.write(bytes)).connect();
    await engine.current.until(() => engine.current.streams.length === 1);
    const retiring = new Promise<() => void>((resolve) => (engine.current.retire = resolve));
    const stopped = replica.stop();
    const retired = await retiring;
    const [error] = (await once(dial(), 'error')) as [NodeJS.ErrnoException];
    expect([error.code, old.readableEnded]).toEqual(['ECONNREFUSED', true]);
    retired();
    await stopped;
  });

  /** Reads a znode with a plain gRPC client and returns the status code. */
  function read(port: number): Promise<number> {
    const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
    const bytes = (message: Buffer): Buffer => message;
    return new Promise((resolve) => {
      client.makeUnaryRequest('/grove.v1.CoordinationService/GetData', bytes, bytes, Buffer.from('\n\x02/a'), (error) => {
        client.close();
        resolve(error?.code ?? 0);
      });
    });
  }

  test('an active call completes before the engine stops', async () => {
    let respond = (): void => undefined;
    const called = new Promise<void>((resolve) => {
      engine.current.call = (_call, done) => {
        respond = () => done(new Uint8Array(0));
        resolve();
      };
    });
    const status = read(ports.clientPort);
    await called;
    const retired = new Promise<void>((resolve) => {
      engine.current.retire = (done) => {
        done();
        resolve();
      };
    });
    const stopped = replica.stop();
    await retired;
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(engine.current.stopped).toBe(false);
    respond();
    expect(await status).toBe(0);
    await stopped;
    expect(engine.current.stopped).toBe(true);
  });

  test('a write that arrives on an idle HTTP/1.1 connection after the drain is answered before the engine stops', async () => {
    await replica.stop();
    const fake = new FakeEngine();
    const forwarded = new Promise<(answer: Uint8Array) => void>((resolve) => (fake.call = (_call, done) => resolve(done)));
    const sendLateWrite: ReplicaFeature = {
      afterDrain: async () => {
        socket.write('DELETE /v1/nodes/a HTTP/1.1\r\nHost: localhost\r\n\r\n');
        await forwarded;
      },
    };
    const deps = { openStores: () => Promise.resolve(idleStores()), createEngine: () => fake, exit: () => undefined };
    replica = new Replica(configuration(), { ...deps, createFeatures: (core) => [...createFeatures(core), sendLateWrite] }, logger);
    ports = await replica.start();
    const [socket, later] = [connect(ports.clientPort, '127.0.0.1'), connect(ports.clientPort, '127.0.0.1')];
    const responseOn = async (each: Socket): Promise<string> => String((await once(each, 'data'))[0]);
    for (const each of [socket, later]) {
      each.write('OPTIONS /v1/nodes/a HTTP/1.1\r\nHost: localhost\r\n\r\n');
      await responseOn(each);
    }
    const stopped = replica.stop();
    const respond = await forwarded;
    fake.call = () => undefined;
    later.write('DELETE /v1/nodes/b HTTP/1.1\r\nHost: localhost\r\n\r\n');
    const rejection = await Promise.race([responseOn(later), stopped]);
    expect([fake.stopped, rejection]).toEqual([false, expect.stringContaining('HTTP/1.1 503')]);
    respond(new Uint8Array(0));
    expect(await responseOn(socket)).toContain('HTTP/1.1 204');
    await stopped;
  });

  test.each([
    ['serves', 2, true],
    ['has had no leader for a while', 0, false],
  ])('a client that connects during startup is served once the replica %s', async (_when, leader, ready) => {
    await replica.stop();
    const late = new FakeEngine();
    late.state = { ...late.state, ready: false, leader };
    const parts = { openStores: () => Promise.resolve(idleStores()), createEngine: () => late, exit: () => undefined };
    replica = new Replica(configuration(), parts, logger);
    ports = await replica.start();
    const status = read(ports.clientPort);
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect(late.calls).toEqual([]);
    late.state = { ...late.state, ready };
    expect(await status).toBe(0);
  });

  test('the first log line reports the memory limit', () => {
    expect(logger.lines[0]).toMatchObject({ message: 'starting', fields: { memoryMaxBytes: configuration().engine.memoryMaxBytes } });
  });

  test('shutdown stops the engine and then closes all listeners', async () => {
    await replica.stop();
    expect(engine.current.stopped).toBe(true);
    await expect(get('/livez')).rejects.toThrow();
    expect(logger.lines.map(({ message }) => message)).toEqual(['starting', 'listening', 'stopping', 'stopped']);
  });

  test('features start in the order of their list, and stop in the reverse order', async () => {
    await replica.stop();
    const steps: string[] = [];
    const startup = ['beforeStores', 'beforeEngine', 'afterEngine', 'serve', 'listen', 'onRunning'] as const;
    const shutdown = ['beforeDrain', 'afterDrain', 'beforeEngineStop', 'closeConnections', 'close'] as const;
    const featureOf = (name: string): ReplicaFeature =>
      Object.fromEntries([...startup, ...shutdown].map((hook) => [hook, () => void steps.push(`${hook} ${name}`)]));
    const fake = new FakeEngine();
    for (const method of ['start', 'retire', 'stop'] as const) {
      fake[method] = (done: (error: null) => void) => {
        steps.push(`engine ${method}`);
        done(null);
      };
    }
    const openStores = async () => {
      steps.push('stores');
      return idleStores();
    };
    const deps = { openStores, createEngine: () => fake, createFeatures: () => ['a', 'b'].map(featureOf), exit: () => undefined };
    replica = new Replica(configuration(), deps, logger);
    await replica.start();
    await replica.stop();
    const forward = (hook: string) => [`${hook} a`, `${hook} b`];
    const backward = (hook: string) => forward(hook).reverse();
    expect(steps).toEqual([
      ...forward('beforeStores'),
      'stores',
      ...forward('beforeEngine'),
      'engine start',
      ...['afterEngine', 'serve', 'listen', 'onRunning'].flatMap(forward),
      ...backward('beforeDrain'),
      'engine retire',
      ...['afterDrain', 'beforeEngineStop'].flatMap(backward),
      'engine stop',
      ...['closeConnections', 'close'].flatMap(backward),
    ]);
  });

  test('the core serves clients without any feature', async () => {
    await replica.stop();
    const deps = { openStores: () => Promise.resolve(idleStores()), createEngine: () => new FakeEngine(), exit: () => undefined };
    replica = new Replica(configuration(), deps, logger);
    ports = await replica.start();
    expect(Object.keys(ports)).toEqual(['clientPort', 'peerPort', 'httpPort']);
    expect(await read(ports.clientPort)).toBe(0);
    expect(await get('/commands')).toMatchObject({ code: 404 });
  });

  test('startup fails if the engine cannot start', async () => {
    const broken = new FakeEngine();
    broken.startError = new Error('the log is damaged');
    const other = new Replica(
      configuration(),
      {
        openStores: () => Promise.resolve(idleStores()),
        createEngine: () => broken,
        createFeatures,
        exit: () => undefined,
      },
      logger,
    );
    await expect(other.start()).rejects.toThrow('the log is damaged');
    await other.stop();
  });
});
