import type { Outcome } from '@grove/tree';
import { EntryKind, encodeBlockBody, readGroupHeader, visitBlockBody } from '@grove/wire';
import { BlockTimes } from './block-times';
import { Forwarder } from './forwarder';
import { SlowRequests } from './slow-requests';

const entry = { kind: 0, sessionId: 1, generation: 1, sequence: 1, acknowledgedSequence: 0, refusalCode: 0 };
const bytes = new Uint8Array(8);
const outcome: Outcome = { disposition: 'applied', code: 0, answer: new Uint8Array(0), repeated: false };

function forwarder(sent: Uint8Array[], answered: string[]): { made: Forwarder; add: (id: number) => void } {
  const made = new Forwarder(
    2,
    (group) => sent.push(group) > 0,
    () => undefined,
    () => 0,
    new SlowRequests(
      Infinity,
      () => 0,
      new BlockTimes(),
      () => undefined,
    ),
  );
  made.begin(77);
  const owner = {
    onApplied: (id: number, zxid: number): void => {
      answered.push(`${id}@${zxid}`);
    },
    onOutcomeUnknown: (id: number): void => {
      answered.push(`${id}?`);
    },
  };
  return {
    made,
    add: (id) => {
      made.add(owner, id, entry, bytes, 0, bytes.length);
    },
  };
}

function numbers(sent: readonly Uint8Array[]): (number | undefined)[][] {
  return sent.map((group) => {
    const header = readGroupHeader(group);
    return [header?.firstNumber, header?.count];
  });
}

test('sends the writes of one tick as one group with consecutive numbers', () => {
  const sent: Uint8Array[] = [];
  const { made, add } = forwarder(sent, []);
  add(10);
  add(11);
  made.flush(0);
  add(12);
  made.flush(0);
  expect(numbers(sent)).toEqual([
    [1, 2],
    [3, 1],
  ]);
});

test('notifies owners in order, and resends unapplied groups byte for byte', () => {
  const sent: Uint8Array[] = [];
  const answered: string[] = [];
  const { made, add } = forwarder(sent, answered);
  for (const id of [10, 11, 12]) {
    add(id);
    made.flush(0);
  }
  made.onOwnEntry(1, 'applied', 100, outcome, 0);
  made.onOwnEntry(1, 'duplicate', 101, outcome, 0);
  expect(answered).toEqual(['10@100']);
  const before = sent.slice(1);
  sent.length = 0;
  made.resend(0);
  expect(sent).toEqual(before);
  expect(made.onOwnEntry(3, 'gap', 102, outcome, 0)).toBe(true);
  made.onOwnEntry(2, 'applied', 103, outcome, 0);
  made.onOwnEntry(3, 'applied', 104, outcome, 0);
  expect(answered).toEqual(['10@100', '11@103', '12@104']);
  expect(made.pendingCount).toBe(0);
});

test('resends after a period without progress', () => {
  const sent: Uint8Array[] = [];
  const { made, add } = forwarder(sent, []);
  add(10);
  made.flush(0);
  made.checkStalled(400);
  expect(sent.length).toBe(1);
  made.checkStalled(1000);
  expect(sent.length).toBe(2);
});

test('throws if an entry is applied out of order', () => {
  const { made, add } = forwarder([], []);
  add(10);
  add(11);
  made.flush(0);
  expect(() => made.onOwnEntry(2, 'applied', 100, outcome, 0)).toThrow('entry 2');
});

test('keeps the order when the ring grows to thousands of entries', () => {
  const answered: string[] = [];
  const { made, add } = forwarder([], answered);
  for (let id = 0; id < 5000; id += 1) add(id);
  made.flush(0);
  for (let number = 1; number <= 4000; number += 1) made.onOwnEntry(number, 'applied', number, outcome, 0);
  for (let id = 5000; id < 9000; id += 1) add(id);
  made.flush(0);
  for (let number = 4001; number <= 9000; number += 1) made.onOwnEntry(number, 'applied', number, outcome, 0);
  expect(answered).toEqual(Array.from({ length: 9000 }, (_, id) => `${id}@${id + 1}`));
});

test('reports an unknown outcome for entries that a snapshot skipped', () => {
  const answered: string[] = [];
  const { made, add } = forwarder([], answered);
  for (const id of [1, 2, 3]) add(id);
  made.flush(0);
  made.skipTo(2);
  made.onOwnEntry(3, 'applied', 50, outcome, 0);
  expect(answered).toEqual(['1?', '2?', '3@50']);
});

test("replaces a former leader's own entries with no-ops before resending them", () => {
  const sent: Uint8Array[] = [];
  const { made, add } = forwarder(sent, []);
  add(10);
  made.addWithdrawable(
    { onApplied: () => undefined, onOutcomeUnknown: () => undefined },
    0,
    { ...entry, kind: EntryKind.sessionExpire },
    bytes,
  );
  add(11);
  made.flush(0);
  made.withdraw();
  made.resend(1);
  expect(numbers(sent)).toEqual([
    [1, 1],
    [2, 1],
    [3, 1],
    [1, 1],
    [2, 1],
    [3, 1],
  ]);
  const kinds: number[] = [];
  visitBlockBody(encodeBlockBody(1, sent), sent.length, { onTime: () => undefined, onEntry: (_origin, { kind }) => kinds.push(kind) });
  expect(kinds).toEqual([
    EntryKind.command,
    EntryKind.sessionExpire,
    EntryKind.command,
    EntryKind.command,
    EntryKind.noop,
    EntryKind.command,
  ]);
});

test('counts pending bytes until the entries are applied', () => {
  const { made, add } = forwarder([], []);
  add(10);
  made.flush(0);
  expect(made.pendingBytes).toBeGreaterThan(0);
  made.onOwnEntry(1, 'applied', 5, outcome, 1);
  expect(made.pendingBytes).toBe(0);
});

test('S59 withdraws, sends and applies 10,000 single-entry groups without linear searches', () => {
  const COUNT = 10_000;
  const sent: Uint8Array[] = [];
  const answered: string[] = [];
  const { made } = forwarder(sent, answered);
  const owner = {
    onApplied: (id: number): void => {
      answered.push(String(id));
    },
    onOutcomeUnknown: () => undefined,
  };
  const numbersGiven: number[] = [];
  for (let id = 0; id < COUNT; id += 1) numbersGiven.push(made.addWithdrawable(owner, id, entry, bytes, 'owner'));
  made.flush(0);
  // Withdraw every second entry, newest first, which is the worst case for a linear search.
  for (let at = COUNT - 1; at > 0; at -= 2) made.withdrawEntry(numbersGiven[at] ?? 0);
  sent.length = 0;
  made.resendFrom(numbersGiven[1] ?? 0, 1);
  const kinds: number[] = [];
  visitBlockBody(encodeBlockBody(1, sent), sent.length, { onTime: () => undefined, onEntry: (_origin, { kind }) => kinds.push(kind) });
  expect(kinds.slice(0, 4)).toEqual([EntryKind.noop, EntryKind.command, EntryKind.noop, EntryKind.command]);
  expect(numbers(sent.slice(0, 2))).toEqual([
    [2, 1],
    [3, 1],
  ]);
  for (const number of numbersGiven) made.onOwnEntry(number, 'applied', number, outcome, 2);
  expect(answered).toEqual(Array.from({ length: COUNT / 2 }, (_, at) => String(2 * at)));
  expect([made.pendingBytes, made.pendingCount]).toEqual([0, 0]);
});

test('repeated reports of the same gap cause one resend', () => {
  const sent: Uint8Array[] = [];
  const { made } = forwarder(sent, []);
  const owner = { onApplied: () => undefined, onOutcomeUnknown: () => undefined };
  for (let id = 0; id < 3; id += 1) made.addWithdrawable(owner, id, entry, bytes, 'owner');
  made.flush(0);
  sent.length = 0;
  made.resendFrom(2, 1);
  made.resendFrom(2, 1);
  expect(numbers(sent)).toEqual([
    [2, 1],
    [3, 1],
  ]);
});
