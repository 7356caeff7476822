import { ErrorCode } from '@grove/typescript';
import { eventLoopTime } from '@grove/test-kit';
import { newCliFixture, type CliFixture, type RunResult, type RunOptions } from './run-grove.testkit';

jest.useFakeTimers(eventLoopTime);

let fixture: CliFixture;
const grove = (...args: string[]): Promise<RunResult> => fixture.run(['--auth', 'digest:super:secret', 'member', ...args]);

beforeEach(async () => {
  fixture = await newCliFixture();
});
afterEach(() => fixture.stop());

const head = 'REPLICA  ROLE   PEERS    CLIENTS\n';

test('list prints the members and the membership version', async () => {
  const rows = [1, 2, 3].map((n) => `${n}        voter  h${n}:7420  h${n}:7410\n`).join('');
  expect(await grove('list')).toEqual({ code: 0, out: head + rows, err: 'version 7\nfeature level 8\n' });
  expect(JSON.parse((await fixture.run(['member', 'list', '--output', 'json'])).out)).toMatchObject({
    version: 7,
    members: [{ replica: 1 }, {}, {}],
  });
});

test("member add, move and remove send the current membership version and the caller's credentials", async () => {
  expect((await grove('add', '4=h4:7420', '5=[::1]:7421/c5:9000')).out).toContain('4        awaited  h4:7420');
  expect((await grove('move', '3=n3:7420')).code).toBe(0);
  expect((await grove('remove', '4', '5')).code).toBe(0);
  expect(fixture.server.changes).toEqual([
    {
      version: 7,
      joining: [
        { replica: 4, peerAddress: 'h4:7420', clientAddress: 'h4:7410' },
        { replica: 5, peerAddress: '[::1]:7421', clientAddress: 'c5:9000' },
      ],
      leaving: [],
      members: null,
      users: ['super:secret'],
    },
    expect.objectContaining({ version: 8, joining: [{ replica: 3, peerAddress: 'n3:7420', clientAddress: 'n3:7410' }] }),
    expect.objectContaining({ version: 9, leaving: [4, 5] }),
  ]);
});

test('member move does not reset a client address that it does not name', async () => {
  await grove('add', '4=h4:7420/public:9000');
  expect(await grove('move', '4=h4:7421')).toMatchObject({ code: 2, err: expect.stringContaining('public:9000') as string });
  expect((await grove('move', '4=h4:7421/public:9000')).code).toBe(0);
  expect(fixture.server.changes).toHaveLength(2);
});

test('adds and promotes observers, demotes voters, and replaces voters', async () => {
  const four = { replica: 4, peerAddress: 'h4:7420', clientAddress: 'h4:7410' };
  await grove('add', '4=h4:7420', '--observer');
  await grove('add', '4=h4:7420', '--replace', '1', '2');
  await grove('promote', '3');
  await grove('demote', '3');
  expect(fixture.server.changes).toMatchObject([
    { joining: [], observing: [four] },
    { joining: [four], replacing: [1, 2] },
    { joining: [], promoting: [3] },
    { joining: [], observing: [{ replica: 3, peerAddress: 'h3:7420', clientAddress: 'h3:7410' }] },
  ]);
  expect((await grove('add', '5=h5:7420', '--observer', '--replace', '1')).code).toBe(2);
  fixture.server.membership = { ...fixture.server.membership, featureLevel: 1 };
  expect((await grove('promote', '3')).err).toContain('grove member raise');
  expect(fixture.server.changes).toHaveLength(4);
});

test('at a terminal, member add waits until the replica has caught up, and Ctrl-C stops the wait without undoing the change', async () => {
  const { server } = fixture;
  const add = (replica: number, options: RunOptions): Promise<RunResult> =>
    fixture.run(['member', 'add', `${replica}=h${replica}:7420`], { person: 'plain', ...options });
  const adding = add(4, {});
  while (server.changes.length < 2) await new Promise((resolve) => setTimeout(resolve, 5));
  server.membership = { ...server.membership, members: server.membership.members.map((member) => ({ ...member, voter: true })) };
  expect(await adding).toMatchObject({ code: 0, err: expect.stringMatching(/\nreplica 4 is caught up\n$/) as string });
  expect(server.changes[1]).toMatchObject({ dryRun: true, joining: [], leaving: [] });
  const interrupted = await add(5, { interrupted: Promise.resolve() });
  expect(interrupted).toMatchObject({ code: 0, err: expect.stringContaining('continue to join in the background') as string });
});

test('a dry run prints the outcome and the lag, and exits with 1 if the change would be rejected', async () => {
  const states = [1, 2, 3].map((replica) => ({ replica, heard: replica !== 3, behind: replica === 3 ? 40 : 0 }));
  fixture.server.dryRun = { code: 0, message: '', members: states };
  expect(await grove('move', '3=n3:7420', '--dry-run')).toEqual({
    code: 0,
    out: [
      'REPLICA  ROLE   PEERS    CLIENTS  REACHABLE  LAG\n',
      '1        voter  h1:7420  h1:7410  yes        0\n',
      '2        voter  h2:7420  h2:7410  yes        0\n',
      '3        voter  h3:7420  h3:7410  no         40\n',
    ].join(''),
    err: 'the change would be accepted: 3 voters, a quorum of 2, and 2 voters up\nWARNING: the cluster could not tolerate another failure\nnothing was changed (--dry-run)\n',
  });
  fixture.server.dryRun = { code: ErrorCode.NEWCONFIGNOQUORUM, message: 'only 1 is heard', members: states };
  expect(await grove('remove', '1', '--dry-run')).toMatchObject({
    code: 1,
    err: 'the change would be rejected: NEWCONFIGNOQUORUM: only 1 is heard\nnothing was changed (--dry-run)\n',
  });
  expect(fixture.server.membership.version).toBe(7);
});

test('member raise requests the given feature level, or by default the minimum level and then the highest', async () => {
  expect((await grove('raise', '3')).err).toContain('feature level 3\n');
  // No member reports the level that it supports.
  fixture.server.membership = { ...fixture.server.membership, members: [] };
  await grove('raise');
  await grove('raise');
  expect(fixture.server.changes.map(({ featureLevel }) => featureLevel)).toEqual([3, 8, -1]);
});

test('retries after a concurrent change or an outdated version, and reports other errors', async () => {
  fixture.server.changeCodes.push(ErrorCode.RECONFIGINPROGRESS, ErrorCode.BADVERSION);
  expect((await grove('remove', '3')).code).toBe(0);
  expect(fixture.server.changes).toHaveLength(3);
  fixture.server.changeCodes.push(ErrorCode.BADVERSION);
  expect(await grove('remove', '2', '--version', '7')).toMatchObject({ code: 1, err: expect.stringContaining('BADVERSION') as string });
  fixture.server.changeCodes.push(ErrorCode.NEWCONFIGNOQUORUM);
  expect(await grove('remove', '2')).toMatchObject({ code: 1, err: expect.stringContaining('NEWCONFIGNOQUORUM') as string });
  expect(fixture.server.changes).toHaveLength(5);
});

test('fails over if a replica is unreachable', async () => {
  const endpoints = `127.0.0.1:1,${fixture.endpoint}`;
  expect((await fixture.run(['--timeout', '5', 'member', 'list'], { endpoints })).code).toBe(0);
});

test.each([
  ['returns CONNECTIONLOSS', ErrorCode.CONNECTIONLOSS],
  ['returns OPERATIONTIMEOUT', ErrorCode.OPERATIONTIMEOUT],
  ['does not respond', null],
])(
  'fails over for both listing and changing members if the first replica %s',
  async (_description, code) => {
    const silent = await newCliFixture();
    try {
      silent.server.listCode = code;
      const endpoints = `${silent.endpoint},${fixture.endpoint}`;
      const args = ['--timeout', '2', 'member', 'list'];
      const change = ['--timeout', '2', '--auth', 'digest:super:secret', 'member', 'remove', '3'];
      for (const words of [args, change]) expect((await fixture.run(words, { endpoints })).code).toBe(0);
      expect(fixture.server.changes).toHaveLength(1);
      expect(silent.server.changes).toEqual([]);
    } finally {
      silent.stop();
    }
  },
  15_000,
);

test.each([['add', '4'], ['add', '10=h:7420'], ['add', '3=h3:7420'], ['move', '4=h4:7420'], ['remove', 'h4'], ['add'], ['raise', 'up']])(
  'member %s %s is a usage error and changes nothing',
  async (...args) => {
    expect((await grove(...args.filter((arg): arg is string => arg !== undefined))).code).toBe(2);
    expect(fixture.server.changes).toEqual([]);
  },
);

test.each([
  ['add 4=h4:7420', 0, /replica 4 has not joined yet; start it.*voter automatically/],
  ['move 3=n3:7420', 0, /start replica 3 at n3:7420/],
  ['promote 3', 0, /nothing was changed/],
  ['remove 3', 0, /replica 3 is no longer a member; stop it/],
  ['raise 8', 0, /nothing was changed: the feature level is already 8/],
  ['add 4=::1:7420', 2, /in brackets/],
])('member %s exits with %d and names the next step', async (line, code, note) => {
  expect(await grove(...line.split(' '), '--hints')).toMatchObject({ code, err: expect.stringMatching(note) as string });
});

test('promoting a replica that has not joined says to start it', async () => {
  await grove('add', '4=h4:7420');
  expect((await grove('promote', '4', '--hints')).err).toContain('nothing was changed: replica 4 has not joined yet; start it');
});
