import type { ServerFiles } from '../server-files';
import { FakeEnsemble, type FakeEnsembleOptions } from '../testing/fake-ensemble';
import { FakeServer } from '../testing/fake-server';
import { expectState, refusalOf } from '../testing/copy.testkit';
import { ZooKeeperState, type LoadOptions } from '../zookeeper-state';
import { membershipInConfig, membershipOf } from './membership';

function ensemble(options: FakeEnsembleOptions = {}): FakeEnsemble {
  const zk = new FakeEnsemble(options);
  zk.write([{ type: 'create', path: '/a' }]);
  return zk;
}

function pick(zk: FakeEnsemble, ...ids: number[]): FakeServer[] {
  return ids.flatMap((id) => zk.servers[id - 1] ?? []);
}

async function verdict(servers: readonly ServerFiles[], options: LoadOptions = {}): Promise<string> {
  return (await ZooKeeperState.load(servers, options)).whyUnproven() ?? 'proven';
}

const HIERARCHY = `${FakeEnsemble.configOf([1, 2, 3, 4, 5, 6])}\ngroup.1=1:2:3\ngroup.2=4\ngroup.3=5\ngroup.4=6\nweight.1=3\nweight.6=0`;

test.each<[string, FakeEnsembleOptions, number[], RegExp]>([
  ['a standalone server', { size: 1 }, [1], /^proven/],
  ['a standalone server, twice', { size: 1 }, [1, 1], /standalone server, but 2 servers/],
  ['two of three', {}, [1, 3], /^proven/],
  ['one of three', {}, [2], /servers \(2\) are not a quorum of the voters in \/zookeeper\/config \(1, 2, 3\)/],
  ['one server twice', {}, [2, 2], /zk2 repeats the ID 2/],
  ['two of four', { size: 4 }, [1, 2], /not a quorum/],
  ['a voter and an observer', { size: 4, config: FakeEnsemble.configOf([1, 2, 3], [4]) }, [1, 4], /zk4 is an observer/],
  ['two voters and no observer', { size: 4, config: FakeEnsemble.configOf([1, 2, 3], [4]) }, [1, 2], /^proven/],
  ['a server that is no member', { size: 4, config: FakeEnsemble.configOf([1, 2, 3]) }, [1, 2, 4], /ID 4, which is not among/],
  ['a minority that is a hierarchical quorum', { size: 6, config: HIERARCHY }, [1, 4], /^proven/],
  ['a majority that is no hierarchical quorum', { size: 6, config: HIERARCHY }, [2, 3, 4, 6], /not a quorum/],
  ['an ensemble whose members are unknown', { config: '' }, [1, 2, 3], /does not list the members/],
])('the verdict on %s', async (_, options, ids, expected) => {
  expect(await verdict(pick(ensemble(options), ...ids))).toMatch(expected);
});

test('the servers must also be a quorum of the membership in zoo.cfg, which may be newer than the data', async () => {
  const membership = membershipInConfig(FakeEnsemble.configOf([1, 2, 3, 4, 5]));
  const zk = ensemble({ size: 5, config: FakeEnsemble.configOf([1, 2, 3]) });
  expect(await verdict(pick(zk, 1, 2), { membership })).toMatch(/voters in zoo.cfg/);
  expect(await verdict(pick(zk, 1, 2, 5), { membership })).toBe('proven');
  expect(await verdict(pick(ensemble({ size: 5, config: '' }), 3, 4, 5), { membership })).toBe('proven');
});

describe('after servers were replaced by rolling restarts', () => {
  const configured = (...ids: number[]): LoadOptions => ({ membership: membershipInConfig(FakeEnsemble.configOf(ids)) });
  function replaced(): FakeEnsemble {
    const zk = ensemble({ size: 5, config: FakeEnsemble.configOf([1, 2, 3]) });
    zk.elect(pick(zk, 3, 4, 5));
    zk.write([{ type: 'create', path: '/b' }], pick(zk, 3, 4, 5));
    return zk;
  }

  test('all voters in zoo.cfg supersede the stale /zookeeper/config, even if they then stop in different epochs', async () => {
    const zk = replaced();
    const state = await ZooKeeperState.load(pick(zk, 3, 4, 5), configured(3, 4, 5));
    expect(state.membership?.members.map(({ id }) => id)).toEqual([3, 4, 5]);
    zk.elect(pick(zk, 4, 5));
    zk.write([{ type: 'create', path: '/c' }], pick(zk, 4, 5));
    await state.finalRead();
    expectState(state, zk.leader);
  });

  test.each<[string, number[], LoadOptions]>([
    ['a mere quorum of a configuration that the leader may not have yet', [3, 4, 5], configured(1, 2, 3, 4, 5)],
    ['a configuration that only drops voters', [3], configured(3)],
    ['a standalone configuration', [3], {}],
  ])('%s needs the word of the operator', async (_, ids, options) => {
    const servers = pick(replaced(), ...ids);
    expect(await verdict(servers, options)).toMatch(/voters in \/zookeeper\/config.*--allow removed-servers/);
    expect(await verdict(servers, { ...options, hasRemovedServers: true })).toBe('proven');
  });

  test('an outdated zoo.cfg with the retired servers supersedes nothing', async () => {
    const zk = ensemble({ size: 5, config: FakeEnsemble.configOf([3, 4, 5]) });
    zk.elect(pick(zk, 3, 4, 5));
    zk.write([{ type: 'create', path: '/b' }], pick(zk, 3, 4, 5));
    expect(await verdict(pick(zk, 1, 2, 3), configured(1, 2, 3))).toMatch(/voters in \/zookeeper\/config/);
  });

  test('zoo.cfg does not supersede a reconfiguration, and every zoo.cfg counts', async () => {
    const zk = ensemble({ size: 5 });
    const otherMemberships = [configured(3, 4, 5).membership ?? []].flat();
    expect(await verdict(pick(zk, 1, 2, 3), { ...configured(1, 2, 3), otherMemberships })).toMatch(/voters in zoo.cfg \(3, 4, 5\)/);
    zk.write([{ type: 'reconfig', config: FakeEnsemble.configOf([3, 4, 5]) }]);
    zk.snapshot();
    expect(await verdict(pick(zk, 1, 2, 3), configured(1, 2, 3))).toMatch(/voters in \/zookeeper\/config/);
  });
});

test('a reconfiguration needs a quorum of the old members too, until a later epoch has built on it', async () => {
  const zk = ensemble({ size: 5 });
  zk.write([{ type: 'reconfig', config: FakeEnsemble.configOf([1, 2, 3]) }]);
  expect(await verdict(pick(zk, 1, 2))).toMatch(/before the last reconfiguration/);
  expect(await verdict(pick(zk, 1, 2, 5))).toBe('proven');
  zk.elect();
  zk.write([{ type: 'create', path: '/b' }]);
  expect(await verdict(pick(zk, 1, 2))).toBe('proven');
});

test('a wiped server does not count', async () => {
  const wiped = new FakeServer('wiped');
  wiped.files.set('myid', Buffer.from('\uFEFF2\r\n'));
  expect(await verdict([...pick(ensemble(), 1), wiped])).toMatch(/wiped has no transaction log/);
});

test.each([1, 3])('snapshots without their dataLogDir prove nothing (%i servers)', async (size) => {
  const zk = ensemble({ size });
  for (const { files } of zk.servers) for (const name of files.keys()) if (name.startsWith('log.')) files.delete(name);
  expect(await verdict(zk.servers)).toMatch(/dataLogDir was not given/);
});

test('servers of different ensembles are refused, whether or not their zxids overlap', async () => {
  const [ours, theirs] = [ensemble(), ensemble({ timeMs: 5 })];
  expect(await verdict([...pick(ours, 1, 2), ...pick(theirs, 3)])).toMatch(/different ensembles/);
  const later = new FakeEnsemble({ timeMs: 5 });
  later.elect();
  later.write([{ type: 'create', path: '/b' }]);
  expect(await verdict([...pick(ours, 1, 2), ...pick(later, 3)])).toMatch(/zk1 has no transaction in common/);
});

test('a server with an abandoned tail still counts', async () => {
  const zk = ensemble();
  const committed = zk.leader.fork();
  zk.servers[0]?.rollLog();
  zk.write([{ type: 'create', path: '/tail' }], pick(zk, 1));
  zk.leader = committed;
  zk.elect(pick(zk, 2, 3));
  zk.write([{ type: 'create', path: '/b' }], pick(zk, 2, 3));
  const state = await ZooKeeperState.load(pick(zk, 1, 2));
  expect(await state.finalRead()).toEqual([]);
  expectState(state, zk.leader);
});

test('force accepts too few servers, and skips a damaged one', async () => {
  const zk = ensemble();
  expect(await refusalOf((await ZooKeeperState.load(pick(zk, 1))).finalRead())).toMatchObject({ code: 'unproven' });
  zk.servers[1]?.files.set('currentEpoch', Buffer.from('?'));
  expect(await refusalOf(ZooKeeperState.load(zk.servers))).toMatchObject({ code: 'damaged', file: 'zk2/currentEpoch' });
  expect(await (await ZooKeeperState.load(pick(zk, 1, 2), { force: true })).finalRead()).toEqual([]);
});

test('observers are recognized in every form of a server line, and a malformed line is refused', () => {
  const lines = ['h:1:2', 'observer:1:2:participant;observer:3', 'h:1:2:Observer', '[::1]:1:2:observer;3', 'a:1:2|b:1:2:observer;h:3'];
  const membership = membershipOf([['tickTime', '2000'], ...lines.map((line, id) => [`server.${id}`, line] as const)]);
  expect(membership?.members.map(({ voter }) => voter)).toEqual([true, true, false, false, false]);
  expect(() => membershipOf([['server.one', 'h:1:2']])).toThrow('"one" in place of a number');
});
