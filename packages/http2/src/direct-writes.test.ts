import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { writeDirectly } from './direct-writes';
import { Outbox } from './outbox';

let sender: Socket;
let receiver: Socket;

beforeEach(async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  sender = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [accepted] = await Promise.all([once(server, 'connection'), once(sender, 'connect')]);
  receiver = accepted[0] as Socket;
  server.close();
});

afterEach(() => {
  sender.destroy();
  receiver.destroy();
});

test("urgent output and its callbacks stay in order after the kernel's buffer is full", async () => {
  const outbox = new Outbox(sender);
  const pieces: Buffer[] = [];
  const written: number[] = [];
  while (outbox.waitingBytes < 20_000) {
    const number = pieces.length;
    const piece = Buffer.alloc(3_001, number);
    pieces.push(piece);
    outbox.flushUrgently(() => outbox.push(piece, () => written.push(number)));
  }
  expect(written.length > 0).toBe(process.platform !== 'win32');
  sender.end();
  expect(Buffer.concat((await receiver.toArray()) as Buffer[]).equals(Buffer.concat(pieces))).toBe(true);
  expect(written).toEqual([...pieces.keys()]);
});

test.each<[string, () => Socket]>([
  ['a TLS socket', () => new TLSSocket(sender).on('error', () => undefined)],
  ['an ended socket', () => sender.end()],
  ['a destroyed socket', () => sender.destroy()],
])('nothing is written to %s', (_, socket) => {
  expect(writeDirectly(socket(), Buffer.from('secret'))).toBe(0);
});
