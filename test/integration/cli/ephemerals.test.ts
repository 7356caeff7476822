import { connect, type GroveClient } from '@grove/typescript';
import { ClientNetwork } from '../../clients/conformance/client-network';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';

jest.setTimeout(60_000);

let cluster: GroveCluster;
let client: GroveClient;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'ephemerals', replicas: 1 });
  client = await connect({ endpoints: cluster.endpoints() });
});

afterAll(async () => {
  await client.close();
  await cluster.close();
});

async function bytesToList(root: string, znodes: number): Promise<number> {
  const create = { type: 'create', path: `${root}/n-`, data: '', sequential: true, parents: true } as const;
  for (let made = 0; made < znodes; made += 500) await client.multi(new Array<typeof create>(500).fill(create));
  await client.create(`${root}/mine`, '', { ephemeral: true });
  const network = await ClientNetwork.start(cluster.endpoints());
  try {
    expect(await grove(network.endpoints, 'ephemerals', root)).toMatchObject({ code: 0, out: `${client.sessionId}  ${root}/mine\n` });
    return network.receivedBytes;
  } finally {
    network.close();
  }
}

test('the cost of grove ephemerals does not grow with the number of other znodes', async () => {
  const few = await bytesToList('/few', 1_000);
  expect(await bytesToList('/many', 10_000)).toBeLessThan(2.5 * few);
});

test('grove ephemerals fails if its root is missing, and neither it nor rm passes over an unreadable znode', async () => {
  const failure = (text: string): object => ({ out: '', err: expect.stringContaining(text) as unknown });
  expect(await grove(cluster.endpoints(), 'ephemerals', '/missing')).toMatchObject(failure('NONODE'));
  await client.create('/locked', '');
  const acl = [{ rights: 30, identity: { scheme: 'world', id: 'anyone' } }];
  const { path } = await client.create('/locked/lock-', '', { ephemeral: true, sequential: true, acl });
  await client.create('/locked/visible', '', { ephemeral: true });
  const partial = { ...failure('NOAUTH: the list is incomplete'), code: 1, out: `${client.sessionId}  /locked/visible\n` };
  expect(await grove(cluster.endpoints(), 'ephemerals', '/locked')).toMatchObject(partial);
  expect(await grove(cluster.endpoints(), 'rm', path)).toMatchObject(failure('may be a live lock node'));
  expect(await grove(cluster.endpoints(), 'rm', '-r', '/locked')).toMatchObject(failure('contains a live lock node'));
});
