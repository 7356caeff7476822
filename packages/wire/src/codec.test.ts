import { grove } from '../src/generated/grove';
import * as wire from './index';
import { ByteReader } from './encoding/byte-reader';
import type { Operation, OperationType, UnaryKind } from './index';
import { randomValues } from './testing/random-values';

const readStat = wire.codecs.Stat.read;
const v1 = grove.v1;
const log = grove.peer.v1;

const seeds = Array.from({ length: 12 }, (_, index) => index + 1);
const isUnary = (type: OperationType): type is UnaryKind => (wire.unaryKinds as readonly string[]).includes(type);

/** Decodes and re-encodes the bytes with the generated code. */
function reencode(
  type: { decode(bytes: Uint8Array): unknown; encode(message: never): { finish(): Uint8Array } },
  bytes: Uint8Array,
): Uint8Array {
  return type.encode(type.decode(bytes) as never).finish();
}

/** Converts byte fields to plain arrays, so that a Buffer compares equal to a Uint8Array. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return [...value];
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, plain(member)]));
  return value;
}

test.each(seeds)('random operations round-trip, including through the generated code (seed %d)', (seed) => {
  for (const operation of randomValues(seed).operations()) {
    const bytes = wire.encodeOperation(operation);
    expect(wire.decodeOperation(bytes)).toEqual(operation);
    expect(plain(wire.decodeOperation(reencode(v1.Request, bytes)))).toEqual(plain(operation));
    expect((v1.Request.decode(bytes) as { operation?: string }).operation ?? operation.type).toBe(operation.type);
  }
});

test('the random values cover every operation and result in the protocol', () => {
  const types = Object.keys(wire.OperationField).sort();
  const { operations, results } = randomValues(1);
  expect(
    operations()
      .map(({ type }) => type)
      .sort(),
  ).toEqual(types);
  expect(
    results()
      .map(({ type }) => type)
      .sort(),
  ).toEqual(types);
  // Check that the generated code has a request field and a result field for each operation type.
  const members = (message: { fieldsArray?: unknown; prototype: object }) => Object.keys(message.prototype);
  for (const type of types) expect([...members(v1.Request), ...members(v1.Answer)].filter((name) => name === type)).toHaveLength(2);
});

test('an unusual Stat decodes as in the generated code, and a truncated one is rejected', () => {
  const usual = { czxid: 2 ** 48 + 5, mtimeMs: 1_700_000_000_000, version: 3, dataLength: 100 };
  const unusual = [
    { czxid: 2 ** 52 + 1 },
    { version: -1 },
    { cversion: -(2 ** 31) },
    { mtimeMs: -5 },
    { ownerSessionId: 2 ** 53 - 1 },
    { kind: 9 },
  ];
  for (const more of [{}, ...unusual]) {
    const bytes = v1.Stat.encode({ ...usual, ...more }).finish();
    const expected = { ...usual, ...more };
    const read = readStat(new ByteReader(bytes));
    expect(read).toMatchObject('kind' in expected ? { ...expected, kind: 'unknown' } : expected);
    // An unknown field, as a later protocol version might send. The test places it before and after the known fields.
    const later = Uint8Array.of(((20 << 3) & 0x7f) | 0x80, 1, 7);
    expect(readStat(new ByteReader(Buffer.concat([later, bytes, later])))).toEqual(read);
    const cut = new ByteReader(Buffer.concat([bytes, Uint8Array.of(13 << 3, 0x80)]));
    readStat(cut);
    expect(cut.failed).toBe(true);
  }
});

test('unknown kinds, watcher types and parts are rejected, except that a Stat reports an unknown kind', () => {
  /** Builds a message with one nested field. */
  const nested = (field: number, write: (writer: wire.ByteWriter) => void): Uint8Array => {
    const writer = new wire.ByteWriter();
    const begin = writer.beginMessage(field);
    write(writer);
    writer.endMessage(begin);
    return writer.take();
  };
  const unknown = 9;
  expect(wire.decodeOperation(nested(wire.OperationField.create, (writer) => writer.integerField(3, unknown)))).toBeNull();
  expect(wire.decodeOperation(v1.Request.encode({ create: { path: '/a' } }).finish())).toMatchObject({ kind: 'persistent' });
  expect(wire.decodeOperation(nested(wire.OperationField.removeWatches, (writer) => writer.integerField(2, unknown)))).toBeNull();
  expect(wire.decodeOperation(v1.Request.encode({ multi: { parts: [{}] } }).finish())).toBeNull();
  const result = wire.decodeResult(
    'exists',
    nested(1, (writer) => writer.integerField(9, unknown)),
  );
  expect(result).toMatchObject({ stat: { kind: 'unknown' } });
  expect(() => wire.encodeResponse({ zxid: 1, code: 0, ...(result && { result }) })).toThrow(RangeError);
  expect(wire.decodeResult('exists', v1.ExistsResponse.encode({ stat: {} }).finish())).toMatchObject({ stat: { kind: 'persistent' } });
});

test.each(seeds)('random responses round-trip, including through the generated code (seed %d)', (seed) => {
  const { results, id, int32 } = randomValues(seed);
  for (const result of results()) {
    const zxid = id();
    const code = int32();
    for (const response of [wire.encodeResponse({ zxid, code, message: 'why', retryAfterMs: 20, result })].flatMap((bytes) => [
      bytes,
      reencode(v1.Answer, bytes),
    ])) {
      const builder = new wire.SessionResponseBuilder();
      builder.answer(77, response);
      const frame = builder.take();
      let seen = 0;
      const known = wire.visitSessionResponse(frame, {
        ...silent,
        onAnswer: (buffer, view) => {
          seen++;
          expect(Object.assign({}, view, { resultStart: 0, resultEnd: 0 })).toEqual({
            id: 77,
            cause: '',
            zxid,
            code,
            message: 'why',
            retryAfterMs: 20,
            missedEvents: null,
            resultField: wire.OperationField[result.type],
            resultStart: 0,
            resultEnd: 0,
          });
          expect(plain(wire.decodeResult(result.type, buffer, view.resultStart, view.resultEnd))).toEqual(plain(result));
        },
      });
      expect([known, seen]).toEqual([true, 1]);
    }
  }
});

const silent: wire.SessionResponseVisitor = {
  onStarted: () => {},
  onAnswer: () => {},
  onEvent: () => {},
  onPong: () => {},
  onBookmark: () => {},
  onEnded: () => {},
};

describe('client frames', () => {
  function walk(frame: Uint8Array): { calls: unknown[][]; isValid: boolean } {
    const calls: unknown[][] = [];
    const isValid = wire.visitSessionRequest(frame, {
      onOpen: (...open) => calls.push(['open', ...open]),
      onAttach: (sessionId, secret, ...args) => calls.push(['attach', sessionId, [...secret], ...args]),
      onAcknowledged: (sequence) => calls.push(['acknowledged', sequence]),
      onRequest: (bytes, request) =>
        calls.push([
          'request',
          request.id,
          request.sequence,
          request.consistency,
          request.minZxid,
          request.operationField,
          plain(wire.decodeOperation(bytes, request.operationStart, request.operationEnd)),
        ]),
      onPing: (id) => calls.push(['ping', id]),
    });
    return { calls, isValid };
  }

  test.each(seeds)('frame fields are visited in the documented order, regardless of their encoded order (seed %d)', (seed) => {
    const { operations, id } = randomValues(seed);
    const builder = new wire.SessionRequestBuilder();
    const expected: unknown[][] = [];
    const lastZxidSeen = id();
    builder.ping(5);
    for (const operation of operations()) {
      const [requestId, sequence, minZxid] = [id(), id(), id()];
      builder.request(requestId, sequence, 2, minZxid, wire.encodeOperation(operation));
      expected.push(['request', requestId, sequence, 2, minZxid, wire.OperationField[operation.type], plain(operation)]);
    }
    builder.acknowledged(9);
    const allowReadOnly = seed % 2 === 0;
    builder.attach(12, Uint8Array.of(1, 2), lastZxidSeen, allowReadOnly);
    const all = [['attach', 12, [1, 2], lastZxidSeen, allowReadOnly], ['acknowledged', 9], ...expected, ['ping', 5]];
    const frame = builder.take();
    expect(walk(frame)).toEqual({ calls: all, isValid: true });
    expect(walk(reencode(v1.SessionRequest, frame))).toEqual({ calls: all, isValid: true });
  });

  test.each([true, false])('an open request carries allowReadOnly: %p', (allowReadOnly) => {
    const builder = new wire.SessionRequestBuilder();
    builder.open(4000, allowReadOnly);
    const frame = builder.take();
    expect(walk(frame)).toEqual({ calls: [['open', 4000, allowReadOnly]], isValid: true });
    expect(walk(reencode(v1.SessionRequest, frame))).toEqual({ calls: [['open', 4000, allowReadOnly]], isValid: true });
  });

  test('an unknown operation is reported with field number 0', () => {
    const request = new wire.ByteWriter();
    request.integerField(1, 4);
    request.presentBytesField(63, Uint8Array.of(1));
    const frame = new wire.ByteWriter();
    frame.presentBytesField(3, request.take());
    expect(walk(frame.take())).toEqual({ calls: [['request', 4, 0, 0, 0, 0, null]], isValid: true });
  });

  test('an empty frame is valid and triggers no callbacks', () => {
    expect(walk(new Uint8Array(0))).toEqual({ calls: [], isValid: true });
  });

  test('truncated or bit-flipped frames never throw', () => {
    const { operations, below } = randomValues(99);
    const builder = new wire.SessionRequestBuilder();
    builder.open(4000);
    for (const operation of operations()) builder.request(1, 1, 1, 1, wire.encodeOperation(operation));
    builder.ping(3);
    const frame = builder.take();
    for (let length = 0; length < frame.length; length += length < 300 ? 1 : 37) walk(frame.subarray(0, length));
    for (let round = 0; round < 3000; round++) {
      const damaged = frame.slice();
      damaged[below(damaged.length)] = below(256);
      damaged[below(damaged.length)] = below(256);
      walk(damaged);
    }
    expect(walk(Uint8Array.of(0xff, 0xff, 0xff)).isValid).toBe(false);
  });
});

const emptyStat = readStat(new ByteReader(new Uint8Array(0)));

test.each([true, false])('server frames are decoded in the order in which they were built (read-only: %p)', (readOnly) => {
  const builder = new wire.SessionResponseBuilder();
  const session = { sessionId: 3, sessionSecret: Uint8Array.of(1), timeoutMs: 4000, generation: 1 };
  const started = { ...session, lastSequence: 0, zxid: 8, replica: 2, readOnly };
  builder.started(started);
  builder.event(3, '/a', 9);
  builder.event(1, '/b', 9, { cursor: Uint8Array.of(1), data: Uint8Array.of(), stat: v1.Stat.encode({ czxid: 4, version: 2 }).finish() });
  builder.event(2, '/c', 9, { previousData: Uint8Array.of(2), dataAbsent: true });
  builder.event(3, '/d', 9, { data: Uint8Array.of(), noData: true, previousData: Uint8Array.of(), noPreviousData: true });
  builder.failure(1, 9, -101, 'no', 5);
  builder.pong(2, 10, 30, 400);
  builder.bookmark(11, Uint8Array.of(7));
  builder.ended(-112, 'gone');
  expect(builder.byteLength).toBeGreaterThan(0);
  const frame = builder.take();
  expect(builder.byteLength).toBe(0);
  for (const bytes of [frame, reencode(v1.SessionResponse, frame)]) {
    const calls: unknown[] = [];
    expect(
      wire.visitSessionResponse(bytes, {
        onStarted: (item) => calls.push(plain(item)),
        onAnswer: (_, response) =>
          calls.push([response.id, response.zxid, response.code, response.message, response.retryAfterMs, response.resultField]),
        onEvent: ({ type, path, zxid, ...details }) => calls.push(plain([type, path, zxid, details])),
        onPong: (...pong) => calls.push(pong),
        onBookmark: (zxid, cursor) => calls.push([zxid, [...cursor]]),
        onEnded: (...ended) => calls.push(ended),
      }),
    ).toBe(true);
    expect(calls).toEqual([
      plain({ ...started, maxFrameBytes: 0, ordersResentReads: false }),
      ['dataChanged', '/a', 9, {}],
      plain(['created', '/b', 9, { cursor: Uint8Array.of(1), data: Uint8Array.of(), stat: { ...emptyStat, czxid: 4, version: 2 } }]),
      plain(['deleted', '/c', 9, { previousData: Uint8Array.of(2), dataAbsent: true }]),
      plain(['dataChanged', '/d', 9, { data: Uint8Array.of(), noData: true, previousData: Uint8Array.of(), noPreviousData: true }]),
      [1, 9, -101, 'no', 5, 0],
      [2, 10, 30, 400],
      [11, [7]],
      [-112, 'gone', ''],
    ]);
  }
});

describe('unary calls', () => {
  const call = {
    sessionId: 2 ** 40,
    sessionSecret: Uint8Array.of(9, 8),
    linearizable: true,
    minZxid: 12,
    requestId: Uint8Array.from({ length: 16 }, (_, index) => index),
    credentials: [
      { scheme: 'digest', credential: Uint8Array.of(97, 58, 98) },
      { scheme: '', credential: new Uint8Array(0) },
    ],
    allowReadOnly: true,
    zxidBeforeFirstAttempt: 11,
    lockSessionId: 2 ** 41,
  };

  test.each(seeds)('a unary request yields the same operation bytes as a Session stream request (seed %d)', (seed) => {
    for (const operation of randomValues(seed).operations()) {
      if (!isUnary(operation.type)) continue;
      const kind = operation.type;
      const request = wire.encodeUnaryRequest(operation as Extract<Operation, { type: UnaryKind }>, call);
      expect(wire.splitUnary(kind, request)).toEqual({ operation: wire.encodeOperation(operation), ...call });
      for (let length = 0; length < Math.min(request.length, 200); length++) wire.splitUnary(kind, request.subarray(0, length));
    }
  });

  test.each(seeds)('responses include the zxid (seed %d)', (seed) => {
    for (const result of randomValues(seed).results()) {
      if (!isUnary(result.type)) continue;
      const unary = wire.toUnaryResponse(result.type, wire.encodeResponse({ zxid: 99, code: 0, result }));
      expect(unary).toMatchObject({ code: 0, message: '', zxid: 99, retryAfterMs: 0 });
      expect(wire.decodeUnaryResponse(result.type, unary?.response ?? new Uint8Array(0))).toEqual({ zxid: 99, result });
    }
  });

  test('call options default to empty, and the number of decoded credentials is bounded', () => {
    const bare = wire.splitUnary('sync', wire.encodeUnaryRequest({ type: 'sync', path: '/' }, null));
    expect(bare).toMatchObject({ sessionId: 0, linearizable: false, minZxid: 0, requestId: new Uint8Array(0), credentials: [] });
    const many = Array.from({ length: 5_000 }, () => ({ scheme: 'digest', credential: new Uint8Array(0) }));
    const request = wire.encodeUnaryRequest({ type: 'sync', path: '/' }, { ...call, credentials: many });
    expect(wire.splitUnary('sync', request)?.credentials).toHaveLength(1_000);
  });

  test('rejects a response to a different operation', () => {
    expect(wire.toUnaryResponse('create', wire.encodeResponse({ zxid: 1, code: 0, result: { type: 'delete' } }))).toBeNull();
    expect(wire.toUnaryResponse('create', wire.encodeResponse({ zxid: 1, code: -110, message: 'there' }))).toMatchObject({
      code: -110,
      message: 'there',
      zxid: 1,
    });
  });
});

describe('block bodies', () => {
  interface Seen {
    times: number[];
    entries: { origin: number[]; entry: unknown[] }[];
  }
  function walk(body: Uint8Array, count: number): Seen {
    const seen: Seen = { times: [], entries: [] };
    wire.visitBlockBody(body, count, {
      onTime: (timeMs) => seen.times.push(timeMs),
      onEntry: (origin, entry) => {
        expect(entry.operationEnd).toBeLessThanOrEqual(body.length);
        seen.entries.push({
          origin: [origin.replica, origin.epoch, origin.number],
          entry: [
            entry.kind,
            entry.sessionId,
            entry.generation,
            entry.sequence,
            entry.acknowledgedSequence,
            entry.refusalCode,
            entry.quotaWarnsOnly,
            [...entry.buffer.subarray(entry.operationStart, entry.operationEnd)],
          ],
        });
      },
    });
    return seen;
  }
  test('decodes an entry with many caller identities in linear time', () => {
    const callers = Array.from({ length: 200_000 }, () => 'x');
    const builder = new wire.EntryGroupBuilder();
    const entry = { kind: 0, sessionId: 1, generation: 1, sequence: 1, acknowledgedSequence: 0, refusalCode: 0, caller: callers };
    builder.add(entry, new Uint8Array(0), 0, 0);
    let seen = 0;
    const before = process.cpuUsage();
    wire.visitBlockBody(wire.encodeBlockBody(1, [builder.take(1, 2, 3)]), 1, {
      onTime: () => undefined,
      onEntry: (_origin, { caller }) => (seen = caller.length),
    });
    expect(seen).toBe(callers.length);
    // The code above normally uses about 20 ms of CPU time. If its copying were quadratic, it would take many seconds.
    expect(process.cpuUsage(before).user / 1000).toBeLessThan(2_000);
  });

  function sample(seed: number): { groups: Uint8Array[]; entries: Seen['entries'] } {
    const { id, bytes, below } = randomValues(seed);
    const builder = new wire.EntryGroupBuilder();
    const groups: Uint8Array[] = [];
    const entries: Seen['entries'] = [];
    for (let group = 0; group < 3; group++) {
      const count = 1 + below(4);
      for (let index = 0; index < count; index++) {
        const operation = bytes();
        const entry = {
          kind: below(7),
          sessionId: id(),
          generation: below(5),
          sequence: id(),
          acknowledgedSequence: id(),
          refusalCode: -below(1100),
          quotaWarnsOnly: below(2) === 1,
        };
        const buffer = new Uint8Array(operation.length + 2);
        buffer.set(operation, 1);
        builder.add(entry, buffer, 1, 1 + operation.length);
        entries.push({
          origin: [group + 1, 17, 100 + index],
          entry: [
            entry.kind,
            entry.sessionId,
            entry.generation,
            entry.sequence,
            entry.acknowledgedSequence,
            0 + entry.refusalCode,
            entry.quotaWarnsOnly,
            [...operation],
          ],
        });
      }
      expect(builder.count).toBe(count);
      const bound = builder.byteLength;
      const encoded = builder.take(group + 1, 17, 100);
      expect(bound).toBeGreaterThanOrEqual(encoded.length);
      expect(wire.readGroupHeader(encoded)).toEqual({
        originReplica: group + 1,
        originEpoch: 17,
        firstNumber: 100,
        count,
        firstUncheckedZxid: 0,
      });
      groups.push(encoded);
    }
    return { groups, entries: JSON.parse(JSON.stringify(entries)) as Seen['entries'] };
  }

  test.each(seeds)('block bodies are decoded entry by entry, including those written by the generated code (seed %d)', (seed) => {
    const { groups, entries } = sample(seed);
    const body = wire.encodeBlockBody(1234, groups);
    expect(JSON.parse(JSON.stringify(walk(body, entries.length)))).toEqual({ times: [1234], entries });
    expect(JSON.parse(JSON.stringify(walk(reencode(log.BlockBody, body), entries.length)))).toEqual({ times: [1234], entries });
  });

  test('a corrupted block body still yields the declared number of entries, with NOOPs for unreadable ones', () => {
    const { groups, entries } = sample(7);
    const body = wire.encodeBlockBody(1234, groups);
    const { below } = randomValues(8);
    for (let length = 0; length < body.length; length += length < 300 ? 1 : 41)
      expect(walk(body.subarray(0, length), entries.length).entries).toHaveLength(entries.length);
    for (let round = 0; round < 2000; round++) {
      const damaged = body.slice();
      damaged[below(damaged.length)] = below(256);
      expect(walk(damaged, entries.length).entries).toHaveLength(entries.length);
    }
    expect(walk(new Uint8Array(0), 2).entries.map(({ entry }) => entry[0])).toEqual([wire.EntryKind.noop, wire.EntryKind.noop]);
  });

  test('a corrupted entry does not shift the numbers of later entries', () => {
    const group = log.EntryGroup.encode({
      originReplica: 2,
      originEpoch: 1,
      firstNumber: 5,
      count: 3,
      entries: [{ sequence: 1 }, {}, { sequence: 3 }],
    }).finish();
    const body = wire.encodeBlockBody(1, [group]);
    const intact = walk(body, 3).entries;
    expect(intact.map(({ origin }) => origin[2])).toEqual([5, 6, 7]);
    const damaged = body.slice();
    // Corrupt the message by setting the varint continuation bit in the first entry's sequence number.
    damaged[damaged.indexOf(0x2a) + 3] = 0x80;
    const walked = walk(damaged, 3).entries;
    expect(walked[0]?.entry[0]).toBe(wire.EntryKind.noop);
    expect(walked.slice(1)).toEqual(intact.slice(1));
  });

  test('an entry group without an origin, entries or entry numbers is malformed', () => {
    for (const group of [
      {},
      { originReplica: 1, originEpoch: 1, firstNumber: 1 },
      { originReplica: 1, originEpoch: 1, firstNumber: 1, count: 5, entries: [{}] },
    ]) {
      expect(wire.readGroupHeader(log.EntryGroup.encode(group).finish())).toBeNull();
    }
  });
});

describe('errors', () => {
  test('the error codes and names match the protocol', () => {
    const inProtocol = Object.entries(v1.ErrorCode)
      .filter((entry): entry is [string, grove.v1.ErrorCode] => typeof entry[1] === 'number')
      .map(([name, code]) => [name === 'ERROR_CODE_UNSPECIFIED' ? 'OK' : name.replace('ERROR_CODE_', ''), code]);
    expect(Object.fromEntries(inProtocol)).toEqual(wire.ErrorCode);
    for (const [name, code] of Object.entries(wire.ErrorCode)) {
      expect(wire.errorName(code)).toBe(name);
      expect(wire.errorCodeOf(name)).toBe(code);
    }
    expect(wire.errorName(-9999)).toBe('ERROR_-9999');
    expect(wire.errorCodeOf('toString')).toBeNull();
    expect(wire.grpcStatusOf(wire.ErrorCode.OUTCOMEUNKNOWN)).toBe(2);
    expect(wire.grpcStatusOf(-9999)).toBe(2);
  });

  test('status details round-trip', () => {
    const details = {
      grpcCode: 5,
      message: 'no znode',
      reason: 'NONODE',
      path: '/ä',
      zxid: 2 ** 50,
      retryAfterMs: 1250,
      part: 0,
      multiResponse: Uint8Array.of(1, 2),
    };
    const bytes = wire.encodeStatusDetails(details);
    expect(wire.decodeStatusDetails(bytes)).toEqual(details);
    const few = { grpcCode: 5, message: '', reason: 'NONODE' };
    expect(wire.decodeStatusDetails(wire.encodeStatusDetails(few))).toMatchObject({ ...few, part: null, multiResponse: null });
    for (let length = 0; length < bytes.length; length++) expect(() => wire.decodeStatusDetails(bytes.subarray(0, length))).not.toThrow();
    expect(wire.decodeStatusDetails(new Uint8Array(0))).toBeNull();
  });
});
