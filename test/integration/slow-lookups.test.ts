import { execFile, spawnSync } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import type * as nodeDns from 'node:dns';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, listMembers, watchStream, writeOnce } from '@grove/typescript';
import { FaultProxy } from '../cluster/fault-proxy';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { until } from '../cluster/until';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const STUB = join(repositoryRoot, 'test', 'cluster', 'slow-resolver.cjs');
const SHIM_SOURCE = join(repositoryRoot, 'test', 'integration', 'resolver-shim', 'resolver-shim.c');
const canPreload = process.platform === 'linux' && spawnSync('cc', ['--version']).status === 0;

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const nameOf = (id: number): string => `replica-${id}.grove.test`;
const named = (id: number, address: string): string => address.replace('127.0.0.1', nameOf(id));

/** A cluster whose replicas and commands know each other only by name. `env` returns the variables that replace the resolver. */
async function namedCluster(replicas: number, env: (directory: string) => Record<string, string>) {
  const cluster: GroveCluster = await GroveCluster.make({ name: 'slow-lookups', replicas, envOf: () => variables });
  cleanups.push(() => cluster.close());
  const variables = env(cluster.directory);
  const members = cluster.ids.map((id) => `${id}=${named(id, cluster.peerAddress(id))}/${named(id, cluster.endpoint(id))}`).join(',');
  const start = (id: number): void => cluster.startReplica(id, undefined, { members, 'listen-host': '127.0.0.1' });
  const grove = async (ids: readonly number[], ...args: string[]): Promise<string> => {
    const endpoints = ids.map((id) => named(id, cluster.endpoint(id))).join(',');
    const options = { env: { ...process.env, ...variables }, timeout: 25_000, killSignal: 'SIGKILL' } as const;
    return (await promisify(execFile)(process.execPath, [GROVE, '--endpoints', endpoints, ...args], options)).stdout;
  };
  cluster.ids.forEach(start);
  await cluster.waitReady();
  return { cluster, start, grove };
}

(canPreload ? test : test.skip)('P10 S52 lookups that hang delay neither an election, a write nor an exit (needs cc)', async () => {
  const { cluster, start, grove } = await namedCluster(5, (directory) => {
    const library = join(directory, 'resolver-shim.so');
    expect(spawnSync('cc', ['-shared', '-fPIC', '-Wall', '-Werror', '-o', library, SHIM_SOURCE]).status).toBe(0);
    return { LD_PRELOAD: library, GROVE_DEAD_NAMES: directory };
  });
  // Two names are enough to block all threads that libuv uses for lookups.
  for (const id of [1, 2]) {
    writeFileSync(join(cluster.directory, nameOf(id)), '');
    await cluster.kill(id);
  }
  await cluster.kill(3);
  start(3);
  await cluster.waitReady();
  await grove(cluster.ids, 'put', '/a', 'one');
  await expect(grove([1], 'get', '/a', '--timeout', '0.5')).rejects.toThrow(`the name lookup of ${nameOf(1)} has not finished`);
  expect(await cluster.stopReplica(3)).toMatchObject({ code: 0 });
});

test('S52 if every lookup takes 5 s, a restarted replica rejoins and commands succeed', async () => {
  let setDelay = (_delayMs: number): void => undefined;
  const { cluster, start, grove } = await namedCluster(3, (directory) => {
    const file = join(directory, 'names.json');
    setDelay = (delayMs) => {
      const names = [1, 2, 3].map((id) => [nameOf(id), { addresses: ['127.0.0.1'], delayMs }]);
      writeFileSync(`${file}.new`, JSON.stringify(Object.fromEntries(names)));
      renameSync(`${file}.new`, file);
    };
    setDelay(0);
    return { NODE_OPTIONS: `--require ${JSON.stringify(STUB)}`, SLOW_RESOLVER_FILE: file };
  });
  setDelay(5_000);
  await cluster.kill(1);
  start(1);
  await Promise.all([cluster.waitReady(), grove(cluster.ids, 'put', '/a', 'one'), grove([2], 'member', 'list')]);
});

describe('a name whose first addresses are useless', () => {
  let count = 0;

  /** Returns a port at which the addresses of any name lead to a replica without a leader, to a closed port, and then to a healthy replica. */
  async function portWithBadAddresses(): Promise<number> {
    const healthy = await GroveCluster.start({ name: 'slow-lookups', replicas: 1 });
    const unready = await GroveCluster.make({ name: 'slow-lookups', replicas: 3 });
    cleanups.push(() => Promise.all([healthy.close(), unready.close()]));
    unready.startReplica(1);
    await until('the replica listens', 20_000, () => unready.status(1));
    const port = Number(unready.endpoint(1).split(':')[1]);
    const forwarder = await FaultProxy.start(healthy.endpoint(1), { host: '127.0.0.3', port });
    cleanups.push(() => forwarder.close());
    const found = ['127.0.0.1', '127.0.0.2', '127.0.0.3'].map((address) => ({ address, family: 4 }));
    const response = (host: string, _options: object, done: (error: Error | null, result: unknown) => void): unknown =>
      setImmediate(done, host.endsWith('.grove.test') ? null : new Error('unexpected lookup'), found);
    const dns = jest.requireActual<typeof nodeDns>('node:dns');
    jest.spyOn(dns, 'lookup').mockImplementation(response as unknown as typeof nodeDns.lookup);
    // The built-in resolver of grpc-js would reach a name server.
    for (const method of ['lookup', 'resolveTxt'] as const) jest.spyOn(dns.promises, method).mockRejectedValue(new Error('not stubbed'));
    cleanups.push(() => jest.restoreAllMocks());
    return port;
  }

  test('sessions, unary writes, watch streams and membership calls reach the healthy replica', async () => {
    const port = await portWithBadAddresses();
    // Each kind of call has a name of its own, so that it cannot profit from another's failure.
    const endpoint = (): string => `name-${++count}.grove.test:${port}`;
    const stream = watchStream('/a', { endpoints: endpoint() });
    cleanups.push(() => stream.return());
    const [client, , membership] = await Promise.all([
      connect({ endpoints: endpoint() }),
      writeOnce(endpoint(), { type: 'put', path: '/a', data: 'one' }),
      listMembers(endpoint()),
      stream.live(),
    ]);
    cleanups.push(() => client.close());
    expect(membership.members).toHaveLength(1);
    expect((await client.exists('/a'))?.dataLength).toBe(3);
  });
});
