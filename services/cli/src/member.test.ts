import { ErrorCode } from '@grove/typescript';
import { eventLoopTime } from '@grove/test-kit';
import { membershipChangeIn, type Membership } from '@grove/wire';
import { SUPERUSER, TestServer, stoppedEndpoint } from '@grove/replica/testing/test-server.testkit';
import { newCliFixture, type CliFixture, type RunResult, type RunOptions } from './run-grove.testkit';

jest.useFakeTimers(eventLoopTime);

let fixture: CliFixture;
const member = ['--auth', `digest:${SUPERUSER}`, 'member'];
const grove = (...args: string[]): Promise<RunResult> => fixture.run([...member, ...args]);
const changes = () => fixture.server.requests('ChangeMembers').map(membershipChangeIn);
const membership = async (): Promise<Membership> => JSON.parse((await grove('list', '--json')).out) as Membership;

beforeEach(async () => {
  fixture = await newCliFixture({ replicas: 3 });
});
afterEach(() => fixture.stop());

const head = 'REPLICA  ROLE   PEERS    CLIENTS\n';

test('list prints the members and the membership version', async () => {
  const rows = [1, 2, 3].map((n) => `${n}        voter  r${n}:7420  r${n}:7410\n`).join('');
  const { version, featureLevel, members } = await membership();
  expect(members).toMatchObject([{ replica: 1 }, {}, {}]);
  expect(await grove('list')).toEqual({ code: 0, out: head + rows, err: `version ${version}\nfeature level ${featureLevel}\n` });
});

test('member add, move and remove are conditional on the current membership version', async () => {
  const versions = [];
  for (const line of ['add 4=h4:7420 5=[::1]:7421/c5:9000', 'move 4=n4:7420', 'remove 4 5']) {
    versions.push((await membership()).version);
    const { code, out } = await grove(...line.split(' '));
    expect([code, /^4 +awaited +.4:7420/m.test(out)]).toEqual([0, !line.startsWith('remove')]);
  }
  const four = { replica: 4, peerAddress: 'h4:7420', clientAddress: 'h4:7410' };
  expect(changes()).toMatchObject([
    {
      version: versions[0],
      joining: [four, { replica: 5, peerAddress: '[::1]:7421', clientAddress: 'c5:9000' }],
      leaving: [],
      members: null,
    },
    { version: versions[1], joining: [{ replica: 4, peerAddress: 'n4:7420', clientAddress: 'n4:7410' }] },
    { version: versions[2], leaving: [4, 5] },
  ]);
});

test('member move does not reset a client address that it does not name', async () => {
  await grove('add', '4=h4:7420/public:9000');
  expect(await grove('move', '4=h4:7421')).toMatchObject({ code: 2, err: expect.stringContaining('public:9000') as string });
  expect((await grove('move', '4=h4:7421/public:9000')).code).toBe(0);
  expect(changes()).toHaveLength(2);
});

test('adds and promotes observers, demotes voters, and replaces voters', async () => {
  const four = { replica: 4, peerAddress: 'h4:7420', clientAddress: 'h4:7410' };
  fixture.server.on.ChangeMembers = () => [{}];
  await grove('add', '4=h4:7420', '--observer');
  await grove('add', '4=h4:7420', '--replace', '1', '2');
  await grove('promote', '3');
  await grove('demote', '3');
  expect(changes()).toMatchObject([
    { joining: [], observing: [four] },
    { joining: [four], replacing: [1, 2] },
    { joining: [], promoting: [3] },
    { joining: [], observing: [{ replica: 3, peerAddress: 'r3:7420', clientAddress: 'r3:7410' }] },
  ]);
  expect((await grove('add', '5=h5:7420', '--observer', '--replace', '1')).code).toBe(2);
  fixture.server.on.ListMembers = () => [{ featureLevel: 1 }];
  expect((await grove('promote', '3')).err).toContain('grove member raise');
  expect(changes()).toHaveLength(4);
});

test('at a terminal, member add waits until the replica has caught up, and Ctrl-C stops the wait without undoing the change', async () => {
  const add = (replica: number, options: RunOptions): Promise<RunResult> =>
    fixture.run([...member, 'add', `${replica}=r${replica}:7420`], { person: 'plain', ...options });
  const adding = add(4, {});
  while (changes().length < 2) await new Promise((resolve) => setTimeout(resolve, 5));
  fixture.server.cluster.add().start();
  expect(await adding).toMatchObject({ code: 0, err: expect.stringMatching(/\nreplica 4 is caught up\n$/) as string });
  expect(changes()[1]).toMatchObject({ dryRun: true, joining: [], leaving: [] });
  const interrupted = await add(5, { interrupted: Promise.resolve() });
  expect(interrupted).toMatchObject({ code: 0, err: expect.stringContaining('continue to join in the background') as string });
});

test('a dry run prints the outcome and the lag, and exits with 1 if the change would be rejected', async () => {
  const states = [1, 2, 3].map((replica) => ({ replica, heard: replica !== 3, behind: replica === 3 ? 40 : 0 }));
  const before = await membership();
  fixture.server.on.ChangeMembers = () => [{ ...before, dryRun: { members: states } }];
  expect(await grove('move', '3=n3:7420', '--dry-run')).toEqual({
    code: 0,
    out: [
      'REPLICA  ROLE   PEERS    CLIENTS  REACHABLE  LAG\n',
      '1        voter  r1:7420  r1:7410  yes        0\n',
      '2        voter  r2:7420  r2:7410  yes        0\n',
      '3        voter  r3:7420  r3:7410  no         40\n',
    ].join(''),
    err: 'the change would be accepted: 3 voters, a quorum of 2, and 2 voters up\nWARNING: the cluster could not tolerate another failure\nnothing was changed (--dry-run)\n',
  });
  const dryRun = { code: ErrorCode.NEWCONFIGNOQUORUM, message: 'only 1 is heard', members: states };
  fixture.server.on.ChangeMembers = () => [{ ...before, dryRun }];
  expect(await grove('remove', '1', '--dry-run')).toMatchObject({
    code: 1,
    err: 'the change would be rejected: NEWCONFIGNOQUORUM: only 1 is heard\nnothing was changed (--dry-run)\n',
  });
  expect(changes()).toMatchObject([{ dryRun: true }, { dryRun: true }]);
});

test('member raise requests the given feature level, or by default the minimum level and then the highest', async () => {
  // No member reports the level that it supports.
  const current = { featureLevel: 2 };
  fixture.server.on.ListMembers = () => [current];
  fixture.server.on.ChangeMembers = ({ featureLevel = 0 }) => [
    Object.assign(current, { featureLevel: Math.max(featureLevel, current.featureLevel) }),
  ];
  expect((await grove('raise', '3')).err).toContain('feature level 3\n');
  await grove('raise');
  await grove('raise');
  expect(changes().map((change) => change?.featureLevel)).toEqual([3, 8, -1]);
});

test('retries after a concurrent change or an outdated version, and reports other errors', async () => {
  const codes: number[] = [ErrorCode.RECONFIGINPROGRESS, ErrorCode.BADVERSION];
  fixture.server.on.ChangeMembers = () => (codes.length > 0 ? codes.splice(0, 1) : undefined);
  expect((await grove('remove', '3')).code).toBe(0);
  expect(changes()).toHaveLength(3);
  expect(await grove('remove', '2', '--version', '999')).toMatchObject({ code: 1, err: expect.stringContaining('BADVERSION') as string });
  codes.push(ErrorCode.NEWCONFIGNOQUORUM);
  expect(await grove('remove', '2')).toMatchObject({ code: 1, err: expect.stringContaining('NEWCONFIGNOQUORUM') as string });
  expect(changes()).toHaveLength(5);
});

test('fails over if a replica is unreachable', async () => {
  const endpoints = `${await stoppedEndpoint()},${fixture.endpoint}`;
  expect((await fixture.run(['--timeout', '5', 'member', 'list'], { endpoints })).code).toBe(0);
});

test.each([
  ['returns CONNECTIONLOSS', ErrorCode.CONNECTIONLOSS],
  ['returns OPERATIONTIMEOUT', ErrorCode.OPERATIONTIMEOUT],
  ['does not respond', 'stall'],
] as const)('fails over for both listing and changing members if the first replica %s', async (_description, reply) => {
  await using silent = await TestServer.start({ replicas: 3 });
  silent.on.ListMembers = () => [reply];
  const endpoints = `${silent.endpoint},${fixture.endpoint}`;
  for (const words of [['list'], ['remove', '3']])
    expect((await fixture.run(['--timeout', '2', ...member, ...words], { endpoints })).code).toBe(0);
  expect(changes()).toHaveLength(1);
  expect(silent.requests('ChangeMembers')).toEqual([]);
});

test.each([['add', '4'], ['add', '10=h:7420'], ['add', '3=r3:7420'], ['move', '4=h4:7420'], ['remove', 'h4'], ['add'], ['raise', 'up']])(
  'member %s %s is a usage error and changes nothing',
  async (...args) => {
    expect((await grove(...args.filter((arg): arg is string => arg !== undefined))).code).toBe(2);
    expect(changes()).toEqual([]);
  },
);

test.each([
  ['add 4=h4:7420', 0, /replica 4 has not joined yet; start it.*voter automatically/],
  ['move 3=n3:7420', 0, /start replica 3 at n3:7420/],
  ['promote 3', 0, /nothing was changed/],
  ['remove 3', 0, /replica 3 is no longer a member; stop it/],
  ['raise 8', 0, /nothing was changed: the feature level is already \d+/],
  ['add 4=::1:7420', 2, /in brackets/],
])('member %s exits with %d and names the next step', async (line, code, note) => {
  expect(await grove(...line.split(' '), '--hints')).toMatchObject({ code, err: expect.stringMatching(note) as string });
});

test('promoting a replica that has not joined says to start it', async () => {
  await grove('add', '4=h4:7420');
  expect((await grove('promote', '4', '--hints')).err).toContain('nothing was changed: replica 4 has not joined yet; start it');
});
