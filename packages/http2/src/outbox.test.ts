import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { Outbox } from './outbox';

test('writes arrive unchanged, whether the kernel accepts them immediately or they are buffered', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const reader = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = (await once(server, 'connection')) as [Socket];
  const outbox = new Outbox(socket);
  const sent: Buffer[] = [];
  while (socket.writableLength < 100_000) {
    for (const piece of [Buffer.alloc(14, sent.length), Buffer.alloc(10_000, sent.length + 1)]) {
      sent.push(piece);
      outbox.push(piece);
    }
    outbox.flush();
  }
  socket.end();
  const received = (await reader.toArray()) as Buffer[];
  server.close();
  expect(Buffer.concat(received).equals(Buffer.concat(sent))).toBe(true);
});
