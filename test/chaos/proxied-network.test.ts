import { createServer, connect, type AddressInfo, type Server, type Socket } from 'node:net';
import { pause, until } from '../cluster/until';
import { ProxiedNetwork } from './proxied-network';

const WAIT_MS = 10_000;

/** Two fake replicas: replica 1 connects through the proxy to replica 2, which is an echo server. */
class Pair {
  received = '';
  isClosed = false;

  private constructor(
    readonly network: ProxiedNetwork,
    private readonly echo: Server,
    private readonly port: number,
    private socket: Socket | null = null,
  ) {}

  static async make(): Promise<Pair> {
    const echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
    await new Promise<void>((resolve) => echo.listen(0, '127.0.0.1', resolve));
    const { port } = echo.address() as AddressInfo;
    const network = new ProxiedNetwork();
    await network.start({ ids: [1, 2], peerAddress: (id) => `127.0.0.1:${id === 2 ? port : 1}` });
    const routes = JSON.parse(network.environment(1)['GROVE_TEST_ROUTES'] ?? '{}') as Record<string, number>;
    return new Pair(network, echo, routes[`127.0.0.1:${port}`] ?? 0);
  }

  dial(): void {
    this.socket = connect({ host: '127.0.0.1', port: this.port });
    this.socket.on('error', () => undefined);
    this.socket.on('data', (piece: Buffer) => (this.received += piece.toString()));
    this.socket.on('close', () => (this.isClosed = true));
  }

  send(text: string): void {
    this.socket?.write(text);
  }

  receives(text: string): Promise<boolean> {
    return until(`'${text}' comes back`, WAIT_MS, () => this.received === text);
  }

  async close(): Promise<void> {
    this.socket?.destroy();
    await this.network.close();
    await new Promise((resolve) => this.echo.close(resolve));
  }
}

const pairs: Pair[] = [];

async function newPair(): Promise<Pair> {
  const pair = await Pair.make();
  pairs.push(pair);
  return pair;
}

afterEach(async () => {
  for (const pair of pairs.splice(0)) await pair.close();
});

test.each([
  ['outgoing', [1, 2]],
  ['incoming', [2, 1]],
] as const)('cutting a link (%s) holds data back without closing the connection, and healing delivers it', async (_, [from, to]) => {
  const pair = await newPair();
  pair.dial();
  pair.send('a');
  await pair.receives('a');
  const heal = pair.network.cut([[from, to]]);
  pair.send('b');
  await pause(50);
  expect(pair.received).toBe('a');
  expect(pair.isClosed).toBe(false);
  heal();
  await pair.receives('ab');
});

test('a link that is cut twice stays cut until both cuts are healed', async () => {
  const pair = await newPair();
  pair.dial();
  pair.send('a');
  await pair.receives('a');
  const healFirst = pair.network.cut([[1, 2]]);
  const healSecond = pair.network.cut([[1, 2]]);
  pair.send('b');
  healFirst();
  await pause(50);
  expect(pair.received).toBe('a');
  healSecond();
  await pair.receives('ab');
});

test('no connection is established while one direction is cut', async () => {
  const pair = await newPair();
  expect(() => pair.network.cut([[2, 1]])).toThrow('no replica has connected through the proxies');
  pair.dial();
  pair.send('a');
  await pair.receives('a');
  const heal = pair.network.cut([[2, 1]]);
  pair.dial();
  pair.send('b');
  await pause(50);
  expect(pair.received).toBe('a');
  heal();
  await pair.receives('ab');
});

test.each(['slow', 'slowTo'] as const)('%s delays the data that a replica sends or receives', async (method) => {
  const pair = await newPair();
  pair.dial();
  pair.send('a');
  await pair.receives('a');
  pair.network[method](1, 400);
  const text = 'x'.repeat(10_000);
  const startMs = performance.now();
  pair.send(text);
  await pair.receives(`a${text}`);
  // The payload is 80 kbit, which takes 200 ms at 400 kbit/s, minus the link's burst.
  expect(performance.now() - startMs).toBeGreaterThan(140);
});
