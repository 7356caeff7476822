import { once } from 'node:events';
import { createServer as createProxy } from 'node:http';
import { createServer as createTlsServer, get } from 'node:https';
import { createServer, type AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import { httpGet } from '../connections/http-get';
import { TestAuthority } from '../testing/certificates.testkit';
import { tunnelOptions } from './https-proxy';

test.each([
  ['never responds', ''],
  ['opens a tunnel to a server that never responds', 'HTTP/1.1 200 OK\r\n\r\n'],
])('a request through a proxy that %s times out', async (_, response) => {
  const server = createServer((socket) => socket.on('error', () => undefined).once('data', () => socket.write(response)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const url = new URL(`https://${address}`);
  const tunnel = await tunnelOptions(new URL(`http://${address}`), 100);
  await expect(httpGet({ ...urlToHttpOptions(url), ...tunnel }, 100, 1_000)).rejects.toThrow();
  await once(server.close(), 'close');
});

test('a request gets its tunnel only after the TLS handshake, whose messages Node.js would take for a stray response', async () => {
  const authority = new TestAuthority('CN=issuer CA');
  const issuer = createTlsServer(authority.issue('CN=issuer', authority.cert, {}, ['127.0.0.1']), (_, response) => response.end());
  const proxy = createProxy().on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    issuer.emit('connection', socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const url = new URL(`https://${address}`);
  const request = get(url, { ca: authority.cert, ...(await tunnelOptions(new URL(`http://${address}`), 30_000)) });
  try {
    const [socket] = (await once(request, 'socket')) as [TLSSocket];
    expect(socket.authorized).toBe(true);
    expect(await once(request, 'response')).toMatchObject([{ statusCode: 200 }]);
  } finally {
    request.on('error', () => undefined).destroy();
    proxy.close();
  }
});
