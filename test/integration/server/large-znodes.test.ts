import { randomBytes } from 'node:crypto';
import { connect as connectTcp } from 'node:net';
import { connect, type GroveClient } from '@grove/typescript';
import { ErrorCode } from '@grove/wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';

/** Pulsar's jute.maxbuffer. */
const DATA_BYTES = 10 * 1024 * 1024;
const [first, second] = [randomBytes(DATA_BYTES), randomBytes(DATA_BYTES)];
/** Replica 1 has the one setting. Replica 2 has the defaults, as during a rolling change or after the setting is lowered. */
const [RAISED, DEFAULT] = [1, 2];

let cluster: GroveCluster;
let raised: GroveClient;
let plain: GroveClient;

beforeAll(async () => {
  cluster = await GroveCluster.start({
    name: 'large-znodes',
    replicas: 2,
    zooKeeper: true,
    envOf: (_dataDir, id) => (id === RAISED ? { GROVE_DATA_MAX_BYTES: String(DATA_BYTES) } : {}),
  });
  raised = await connect({ endpoints: [cluster.endpoint(RAISED)] });
  plain = await connect({ endpoints: [cluster.endpoint(DEFAULT)] });
}, 60_000);

afterAll(async () => {
  await Promise.all([raised.close(), plain.close()]);
  await cluster.close();
});

/** Names a value, so that a failed assertion does not print 10 MiB. */
function nameOf(data: Uint8Array | null | undefined): string {
  const bytes = data ?? new Uint8Array(0);
  return first.equals(bytes) ? 'first' : second.equals(bytes) ? 'second' : `${bytes.length} other bytes`;
}

async function zooKeeperSession(id: number): Promise<TestConnection> {
  const socket = connectTcp(Number(cluster.zooKeeperEndpoints()[id - 1]?.split(':')[1]), '127.0.0.1');
  const client = new TestConnection((bytes) => socket.write(bytes));
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined);
  socket.on('close', () => client.closed());
  await client.connect({ timeoutMs: 40_000 });
  return client;
}

describe('10 MiB znodes with only --data-max-bytes', () => {
  test('gRPC clients write them, and read and watch them on every replica', async () => {
    await raised.create('/grpc', first);
    await plain.sync();
    const seen: string[] = [];
    const values = { withData: true, withPreviousData: true };
    const watch = await plain.addWatch('/grpc', (event) => seen.push(`${nameOf(event.previousData)} ${nameOf(event.data)}`), values);
    const stream = raised.watchStream('/grpc', values);
    await stream.live();
    await raised.setData('/grpc', second);
    for await (const event of stream) {
      expect([nameOf(event.previousData), nameOf(event.data)]).toEqual(['first', 'second']);
      break;
    }
    await until('the event arrives', 30_000, () => seen.length > 0);
    expect(seen).toEqual(['first second']);
    expect(nameOf((await plain.getData('/grpc')).data)).toBe('second');
    await watch.remove();
  }, 60_000);

  test('a write above the limit of its replica fails, and the session continues', async () => {
    const tooLarge = { code: ErrorCode.DATATOOLARGE };
    await expect(raised.create('/over', Buffer.alloc(DATA_BYTES + 1))).rejects.toMatchObject(tooLarge);
    await expect(plain.create('/over', first)).rejects.toMatchObject({
      ...tooLarge,
      message: expect.stringContaining('--data-max-bytes') as string,
    });
    await plain.create('/over', 'small');
    await raised.delete('/over');
  }, 60_000);

  test('ZooKeeper clients write them, and read them on every replica', async () => {
    const [writer, reader] = await Promise.all([zooKeeperSession(RAISED), zooKeeperSession(DEFAULT)]);
    const acl = [{ rights: 31, scheme: 'world', id: 'anyone' }];
    expect((await writer.request({ type: 'create', path: '/zookeeper-port', data: first, acl, flags: 0 }))?.error).toBe(0);
    await reader.request({ type: 'sync', path: '/' });
    const result = (await reader.request({ type: 'getData', path: '/zookeeper-port', watch: false }))?.result;
    expect(result?.type === 'getData' && nameOf(result.data)).toBe('first');
  }, 60_000);

  test('the HTTP API carries them', async () => {
    const base = `http://${cluster.endpoint(RAISED)}`;
    expect((await fetch(`${base}/v1/nodes/http`, { method: 'PUT', body: first })).status).toBe(201);
    expect(nameOf(new Uint8Array(await (await fetch(`${base}/v1/nodes/http`)).arrayBuffer()))).toBe('first');
  }, 60_000);
});
