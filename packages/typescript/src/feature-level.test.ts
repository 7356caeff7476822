import { SUPERUSER, TestServer } from '@grove/replica/testing/test-server.testkit';
import { changeMembers, connect, listMembers, status, writeOnce } from './index';

const NO_CHANGE = { version: null, joining: [], leaving: [], members: null };
const asSuperuser = { auth: [{ scheme: 'digest', credential: SUPERUSER }] };
// The client remembers the cluster IDs whose level is sufficient, so the old cluster has its own seed.
const startOldCluster = (): Promise<TestServer> => TestServer.start({ seed: 7, engine: { featureLevel: 7, featureLevelMin: 7 } });

test.each<[string, (endpoints: string[]) => Promise<unknown>]>([
  ['connect', (endpoints) => connect({ endpoints })],
  ['writeOnce', (endpoints) => writeOnce(endpoints, { type: 'delete', path: '/a', version: null, expectedMzxid: 1 })],
  ['changeMembers', (endpoints) => changeMembers(endpoints, { ...NO_CHANGE, promoting: [3] })],
])('%s refuses a cluster below feature level 8', async (_, call) => {
  await using server = await startOldCluster();
  await expect(call([server.endpoint])).rejects.toThrow(/^UNIMPLEMENTED: .*feature level 7.*0\.6\.0 or later.*grove member raise/);
  expect([...server.requests('ChangeMembers'), ...server.requests('Delete')]).toEqual([]);
});

test('an operator can inspect and raise a cluster below feature level 8', async () => {
  await using server = await startOldCluster();
  server.on.ChangeMembers = ({ featureLevel }) => [{ featureLevel }];
  await expect(status(server.endpoint)).resolves.toMatchObject({ replica: 1 });
  await expect(listMembers([server.endpoint])).resolves.toMatchObject({ featureLevel: 7 });
  await expect(changeMembers([server.endpoint], { ...NO_CHANGE, featureLevel: 8 })).resolves.toMatchObject({ featureLevel: 8 });
});

test('a replica that has not applied its log yet is not mistaken for an old cluster', async () => {
  await using server = await TestServer.start();
  server.on.GetServerInfo = () => [{ featureLevel: 4 }];
  await using client = await connect({ endpoints: [server.endpoint] });
  expect(client.state).toBe('CONNECTED');
});

test('a new cluster that has not committed its first level yet is not mistaken for an old cluster', async () => {
  await using server = await TestServer.start();
  server.on.ListMembers = () => [{ featureLevel: 0 }];
  setTimeout(() => delete server.on.ListMembers, 500);
  await changeMembers([server.endpoint], { ...NO_CHANGE, promoting: [1] }, asSuperuser);
  expect(server.requests('ChangeMembers')).toHaveLength(1);
});
