import { connect as connectHttp2, type ClientHttp2Session } from 'node:http2';
import { connect } from 'node:net';
import { Client, credentials } from '@grpc/grpc-js';
import { FaultProxy } from '../cluster/fault-proxy';

/** How long to wait before closing the socket. A server may ignore invalid input, so a timeout is not a finding. */
const RESPONSE_TIMEOUT_MS = 250;
const identity = (bytes: Buffer): Buffer => bytes;

/** Sends raw bytes, then waits for the server to close the connection or for the timeout. */
export function sendRaw(address: string, bytes: Uint8Array, timeoutMs = RESPONSE_TIMEOUT_MS): Promise<void> {
  const [host = '', port] = address.split(':');
  return new Promise((resolve) => {
    const socket = connect(Number(port), host, () => socket.write(bytes));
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
  const proxy = await FaultProxy.start(address, { onConnection: ({ client }) => client.on('data', (piece: Buffer) => pieces.push(piece)) });
  await sendMessages(proxy.endpoint, method, messages);
  await proxy.close();
  return new Uint8Array(Buffer.concat(pieces));
}
