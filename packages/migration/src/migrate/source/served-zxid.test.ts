import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { servesZooKeeper } from './served-zxid';

test.each([
  ['Zookeeper version: 3.4.14-4c25d480e66aadd371de8bd2fd8da255ac140bcf, built on 03/06/2019 16:18 GMT\nMode: standalone\n', true],
  ['Zookeeper version: 3.9.5-grove-0.4.0, built on 2026-12-31 00:00 UTC\nMode: standalone\n', false],
  ['This ZooKeeper instance is not currently serving requests\n', false],
  ['', false],
])('the reply %j to srvr shows that ZooKeeper serves: %s', async (reply, expected) => {
  const server = createServer((socket) => socket.once('data', () => socket.end(reply)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const serves = await servesZooKeeper({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  server.close();
  expect(serves).toBe(expected);
});
