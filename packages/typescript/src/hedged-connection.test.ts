import { HedgedConnection } from './hedged-connection';
import type { ConnectionEvents } from './session';

interface Dial {
  readonly events: ConnectionEvents;
  readonly sent: number[];
  isClosed: boolean;
  connect(): void;
}

function start(): { hedged: HedgedConnection; dials: Dial[]; reported: unknown[] } {
  const dials: Dial[] = [];
  const reported: unknown[] = [];
  const hedged = new HedgedConnection(
    (events) => {
      const dial: Dial = { events, sent: [], isClosed: false, connect: () => undefined };
      dials.push(dial);
      return {
        send: (frame) => dial.sent.push(...frame),
        close: () => (dial.isClosed = true),
        onceConnected: (listener) => (dial.connect = listener),
      };
    },
    { onFrame: (frame) => reported.push(...frame), onClosed: (...args) => reported.push(args) },
  );
  return { hedged, dials, reported };
}

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

test.each([0, 1, 2])('frames go only to dial %d if it connects first, and the other dials are closed', (winner) => {
  const { hedged, dials, reported } = start();
  hedged.send(Uint8Array.of(1));
  jest.advanceTimersByTime(1_000);
  dials[winner]?.connect();
  for (const dial of dials) dial.connect();
  hedged.send(Uint8Array.of(2));
  dials[winner]?.events.onFrame(Uint8Array.of(9));
  jest.advanceTimersByTime(10_000);
  expect(dials.map(({ sent, isClosed }) => [sent, isClosed])).toEqual(
    [0, 1, 2].map((at) => (at === winner ? [[1, 2], false] : [[], true])),
  );
  expect(reported).toEqual([9]);
});

test('a prompt connection is dialed once', () => {
  const { hedged, dials } = start();
  dials[0]?.connect();
  jest.advanceTimersByTime(10_000);
  hedged.close();
  expect(dials).toMatchObject([{ isClosed: true }]);
});

test('the number of dials is limited, and close() ends all of them', () => {
  const { hedged, dials } = start();
  jest.advanceTimersByTime(10_000);
  hedged.close();
  expect(dials.map(({ isClosed }) => isClosed)).toEqual([true, true, true, true]);
});

test('a refused dial fails the attempt at once', () => {
  const { dials, reported } = start();
  jest.advanceTimersByTime(500);
  dials[1]?.events.onClosed('refused', 'id');
  jest.advanceTimersByTime(10_000);
  expect({ reported, dials }).toMatchObject({ reported: [['refused', 'id']], dials: [{ isClosed: true }, { isClosed: true }] });
});
