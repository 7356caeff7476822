import { ErrorCode } from '@grove/wire';
import type { History, RequestRecord, SessionEntry } from '../history';
import type { ReplayResult } from '../replay';
import { checkWatchEvents } from './watch-events';

const PATH = '/e/a';

function exists(watch: boolean, zxid: number): SessionEntry {
  const request = { operation: { type: 'exists', path: PATH, watch } } as RequestRecord;
  return { type: 'answer', request, answer: { zxid, code: ErrorCode.NONODE, result: null, atMs: 0 }, seenZxid: zxid };
}

/** The first response after the reconnect belongs to a resent write, and keeps that write's zxid. */
function resentWrite(zxid: number, restoredZxid: number): SessionEntry {
  const request = { operation: { type: 'delete', path: '/other', version: null } } as RequestRecord;
  return { type: 'answer', request, answer: { zxid, code: ErrorCode.OK, result: null, atMs: 0 }, seenZxid: restoredZxid };
}

const reconnect = (zxid: number): SessionEntry => ({ type: 'started', replica: 2, generation: 2, zxid });

test.each([
  ['allows it if the watch was restored after both, although the reconnect came between', [reconnect(5), resentWrite(5, 7)], false],
  ['rejects it if the watch was restored before both', [reconnect(3), resentWrite(2, 3)], true],
  ['rejects it without a reconnect', [], true],
])('P7: the check of an exists watch that misses a creation and a deletion %s', (_, between, isRejected) => {
  const changes = [
    { kind: 'created', path: PATH, zxid: 4 },
    { kind: 'deleted', path: PATH, zxid: 6 },
  ];
  const session = { id: 1, client: 'c1', identities: [], entries: [exists(true, 1), ...between, exists(false, 8)] };
  const problems: string[] = [];
  const replayed = { changes, identities: new Map() } as unknown as ReplayResult;
  checkWatchEvents({ sessions: [session] } as unknown as History, replayed, (_invariant, message) => problems.push(message));
  expect(problems).toEqual(isRejected ? [expect.stringContaining(`before the one-shot event created ${PATH} at 4`)] : []);
});
