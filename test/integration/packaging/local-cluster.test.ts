import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import type * as Local from '@grove/local-cluster';
import type * as FreePorts from '@grove/local-cluster/internal/free-ports';
import { RUN_SOURCES } from '../../cluster/repository';
import { until } from '../../cluster/until';

jest.mock('@grove/local-cluster/internal/free-ports', () => {
  const actual = jest.requireActual<typeof FreePorts>('@grove/local-cluster/internal/free-ports');
  return { ...actual, claimFreePorts: jest.fn(actual.claimFreePorts) };
});
const { startCluster, startReplica } = jest.requireActual<typeof Local>('@grove/local-cluster');
const { claimFreePorts } = jest.requireMock<typeof FreePorts>('@grove/local-cluster/internal/free-ports');

let directory: string;
let grove: Local.LocalCluster | null = null;
let client: GroveClient | null = null;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'grove-test-'));
});

afterEach(async () => {
  await client?.close(500);
  await grove?.stop();
  grove = null;
  client = null;
  rmSync(directory, { recursive: true, force: true });
});

const text = async (path: string): Promise<string | undefined> =>
  client === null ? undefined : Buffer.from((await client.getData(path)).data).toString();

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

describe('startReplica', () => {
  test('accepts clients immediately and cleans up on stop', async () => {
    const lines: string[] = [];
    grove = await startReplica({ log: (line) => lines.push(line) });
    client = await connect({ endpoints: grove.endpoints });
    await client.create('/a', 'one');
    expect(await text('/a')).toBe('one');
    const pid = grove.replicas[0]?.pid ?? 0;
    const data = /dataDir=(\S+)/.exec(lines.join('\n'))?.[1] ?? '';
    expect([isAlive(pid), existsSync(data)]).toEqual([true, true]);
    await client.close();
    await grove.stop();
    expect([isAlive(pid), existsSync(dirname(data))]).toEqual([false, false]);
  }, 30_000);

  test('keeps a write across a kill and restart', async () => {
    grove = await startReplica();
    client = await connect({ endpoints: grove.endpoints });
    await client.create('/kept', 'value');
    const [replica] = grove.replicas;
    await replica?.kill();
    expect(replica?.pid).toBeNull();
    await replica?.start();
    expect(await text('/kept')).toBe('value');
  }, 30_000);

  test('keeps data in a given dataDir for the next run', async () => {
    grove = await startReplica({ dataDir: directory });
    client = await connect({ endpoints: grove.endpoints });
    await client.create('/kept', 'value');
    await client.close();
    await grove.stop();
    await expect(startCluster({ dataDir: directory, replicas: 3 })).rejects.toThrow(
      `${directory} contains a 1-replica cluster, but 3 replicas were requested`,
    );
    grove = await startCluster({ dataDir: directory });
    expect(grove.replicas).toHaveLength(1);
    await expect(startReplica({ dataDir: directory })).rejects.toThrow('check whether the cluster is already running');
    client = await connect({ endpoints: grove.endpoints });
    expect(await text('/kept')).toBe('value');
  }, 30_000);

  test('accepts settings, forwards its log, and optionally serves ZooKeeper clients', async () => {
    const lines: string[] = [];
    const options: Local.ClusterOptions = { zooKeeper: true, settings: { 'data-max-bytes': 10 }, log: (line) => lines.push(line) };
    await expect(startReplica({ zookeeper: true } as never)).rejects.toThrow('unknown option zookeeper');
    grove = await startReplica(options);
    expect(grove.zooKeeper).toMatch(/^127\.0\.0\.1:\d+$/);
    expect(lines.join('\n')).toMatch(/^[0-9:.]+ 1 {2}listening /m);
    client = await connect({ endpoints: grove.endpoints });
    await expect(client.create('/a', 'more than ten')).rejects.toThrow('DATATOOLARGE');
  }, 30_000);

  test('reports the cause and remedy if the replica cannot start', async () => {
    await expect(startReplica({ settings: { 'data-max-byte': 10 } })).rejects.toThrow(
      /^replica 1 rejected its settings; run `node .*replica\.js --help` to list the valid settings\. Last log lines:\n.*unknown option '--data-max-byte'/,
    );
    await expect(startReplica({ settings: { 'client-port': 7411 } })).rejects.toThrow(
      "settings: 'client-port' is managed by the local cluster",
    );
    await expect(startReplica({ startTimeoutMs: 1 })).rejects.toThrow('replica 1 did not become ready within 1 ms (startTimeoutMs)');
    await expect(startCluster({ replicas: 10 })).rejects.toThrow('replicas must be an integer from 1 to 9, got 10');
  }, 30_000);

  test('retries on other ports if a port is taken just before startup', async () => {
    const claim = await claimFreePorts(1);
    const server = createServer().listen(claim.basePort + 11, '127.0.0.1');
    jest.mocked(claimFreePorts).mockResolvedValueOnce(claim);
    grove = await startReplica({ dataDir: directory });
    expect(grove.endpoints).not.toEqual([`127.0.0.1:${claim.basePort + 11}`]);
    client = await connect({ endpoints: grove.endpoints });
    await client.create('/a', null);
    server.close();
  }, 30_000);
});

describe('startCluster', () => {
  test('keeps serving after the leader is killed, and lets it rejoin', async () => {
    grove = await startCluster({ replicas: 3 });
    expect(grove.endpoints).toEqual(grove.replicas.map(({ endpoint }) => endpoint));
    client = await connect({ endpoints: grove.endpoints });
    await client.create('/a', 'one');
    const before = await grove.leader();
    await before.kill();
    await client.setData('/a', 'two');
    const after = await grove.leader();
    expect(after.number).not.toBe(before.number);
    await before.start();
    await after.stop();
    expect(await text('/a')).toBe('two');
  }, 60_000);

  test('recovers from a full outage when replicas are started one at a time', async () => {
    grove = await startCluster();
    client = await connect({ endpoints: grove.endpoints });
    await client.create('/a', 'one');
    await Promise.all(grove.replicas.map((replica) => replica.kill()));
    for (const replica of grove.replicas) await replica.start();
    expect(await text('/a')).toBe('one');
  }, 60_000);
});

describe('a program that never calls stop', () => {
  /** A separate program that starts two replicas and never stops them. */
  const script = `
    const { startReplica } = require('@grove/local-cluster');
    Promise.all([startReplica(), startReplica({ dataDir: process.argv[1] })]).then((all) => {
      console.log(JSON.stringify(all.map((grove) => grove.replicas[0].pid)));
      if (process.argv[2] === 'hang') setInterval(() => {}, 1000);
    });`;

  test.each(['end', 'hang'])(
    'leaves no process or temporary directory behind (%s)',
    async (scenario) => {
      const temporary = mkdtempSync(join(directory, 'tmp-'));
      const child = spawn(process.execPath, [...RUN_SOURCES, '-e', script, join(directory, 'data'), scenario], {
        stdio: ['ignore', 'pipe', 'inherit'],
        env: { ...process.env, TMPDIR: temporary },
      });
      const ended = new Promise((resolve) => child.once('exit', (code, signal) => resolve(code ?? signal)));
      const pids = await new Promise<number[]>((resolve) => {
        child.stdout.once('data', (line: Buffer) => resolve(JSON.parse(line.toString()) as number[]));
      });
      // In the `hang` case the program never exits by itself, so kill it.
      if (scenario === 'hang') child.kill('SIGKILL');
      expect(await ended).toBe(scenario === 'hang' ? 'SIGKILL' : 0);
      await until('the replicas exit', 10_000, () => !pids.some(isAlive));
      await until('the temporary directory is removed', 10_000, () => readdirSync(temporary).length === 0);
      expect(existsSync(join(directory, 'data', 'replica-1'))).toBe(true);
    },
    60_000,
  );
});
