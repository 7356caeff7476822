import { changeMembers, connect, listMembers, status, writeOnce } from './index';
import { FakeServer } from './testing/fake-server';

const NO_CHANGE = { version: null, joining: [], leaving: [], members: null };
let server: FakeServer;
let endpoint: string;

beforeEach(async () => {
  server = new FakeServer();
  endpoint = await server.listen();
});

afterEach(() => server.stop());

test.each<[string, () => Promise<unknown>]>([
  ['connect', () => connect({ endpoints: [endpoint] })],
  ['writeOnce', () => writeOnce([endpoint], { type: 'delete', path: '/a', version: null, expectedMzxid: 1 })],
  ['changeMembers', () => changeMembers([endpoint], { ...NO_CHANGE, promoting: [3] })],
])('%s refuses a cluster below feature level 8', async (_, call) => {
  server.membership = { ...server.membership, featureLevel: 7 };
  await expect(call()).rejects.toThrow(/^UNIMPLEMENTED: .*feature level 7.*0\.6\.0 or later.*grove member raise/);
  expect(server.changes).toEqual([]);
});

test('an operator can inspect and raise a cluster below feature level 8', async () => {
  server.membership = { ...server.membership, featureLevel: 7 };
  await expect(status(endpoint)).resolves.toMatchObject({ replica: 1 });
  await expect(listMembers([endpoint])).resolves.toMatchObject({ featureLevel: 7 });
  await expect(changeMembers([endpoint], { ...NO_CHANGE, featureLevel: 8 })).resolves.toMatchObject({ featureLevel: 8 });
});

test('a replica that has not applied its log yet is not mistaken for an old cluster', async () => {
  server.startingLevel = 4;
  const client = await connect({ endpoints: [endpoint] });
  expect(client.state).toBe('CONNECTED');
  await client.close();
});

test('a new cluster that has not committed its first level yet is not mistaken for an old cluster', async () => {
  server.membership = { ...server.membership, featureLevel: 0 };
  setTimeout(() => (server.membership = { ...server.membership, featureLevel: 8 }), 500);
  await changeMembers([endpoint], { ...NO_CHANGE, promoting: [3] });
  expect(server.changes).toHaveLength(1);
});
