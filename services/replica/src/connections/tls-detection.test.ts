import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { listenerOptions } from '../configuration/tls';
import { TestAuthority } from '../testing/certificates.testkit';
import { callerOf } from './caller-identity';
import { ConnectionAcceptor } from './connection-acceptor';

const authority = new TestAuthority('CN=Clients');
const observed: string[] = [];
let acceptor: ConnectionAcceptor;
let port: number;

/** Starts a server that responds to the first bytes with those bytes and the caller's identities. */
async function listen(handshakeTimeout: number): Promise<void> {
  const tls = { ...listenerOptions(authority.issue('CN=server', authority.cert), 'required'), handshakeTimeout };
  const plaintextObserver = { opened: (address: string) => void observed.push(address), closed: () => undefined };
  acceptor = new ConnectionAcceptor({ connectionsMax: 10, tls, allowsPlaintext: true, plaintextObserver }, (socket) => {
    socket.once('data', (bytes: Buffer) => socket.end([bytes.toString(), ...callerOf(socket).identities].join(' ')));
  });
  port = await acceptor.listen('127.0.0.1', 0);
}

const close = (): Promise<void> => new Promise((resolve) => acceptor.close(resolve));

beforeEach(() => listen(3_600_000));
beforeEach(() => void observed.splice(0));
afterEach(close);

function responseOf(socket: Socket): Promise<string> {
  let response = '';
  socket.on('data', (bytes: Buffer) => (response += bytes.toString())).on('error', () => undefined);
  return new Promise((resolve) => socket.once('close', () => resolve(response)));
}

describe('a port that accepts plaintext and TLS', () => {
  test('gives a plaintext client no certificate identity, and keeps bytes that arrive together with the end of the stream', async () => {
    expect(await responseOf(connect(port, '127.0.0.1').end('ruok'))).toBe('ruok ip:127.0.0.1');
    expect(observed).toEqual(['127.0.0.1']);
  });

  test.each([
    ['authenticates a TLS client', authority.issue('CN=alice'), /^hello ip:127.0.0.1 x509:CN=alice key:\w{64}$/],
    ['still requires a certificate from a TLS client', {}, /^$/],
  ])('%s', async (_name, certificate, expected) => {
    const socket = connectTls({ port, host: '127.0.0.1', ...certificate, ca: authority.cert });
    socket.write('hello');
    expect(await responseOf(socket)).toMatch(expected);
    expect(observed).toEqual([]);
  });

  test('closes a connection that sends nothing, and does not count it as plaintext', async () => {
    await close();
    await listen(100);
    await once(connect(port, '127.0.0.1').resume(), 'close');
    expect(observed).toEqual([]);
  });
});
