import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer, type Server } from 'node:tls';
import type { PeerResolver } from '../configuration/configuration';
import { TestAuthority } from '../testing/certificates.testkit';
import { dialPeer } from './dial-peer';

const authority = new TestAuthority('CN=Replicas');
const tls = authority.issue('CN=grove', authority.cert, {}, ['grove-0.test', 'localhost', '127.0.0.1']);
let server: Server;

beforeAll(async () => {
  server = createServer(tls, (socket) => socket.on('error', () => undefined)).listen(0, '127.0.0.1');
  await once(server, 'listening');
});

afterAll(() => void server.close());

const outdated: PeerResolver['resolve'] = (_host, onOutdated) => new Promise(() => setImmediate(onOutdated));

test.each<[string, string, PeerResolver['resolve'], string]>([
  ["connects to the resolver's address", 'grove-0.test', () => Promise.resolve(['127.0.0.1']), 'connected'],
  ['verifies the name and not the resolved address', 'grove-1.test', () => Promise.resolve(['127.0.0.1']), 'does not match'],
  ['uses DNS if the resolver has no answer', 'localhost', () => Promise.resolve(null), 'connected'],
  ['fails if the host is known to be down', 'localhost', () => Promise.resolve([]), 'has no IP address'],
  ['ends if its address turns out to be outdated', 'localhost', outdated, 'is outdated'],
])('a dial %s', async (_name, host, resolve, expected) => {
  const socket = dialPeer(`${host}:${(server.address() as AddressInfo).port}`, { tls, resolver: { resolve } });
  const outcome = await once(socket, 'secureConnect').then(() => 'connected', String);
  socket.destroy();
  expect(outcome).toContain(expected);
});
