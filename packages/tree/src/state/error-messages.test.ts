import { ErrorCode, REQUEST_ID_FORGOTTEN, type Operation } from '@grove/wire';
import { Feature } from '../feature-level';
import { ResponseEncoder } from '../operations/response-encoder';
import { loadSnapshot, TreeDriver, type Applied } from '../testing/tree-driver';
import type { EntryView } from '../types';
import { REQUEST_ID_KEPT_MS } from './request-id-limits';

const LEVEL = Feature.unstoredMessages;
const SESSION_ID = 2;
const invalid: Operation = { type: 'delete', path: 'relative', version: null };
const check = { type: 'check', path: '/', version: null } as const;
const multi: Operation = { type: 'multi', parts: [check, invalid, check] };
const idOf = (byte: number): Uint8Array => new Uint8Array(16).fill(byte);

/** A write that fails with a message, for each place that stores a response. */
const WRITES: readonly (readonly [Operation, Partial<EntryView>])[] = [
  [invalid, { sessionId: SESSION_ID, sequence: 1 }],
  [multi, { sessionId: SESSION_ID, sequence: 2 }],
  [invalid, { requestId: idOf(1) }],
  [multi, { requestId: idOf(2) }],
  [multi, { sessionId: SESSION_ID, sequence: 3, requestId: idOf(3) }],
];

function startAt(level: number): TreeDriver {
  const driver = new TreeDriver();
  driver.raiseFeatureLevel(level);
  expect(driver.open()).toBe(SESSION_ID);
  return driver;
}

function writeAll(driver: TreeDriver): Applied['answer'][] {
  return WRITES.map(([operation, fields]) => driver.write(operation, fields).answer);
}

/** Runs `action` as a version of Grove that words every error message differently. */
function reworded<Result>(action: () => Result): Result {
  const { begin } = ResponseEncoder.prototype;
  const spy = jest.spyOn(ResponseEncoder.prototype, 'begin').mockImplementation(function (this: ResponseEncoder, zxid, code, message) {
    begin.call(this, zxid, code, `in other words: ${message}`);
  });
  try {
    return action();
  } finally {
    spy.mockRestore();
  }
}

function restarted(driver: TreeDriver): TreeDriver {
  const loaded = new TreeDriver(loadSnapshot(driver.tree.beginSnapshot()));
  loaded.timeMs = driver.timeMs;
  expect([loaded.tree.digest(), loaded.tree.recomputeDigest()]).toEqual([driver.tree.digest(), driver.tree.digest()]);
  return loaded;
}

/** Returns the digest, the size that counts towards the session's limit, and the bytes of a snapshot. */
function stateOf({ tree }: TreeDriver): unknown {
  const cursor = tree.beginSnapshot();
  const bytes: number[] = [];
  for (let chunk = cursor.next(500); chunk !== null; chunk = cursor.next(500)) bytes.push(...chunk);
  return [tree.digest(), tree.session(SESSION_ID)?.storedResponseBytes, bytes];
}

test('versions with different messages have the same state, also after a restart', () => {
  const [first, second] = [startAt(LEVEL), startAt(LEVEL)];
  expect(writeAll(first).map((response) => response?.message)).toEqual(WRITES.map(() => 'invalid path'));
  expect(reworded(() => writeAll(second)).map((response) => response?.message)).toEqual(WRITES.map(() => 'in other words: invalid path'));
  expect(stateOf(second)).toEqual(stateOf(first));

  const loaded = restarted(second);
  expect(reworded(() => writeAll(loaded))).toEqual(writeAll(first));
  expect(loaded.tree.digest()).toBe(first.tree.digest());
});

test('below feature level 6, versions with different messages diverge', () => {
  const [first, second] = [startAt(LEVEL - 1), startAt(LEVEL - 1)];
  writeAll(first);
  reworded(() => writeAll(second));
  expect(second.tree.digest()).not.toBe(first.tree.digest());
});

test('a retry gets the zxid, the code and the results of the first attempt, without the message', () => {
  const driver = startAt(LEVEL);
  const responses = writeAll(driver);
  expect(responses[1]?.result).toMatchObject({ type: 'multi' });
  expect(writeAll(driver)).toEqual(responses.map((response) => ({ ...response, message: '' })));
});

test.each(['before', 'after'])('responses that predate the level keep their message, with a restart %s it is raised', (moment) => {
  const [running, other] = [startAt(LEVEL - 1), startAt(LEVEL - 1)];
  const responses = writeAll(running);
  writeAll(other);
  const raised = moment === 'before' ? restarted(other) : other;
  for (const driver of [running, raised]) driver.raiseFeatureLevel(LEVEL);
  const loaded = moment === 'after' ? restarted(raised) : raised;
  for (const driver of [running, loaded]) expect(writeAll(driver)).toEqual(responses);

  // This write discards the session's older responses, and evicts the older request IDs.
  const fields = { sessionId: SESSION_ID, sequence: 4, acknowledgedSequence: 3, requestId: idOf(4) };
  for (const driver of [running, loaded]) driver.timeMs += REQUEST_ID_KEPT_MS;
  running.write(multi, fields);
  reworded(() => loaded.write(multi, fields));
  expect(restarted(loaded).tree.digest()).toBe(running.tree.digest());
});

test('the retry of a write whose request ID may have been evicted is still told not to retry', () => {
  const driver = startAt(LEVEL);
  const { zxid } = driver.create('/a', {}, { requestId: idOf(1) });
  driver.timeMs += REQUEST_ID_KEPT_MS;
  const { answer } = driver.create('/a', {}, { requestId: idOf(1), firstUncheckedZxid: zxid });
  expect(answer).toMatchObject({ code: ErrorCode.OUTCOMEUNKNOWN, message: REQUEST_ID_FORGOTTEN });
  expect(restarted(driver).create('/a', {}, { requestId: idOf(1) })).toMatchObject({ repeated: true, answer });
});
