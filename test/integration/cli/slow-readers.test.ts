import { execFileSync, spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { run, type Terminal } from '@grove/cli';
import { connect } from '@grove/typescript';
import { freePorts } from '../../cluster/ports';
import { repositoryRoot } from '../../cluster/repository';
import { pause, until } from '../../cluster/until';
import { shareCluster, withCluster } from '../../cluster/with-cluster';

jest.setTimeout(60_000);

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const SOON_MS = 20_000;
const directory = mkdtempSync(join(tmpdir(), 'grove-slow-readers-'));
const fifo = join(directory, 'full');
let fifoEnd = 0;

// A pipe that is open for reading, full, and never read.
beforeAll(() => {
  execFileSync('mkfifo', [fifo]);
  fifoEnd = openSync(fifo, constants.O_RDWR | constants.O_NONBLOCK);
  expect(() => {
    for (;;) writeSync(fifoEnd, Buffer.alloc(4096));
  }).toThrow('EAGAIN');
});

const children: ChildProcessByStdio<null, null, Readable>[] = [];
afterAll(() => {
  for (const child of children) child.kill('SIGKILL');
  closeSync(fifoEnd);
  rmSync(directory, { recursive: true });
});

const intoFullPipe = (redirection = ''): string[] => ['sh', '-c', `exec "$@" >'${fifo}' ${redirection}`, 'sh'];

describe('a replica whose log is not read keeps serving, and exits', () => {
  const options = {
    name: 'unread-log',
    replicas: 1,
    flags: { 'audit-log': 'stdout', 'client-workers': 1 },
    nodeArgs: ['--import', 'data:text/javascript,process.on("SIGUSR2", () => { throw new Error("fatal") })'],
    hostOf: () => ({ address: '127.0.0.1', launcher: intoFullPipe('2>&1') }),
  };

  test.each([
    ['on SIGTERM', 'SIGTERM', 0],
    ['after a fatal error', 'SIGUSR2', 1],
  ] as const)('%s', (_, signal, code) =>
    withCluster(options, async (cluster) => {
      const client = await connect({ endpoints: cluster.endpoints() });
      await client.create('/served', '');
      await client.close();
      process.kill(cluster.pid(1), signal);
      await cluster.waitExit(1, SOON_MS);
      expect(await cluster.stopReplica(1)).toEqual({ code, signal: null });
    }),
  );
});

describe('a command whose output is not read', () => {
  const withReplica = shareCluster({ name: 'slow-readers', replicas: 1 });

  /** Starts a program that prints into the full pipe. The returned function sends a signal and waits for the exit. */
  function startStalled(...args: readonly string[]): (signal: NodeJS.Signals) => Promise<{ code: unknown; err: string }> {
    const [file = '', ...rest] = [...intoFullPipe(), process.execPath, ...args];
    const child = spawn(file, rest, { stdio: ['ignore', 'ignore', 'pipe'] });
    children.push(child);
    let err = '';
    child.stderr.on('data', (data) => (err += String(data)));
    const closed = once(child, 'close');
    return async (signal) => {
      child.kill(signal);
      return { code: (await closed)[0], err };
    };
  }
  const incomplete = { code: 0, err: 'grove: the output is incomplete, because it was not being read\n' };

  test.each([
    ['watch -d --count 20 /watched', '/watched', 20],
    ['log -n 0 --no-diff /logged', '/logged', 21],
  ])('grove %s reads no further, and loses nothing', (line, path, lines) =>
    withReplica(async (cluster) => {
      await using client = await connect({ endpoints: cluster.endpoints() });
      await client.create(path, '');
      const change = async (): Promise<void> => {
        for (let n = 0; n < 20; n++) await client.setData(path, `value ${n}`);
      };
      let out = '';
      let isWatching = false;
      const { promise: reading, resolve: startReading } = Promise.withResolvers<void>();
      const terminal: Terminal = {
        out: (text) => (out += String(text)),
        drained: () => reading,
        note: () => undefined,
        progress: (text) => (isWatching ||= text.startsWith('watching')),
        isInteractive: false,
        readStdin: () => Promise.resolve(new Uint8Array(0)),
        interrupted: new Promise(() => undefined),
      };
      const isWatch = line.startsWith('watch');
      if (!isWatch) await change();
      const running = run(['--endpoints', cluster.endpoint(1), ...line.split(' ')], {}, terminal);
      if (isWatch) await until('the watch is set', SOON_MS, () => isWatching).then(change);
      await until('the first line is printed', SOON_MS, () => out !== '');
      await pause(200);
      expect(out.match(/\n/g)).toHaveLength(1);
      startReading();
      expect(await running).toBe(0);
      expect(out.match(/\n/g)).toHaveLength(lines);
    }),
  );

  test('grove watch exits on a signal, and reports the unread output', () =>
    withReplica(async (cluster) => {
      await using client = await connect({ endpoints: cluster.endpoints() });
      await until('earlier watches have ended', SOON_MS, async () => (await cluster.status(1)).watches === 0);
      const stop = startStalled(GROVE, '--endpoints', cluster.endpoint(1), 'watch', '-d', '/signalled');
      await until('the watch is set', SOON_MS, async () => (await cluster.status(1)).watches === 1);
      for (let n = 0; n < 50; n++) await client.put('/signalled', 'value');
      await pause(500);
      expect(await stop('SIGINT')).toEqual(incomplete);
    }));

  test.each([
    ['grove start', [GROVE, 'start']],
    ['npm start', [join(repositoryRoot, 'deploy', 'local', 'start.mjs'), '--no-setup']],
  ])('%s serves, and exits on a signal', async (name, command) => {
    const [port = 0] = await freePorts(21);
    const basePort = port - 11;
    const options = ['--replicas', '1', '--no-zookeeper', '--no-console', '--base-port', String(basePort), '--data', join(directory, name)];
    const stop = startStalled(...command, ...options);
    await (await connect({ endpoints: `127.0.0.1:${port}`, connectTimeoutMs: SOON_MS })).close();
    expect(await stop('SIGTERM')).toEqual(incomplete);
  });
});
