import { connect, type Socket } from 'node:net';
import { ConnectionAcceptor, CONNECTIONS_PER_TICK } from './connection-acceptor';

const dialled: Socket[] = [];

/** Opens `count` connections at once. Each connection sends its own index. */
function dial(port: number, count: number): { closed: Set<number> } {
  const closed = new Set<number>();
  for (let n = 0; n < count; n += 1) {
    const socket = connect(port, '127.0.0.1', () => socket.write(String(n)));
    socket.on('error', () => undefined);
    socket.on('close', () => closed.add(n));
    dialled.push(socket);
  }
  return { closed };
}

async function until(done: () => boolean): Promise<void> {
  while (!done()) await new Promise((resolve) => setTimeout(resolve, 5));
}

afterEach(() => {
  for (const socket of dialled.splice(0)) socket.destroy();
});

test('sets up a burst of connections in batches without losing early data', async () => {
  const CROWD = 300;
  const received = new Set<string>();
  let inTurn = 0;
  let peak = 0;
  const acceptor = new ConnectionAcceptor({ connectionsMax: 1_000, tls: null }, (socket) => {
    inTurn += 1;
    peak = Math.max(peak, inTurn);
    if (inTurn === 1) process.nextTick(() => (inTurn = 0));
    socket.on('data', (bytes) => received.add(bytes.toString()));
  });
  dial(await acceptor.listen('127.0.0.1', 0), CROWD);
  await until(() => received.size === CROWD);
  expect(peak).toBeLessThanOrEqual(CONNECTIONS_PER_TICK);
  const closed = new Promise<void>((resolve) => acceptor.close(resolve));
  for (const socket of dialled) socket.destroy();
  await closed;
});

test('closes connections above the limit, and accepts new ones after others close', async () => {
  let forwardedCount = 0;
  const refused = jest.fn();
  const acceptor = new ConnectionAcceptor({ connectionsMax: 2, tls: null, refused }, () => {
    forwardedCount += 1;
  });
  const port = await acceptor.listen('127.0.0.1', 0);
  const { closed } = dial(port, 5);
  await until(() => closed.size === 3);
  expect(refused.mock.calls).toEqual(Array(3).fill(['too_many']));
  expect(forwardedCount).toBeLessThanOrEqual(2);
  for (const socket of dialled) socket.destroy();
  await until(() => closed.size === 5);
  // The server notices the closed connection asynchronously, so keep connecting until it accepts a new one.
  for (let before = forwardedCount; forwardedCount === before; await new Promise((resolve) => setTimeout(resolve, 10))) dial(port, 1);
  const done = new Promise<void>((resolve) => acceptor.close(resolve));
  for (const socket of dialled) socket.destroy();
  await done;
});

test('a listen error names the address', async () => {
  const one = new ConnectionAcceptor({ connectionsMax: 2, tls: null }, () => undefined);
  const port = await one.listen('127.0.0.1', 0);
  const other = new ConnectionAcceptor({ connectionsMax: 2, tls: null }, () => undefined);
  await expect(other.listen('127.0.0.1', port)).rejects.toThrow(`cannot listen on 127.0.0.1:${port}`);
  await new Promise<void>((resolve) => one.close(resolve));
});
