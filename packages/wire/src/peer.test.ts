import { grove } from '../src/generated/grove';
import { decodeAppend, decodeControl, decodeSnapshot, encodeAppend, encodeControl, encodeSnapshot } from './index';

const MAX = Number.MAX_SAFE_INTEGER;
const bytes = Uint8Array.of(0, 1, 2, 250);
const hello = {
  type: 'hello',
  replica: 3,
  cluster: 'grove',
  incarnation: 'a1',
  featureLevel: 1,
  process: 'b2',
  dataDirProgress: { starts: 2, term: 2 ** 40, lastIndex: MAX },
  lineageId: 'c3',
  earlierLineageIds: ['', 'c2'],
  joins: false,
} as const;

const control: Parameters<typeof encodeControl>[0][] = [
  hello,
  { type: 'vote', term: 4, preVote: true, lastIndex: MAX, lastTerm: 3, transfer: false },
  { type: 'vote', term: 4, preVote: false, lastIndex: 1, lastTerm: 3, transfer: true, voterIncarnation: 'a1' },
  { type: 'membershipChangeReply', term: 4, token: 5, code: 0, message: '', index: 0, entryTerm: 0, dryRun: bytes },
  { type: 'voteReply', term: MAX, preVote: false, granted: true },
  {
    type: 'heartbeat',
    term: 1,
    commitIndex: 2 ** 40,
    round: 128,
  },
  { type: 'heartbeatReply', term: 0, round: 0 },
  {
    type: 'heartbeatReply',
    term: 1,
    round: 2,
    samples: {
      zxid: 9,
      digest: 'ab',
      agreedZxid: 8,
      agreedDigest: 'cd',
      wantedZxid: 7,
      source: 3,
      changeCount: 2 ** 40,
      agreedChangeCount: 6,
    },
  },
  { type: 'readIndex', term: 1, token: 2 },
  { type: 'readIndexReply', term: 1, token: 2, index: 3 },
  { type: 'timeoutNow', term: 9 },
  { type: 'durable', term: 9, index: 2 ** 40 },
  {
    type: 'sessionReport',
    term: 1,
    round: 77,
    sessionIds: [1, 300, MAX],
    valuesWanted: false,
    commitsDelayable: true,
    leaderPriority: 9,
    connectedMembers: 0b1010,
    featureLevel: 2,
    pressureFlags: 0,
  },
  {
    type: 'sessionReport',
    term: 1,
    round: 78,
    sessionIds: [],
    valuesWanted: true,
    commitsDelayable: false,
    featureLevel: 0,
    pressureFlags: 3,
  },
  { type: 'sessionReportReply', term: 1, round: 77, refusedSessionIds: [], valuesWanted: true, pressureFlags: 0, shortReplicas: [] },
  {
    type: 'sessionReportReply',
    term: 1,
    round: 78,
    refusedSessionIds: [1, 300, MAX],
    valuesWanted: false,
    pressureFlags: 2,
    shortReplicas: [1, 9],
  },
  {
    type: 'probe',
    replica: 9,
    incarnation: 'ff',
    peerAddress: 'grove-0.grove:7420',
    clientAddress: 'grove-0:7410',
    proof: 2 ** 51,
    featureLevel: 2,
    settings: { members: '9=grove-0.grove:7420', closed: true, superuserX509: 'CN=admin', superuserDigest: '' },
  },
  {
    type: 'probeReply',
    replica: 1,
    incarnation: 'ee',
    formed: true,
    initialConfig: bytes,
    version: 2 ** 40,
    challenge: 2 ** 52,
    closed: false,
    featureLevel: 2,
    lineageId: '',
    earlierLineageIds: [],
  },
];

const append: Parameters<typeof encodeAppend>[0][] = [
  hello,
  {
    type: 'append',
    term: 5,
    prevIndex: MAX,
    prevTerm: 4,
    prevChain: 0xffffffff,
    commitIndex: 7,
    blocks: [bytes, new Uint8Array(0), new Uint8Array(70_000).fill(7)],
  },
  { type: 'append', term: 5, prevIndex: 0, prevTerm: 0, prevChain: 0, commitIndex: 0, blocks: [] },
  { type: 'appendReply', term: 5, accepted: true, index: 12, hintTerm: 4, hintChain: 0x80000000, refusedIndex: 13 },
  { type: 'forward', term: 5, group: new Uint8Array(300).fill(1) },
  { type: 'forwardReply', term: 5, expectedNumber: 2 ** 33, refused: true, diskSlow: true },
];

const snapshot: Parameters<typeof encodeSnapshot>[0][] = [
  hello,
  {
    type: 'chunk',
    term: 2,
    lastIndex: 100,
    lastTerm: 1,
    lastChain: 3,
    config: bytes,
    chunk: 0,
    chunks: 2,
    data: new Uint8Array(5000).fill(4),
  },
  { type: 'chunkReply', term: 2, lastIndex: 100, nextChunk: 2, refused: true },
];

const streams = [
  {
    name: 'control',
    messages: control,
    encode: encodeControl as (message: never) => Uint8Array,
    decode: decodeControl,
    generated: grove.peer.v1.ControlRequest,
  },
  {
    name: 'append',
    messages: append,
    encode: encodeAppend as (message: never) => Uint8Array,
    decode: decodeAppend,
    generated: grove.peer.v1.AppendRequest,
  },
  {
    name: 'snapshot',
    messages: snapshot,
    encode: encodeSnapshot as (message: never) => Uint8Array,
    decode: decodeSnapshot,
    generated: grove.peer.v1.SnapshotRequest,
  },
] as const;

describe.each(streams)('messages of the $name stream', ({ messages, encode, decode, generated }) => {
  test.each(messages.map((message) => [message.type, message] as const))('%s round-trips', (_, message) => {
    expect(decode(encode(message as never))).toMatchObject(message);
  });

  test.each(messages.map((message) => [message.type, message] as const))('%s is compatible with the generated code', (type, message) => {
    const read: unknown = generated.decode(encode(message as never));
    const member = (read as Record<string, unknown>)[type];
    expect(member).toBeDefined();
    // The generated code may order fields differently, but its output must decode to the same message.
    expect(decode(generated.encode(read as never).finish())).toMatchObject(message);
  });

  test('a truncated message is rejected or decodes to another message, and never throws', () => {
    for (const message of messages) {
      const complete = encode(message as never);
      for (let length = 0; length < Math.min(complete.length, 400); length++) {
        const outcome = decode(complete.subarray(0, length));
        expect(outcome).toBeNull();
      }
    }
  });
});

test('rejects out-of-range numbers', () => {
  const { ControlRequest, SnapshotRequest } = grove.peer.v1;
  expect(decodeControl(ControlRequest.encode({ hello: { replica: 0 } }).finish())).toBeNull();
  expect(decodeControl(ControlRequest.encode({ hello: { replica: 10 } }).finish())).toBeNull();
  expect(decodeControl(ControlRequest.encode({ timeoutNow: { term: -1 } }).finish())).toBeNull();
  expect(decodeControl(ControlRequest.encode({ timeoutNow: { term: 2 ** 53 } }).finish())).toBeNull();
  expect(decodeSnapshot(SnapshotRequest.encode({ chunk: { chunk: 2, chunks: 2 } }).finish())).toBeNull();
});

test('rejects a message of an unknown type', () => {
  expect(decodeControl(Uint8Array.of(0xfa, 0x01, 0x00))).toBeNull();
  expect(decodeAppend(new Uint8Array(0))).toBeNull();
});
