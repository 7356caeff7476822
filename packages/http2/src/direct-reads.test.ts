import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { Connection } from './connection';
import { noopEvents } from './open-call';

const BYTES_MAX = 1024 * 1024;
const SIZES = [70_000, 3, BYTES_MAX, 0, 9_000, 400_000, 100];

test.each([
  ['whole frames', {}, false],
  ['small frames of interleaved calls', { frameBytesMax: 50_000, receiveWindowBytes: 200_000 }, false],
  ['growing buffers', { preallocatedBytesMax: 2_048 }, false],
  ['pauses', {}, true],
])('a server reads into the buffers of messages and delivers them intact, with %s', async (_, overrides, pauses) => {
  const options = {
    receiveWindowBytes: 8 * BYTES_MAX,
    messageBytesMax: BYTES_MAX,
    preallocatedBytesMax: BYTES_MAX,
    callsMax: 2,
    keepaliveMs: 60_000,
    keepaliveTimeoutMs: 60_000,
    ...overrides,
  };
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const dialed = connect((server.address() as AddressInfo).port, '127.0.0.1').setNoDelay();
  const [socket] = (await once(server, 'connection')) as [Socket];
  server.close();

  const client = new Connection(dialed, 'client', options, { onCall: () => noopEvents, onClosed: () => undefined });
  const sent = [0, 1].flatMap(() => {
    const call = client.call('/x.Y/Z', 'localhost', 'http', noopEvents);
    const messages = SIZES.map((size) => randomBytes(size));
    for (const message of messages) call.sendMessage(message);
    return messages;
  });

  const received: Buffer[][] = [];
  const readBuffers = new Set<ArrayBufferLike>();
  socket.setNoDelay().on('data', (chunk: Buffer) => readBuffers.add(chunk.buffer));
  await new Promise((onClosed) => {
    const connection: Connection = new Connection(socket, 'server', options, {
      onClosed,
      onCall: () => {
        const messages: Buffer[] = [];
        received.push(messages);
        const onMessage = (message: Buffer): void => {
          messages.push(message);
          if (pauses) setImmediate(connection.hold());
          if (received.flat().length === sent.length) client.destroy();
        };
        return { ...noopEvents, onMessage };
      },
    });
  });

  const messages = received.flat();
  expect(sent.findIndex((message, n) => messages[n]?.equals(message) !== true)).toBe(-1);
  expect(messages.some(({ length, buffer }) => length === BYTES_MAX && readBuffers.has(buffer))).toBe(true);
});
