import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { freePorts } from '../../cluster/ports';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';

const program = join(repositoryRoot, 'deploy', 'local', 'start.mjs');

/** Replica N uses the ports base + 10 + N, base + 20 + N, base + 30 + N and base + 40 + N. */
async function freeBasePort(): Promise<number> {
  const [first] = await freePorts(40);
  return (first ?? 0) - 10;
}

/** Runs the `npm start` program on free ports, with its data in one directory. */
class LocalCluster {
  output = '';
  private child: ChildProcess | null = null;

  private constructor(
    readonly basePort: number,
    readonly directory: string,
    readonly replicas: number,
  ) {}

  static async create(replicas: number): Promise<LocalCluster> {
    return new LocalCluster(await freeBasePort(), newDataDirectory('npm-start'), replicas);
  }

  start(...more: string[]): ChildProcess {
    this.output = '';
    const args = [
      program,
      '--no-setup',
      '--replicas',
      String(this.replicas),
      '--data',
      this.directory,
      '--base-port',
      String(this.basePort),
      '--console-port',
      String(this.consolePort),
      ...more,
    ];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, INIT_CWD: repositoryRoot } });
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (piece: Buffer) => (this.output += piece.toString()));
    this.child = child;
    return child;
  }

  /** The web console's port, which is within the port range that is reserved for this cluster. */
  get consolePort(): number {
    return this.basePort + 49;
  }

  async ready(): Promise<void> {
    await until('the ready line is printed', 30_000, () => this.output.includes('Grove is ready'));
  }

  async ended(): Promise<{ code: number | null; signal: string | null }> {
    const { child } = this;
    if (child === null) throw new Error('not started');
    await until('the supervisor exits', 20_000, () => child.exitCode !== null || child.signalCode !== null);
    return { code: child.exitCode, signal: child.signalCode };
  }

  async pid(replica: number): Promise<number> {
    const status = (await (await fetch(`http://127.0.0.1:${this.basePort + 30 + replica}/status`)).json()) as { pid: number };
    return status.pid;
  }

  client(replica: number): UnaryClient {
    return new UnaryClient(`127.0.0.1:${this.basePort + 10 + replica}`);
  }

  /** Sends SIGINT, like Ctrl-C. */
  stop(): ReturnType<LocalCluster['ended']> {
    this.child?.kill('SIGINT');
    return this.ended();
  }

  async close(): Promise<void> {
    if (this.child !== null && this.child.exitCode === null && this.child.signalCode === null) await this.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

function alive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

describe('npm start', () => {
  let cluster: LocalCluster;

  afterEach(() => cluster.close());

  test('--secure closes the cluster, prints the variables that open it, and keeps them for the next run', async () => {
    cluster = await LocalCluster.create(1);
    const exports = (): string[] => cluster.output.match(/export GROVE_.*/g) ?? [];
    const grove = (command: string, more = ''): number | null =>
      spawnSync('sh', ['-c', `${exports().join(';')}; ${more} "$0" services/cli/bin/grove.cjs ${command}`, process.execPath], {
        cwd: repositoryRoot,
      }).status;
    cluster.start('--secure');
    await cluster.ready();
    const first = exports();
    expect([grove('create /a'), grove('get /a', 'GROVE_AUTH_FILE=')]).toEqual([0, 1]);
    await cluster.stop();
    cluster.start();
    expect([(await cluster.ended()).code, cluster.output]).toEqual([1, expect.stringContaining('was created with --secure')]);
    cluster.start('--secure');
    await cluster.ready();
    expect([exports(), grove('get /a')]).toEqual([first, 0]);
  }, 60_000);

  test('starts three replicas, restarts one that died, stops on Ctrl-C, and keeps the data for the next run', async () => {
    cluster = await LocalCluster.create(3);
    cluster.start();
    await cluster.ready();
    expect(cluster.output).toContain(`endpoints ${[1, 2, 3].map((n) => `127.0.0.1:${cluster.basePort + 10 + n}`).join(',')}`);
    const [, page = ''] = /^ {2}console {3}(http:\S+)$/m.exec(cluster.output) ?? [];
    expect(await (await fetch(page)).text()).toContain('<title>Grove</title>');
    const client = cluster.client(2);
    await client.create('/kept', Buffer.from('value'));
    client.close();
    // Check that the replicas also serve the ZooKeeper protocol.
    expect(await sendFourLetterWord(cluster.basePort + 40 + 3, 'isro')).toBe('rw');

    const pid = await cluster.pid(3);
    process.kill(pid, 'SIGKILL');
    await until('replica 3 runs again', 20_000, async () => (await cluster.pid(3)) !== pid);
    expect(cluster.output).toContain('replica 3 exited (SIGKILL); restarting in');

    const pids = await Promise.all([1, 2, 3].map((n) => cluster.pid(n)));
    expect(await cluster.stop()).toEqual({ code: 0, signal: null });
    expect(pids.filter(alive)).toEqual([]);

    cluster.start();
    await cluster.ready();
    const again = cluster.client(3);
    expect((await again.getData('/kept')).data.toString()).toBe('value');
    again.close();
  }, 90_000);

  test('no replica outlives a killed supervisor', async () => {
    cluster = await LocalCluster.create(1);
    const child = cluster.start();
    await cluster.ready();
    const pid = await cluster.pid(1);
    child.kill('SIGKILL');
    await until('the replica exits', 15_000, () => !alive(pid));
  }, 60_000);

  test('prints a one-line error for a port in use, the data directory of another cluster, or an invalid flag', async () => {
    cluster = await LocalCluster.create(1);
    const port = cluster.basePort + 21;
    const blockingServer = await listen(port);
    cluster.start();
    expect(await cluster.ended()).toEqual({ code: 1, signal: null });
    expect(cluster.output).toMatch(new RegExp(`^grove: port ${port} is in use[^\n]*\n$`));
    await new Promise((resolve) => blockingServer.close(resolve));

    cluster.start();
    await cluster.ready();
    await cluster.stop();
    const { directory, basePort } = cluster;
    const otherBasePort = await freeBasePort();
    const ports = ['--base-port', String(otherBasePort), '--console-port', String(cluster.consolePort)];
    const other = spawnSync(process.execPath, [program, '--no-setup', '--data', directory, ...ports], { encoding: 'utf8' });
    expect({ status: other.status, error: other.stderr }).toEqual({
      status: 1,
      error: `grove: ${directory} contains a 1-replica cluster with base port ${basePort}: use --replicas 1 --base-port ${basePort}, a different --data directory, or --fresh.\n`,
    });
    const wrong = spawnSync(process.execPath, [program, '--replicas', 'many'], { encoding: 'utf8' });
    expect({ status: wrong.status, error: wrong.stderr }).toEqual({
      status: 2,
      error: "grove: --replicas 'many' is not an integer from 1 to 9.\n",
    });
  }, 90_000);

  test('--fresh deletes only the data of the cluster', async () => {
    cluster = await LocalCluster.create(1);
    cluster.start();
    await cluster.ready();
    const client = cluster.client(1);
    await client.create('/gone');
    client.close();
    const foreign = join(cluster.directory, 'notes.txt');
    spawnSync('touch', [foreign]);
    await cluster.stop();
    cluster.start('--fresh');
    await cluster.ready();
    expect(existsSync(foreign)).toBe(true);
    const again = cluster.client(1);
    await expect(again.getData('/gone')).rejects.toThrow('NONODE');
    again.close();
  }, 60_000);
});

describe('grove start', () => {
  let directory: string;
  let basePort: number;
  let child: ChildProcess;
  let output: string;

  beforeEach(async () => {
    directory = newDataDirectory('grove-start');
    const [first] = await freePorts(40);
    basePort = (first ?? 0) - 10;
    const command = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
    const args = ['start', '--replicas', '1', '--no-zookeeper', '--no-console', '--base-port', String(basePort)];
    child = spawn(process.execPath, [command, ...args], { cwd: directory, stdio: ['ignore', 'pipe', 'inherit'] });
    output = '';
    child.stdout?.on('data', (piece: Buffer) => (output += piece.toString()));
    await until('the next steps are printed', 30_000, () => output.includes('grove create /hello world'));
  }, 40_000);

  afterEach(() => {
    child.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  });

  test('works outside the repository and stores its data in the working directory', async () => {
    expect(output).toContain(`endpoints 127.0.0.1:${basePort + 11}\n`);
    expect(existsSync(join(directory, '.grove', 'replica-1'))).toBe(true);
    child.kill('SIGINT');
    await once(child, 'close');
    expect([child.exitCode, output.split('\n').at(-2)]).toEqual([0, 'stopped']);
  }, 20_000);

  test('exits only after its replicas, even if nobody reads its output', async () => {
    const { pid } = (await (await fetch(`http://127.0.0.1:${basePort + 31}/status`)).json()) as { pid: number };
    child.stdout?.destroy();
    child.kill('SIGTERM');
    expect(await once(child, 'exit')).toEqual([0, null]);
    expect(() => process.kill(pid, 0)).toThrow('ESRCH');
  }, 20_000);
});

describe('immediate exit of a replica', () => {
  const exitNow = JSON.stringify(join(repositoryRoot, 'services', 'replica', 'src', 'process', 'exit-now.ts'));

  test('succeeds even if a worker thread is stuck in disk I/O, which would block a normal exit forever', async () => {
    const directory = newDataDirectory('exit');
    const fifo = join(directory, 'fifo');
    spawnSync('mkfifo', [fifo]);
    // The script opens a FIFO that has no writer. That blocks a thread indefinitely, which simulates a hung fsync.
    const script = (exit: string): string => `
      require('node:fs').open(${JSON.stringify(fifo)}, 'r', () => undefined);
      setTimeout(() => { ${exit} }, 100);`;
    const ordinary = spawnSync(process.execPath, ['-e', script('process.exit(1)')], { timeout: 2_500, killSignal: 'SIGKILL' });
    const ours = spawnSync(process.execPath, ['-e', script(`require(${exitNow}).exitNow(1)`)], { timeout: 10_000, killSignal: 'SIGTERM' });
    rmSync(directory, { recursive: true });
    expect(ordinary.error).toMatchObject({ code: 'ETIMEDOUT' });
    expect({ error: ours.error, signal: ours.signal }).toEqual({ error: undefined, signal: 'SIGKILL' });
  }, 30_000);

  test('closes its connections first, but not the pipes that it has inherited', async () => {
    const server = createServer((socket) => socket.resume().on('end', () => child.stdin?.end('closed'))).listen(0, '127.0.0.1');
    await once(server, 'listening');
    // The exit blocks until this test has seen the connection close. A stub replaces the watchdog, which would race with the test.
    const script = `
      const fs = require('node:fs');
      require('node:child_process').spawn = () => ({ pid: 1, once() {}, unref() {} });
      process.on('exit', () => fs.writeSync(4, fs.readFileSync(0)));
      require('node:net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1', () => require(${exitNow}).exitNow(1));`;
    const child = spawn(process.execPath, ['-e', script], { stdio: ['pipe', 'ignore', 'ignore', 'ignore', 'pipe'], timeout: 20_000 });
    child.stdin?.on('error', () => undefined);
    const [output] = await Promise.all([text(child.stdio[4] as Readable), once(child, 'exit')]);
    server.close();
    expect({ output, code: child.exitCode }).toEqual({ output: 'closed', code: 1 });
  }, 30_000);
});

function sendFourLetterWord(port: number, word: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(word));
    socket.setEncoding('utf8');
    socket.once('data', (response: string) => {
      socket.destroy();
      resolve(response);
    });
    socket.once('error', reject);
  });
}

function listen(port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
