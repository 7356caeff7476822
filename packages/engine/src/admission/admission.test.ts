import {
  ByteWriter,
  ErrorCode,
  OperationField,
  PressureFlag,
  encodeOperation,
  type CreateRequest,
  type Operation,
  type SetDataRequest,
} from '@grove/wire';
import { fakeContext } from '../testing/fake-context';
import { Admission, type Refusal } from './admission';

const limits = {
  maxDataBytes: 1000,
  maxFrameBytes: 100_000,
  maxPathBytes: 1000,
  maxMultiParts: 20,
  maxOutstandingRequests: 5,
  maxPendingBytes: 10_000,
  maxSessions: 1,
};
const state = { pendingBytes: 0, withdrawablePending: 0 };
const pressure = { refused: 0, reason: 'short' };
const tree = {
  featureLevel: 4,
  hasQuotas: false,
  isEphemeral: () => false,
  dataLength: (path: string) => (path === '/a' ? 100 : 0),
  lookup: (path: string) => (path === '/a' ? {} : null),
};
const admission = new Admission(fakeContext({ options: limits, forwarder: state, pressure, tree }));

const codeOf = (refused: Refusal | null): number => refused?.code ?? 0;

function refusal(operation: Operation, outstanding = 0): number {
  const bytes = encodeOperation(operation);
  return codeOf(admission.refusal(OperationField[operation.type], bytes, 0, bytes.length, outstanding));
}

const setData = (length: number): SetDataRequest => ({ type: 'setData', path: '/a', data: new Uint8Array(length), version: null });
const creating = (length: number): CreateRequest => ({
  type: 'create',
  path: '/a'.repeat(300),
  data: new Uint8Array(length),
  kind: 'persistent',
  sequential: false,
});

beforeEach(() => {
  state.pendingBytes = 0;
  pressure.refused = 0;
});

test.each([
  ['data at the limit', setData(1000), 0],
  ['data above the limit', setData(1001), ErrorCode.DATATOOLARGE],
  ['a create at the limit under a long path', creating(1000), 0],
  ['a create above the limit', creating(1001), ErrorCode.DATATOOLARGE],
])('%s', (_name, operation, code) => {
  expect(refusal(operation)).toBe(code);
  expect(refusal({ type: 'multi', parts: [operation] })).toBe(code);
  expect(refusal({ type: 'multi', parts: [setData(999), operation, setData(1)] })).toBe(code);
});

test('limits the number of parts in a multi, but not their total data size', () => {
  const parts = Array.from({ length: 20 }, () => setData(1000));
  expect(refusal({ type: 'multi', parts })).toBe(0);
  expect(refusal({ type: 'multi', parts: [...parts, setData(0)] })).toBe(ErrorCode.BADARGUMENTS);
  expect(
    refusal({ type: 'multi', parts: Array.from({ length: 21 }, () => ({ type: 'delete', path: '/a', version: null }) as const) }),
  ).toBe(ErrorCode.BADARGUMENTS);
});

test('limits the number of ACL entries', () => {
  const listOf = (count: number): Uint8Array => {
    const writer = new ByteWriter();
    const begin = writer.beginMessage(OperationField.setAcl);
    writer.stringField(1, '/a');
    for (let at = 0; at < count; at += 1) {
      const entry = writer.beginMessage(2);
      writer.integerField(1, 31);
      writer.endMessage(entry);
    }
    writer.endMessage(begin);
    return writer.take();
  };
  for (const [count, code] of [
    [256, 0],
    [257, ErrorCode.INVALIDACL],
  ] as const) {
    const bytes = listOf(count);
    expect(codeOf(admission.refusal(OperationField.setAcl, bytes, 0, bytes.length, 0))).toBe(code);
  }
});

test('rejects unary call options in any position that would be written to the log', () => {
  const operation = (field: number, content: (writer: ByteWriter) => void): Uint8Array => {
    const writer = new ByteWriter();
    const begin = writer.beginMessage(field);
    content(writer);
    writer.endMessage(begin);
    return writer.take();
  };
  const deletion = (writer: ByteWriter): void => {
    writer.stringField(1, '/a');
    const call = writer.beginMessage(15);
    writer.bytesField(2, new Uint8Array(16));
    writer.endMessage(call);
  };
  const single = operation(OperationField.delete, deletion);
  expect(codeOf(admission.refusal(OperationField.delete, single, 0, single.length, 0))).toBe(ErrorCode.BADARGUMENTS);
  const multi = operation(OperationField.multi, (writer) => {
    const part = writer.beginMessage(1);
    const content = writer.beginMessage(2);
    deletion(writer);
    writer.endMessage(content);
    writer.endMessage(part);
  });
  expect(codeOf(admission.refusal(OperationField.multi, multi, 0, multi.length, 0))).toBe(ErrorCode.BADARGUMENTS);
});

test('limits pending requests by count and size, and increases the retry delay with the load', () => {
  expect(refusal(setData(1), 4)).toBe(0);
  expect(refusal(setData(1), 5)).toBe(ErrorCode.THROTTLEDOP);
  const quiet = admission.retryAfterMs();
  state.pendingBytes = 10_000;
  expect(refusal(setData(1))).toBe(ErrorCode.THROTTLEDOP);
  expect(quiet).toBeGreaterThan(0);
  expect(admission.retryAfterMs()).toBeGreaterThan(quiet);
});

test('rejects writes that add data under resource pressure, with a non-retryable error for front ends that use backpressure', () => {
  const remove: Operation = { type: 'delete', path: '/a', version: null };
  const waiting = (operation: Operation): number => {
    const bytes = encodeOperation(operation);
    return codeOf(admission.refusal(OperationField[operation.type], bytes, 0, bytes.length, 0, true));
  };
  pressure.refused = PressureFlag.memory;
  expect(refusal(creating(1))).toBe(ErrorCode.THROTTLEDOP);
  expect(waiting(creating(1))).toBe(-1);
  expect(admission.retryAfterMs()).toBe(5000);
  expect(refusal(setData(100))).toBe(0);
  expect(refusal(setData(101))).toBe(ErrorCode.THROTTLEDOP);
  expect(refusal({ type: 'multi', parts: [remove, setData(100)] })).toBe(0);
  expect(refusal({ type: 'multi', parts: [remove, creating(0)] })).toBe(ErrorCode.THROTTLEDOP);
  pressure.refused = PressureFlag.disk;
  expect(refusal(setData(1))).toBe(ErrorCode.THROTTLEDOP);
  for (const operation of [remove, { type: 'close' }, { type: 'removeQuota', path: '/a' }, { type: 'multi', parts: [remove] }] as const)
    expect([refusal(operation), waiting(operation)]).toEqual([0, 0]);
});

test('applies the limits of create to a put of a new znode, and those of setData to a put of an existing znode', () => {
  const put = (path: string, bytes: number): number => refusal({ type: 'put', path, data: new Uint8Array(bytes) });
  expect([put('/a', 1000), put('/a', 1001), put(`/${'n'.repeat(1000)}`, 0)]).toEqual([0, ErrorCode.DATATOOLARGE, ErrorCode.BADARGUMENTS]);
  pressure.refused = PressureFlag.memory;
  expect([put('/a', 100), put('/a', 101), put('/new', 0)]).toEqual([0, ErrorCode.THROTTLEDOP, ErrorCode.THROTTLEDOP]);
  pressure.refused = PressureFlag.disk;
  expect(put('/a', 1)).toBe(ErrorCode.THROTTLEDOP);
});

test('rejects a new session but not an attach when the pending queue is full', () => {
  expect(admission.startRefusal('open')).toBeNull();
  state.pendingBytes = 1_000_000_000;
  expect(admission.startRefusal('open')).toContain('waiting for the leader');
  expect(admission.startRefusal('attach')).toBeNull();
});

test('admits a malformed operation so that it fails when applied', () => {
  const bytes = encodeOperation(setData(2000)).slice(0, 1500);
  expect([0, ErrorCode.DATATOOLARGE]).toContain(codeOf(admission.refusal(OperationField.setData, bytes, 0, bytes.length, 0)));
  const noise = new Uint8Array(3000).fill(0xff);
  expect(codeOf(admission.refusal(OperationField.create, noise, 0, noise.length, 0))).toBe(0);
});

test('applies the same part limit to a multiRead', () => {
  const reading = (count: number): number => {
    const parts = Array.from({ length: count }, () => ({ type: 'exists', path: '/a' }) as const);
    const bytes = encodeOperation({ type: 'multiRead', parts });
    return codeOf(admission.readRefusal(OperationField.multiRead, bytes, 0, bytes.length));
  };
  expect(reading(20)).toBe(0);
  expect(reading(21)).toBe(ErrorCode.BADARGUMENTS);
  const getData = encodeOperation({ type: 'getData', path: '/a'.repeat(100), watch: false });
  expect(admission.readRefusal(OperationField.getData, getData, 0, getData.length)).toBeNull();
});

test('allows attaching but not opening a session at exactly the pending-bytes limit', () => {
  state.pendingBytes = limits.maxPendingBytes;
  expect(admission.startRefusal('open')).toMatch('waiting for the leader');
  expect(admission.startRefusal('attach')).toBeNull();
});

test('each cause has its own message, also under resource pressure', () => {
  const messageOf = (operation: Operation, outstanding = 0): string | undefined => {
    const bytes = encodeOperation(operation);
    return admission.refusal(OperationField[operation.type], bytes, 0, bytes.length, outstanding)?.message;
  };
  expect([
    messageOf({ ...creating(0), path: '/a'.repeat(501) }),
    messageOf({ type: 'multi', parts: Array.from({ length: 21 }, () => setData(0)) }),
    messageOf(setData(1001)),
    messageOf(setData(100_000)),
  ]).toEqual([
    'the path has 1002 bytes, but the limit is 1000; use a shorter path, or raise --path-max-bytes',
    'a multi can have at most 20 operations; split it, or raise --multi-max-parts',
    'the data has 1001 bytes, but the limit is 1000; store less per znode, or raise --data-max-bytes',
    expect.stringMatching(/^the request has \d+ bytes, but the limit is 100000; send less/),
  ]);
  pressure.refused = PressureFlag.memory;
  expect(messageOf(creating(1))).toBe('short');
  expect(messageOf(setData(1), 5)).toMatch(/^too many outstanding requests: the limit per session is 5 /);
  state.pendingBytes = 10_000;
  expect(messageOf(setData(1))).toMatch(/^too many writes are waiting for the leader/);
});
