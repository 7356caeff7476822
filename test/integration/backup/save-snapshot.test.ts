import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { credentials, loadPackageDefinition, type Client, type ClientReadableStream } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { SnapshotLoader, type Tree } from '@grove/tree';
import { WriteLoad } from '../../cluster/acknowledged-writes';
import { repositoryRoot } from '../../cluster/repository';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const PASSWORD = 'super:secret';
const SUPERUSER = `super:${createHash('sha1').update(PASSWORD).digest('base64')}`;
const PERMISSION_DENIED = 7;

interface Part {
  readonly header?: { readonly zxid: number; readonly digest: string; readonly version: string; readonly znodes: number };
  readonly chunk?: Buffer;
  readonly end?: { readonly chunks: number; readonly bytes: number };
}

interface Maintenance extends Client {
  readonly SaveSnapshot: (request: object) => ClientReadableStream<Part>;
}

const definitions = loadSync('grove/v1/maintenance.proto', {
  includeDirs: [join(repositoryRoot, 'proto')],
  longs: Number,
  defaults: true,
  oneofs: true,
});
const services = loadPackageDefinition(definitions) as unknown as {
  readonly grove: { readonly v1: { readonly MaintenanceService: new (...args: ConstructorParameters<typeof Client>) => Maintenance } };
};

/** Returns all chunks of a snapshot, as a generated gRPC client receives them. */
function save(endpoint: string, call: object): Promise<Part[]> {
  const client = new services.grove.v1.MaintenanceService(endpoint, credentials.createInsecure());
  return new Promise<Part[]>((resolve, reject) => {
    const parts: Part[] = [];
    const stream = client.SaveSnapshot({ call });
    stream.on('data', (part: Part) => parts.push(part));
    stream.on('error', reject);
    stream.on('end', () => resolve(parts));
  }).finally(() => client.close());
}

/** Loads the saved snapshot into a tree and verifies its state checksum. */
function loaded(parts: readonly Part[]): Tree {
  const loader = new SnapshotLoader({ maxDataBytes: 1e9, maxMultiParts: 1e6, historyMaxBytes: 1e7 });
  const chunks = parts.flatMap(({ chunk }) => (chunk === undefined ? [] : [chunk]));
  for (const chunk of chunks) loader.add(chunk);
  const [first] = parts;
  const last = parts[parts.length - 1];
  expect(last?.end).toEqual({ chunks: chunks.length, bytes: chunks.reduce((sum, { length }) => sum + length, 0) });
  return loader.finish(first?.header?.zxid ?? 0, first?.header?.digest ?? '');
}

test('a snapshot saved under load from the leader or a follower is intact and contains every previously acknowledged write', async () => {
  await withCluster({ name: 'save-snapshot', stableLeader: true, flags: { 'superuser-digest': SUPERUSER } }, async (cluster) => {
    const leader = await cluster.leader();
    const endpoints = cluster.endpoints();
    const client = new UnaryClient(cluster.endpoint(leader));
    await client.create('/load');
    const load = new WriteLoad({ endpoints, closed: cluster.closed, root: '/load', workers: 8, dataBytes: 1_000 });
    for (const id of [leader, ...cluster.ids.filter((other) => other !== leader)]) {
      const { size } = load.acknowledged;
      await until('more writes are acknowledged', 20_000, () => load.acknowledged.size > size + 500);
      const before = [...load.acknowledged.keys()];
      const parts = await save(cluster.endpoint(id), { credentials: [{ scheme: 'digest', credential: Buffer.from(PASSWORD) }] });
      const tree = loaded(parts);
      expect(before.filter((path) => tree.lookup(path) === null)).toEqual([]);
      expect(parts[0]?.header).toMatchObject({ znodes: tree.znodeCount, version: (await cluster.status(id)).version });
    }
    await load.stop();
    const refusal = { code: PERMISSION_DENIED, details: expect.stringContaining('superuser') as string };
    await expect(save(cluster.endpoint(leader), {})).rejects.toMatchObject(refusal);
    client.close();
  });
}, 90_000);
