import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { urlToHttpOptions } from 'node:url';
import { httpGet } from '../connections/http-get';
import { tunnelOptions } from './https-proxy';

test('a request through a proxy that never responds times out', async () => {
  const server = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const url = new URL(`https://${address}`);
  const tunnel = await tunnelOptions(new URL(`http://${address}`), url, 100);
  await expect(httpGet({ ...urlToHttpOptions(url), ...tunnel }, 100, 1_000)).rejects.toThrow();
  await once(server.close(), 'close');
});
