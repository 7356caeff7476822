import { readFileSync, writeFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import { SeededRandom } from '@grove/test-kit';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { REPLICA_MODULES } from '../../cluster/replica-program';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const MIB = 1024 * 1024;
/** The state's indexes grow in chunks. */
const CHUNK_BYTES = 256 * 1024;
/** Part of a replica's fixed overhead: the history, the log cache, partly filled slabs, and reused buffers. */
const FIXED_BYTES = 100 * MIB;
const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];

interface Sample {
  readonly chargedBytes: number;
  readonly stateBytes: number;
  readonly processBytes: number;
}

/** Returns one request of each kind, on each protocol. Each draws its sizes at or below their limits, and must succeed. */
function requestsOf(random: SeededRandom, grove: GroveClient, zookeeper: TestConnection, endpoint: string) {
  let names = 0;
  const upTo = (limit: number): number => (random.chance(0.5) ? limit : 1 + random.below(limit));
  const name = (bytes = 12): string => `/${++names}-`.padEnd(bytes, 'x');
  const deep = (depth: number, bytes: number): string => name(Math.max(12, bytes - 2 * depth)) + '/d'.repeat(depth);
  const data = (): Buffer => Buffer.alloc(upTo(MIB - 1), 1);
  const many = <T>(count: number, make: (n: number) => T): T[] => Array.from({ length: upTo(count) }, (_, n) => make(n));
  const entry = (scheme: string, id: string) => ({ rights: 31, identity: { scheme, id } });
  const acl = (count: number) => [entry('world', 'anyone'), ...many(count, () => entry('digest', `${name(60)}:x`))];
  const ownAcl = () => [...acl(1), entry('auth', '')];
  const created = async (): Promise<string> => (await grove.create(name(), '')).path;
  const http = async (method: string, path: string, body: Buffer | string, headers: Record<string, string>): Promise<void> => {
    const response = await fetch(`http://${endpoint}${path}`, { method, body, headers });
    expect([response.ok, response.ok ? '' : await response.text()]).toEqual([true, '']);
  };
  const zk = async (request: Parameters<TestConnection['request']>[0]): Promise<void> => {
    expect((await zookeeper.request(request))?.error).toBe(0);
  };
  const zkCreate = (path: string, bytes: number, flags: number) =>
    ({ type: 'create', path, data: Buffer.alloc(bytes), acl: OPEN, flags }) as const;
  return Object.entries<() => Promise<unknown>>({
    'gRPC create': () => grove.create(name(upTo(16_000)), data(), { acl: acl(255), sequential: true }),
    'gRPC create with parents': () => grove.create(deep(upTo(100), upTo(16_000)), '', { parents: true }),
    'gRPC put': () => grove.put(deep(upTo(100), upTo(16_000)), data(), { parents: true }),
    'gRPC setData': async () => grove.setData(await created(), data()),
    'gRPC setAcl': async () => grove.setAcl(await created(), acl(255)),
    'gRPC advanceSequence': async () => grove.advanceSequence(await created(), upTo(2 ** 31 - 1)),
    'gRPC setQuota': async () => grove.setQuota((await grove.create(deep(upTo(90), 3_000), '', { parents: true })).path, { countHard: 1 }),
    'gRPC multi of creates': () => grove.multi(many(25_000, () => ({ type: 'create', path: name(), data: '', kind: 'ephemeral' }))),
    'gRPC multi of deep creates': () => grove.multi(many(200, () => ({ type: 'create', path: deep(100, 600), data: '', parents: true }))),
    'gRPC multi of own ACLs': () => grove.multi(many(300, () => ({ type: 'create', path: name(), data: '', acl: ownAcl() }))),
    'gRPC multi that deletes its parents': () => {
      const root = name();
      const path = `${root}${'/d'.repeat(99)}`;
      const pairs = many(90, () => [
        { type: 'create', path, data: '', parents: true } as const,
        { type: 'delete', path: root, subtree: true } as const,
      ]);
      return grove.multi([...pairs.flat(), { type: 'create', path, data: '', parents: true }]);
    },
    'gRPC multi of setData': async () => {
      const path = await created();
      return grove.multi(many(25_000, () => ({ type: 'setData', path, data: 'x' })));
    },
    'HTTP PUT': () => http('PUT', `/v1/nodes${deep(upTo(100), upTo(8_000))}`, data(), { 'idempotency-key': name() }),
    'HTTP multi': () => {
      const body = {
        parts: many(5_000, () => ({ create: { path: name(upTo(200)) } })),
        call: { requestId: Buffer.from(name(16)).toString('base64') },
      };
      return http('POST', '/grove.v1.CoordinationService/Multi', JSON.stringify(body), { 'content-type': 'application/json' });
    },
    'ZooKeeper create': () => zk(zkCreate(name(upTo(16_000)), upTo(1_000_000), 3)),
    'ZooKeeper setData': async () => zk({ type: 'setData', path: await created(), data: data().subarray(1_000), version: -1 }),
    'ZooKeeper multi': () => zk({ type: 'multi', parts: many(15_000, () => zkCreate(name(), 0, 0)) }),
  });
}

test.each([1, 2])(
  'no write adds more to the state than it was charged, and the process holds no more than that (seed %i)',
  async (seed) => {
    const preload = join(repositoryRoot, 'test', 'cluster', 'charged-growth.cjs');
    const options = {
      name: 'charged-growth',
      replicas: 1,
      zooKeeper: true,
      program: REPLICA_MODULES,
      nodeArgs: ['--expose-gc', '--require', preload],
    };
    await withCluster({ ...options, envOf: (dataDir) => ({ GROVE_TEST_GROWTH_FILE: `${dataDir}.growth` }) }, async (cluster) => {
      const sample = async (): Promise<Sample> => {
        const file = `${cluster.dataDirectory(1)}.growth`;
        writeFileSync(file, '');
        process.kill(cluster.pid(1), 'SIGUSR2');
        await until('the replica has measured itself', 20_000, () => readFileSync(file, 'utf8').endsWith('\n'));
        return JSON.parse(readFileSync(file, 'utf8')) as Sample;
      };
      const grove = await connect({ endpoints: cluster.endpoints(), sessionTimeoutMs: 40_000 });
      for (let n = 0; n < 20; n++) await grove.addAuth('digest', `${'user'.repeat(100)}${n}:password`);
      const socket = connectTcp(Number(cluster.zooKeeperEndpoints()[0]?.split(':')[1]), '127.0.0.1');
      const zookeeper = new TestConnection((bytes) => socket.write(bytes));
      socket.on('data', (piece: Buffer) => zookeeper.take(piece)).on('error', () => undefined);
      try {
        await zookeeper.connect({ timeoutMs: 40_000 });
        const requests = requestsOf(new SeededRandom(seed), grove, zookeeper, cluster.endpoint(1));
        const first = await sample();
        let before = first;
        for (const [kind, send] of [...requests, ...requests]) {
          await send();
          const after = await sample();
          const excessBytes = after.stateBytes - before.stateBytes - (after.chargedBytes - before.chargedBytes);
          expect([kind, Math.max(excessBytes, CHUNK_BYTES)]).toEqual([kind, CHUNK_BYTES]);
          before = after;
        }
        expect(before.stateBytes - first.stateBytes).toBeGreaterThan(20 * MIB);
        expect(before.processBytes - first.processBytes).toBeLessThan(before.chargedBytes - first.chargedBytes + FIXED_BYTES);
      } finally {
        socket.destroy();
        await grove.close();
      }
    });
  },
  120_000,
);
