import { connect as connectHttp2, type ClientHttp2Session } from 'node:http2';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { Client, credentials } from '@grpc/grpc-js';

/** How long to wait before closing the socket. A server may ignore invalid input, so a timeout is not a finding. */
const RESPONSE_TIMEOUT_MS = 250;
const identity = (bytes: Buffer): Buffer => bytes;

/** Sends raw bytes, then waits for the server to close the connection or for the timeout. */
export function sendRaw(address: string, bytes: Uint8Array, timeoutMs = RESPONSE_TIMEOUT_MS): Promise<void> {
  const { host, port } = partsOf(address);
  return new Promise((resolve) => {
    const socket = connect({ host, port }, () => socket.write(bytes));
    const timer = setTimeout(() => socket.destroy(), timeoutMs);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      clearTimeout(timer);
      resolve();
    });
    socket.resume();
  });
}

/** Sends an arbitrary gRPC request body over a valid HTTP/2 connection. The body includes the five-byte message prefixes. */
export function sendBody(address: string, method: string, pieces: readonly Uint8Array[]): Promise<void> {
  return new Promise((resolve) => {
    let session: ClientHttp2Session | null = connectHttp2(`http://${address}`);
    const finish = (): void => {
      clearTimeout(timer);
      session?.destroy();
      session = null;
      resolve();
    };
    const timer = setTimeout(finish, RESPONSE_TIMEOUT_MS);
    session.on('error', finish);
    session.on('close', finish);
    const stream = session.request({ ':method': 'POST', ':path': method, 'content-type': 'application/grpc', te: 'trailers' });
    stream.on('error', finish);
    stream.on('end', finish);
    stream.resume();
    for (const piece of pieces) stream.write(piece);
    stream.end();
  });
}

/** Sends correctly framed messages on one call, then waits for the call to end or for the timeout. */
export function sendMessages(address: string, method: string, messages: readonly Uint8Array[]): Promise<void> {
  return new Promise((resolve) => {
    const client = new Client(address, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
    const stream = client.makeBidiStreamRequest<Buffer, Buffer>(method, identity, identity);
    const finish = (): void => {
      clearTimeout(timer);
      stream.cancel();
      client.close();
      resolve();
    };
    const timer = setTimeout(finish, RESPONSE_TIMEOUT_MS);
    stream.on('data', () => undefined);
    stream.on('error', finish);
    stream.on('end', finish);
    for (const message of messages) stream.write(Buffer.from(message));
    stream.end();
  });
}

/** Records the bytes that a valid client sends on a new connection, for use as a base input. */
export async function recordedConnection(address: string, method: string, messages: readonly Uint8Array[]): Promise<Uint8Array> {
  const pieces: Buffer[] = [];
  const { host, port } = partsOf(address);
  const sockets = new Set<Socket>();
  const relay: Server = createServer((client) => {
    const server = connect({ host, port });
    for (const socket of [client, server]) {
      sockets.add(socket);
      socket.on('error', () => undefined);
    }
    client.on('data', (piece: Buffer) => pieces.push(piece));
    client.pipe(server);
    server.pipe(client);
  });
  await new Promise<void>((resolve) => relay.listen(0, '127.0.0.1', resolve));
  const own = relay.address();
  if (own === null || typeof own === 'string') throw new Error('the relay has no port');
  await sendMessages(`127.0.0.1:${own.port}`, method, messages);
  for (const socket of sockets) socket.destroy();
  relay.close();
  return new Uint8Array(Buffer.concat(pieces));
}

function partsOf(address: string): { readonly host: string; readonly port: number } {
  const [host = '', port = ''] = address.split(':');
  return { host, port: Number(port) };
}
