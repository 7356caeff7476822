import type { Caller } from '@grove/engine';
import { ErrorCode, errorName, type RelayedMethod, encodeMessage, decodeMessage } from '@grove/wire';
import type { UnaryHandler } from '../grpc/unary-method';
import { CALLS_PER_MEMBER_MAX, Relay, type RelayDeps } from './relay';

const members = [1, 2, 3].map((id) => ({ id, incarnation: `own-${id}`, peerAddress: `h${id}:7420` }));
const caller: Caller = {
  identities: ['ip:192.0.2.1', 'x509:CN=admin', 'super:'],
  address: '192.0.2.1:5',
  authorization: { scheme: 'bearer', credential: Buffer.from('token') },
};

/** Replica 1 relays to replica 2, which records its callers. Replica 3 never responds. */
function newCluster(both: Partial<RelayDeps> = {}, second: Partial<RelayDeps> = {}, isTls = both.hasPeerTls ?? true) {
  const served: Caller[] = [];
  const dialed: string[] = [];
  const handler: UnaryHandler = (_, reply, from) => {
    served.push(from);
    reply.ok(new Uint8Array(0));
  };
  const depsOf = (replica: number): RelayDeps => ({
    replica,
    cluster: 'grove',
    hasClientTls: true,
    hasPeerTls: true,
    routes: new Map(['Status', 'Examine', 'TransferLeadership'].map((name) => [name, { handle: handler }])),
    incarnation: () => `own-${replica}`,
    members: () => members,
    callPeer: (address, request, _, done) => {
      dialed.push(address);
      if (address === 'h2:7420')
        setImmediate(() => member.fromPeer(Buffer.from(request), done, (reason) => done({ kind: 'unreachable', reason }), isTls));
    },
    ...both,
  });
  const member: Relay = new Relay({ ...depsOf(2), ...second });
  const entry = new Relay(depsOf(1));
  const callReplica = (replica: number, method: RelayedMethod = 'Examine'): Promise<string> =>
    new Promise((resolve) => {
      const ok = (bytes: Uint8Array): void => {
        const response = decodeMessage('RelayResponse', bytes);
        resolve(response !== null && 'failure' in response ? response.failure.kind : 'answered');
      };
      const reply = { ok, failed: ({ code }: { code: number }) => resolve(errorName(code)), malformed: jest.fn(), parts: jest.fn() };
      entry.fromClient(
        Buffer.from(
          encodeMessage('RelayRequest', { replica, [method.replace(/^./, (letter) => letter.toLowerCase())]: new Uint8Array(0) }),
        ),
        reply,
        caller,
      );
    });
  return { callReplica, served, dialed };
}

test.each([
  [true, ['ip:192.0.2.1', 'x509:CN=admin']],
  [false, []],
])("with TLS %s, the member receives the caller's credential and the connection identities %j", async (hasTls, identities) => {
  const { callReplica, served } = newCluster({ hasClientTls: hasTls, hasPeerTls: hasTls });
  expect(await callReplica(2)).toBe('answered');
  expect(served).toMatchObject([{ identities, address: caller.address, authorization: { scheme: 'bearer' } }]);
});

test('a replica with peer TLS trusts a plaintext peer connection no more than a replica without it', async () => {
  const { callReplica, served } = newCluster({ hasClientTls: false }, {}, false);
  expect(await callReplica(2)).toBe('answered');
  expect(served).toMatchObject([{ identities: [] }]);
  expect(await newCluster({}, {}, false).callReplica(2)).toBe('unsupported');
});

test('only an anonymous status request moves from a client port with TLS to a peer port without it', async () => {
  const { callReplica, served, dialed } = newCluster({ hasPeerTls: false });
  expect([await callReplica(2), await callReplica(2, 'TransferLeadership'), dialed]).toEqual(['unsupported', 'unsupported', []]);
  expect([await callReplica(2, 'Status'), served]).toEqual(['answered', [{ identities: [] }]]);
});

test('dials only other members', async () => {
  const { callReplica, dialed } = newCluster();
  expect([await callReplica(1), await callReplica(0), await callReplica(4), dialed]).toEqual([
    'answered',
    'BADARGUMENTS',
    'BADARGUMENTS',
    [],
  ]);
});

const foreign = members.map((member) => ({ ...member, incarnation: `foreign-${member.id}` }));

test.each<[string, Partial<RelayDeps>, string]>([
  ['a replica of another cluster with the same name', { incarnation: () => 'foreign-2', members: () => foreign }, 'unreachable'],
  ['a replica with another cluster name', { cluster: 'other' }, 'unreachable'],
  ['another member', { replica: 3 }, 'unreachable'],
  ['the member with an empty data directory', { incarnation: () => 'new', members: () => [] }, 'answered'],
])("if %s listens at a member's peer address", async (_, second, expected) => {
  expect(await newCluster({}, second).callReplica(2)).toBe(expected);
});

test('limits the calls to a hung member, and keeps serving the others', async () => {
  const { callReplica } = newCluster();
  for (let call = 0; call < CALLS_PER_MEMBER_MAX; call += 1) void callReplica(3);
  expect(await callReplica(3)).toBe(errorName(ErrorCode.THROTTLEDOP));
  for (let call = 0; call <= CALLS_PER_MEMBER_MAX; call += 1) expect(await callReplica(2)).toBe('answered');
});
