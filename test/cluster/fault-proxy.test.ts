import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { FaultProxy } from './fault-proxy';
import { pause, until } from './until';

interface Transfer {
  /** The bytes that the sender's kernel has accepted. */
  sent: number;
  received: number;
  hasEnded: boolean;
}

const CHUNK = Buffer.alloc(10_000);
const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

/** Returns a proxy, and a function that sends `bytes` through a new connection of that proxy and then closes it. */
async function startProxy(direction: 'toClient' | 'toServer'): Promise<[FaultProxy, (bytes: number) => Promise<Transfer>]> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const proxy = await FaultProxy.start(`127.0.0.1:${(server.address() as AddressInfo).port}`, { smallBuffers: true });
  cleanups.push(
    () => proxy.close(),
    () => server.close(),
  );
  const transfer = async (bytes: number): Promise<Transfer> => {
    const client = connect(proxy.port, '127.0.0.1');
    const [accepted] = (await once(server, 'connection')) as [Socket];
    const [sender, receiver] = direction === 'toClient' ? [accepted, client] : [client, accepted];
    const progress = { sent: 0, received: 0, hasEnded: false };
    for (const socket of [sender, receiver]) socket.on('error', () => undefined).resume();
    receiver.on('data', (data: Buffer) => (progress.received += data.length)).on('end', () => (progress.hasEnded = true));
    const write = (): unknown =>
      progress.sent >= bytes
        ? sender.end()
        : sender.write(CHUNK, (error) => {
            progress.sent += CHUNK.length;
            if (!error) write();
          });
    write();
    return progress;
  };
  return [proxy, transfer];
}

describe.each(['toClient', 'toServer'] as const)('a bandwidth limit %s', (direction) => {
  test('delivers all data and then the close, no faster than the rate', async () => {
    const [proxy, transfer] = await startProxy(direction);
    proxy[direction].limit(4_000);
    const startMs = performance.now();
    const progress = await transfer(100_000);
    await until('the connection ends', 10_000, () => progress.hasEnded);
    expect(performance.now() - startMs).toBeGreaterThan(170);
    expect(progress.received).toBe(100_000);
    await until('the proxy forgets the connection', 10_000, () => proxy.connections.size === 0);
  });

  test('applies backpressure, lets another connection pass, and can be lifted', async () => {
    const [proxy, transfer] = await startProxy(direction);
    proxy[direction].limit(1_000);
    const bulk = await transfer(10_000_000);
    await pause(100);
    const before = bulk.received;
    const small = await transfer(10_000);
    await until('the small transfer ends', 10_000, () => small.hasEnded);
    expect(bulk.received - before).toBeLessThan(1_000_000);
    if (process.platform === 'linux') expect(bulk.sent - bulk.received).toBeLessThan(700_000);
    proxy[direction].limit(Infinity);
    await until('the bulk transfer ends', 10_000, () => bulk.hasEnded);
    expect(bulk.received).toBe(10_000_000);
  });
});
