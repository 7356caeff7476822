import { SeededRandom } from '@grove/test-kit';
import type { MigrationError } from './migration-error';
import { FakeEnsemble } from './testing/fake-ensemble';
import type { FakeLeader, FakeRequest, FakeTransaction } from './testing/fake-leader';
import type { FakeServer } from './testing/fake-server';
import { AppliedCopy, refusalOf } from './testing/copy.testkit';
import { randomRequest } from './testing/random-requests';
import { ZooKeeperState } from './zookeeper-state';
import { zxidOf } from './zxid';

const create = (path: string): FakeRequest => ({ type: 'create', path });

interface Followed {
  readonly zk: FakeEnsemble;
  readonly servers: readonly [FakeServer, FakeServer, FakeServer];
  readonly state: ZooKeeperState;
  readonly copy: AppliedCopy;
}

async function follow(isOld = false): Promise<Followed> {
  const zk = new FakeEnsemble({ isOld });
  zk.write([create('/first')]);
  const state = await ZooKeeperState.load(zk.servers);
  return { zk, servers: zk.servers as Followed['servers'], state, copy: new AppliedCopy(state) };
}

test('a poll returns only net changes', async () => {
  const { zk, state } = await follow();
  zk.write([
    { type: 'createSession', id: 5n, timeoutMs: 4_000 },
    { type: 'create', path: '/first/e', owner: 5n },
    { type: 'closeSession', id: 5n },
  ]);
  expect(await state.poll()).toEqual([{ znode: zk.leader.znodes.get('/first') }]);
  expect(await state.poll()).toEqual([]);
});

test('a poll reads an amount that depends on the new transactions, not on the log or its padding', async () => {
  const { zk, servers, state } = await follow();
  for (const server of servers) server.paddingBytes = 1_000_000;
  zk.write(Array.from({ length: 200 }, (_, index) => ({ type: 'create', path: `/n${index}`, data: Buffer.alloc(10_000) })));
  await state.poll();
  for (const server of servers) Object.assign(server, { calls: 0, bytesRead: 0 });
  zk.write([create('/last')]);
  expect(await state.finalRead()).toHaveLength(2);
  expect(servers.map(({ calls }) => calls)).toEqual([6, 5, 5]);
  for (const { bytesRead } of servers) expect(bytesRead).toBeLessThan(200_000);
});

test('the final read takes back a tail that only an unreachable server has', async () => {
  const { zk, servers, state, copy } = await follow();
  const committed = zk.leader.fork();
  zk.write([{ type: 'delete', path: '/first' }, create('/tail')], [servers[0]]);
  copy.apply(await state.poll());
  servers[0].failure = new Error('host is down');
  expect(await state.poll()).toEqual([]);
  expect(state.servers[0]).toMatchObject({ chosen: true, failure: 'host is down' });
  copy.apply(await state.finalRead());
  copy.expectEqualTo(committed);
  expect(state.zxidBound).toBe(zk.leader.zxid);
});

test('a later epoch wins over a longer log, and the bound covers an epoch that was only accepted', async () => {
  const { zk, servers, state, copy } = await follow();
  const committed = zk.leader.fork();
  zk.write([create('/tail')], [servers[0]]);
  copy.apply(await state.poll());
  zk.leader = committed;
  zk.elect([servers[1], servers[2]]);
  servers[2].setEpoch(2, 7);
  copy.apply(await state.finalRead());
  copy.expectEqualTo(committed);
  expect(state.zxidBound).toBe(zxidOf(7, 0));
});

test('a tail that was overwritten by records of the same length is noticed', async () => {
  const { zk, servers, state, copy } = await follow();
  zk.write([create('/old')]);
  copy.apply(await state.poll());
  const name = 'log.100000001';
  const other = new FakeEnsemble();
  other.write([create('/first')]);
  other.elect();
  other.write([create('/new')]);
  for (const server of servers) server.files.set(name, other.servers[0]?.files.get(name) ?? Buffer.alloc(0));
  copy.apply(await state.poll());
  copy.expectEqualTo(other.leader);
});

test.each<[string, (followed: Followed) => void]>([
  [
    'the logs have been purged',
    ({ zk, servers }): void => {
      zk.write([create('/a')]);
      zk.snapshot();
      zk.write([create('/b')]);
      for (const server of servers) server.files.delete('log.100000001');
    },
  ],
  [
    'every server has received a snapshot that begins an epoch',
    ({ zk }): void => {
      zk.write([{ type: 'createSession', id: 5n, timeoutMs: 4_000 }], []);
      zk.elect();
      zk.snapshot();
      zk.write([create('/b')]);
    },
  ],
  [
    'the ensemble has been replaced',
    ({ servers }): void => {
      const other = new FakeEnsemble({ timeMs: 5 });
      other.write([create('/first')]);
      for (const server of servers) server.files.set('log.100000001', other.servers[0]?.files.get('log.100000001') ?? Buffer.alloc(0));
    },
  ],
])('a poll asks for a reload if %s', async (_, change) => {
  const followed = await follow();
  change(followed);
  expect(await refusalOf(followed.state.poll())).toMatchObject({ code: 'reload' });
});

test('a rollback into the snapshot asks for a reload', async () => {
  const { zk, servers } = await follow();
  zk.write([create('/tail')], [servers[0]]);
  zk.snapshot('', [servers[0]]);
  const state = await ZooKeeperState.load(servers);
  servers[0].failure = new Error('host is down');
  expect(await refusalOf(state.finalRead())).toMatchObject({ code: 'reload' });
});

test('no change is lost when a poll fails', async () => {
  const { zk, servers, state, copy } = await follow();
  zk.write([create('/a')]);
  servers[0].files.delete('myid');
  servers[1].failure = new Error('host is down');
  expect(await refusalOf(state.finalRead())).toMatchObject({ code: 'unproven' });
  for (const server of servers) server.failure = new Error('host is down');
  await expect(state.poll()).rejects.toThrow('host is down');
  servers[2].failure = null;
  copy.apply(await state.poll());
  copy.expectEqualTo(zk.leader);
});

test('a write or an election after the final read is reported', async () => {
  const { zk, servers, state } = await follow();
  await state.finalRead();
  expect(await state.changedSinceFinalRead()).toEqual([]);
  zk.write([create('/late')], [servers[1]]);
  servers[2].setEpoch(1, 2);
  expect(await state.changedSinceFinalRead()).toEqual(['zk2', 'zk3']);
  expect(state.znode('/late')).toBeNull();
});

test.each([false, true])(
  'polls follow elections, truncations and snapshot transfers (3.5: %s)',
  async (isOld) => {
    let reloads = 0;
    for (let seed = 1; seed <= 30; seed += 1) {
      const random = new SeededRandom(seed);
      const followed = await follow(isOld);
      const { zk, servers } = followed;
      let { state, copy } = followed;
      const read = async (method: 'poll' | 'finalRead'): Promise<void> => {
        const changes = await state[method]().catch(async (error: unknown) => {
          expect((error as MigrationError).code).toBe('reload');
          reloads += 1;
          state = await ZooKeeperState.load(servers);
          copy = new AppliedCopy(state);
          return state[method]();
        });
        copy.apply(changes);
      };
      const write = async (to: readonly FakeServer[]): Promise<FakeTransaction[]> => {
        const transactions = Array.from({ length: random.below(8) }, () => zk.leader.propose(randomRequest(zk.leader, random)));
        for (const server of to) for (const transaction of transactions) server.append(transaction);
        if (random.chance(0.5)) await read('poll');
        return transactions;
      };
      for (let round = 0; round < 6; round += 1) {
        const deposed = random.pick(servers);
        const quorum = servers.filter((server) => server !== deposed);
        await write(servers);
        if (random.chance(0.3)) zk.snapshot('', [random.pick(servers)]);
        const committed: FakeLeader = zk.leader.fork();
        const { zxid } = committed;
        await write([deposed]);
        zk.leader = committed;
        zk.elect(quorum);
        const missed = await write(quorum);
        if (random.chance(0.5)) deposed.snapshot(zk.leader);
        else {
          deposed.truncate(zxid);
          for (const transaction of missed) deposed.append(transaction);
        }
        deposed.setEpoch(round + 2);
        await write(servers);
        if (random.chance(0.5)) continue;
        await read('finalRead');
        copy.expectEqualTo(zk.leader);
      }
    }
    // A reload is needed only if every log has a gap since the previous poll.
    expect(reloads).toBeLessThan(5);
  },
  60_000,
);
